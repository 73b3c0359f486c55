package exec

import (
	"errors"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// judge decides whether a shortest path meets the conditions of its MATCH. The zero judge accepts every path.
type judge struct {
	relationships, nodes []elementTest
	whole                []func(r *run) (bool, error)
	// path is the slot of the path, which is built from nodes and its relationships; -1 if it has no name.
	path       int
	from, over []int
	found      bool // a path was accepted
}

// elementTest is a condition that each node or relationship of the path must meet.
type elementTest struct {
	slot  int
	where eval
	at    ast.Node
	want  value.Ternary
}

// errFound ends the search for a single path. It never leaves this operator.
var errFound = errors.New("the path was found")

func (c *compiler) judge(o *plan.Judge) judge {
	j := judge{path: -1}
	if o == nil {
		return j
	}
	for _, element := range o.Elements {
		q := element.Expr
		test := elementTest{element.Variable.Slot, c.expr(q.Where), q.Where, value.TernaryOf(q.Kind == ast.QuantifierAll)}
		if element.Nodes {
			j.nodes = append(j.nodes, test)
		} else {
			j.relationships = append(j.relationships, test)
		}
	}
	for _, e := range o.Whole {
		j.whole = append(j.whole, c.condition(e))
	}
	if o.Path.Symbol != nil {
		j.path, j.from, j.over = o.Path.Symbol.Slot, slots(o.Path.Nodes), []int{o.Path.Relationships[0].Symbol.Slot}
	}
	return j
}

// ends reports whether a path between two nodes may be accepted.
func (j *judge) ends(r *run, from, to value.Value) (bool, error) {
	ok, err := holdAll(r, j.nodes, from)
	if err != nil || !ok {
		return false, err
	}
	return holdAll(r, j.nodes, to)
}

// step reports whether a path may take a relationship to a node.
func (j *judge) step(r *run, relationship, node value.Value) (bool, error) {
	ok, err := holdAll(r, j.relationships, relationship)
	if err != nil || !ok {
		return false, err
	}
	return holdAll(r, j.nodes, node)
}

func holdAll(r *run, tests []elementTest, v value.Value) (bool, error) {
	for i := range tests {
		before := r.built
		r.row[tests[i].slot] = v
		t, err := truth(r, tests[i].where, tests[i].at)
		r.built = before
		if err != nil || t != tests[i].want {
			return false, err
		}
	}
	return true, nil
}

// accepts builds the path from the current row and reports whether it meets the conditions.
func (j *judge) accepts(r *run) (bool, error) {
	if j.path >= 0 {
		r.row[j.path] = pathValue(r, j.from, j.over)
	}
	for _, holds := range j.whole {
		if ok, err := holds(r); err != nil || !ok {
			return false, err
		}
	}
	j.found = true
	return true, nil
}

// rejected reports whether the conditions have excluded every path so far.
func (j *judge) rejected() bool { return !j.found && len(j.whole) > 0 }

// enough drops the error that ends the search.
func (*judge) enough(err error) error {
	if errors.Is(err, errFound) {
		return nil
	}
	return err
}

// detour walks along all paths of one length between two nodes.
type detour struct {
	*shortest
	types []graph.Type
	want  []value.Value
	// left holds the distance of each node from the end.
	left   map[graph.NodeID]*reached
	length int64
	more   bool // there may be longer paths
	path   []value.Value
}

// longer looks for the shortest path that meets the conditions among those longer than beyond, one length after another.
func (o *shortest) longer(r *run, from, to graph.NodeID, beyond int64, want []value.Value) error {
	types, _ := o.choice.types(r, nil)
	end := newSide(to, o.direction.Opposite())
	defer func() { r.release(reachedBytes * int64(len(end.seen)-1)) }()
	for len(end.layer) > 0 {
		if err := o.grow(r, end, types, want); err != nil {
			return err
		}
	}
	t := detour{shortest: o, types: types, want: want, left: end.seen, length: beyond, more: true}
	for t.more && o.judge.rejected() && (o.max < 0 || t.length < o.max) {
		t.length++
		t.more = false
		if err := t.walk(r, from); err != nil {
			return err
		}
	}
	return nil
}

func (t *detour) walk(r *run, at graph.NodeID) error {
	depth, end := int64(len(t.path)), t.left[at]
	switch {
	case end == nil:
		return nil
	case depth+end.depth > t.length:
		t.more = true
		return nil
	case depth == t.length:
		t.more = true
		return t.emit(r, nil, t.path)
	}
	e := r.graph().Expand(at, t.direction, t.types)
	for e.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		if listed(t.path, e.Relationship()) {
			continue
		}
		if ok, err := t.follows(r, &e, t.want); err != nil {
			return err
		} else if !ok {
			continue
		}
		t.path = append(t.path, value.Relationship(e.Relationship()))
		if err := t.walk(r, e.Other()); err != nil {
			return err
		}
		t.path = t.path[:len(t.path)-1]
	}
	return nil
}
