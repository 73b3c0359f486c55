package apoc

import (
	"errors"

	"github.com/hivellm/nexus/graph/cypher/ast"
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
	deleteClone = `DETACH DELETE clone`
)

func cloneNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() {
		return nil
	}
	for _, original := range args[0].List() {
		if original.Kind() != value.KindNode {
			return invalid("expected a list of nodes, found %s", original.Kind())
		}
		clone, failure, err := cloneNode(c, original, !args[1].IsNull() && args[1].Bool(), args[2])
		if err == nil {
			err = yield([]value.Value{value.Int(int64(original.NodeID())), clone, failure})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// cloneNode returns the clone, or the message of the uniqueness constraint that forbids it.
func cloneNode(c *fn.Context, original value.Value, withRelationships bool, skipped value.Value) (clone, failure value.Value, err error) {
	if clone, err = one(c, createClone, record("original", original)); err != nil {
		return value.Null, value.Null, err
	}
	given := record("original", original, "clone", clone, "skipped", skipped)
	if err = do(c, cloneProperties, given); err == nil && withRelationships {
		err = do(c, cloneRelationships, given)
	}
	if failure, caught := notUnique(err); caught {
		return value.Null, failure, do(c, deleteClone, given)
	}
	return clone, value.Null, err
}

// notUnique returns the message for an inner query's error, if that is the violation of a uniqueness constraint.
func notUnique(err error) (message value.Value, ok bool) {
	var inner interface{ Condition() *ast.Condition }
	if !errors.As(err, &inner) || inner.Condition() == nil || inner.Condition().Name != ast.ConditionNotUnique {
		return value.Null, false
	}
	parts := inner.Condition().Arguments
	return value.String(parts[0] + "(" + parts[1] + ") already exists with " + parts[2] + " and " + parts[3]), true
}

// extractNodes replaces relationships by nodes. One whose node would not be unique stays.
func extractNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	const connect = `WITH *, startNode(r) AS a, endNode(r) AS b DELETE r CREATE (a)-[:$(inType)]->(clone)-[:$(outType)]->(b)`
	return eachEntity(value.KindRelationship)(c, args, func(row []value.Value) error {
		r := row[0]
		node, err := one(c, `CREATE (clone:$(labels)) RETURN clone`, record("labels", args[1]))
		if err != nil {
			return err
		}
		given := record("r", r, "clone", node, "outType", args[2], "inType", args[3])
		err = do(c, `SET clone = properties(r)`, given)
		failure, caught := notUnique(err)
		if caught || err == nil {
			err = do(c, when(caught, deleteClone, connect), given)
		}
		if err != nil {
			return err
		}
		return yield([]value.Value{value.Int(int64(r.RelationshipID())), when(caught, value.Null, node), failure})
	})
}
