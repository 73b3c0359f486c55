package store

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/hivellm/nexus/tenancy"
)

// Batch is a set of pending writes. Only one goroutine may use it, and it ends with Commit or Discard.
//
// Commit returns the error of a failed write, so writers need not check each one.
type Batch struct {
	store *Store
	batch hidden // see batchOf
	err   error
	// run is the kind of nodes or relationships that was written last, runBytes how much of it the cuts do not know of.
	run      kindPrefix
	runBytes int
	// changed has a bit for each region of keys that the batch may have changed.
	changed uint64
	drops   bool // see Drops
}

// NewBatch returns a batch whose own writes can be read through its spaces.
func (s *Store) NewBatch() *Batch {
	return &Batch{store: s, batch: dbOf(s).NewBatch()}
}

// Commit atomically writes the batch together with its position in the log, which must be above the store's. It does
// not sync, because the Raft log is the durable copy (R16).
func (b *Batch) Commit(index, term uint64) error {
	if applied, _ := b.store.Applied(); index <= applied {
		return fmt.Errorf("commit a batch at index %d: the store is already at %d", index, applied)
	}
	at := position{index, term}
	b.set(systemKey(systemApplied, nil), encodePosition(at))
	if b.err != nil {
		return fmt.Errorf("write to a batch: %w", b.err)
	}
	b.endRun()
	b.store.awaitRoom(batchOf(b).Len())
	if err := batchOf(b).Commit(pebble.NoSync); err != nil {
		return failure("commit to", err)
	}
	b.store.applied.Store(&at)
	return batchOf(b).Close()
}

// commitInPlace is Commit for changes that no reader notices. The store's position stays the same.
func (b *Batch) commitInPlace() error {
	if b.err != nil {
		return errors.Join(fmt.Errorf("write to a batch: %w", b.err), b.Discard())
	}
	b.endRun()
	b.store.awaitRoom(batchOf(b).Len())
	if err := batchOf(b).Commit(pebble.NoSync); err != nil {
		return failure("commit to", err)
	}
	return batchOf(b).Close()
}

// Discard drops the batch. It must not be called after Commit.
func (b *Batch) Discard() error { return batchOf(b).Close() }

// Len returns the size of the pending writes in bytes.
func (b *Batch) Len() int { return batchOf(b).Len() }

// Drops reports whether the batch deletes a range of keys, such as a database, or an idempotency record, which may hold rows.
func (b *Batch) Drops() bool { return b.drops }

// regionOf returns a key's bit in Batch.changed: all tenants share one, and each kind of system record has another.
func regionOf(key []byte) uint64 {
	if key[0] == partTenant {
		return 1
	}
	return 2 << (key[1] % 63)
}

func (b *Batch) set(key, value []byte) {
	b.changed |= regionOf(key)
	if b.err == nil {
		b.err = batchOf(b).Set(key, value, nil)
	}
	if key[0] != partTenant || !slices.Contains(entityKinds[:], Kind(key[spacePrefixSize])) {
		return
	}
	if kindPrefix(key) != b.run {
		b.endRun()
	}
	b.run = kindPrefix(key)
	b.runBytes = b.runBytes + len(key) + len(value)
}

func (b *Batch) endRun() {
	b.store.cuts.wrote(b.run, b.runBytes)
	b.runBytes = 0
}

func (b *Batch) delete(key []byte) {
	b.changed |= regionOf(key)
	if b.err == nil {
		b.err = batchOf(b).Delete(key, nil)
	}
}

func (b *Batch) deleteRange(prefix []byte) { b.deleteBetween(prefix, after(prefix)) }

func (b *Batch) deleteBetween(first, end []byte) {
	b.changed = math.MaxUint64
	b.drops = true
	if b.err == nil {
		b.err = batchOf(b).DeleteRange(first, end, nil)
	}
}

// batchReader reads the store with a batch's writes. An index slows writes down, so a batch gets one only when a read needs it.
type batchReader struct{ of *Batch }

// Get implements reader.
func (r batchReader) Get(key []byte) ([]byte, io.Closer, error) {
	if r.of.changed&regionOf(key) == 0 {
		return dbOf(r.of.store).Get(key)
	}
	if err := r.of.index(); err != nil {
		return nil, nil, err
	}
	return batchOf(r.of).Get(key)
}

// NewIter implements reader.
func (r batchReader) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	if err := r.of.index(); err != nil {
		return nil, err
	}
	return batchOf(r.of).NewIter(o)
}

func (b *Batch) index() error {
	if batchOf(b).Indexed() {
		return nil
	}
	plain := batchOf(b)
	b.batch = dbOf(b.store).NewIndexedBatch()
	b.err = errors.Join(b.err, batchOf(b).Apply(plain, nil), plain.Close())
	return b.err
}

// BatchSpace is one tenant's database within a batch. Reads include the batch's own writes.
type BatchSpace struct {
	Space
	batch *Batch
}

// Space returns one tenant's database within the batch.
func (b *Batch) Space(t tenancy.ID, db tenancy.DatabaseID) BatchSpace {
	return BatchSpace{Space: Space{from: batchReader{b}, prefix: spacePrefix(t, db)}, batch: b}
}

// Set writes a record. Key and value are copied.
func (s BatchSpace) Set(kind Kind, suffix, value []byte) {
	s.batch.set(s.key(kind, suffix), value)
	s.dropFromLayers(kind, suffix)
}

// Delete removes a record. It is not an error if the record does not exist.
func (s BatchSpace) Delete(kind Kind, suffix []byte) {
	s.batch.delete(s.key(kind, suffix))
	s.dropFromLayers(kind, suffix)
}

// DropEvents removes the events from one number up to another with one range deletion.
func (s BatchSpace) DropEvents(first, end uint64) {
	s.batch.deleteBetween(s.key(Event, appendID(nil, first)), s.key(Event, appendID(nil, end)))
}

// DropAll removes the whole database with one range deletion.
func (s BatchSpace) DropAll() { s.batch.deleteRange(s.prefix[:]) }

// DropTenant removes all databases of a tenant with one range deletion.
func (b *Batch) DropTenant(t tenancy.ID) {
	prefix := tenantPrefix(t)
	b.deleteRange(prefix[:])
}

// BatchSystem is the system space within a batch. Reads include the batch's own writes.
type BatchSystem struct {
	System
	batch *Batch
}

// System returns the system space within the batch.
func (b *Batch) System() BatchSystem {
	return BatchSystem{System: System{from: batchReader{b}}, batch: b}
}

// Set writes a record. Key and value are copied.
func (s BatchSystem) Set(kind SystemKind, suffix, value []byte) {
	s.batch.set(systemKey(kind, suffix), value)
}

// Delete removes a record. It is not an error if the record does not exist.
func (s BatchSystem) Delete(kind SystemKind, suffix []byte) {
	s.batch.drops = s.batch.drops || kind == IdempotencyRecords
	s.batch.delete(systemKey(kind, suffix))
}

// DropPrefix removes the records of a kind whose suffixes begin with prefix.
func (s BatchSystem) DropPrefix(kind SystemKind, prefix []byte) {
	s.batch.deleteRange(systemKey(kind, prefix))
}
