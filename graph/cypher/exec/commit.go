package exec

import (
	"errors"

	"github.com/hivellm/nexus/graph"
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
	r.seed, r.committed = last.seed, g
	return last.stats.changes(), "", nil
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
