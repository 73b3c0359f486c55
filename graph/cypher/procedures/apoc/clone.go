package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// The steps of cloning a node.
const (
	createClone        = `CREATE (clone:$(labels(original))) RETURN clone`
	cloneProperties    = `SET clone = apoc.map.removeKeys(properties(original), coalesce(skipped, []))`
	cloneRelationships = `MATCH (original)-[r]-()
		WITH DISTINCT r, CASE startNode(r) WHEN original THEN clone ELSE startNode(r) END AS a, CASE endNode(r) WHEN original THEN clone ELSE endNode(r) END AS b
		CREATE (a)-[new:$(type(r))]->(b) SET new = properties(r)`
)

// cloneNodes fails at a clone that a constraint forbids. APOC reports that only in the column "error", after which statements and
// scripts go on to delete the original.
func cloneNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() {
		return nil
	}
	for _, original := range args[0].List() {
		if original.Kind() != value.KindNode {
			return invalid("expected a list of nodes, found %s", original.Kind())
		}
		clone, err := cloneNode(c, original, !args[1].IsNull() && args[1].Bool(), args[2])
		if err == nil {
			err = yield([]value.Value{value.Int(int64(original.NodeID())), clone, value.Null})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func cloneNode(c *fn.Context, original value.Value, withRelationships bool, skipped value.Value) (clone value.Value, err error) {
	if clone, err = one(c, createClone, record("original", original)); err != nil {
		return value.Null, err
	}
	given := record("original", original, "clone", clone, "skipped", skipped)
	if err = do(c, cloneProperties, given); err == nil && withRelationships {
		err = do(c, cloneRelationships, given)
	}
	return clone, err
}

// extractNodes replaces relationships by nodes.
func extractNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	const connect = `WITH *, startNode(r) AS a, endNode(r) AS b DELETE r CREATE (a)-[:$(inType)]->(clone)-[:$(outType)]->(b)`
	return eachEntity(value.KindRelationship)(c, args, func(row []value.Value) error {
		r := row[0]
		node, err := one(c, `CREATE (clone:$(labels)) RETURN clone`, record("labels", args[1]))
		if err != nil {
			return err
		}
		given := record("r", r, "clone", node, "outType", args[2], "inType", args[3])
		if err = do(c, `SET clone = properties(r)`, given); err == nil {
			err = do(c, connect, given)
		}
		if err != nil {
			return err
		}
		return yield([]value.Value{value.Int(int64(r.RelationshipID())), node, value.Null})
	})
}
