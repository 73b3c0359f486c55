package fsm

import (
	"encoding/binary"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A key's record is deleted when its tenant leaves or is deleted, while backups still have the key as valid. From
// command.LevelLastingRevocations on, a cluster keeps a tombstone of each revoked key that it deletes. It checks imported keys against
// them, and a cell sends them to a home that may have lost them. Tombstones are only in the store, in queues whose oldest make room.
// From command.LevelIdentities on, the home and a single cluster keep those of lasting keys with the revocations of the directory instead.

// Prefixes of the records of kind store.Directory: a tombstone by its key's route, one by its queue and position, and a queue's ends.
const (
	tombstonePrefix     = "g"
	tombstoneSlotPrefix = "h"
	tombstoneEndsPrefix = "j"
)

// Derived and temporary keys end in great numbers, so they have a queue of their own, and displace no other key's tombstone.
const (
	lastingQueue byte = iota
	shortLivedQueue
	tombstoneQueues
)

// maxTombstones bounds each queue.
const maxTombstones = 1 << 16

// TombstoneCursor is a position in the tombstones of a cluster. The zero value is before the first.
type TombstoneCursor struct{ next [tombstoneQueues]uint64 }

// queueEnds has the position of a queue's oldest tombstone, and the position that the next one will get.
type queueEnds struct{ first, next uint64 }

func (e *queueEnds) fields(f *fields.Codec) {
	f.Uint(&e.first)
	f.Uint(&e.next)
}

type tombstone struct {
	command.Revocation
	position uint64
}

const queueEndsFields, tombstoneFields = 2, 4

func (t *tombstone) fields(f *fields.Codec) {
	f.Fixed(t.Key[:])
	f.Bool(&t.Final)
	f.Int(&t.ExpiresAtMs)
	f.Uint(&t.position)
}

func tombstoneSuffix(key tenancy.Route) []byte { return append([]byte(tombstonePrefix), key[:]...) }

func queueEndsSuffix(queue byte) []byte { return append([]byte(tombstoneEndsPrefix), queue) }

func slotSuffix(queue byte, position uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte(tombstoneSlotPrefix), queue), position)
}

func readQueueEnds(sys store.System, queue byte) (ends queueEnds, err error) {
	raw, found, err := sys.Read(store.Directory, queueEndsSuffix(queue))
	if err == nil && found {
		err = decodeSystemRecord(raw, queueEndsFields, ends.fields)
	}
	return ends, err
}

func readTombstone(sys store.System, suffix []byte) (t tombstone, found bool, err error) {
	raw, found, err := sys.Read(store.Directory, suffix)
	if err == nil && found {
		err = decodeSystemRecord(raw, tombstoneFields, t.fields)
	}
	return t, found, err
}

// RevocationOf returns what the directory remembers of a revoked or rotated key.
func RevocationOf(key *tenancy.KeyRecord) command.Revocation {
	return command.Revocation{Key: tenancy.RouteOfKey(key.ID), Final: key.GraceUntilMs == 0, ExpiresAtMs: key.ExpiresAtMs}
}

func tombstoneQueueOf(key *tenancy.KeyRecord) byte {
	if key.Temporary() || key.Narrowing.Parent != "" {
		return shortLivedQueue
	}
	return lastingQueue
}

// addTombstone precedes the deletion of a key's record. It does nothing unless the key was revoked or rotated, and has not expired.
func (b *keyBatch) addTombstone(id string) {
	if key, ok := b.state.keys.Get(id); ok && key.RevokedAtMs != 0 {
		b.queueTombstone(tombstoneQueueOf(key), RevocationOf(key))
	}
}

// keepRevocation adds the tombstone of a key whose record is not known.
func (b *keyBatch) keepRevocation(r command.Revocation) {
	queue := lastingQueue
	if r.ExpiresAtMs != 0 {
		queue = shortLivedQueue
	}
	b.queueTombstone(queue, r)
}

func (b *keyBatch) queueTombstone(queue byte, r command.Revocation) {
	if !b.atLevel(command.LevelLastingRevocations) || b.expired(r.ExpiresAtMs) {
		return
	}
	if queue == lastingQueue && b.state.cells.Self <= tenancy.HomeCell && b.atLevel(command.LevelIdentities) { // no other cluster would remember it
		directory := directoryBatch{b.batchContext}
		directory.forgetExpired()
		directory.addRevocation(r)
		return
	}
	sys := b.records.System()
	t := tombstone{Revocation: r}
	known, found, err := readTombstone(sys.System, tombstoneSuffix(t.Key))
	b.must(err)
	if found && (known.Final || !t.Final) {
		return
	}
	ends, err := readQueueEnds(sys.System, queue)
	b.must(err)
	b.trimTombstones(queue, &ends)
	t.position = ends.next
	ends.next++
	encoded := encodeSystemRecord(tombstoneFields, t.fields)
	sys.Set(store.Directory, tombstoneSuffix(t.Key), encoded)
	sys.Set(store.Directory, slotSuffix(queue, t.position), encoded)
	sys.Set(store.Directory, queueEndsSuffix(queue), encodeSystemRecord(queueEndsFields, ends.fields))
}

func (b *keyBatch) expired(expiresAtMs int64) bool {
	return expiresAtMs != 0 && expiresAtMs <= b.state.clock.settledMs()
}

// trimTombstones deletes the oldest tombstones of a queue while it is full, or their keys have expired.
func (b *keyBatch) trimTombstones(queue byte, ends *queueEnds) {
	sys := b.records.System()
	for last := min(ends.next, ends.first+maxForgotten); ends.first < last; ends.first++ {
		oldest, _, err := readTombstone(sys.System, slotSuffix(queue, ends.first))
		b.must(err)
		if ends.next-ends.first < maxTombstones && !b.expired(oldest.ExpiresAtMs) {
			return
		}
		sys.Delete(store.Directory, slotSuffix(queue, ends.first))
		newest, _, err := readTombstone(sys.System, tombstoneSuffix(oldest.Key))
		b.must(err)
		if newest == oldest { // otherwise a revocation has followed the key's rotation
			sys.Delete(store.Directory, tombstoneSuffix(oldest.Key))
		}
	}
}

// Tombstones returns up to limit revocations of deleted keys from a cursor on, and the cursor after them. Every cluster may call it.
func (d Directory) Tombstones(from TombstoneCursor, limit int) (list []command.Revocation, after TombstoneCursor, err error) {
	after = from
	err = d.read(func(sys store.System) error {
		for queue := range tombstoneQueues {
			ends, err := readQueueEnds(sys, queue)
			if err != nil {
				return err
			}
			at := &after.next[queue]
			for *at = max(*at, ends.first); *at < ends.next && len(list) < limit; *at++ {
				t, found, err := readTombstone(sys, slotSuffix(queue, *at))
				if err != nil {
					return err
				} else if found {
					list = append(list, t.Revocation)
				}
			}
		}
		return nil
	})
	return list, after, err
}
