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

// Limits for replaying the log into a replacement store. Apply is paused for the final replay only when at most
// catchUpEntries entries were left; after maxCatchUps rounds the repair fails.
const (
	catchUpEntries = 64
	maxCatchUps    = 64
)

// shadowBudgetBytes is the memory budget of the temporary machine used during a repair. It is effectively zero, because
// the live machine already uses the node's budget. New databases are evicted after every batch.
const shadowBudgetBytes = 1

// Entries visits the entries first to last of this node's own log, in order. A missing entry is an error.
type Entries func(first, last uint64, visit func(*hraft.Log) error) error

// errReplaced says that a snapshot replaced the store during the repair.
var errReplaced = errors.New("a snapshot replaced the store during the repair")

// Recovery replaces the store of a state machine: at a start, by a snapshot, and when it is damaged.
type Recovery struct{ *StateMachine }

// Recovery returns the part that replaces the store of a state machine: at a start, by a snapshot, and when it is damaged.
func (m *StateMachine) Recovery() Recovery { return Recovery{m} }

// Stream makes a checkpoint and returns it as a snapshot stream (R23) for another node's Adopt. It contains at least
// everything applied so far. The caller must close it.
func (m Recovery) Stream() (io.ReadCloser, error) {
	return m.snapshots.Stream((&machineSnapshot{m.StateMachine, m.Applied()}).checkpoint)
}

// Adopt replaces this node's store with that of another node (R18), while this node continues to apply entries. The stream
// is unpacked beside the live store and verified, the repaired databases are recounted, and the new store catches up from
// this node's own log. When it is at exactly this machine's index, with apply stopped for that moment, CURRENT is pointed at
// it (R25). Raft does not notice: its next entry is also the next one of the new store. After a crash the node starts with
// the old store or, once CURRENT has changed, with the new one, which is durable up to the applied index.
//
// If repaired is empty, the whole store was damaged and every database is recounted. An error leaves everything unchanged.
func (m Recovery) Adopt(ctx context.Context, source io.Reader, repaired []Place, entries Entries) error {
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
	shadow := m.shadow(fresh, st)
	if len(repaired) == 0 {
		repaired = st.places()
	}
	err = verifyDatabases(ctx, fresh, st, repaired)
	if err == nil {
		err = m.catchUp(ctx, shadow, entries)
	}
	if err == nil {
		err = m.switchStore(old, shadow, entries)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("adopt a store: %w", err), fresh.Close(), m.live.Remove(dir))
	}
	return nil
}

// shadow returns a temporary machine for replaying this node's log into a replacement store. It keeps no database in
// memory and has no watches. On a fatal error it panics with a *fatalError.
func (m Recovery) shadow(fresh *store.Store, st *state) *StateMachine {
	config := m.config
	config.Fatal = nil
	config.MemoryBudgetBytes = shadowBudgetBytes
	shadow := newMachine(config)
	shadow.store = fresh
	shadow.state = st
	shadow.isShadow = true
	applied, _ := fresh.Applied()
	shadow.expiries.reset()
	shadow.publishAll(applied)
	shadow.feed.reset()
	return shadow
}

// verifyDatabases verifies the records of the given databases against their stored counts and digests.
func verifyDatabases(ctx context.Context, s *store.Store, st *state, places []Place) error {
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

// catchUp replays the log into the temporary machine until it is only a few entries behind the live one.
func (m Recovery) catchUp(ctx context.Context, shadow *StateMachine, entries Entries) error {
	if err := m.WaitApplied(ctx, shadow.Applied()); err != nil {
		return fmt.Errorf("wait until this node has applied index %d: %w", shadow.Applied(), err)
	}
	for range maxCatchUps {
		left := m.Applied() - shadow.Applied()
		if err := shadow.Recovery().replay(ctx, m.Applied(), entries); err != nil {
			return err
		}
		if left <= catchUpEntries {
			return nil
		}
	}
	return errors.New("the log grows faster than the new store catches up")
}

// replay applies this node's log up to an index.
func (m Recovery) replay(ctx context.Context, to uint64, entries Entries) error {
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

// switchStore pauses Apply, replays the remaining entries into the temporary machine, and makes its store the live one.
func (m Recovery) switchStore(old *store.Store, shadow *StateMachine, entries Entries) error {
	if err := shadow.store.Flush(); err != nil { // flush now, so that little is left to flush while Apply is paused
		return err
	}
	m.handles.Lock()
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.store != old {
		return errReplaced
	}
	if err := shadow.Recovery().replay(context.Background(), m.Applied(), entries); err != nil {
		return err
	}
	if shadow.Applied() != m.Applied() {
		return fmt.Errorf("the fetched store is at index %d, but this machine is at %d", shadow.Applied(), m.Applied())
	}
	if shadow.Lost() {
		return errors.New("the fetched store contains an unreadable record")
	}
	if err := shadow.store.Flush(); err != nil {
		return err
	}
	if err := m.live.Point(shadow.store.Dir()); err != nil {
		return err
	}
	shadow.state.evictAll()
	if m.StoreUnreadable() != nil { // entries were skipped while the store was unreadable, so watches must end
		m.swap(shadow.store, shadow.state)
		return nil
	}
	m.replaceStore(shadow.store, shadow.state)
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

// evictAll marks every database as cold and resets its accounted memory. The state must not be shared yet.
func (st *state) evictAll() {
	st.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			d.published.Store(d.published.Load().cold())
			d.accounted = 0
		}
		t.memory.bytes = 0
		return true
	})
}
