package dataflow

import (
	"fmt"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// clause visits the operators of the clauses that only read.
func (w *walker) clause(op plan.Op) {
	switch o := op.(type) {
	case *plan.Optional:
		var found []*bind.Symbol
		w.nested(func() {
			w.pipeline(o.Inner)
			for _, symbol := range o.Nulls {
				if w.valid[symbol.Slot] {
					found = append(found, symbol)
				}
			}
		})
		w.write(found...)
	case *plan.Unwind:
		w.expr(o.Clause.List)
		w.write(o.Clause.Out)
	case *plan.LoadCSV:
		w.expr(o.Clause.URL)
		w.write(o.Clause.Out, o.Clause.Line, o.Clause.File)
	case *plan.Project:
		for _, item := range o.Items {
			if !PassesOn(w.plan.Query, item) {
				w.expr(item.Expr)
				w.write(item.Out)
			}
		}
	case *plan.Aggregate:
		w.aggregate(o)
	case *plan.Distinct:
		w.read(o.Out...)
	case *plan.Sort:
		w.exprs(o.Skip, o.Limit)
		for _, key := range o.Keys {
			w.expr(key.Expr)
		}
		w.hold(o.Out)
	case *plan.Skip:
		w.expr(o.Count)
	case *plan.Limit:
		w.expr(o.Count)
	case *plan.Given:
		w.exprs(o.Clause.Exprs...)
		w.write(o.Clause.Out...)
	case *plan.Show:
		w.exprs(o.Clause.Names)
		w.write(o.Clause.Out...)
	default:
		w.writingClause(op)
	}
}

// PassesOn reports whether an item is a variable that stays in its slot, so that nothing is read or written for it.
func PassesOn(q *bind.Query, item bind.Item) bool {
	v, ok := item.Expr.(*ast.Variable)
	return ok && q.Refs[v] != nil && q.Refs[v].Slot == item.Out.Slot
}

func (w *walker) aggregate(o *plan.Aggregate) {
	for _, key := range o.Keys {
		w.expr(key.Expr)
	}
	for i, a := range o.Aggregates {
		if o.Weights == nil || o.Weights[i] != plan.WeightRows && o.Weights[i] != plan.WeightCounted {
			w.exprs(a.Args...)
		}
	}
	w.invalidate()
	for _, key := range o.Keys {
		w.write(key.Out)
	}
	for _, a := range o.Aggregates {
		w.writeSlot(a.Slot)
	}
}

// writingClause visits the operators of the clauses that may write.
func (w *walker) writingClause(op plan.Op) {
	switch o := op.(type) {
	case *plan.Create:
		w.create(o.Clause)
		w.hold(o.Clause.Live)
	case *plan.Merge:
		w.merge(o)
	case *plan.Update:
		w.updates(o.Clause.Writes)
		w.hold(o.Clause.Live)
	case *plan.Delete:
		w.exprs(o.Clause.Targets...)
		w.hold(o.Clause.Live)
	case *plan.Foreach:
		w.expr(o.Clause.List)
		w.nested(func() {
			w.write(o.Clause.Out)
			w.inner(o.Body)
		})
		w.hold(o.Clause.Live)
	case *plan.Call:
		w.exprs(o.Clause.Exprs...)
		for i := 0; o.Prefilter != nil && i < len(o.Prefilter.Starts); i++ {
			w.inner(plan.Pipeline{o.Prefilter.Starts[i].Op}, o.Prefilter.Symbol)
		}
		w.write(o.Clause.Out...)
		w.exprs(o.Floors...)
		w.exprs(o.Conditions...)
		if o.Clause.Commits {
			w.hold(o.Clause.Live)
		}
	case *plan.CallSubquery:
		w.union(o.Inner)
		if t := o.Clause.Transactions; t != nil {
			w.exprs(t.Rows)
			w.write(t.Status)
		}
		if o.Clause.Writes || o.Clause.Transactions != nil {
			w.hold(o.Clause.Live)
		}
	default:
		panic(fmt.Sprintf("dataflow: %T is not described", op))
	}
}

// create takes the new entities to exist at once. The binder has checked that a property reads only earlier ones.
func (w *walker) create(c *bind.Create) {
	for _, n := range c.Nodes {
		w.write(n.Out)
	}
	for _, r := range c.Relationships {
		w.write(r.Out)
	}
	for _, path := range c.Paths {
		w.path(path)
	}
	for _, n := range c.Nodes {
		w.nameLabels(n.Labels.Dynamic)
		w.exprs(n.Properties)
	}
	for _, r := range c.Relationships {
		w.read(r.From, r.To)
		w.nameLabels(r.Type.Dynamic)
		w.exprs(r.Properties)
	}
}

func (w *walker) merge(o *plan.Merge) {
	c := o.Clause
	for _, n := range c.Create.Nodes {
		w.nameLabels(n.Labels.Dynamic)
	}
	for _, r := range c.Create.Relationships {
		w.nameLabels(r.Type.Dynamic)
	}
	w.nested(func() {
		w.create(c.Create)
		w.updates(c.OnCreate)
	})
	w.pipeline(o.Match)
	w.updates(c.OnMatch)
	w.hold(c.Live)
}

func (w *walker) updates(list []bind.Write) {
	for _, update := range list {
		w.exprs(update.Target, update.KeyValue, update.Value)
		w.nameLabels(update.Labels.Dynamic)
	}
}
