package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Parameters that many procedures have.
var (
	manyNodes = fn.Param{Name: "nodes", Types: fn.Any}
	manyRels  = fn.Param{Name: "rels", Types: fn.Any}
	labelList = fn.Param{Name: "labels", Types: fn.List}
	propMap   = fn.Param{Name: "props", Types: fn.Map}
	keyText   = fn.Param{Name: "key", Types: fn.Text}
	keyList   = fn.Param{Name: "keys", Types: fn.List}
	anyValue  = fn.Param{Name: "value", Types: fn.Any}
	valueList = fn.Param{Name: "values", Types: fn.List}
)

// givenLabels is the argument labels without nulls.
const givenLabels = `[given IN coalesce(labels, []) WHERE given IS NOT NULL]`

func createProcedures() []*fn.Procedure {
	node := []string{"node"}
	rel := []string{"rel"}
	return []*fn.Procedure{
		{
			Name: "apoc.nodes.get", Description: "the nodes in a list of nodes, ids and element ids, or the only one",
			Params: []fn.Param{manyNodes}, Columns: node, Call: eachEntity(value.KindNode),
		}, {
			Name: "apoc.nodes.rels", Description: "the relationships in a list of relationships, ids and element ids, or the only one",
			Params: []fn.Param{manyRels}, Columns: rel, Call: eachEntity(value.KindRelationship),
		}, {
			Name: "apoc.create.node", Description: "creates a node", Writes: true,
			Params: []fn.Param{labelList, propMap}, Columns: node,
			Query: `CREATE (node:$(` + givenLabels + `)) SET node += coalesce(props, {}) RETURN node`,
		}, {
			Name: "apoc.create.nodes", Description: "creates a node for each map of properties", Writes: true,
			Params: []fn.Param{labelList, {Name: "props", Types: fn.List | fn.Map}}, Columns: node,
			Query: `UNWIND props AS one CREATE (node:$(` + givenLabels + `)) SET node += coalesce(one, {}) RETURN node`,
		}, {
			Name: "apoc.create.relationship", Description: "creates a relationship", Writes: true,
			Params: []fn.Param{{Name: "from", Types: fn.Node}, {Name: "relType", Types: fn.Text}, propMap, {Name: "to", Types: fn.Node}}, Columns: rel,
			Query: `CREATE (from)-[rel:$(relType)]->(to) SET rel += coalesce(props, {}) RETURN rel`,
		}, {
			Name: "apoc.create.addLabels", Description: "adds labels to nodes", Writes: true,
			Params: []fn.Param{manyNodes, labelList}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node SET node:$(` + givenLabels + `) RETURN node`,
		}, {
			Name: "apoc.create.removeLabels", Description: "removes labels from nodes", Writes: true,
			Params: []fn.Param{manyNodes, labelList}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node REMOVE node:$(` + givenLabels + `) RETURN node`,
		}, {
			Name: "apoc.create.setLabels", Description: "replaces the labels of nodes", Writes: true,
			Params: []fn.Param{manyNodes, labelList}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node WITH node, labels, [old IN labels(node) WHERE NOT old IN labels] AS gone
				REMOVE node:$(gone) SET node:$(labels) RETURN node`,
		}, {
			Name: "apoc.create.setProperty", Description: "sets a property of nodes", Writes: true,
			Params: []fn.Param{manyNodes, keyText, anyValue}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node SET node[key] = value RETURN node`,
		}, {
			Name: "apoc.create.setProperties", Description: "sets several properties of nodes", Writes: true,
			Params: []fn.Param{manyNodes, keyList, valueList}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node WITH * WHERE ` + noNullKeys + ` SET node += apoc.map.fromLists(keys, values) RETURN node`,
		}, {
			Name: "apoc.create.removeProperties", Description: "removes properties of nodes", Writes: true,
			Params: []fn.Param{manyNodes, keyList}, Columns: node,
			Query: `CALL apoc.nodes.get(nodes) YIELD node SET node += apoc.map.fromLists(keys, [key IN keys | null]) RETURN node`,
		}, {
			Name: "apoc.create.setRelProperty", Description: "sets a property of relationships", Writes: true,
			Params: []fn.Param{manyRels, keyText, anyValue}, Columns: rel,
			Query: `CALL apoc.nodes.rels(rels) YIELD rel SET rel[key] = value RETURN rel`,
		}, {
			Name: "apoc.create.setRelProperties", Description: "sets several properties of relationships", Writes: true,
			Params: []fn.Param{manyRels, keyList, valueList}, Columns: rel,
			Query: `CALL apoc.nodes.rels(rels) YIELD rel WITH * WHERE ` + noNullKeys + ` SET rel += apoc.map.fromLists(keys, values) RETURN rel`,
		}, {
			Name: "apoc.create.removeRelProperties", Description: "removes properties of relationships", Writes: true,
			Params: []fn.Param{manyRels, keyList}, Columns: rel,
			Query: `CALL apoc.nodes.rels(rels) YIELD rel SET rel += apoc.map.fromLists(keys, [key IN keys | null]) RETURN rel`,
		}, {
			Name: "apoc.create.uuids", Description: "random UUIDs",
			Params: []fn.Param{{Name: "count", Types: fn.Integer}}, Columns: []string{"row", "uuid"},
			Query: `UNWIND range(0, count - 1) AS row RETURN row, randomUUID() AS uuid`,
		}, {
			Name: "apoc.convert.setJsonProperty", Description: "sets a property to a value as JSON", Writes: true,
			Params: []fn.Param{{Name: "node", Types: fn.Node}, keyText, anyValue},
			Query:  `SET node[key] = apoc.convert.toJson(value)`,
		},
	}
}

// eachEntity returns the code of a procedure that passes on the nodes or relationships in its argument, which may also
// be given by their ids or element ids.
func eachEntity(kind value.Kind) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		list := args[:1]
		if args[0].Kind() == value.KindList {
			list = args[0].List()
		}
		for _, v := range list {
			if v.IsNull() {
				continue
			}
			found, err := entity(c, kind, v)
			if err == nil {
				err = yield([]value.Value{found})
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// entity returns a node or relationship given by itself, its id or its element id.
func entity(c *fn.Context, kind value.Kind, v value.Value) (value.Value, error) {
	id, known := v.Whole()
	switch {
	case v.Kind() == kind:
		return v, nil
	case c.Queries == nil: // it must not find nodes where a query could not
		return value.Null, noQueries()
	case v.Kind() == value.KindString:
		of, n := fn.ParseElementID(v.Str())
		id, known = int64(n), of == kind
	}
	found := value.Node(value.NodeID(max(id, 0)))
	if kind == value.KindRelationship {
		found = value.Relationship(value.RelationshipID(max(id, 0)))
	}
	if !known || id < 0 || !exists(c, found) {
		return value.Null, &fn.Error{Type: fn.EntityNotFound, Detail: fn.InvalidArgumentValue, Message: "there is no " + kind.String() + " with this id"}
	}
	return found, nil
}
