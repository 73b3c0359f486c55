package leadership

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/round"
)

// The code in readindex*.go finds the log index that a linearizable read must wait for, and measures how stale this node's data may be.
//
// On the leader the read index is the commit index, confirmed either by the voters' lease or by a round in which a majority
// reports the leader's term (package round). A follower asks the leader. Concurrent reads share one round or one call.
//
// Invariants: a shared round or call starts after every read that uses it has arrived (R3, R4). The commit index is read before
// leadership is confirmed. Staleness is measured on the monotonic clock, from the moment at which a request was sent (R5).

const (
	// roundTimeout bounds a round among the voters and each request in it.
	roundTimeout = time.Second
	// remoteReadTimeout bounds a follower's shared call, which includes a round.
	remoteReadTimeout = 2 * time.Second
)

// ReaderConfig holds the settings of a Reader. The fields are documented in raft.Config.
type ReaderConfig struct {
	NodeID      string
	NoReadLease bool
	Watched     func() bool
}

// ReadMachine is the part of the replicated state that reads depend on.
type ReadMachine interface {
	Applied() uint64
}

// readLeadership reports the current term, and whether this node leads and has opened it (R1).
type readLeadership interface {
	Leadership() (term uint64, leading bool)
}

// group is a *round.Group, whose methods every importer would compile again.
type group[T any] interface {
	Do(ctx context.Context) (T, error)
	Close()
}

// Reader serves the read indexes of one node. It is safe for concurrent use.
type Reader struct {
	config     ReaderConfig
	life       *protocol.Lifetime
	machine    ReadMachine
	engine     *engine.Engine
	peers      *network.Network
	leadership readLeadership

	promises    *round.Promises // shared with the engine, which delays a new term until they expire
	round       *round.Round
	leaderReads group[Confirmed]
	remoteReads group[uint64]
	fresh       freshness
	askCount    atomic.Pointer[atomic.Int64]
	// lastRemote is the last read index that a leader has sent, and refresh asks for another one.
	lastRemote atomic.Uint64
	refresh    chan struct{}
	// received has the last index of an append that FollowCommits has yet to ask about.
	received chan uint64
}

// NewReader returns a reader. The caller must run MeasureFreshness and FollowCommits, register ServeTerm and ServeReadIndex, and call Close.
func NewReader(config ReaderConfig, life *protocol.Lifetime, machine ReadMachine, engine *engine.Engine, peers *network.Network, leadership readLeadership,
	promises *round.Promises) *Reader {
	r := &Reader{config: config, life: life, machine: machine, engine: engine, peers: peers, leadership: leadership, promises: promises}
	r.refresh = make(chan struct{}, 1)
	r.received = make(chan uint64, 1)
	r.round = round.New(round.Config{
		Self: config.NodeID, Voters: engine.LeaderVoters, Own: func() uint64 { return engine.Raft().CurrentTerm() },
		Ask: r.AskTerm, AnswerTimeout: roundTimeout,
	})
	r.leaderReads = round.NewGroup(roundTimeout, r.leaderIndex)
	r.remoteReads = round.NewGroup(remoteReadTimeout, r.remoteIndex)
	return r
}

// Close fails the reads that are waiting, and waits for the rounds and calls in progress.
func (r *Reader) Close() {
	r.leaderReads.Close()
	r.remoteReads.Close()
	r.round.Close()
}

// ReadIndex returns the index that a linearizable read arriving now must wait for, on any node.
func (r *Reader) ReadIndex(ctx context.Context) (uint64, error) {
	if _, leading := r.leadership.Leadership(); leading {
		at, err := r.confirm(ctx)
		return at.Index, err
	}
	return r.remoteReads.Do(ctx)
}

// ConfirmTerm is ReadIndex on the leader of the given term. It fails unless the voters confirm exactly that term.
func (r *Reader) ConfirmTerm(ctx context.Context, term uint64) (uint64, error) {
	at, err := r.confirm(ctx)
	if err == nil && at.Term != term {
		err = fmt.Errorf("%w: term %d is over", protocol.ErrNoLeader, term)
	}
	return at.Index, err
}

// Confirmed is a leader's read index, and the term in which the voters confirmed it.
type Confirmed struct{ Index, Term uint64 }

// confirm returns the leader's read index: at once under a lease, and otherwise after a round. The lease is checked after the
// index is read.
func (r *Reader) confirm(ctx context.Context) (Confirmed, error) {
	term, leading := r.leadership.Leadership()
	if at := (Confirmed{r.engine.Raft().CommitIndex(), term}); leading && r.round.Leased(term) {
		return at, nil
	}
	return r.ConfirmByRound(ctx)
}

// ConfirmByRound returns the leader's read index after the next shared round, even if there is a lease.
func (r *Reader) ConfirmByRound(ctx context.Context) (Confirmed, error) { return r.leaderReads.Do(ctx) }

// PollVoters runs a round, and returns nil if a majority of the voters is in the given term.
func (r *Reader) PollVoters(ctx context.Context, term uint64) error {
	return r.round.Confirm(ctx, term)
}

// leaderIndex is the call that reads on the leader share. It starts after all of them have arrived.
func (r *Reader) leaderIndex(ctx context.Context) (Confirmed, error) {
	term, leading := r.leadership.Leadership()
	if !leading {
		return Confirmed{}, fmt.Errorf("%w: %w", protocol.ErrNoLeader, protocol.ErrNotLeader)
	}
	index := r.engine.Raft().CommitIndex()
	if err := r.PollVoters(ctx, term); err != nil {
		return Confirmed{}, fmt.Errorf("%w: %w", protocol.ErrNoLeader, err)
	}
	return Confirmed{index, term}, nil
}

// termMark asks for the term in protocol.MethodReadIndex. The response is the index in 8 bytes, followed by the leader's term in 8
// more if the request is termMark and the leader knows that mark.
const termMark = "t"

// remoteIndex is the call that reads on a follower share. It also tells this node what is committed.
func (r *Reader) remoteIndex(ctx context.Context) (uint64, error) {
	leader := r.engine.LeaderID()
	if leader == "" || leader == r.config.NodeID {
		return 0, protocol.ErrNoLeader
	}
	answer, err := r.peers.Control(ctx, leader, protocol.MethodReadIndex, []byte(termMark))
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: ask node %s for the read index: %w", protocol.ErrNoLeader, leader, err)
	case len(answer) != 8 && len(answer) != 16:
		return 0, fmt.Errorf("node %s sent a read index of %d bytes instead of 8 or 16", leader, len(answer))
	}
	index := binary.BigEndian.Uint64(answer)
	r.lastRemote.Store(index)
	if len(answer) == 16 {
		r.engine.Transport().LearnCommit(binary.BigEndian.Uint64(answer[8:]), index)
	}
	return index, nil
}

// Await notes that somebody is about to wait for an index. A follower that may not know yet that it is committed asks the leader,
// in the background.
func (r *Reader) Await(index uint64) {
	if r.knowsCommitted(index) {
		return
	}
	select {
	case r.refresh <- struct{}{}:
	default: // already asked for
	}
}

func (r *Reader) knowsCommitted(index uint64) bool {
	return index <= r.machine.Applied() || index <= r.lastRemote.Load() || index <= r.engine.Raft().CommitIndex()
}

// ServeReadIndex handles protocol.MethodReadIndex. The follower's reads arrived before it sent the call, and therefore before the
// confirmation starts.
func (r *Reader) ServeReadIndex(ctx context.Context, _ string, request []byte) ([]byte, error) {
	at, err := r.confirm(ctx)
	if errors.Is(err, protocol.ErrNoLeader) {
		return nil, peer.Refuse(protocol.CodeNoLeader, "%v", err)
	}
	if err != nil {
		return nil, err
	}
	answer := binary.BigEndian.AppendUint64(make([]byte, 0, 16), at.Index)
	if string(request) == termMark {
		answer = binary.BigEndian.AppendUint64(answer, at.Term)
	}
	return answer, nil
}
