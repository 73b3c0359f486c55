package members

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// workTimeout bounds the call that asks a node for its remaining work.
const workTimeout = time.Second

// States of a drain.
const (
	DrainNone    = "none"     // not requested
	DrainUnder   = "draining" // in progress
	DrainRemoved = "removed"  // the node has left for good
)

// Drain is the state of a node that is leaving the cluster.
type Drain struct {
	Node, Name string
	State      string
	// HeldBy describes what the drain waits for; "" if nothing.
	HeldBy string
	// Requests and Transactions are the node's remaining work, known only if it Answers.
	Requests, Transactions int64
	Answers                bool
	// Voters is how many remain without the node, and FailuresTolerated how many of those may then fail.
	Voters, FailuresTolerated int
}

// DrainMember marks a member (by id or unique name) as draining; the leader then takes it out step by step. Called again, it
// only returns the state. Errors are *apierror.Error: CONFLICT with the numbers if it would cost the quorum.
func (g *Group) DrainMember(ctx context.Context, p tenancy.Principal, name string) (Drain, error) {
	return g.requestOnLeader(ctx, p, g.drain, name)
}

// UndrainMember cancels a drain. A node that was demoted already becomes a voter again. Errors are *apierror.Error.
func (g *Group) UndrainMember(ctx context.Context, p tenancy.Principal, name string) (Drain, error) {
	return g.requestOnLeader(ctx, p, g.undrain, name)
}

// RemoveMember removes a dead member for good. Errors are *apierror.Error: CONFLICT if the member answers, or if its removal
// would cost the quorum.
func (g *Group) RemoveMember(ctx context.Context, p tenancy.Principal, name string) (Drain, error) {
	return g.requestOnLeader(ctx, p, g.remove, name)
}

func (g *Group) requestOnLeader(ctx context.Context, p tenancy.Principal, what operation.Operation[string, string], name string) (Drain, error) {
	id, err := what.Do(ctx, p, name)
	if err != nil {
		return Drain{}, err
	}
	return g.DrainOf(ctx, p, id)
}

// DrainOf returns the state of a member's drain, by id or unique name. Any node answers. Errors are *apierror.Error.
func (g *Group) DrainOf(ctx context.Context, p tenancy.Principal, name string) (Drain, error) {
	if err := g.config.Gate.Allow(p, tenancy.PermissionClusterRead); err != nil && g.config.Gate.Allow(p, tenancy.PermissionClusterWrite) != nil {
		return Drain{}, err
	}
	if g.removed() { // a removed node no longer gets any news
		return Drain{}, apierror.New(apierror.Draining, "This node was removed from the cluster: send the request to another node")
	}
	status := g.config.Node.Status(ctx)
	left := status.Without(g.leaving)
	if g.config.Machine.RemovedMember(name) {
		return Drain{Node: name, State: DrainRemoved, Voters: left.Voters, FailuresTolerated: left.FailuresTolerated()}, nil
	}
	m, err := findMember(status, name)
	if err != nil {
		return Drain{}, g.config.Gate.Explain(err)
	}
	d := Drain{Node: m.ID, Name: m.Name, State: DrainNone, Voters: left.Voters, FailuresTolerated: left.FailuresTolerated()}
	w, err := g.workOf(ctx, m.ID)
	d.Answers = err == nil
	if d.Answers {
		d.Requests = w.Requests
		d.Transactions = w.Transactions
	}
	if !g.config.Machine.DrainingMember(m.ID) {
		return d, nil
	}
	d.State = DrainUnder
	d.HeldBy = heldBy(m, status, w, d.Answers, left)
	return d, nil
}

// heldBy describes what a drain waits for.
func heldBy(m survey.Member, status survey.Status, w Work, answers bool, left survey.Loss) string {
	switch {
	case status.Leader == "":
		return "the cluster has no leader now"
	case !answers:
		return fmt.Sprintf("%s does not answer; if it is dead, run nexus cluster remove %s", m.Title(), m.Title())
	case !w.Draining:
		return m.Title() + " has not received the drain request yet"
	case w.Transactions > 0:
		return fmt.Sprintf("%d requests and %d transactions left", w.Requests, w.Transactions)
	case w.Requests > 0:
		return fmt.Sprintf("%d requests left", w.Requests)
	case m.ID == status.Leader:
		return "leadership is being transferred"
	case m.Voter && !left.Bearable():
		return fmt.Sprintf("without it %d of %d voters would answer (%s %s not)", left.Answering, left.Voters, strings.Join(left.Silent, ", "), does(len(left.Silent)))
	case w.Unsettled > 0:
		return fmt.Sprintf("the usage of %d tenants is not in the ledger yet", w.Unsettled)
	case w.more.AuditPending:
		return "its audit records are being handed over"
	case m.Voter:
		return "it is being demoted"
	}
	return "it is being removed"
}

// leaving reports whether a node is being drained or was removed.
func (g *Group) leaving(nodeID string) bool {
	return g.config.Machine.DrainingMember(nodeID) || g.config.Machine.RemovedMember(nodeID)
}

// drainMember runs on the leader.
func (g *Group) drainMember(ctx context.Context, _ tenancy.Principal, name string) (string, uint64, error) {
	if g.leaving(name) {
		return name, g.config.Machine.Applied(), nil
	}
	status := g.config.Node.Status(ctx)
	m, err := findMember(status, name)
	switch {
	case err != nil:
		return "", 0, err
	case g.leaving(m.ID):
		return m.ID, g.config.Machine.Applied(), nil
	}
	if err := g.checkQuorum(status, m, "Draining"); err != nil {
		return "", 0, err
	}
	return g.markMember(ctx, m.ID, true)
}

// undrainMember runs on the leader.
func (g *Group) undrainMember(ctx context.Context, _ tenancy.Principal, name string) (string, uint64, error) {
	if g.config.Machine.RemovedMember(name) {
		return "", 0, fsm.ErrMemberRemoved
	}
	m, err := findMember(g.config.Node.Status(ctx), name)
	if err != nil {
		return "", 0, err
	}
	return g.markMember(ctx, m.ID, false)
}

func (g *Group) markMember(ctx context.Context, id string, draining bool) (string, uint64, error) {
	result, err := g.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.MarkMember{Header: h, NodeID: id, Draining: draining}
	})
	return id, result.Index, err
}

// removeMember runs on the leader. The log entry comes first: from then on the node no longer takes part, and if this leader
// fails, the next one removes the node from the configuration.
func (g *Group) removeMember(ctx context.Context, _ tenancy.Principal, name string) (string, uint64, error) {
	if g.config.Machine.RemovedMember(name) {
		return name, g.config.Machine.Applied(), nil
	}
	status := g.config.Node.Status(ctx)
	m, err := findMember(status, name)
	switch {
	case err != nil:
		return "", 0, err
	case m.State == survey.StateAlive:
		return "", 0, &apierror.Error{Code: apierror.Conflict, Detail: fmt.Sprintf("%s is still responding: drain a running node instead of removing it", m.Title()),
			Hint: "nexus cluster drain " + m.Title() + " --wait"}
	}
	if err := g.checkQuorum(status, m, "Removing"); err != nil {
		return "", 0, err
	}
	index, err := g.proposeRemoval(ctx, m.ID)
	if err != nil {
		return "", 0, err
	}
	return m.ID, index, g.expel(ctx, m.ID)
}

func (g *Group) proposeRemoval(ctx context.Context, id string) (uint64, error) {
	result, err := g.config.Leader.Command(ctx, func(h command.Header) command.Command { return &command.RemoveMember{Header: h, NodeID: id} })
	return result.Index, err
}

// expel removes a node from the configuration. If leadership is lost, the next leader does it.
func (g *Group) expel(ctx context.Context, id string) error {
	if err := g.config.Node.Membership().Expel(ctx, id); err != nil && !errors.Is(err, protocol.ErrNotLeader) {
		return fmt.Errorf("the node is removed, but is still in the configuration: %w", err)
	}
	return nil
}

// checkQuorum refuses what would cost the quorum, with the numbers and a command that helps (docs/CLUSTER.md). Nodes that are
// already leaving count as gone.
func (g *Group) checkQuorum(status survey.Status, m survey.Member, doing string) error {
	if !m.Voter {
		return nil
	}
	left := status.Without(func(id string) bool { return id == m.ID || g.leaving(id) })
	if left.Bearable() {
		return nil
	}
	return quorumRefusal(m, left, doing)
}

// quorumRefusal returns the refusal, which describes what would be left without the member.
func quorumRefusal(m survey.Member, left survey.Loss, doing string) *apierror.Error {
	if left.Voters == 0 {
		return &apierror.Error{Code: apierror.Conflict, Detail: fmt.Sprintf("%s %s would leave no voter", doing, m.Title()),
			Hint: "let another node join first: nexus cluster init --add"}
	}
	return &apierror.Error{Code: apierror.Conflict,
		Detail: fmt.Sprintf("%s %s would lose the quorum: of the %d voters that remain %d must answer, and %d %s (%s %s not)",
			doing, m.Title(), left.Voters, left.Majority(), left.Answering, does(left.Answering), strings.Join(left.Silent, ", "), does(len(left.Silent))),
		Hint: fmt.Sprintf("bring %s back, or let another node join; to remove a dead node: nexus cluster remove %s", strings.Join(left.Silent, ", "), left.Silent[0])}
}

func does(count int) string {
	if count == 1 {
		return "does"
	}
	return "do"
}
