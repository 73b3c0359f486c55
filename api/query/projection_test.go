package query_test

import (
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/tenancy"
)

type sized struct{ mebibytes int64 }

func (s *sized) Bytes() int64 { return s.mebibytes << 20 }

// rig has a catalog of 10 MiB.
type rig struct {
	*testing.T
	catalog       *statement.Projections
	table         *running.Table
	term, dropped atomic.Uint64
}

func inRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		table := running.NewTable(running.Config{MemoryBytes: 20 << 20})
		r := &rig{T: t, table: table}
		r.term.Store(1)
		r.catalog = statement.NewProjections(statement.ProjectionConfig{Term: r.term.Load, Running: table, Exists: func(p fsm.Place) bool { return p.Tenant.Number() != r.dropped.Load() }})
		test(r)
		r.term.Store(0)
		<-time.After(2 * statement.SweepEvery)
		if held := table.Figures().MemoryBytes; held != 0 {
			t.Errorf("a node that no longer leads holds %d bytes", held)
		}
	})
}

func (r *rig) of(tenant uint64) *statement.ProjectionSession {
	return &statement.ProjectionSession{Catalog: r.catalog, Place: fsm.Place{Tenant: tenancy.IDFromNumber(tenant)}}
}

func put(s *statement.ProjectionSession, name string, p fn.Projection) error {
	return s.Update(name, func(fn.Projection) (fn.Projection, error) { return p, nil })
}

func (r *rig) put(tenant uint64, name string, mebibytes int64, fits bool) {
	r.Helper()
	if err := put(r.of(tenant), name, &sized{mebibytes}); (err == nil) != fits {
		r.Errorf("%s of %d MiB: got %v", name, mebibytes, err)
	}
}

func (r *rig) want(tenant uint64, names ...string) {
	r.Helper()
	if got := slices.Sorted(maps.Keys(r.of(tenant).All())); !slices.Equal(got, names) {
		r.Errorf("tenant %d has %v, want %v", tenant, got, names)
	}
}

func TestCatalog_EndsProjections(t *testing.T) {
	inRig(t, func(r *rig) {
		r.put(1, "used", 1, true)
		r.put(1, "listed", 1, true)
		r.put(2, "dropped", 1, true)
		r.dropped.Store(2)
		<-time.After(statement.MaxProjectionIdle - time.Minute)
		r.of(1).Use("used")
		r.want(1, "listed", "used")
		r.want(2)
		<-time.After(2 * time.Minute)
		r.want(1, "used")
		r.term.Store(3)
		r.want(1)
		r.put(1, "new", 1, true)
	})
}

func TestCatalog_GivesEachTenantItsShare(t *testing.T) {
	inRig(t, func(r *rig) {
		r.put(1, "old", 4, true)
		<-time.After(time.Second)
		r.put(1, "new", 5, true)
		r.put(1, "more", 2, false)
		r.put(2, "large", 9, false)
		r.want(1, "new", "old")
		r.put(2, "small", 3, true)
		r.want(1, "new")
		for i := range statement.MaxPerTenant + 1 {
			r.put(3, fmt.Sprint(i), 0, i < statement.MaxPerTenant)
		}
	})
}

func TestSession_RestartUndoesOnlyItsOwnUpdates(t *testing.T) {
	inRig(t, func(r *rig) {
		r.put(1, "dropped", 1, true)
		s := r.of(1)
		for name, p := range map[string]fn.Projection{"dropped": nil, "added": &sized{1}, "replaced since": &sized{1}} {
			if err := put(s, name, p); err != nil {
				r.Fatal(err)
			}
		}
		r.put(1, "replaced since", 2, true)
		s.Restart()
		r.want(1, "dropped", "replaced since")
	})
}

func TestCatalog_SharesTheMemoryOfQueries(t *testing.T) {
	inRig(t, func(r *rig) {
		table := r.table
		go table.Watch(r.Context(), func() bool { return false }, nil)
		r.put(1, "small", 0, true)
		if held := table.Figures().MemoryBytes; held != statement.MinBytes {
			r.Errorf("a small projection is charged %d bytes, want %d", held, statement.MinBytes)
		}
		r.put(1, "large", 9, true)
		for _, tenant := range []uint64{2, 3} {
			load := table.Load(r.Context(), running.Owner{Tenant: tenancy.IDFromNumber(tenant)})
			defer load.Release()
			if err := load.Grow(6 << 20); err != nil {
				r.Fatal(err)
			}
		}
		<-time.After(time.Second)
		r.want(1, "small")
	})
}
