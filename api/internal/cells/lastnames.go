package cells

import (
	"context"
	"maps"
	"slices"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant that has moved to the home after the home's backup is lost with it, and so are its renames. Its former cell still has the
// name with which it left. The restored home takes that name instead of the backup's. If two of the home's tenants then have one
// name, only the lost entries could tell which had it last. So neither keeps it, and the operator decides.

// lastNameRevision is the revision of such a tenant's record: before all that the home will publish.
const lastNameRevision = 1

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
func (d *directory) takeLastName(news *command.Publication, facts *command.TenantFacts, before *fsm.Placement, name string) error {
	if name == "" || news.Epoch <= max(before.Epoch, d.machine.Registry().Location(news.Tenant).Epoch) {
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
	news.RevisionMs = lastNameRevision
	facts.Name = name
	return err
}

// yieldLastNames withdraws each last name that another tenant of the same command has now. Apply would give the route to whichever
// comes first. Between commands, freeName decides.
func yieldLastNames(lastNames []string, c *command.PublishTenants) {
	lastNames = lastNames[:min(len(lastNames), len(c.Publications))]
	current := map[string]bool{}
	for i, lastName := range lastNames {
		name := c.Facts.Tenants[i].Name
		if lastName == "" && slices.Contains(c.Publications[i].Routes, tenancy.RouteOfName(name)) {
			current[name] = true
		}
	}
	for i, name := range lastNames {
		news := &c.Publications[i]
		at := slices.Index(news.Routes, tenancy.RouteOfName(name))
		if name != "" && current[name] && at >= 0 {
			news.Routes[at] = tenancy.RouteOfName(fsm.Unnamed(news.Tenant, name))
		}
	}
}

// withdrawContested takes each last name of an announcement from all of the home's tenants, if several have it. The facts keep a
// withdrawn name, so the result does not depend on the order in which cells publish.
func (d *directory) withdrawContested(ctx context.Context, a *announcement, c *command.PublishTenants) error {
	claimants := map[string][]tenancy.ID{}
	for i, name := range a.LastNames[:min(len(a.LastNames), len(c.Publications))] {
		p, err := d.machine.Directory().Placement(c.Publications[i].Tenant)
		if err != nil {
			return err
		}
		if name != "" && p.RevisionMs == lastNameRevision && slices.Contains(p.Routes, tenancy.RouteOfName(name)) {
			claimants[name] = nil
		}
	}
	if err := d.findClaimants(claimants); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(claimants)) {
		createdSince := func(id tenancy.ID) bool { return id.Number() >= d.machine.History().FirstTenant }
		rivals := slices.DeleteFunc(claimants[name], createdSince)
		if len(rivals) < 2 {
			continue
		}
		for _, id := range rivals {
			if err := d.displace(ctx, id, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// findClaimants lists the home's tenants that have each name of the map, or have had to give it up.
func (d *directory) findClaimants(byName map[string][]tenancy.ID) error {
	if len(byName) == 0 {
		return nil
	}
	registry := d.machine.Registry()
	for name := range byName {
		own, named := registry.AccountNamed(name)
		if !named || registry.CheckOwned(own.ID) != nil {
			continue
		}
		p, err := d.machine.Directory().Placement(own.ID)
		if err != nil {
			return err
		}
		if p.Epoch == 0 { // a first tenant, which has no record
			byName[name] = append(byName[name], own.ID)
		}
	}
	var atHome []tenancy.ID
	err := d.machine.Directory().Scan(0, func(p *fsm.Placement) bool {
		if p.Cell == tenancy.HomeCell {
			atHome = append(atHome, p.Tenant)
		}
		return true
	})
	for i := 0; i < len(atHome) && err == nil; i++ {
		var facts fsm.PlacementFacts
		facts, err = d.machine.Directory().Facts(atHome[i])
		if others, wanted := byName[facts.Name]; wanted {
			byName[facts.Name] = append(others, atHome[i])
		}
	}
	return err
}
