package members

import (
	"context"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// Dismiss takes a member out on behalf of the node's own configuration, so it needs no principal: it drains a member that
// responds and removes one that does not, with the quorum checks of DrainMember and RemoveMember. It must run on the leader. It
// reports whether it changed anything; call it again until the member is gone, since a member can die during its drain.
func (g *Group) Dismiss(ctx context.Context, nodeID string) (changed bool, err error) {
	if g.config.Machine.RemovedMember(nodeID) {
		return false, nil
	}
	m, err := findMember(g.config.Node.Status(ctx), nodeID)
	if err != nil {
		return false, err
	}
	event, step := "cluster.auto_remove", g.removeMember
	if m.State == survey.StateAlive {
		if g.leaving(nodeID) {
			return false, nil
		}
		event, step = "cluster.auto_drain", g.drainMember
	}
	if _, _, err := step(ctx, tenancy.Principal{}, nodeID); err != nil {
		return false, err
	}
	g.config.Record(audit.Record{Function: event, Outcome: audit.OK, Object: nodeID, Rows: -1})
	return true, nil
}
