package restores

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// refuseEarlyRoles refuses a piece of a copy that contains data roles, until every node of the cluster supports them.
func (a *Admin) refuseEarlyRoles(draft *graph.Draft) error {
	if graph.HasRoles(graph.StateOf(draft.View())) {
		return a.config.Machine.Features().CheckRoles()
	}
	return nil
}

// refuseActiveRoles refuses a piece that is written straight into a live database, and would activate a data role there. An imported role
// must be paused first. A restore pauses it when it swaps its databases in, but such a piece has no later step.
func refuseActiveRoles(before *graph.Graph, draft *graph.Draft) error {
	for name, record := range graph.RolesIn(graph.StateOf(draft.View())) {
		if record.Active() && record != graph.RoleIn(graph.StateOf(before), name) {
			return apierror.New(apierror.BadRequest, "The chunk has the data role %q, which must be paused in a copy", name)
		}
	}
	return nil
}
