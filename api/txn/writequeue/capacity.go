package writequeue

import (
	"errors"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
)

// A write is admitted by all that it adds to a disk (R28). Its events may be far larger than its change, and those of a delete hold all
// that it deletes. A delete must get through nevertheless, so it goes without its events if they do not fit, and their stream ends.
//
// An example: a disk has 20 MiB left, and a tenant deletes 60 MiB of documents. The write ends the stream, which also frees its earlier
// events. Readers get CURSOR_INVALID. An update with as many events would have been refused, and the stream would go on.

// diskCopies is how often a disk holds new data or an event at first: in the Raft log, and in the store. The room that compactions need is
// set aside already (reserve.Reserve.SetCompactionBytes).
const diskCopies = 2

// errNoRoomForEvents means that the disks have filled while a delete wrote its events. Run executes it again without them.
var errNoRoomForEvents = errors.New("the disks have no room for the events of the write")

// checkCapacity rejects a write, or its next part, that does not fit on a voter's disk or into this node's memory (R21). The write has
// begun on base.
func (q *writeQueue) checkCapacity(base *graph.Graph, p graph.Part) error {
	before := base.Meta()
	on := p.On.Meta()
	after := p.Built.Meta()
	grows := after.Bytes > before.Bytes || after.Bytes == before.Bytes && after.Capture.Bytes > before.Capture.Bytes
	if short := q.set.config.Node.CheckDisks(); short != nil && grows {
		return short
	}
	if err := q.claimForLog(&p.Changes, on, after); err != nil {
		return err
	}
	if err := q.claimForGrowth(&p.Changes, before, on, after); err != nil {
		return err
	}
	if err := q.claimForEvents(before, on, after); err != nil {
		return err
	}
	return q.set.config.Machine.Indexer().AwaitRoom(q.alive, q.place, base, p.Built)
}

// claimForGrowth claims room for the data that a write or its part adds between two versions. The state of a follower's disk is a second
// old, and a tenant can send more than its reserve in that time. Index entries count as storage, but take no room on a disk, so the size
// of the changes bounds the claim.
func (q *writeQueue) claimForGrowth(changes *graph.Changes, base, from, to graph.Meta) error {
	if to.Bytes <= max(base.Bytes, from.Bytes) {
		return nil
	}
	return q.set.config.Node.ClaimRoom(q.place.Tenant, diskCopies*min(to.Bytes-from.Bytes, loggedBytes(changes)), q.storedBytes(from))
}

// storedBytes returns what the tenant keeps on a disk, as far as it is known while a write to one of its databases has reached a version.
func (q *writeQueue) storedBytes(reached graph.Meta) uint64 {
	machine := q.set.config.Machine
	bytes := max(machine.Registry().Usage(q.place.Tenant).Bytes, reached.Bytes)
	if reached.Capture.Mode != graph.CaptureOff {
		bytes += machine.Feed().EventBytes(q.place.Tenant)
	}
	return bytes
}

// loggedBytes returns what changes take in the log.
func loggedBytes(changes *graph.Changes) uint64 {
	logged := uint64(len(changes.Ops))
	for _, name := range changes.Strings {
		logged += uint64(len(name))
	}
	return logged
}

// smallChangeBytes is the size up to which the reserve of a disk covers the changes of a write in the log.
const smallChangeBytes = 4 << 10

// claimForLog claims room for what changes take in the log, beyond what they add or free and beyond their events. They may be large although
// the data hardly grows, as when a statement deletes what it has created. Those of a delete are smaller than what it frees.
func (q *writeQueue) claimForLog(changes *graph.Changes, from, to graph.Meta) error {
	logged := loggedBytes(changes)
	covered := smallChangeBytes + max(from.Bytes, to.Bytes) - min(from.Bytes, to.Bytes) + to.Capture.Bytes - min(to.Capture.Bytes, from.Capture.Bytes)
	if logged <= covered {
		return nil
	}
	return q.set.config.Node.ClaimRoom(q.place.Tenant, logged-covered, 0)
}

// claimForEvents claims room for the events that a write or its part appends between two versions.
func (q *writeQueue) claimForEvents(base, from, to graph.Meta) error {
	if to.Capture.Bytes <= from.Capture.Bytes || to.Capture.First != from.Capture.First && from.Capture.Mode != graph.CaptureOff {
		return nil // a move that begins a stream anew takes over its source's count
	}
	sizeBytes := diskCopies * (to.Capture.Bytes - from.Capture.Bytes)
	if to.Bytes >= base.Bytes {
		return q.set.config.Node.ClaimRoom(q.place.Tenant, sizeBytes, q.storedBytes(from))
	}
	if q.set.config.Node.ClaimRoom(q.place.Tenant, sizeBytes, 0) != nil {
		return errNoRoomForEvents
	}
	return nil
}

// freeingRewriteBytes is how much a write may rewrite without a claim if it frees as much. So a full disk lets through the removal
// of large properties, and a delete that updates a counter.
const freeingRewriteBytes = 1 << 20

// claimForRewrites claims room for the records that a write or its part stores again. The write has begun on base.
// layered is nil, or sums up the parts: their records wait in a layer, and are all stored once more when that is merged.
func (q *writeQueue) claimForRewrites(base graph.Meta, dryRun *fsm.DryRun, layered *uint64) error {
	rewritten := dryRun.RewrittenBytes()
	if rewritten == 0 {
		return nil
	}
	var later uint64
	if layered != nil {
		*layered += rewritten
		later = *layered
	}
	if freed := base.Bytes - min(base.Bytes, dryRun.Meta().Bytes); max(rewritten, later) <= min(freed, freeingRewriteBytes) {
		return nil
	}
	return q.set.config.Node.ClaimRewrite(q.place.Tenant, rewritten, later)
}

// claimForRecord claims room for the rows of a write, which it drops if they do not fit, and for the record of its idempotency key.
// mustPass is for a delete, and for the last part of a large write.
func (q *writeQueue) claimForRecord(write *command.GraphWrite, mustPass bool) error {
	room := leader.RecordRoom{Node: q.set.config.Node, Machine: q.set.config.Machine}
	if !room.KeepsAnswer(q.place.Tenant, len(write.Rows)) {
		write.Rows = nil
	}
	if write.Idempotency == nil {
		return nil
	}
	err := room.ClaimRecord(q.place.Tenant, len(write.Stats)+len(write.Refusal)+min(len(write.Rows), leader.SmallAnswerBytes))
	if mustPass {
		return nil
	}
	return err
}

// maxEventBytes returns the size of events beyond which a job's write to base goes without them.
func (q *writeQueue) maxEventBytes(job *Job, base *graph.Graph, draft *graph.Draft) uint64 {
	account, ok := q.set.config.Machine.Registry().Account(q.place.Tenant)
	switch {
	case !ok:
		return 0
	case draft.Graph().Meta().Bytes >= base.Meta().Bytes:
		return fsm.EventLimit(account.Limits)
	case job.withoutEvents:
		return 0
	}
	return min(fsm.EventLimit(account.Limits), q.set.config.Node.UnclaimedRoomBytes(q.place.Tenant)/diskCopies)
}
