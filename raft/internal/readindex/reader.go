package readindex

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/internal/lifetime"
	"github.com/hivellm/nexus/raft/internal/network"
	"github.com/hivellm/nexus/raft/internal/protocol"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/round"
)

const (
	// roundTimeout bounds a round among the voters and each request in it.
	roundTimeout = time.Second
	// remoteReadTimeout bounds a follower's shared call, which includes a round.
	remoteReadTimeout = 2 * time.Second
)

// Config holds the settings of a Reader. The fields are documented in raft.Config.
type Config struct {
	NodeID      string
	NoReadLease bool
}

// Machine is the part of the replicated state that reads depend on.
type Machine interface {
	Applied() uint64
	AllowsLeases() bool
}

// Leadership reports the current term, and whether this node leads and has opened it (R1).
type Leadership interface {
	Leadership() (term uint64, leading bool)
}

// group is a *round.Group, whose methods every importer would compile again.
type group[T any] interface {
	Do(ctx context.Context) (T, error)
	Close()
}

// Reader serves the read indexes of one node. It is safe for concurrent use.
type Reader struct {
	config     Config
	life       *lifetime.Group
	machine    Machine
	engine     *engine.Engine
	peers      *network.Network
	leadership Leadership

	promises    *round.Promises // shared with the engine, which delays a new term until they expire
	round       *round.Round
	leaderReads group[Confirmed]
	remoteReads group[uint64]
	fresh       freshness
	askCount    atomic.Pointer[atomic.Int64]
}

// New returns a reader. The caller must run MeasureFreshness, register ServeTerm and ServeReadIndex, and call Close.
func New(config Config, life *lifetime.Group, machine Machine, engine *engine.Engine, peers *network.Network, leadership Leadership,
	promises *round.Promises) *Reader {
	r := &Reader{config: config, life: life, machine: machine, engine: engine, peers: peers, leadership: leadership, promises: promises}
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

// remoteIndex is the call that reads on a follower share.
func (r *Reader) remoteIndex(ctx context.Context) (uint64, error) {
	leader := r.engine.LeaderID()
	if leader == "" || leader == r.config.NodeID {
		return 0, protocol.ErrNoLeader
	}
	answer, err := r.peers.Control(ctx, leader, protocol.MethodReadIndex, nil)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: ask node %s for the read index: %w", protocol.ErrNoLeader, leader, err)
	case len(answer) != 8:
		return 0, fmt.Errorf("node %s sent a read index of %d bytes instead of 8", leader, len(answer))
	}
	return binary.BigEndian.Uint64(answer), nil
}

// ServeReadIndex handles protocol.MethodReadIndex. The follower's reads arrived before it sent the call, and therefore before the
// confirmation starts.
func (r *Reader) ServeReadIndex(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	at, err := r.confirm(ctx)
	if errors.Is(err, protocol.ErrNoLeader) {
		return nil, peer.Refuse(protocol.CodeNoLeader, "%v", err)
	}
	if err != nil {
		return nil, err
	}
	return binary.BigEndian.AppendUint64(nil, at.Index), nil
}
