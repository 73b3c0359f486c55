package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// propertyTests holds the property values that every relationship of a variable-length pattern must have.
type propertyTests struct {
	keys   []int
	values []eval
}

func (c *compiler) propertyTests(tests []bind.PropertyTest) propertyTests {
	var p propertyTests
	for _, test := range tests {
		p.keys = append(p.keys, c.key(test.Key))
		p.values = append(p.values, c.expr(test.Value))
	}
	return p
}

// evaluate computes the values once for all relationships.
func (p *propertyTests) evaluate(r *run) ([]value.Value, error) {
	if len(p.values) == 0 {
		return nil, nil
	}
	return evaluate(r, p.values)
}

func (p *propertyTests) hold(r *run, id graph.RelationshipID, want []value.Value) bool {
	for i, key := range p.keys {
		k, ok := r.key(key)
		if !ok || value.Equal(r.graph().RelationshipProperty(id, k), want[i]) != value.True {
			return false
		}
	}
	return true
}

type varExpand struct {
	through
	pathSearch
	unlisted bool
}

func (c *compiler) varExpand(o *plan.VarExpand) stage {
	search := c.pathSearch(&o.Expand, &o.Search)
	return func(next operator, _ *pipe) operator { return &varExpand{through{next}, search, o.Unlisted} }
}

func (o *varExpand) push(r *run) error {
	if possible, err := o.begin(r); !possible {
		return err
	}
	return o.every(r, o.unlisted, o.bothEnds, o.next)
}

// takeList follows a known list of relationships from its left end.
type takeList struct {
	through
	expansion
	min, max int64
	reversed bool
	tests    propertyTests
	test     typeTest
}

func (c *compiler) takeList(o *plan.TakeList) stage {
	p := o.Relationship
	made := takeList{
		expansion: c.expansion(&o.Expand), min: p.Min, max: p.Max, reversed: o.Reversed,
		tests: c.propertyTests(p.Properties), test: c.typeTest(p.Types),
	}
	return func(next operator, _ *pipe) operator {
		t := made
		t.through = through{next}
		return &t
	}
}

func (o *takeList) push(r *run) error {
	from, list := r.row[o.from], r.row[o.rel]
	if from.Kind() != value.KindNode || list.Kind() != value.KindList {
		return nil
	}
	items := list.List()
	if int64(len(items)) < o.min || o.max >= 0 && int64(len(items)) > o.max {
		return nil
	}
	want, err := o.tests.evaluate(r)
	if err != nil {
		return err
	}
	at := from.NodeID()
	for i := range items {
		item, before := items[i], items[:i]
		if o.reversed {
			item = items[len(items)-1-i]
			before = items[len(items)-i:]
		}
		if item.Kind() != value.KindRelationship {
			return nil
		}
		next, ok := o.follow(r, item.RelationshipID(), at)
		if !ok && isDeleted(r.graph(), item) {
			return convertError(nil, fn.Deleted(item))
		}
		if !ok || listed(before, item.RelationshipID()) || !o.tests.hold(r, item.RelationshipID(), want) {
			return nil
		}
		at = next
	}
	if o.into && !isNode(r.row[o.to], at) {
		return nil
	}
	r.row[o.to] = value.Node(at)
	return o.next.push(r)
}

// follow returns the node at the other end of a relationship, if the pattern's direction allows it.
func (o *takeList) follow(r *run, id graph.RelationshipID, at graph.NodeID) (graph.NodeID, bool) {
	r.hit()
	known, ok := r.graph().Relationship(id)
	switch {
	case !ok || !o.test(r, known.Type) || o.unique.used(r, id):
		return 0, false
	case known.Start == at && o.direction != graph.Incoming:
		return known.End, true
	case known.End == at && o.direction != graph.Outgoing:
		return known.Start, true
	}
	return 0, false
}
