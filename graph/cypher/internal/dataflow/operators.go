package dataflow

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// operator visits any operator. Those that start a pattern are described here.
func (w *walker) operator(op plan.Op) {
	switch o := op.(type) {
	case *plan.AllNodes:
		w.write(o.Node.Symbol)
	case *plan.LabelScan:
		for i := 0; o.Hashed && i < len(o.Node.Properties); i++ {
			w.expr(o.Node.Properties[i].Value)
		}
		if o.Sought != nil {
			w.indexScan(o.Sought)
		}
		w.write(o.Node.Symbol)
	case *plan.TypeScan:
		w.write(o.Relationship.Symbol)
	case *plan.NodeByID:
		w.expr(o.Value)
		w.write(o.Node.Symbol)
	case *plan.RelationshipByID:
		w.expr(o.Value)
		w.write(o.Relationship.Symbol)
	case *plan.IndexScan:
		w.indexScan(o)
	case *plan.TypedIndexScan:
		w.exprs(o.Args...)
		w.indexScan(o.Scan)
	case *plan.NameLabels:
		w.nameLabels(o.Labels)
	case *plan.DynamicScan:
		w.labels(o.Label)
		w.exprs(o.Values...)
		w.write(o.Node.Symbol)
	case *plan.HashJoin:
		w.expr(o.Probe)
		w.operator(o.Scan)
		w.exprs(o.Key)
	case *plan.DistinctNodes:
		for _, part := range o.Parts {
			w.inner(part, o.Symbol())
		}
		w.write(o.Symbol())
	case *plan.Choose:
		w.exprs(o.Guards...)
		w.inner(plan.Pipeline{o.Scan}, o.Node.Symbol)
		w.inner(plan.Pipeline{o.Seek}, o.Node.Symbol)
		w.write(o.Node.Symbol)
	case *plan.Cutoff:
		w.read(o.Symbol)
	case *plan.CountStore:
		w.writeSlot(o.Slot)
	case *plan.ReadColumns, *plan.SkipWorse, *plan.CountPaths, *plan.CountDegree, *plan.CountEnds:
		// A shortcut reads no more than the operators that follow it.
	default:
		w.patternStep(op)
	}
}

// patternStep visits the operators that extend or check a match.
func (w *walker) patternStep(op plan.Op) {
	switch o := op.(type) {
	case *plan.CheckNode:
		w.read(o.Node.Symbol)
	case *plan.NodeFilter:
		w.read(o.Node.Symbol)
		w.labels(o.Node.Labels...)
	case *plan.PropertyFilter:
		w.read(o.Symbol)
		w.expr(o.Test.Value)
	case *plan.Filter:
		w.expr(o.Expr)
	case *plan.Recheck:
		for i, condition := range o.Conditions {
			if _, seen := w.spans[condition]; !seen { // else its slots are valid still: nothing holds rows back within a pattern
				w.pipeline(o.Conditions[i : i+1])
			}
		}
	case *plan.TakeRelationship:
		w.read(o.Relationship.Symbol)
		w.relationship(o.Relationship, o.Unique)
		w.readOrWrite(o.LeftKnown, o.Relationship.Left.Symbol)
		w.readOrWrite(o.RightKnown, o.Relationship.Right.Symbol)
	case *plan.Expand:
		w.expand(o, true)
	case *plan.VarExpand:
		w.search(&o.Search)
		w.expand(&o.Expand, !o.Unlisted)
	case *plan.PrunedExpand:
		w.search(&o.Search)
		w.expand(&o.Expand, !o.Unlisted)
	case *plan.TakeList:
		w.expand(&o.Expand, true)
	case *plan.ShortestPath:
		w.search(&o.Search)
		w.expand(&o.Expand, true)
		if o.Judge != nil {
			w.path(o.Judge.Path)
			w.exprs(o.Judge.Whole...)
		}
	case *plan.BuildPath:
		w.path(o.Path)
	case *plan.CountBranches:
		w.branches(o.Branches)
		w.write(o.Marked...)
	case *plan.ScanGroups:
		w.write(o.Symbols()...)
	case *plan.Repeat:
		w.search(&o.Search)
		w.repetition(o.Body)
		if o.Pruned {
			w.repetition(o.Backward)
		}
		w.expand(&o.Expand, true)
	case *plan.ListGroups:
		w.eachRepetition(o.Relationship, nil)
		for _, group := range o.Relationship.Groups {
			w.write(group.List)
		}
	case *plan.CheckRepetitions:
		w.eachRepetition(o.Relationship, o.Check)
	case *plan.SelectPaths:
		w.selectPaths(o)
	default:
		w.clause(op)
	}
}

// soughtValues reads the expressions of a scan, and of those that may replace or narrow it.
func (w *walker) soughtValues(o *plan.IndexScan) {
	w.exprs(o.Equal...)
	w.exprs(o.In, o.StartsWith)
	for _, bound := range [...]*plan.Bound{o.From, o.To} {
		for ; bound != nil; bound = bound.Also {
			w.expr(bound.Value)
		}
	}
	for _, other := range slices.Concat(o.Rivals, o.Narrowers) {
		w.soughtValues(other)
	}
}

func (w *walker) indexScan(o *plan.IndexScan) {
	w.soughtValues(o)
	if o.Reaching != nil {
		w.inner(o.Reaching, o.Node.Symbol)
	}
	if o.Node != nil {
		w.write(o.Node.Symbol)
	} else {
		w.write(o.Relationship.Symbol)
	}
}

func (w *walker) nameLabels(labels []*ast.LabelDynamic) {
	for _, label := range labels {
		w.expr(label.Value)
		w.writeSlot(w.plan.Query.Dynamic[label])
	}
}

func (w *walker) labels(list ...ast.LabelExpr) {
	for _, e := range list {
		for _, label := range ast.DynamicLabels(e) {
			w.readSlot(w.plan.Query.Dynamic[label], "")
		}
	}
}

// relationship reads what decides whether a pattern may take a relationship.
func (w *walker) relationship(r *bind.Relationship, unique []*bind.Relationship) {
	w.labels(r.Types)
	for _, other := range unique {
		if plan.Overlap(r, other) {
			w.read(other.Symbol)
		}
	}
	if r.Variable {
		for _, test := range r.Properties {
			w.expr(test.Value)
		}
	}
}

func (w *walker) expand(e *plan.Expand, listed bool) {
	w.read(e.From.Symbol)
	w.relationship(e.Relationship, e.Unique)
	w.readOrWrite(e.Into, e.To.Symbol)
	if listed {
		w.readOrWrite(e.Relationship.Bound, e.Relationship.Symbol)
	}
}

func (w *walker) path(path *bind.PathUse) {
	w.read(path.Nodes...)
	w.read(path.Created...)
	for _, r := range path.Relationships {
		w.read(r.Symbol)
	}
	w.write(path.Symbol)
}

// search visits the conditions inside a search for paths, which read nothing that the search gives.
func (w *walker) search(s *plan.Search) {
	w.elementTests(s.Elements)
	for _, bound := range s.Lengths {
		w.expr(bound.Value)
	}
	if step := s.Step; step != nil {
		w.labels(step.Over.Types)
		w.nested(func() {
			w.write(step.From)
			w.pipeline(step.Before)
			w.write(step.Over.Symbol, step.To)
			w.pipeline(step.After)
		})
	}
}

func (w *walker) elementTests(tests []plan.ElementTest) {
	for _, test := range tests {
		w.write(test.Variable)
		w.expr(test.Expr.Where)
	}
}

func (w *walker) branches(list []*plan.Branch) {
	for _, b := range list {
		w.nested(func() {
			for _, node := range b.Avoids {
				w.read(node.Symbol)
			}
			w.expand(&b.Expand, len(b.Edge) > 0)
			w.pipeline(b.Edge)
			w.pipeline(b.Node)
			w.branches(b.Branches)
		})
	}
}

func (w *walker) repetition(r plan.Repetition) {
	w.nested(func() {
		w.write(r.From)
		w.pipeline(r.Ops)
		w.read(r.To)
		w.read(r.Over...)
	})
}

// eachRepetition visits a pipeline that runs for each repetition of a matched quantified path.
func (w *walker) eachRepetition(r *bind.Relationship, ops plan.Pipeline) {
	w.read(r.Left.Symbol, r.Symbol)
	w.nested(func() {
		for _, step := range r.Body.Relationships {
			w.write(step.Left.Symbol, step.Symbol, step.Right.Symbol)
		}
		w.pipeline(ops)
	})
}

func (w *walker) selectPaths(o *plan.SelectPaths) {
	w.read(o.From.Symbol)
	w.exprs(o.Pattern.Selector.Count)
	w.inner(o.Targets)
	w.elementTests(o.Judge.Elements)
	for _, leg := range o.Legs {
		w.repetition(leg.Forward)
		w.repetition(leg.Backward)
		w.nested(func() {
			w.readOrWrite(leg.Known, leg.To.Symbol)
			w.pipeline(leg.Check)
		})
	}
	for _, leg := range o.Legs {
		w.write(leg.Relationship.Symbol, leg.To.Symbol)
	}
	w.pipeline(o.Accept)
}
