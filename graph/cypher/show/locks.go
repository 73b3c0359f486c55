package show

import (
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func transactionID(q fn.RunningQuery) string {
	if q.Locks != nil {
		return q.Locks.Transaction
	}
	return q.ID
}

func blocked(q fn.RunningQuery) bool { return q.Locks != nil && len(q.Locks.BlockedBy) > 0 }

// transactionStatus names the transactions that one waits for, in Neo4j's form.
func transactionStatus(q fn.RunningQuery) value.Value {
	if !blocked(q) {
		return status(q)
	}
	return value.String("Blocked by: [" + strings.Join(q.Locks.BlockedBy, ", ") + "]")
}

func lockCount(q fn.RunningQuery) value.Value {
	if q.Locks == nil {
		return value.Int(0)
	}
	return value.Int(int64(q.Locks.Held))
}

// awaitedLock describes the lock that a transaction waits for, with Neo4j's names.
func awaitedLock(q fn.RunningQuery) value.Value {
	if !blocked(q) {
		return value.MapOf(nil)
	}
	resource := "INDEX_ENTRY"
	kind, id, isEntity := q.Locks.Awaited.Entity()
	switch {
	case isEntity && kind == graph.NodeEntity:
		resource = "NODE"
	case isEntity:
		resource = "RELATIONSHIP"
	}
	var b value.MapBuilder
	b.Set("lockMode", value.String("EXCLUSIVE"))
	b.Set("resourceType", value.String(resource))
	b.Set("resourceIds", value.List([]value.Value{value.Int(int64(id))}))
	return value.MapOf(b.Map())
}
