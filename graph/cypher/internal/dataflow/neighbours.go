package dataflow

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/plan"
)

// checkNeighbours returns an error unless the operator at a place of a pipeline has those around it that it relies on.
func checkNeighbours(ops plan.Pipeline, at int) error {
	switch o := ops[at].(type) {
	case *plan.Cutoff:
		return checkCutoff(ops, at)
	case *plan.Aggregate:
		if (o.Weights != nil) != ops[:at].Weighted() {
			return errors.New("the weights of an Aggregate do not fit its rows")
		}
	}
	return nil
}

func checkCutoff(ops plan.Pipeline, at int) error {
	cut, grouped := ops[at].(*plan.Cutoff), false
	if cut.Ends && (at == 0 || !scansInOrder(ops[at-1], cut)) {
		return errors.New("a Cutoff ends a scan that lacks its order")
	}
	for _, op := range ops[at+1:] {
		allowed := !grouped // it may drop rows, but no groups
		switch o := op.(type) {
		case *plan.Sort:
			if o.Limit == nil || o.Keys[0].Descending != cut.Descending || grouped != cut.Grouped {
				return errors.New("a Cutoff does not fit its TopK")
			}
			return nil
		case *plan.Aggregate:
			allowed = len(o.Keys) > 0
			grouped = true
		case *plan.Project, *plan.Optional:
			allowed = true
		case *plan.CallSubquery:
			allowed = !o.Clause.Writes
		case *plan.Skip, *plan.Limit, *plan.Create, *plan.Merge, *plan.Update, *plan.Delete, *plan.Foreach, *plan.Call:
			allowed = false
		}
		if !allowed {
			return fmt.Errorf("%T lies between a Cutoff and its TopK", op)
		}
	}
	return errors.New("a Cutoff has no TopK")
}

func scansInOrder(op plan.Op, cut *plan.Cutoff) bool {
	switch o := op.(type) {
	case *plan.DistinctNodes:
		return !slices.ContainsFunc(o.Parts, func(part plan.Pipeline) bool { return len(part) != 1 || !scansInOrder(part[0], cut) })
	case *plan.IndexScan:
		free := o.Keys[len(o.Equal):]
		if o.In != nil {
			free = free[1:]
		}
		same := o.Node != nil && o.Node.Symbol == cut.Symbol || o.Relationship != nil && o.Relationship.Symbol == cut.Symbol
		return same && slices.Index(free, cut.Key) == 0 && o.Order != plan.Unordered && (o.Order == plan.Descending) == cut.Descending
	}
	return false
}
