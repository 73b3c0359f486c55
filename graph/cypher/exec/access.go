package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// property compiles target.key.
func (c *compiler) property(x *ast.Property) eval {
	target := c.expr(x.Target)
	of := c.propertyOf(x)
	slot, plain := c.plainSlot(x.Target)
	if !plain {
		return func(r *run) (value.Value, error) {
			v, err := target(r)
			if err != nil {
				return value.Null, err
			}
			return of(r, v)
		}
	}
	key := c.key(x.Key.Text)
	place := -1
	if c.readsRecurring {
		place = c.cachePlace()
	}
	return func(r *run) (value.Value, error) {
		v, id := r.row[slot], r.keys[key]
		switch {
		case id < 0 || r.draft != nil:
		case v.Kind() == value.KindRelationship && !r.program.deletes:
			return r.graph().RelationshipProperty(v.RelationshipID(), graph.PropertyKey(id)), nil
		case v.Kind() == value.KindNode && place >= 0:
			return r.caching().recurringProperty(place, v.NodeID(), graph.PropertyKey(id)), nil
		case v.Kind() == value.KindNode:
			return r.nodes.Property(v.NodeID(), graph.PropertyKey(id)), nil
		}
		return of(r, v)
	}
}

// plainSlot returns the slot of an expression that only reads one.
func (c *compiler) plainSlot(e ast.Expr) (int, bool) {
	if slot, ok := c.query.Slots[e]; ok {
		return slot, true
	}
	if x, ok := e.(*ast.Variable); ok && c.query.Refs[x] != nil { // NaN and Infinity have no slot
		return c.slot(x), true
	}
	return 0, false
}

// propertyOf reads a property of any kind of value.
func (c *compiler) propertyOf(x *ast.Property) func(r *run, v value.Value) (value.Value, error) {
	key := c.key(x.Key.Text)
	name := x.Key.Text
	deletes := c.program.deletes
	return func(r *run, v value.Value) (value.Value, error) {
		switch v.Kind() {
		case value.KindNull:
			return value.Null, nil
		case value.KindNode:
			if deletes && !r.graph().HasNode(v.NodeID()) {
				return value.Null, deleted(x, "node")
			}
			if k, ok := r.key(key); ok {
				return r.graph().NodeProperty(v.NodeID(), k), nil
			}
			return value.Null, nil
		case value.KindRelationship:
			if deletes && !hasRelationship(r.graph(), v) {
				return value.Null, deleted(x, "relationship")
			}
			if k, ok := r.key(key); ok {
				return r.graph().RelationshipProperty(v.RelationshipID(), k), nil
			}
			return value.Null, nil
		case value.KindMap:
			found, _ := v.Map().Lookup(name)
			return found, nil
		}
		return component(x, v, name)
	}
}

func component(at ast.Node, v value.Value, name string) (value.Value, error) {
	found, ok := value.Component(v, name)
	if !ok {
		return value.Null, fail(at, ast.TypeError, "InvalidArgumentType", "%s has no property `%s`", v.Kind(), name)
	}
	return found, nil
}

func hasRelationship(g *graph.Graph, v value.Value) bool {
	_, ok := g.Relationship(v.RelationshipID())
	return ok
}

// index compiles target[index]: an element of a list, an entry of a map, or a property of a node or relationship.
func (c *compiler) index(x *ast.Index) eval {
	target := c.expr(x.Target)
	at := c.expr(x.Index)
	var overlay *bind.Symbol
	if c.query.Overlaid[x] {
		overlay = c.query.Repeated[x]
	}
	return func(r *run) (value.Value, error) {
		v, err := target(r)
		if err != nil {
			return value.Null, err
		}
		i, err := at(r)
		if err != nil || v.IsNull() || i.IsNull() {
			return value.Null, err
		}
		if overlay != nil && i.Kind() == value.KindString {
			if found, ok := r.row[overlay.Slot].Map().Lookup(i.Str()); ok {
				return found, nil
			}
		}
		switch v.Kind() {
		case value.KindList:
			return element(x, v, i)
		case value.KindMap, value.KindNode, value.KindRelationship:
			return entry(r, x, v, i)
		}
		if i.Kind() == value.KindString && fn.Keyed.Has(v.Kind()) {
			return component(x, v, i.Str())
		}
		if v.Kind() == value.KindBytes {
			if v, err = r.fn.List(v); err != nil {
				return value.Null, err
			}
			return element(x, v, i)
		}
		return value.Null, fail(x, ast.TypeError, "InvalidArgumentType", "%s cannot be indexed", v.Kind())
	}
}

func element(x *ast.Index, list, i value.Value) (value.Value, error) {
	if i.Kind() != value.KindInt {
		return value.Null, fail(x.Index, ast.TypeError, "ListElementAccessByNonInteger", "the index of a list must be INTEGER, found %s", i.Kind())
	}
	at := i.Int()
	if at < 0 {
		at += int64(list.Len())
	}
	if at < 0 || at >= int64(list.Len()) {
		return value.Null, nil
	}
	return list.Item(int(at)), nil
}

func entry(r *run, x *ast.Index, v, i value.Value) (value.Value, error) {
	if i.Kind() != value.KindString {
		return value.Null, fail(x.Index, ast.TypeError, "MapElementAccessByNonString", "a property key must be STRING, found %s", i.Kind())
	}
	if v.Kind() == value.KindMap {
		found, _ := v.Map().Lookup(i.Str())
		return found, nil
	}
	g := r.graph()
	if v.Kind() == value.KindNode {
		if r.program.deletes && !g.HasNode(v.NodeID()) {
			return value.Null, deleted(x, "node")
		}
		return g.PropertyNamed(graph.NodeEntity, uint64(v.NodeID()), i.Str()), nil
	}
	if r.program.deletes && !hasRelationship(g, v) {
		return value.Null, deleted(x, "relationship")
	}
	return g.PropertyNamed(graph.RelationshipEntity, uint64(v.RelationshipID()), i.Str()), nil
}

// slice compiles target[from..to]. Bounds outside the list are moved to its ends.
func (c *compiler) slice(x *ast.Slice) eval {
	target := c.expr(x.Target)
	from := c.optionalExpr(x.From)
	to := c.optionalExpr(x.To)
	return func(r *run) (value.Value, error) {
		v, err := target(r)
		if err != nil || v.IsNull() {
			return value.Null, err
		}
		if v, err = r.fn.List(v); err != nil {
			return value.Null, err
		}
		low, known, err := sliceEnd(r, from, x.From, 0, v.Len())
		if err != nil || !known {
			return value.Null, err
		}
		high, known, err := sliceEnd(r, to, x.To, v.Len(), v.Len())
		if err != nil || !known {
			return value.Null, err
		}
		if low >= high {
			return value.List(nil), nil
		}
		return v.Slice(low, high), nil
	}
}

// sliceEnd evaluates one bound of a slice; it returns false if it is null.
func sliceEnd(r *run, e eval, at ast.Node, absent, length int) (int, bool, error) {
	if e == nil {
		return absent, true, nil
	}
	v, err := e(r)
	if err != nil || v.IsNull() {
		return 0, false, err
	}
	if v, err = r.fn.Convert(v, fn.Integer); err != nil {
		return 0, false, err
	}
	if v.Kind() != value.KindInt {
		return 0, false, fail(at, ast.TypeError, "ListElementAccessByNonInteger", "the bounds of a slice must be INTEGER, found %s", v.Kind())
	}
	n := v.Int()
	if n < 0 {
		n += int64(length)
	}
	return int(min(max(n, 0), int64(length))), true, nil
}

// hasLabels compiles target:Label. On a relationship it tests the type.
func (c *compiler) hasLabels(x *ast.LabelTest) eval {
	target := c.expr(x.Target)
	labels := c.labelTest(x.Labels)
	types := c.typeTest(x.Labels)
	dynamic := c.dynamics(ast.DynamicLabels(x.Labels))
	return func(r *run) (value.Value, error) {
		v, err := target(r)
		if err == nil {
			err = r.name(dynamic)
		}
		if err != nil {
			return value.Null, err
		}
		switch v.Kind() {
		case value.KindNull:
			return value.Null, nil
		case value.KindNode:
			if r.program.deletes && !r.graph().HasNode(v.NodeID()) {
				return value.Null, deleted(x, "node")
			}
			return value.Bool(labels(r, v.NodeID())), nil
		case value.KindRelationship:
			known, ok := r.graph().Relationship(v.RelationshipID())
			if !ok {
				return value.Null, deleted(x, "relationship")
			}
			return value.Bool(types(r, known.Type)), nil
		}
		return value.Null, fail(x, ast.TypeError, "InvalidArgumentType", "only nodes and relationships have labels or types, found %s", v.Kind())
	}
}

func (c *compiler) mapProjection(x *ast.MapProjection) eval {
	type item struct {
		all bool
		key string
		e   eval
	}
	subject := c.slot(x.Subject)
	var items []item
	for i := range x.Items {
		if x.Items[i].All && len(items) > 0 && items[0].all {
			continue
		}
		if x.Items[i].All {
			items = slices.Insert(items, 0, item{all: true}) // a written entry wins, wherever .* stands
		} else {
			items = append(items, item{key: x.Items[i].Key.Text, e: c.expr(x.Items[i].Value)})
		}
	}
	if slot, ok := c.query.Slots[x.Subject]; ok {
		subject = slot
	}
	if len(items) == 0 || !items[0].all {
		keys := make([]string, len(items))
		entries := make([]eval, len(items))
		for i, one := range items {
			keys[i] = one.key
			entries[i] = one.e
		}
		entriesOf := mapWith(keys, entries)
		return func(r *run) (value.Value, error) {
			if r.row[subject].IsNull() {
				return value.Null, nil
			}
			return entriesOf(r)
		}
	}
	return func(r *run) (value.Value, error) {
		v := r.row[subject]
		if v.IsNull() {
			return value.Null, nil
		}
		var b value.MapBuilder
		for _, one := range items {
			if !one.all {
				entry, err := one.e(r)
				if err != nil {
					return value.Null, err
				}
				b.Set(one.key, entry)
				continue
			}
			m, err := propertiesOf(x, r.graph(), v)
			if err != nil {
				return value.Null, err
			}
			for i := range m.Len() {
				b.Set(m.At(i))
			}
		}
		return value.MapOf(b.Map()), nil
	}
}
