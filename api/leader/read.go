package leader

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/raft/protocol"
)

// Confirm returns the read index for a term that this node leads (R3), or ErrNotTaken if the term is over.
func (l *Leader) Confirm(ctx context.Context, term uint64) (uint64, error) {
	index, err := l.node.ConfirmTerm(ctx, term)
	if errors.Is(err, protocol.ErrNoLeader) {
		return 0, fmt.Errorf("%w: %w", ErrNotTaken, err)
	}
	return index, err
}

// ReadIndex returns the index that a strong read must see (R4). While there is no leader it retries (docs/decisions/replication.md),
// and finally returns ErrNone.
func (l *Leader) ReadIndex(ctx context.Context) (uint64, error) {
	defer phase.Begin(ctx, phase.Leader).End()
	index, err := l.node.ReadIndex(ctx)
	if !errors.Is(err, protocol.ErrNoLeader) {
		return index, err
	}
	for again := NewAttempts(ctx); errors.Is(err, protocol.ErrNoLeader); index, err = l.node.ReadIndex(ctx) {
		if !again.Pause() {
			return 0, fmt.Errorf("%w: %w", ErrNone, err)
		}
	}
	return index, err
}

// CatchUp waits until this node's machine has applied everything that a strong read would see now.
func (l *Leader) CatchUp(ctx context.Context) error {
	index, err := l.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return l.node.WaitApplied(ctx, index)
}
