package exec

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// typedIndexScan finds nodes or relationships by a text or point index. For a value of another type, which the index does not
// have, it scans the whole label or type.
type typedIndexScan struct {
	indexScan
	plan *plan.TypedIndexScan
	args []eval
}

func (c *compiler) typedIndexScan(o *plan.TypedIndexScan) stage {
	x := c.indexing(o.Scan)
	args := c.exprs(o.Args)
	return func(next operator, _ *pipe) operator { return &typedIndexScan{indexScan{through{next}, x}, o, args} }
}

func (o *typedIndexScan) push(r *run) error {
	r.hit()
	before := r.charges()
	args, err := evaluate(r, o.args)
	if err != nil && r.recovers(err, before) {
		return o.everything(r)
	}
	if err != nil || slices.ContainsFunc(args, value.Value.IsNull) {
		return err
	}
	index, ok := r.graph().Schema().Index(o.plan.Index)
	if !ok || !o.planned(index.Definition()) || !o.answers(args) {
		return o.everything(r)
	}
	for _, scan := range o.scans(index, args) {
		for id, passes := range scan {
			switch {
			case !passes:
				err = r.step()
			case o.shared.relationship:
				err = o.pass(r, value.Relationship(graph.RelationshipID(id)))
			default:
				err = o.pass(r, value.Node(graph.NodeID(id)))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// planned reports whether the name still stands for the same index: a query in batches outlives versions of the schema.
func (o *typedIndexScan) planned(d graph.IndexDefinition) bool {
	return d.Kind == o.plan.Kind && (d.Entity == graph.RelationshipEntity) == o.shared.relationship &&
		d.LabelsOrTypes[0] == o.plan.Scan.Over && d.Properties[0] == o.plan.Scan.Keys[0]
}

// answers reports whether the arguments have the types that the index can look for.
func (o *typedIndexScan) answers(args []value.Value) bool {
	kind := value.KindString
	if o.plan.Kind == graph.PointIndex {
		kind = value.KindPoint
	}
	other := func(v value.Value) bool { return v.Kind() != kind }
	switch o.plan.Test {
	case plan.TypedIn:
		return args[0].Kind() == value.KindList && !slices.ContainsFunc(args[0].List(), other)
	case plan.TypedDistance:
		distance, ok := args[1].Number()
		return ok && !math.IsInf(distance, 0) && !other(args[0])
	}
	return !slices.ContainsFunc(args, other)
}

func (o *typedIndexScan) scans(index *graph.Index, args []value.Value) (list []graph.EntryScan) {
	var boxes []fn.Box
	switch o.plan.Test {
	case plan.TypedSeek:
		list = append(list, index.Equal(args[0]))
	case plan.TypedIn:
		for _, v := range slices.CompactFunc(slices.SortedFunc(slices.Values(args[0].List()), value.Compare), value.Equivalent) {
			list = append(list, index.Equal(v))
		}
	case plan.TypedPrefix:
		list = append(list, index.Beginning(args[0].Str()))
	case plan.TypedSuffix, plan.TypedContains:
		list = append(list, index.Containing(args[0].Str(), o.plan.Test == plan.TypedSuffix))
	case plan.TypedBox:
		boxes = fn.BoxesBetween(args[0].Point(), args[1].Point())
	case plan.TypedDistance:
		distance, _ := args[1].Number()
		boxes = fn.BoxesAround(args[0].Point(), distance)
	}
	for _, box := range boxes {
		list = append(list, index.Within(box.Low, box.High))
	}
	return list
}
