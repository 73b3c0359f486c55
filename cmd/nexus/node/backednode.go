package node

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/tenancy"
)

// backedNode is a node as an autobackup.Node.
type backedNode struct{ node *Node }

func (b backedNode) ID() string      { return b.node.raft.Self().ID }
func (b backedNode) Applied() uint64 { return b.node.machine.Applied() }

func (b backedNode) History() storage.History {
	return storage.History{ClusterID: b.node.machine.ClusterID(), Epoch: b.node.machine.Epoch()}
}

func (b backedNode) OperatorKeyTimes() (times []int64) {
	for _, key := range b.node.machine.Registry().KeysOf(tenancy.ID{}) {
		times = append(times, key.CreatedAtMs)
	}
	slices.Sort(times)
	return times
}

func (b backedNode) Rank() int {
	if _, leading := b.node.raft.Leadership(); leading {
		return 0
	}
	leader, _ := b.node.raft.Leader()
	rank := 1
	for _, id := range slices.Concat(b.node.raft.Membership().Voters(), b.node.raft.Membership().Learners()) {
		if id < b.ID() && id != leader.ID {
			rank++
		}
	}
	return rank
}

func (b backedNode) SettledTime() time.Time {
	now := b.node.env.Now()
	if t := b.node.machine.Time(); t.Trusted && t.SettledMs < now.UnixMilli() {
		return time.UnixMilli(t.SettledMs)
	}
	return now
}

func (b backedNode) Confirm(ctx context.Context) error {
	if b.node.raft.ClockOff() { // it would misdate backups, and prune by the wrong time
		return errors.New("its clock differs from those of the other nodes")
	}
	index, err := b.node.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return b.node.raft.WaitApplied(ctx, index)
}

func (b backedNode) FirstIndex() (uint64, error) { return b.node.raft.FirstIndex() }

func (b backedNode) Entries(first, last uint64, visit func(*fsm.Entry) error) error {
	return b.node.raft.Entries(first, last, visit)
}

func (b backedNode) Backup(ctx context.Context, store func(backup.Header, func(io.Writer) error) error) error {
	in, out := io.Pipe()
	var dumping sync.WaitGroup
	defer dumping.Wait()
	defer in.Close()
	dumping.Go(func() {
		paced := &pacedWriter{ctx: ctx, node: b.node, out: out, throttle: exec.Background()}
		out.CloseWithError(backup.Write(paced, b.node.machine, tenancy.ID{}, b.node.env.Now))
	})
	r, err := backup.NewReader(in)
	if err != nil {
		return err
	}
	return store(r.Header, func(out io.Writer) error { return backup.Copy(out, r, nil) })
}

// busyFor is how long a node counts as busy after a sign of other work.
const busyFor = 200 * time.Millisecond

// pacedWriter slows a backup down while the node has other work, and ends it with its context.
type pacedWriter struct {
	ctx      context.Context
	node     *Node
	out      io.Writer
	throttle exec.Throttle
	applied  uint64
	busyAt   time.Time
}

func (w *pacedWriter) Write(chunk []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	if applied := w.node.machine.Applied(); applied != w.applied || w.node.service.Requests() > 0 {
		w.applied = applied
		w.busyAt = time.Now()
	}
	if time.Since(w.busyAt) < busyFor {
		w.throttle.Offer()
	}
	return w.out.Write(chunk)
}
