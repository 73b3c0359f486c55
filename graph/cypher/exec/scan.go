package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// scan finds nodes with a cursor that it opens for each row.
type scan struct {
	through
	slot int
	open func(r *run) (graph.NodeCursor, error)
}

func (o *scan) push(r *run) error {
	r.hit()
	cursor, err := o.open(r)
	if err != nil {
		return err
	}
	return o.walk(r, &cursor)
}

func (o *scan) walk(r *run, cursor *graph.NodeCursor) error {
	for {
		id, ok := cursor.Next()
		if !ok {
			return nil
		}
		if err := r.visit(); err != nil {
			return err
		}
		r.row[o.slot] = value.Node(id)
		if err := r.pass(o.next); err != nil {
			return err
		}
	}
}

func scanStage(slot int, open func(r *run) (graph.NodeCursor, error)) stage {
	return func(next operator, _ *pipe) operator { return &scan{through{next}, slot, open} }
}

func (c *compiler) allNodes(o *plan.AllNodes) stage {
	return scanStage(o.Node.Symbol.Slot, func(r *run) (graph.NodeCursor, error) { return everyStart(r.graph(), o.Start), nil })
}

// everyStart returns all nodes at which a pattern may start, and isStart reports whether it may start at one.
func everyStart(g *graph.Graph, s plan.Start) graph.NodeCursor {
	if s.Joined {
		return graph.NodesWithPending(g)
	}
	return g.Nodes()
}

func isStart(g *graph.Graph, s plan.Start, id graph.NodeID) bool {
	return g.HasNode(id) || s.Joined && graph.IsPending(g, id)
}

func (c *compiler) labelScan(o *plan.LabelScan) stage {
	label := c.label(o.Label)
	slot := o.Node.Symbol.Slot
	open := func(r *run) (graph.NodeCursor, error) { return labelled(r, label), nil }
	if o.Sought == nil {
		if ahead := lookAheadFor(c, slot); ahead.equal != nil {
			return func(next operator, _ *pipe) operator { return &screenedScan{through{next}, &ahead, label, slot} }
		}
		return scanStage(slot, open)
	}
	sought := c.indexing(o.Sought)
	return func(next operator, _ *pipe) operator {
		return &soughtScan{scan{through{next}, slot, open}, label, sought}
	}
}

func labelled(r *run, label int) graph.NodeCursor {
	id, ok := r.label(label)
	if !ok {
		return graph.NodeCursor{}
	}
	return r.graph().NodesWithLabel(id)
}

// pushFunc is an operator whose push is a function.
type pushFunc struct {
	through
	do func(r *run) error
}

func (o *pushFunc) push(r *run) error { return o.do(r) }

// check returns a stage that passes on the rows for which holds returns true.
func check(holds func(r *run) (bool, error)) stage {
	return func(next operator, _ *pipe) operator { return &gate{through{next}, holds} }
}

type gate struct {
	through
	holds func(r *run) (bool, error)
}

func (o *gate) push(r *run) error {
	ok, err := o.holds(r)
	if err != nil || !ok {
		return err
	}
	return o.next.push(r)
}

func (c *compiler) checkNode(o *plan.CheckNode) stage {
	slot := o.Node.Symbol.Slot
	return check(func(r *run) (bool, error) {
		v := r.row[slot]
		if v.IsNull() {
			return false, nil
		}
		if v.Kind() != value.KindNode {
			return false, fail(nil, ast.TypeError, "InvalidArgumentType", "a node pattern expects a node, found %s", v.Kind())
		}
		r.hit()
		return true, nil
	})
}

// test compiles an operator that passes on each row at most once.
func (c *compiler) test(op plan.Op) condition {
	switch o := op.(type) {
	case *plan.NodeFilter:
		return c.nodeFilter(o)
	case *plan.PropertyFilter:
		return c.filter(o, o.Moved)
	}
	return c.filter(op, op.(*plan.Filter).Moved)
}

func (c *compiler) tests(ops plan.Pipeline) (list []condition) {
	for _, op := range ops {
		list = append(list, c.test(op))
	}
	return list
}

func (c *compiler) nodeFilter(o *plan.NodeFilter) condition {
	slot := o.Node.Symbol.Slot
	var tests []labelTest
	for _, e := range o.Node.Labels {
		tests = append(tests, c.countLabelHit(c.labelTest(e)))
	}
	return func(r *run) (bool, error) {
		id := r.row[slot].NodeID()
		for _, test := range tests {
			if !test(r, id) {
				return false, nil
			}
		}
		return true, nil
	}
}

func (c *compiler) propertyFilter(o *plan.PropertyFilter) condition {
	slot := o.Symbol.Slot
	key := c.key(o.Test.Key)
	e := c.expr(o.Test.Value)
	lacks := func(r *run) (bool, error) {
		if v := r.row[slot]; r.program.deletes && isDeleted(r.graph(), v) {
			return false, convertError(o.Test.Value, fn.Deleted(v))
		}
		return false, nil
	}
	return func(r *run) (bool, error) {
		k, ok := r.key(key)
		if !ok {
			return lacks(r)
		}
		want, err := e(r)
		if err != nil || want.IsNull() {
			return false, err
		}
		var have value.Value
		r.hit()
		switch v := r.row[slot]; v.Kind() {
		case value.KindNode:
			have = r.graph().NodeProperty(v.NodeID(), k)
		case value.KindRelationship:
			have = r.graph().RelationshipProperty(v.RelationshipID(), k)
		}
		if have.IsNull() {
			return lacks(r)
		}
		return value.Equal(have, want) == value.True, nil
	}
}

func (c *compiler) countStore(o *plan.CountStore) stage {
	label, typ := -1, -1
	if o.Label != "" {
		label = c.label(o.Label)
	}
	if o.Type != "" {
		typ = c.typ(o.Type)
	}
	return func(next operator, _ *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			r.hit()
			r.row[o.Slot] = value.Int(int64(storedCount(r, o.Relationships, label, typ)))
			return next.push(r)
		}}
	}
}

func storedCount(r *run, relationships bool, label, typ int) uint64 {
	g := r.graph()
	switch {
	case label >= 0:
		if id, ok := r.label(label); ok {
			return g.LabelCount(id)
		}
		return 0
	case typ >= 0:
		if id, ok := r.typ(typ); ok {
			return g.TypeCount(id)
		}
		return 0
	case relationships:
		return g.Meta().Relationships
	}
	return graph.NodeCount(g)
}
