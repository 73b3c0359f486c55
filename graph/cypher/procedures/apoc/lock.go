package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// entityLocker is the fn.Queries of a statement that writes.
type entityLocker interface{ Lock(entity value.Value) }

func lockProcedures() []*fn.Procedure {
	nodes := fn.Param{Name: "nodes", Types: fn.List}
	rels := fn.Param{Name: "rels", Types: fn.List}
	const description = " the locks that a write to them would take"
	return []*fn.Procedure{
		{Name: "apoc.lock.nodes", Description: "takes for nodes" + description, Params: []fn.Param{nodes}, Writes: true, Call: locking(value.KindNode)},
		{Name: "apoc.lock.rels", Description: "takes for relationships" + description, Params: []fn.Param{rels}, Writes: true, Call: locking(value.KindRelationship)},
		{Name: "apoc.lock.all", Description: "takes for nodes and relationships" + description, Params: []fn.Param{nodes, rels}, Writes: true, Call: locking(value.KindNode, value.KindRelationship)},
	}
}

// locking returns a procedure that locks the entities of its lists, which have these kinds.
func locking(kinds ...value.Kind) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
		locker, ok := c.Queries.(entityLocker)
		if !ok {
			return invalid("nothing can be locked here")
		}
		for i, kind := range kinds {
			if args[i].IsNull() {
				return invalid("expected a list, found null")
			}
			for n, entity := range args[i].List() {
				if err := c.Poll(n); err != nil {
					return err
				}
				if entity.Kind() != kind {
					return invalid("expected %s in the list, found %s", kind, entity.Kind())
				}
				locker.Lock(entity)
			}
		}
		return nil
	}
}
