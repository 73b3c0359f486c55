package maintenance

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/raft/protocol"
)

// Writes that add no data go on while the disk is short, and their entries take room until the next snapshot, which needs as
// much again for its flush. So the log since the last snapshot may only take a share of the free space.

const (
	freeShare = 8
	// leastCrowdingBytes is the size of log that is not worth a snapshot.
	leastCrowdingBytes = 256 << 10
	// smallProposalBytes is the size below which a proposal never waits, and maxRoomWait how long a larger one does.
	smallProposalBytes = 4 << 10
	maxRoomWait        = 2 * time.Second
	roomPoll           = 20 * time.Millisecond
)

// crowded reports whether the log has used up its share of a disk on which space is scarce.
func (c *Compactor) crowded() bool {
	if !c.config.Scarce() {
		return false
	}
	_, sizeBytes := c.store.Since()
	free, _ := c.config.Space()
	return sizeBytes >= max(free/freeShare, leastCrowdingBytes)
}

// AwaitRoom delays large proposals until the next snapshot if the log has used up its share of a short disk, and any
// proposal while writers are slowed for a reader of the log.
func (c *Compactor) AwaitRoom(ctx context.Context, commands [][]byte) {
	sizeBytes := 0
	for _, command := range commands {
		sizeBytes += len(command)
	}
	if delay := c.config.Holds.Delay(sizeBytes); delay > 0 && !protocol.Sleep(ctx, delay) {
		return
	}
	for waited := time.Duration(0); sizeBytes >= smallProposalBytes && waited < maxRoomWait && c.config.Disk.State().Short() && c.crowded(); waited += roomPoll {
		select {
		case <-time.After(roomPoll):
		case <-ctx.Done():
			return
		}
	}
}

var errNoLaterSnapshot = errors.New("no entry has been committed since")

// Erase takes a snapshot and removes the entries up to an index from the log's files. The entry after it must be applied, and
// stays: the library compares it with the log of other nodes.
func (c *Compactor) Erase(through uint64) error {
	if err := c.Compact(); err != nil {
		return err
	}
	list, err := c.engine.Snapshots().List()
	if err != nil {
		return err
	}
	if len(list) == 0 || list[0].Index <= through {
		return errNoLaterSnapshot
	}
	if err := c.store.Erase(through); err != nil {
		return err
	}
	c.config.Holds.Deleted(through)
	return nil
}
