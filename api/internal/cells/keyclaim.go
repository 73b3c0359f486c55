package cells

import (
	"cmp"
	"context"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A key that is created is random. One that is imported may belong to another tenant, so it is taken at the directory, like a name
// (docs/specs/cells.md#keys-of-copies).

// claimKey gives a key's route to a tenant, and reports whether the tenant may have the key.
var claimKey = method[KeyClaim, bool]{name: "claimKey"}

// KeyClaim asks for an imported key.
type KeyClaim struct {
	Tenant tenancy.ID
	Key    string
	// Returning accepts the key of a tenant that the service no longer has.
	Returning bool
	// Own refuses the key of any deleted tenant, also if that one had imported it.
	Own bool
	// From is the id of a tenant that was lost in a restore or with a removed cell, and comes back as this one. A successor of it that was lost in
	// turn may have the key. An equal Name, which TakeKey sets, counts too.
	From, Name string
}

// retired reports whether the key belonged to a deleted tenant, and must not work again.
func (c KeyClaim) retired(machine *fsm.Machine) (bool, error) {
	origin, known, err := machine.Directory().KeyOrigin(tenancy.RouteOfKey(c.Key))
	from, _ := tenancy.ParseID(c.From) // zero for none
	returned := c.Returning || !from.IsZero() && from.Number() >= origin.RetiredBelow
	return !returned && (origin.IssuedHere || known && c.Own), err
}

// ErrKeyTaken says that another tenant of the service has a key, or has had it.
var ErrKeyTaken = refusal.New(refusal.AlreadyExists, "The key is that of another tenant of this service: create a new one")

// TakeKey runs add, which gives one of this cell's tenants an imported key, unless it returns ErrKeyTaken. It runs on the leader.
func (p *Placer) TakeKey(ctx context.Context, c KeyClaim, add func() error) error {
	registry := p.Machine.Registry()
	held, known := registry.Key(c.Key)
	account, exists := registry.Account(c.Tenant)
	if exists {
		c.Name = account.Name
	}
	switch {
	case exists && known && held.Tenant != c.Tenant:
		return ErrKeyTaken
	case !exists, known: // Apply decides
		return add()
	case !registry.Cells().Member():
		if retired, err := c.retired(p.Machine); err != nil {
			return err
		} else if retired {
			return ErrKeyTaken
		}
		return add()
	case registry.Location(c.Tenant).Epoch == 0 && registry.Cells().Self == tenancy.HomeCell:
		return p.directory.takeKeyFirst(ctx, c, add)
	}
	granted, err := claimKey.call(ctx, p.links, tenancy.HomeCell, c)
	if err != nil {
		return err
	} else if !granted {
		return ErrKeyTaken
	}
	return add()
}

// takeKeyFirst is TakeKey for one of the home's first tenants, which have no routes.
func (d *directory) takeKeyFirst(ctx context.Context, c KeyClaim, add func() error) error {
	if err := d.naming.Acquire(ctx, allNames); err != nil {
		return err
	}
	defer d.naming.Release(allNames)
	if free, err := d.mayHaveKey(c); err != nil {
		return err
	} else if !free {
		return ErrKeyTaken
	}
	return add()
}

func (d *directory) claimKey(ctx context.Context, _ tenancy.CellID, c KeyClaim) (bool, error) {
	release, err := d.shareNames(ctx)
	if err != nil {
		return false, err
	}
	defer release()
	if free, err := d.mayHaveKey(c); err != nil || !free {
		return false, err
	}
	// Of two claims, Apply gives the route to the first. The alias lasts until the tenant's cell publishes the key.
	if _, err := d.propose(ctx, &command.PublishTenants{Aliases: []command.Alias{{Route: tenancy.RouteOfKey(c.Key), Tenant: c.Tenant}}}); err != nil {
		return false, err
	}
	return d.mayHaveKey(c)
}

// mayHaveKey reports whether no other tenant has a key, or has had it. A lost tenant keeps its routes.
func (d *directory) mayHaveKey(c KeyClaim) (bool, error) {
	cells, err := d.check(1)
	if err != nil {
		return false, err
	}
	if own, known := d.machine.Registry().Key(c.Key); known && own.Tenant != c.Tenant {
		return false, nil
	}
	route, directory := tenancy.RouteOfKey(c.Key), d.machine.Directory()
	holder, err := directory.Tenant(route)
	if err != nil || holder == c.Tenant {
		return true, err
	}
	if !holder.IsZero() {
		p, badPlacement := directory.Placement(holder)
		origin, known, err := directory.KeyOrigin(route)
		asItself := c.From != "" || slices.Contains(p.Routes, tenancy.RouteOfName(c.Name))
		return isRemoved(cells, p.Cell) && (asItself || c.Returning || known && !origin.IssuedHere && !c.Own), cmp.Or(badPlacement, err)
	}
	retired, err := c.retired(d.machine)
	return !retired, err
}
