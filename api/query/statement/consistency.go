package statement

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// This file finds the log index that a read must observe, and waits until this node has applied it. It also issues
// and validates bookmarks, which are sealed log indexes.
//
// Invariants: a strong read observes every write that was acknowledged before it began (R4). A bookmark is valid only for its
// tenant and in the recovery epoch in which it was issued (R6).

// followerWait is how long a follower waits for its own state machine before it has the leader serve a strong read (R4).
const followerWait = 5 * time.Millisecond

// ConsistencyResolver maps consistency levels and bookmarks to log indexes. It is safe for concurrent use.
type ConsistencyResolver struct {
	machine *fsm.StateMachine
	node    *raft.Node
	leader  *leader.Leader
	sealer  *bookmark.Sealer
}

// NewConsistencyResolver returns a resolver that seals bookmarks with sealer.
func NewConsistencyResolver(machine *fsm.StateMachine, node *raft.Node, leader *leader.Leader, sealer *bookmark.Sealer) *ConsistencyResolver {
	return &ConsistencyResolver{machine: machine, node: node, leader: leader, sealer: sealer}
}

// StrongIndex obtains the read index and waits until this node has applied it. local is false if this node is a follower that
// lags, in which case the leader should serve the read.
func (c *ConsistencyResolver) StrongIndex(ctx context.Context) (index uint64, local bool, err error) {
	if index, err = c.leader.ReadIndex(ctx); err != nil {
		return 0, false, err
	}
	if c.machine.Applied() >= index {
		return index, true, nil
	}
	if c.leader.Term() != 0 {
		return index, true, c.node.WaitApplied(ctx, index)
	}
	brief, cancel := context.WithTimeout(ctx, followerWait)
	defer cancel()
	if err := c.node.WaitApplied(brief, index); err != nil {
		return index, false, ctx.Err()
	}
	return index, true, nil
}

// WaitBookmark waits until this node has applied a tenant's bookmark, and returns the applied index. If ctx ends first, the
// error has the code STALE.
func (c *ConsistencyResolver) WaitBookmark(ctx context.Context, tenant tenancy.ID, text string) (uint64, error) {
	position, err := c.OpenBookmark(tenant, text)
	if err == nil && position == (bookmark.Position{}) {
		position.Index, err = c.leader.ReadIndex(ctx)
	}
	if err != nil {
		return 0, err
	}
	if err := c.node.WaitApplied(ctx, position.Index); err != nil {
		return 0, apierror.New(apierror.Stale, "This node did not reach the bookmark's position within the query's time limit")
	}
	return c.machine.Applied(), nil
}

// OpenBookmark decodes a tenant's bookmark. A bookmark from another recovery epoch is invalid (R6). One that another cell may
// have sealed cannot be read: it has the zero position, and stands for a strong read.
func (c *ConsistencyResolver) OpenBookmark(tenant tenancy.ID, text string) (bookmark.Position, error) {
	position, err := c.sealer.Open(tenant, text)
	if err != nil && bookmark.WellFormed(text) {
		if residence, _ := c.machine.Registry().Residence(tenant); residence.ArrivedMs != 0 {
			return bookmark.Position{}, nil
		}
	}
	if err == nil && position.Epoch != c.machine.Epoch() {
		err = bookmark.ErrInvalid
	}
	return position, err
}

// Bookmark returns a tenant's bookmark for a log index.
func (c *ConsistencyResolver) Bookmark(tenant tenancy.ID, index uint64) string {
	return c.sealer.Seal(tenant, bookmark.Position{Epoch: c.machine.Epoch(), Index: index})
}

// IsLocalFailure reports whether a read failed because this node's copy is damaged or cannot be loaded, so that another node
// may be able to serve it.
func IsLocalFailure(err error) bool {
	_, tooBig := errors.AsType[*fsm.TooBigError](err)
	return tooBig || errors.Is(err, fsm.ErrDamaged) || errors.Is(err, fsm.ErrMemoryFull) || errors.Is(err, fsm.ErrLoadOvertaken)
}
