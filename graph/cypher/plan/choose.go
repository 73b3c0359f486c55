package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Choose finds a node under a condition that the incoming row can switch off, such as `row.id IS NULL OR n.id = row.id`.
type Choose struct {
	Node *bind.Node
	// Scan runs if one of the Guards is true or fails, and otherwise Seek.
	Guards     []ast.Expr
	Scan, Seek Op
}

func (o *Choose) line() string { return "Choose " + name(o.Node.Symbol) + " " + texts(o.Guards) }

// maxChoices bounds the seeks that can replace one scan.
const maxChoices = 8

// guardedSeeks returns the scan of a node, inside a Choose for each such condition that has an index. The best seek is outermost.
func (o *ordering) guardedSeeks(node *bind.Node, scan Op) Op {
	if !o.rules.has(RuleUnionSeek) || !isScan(scan) || hinted(scan) || len(o.filters) > maxWeighed {
		return scan
	}
	var choices []*Choose
	var costs []float64
	for _, c := range o.filters {
		if b, ok := c.expr.(*ast.Binary); !ok || b.Operator != ast.OpOr || c.drawn || searches(b) || len(choices) == maxChoices {
			continue
		}
		guards := slices.DeleteFunc(disjuncts(c.expr), not(o.computable))
		others := slices.DeleteFunc(disjuncts(c.expr), o.computable)
		if len(others) != 1 || !slices.ContainsFunc(guards, o.varies) {
			continue
		}
		if seek, rows := o.under(others[0]).access(node); !isScan(seek) {
			at, _ := slices.BinarySearch(costs, rows)
			choices = slices.Insert(choices, at, &Choose{Node: node, Guards: guards, Seek: seek})
			costs = slices.Insert(costs, at, rows)
		}
	}
	for _, choice := range slices.Backward(choices) {
		choice.Scan, scan = scan, choice
	}
	return scan
}
