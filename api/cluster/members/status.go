package members

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// ClusterStatus returns the state of the cluster as this node sees it. Any node answers.
func (g *Group) ClusterStatus(ctx context.Context, p tenancy.Principal) (survey.Status, error) {
	if err := g.config.Gate.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return survey.Status{}, err
	}
	return g.config.Node.Status(ctx), nil
}

// TransferLeadership moves leadership to a member, by id or unique name; "" lets the group choose.
func (g *Group) TransferLeadership(ctx context.Context, p tenancy.Principal, to string) error {
	_, err := g.transfer.Do(ctx, p, to)
	return err
}

func (g *Group) transferLeadership(ctx context.Context, _ tenancy.Principal, to string) (struct{}, uint64, error) {
	if to == "" {
		return struct{}{}, g.config.Machine.Applied(), g.transferTo(ctx, "")
	}
	m, err := findMember(g.config.Node.Status(ctx), to)
	switch {
	case err != nil:
		return struct{}{}, 0, err
	case g.leaving(m.ID):
		return struct{}{}, 0, apierror.New(apierror.Conflict, "%s is being drained and cannot lead", m.Title())
	}
	return struct{}{}, g.config.Machine.Applied(), g.transferTo(ctx, m.ID)
}

// transferTo gives the operator the reason why a transfer has failed.
func (g *Group) transferTo(ctx context.Context, nodeID string) error {
	switch err := g.config.Node.TransferLeadership(ctx, nodeID); {
	case err == nil, errors.Is(err, protocol.ErrNoLeader), ctx.Err() != nil:
		return err
	case errors.Is(err, protocol.ErrUnknownNode):
		return apierror.New(apierror.Conflict, "Leadership can move only to another voter that is not being drained")
	default:
		return apierror.New(apierror.NotReady, "%s", apierror.Sentence(err.Error()))
	}
}

// findMember finds a member by id or unique name.
func findMember(status survey.Status, name string) (survey.Member, error) {
	var found []survey.Member
	for _, m := range status.Members {
		if m.ID == name {
			return m, nil
		}
		if m.Name == name {
			found = append(found, m)
		}
	}
	switch len(found) {
	case 0:
		return survey.Member{}, apierror.New(apierror.NotFound, "There is no member %q", name)
	case 1:
		return found[0], nil
	}
	return survey.Member{}, apierror.New(apierror.Conflict, "%d members are named %q: use the node's id", len(found), name)
}

// Readiness reports whether this node should get traffic.
type Readiness struct {
	Ready, Leader bool
	AppliedIndex  uint64
	Reason        string
}

// readyStaleness is the maximum age of a ready node's state (R5).
const readyStaleness = 3 * time.Second

// Ready reports whether this node should get traffic: it knows a leader or leads with open write queues, its state is at most 3 s
// old, it is not being drained, and its cluster has been raised.
func (g *Group) Ready() Readiness {
	r := Readiness{AppliedIndex: g.config.Machine.Applied(), Leader: g.config.Leader.Term() != 0}
	age, known := g.config.Node.Freshness()
	_, hasLeader := g.config.Node.Leader()
	switch {
	case g.Draining():
		r.Reason = "this node is being drained"
	case !hasLeader && !r.Leader:
		r.Reason = "no leader is known"
	case !known:
		r.Reason = "this node has not caught up with the leader yet"
	case age > readyStaleness:
		r.Reason = "this node is behind the leader"
	case !g.config.Machine.Raised():
		r.Reason = g.awaitedRaise()
	default:
		r.Ready = true
	}
	return r
}
