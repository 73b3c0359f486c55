package raft

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/peer"
)

const (
	// roundTimeout bounds a round among the voters and each request in it.
	roundTimeout = time.Second
	// remoteReadTimeout bounds a follower's shared call, which includes a round.
	remoteReadTimeout = 2 * time.Second
	// freshnessEvery is how often freshness is measured (R5).
	freshnessEvery = time.Second
	// maxMeasurements bounds the measurements that wait for their index to be applied.
	maxMeasurements = 64
)

// ReadIndex returns the index that a linearizable read arriving now must wait for, on any node (R3, R4). The caller
// then waits ([Node.WaitApplied]) and reads from its own machine. Errors: ErrNoLeader, or the context's.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) {
	if _, leading := n.Leadership(); leading {
		at, err := n.confirm(ctx)
		return at.index, err
	}
	return n.remoteReads.Do(ctx)
}

// ConfirmTerm is ReadIndex for a result that this node computes as the leader of a term: the round must have confirmed
// that very term. The index of another leader would prove nothing about such a result. Errors: ErrNoLeader, or the
// context's.
func (n *Node) ConfirmTerm(ctx context.Context, term uint64) (uint64, error) {
	at, err := n.confirm(ctx)
	if err == nil && at.term != term {
		err = fmt.Errorf("%w: term %d is over", ErrNoLeader, term)
	}
	return at.index, err
}

// WaitApplied returns once this node's own machine has applied index. The library's AppliedIndex would not do: it moves
// when entries are queued for the machine.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	return n.machine.WaitApplied(ctx, index)
}

// confirmed is a leader's read index and the term that its round confirmed.
type confirmed struct{ index, term uint64 }

// confirm returns the leader's read index: at once under a lease, which is looked at last, otherwise after a shared round.
func (n *Node) confirm(ctx context.Context) (confirmed, error) {
	term, leading := n.Leadership()
	if at := (confirmed{n.raft().CommitIndex(), term}); leading && n.round.Leased(term) {
		return at, nil
	}
	return n.leaderReads.Do(ctx)
}

// leaderIndex is the shared call for reads on the leader. It begins after all of them have arrived.
func (n *Node) leaderIndex(ctx context.Context) (confirmed, error) {
	term, leading := n.Leadership()
	if !leading {
		return confirmed{}, fmt.Errorf("%w: %w", ErrNoLeader, ErrNotLeader)
	}
	index := n.raft().CommitIndex()
	if err := n.round.Confirm(ctx, term); err != nil {
		return confirmed{}, fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	return confirmed{index, term}, nil
}

// remoteIndex is the shared call for reads on a follower.
func (n *Node) remoteIndex(ctx context.Context) (uint64, error) {
	leader := n.leaderID()
	if leader == "" || leader == n.config.NodeID {
		return 0, ErrNoLeader
	}
	answer, err := n.control(ctx, leader, methodReadIndex, nil)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: ask node %s for the read index: %w", ErrNoLeader, leader, err)
	case len(answer) != 8:
		return 0, fmt.Errorf("node %s sent a read index of %d bytes instead of 8", leader, len(answer))
	}
	return binary.BigEndian.Uint64(answer), nil
}

// serveReadIndex answers a follower. Its reads arrived before it sent the call, and so before this round begins.
func (n *Node) serveReadIndex(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	at, err := n.confirm(ctx)
	if errors.Is(err, ErrNoLeader) {
		return nil, peer.Refuse(codeNoLeader, "%v", err)
	}
	if err != nil {
		return nil, err
	}
	return binary.BigEndian.AppendUint64(nil, at.index), nil
}

// freshness measures how old this node's data may be (R5), on the monotonic clock.
type freshness struct {
	mu      sync.Mutex
	known   bool          // guarded by mu
	at      time.Time     // guarded by mu: when the last call was sent whose index is applied
	waiting []measurement // guarded by mu: calls whose index is not applied yet, oldest first
}

type measurement struct {
	sent  time.Time
	index uint64
}

// Freshness returns how old this node's data may be: the time since it sent the last read-index call whose index it has
// applied. It returns false until the first measurement after a start; such data counts as stale.
func (n *Node) Freshness() (time.Duration, bool) {
	return n.fresh.age(n.machine.Applied())
}

func (f *freshness) age(applied uint64) (time.Duration, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.settle(applied)
	return time.Since(f.at), f.known
}

// settle removes the measurements whose index is applied. The caller holds mu.
func (f *freshness) settle(applied uint64) {
	for len(f.waiting) > 0 && f.waiting[0].index <= applied {
		f.known, f.at = true, f.waiting[0].sent
		f.waiting = f.waiting[1:]
	}
}

func (f *freshness) add(sent time.Time, index, applied uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.waiting) < maxMeasurements { // a machine this far behind has enough of them
		f.waiting = append(f.waiting, measurement{sent, index})
	}
	f.settle(applied)
}

func (n *Node) freshnessLoop() {
	every := time.NewTicker(freshnessEvery)
	defer every.Stop()
	for {
		n.measure()
		wait := every.C
		if _, known := n.Freshness(); !known {
			if !n.pause(leadershipPoll) { // no measurement yet: try again soon
				return
			}
			continue
		}
		select {
		case <-wait:
		case <-n.ctx.Done():
			return
		}
	}
}

// measure makes one measurement. Without an answer there is none, and the age grows.
func (n *Node) measure() {
	ctx, cancel := context.WithTimeout(n.ctx, remoteReadTimeout)
	defer cancel()
	sent := time.Now()
	if index, err := n.ReadIndex(ctx); err == nil {
		n.fresh.add(sent, index, n.machine.Applied())
	}
}
