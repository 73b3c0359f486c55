package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// unique holds the slots of relationships that the same pattern must not match again.
type unique struct{ single, lists []int }

func uniqueOf(before []*bind.Relationship) unique {
	var u unique
	for _, r := range before {
		if r.Variable {
			u.lists = append(u.lists, r.Symbol.Slot)
		} else {
			u.single = append(u.single, r.Symbol.Slot)
		}
	}
	return u
}

func (u *unique) used(r *run, id graph.RelationshipID) bool {
	for _, slot := range u.single {
		if v := r.row[slot]; v.Kind() == value.KindRelationship && v.RelationshipID() == id {
			return true
		}
	}
	for _, slot := range u.lists {
		if v := r.row[slot]; v.Kind() == value.KindList && listed(v.List(), id) {
			return true
		}
	}
	return false
}

// matched appends the relationships that are used in the current row.
func (u *unique) matched(r *run, ids []graph.RelationshipID) []graph.RelationshipID {
	add := func(values ...value.Value) {
		for _, v := range values {
			if v.Kind() == value.KindRelationship {
				ids = append(ids, v.RelationshipID())
			}
		}
	}
	for _, slot := range u.single {
		add(r.row[slot])
	}
	for _, slot := range u.lists {
		if v := r.row[slot]; v.Kind() == value.KindList {
			add(v.List()...)
		}
	}
	return ids
}

func listed(list []value.Value, id graph.RelationshipID) bool {
	for _, v := range list {
		if v.Kind() == value.KindRelationship && v.RelationshipID() == id {
			return true
		}
	}
	return false
}

// expansion is the part that all operators that follow a relationship pattern have in common.
type expansion struct {
	from, to, rel int
	direction     graph.Direction
	into          bool
	choice        typeChoice
	unique        unique
}

func (c *compiler) expansion(e *plan.Expand) expansion {
	overlapping := slices.DeleteFunc(slices.Clone(e.Unique), func(r *bind.Relationship) bool { return !plan.Overlap(r, e.Relationship) })
	return expansion{
		from: e.From.Symbol.Slot, to: e.To.Symbol.Slot, rel: e.Relationship.Symbol.Slot, direction: e.Direction,
		into: e.Into, choice: c.typeChoice(e.Relationship.Types), unique: uniqueOf(overlapping),
	}
}

type expand struct {
	through
	expansion
	ids []graph.Type // buffer for the types of the current row
	// filters are those of the two known nodes, with the places of their caches; nil for none.
	filters *[2]neighbours
	places  [2]int
	ahead   lookAhead
}

func (c *compiler) expand(e *plan.Expand) stage {
	x := c.expansion(e)
	filters := c.plan.Rules&plan.RuleHashLookups != 0 && !c.query.Writes
	if filters && !e.Into && c.program.profile == nil { // PROFILE counts the rows of each operator
		if closing := c.closingOf(e, c.following); closing != nil {
			return func(next operator, _ *pipe) operator {
				return &intersect{expand: expand{through: through{next}, expansion: x}, closing: closing}
			}
		}
	}
	if !e.Into || !filters {
		ahead := lookAheadFor(c, x.to)
		return func(next operator, _ *pipe) operator {
			return &expand{through: through{next}, expansion: x, ahead: ahead}
		}
	}
	places := [2]int{c.cachePlace(), c.cachePlace()}
	return func(next operator, _ *pipe) operator {
		return &expand{through: through{next}, expansion: x, filters: new([2]neighbours), places: places}
	}
}

func (o *expand) push(r *run) error {
	from := r.row[o.from]
	if from.Kind() != value.KindNode {
		return nil
	}
	types, any := o.choice.types(r, o.ids[:0])
	o.ids = types
	if !any {
		return nil
	}
	if o.into {
		return o.between(r, from.NodeID(), types)
	}
	r.hit()
	e := r.graph().Expand(from.NodeID(), o.direction, types)
	screen := o.ahead.screen(r)
	for e.Next() {
		if screen.on && screen.drops(r, e.Other()) {
			continue
		}
		if err := r.visit(); err != nil {
			return err
		}
		if err := o.follow(r, &e); err != nil {
			return err
		}
	}
	return nil
}

// follow passes on the row with the current relationship of an expansion, if the pattern may take it.
func (o *expand) follow(r *run, e *graph.Expansion) error {
	id := e.Relationship()
	if !o.choice.allows(r, e.Type()) || o.unique.used(r, id) {
		return nil
	}
	r.row[o.rel], r.row[o.to] = value.Relationship(id), value.Node(e.Other())
	return r.pass(o.next)
}

// between finds the relationships between two known nodes, starting from the one with fewer.
func (o *expand) between(r *run, from graph.NodeID, types []graph.Type) error {
	to := r.row[o.to]
	if to.Kind() != value.KindNode {
		return nil
	}
	other := to.NodeID()
	direction := o.direction
	if apart, err := o.apart(r, from, other, types); apart || err != nil {
		return err
	}
	g := r.graph().Between(from, other, direction, types)
	if back := direction.Opposite(); g.Degree(other, back, types) < g.Degree(from, direction, types) {
		from, other, direction = other, from, back
	}
	r.hit()
	e := g.Expand(from, direction, types)
	skipped := 0
	for e.Next() {
		r.hit()
		if e.Other() != other && skipped < maxSkipped {
			skipped++
			continue
		}
		if err := r.steps(skipped / edgesPerSearch); err != nil {
			return err
		}
		skipped = 0
		if e.Other() != other || !o.choice.allows(r, e.Type()) || o.unique.used(r, e.Relationship()) {
			continue
		}
		r.row[o.rel] = value.Relationship(e.Relationship())
		if err := r.pass(o.next); err != nil {
			return err
		}
	}
	return r.steps(skipped / edgesPerSearch)
}

// apart reports whether the neighbours of one node show that it has no relationship to the other.
func (o *expand) apart(r *run, from, to graph.NodeID, types []graph.Type) (bool, error) {
	if o.filters == nil || r.graph().Tracked() {
		return false, nil
	}
	if ready, err := o.filters[0].prepare(r, o.places[0], from, 1, o.direction, types); ready || err != nil {
		return ready && o.filters[0].lacks(to), err
	}
	ready, err := o.filters[1].prepare(r, o.places[1], to, 1, o.direction.Opposite(), types)
	return ready && o.filters[1].lacks(from), err
}

// takeRelationship binds the nodes of a known relationship, both ways round if the pattern has no direction.
type takeRelationship struct {
	through
	left, right, rel      int
	leftKnown, rightKnown bool
	same                  bool
	forwards, backwards   bool
	test                  typeTest
	unique                unique
	bound                 bool // an earlier clause has found the relationship
}

func (c *compiler) takeRelationship(o *plan.TakeRelationship) stage {
	p := o.Relationship
	t := takeRelationship{
		left: p.Left.Symbol.Slot, right: p.Right.Symbol.Slot, rel: p.Symbol.Slot,
		leftKnown: o.LeftKnown, rightKnown: o.RightKnown, same: p.Left == p.Right, bound: p.Bound,
		forwards: p.Direction != ast.DirectionLeft, backwards: p.Direction != ast.DirectionRight,
		test: c.typeTest(p.Types), unique: uniqueOf(o.Unique),
	}
	return func(next operator, _ *pipe) operator {
		made := t
		made.through = through{next}
		return &made
	}
}

func (o *takeRelationship) push(r *run) error {
	v := r.row[o.rel]
	if v.IsNull() {
		return nil
	}
	if v.Kind() != value.KindRelationship {
		return fail(nil, ast.TypeError, "InvalidArgumentType", "a relationship pattern expects a relationship, found %s", v.Kind())
	}
	r.hit()
	known, ok := r.graph().Relationship(v.RelationshipID())
	if !ok && o.bound {
		return convertError(nil, fn.Deleted(v))
	}
	if !ok || !o.test(r, known.Type) || o.unique.used(r, v.RelationshipID()) {
		return nil
	}
	if o.forwards {
		if err := o.try(r, known.Start, known.End); err != nil {
			return err
		}
	}
	if o.backwards && (!o.forwards || known.Start != known.End) {
		return o.try(r, known.End, known.Start)
	}
	return nil
}

func (o *takeRelationship) try(r *run, left, right graph.NodeID) error {
	if o.leftKnown && !isNode(r.row[o.left], left) || o.rightKnown && !isNode(r.row[o.right], right) || o.same && left != right {
		return nil
	}
	r.row[o.left], r.row[o.right] = value.Node(left), value.Node(right)
	return o.next.push(r)
}

func isNode(v value.Value, id graph.NodeID) bool {
	return v.Kind() == value.KindNode && v.NodeID() == id
}

func (c *compiler) buildPath(p *bind.PathUse) stage {
	nodes := slots(p.Nodes)
	out := p.Symbol.Slot
	rels := make([]int, len(p.Relationships))
	for i, r := range p.Relationships {
		rels[i] = r.Symbol.Slot
	}
	return func(next operator, _ *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			r.row[out] = pathValue(r, nodes, rels)
			return next.push(r)
		}}
	}
}

// pathValue builds a path from matched nodes and relationships. It follows a list of relationships from its left end.
func pathValue(r *run, nodes, rels []int) value.Value {
	path := &value.Path{}
	at := r.row[nodes[0]]
	if at.Kind() != value.KindNode {
		return value.Null
	}
	here := at.NodeID()
	path.Nodes = append(path.Nodes, here)
	add := func(id graph.RelationshipID) {
		if known, ok := r.graph().Relationship(id); ok {
			if known.Start == here {
				here = known.End
			} else {
				here = known.Start
			}
		}
		path.Relationships = append(path.Relationships, id)
		path.Nodes = append(path.Nodes, here)
	}
	for _, slot := range rels {
		switch v := r.row[slot]; v.Kind() {
		case value.KindRelationship:
			add(v.RelationshipID())
		case value.KindList:
			for _, item := range v.List() {
				add(item.RelationshipID())
			}
		default:
			return value.Null
		}
	}
	return value.PathOf(path)
}
