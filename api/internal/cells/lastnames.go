package cells

import (
	"slices"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant that has moved to the home after the home's backup is lost with it, and so are its renames. Its former cell still has the
// name with which it left. The restored home takes that name instead of the backup's, but from no other tenant: one that is served
// may have got it since.

// lastNames returns, for each publication, the name with which its tenant left this cell for the home, or "".
func (b *batch) lastNames() []string {
	names := make([]string, len(b.Publications))
	for i, p := range b.Publications {
		if account, known := b.registry.FormerAccount(p.Tenant); known && p.Cell == tenancy.HomeCell && b.registry.CheckOwned(p.Tenant) != nil {
			names[i] = account.Name
		}
	}
	return names
}

// takeLastName gives such a name to a publication, if the home has missed the move. before is the tenant's record.
func (d *directory) takeLastName(news *fsm.Publication, facts *command.TenantFacts, before *fsm.Placement, name string) error {
	if name == "" || news.Epoch <= max(before.Epoch, d.machine.Registry().Location(news.Tenant).Epoch) || d.machine.FeatureLevel() < command.LevelKeyOrigins {
		return nil
	}
	known, err := d.machine.Directory().Facts(news.Tenant)
	if route := tenancy.RouteOfName(name); !slices.Contains(news.Routes, route) { // the cell has deleted its copy, with the keys
		kept := slices.DeleteFunc(slices.Clone(before.Routes), func(r tenancy.Route) bool {
			return r == route || r == tenancy.RouteOfName(known.Name) || slices.Contains(news.Routes, r)
		})
		news.Routes = slices.Concat([]tenancy.Route{route}, news.Routes, kept)
		news.Routes = news.Routes[:min(len(news.Routes), command.MaxRoutes)]
	}
	news.RevisionMs = 1 // before all that the home will publish
	facts.Name = name
	return err
}
