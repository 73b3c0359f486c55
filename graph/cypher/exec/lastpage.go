package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// skippedScan returns the label that a pipeline begins to scan, and the SKIP that gets at most one row for each of its nodes. The
// expression is nil if there is none.
func skippedScan(p plan.Pipeline) (label string, skip ast.Expr) {
	switch o := p[0].(type) {
	case *plan.LabelScan:
		label = o.Label
	case *plan.IndexScan:
		if o.Node == nil {
			return "", nil
		}
		label = o.Over
	default:
		return "", nil
	}
	for _, op := range p[1:] {
		switch o := op.(type) {
		case *plan.Skip:
			return label, o.Count
		case *plan.Filter, *plan.PropertyFilter, *plan.NodeFilter, *plan.Recheck, *plan.Cutoff, *plan.Project, *plan.Sort:
		default:
			return "", nil
		}
	}
	return "", nil
}

// unlessAllSkipped returns a stage that leaves out the scan of a pipeline for a page beyond the end of its label, or nil.
func (c *compiler) unlessAllSkipped(p plan.Pipeline) stage {
	if len(p) == 0 || c.query.Volatile || c.query.Updates || c.plan.Rules&plan.RuleTopK == 0 {
		return nil
	}
	name, count := skippedScan(p)
	if count == nil {
		return nil
	}
	label := c.label(name)
	skip := c.expr(count)
	return check(func(r *run) (bool, error) {
		n, err := skip(r)
		if err != nil || n.Kind() != value.KindInt || n.Int() <= 0 || r.graph().Tracked() { // SKIP reports what is wrong with it
			return true, nil
		}
		id, known := r.label(label)
		return !known || uint64(n.Int()) < r.graph().LabelCount(id), nil
	})
}
