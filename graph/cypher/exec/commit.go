package exec

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Commit implements fn.Queries.
func (r *run) Commit(write func(c *fn.Context) error) (changes value.Value, failed string, err error) {
	if !r.commits || r.inputs.Transactions == nil {
		return value.Null, "", refused("InvalidClauseComposition", "nothing can be committed here")
	}
	var last *run
	r.rest()
	_, g, err := r.inputs.Transactions.Commit(func(d *graph.Draft) error {
		inner, err := r.fill(d, nil, func(inner *run) error {
			inner.granted = true
			return write(&inner.fn)
		})
		last = inner
		return err
	})
	if one := (*BatchError)(nil); errors.As(err, &one) {
		return value.Null, one.Message, nil
	}
	if err != nil {
		return value.Null, "", err
	}
	r.stats.Add(last.stats)
	r.seed = last.seed
	r.committed = g
	return last.stats.changes(), "", nil
}

// GiveUp implements fn.Queries.
func (r *run) GiveUp(message string) {
	r.failedBatches++
	r.firstFailure = cmp.Or(r.firstFailure, message)
}

// lostBatches counts the batches that a procedure has given up. As in Neo4j, its statement succeeds.
type lostBatches struct {
	failedBatches int
	firstFailure  string
}

// batchWarning is the notification by which whatever runs a script knows that it must stop.
func (l *lostBatches) batchWarning() bind.Warning {
	return bind.Warning{
		Code: "BATCHES_FAILED", Title: "Not all batches were written",
		Description: fmt.Sprintf("Failed batches: %d. The other batches are committed. The first error: %s", l.failedBatches, l.firstFailure),
	}
}

// changes returns the counts of changes to data as a map.
func (s *Stats) changes() value.Value {
	var b value.MapBuilder
	for _, one := range []struct {
		name  string
		count uint64
	}{
		{"nodesCreated", s.NodesCreated}, {"nodesDeleted", s.NodesDeleted},
		{"relationshipsCreated", s.RelationshipsCreated}, {"relationshipsDeleted", s.RelationshipsDeleted},
		{"propertiesSet", s.PropertiesSet}, {"labelsAdded", s.LabelsAdded}, {"labelsRemoved", s.LabelsRemoved},
	} {
		b.Set(one.name, value.Int(int64(one.count)))
	}
	return value.MapOf(b.Map())
}
