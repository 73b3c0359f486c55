package members

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodWork asks a node for its remaining work.
const methodWork = "api.work"

// Begin counts a request as in progress until end is called.
func (g *Group) Begin() (end func()) {
	g.requests.Add(1)
	return func() { g.requests.Add(-1) }
}

// Work is a node's remaining work, as the node itself reports it.
type Work struct {
	// Draining means that the node knows it is being drained: it accepts nothing new, so the numbers only fall.
	Draining bool
	// Requests are in progress, from clients and from other nodes. Transactions are open.
	Requests, Transactions int64
	// Removed means that the node knows that it was removed.
	Removed bool
	// Unsettled is the number of tenants whose spending or quota units on this node are not settled in the ledger.
	Unsettled int64

	more struct{ AuditPending bool } // it has audit records to hand over
}

// Extension implements peer.Extended.
func (w *Work) Extension() any { return &w.more }

// idle reports whether no work is left and none can come.
func (w Work) idle() bool {
	return w.Draining && w.Requests == 0 && w.Transactions == 0 && w.Unsettled == 0 && !w.more.AuditPending
}

// servedWhileDraining lists the permissions that a node still serves while it is drained, or waits for the raise: to look at it
// and to steer the cluster.
var servedWhileDraining = map[tenancy.Permission]bool{
	tenancy.PermissionClusterRead: true, tenancy.PermissionClusterWrite: true,
	tenancy.PermissionHealthRead: true, tenancy.PermissionMetricsRead: true, tenancy.PermissionQueryAdmin: true,
}

// Steers reports whether a node still serves a permission while it is drained.
func Steers(f tenancy.Permission) bool { return servedWhileDraining[f] }

// Enter counts a client's request as in progress until leave is called. A node that is being drained refuses it with
// DRAINING; another node may accept it. Until the cluster has been raised, the error is NOT_READY. Errors are *apierror.Error.
func (g *Group) Enter(f tenancy.Permission) (leave func(), err error) {
	if Steers(f) {
		return func() {}, nil
	}
	if !g.config.Machine.Raised() {
		return nil, g.config.Gate.Explain(fsm.ErrNotRaised)
	}
	leave = g.Begin() // before the check, so that a count of zero after the mark is final
	if g.Draining() {
		leave()
		return nil, apierror.New(apierror.Draining, "This node is being drained: send the request to another node")
	}
	return leave, nil
}

// Draining reports whether this node is being drained, or was removed.
func (g *Group) Draining() bool { return Draining(g.config.Node, g.config.Machine) }

func (g *Group) removed() bool { return removed(g.config.Node, g.config.Machine) }

// Draining reports whether a node is being drained, or was removed.
func Draining(node *raft.Node, machine *fsm.StateMachine) bool {
	return machine.DrainingMember(node.Self().ID) || removed(node, machine)
}

// removed reports whether a node was removed, by its own machine or according to another member: the node may never get the
// log entry.
func removed(node *raft.Node, machine *fsm.StateMachine) bool {
	select {
	case <-node.Removed():
		return true
	default:
		return machine.RemovedMember(node.Self().ID)
	}
}

func (g *Group) ownWork() Work {
	w := Work{Draining: g.Draining(), Removed: g.removed()} // before the counts, so that they can only fall
	w.Requests, w.Transactions = g.requests.Load(), int64(g.config.Transactions())
	if w.Draining {
		w.Unsettled, w.more.AuditPending = int64(g.config.Unsettled()), g.config.AuditPending != nil && g.config.AuditPending()
	}
	return w
}

// workOf asks a node for its remaining work. An error means that it does not answer.
func (g *Group) workOf(ctx context.Context, nodeID string) (Work, error) {
	if nodeID == g.config.Node.Self().ID {
		return g.ownWork(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()
	var w Work
	return w, g.config.Leader.Ask(ctx, nodeID, methodWork, struct{}{}, &w)
}

func (g *Group) serveWork(context.Context, string, []byte) ([]byte, error) {
	own := g.ownWork()
	return peer.Marshal(&own)
}
