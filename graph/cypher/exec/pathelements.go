package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// elementTests are compiled plan.ElementTests, by what they test.
type elementTests struct{ relationships, nodes, interior, groups []elementTest }

type elementTest struct {
	slot, of int
	where    eval
	at       ast.Node
	want     value.Ternary
	moved    bool
}

func (c *compiler) elementTests(list []plan.ElementTest) (tests elementTests) {
	for _, o := range list {
		q, kind := o.Expr, &tests.relationships
		test := elementTest{slot: o.Variable.Slot, where: c.expr(q.Where), at: q.Where, want: value.TernaryOf(q.Kind == ast.QuantifierAll), moved: o.Moved}
		switch {
		case o.Of != nil:
			kind = &tests.groups
			test.of = o.Of.Slot
		case o.Interior:
			kind = &tests.interior
		case o.Nodes:
			kind = &tests.nodes
		}
		*kind = append(*kind, test)
	}
	return tests
}

// holdAll reports whether a node or a relationship passes tests.
func holdAll(r *run, tests []elementTest, v value.Value, speculative bool) (bool, error) {
	for i := range tests {
		test, before := &tests[i], r.charges()
		r.row[test.slot] = v
		t, err := truth(r, test.where, test.at)
		r.built = before.built
		switch {
		case err == nil && t == test.want:
		case err == nil || !test.moved && !speculative || !r.recovers(err, before):
			return false, err
		case speculative:
			return false, errUndecided
		default:
			r.suppressed = err
		}
	}
	return true, nil
}

// allow checks the repetition in the row, but for the node at which the search has entered it.
func (t *elementTests) allow(r *run, body *bind.Pattern, reversed bool) (bool, error) {
	for _, step := range body.Relationships {
		to := step.Right
		if reversed {
			to = step.Left
		}
		if ok, err := holdAll(r, t.relationships, r.row[step.Symbol.Slot], false); !ok {
			return false, err
		}
		if ok, err := holdAll(r, t.nodes, r.row[to.Symbol.Slot], false); !ok {
			return false, err
		}
	}
	return t.allowGroups(r, false)
}

// allowGroups checks the variables of the repetition in the row.
func (t *elementTests) allowGroups(r *run, speculative bool) (bool, error) {
	for i := range t.groups {
		if ok, err := holdAll(r, t.groups[i:i+1], r.row[t.groups[i].of], speculative); !ok {
			return false, err
		}
	}
	return true, nil
}
