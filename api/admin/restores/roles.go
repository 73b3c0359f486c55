package restores

import "github.com/hivellm/nexus/graph"

// refuseEarlyRoles refuses a piece of a copy that brings a role while a node may not know roles.
func (a *Admin) refuseEarlyRoles(draft *graph.Draft) error {
	if graph.HasRoles(graph.StateOf(draft.View())) {
		return a.config.Machine.Features().CheckRoles()
	}
	return nil
}
