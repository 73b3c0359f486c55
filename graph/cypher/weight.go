package cypher

import "github.com/hivellm/nexus/graph/cypher/ast"

// The estimated memory of a prepared query with one plan. Each further plan takes half as much. TestCache_CountsWhatItKeeps
// compares the estimate with the heap.
const (
	queryOverheadBytes = 8 << 10
	perTextByte        = 128
	// perSlot is for each slot of a row, of which WITH * makes many from little text.
	perSlot = 256
	// perStepAndSlot is for the lists that a step has of the variables or relationships before it.
	perStepAndSlot = 16
)

// countSteps returns the number of clauses and relationship patterns.
func countSteps(tree *ast.Query) (steps int64) {
	ast.Walk(tree, func(n ast.Node) bool {
		switch n.(type) {
		case ast.Clause, *ast.RelationshipPattern:
			steps++
		}
		return true
	})
	return steps
}

// weight estimates the memory of the query with the plans that it has now, but at least one.
func (q *Query) weight() int64 {
	one := queryOverheadBytes + perTextByte*int64(len(q.Text())+q.bound.InlinedBytes) + (perSlot+perStepAndSlot*q.steps)*int64(q.bound.Width)
	plans, besideBytes := q.plans.Size()
	return one*int64(1+max(plans, 1))/2 + besideBytes
}
