package fsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A write to a cold database may need a record that is corrupt on this node. The other nodes apply the write, but this
// one cannot. Instead of stopping the node, the database is marked as lost until the store is replaced (R18): its
// records no longer change, and digest checks report it.
//
// Later writes still update its metadata, because each command states the database's resulting size. Quota decisions
// and idempotency records therefore stay identical on all nodes. Commands of the first feature level do not state a
// size. For those only the version stamp advances, and this node reports the outcome as unknown (OutcomeDamaged).

// markLost marks a cold database as lost if err shows that one of its records is corrupt. It returns false for any other
// error, which the caller must treat as fatal.
func (b *writeBatch) markLost(d *database, err error) bool {
	found := damageOf(err)
	if found == nil || d.current().graph != nil {
		return false
	}
	b.integrity.markDamaged(d, &damage{reason: fmt.Sprintf("entry %d: %s", b.entry, found.reason), off: unreadableOffset})
	d.lost = true
	b.state.lost = true
	b.records.System().Set(store.Cluster, lostSuffix(d.place), []byte{systemRecordFormat})
	return true
}

// statedOutcome returns the database's metadata after a write, using the size stated in the command instead of applying
// the changes.
func statedOutcome(meta graph.Meta, c *command.GraphWrite) outcome {
	meta.Stamp = c.Changes.Stamp
	meta.Nodes = c.Size.Nodes
	meta.Relationships = c.Size.Relationships
	meta.Bytes = c.Size.Bytes
	return outcome{meta: meta}
}

// installLost stores and publishes new metadata for a lost database without changing its records.
func (b *writeBatch) installLost(d *database, meta graph.Meta) {
	b.offers.take(d.place, meta.Stamp)
	graph.WriteMeta(b.databases.space(d), meta)
	b.databases.setPending(d, &version{meta: meta, index: b.entry})
}

// skipLost skips a write to a lost database whose command does not state the resulting size. Only the version stamp
// advances.
func (b *writeBatch) skipLost(d *database, c *command.GraphWrite) Result {
	if meta := d.current().meta; c.Changes.Stamp.After(meta.Stamp) {
		meta.Stamp = c.Changes.Stamp
		b.installLost(d, meta)
	}
	return Result{Err: ErrDamaged}
}

const lostPrefix = "lost"

// lostSuffix is the suffix of the record that says that a database is lost on this node.
func lostSuffix(p place) []byte { return append([]byte(lostPrefix), databaseSuffix(p)...) }

// loadLost reads which databases are marked as lost on this node. The tenants must already be loaded.
func (st *state) loadLost(sys store.System) error {
	err := sys.Scan(store.Cluster, []byte(lostPrefix), func(suffix, _ []byte) error {
		if len(suffix) != len(lostPrefix)+12 || string(suffix[:len(lostPrefix)]) != lostPrefix {
			return errStopLoading
		}
		of := suffix[len(lostPrefix):]
		t, ok := st.tenants.Get(binary.BigEndian.Uint64(of))
		if !ok {
			return nil
		}
		if d := t.byNumber(tenancy.DatabaseID(binary.BigEndian.Uint32(of[8:]))); d != nil { // the database may have been dropped since it was marked
			d.lost, st.lost = true, true
			d.health.Store(&health{damage: &damage{reason: "a corrupt record prevented a write from being applied", off: unreadableOffset}})
		}
		return nil
	})
	if errors.Is(err, errStopLoading) {
		return nil
	}
	return err
}

// Lost reports whether corruption has prevented a write to any database on this node. If so, its idempotency records
// may be incomplete.
func (m *StateMachine) Lost() bool { return m.published.Load().lost }
