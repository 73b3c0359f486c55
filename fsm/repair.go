package fsm

import (
	"context"
	"errors"
	"fmt"
	"io"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// Limits for catching up with the log beside the live store. Only a few entries may be left when apply is stopped.
const (
	catchUpEntries = 64
	maxCatchUps    = 64
)

// twinBudgetBytes is the memory budget of a twin: nothing, because this machine already uses its own. Databases that
// the log creates are evicted after every batch.
const twinBudgetBytes = 1

// Entries visits the entries first to last of this node's own log, in order. A missing entry is an error.
type Entries func(first, last uint64, visit func(*hraft.Log) error) error

// errReplaced says that a snapshot replaced the store during the repair.
var errReplaced = errors.New("a snapshot replaced the store meanwhile")

// Stream makes a checkpoint and returns it as a snapshot stream (R23) for another node's Adopt. It contains at least
// everything applied so far. The caller must close it.
func (m *Machine) Stream() (io.ReadCloser, error) {
	return m.snapshots.Stream((&machineSnapshot{m, m.Applied()}).checkpoint)
}

// Adopt replaces this node's store with that of another node (R18), while this node continues to apply entries. The stream
// is unpacked beside the live store and verified, the repaired databases are recounted, and the new store catches up from
// this node's own log. When it is at exactly this machine's index, with apply stopped for that moment, CURRENT is pointed at
// it (R25). Raft does not notice: its next entry is also the next one of the new store. After a crash the node starts with
// the old store or, once CURRENT has changed, with the new one, which is durable up to the applied index.
//
// If repaired is empty, the whole store was damaged and every database is recounted. An error leaves everything unchanged.
func (m *Machine) Adopt(ctx context.Context, source io.Reader, repaired []Place, entries Entries) error {
	m.handles.RLock()
	old := m.store
	m.handles.RUnlock()
	if old == nil {
		return errClosed
	}
	dir, err := m.live.Next()
	if err != nil {
		return fmt.Errorf("adopt a store: %w", err)
	}
	fresh, st, err := m.build(source, dir)
	if err != nil {
		return errors.Join(fmt.Errorf("adopt a store: %w", err), m.config.Store.Files().Remove(dir))
	}
	twin := m.twin(fresh, st)
	if len(repaired) == 0 {
		repaired = st.places()
	}
	err = recountAll(ctx, fresh, st, repaired)
	if err == nil {
		err = m.follow(ctx, twin, entries)
	}
	if err == nil {
		err = m.exchange(old, twin, entries)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("adopt a store: %w", err), fresh.Close(), m.live.Remove(dir))
	}
	return nil
}

// twin returns a machine over another store, to apply this node's log to it. It keeps no database in memory and has no
// listeners. After a fatal error it panics with a *fatalError.
func (m *Machine) twin(fresh *store.Store, st *state) *Machine {
	config := m.config
	config.Fatal, config.MemoryBudgetBytes = nil, twinBudgetBytes
	twin := newMachine(config)
	twin.store, twin.state, twin.twinned = fresh, st, true
	applied, _ := fresh.Applied()
	twin.publishAll(applied)
	return twin
}

// recountAll checks that the databases in the stream are intact.
func recountAll(ctx context.Context, s *store.Store, st *state, places []Place) error {
	for _, p := range places {
		count, err := graph.NewRecount(s.Space(p.Tenant, p.Database).Seen(st.view(place{p.Tenant, p.Database})))
		for done := false; err == nil && !done; {
			if err = context.Cause(ctx); err == nil {
				done, err = count.Step(scrubStepBytes)
			}
		}
		if err == nil {
			err = count.Check()
		}
		if err != nil {
			return fmt.Errorf("database %d of tenant %s is damaged in the copy: %w", p.Database, p.Tenant, err)
		}
	}
	return nil
}

// follow applies the log to the twin until only a few entries are left.
func (m *Machine) follow(ctx context.Context, twin *Machine, entries Entries) error {
	if err := m.WaitApplied(ctx, twin.Applied()); err != nil {
		return fmt.Errorf("wait until this node has applied index %d: %w", twin.Applied(), err)
	}
	for range maxCatchUps {
		left := m.Applied() - twin.Applied()
		if err := twin.replay(ctx, m.Applied(), entries); err != nil {
			return err
		}
		if left <= catchUpEntries {
			return nil
		}
	}
	return errors.New("the log grows faster than the new store catches up")
}

// replay applies this node's log up to an index.
func (m *Machine) replay(ctx context.Context, to uint64, entries Entries) error {
	for m.Applied() < to {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		first := m.Applied() + 1
		var batch []*hraft.Log
		err := entries(first, min(to, first+catchUpEntries-1), func(entry *hraft.Log) error {
			batch = append(batch, entry)
			return nil
		})
		if err != nil {
			return fmt.Errorf("read this node's log from index %d: %w", first, err)
		}
		if err := catchFatal(func() { m.ApplyBatch(batch) }); err != nil {
			return err
		}
	}
	return nil
}

// exchange brings the twin to exactly this machine's index and replaces the store.
func (m *Machine) exchange(old *store.Store, twin *Machine, entries Entries) error {
	if err := twin.store.Flush(); err != nil { // most of the work, while apply continues
		return err
	}
	m.handles.Lock()
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.store != old {
		return errReplaced
	}
	if err := twin.replay(context.Background(), m.Applied(), entries); err != nil {
		return err
	}
	if twin.Applied() != m.Applied() {
		return fmt.Errorf("the fetched store is at index %d, but this machine is at %d", twin.Applied(), m.Applied())
	}
	if twin.Lost() {
		return errors.New("the fetched store contains an unreadable record")
	}
	if err := twin.store.Flush(); err != nil {
		return err
	}
	if err := m.live.Point(twin.store.Dir()); err != nil {
		return err
	}
	twin.state.evictAll()
	if m.Blind() != nil { // this machine skipped entries while it was blind
		m.swap(twin.store, twin.state)
		return nil
	}
	m.replaceStore(twin.store, twin.state)
	return nil
}

// places lists all databases.
func (st *state) places() (list []Place) {
	st.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			list = append(list, Place{d.place.tenant, d.place.database})
		}
		return true
	})
	return list
}

// evictAll removes every database from memory and from the twin's accounting. Nobody else may use the state yet.
func (st *state) evictAll() {
	st.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			d.published.Store(d.published.Load().cold())
			d.accounted = 0
		}
		t.home.bytes = 0
		return true
	})
}
