package apoc

import (
	"errors"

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
	if violation := (*fn.Error)(nil); errors.As(err, &violation) && violation.Detail == "UniqueConstraintViolation" {
		return value.Null, value.String(violation.Message), do(c, deleteClone, given)
	}
	return clone, value.Null, err
}
