package fn

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

func entityFunctions() []*Function {
	entity := params(Param{"entity", Entity})
	node := params(Param{"node", Node})
	relationship := params(Param{"relationship", Relationship})
	path := params(Param{"path", Path})
	holder := params(Param{"holder", Entity | Map})
	return []*Function{
		define("id", Integer, entity, id),
		define("elementId", Text, entity, elementID),
		define("labels", List, node, labels, reads),
		define("type", Text, relationship, typeName, reads),
		define("properties", Map, holder, properties, reads),
		define("keys", List, holder, keys, reads),
		define("startNode", Node, relationship, startNode, reads),
		define("endNode", Node, relationship, endNode, reads),
		define("nodes", List, path, nodes),
		define("relationships", List, path, relationships),
		define("length", Integer, path, length),
	}
}

func id(_ *Context, args []value.Value) (value.Value, error) {
	if args[0].Kind() == value.KindNode {
		return value.Int(int64(args[0].NodeID())), nil
	}
	return value.Int(int64(args[0].RelationshipID())), nil
}

func elementID(c *Context, args []value.Value) (value.Value, error) {
	number, err := id(c, args)
	return c.elementID(args[0].Kind(), uint64(number.Int())), err
}

func labels(c *Context, args []value.Value) (value.Value, error) {
	node := args[0].NodeID()
	if !c.Graph.HasNode(node) {
		return value.Null, Deleted(args[0])
	}
	names := graph.LabelsInOrder(c.Graph, node)
	return c.ListOf(len(names), func(i int) (value.Value, error) { return value.String(names[i]), nil })
}

// typeName returns the type of a relationship, even if the statement has deleted it: the version that the statement
// began with still has it.
func typeName(c *Context, args []value.Value) (value.Value, error) {
	if r, ok := c.Graph.Relationship(args[0].RelationshipID()); ok {
		return value.String(c.Graph.TypeName(r.Type)), nil
	}
	if c.Before != nil {
		if r, ok := c.Before.Relationship(args[0].RelationshipID()); ok {
			return value.String(c.Before.TypeName(r.Type)), nil
		}
	}
	return value.Null, Deleted(args[0])
}

func properties(c *Context, args []value.Value) (value.Value, error) {
	m, err := PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	return value.MapOf(m), nil
}

// PropertiesOf returns the properties of a node or relationship, or a map itself.
func PropertiesOf(c *Context, v value.Value) (*value.Map, error) {
	switch v.Kind() {
	case value.KindNode:
		if !c.Graph.HasNode(v.NodeID()) {
			return nil, Deleted(v)
		}
		if err := c.checkRoom(graph.DecodedBytes(c.Graph, graph.NodeEntity, uint64(v.NodeID()))); err != nil {
			return nil, err
		}
		return c.decoded(c.Graph.NodeProperties(v.NodeID()))
	case value.KindRelationship:
		if _, ok := c.Graph.Relationship(v.RelationshipID()); !ok {
			return nil, Deleted(v)
		}
		if err := c.checkRoom(graph.DecodedBytes(c.Graph, graph.RelationshipEntity, uint64(v.RelationshipID()))); err != nil {
			return nil, err
		}
		return c.decoded(c.Graph.RelationshipProperties(v.RelationshipID()))
	default:
		return v.Map(), nil
	}
}

// checkRoom returns an error unless the budget has so many bytes left.
func (c *Context) checkRoom(bytes int) error {
	if bytes == 0 {
		return nil
	}
	if err := c.Charge(bytes); err != nil {
		return err
	}
	return c.Charge(-bytes)
}

// decoded counts the work of decoding properties. Their memory is charged by whoever keeps them.
func (c *Context) decoded(properties *value.Map) (*value.Map, error) {
	return properties, c.Worked(value.MapOf(properties))
}

func keys(c *Context, args []value.Value) (value.Value, error) {
	m, err := PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	return c.ListOf(m.Len(), func(i int) (value.Value, error) {
		key, _ := m.At(i)
		return value.String(key), nil
	})
}

func startNode(c *Context, args []value.Value) (value.Value, error) {
	r, ok := c.Graph.Relationship(args[0].RelationshipID())
	if !ok {
		return value.Null, Deleted(args[0])
	}
	return value.Node(r.Start), nil
}

func endNode(c *Context, args []value.Value) (value.Value, error) {
	r, ok := c.Graph.Relationship(args[0].RelationshipID())
	if !ok {
		return value.Null, Deleted(args[0])
	}
	return value.Node(r.End), nil
}

func nodes(c *Context, args []value.Value) (value.Value, error) {
	ids := args[0].Path().Nodes
	return c.ListOf(len(ids), func(i int) (value.Value, error) { return value.Node(ids[i]), nil })
}

func relationships(c *Context, args []value.Value) (value.Value, error) {
	ids := args[0].Path().Relationships
	return c.ListOf(len(ids), func(i int) (value.Value, error) { return value.Relationship(ids[i]), nil })
}

func length(_ *Context, args []value.Value) (value.Value, error) {
	return value.Int(int64(len(args[0].Path().Relationships))), nil
}
