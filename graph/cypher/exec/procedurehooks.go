package exec

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Changes returns the counts of what the statement has changed so far, for procedures that report them.
func (r *run) Changes() value.Value { return r.stats.changes() }

// Lock takes the lock of a node or relationship, for procedures that write.
func (r *run) Lock(entity value.Value) {
	switch {
	case r.draft == nil:
	case entity.Kind() == value.KindNode:
		r.draft.Lock(graph.NodeEntity, uint64(entity.NodeID()))
	default:
		r.draft.Lock(graph.RelationshipEntity, uint64(entity.RelationshipID()))
	}
}

// Condition lets a procedure that catches the error of an inner query describe it.
func (e *innerFailure) Condition() *apierror.Condition { return e.condition }

// MemoryLimit returns the most bytes that the statement may hold, 0 for no limit, for procedures that estimate.
func (r *run) MemoryLimit() int64 { return int64(r.inputs.MaxMemoryBytes) }
