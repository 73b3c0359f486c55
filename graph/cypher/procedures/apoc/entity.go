package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// holder holds the types that have properties.
const holder = fn.Entity | fn.Map

func entityFunctions() []*fn.Function {
	thing := need("thing", fn.Any)
	node := need("node", fn.Node)
	rel := need("rel", fn.Relationship)
	return []*fn.Function{
		reads(define("apoc.any.property", "a property of a node or relationship, or an entry of a map", fn.Any, anyProperty, thing, need("key", fn.Text))),
		reads(define("apoc.any.properties", "all properties, or those with the given keys", fn.Map, anyProperties, thing, opt("keys", fn.List))),
		reads(define("apoc.any.isDeleted", "whether the query has deleted the node or relationship", fn.Boolean, isDeleted, may("thing", fn.Entity))),
		reads(define("apoc.label.exists", "whether the node has the label, or the relationship the type", fn.Boolean, labelExists,
			giving(value.Bool(false), need("node", fn.Entity)), need("label", fn.Text))),
		same("apoc.node.id", "the same as `id()`", "id", node),
		same("apoc.node.labels", "the same as `labels()`", "labels", node),
		same("apoc.rel.id", "the same as `id()`", "id", rel),
		same("apoc.rel.type", "the same as `type()`", "type", rel),
		same("apoc.rel.startNode", "the same as `startNode()`", "startNode", rel),
		same("apoc.rel.endNode", "the same as `endNode()`", "endNode", rel),
	}
}

// same defines another name for one of Cypher's functions.
func same(name, description, as string, params ...param) *fn.Function {
	f, ok := fn.Lookup(as)
	if !ok {
		panic("graph/cypher/procedures/apoc: " + as + "() does not exist")
	}
	twin := define(name, description, f.Result, f.Eval, params...)
	twin.Reads = f.Reads
	twin.Volatile = f.Volatile
	return twin
}

func anyProperty(c *fn.Context, args []value.Value) (value.Value, error) {
	if !holder.Has(args[0].Kind()) {
		return value.Null, nil
	}
	m, err := fn.PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	v, _ := m.Lookup(args[1].Str())
	return v, nil
}

func anyProperties(c *fn.Context, args []value.Value) (value.Value, error) {
	if !holder.Has(args[0].Kind()) {
		return value.Null, nil
	}
	m, err := fn.PropertiesOf(c, args[0])
	if err != nil || args[1].IsNull() {
		return value.MapOf(m), err
	}
	out := entries{context: c}
	for _, key := range args[1].List() {
		if key.Kind() != value.KindString {
			continue
		}
		if v, ok := m.Lookup(key.Str()); ok {
			if err := out.set(key.Str(), v); err != nil {
				return value.Null, err
			}
		}
	}
	return out.value(), nil
}

func isDeleted(c *fn.Context, args []value.Value) (value.Value, error) {
	return value.Bool(args[0].IsNull() || !exists(c, args[0])), nil
}

func labelExists(c *fn.Context, args []value.Value) (value.Value, error) {
	if !exists(c, args[0]) {
		return value.Null, fn.Deleted(args[0])
	}
	if args[0].Kind() == value.KindNode {
		label, known := c.Graph.Label(args[1].Str())
		return value.Bool(known && c.Graph.HasLabel(args[0].NodeID(), label)), nil
	}
	r, _ := c.Graph.Relationship(args[0].RelationshipID())
	return value.Bool(c.Graph.TypeName(r.Type) == args[1].Str()), nil
}

// exists reports whether a node or relationship is in the graph.
func exists(c *fn.Context, v value.Value) bool {
	if v.Kind() == value.KindNode {
		return c.Graph.HasNode(v.NodeID())
	}
	_, ok := c.Graph.Relationship(v.RelationshipID())
	return ok
}

// pathElements returns the nodes and relationships of a path in turn.
func pathElements(p *value.Path) []value.Value {
	elements := make([]value.Value, 0, len(p.Nodes)+len(p.Relationships))
	for i, node := range p.Nodes {
		elements = append(elements, value.Node(node))
		if i < len(p.Relationships) {
			elements = append(elements, value.Relationship(p.Relationships[i]))
		}
	}
	return elements
}

// texts returns a list of texts.
func texts(names []string) value.Value {
	list := make([]value.Value, len(names))
	for i, name := range names {
		list[i] = value.String(name)
	}
	return value.List(list)
}
