package cells

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// methodNode carries an order of a source's leader to one of its nodes.
const methodNode = "cells.node"

const (
	// drainFor is how long a node waits for a held tenant's requests to end. After readsAfter, running reads do not count: they
	// have been charged and have their version, and the source keeps its copy for them.
	drainFor, readsAfter = 400 * time.Millisecond, 100 * time.Millisecond
	drainPoll            = time.Millisecond
	// batchesPoll is how long a node waits for the end of batched writes before the leader sends their changes on. A bar on new ones
	// lasts for barLife unless the leader renews or lifts it.
	batchesPoll, barLife = 100 * time.Millisecond, 10 * time.Second
	// nodeTimeout is how long a node has to answer beyond that. confirmTimeout is longer: to give up on it costs a long wait.
	nodeTimeout, confirmTimeout = 300 * time.Millisecond, 3 * time.Second
)

type orderKind uint8

const (
	orderHold orderKind = iota + 1
	orderRelease
	orderSurrender
	orderCount
	orderAwaitBatches
	orderMeasure
)

type order struct {
	Kind   orderKind
	Tenant tenancy.ID
	// Index is that of the fence.
	Index uint64
	// Bar has new batched writes refused.
	Bar bool
}

type outcome struct {
	// Busy says that requests of the tenant run.
	Busy  bool
	Final ledger.Final
	// Earlier has the months that have just ended.
	Earlier []ledger.Final
	// Oldest is the age of the oldest batched write.
	Oldest time.Duration
	Space  space
}

// nodes lets the leader of a source reach all its members. It is safe for concurrent use.
type nodes struct {
	*Config
	holds *holds
}

func newNodes(c *Config, h *holds) *nodes {
	n := &nodes{c, h}
	c.Node.HandleCall(methodNode, tenancy.PermissionPeerForward, func(ctx context.Context, _ string, request []byte) ([]byte, error) {
		var o order
		if err := msgpack.Unmarshal(request, &o); err != nil {
			return nil, peer.Refuse(peer.CodeRefused, "malformed order: %v", err)
		}
		done, err := n.obey(ctx, o)
		if err != nil {
			return nil, peer.Fail(peer.CodeFailed, "%v", err)
		}
		return msgpack.Marshal(&done)
	})
	return n
}

// hold keeps a tenant's requests back, and reports whether those that ran have ended on all nodes that answer.
func (n *nodes) hold(ctx context.Context, id tenancy.ID) bool {
	outcomes, _ := n.all(ctx, drainFor+nodeTimeout, order{Kind: orderHold, Tenant: id})
	return !slices.ContainsFunc(outcomes, func(o outcome) bool { return o.Busy })
}

// awaitBatches waits a moment for the end of a tenant's batched writes, and returns the age of the oldest if some still run.
func (n *nodes) awaitBatches(ctx context.Context, id tenancy.ID, bar bool) (oldest time.Duration, busy bool) {
	outcomes, _ := n.all(ctx, batchesPoll+nodeTimeout, order{Kind: orderAwaitBatches, Tenant: id, Bar: bar})
	for _, o := range outcomes {
		oldest = max(oldest, o.Oldest)
		busy = busy || o.Busy
	}
	return oldest, busy
}

// space returns the least that the nodes which answer can take.
func (n *nodes) space(ctx context.Context) space {
	outcomes, _ := n.all(ctx, nodeTimeout, order{Kind: orderMeasure})
	least := unlimited
	for _, o := range outcomes {
		least = space{min(least.DiskBytes, o.Space.DiskBytes), min(least.MemoryBytes, o.Space.MemoryBytes)}
	}
	return least
}

// release ends a hold, and a bar on batched writes.
func (n *nodes) release(ctx context.Context, id tenancy.ID) {
	n.all(ctx, nodeTimeout, order{Kind: orderRelease, Tenant: id})
}

// idle reports whether no request of a tenant runs on the nodes that answer.
func (n *nodes) idle(ctx context.Context, id tenancy.ID) bool {
	outcomes, _ := n.all(ctx, nodeTimeout, order{Kind: orderCount, Tenant: id})
	return !slices.ContainsFunc(outcomes, func(o outcome) bool { return o.Busy })
}

// surrender returns what the nodes have spent that have applied the fence at an index, and whether all have.
func (n *nodes) surrender(ctx context.Context, id tenancy.ID, index uint64) (finals []ledger.Final, all bool) {
	outcomes, all := n.all(ctx, confirmTimeout, order{Kind: orderSurrender, Tenant: id, Index: index})
	for _, o := range outcomes {
		finals = append(append(finals, o.Earlier...), o.Final)
	}
	return finals, all
}

// all gives an order to every member, learners too, and returns the outcomes of those that answered.
func (n *nodes) all(ctx context.Context, limit time.Duration, o order) (outcomes []outcome, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	members := slices.Concat(n.Node.Membership().Voters(), n.Node.Membership().Learners())
	var calls sync.WaitGroup
	var mu sync.Mutex
	for _, member := range members {
		calls.Go(func() {
			if done, err := n.tell(ctx, member, o); err == nil {
				mu.Lock()
				defer mu.Unlock()
				outcomes = append(outcomes, done)
			}
		})
	}
	calls.Wait()
	return outcomes, len(outcomes) == len(members)
}

func (n *nodes) tell(ctx context.Context, member string, o order) (done outcome, err error) {
	if member == n.Node.Self().ID {
		return n.obey(ctx, o)
	}
	encoded, err := msgpack.Marshal(&o)
	if err == nil {
		encoded, err = n.Node.Call(ctx, member, methodNode, encoded)
	}
	if err == nil {
		err = msgpack.Unmarshal(encoded, &done)
	}
	return done, err
}

func (n *nodes) obey(ctx context.Context, o order) (done outcome, err error) {
	switch o.Kind {
	case orderHold:
		n.holds.begin(o.Tenant)
		done.Busy = !n.drained(ctx, o.Tenant)
	case orderAwaitBatches:
		if o.Bar {
			n.Running.Batched().Bar(o.Tenant, barLife)
		}
		brief, cancel := context.WithTimeout(ctx, batchesPoll)
		defer cancel()
		done.Oldest, done.Busy = n.Running.Batched().Await(brief, o.Tenant)
	case orderMeasure:
		done.Space = space{n.Node.DiskRoomBytes(), n.Machine.Residency().MaxTenantBytes()}
	case orderRelease:
		n.Running.Batched().Bar(o.Tenant, 0)
		n.holds.end(o.Tenant)
	case orderCount:
		done.Busy = n.holds.count(o.Tenant) > 0
	case orderSurrender:
		if err := n.Node.WaitApplied(ctx, o.Index); err != nil {
			return done, err
		}
		n.Running.Batched().Bar(o.Tenant, 0)
		n.holds.end(o.Tenant) // the fence keeps requests back from now on
		if done.Final, err = n.Meter.Surrender(o.Tenant); err == nil {
			done.Earlier, err = n.Meter.SpentBefore(o.Tenant, done.Final.Period)
		}
	default:
		err = peer.Refuse(peer.CodeRefused, "unknown order %d", o.Kind)
	}
	return done, err
}

func (n *nodes) drained(ctx context.Context, id tenancy.ID) bool {
	for began := time.Now(); time.Since(began) < drainFor; {
		if left := n.holds.count(id); left == 0 || time.Since(began) > readsAfter && left <= n.reads(id) {
			return true
		}
		if !pause(ctx, drainPoll, nil) {
			break
		}
	}
	return false
}

// reads counts the reads that clients of this node have had running since before the hold.
func (n *nodes) reads(id tenancy.ID) (count int) {
	for _, q := range n.Running.List() {
		if q.Tenant == id && !q.Forwarded && !q.Permission.Writes() && time.Since(q.Started) > readsAfter {
			count++
		}
	}
	return count
}
