package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// project plans a WITH or RETURN, which the later clauses follow.
func (p *planner) project(ops Pipeline, c *bind.Project, later []bind.Clause) Pipeline {
	if ignoresDuplicates(c) {
		p.prune(ops, c.Aggregates)
	}
	if c.Aggregating {
		ops = p.aggregate(ops, c)
	} else if len(c.Items) > 0 {
		ops = append(ops, &Project{Items: c.Items})
	}
	if c.Distinct {
		ops = append(ops, &Distinct{c.Out})
	}
	var late Pipeline
	if needed := p.windowOf(c, later); len(c.OrderBy) > 0 && !p.sortByIndex(ops, c, needed.limit != nil) {
		ops, late = p.sort(ops, c, needed)
	} else if c.Skip != nil {
		ops, late = p.postpone(ops, nil)
	}
	if c.Skip != nil {
		ops = append(ops, &Skip{c.Skip})
	}
	if c.Limit != nil {
		ops = append(ops, &Limit{c.Limit})
	}
	return filtered(append(ops, late...), c.Where)
}

func (p *planner) aggregate(ops Pipeline, c *bind.Project) Pipeline {
	ops = p.minOrMax(ops, c)
	ops = p.extremes(ops, c)
	ops = p.readColumns(ops, c)
	ops = p.countDegree(ops, c)
	ops = p.countEnds(ops, c)
	keys, determined := p.determinedKeys(c)
	ops = append(ops, &Aggregate{keys, c.Aggregates, ops.weightsOf(c, p.weights[c])})
	if determined != nil {
		ops = append(ops, &Project{Items: determined, partial: true, late: true})
	}
	if len(c.After) > 0 {
		ops = append(ops, &Project{Items: c.After, partial: determined != nil})
	}
	return ops
}

// sort appends a Sort, and returns the operators that can wait until SKIP and LIMIT have dropped their rows.
func (p *planner) sort(ops Pipeline, c *bind.Project, needed window) (sorted, late Pipeline) {
	s := &Sort{Keys: c.OrderBy, Out: slices.Concat(c.Out, c.Kept)}
	if c.Where != nil {
		s.Out = append(s.Out, p.used(c.Where, c.Out)...)
		for _, a := range c.Aggregates { // WHERE may repeat one that is only a part of an item
			s.Out = append(s.Out, &bind.Symbol{Slot: a.Slot})
		}
	}
	if p.rules.has(RuleTopK) && needed.limit != nil && !needed.open {
		s.Skip = needed.skip
		s.Limit = needed.limit
		ops, late = p.postpone(ops, s)
		ops = p.skipWorse(p.cutoff(ops, c.OrderBy), c.OrderBy[0])
	}
	return append(ops, s), late
}

// directKeys returns the sort keys of a projection, with the stored property in the place of its copy in a map, as in
// `RETURN n {.*} AS m ORDER BY m.name`.
func (p *planner) directKeys(c *bind.Project) []bind.SortKey {
	if c.Aggregating || c.Distinct {
		return c.OrderBy
	}
	keys := slices.Clone(c.OrderBy)
	for i, key := range keys {
		column, _ := p.propertyOf(key.Expr)
		at := slices.IndexFunc(c.Items, func(item bind.Item) bool { return item.Out == column })
		if at < 0 || p.readsSlots(key.Expr) {
			continue
		}
		if stored, ok := p.entryOf(c.Items[at].Expr, key.Expr.(*ast.Property)).(*ast.Property); ok && p.isReadable(stored.Target, fn.Entity) {
			keys[i].Expr = stored
		}
	}
	return keys
}

// entryOf returns the expression whose value a map literal or projection has under the key of a property, or nil.
func (p *planner) entryOf(e ast.Expr, read *ast.Property) (entry ast.Expr) {
	switch x := e.(type) {
	case *ast.MapLiteral:
		for _, written := range x.Entries {
			if written.Key.Text == read.Key.Text {
				entry = written.Value
			}
		}
	case *ast.MapProjection:
		for _, item := range x.Items {
			switch of, key := p.propertyOf(item.Value); {
			case item.All, item.Key.Text == read.Key.Text && key == read.Key.Text && of == p.ref(x.Subject):
				entry = &ast.Property{Span: read.Span, Target: x.Subject, Key: read.Key}
			case item.Key.Text == read.Key.Text:
				return nil
			}
		}
	}
	return entry
}
