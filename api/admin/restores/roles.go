package restores

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// refuseEarlyRoles refuses a piece of a copy that brings a role while a node may not know roles.
func (a *Admin) refuseEarlyRoles(draft *graph.Draft) error {
	if graph.HasRoles(graph.StateOf(draft.View())) {
		return a.config.Machine.Features().CheckRoles()
	}
	return nil
}

// refuseActiveRoles refuses a piece that gives a live database an active role. No swap follows that could pause it.
func refuseActiveRoles(before *graph.Graph, draft *graph.Draft) error {
	for name, record := range graph.RolesIn(graph.StateOf(draft.View())) {
		if record.Active() && record != graph.RoleIn(graph.StateOf(before), name) {
			return apierror.New(apierror.BadRequest, "The chunk has the data role %q, which must be paused in a copy", name)
		}
	}
	return nil
}
