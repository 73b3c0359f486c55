package cells

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// revoked asks the home about keys that work in a backup, and returns the positions of those that have ended since.
var revoked = method[[]backedKey, []int]{name: "revoked"}

// backedKey is a key as a backup has it. Rotated says that it was in its grace period then.
type backedKey struct {
	Route   tenancy.Route
	Rotated bool
	// ID and Tenant are set if the key also ends when another tenant has it too.
	ID     string     `msgpack:",omitempty"`
	Tenant tenancy.ID `msgpack:",omitempty"`
}

func backedKeyOf(key *tenancy.KeyRecord) backedKey {
	return backedKey{Route: tenancy.RouteOfKey(key.ID), Rotated: key.RevokedAtMs != 0}
}

func (d *directory) revoked(_ context.Context, from tenancy.CellID, keys []backedKey) ([]int, error) {
	if err := d.checkFor(from, 0); err != nil {
		return nil, err
	}
	return endedAmong(d.machine, keys)
}

// endedAmong returns the positions of the keys that a cluster knows to have ended. A key of two tenants could reach either, so it ends too.
func endedAmong(machine *fsm.StateMachine, keys []backedKey) (ended []int, err error) {
	owned := make([]fsm.TenantKey, len(keys))
	for i, key := range keys {
		owned[i] = fsm.TenantKey{ID: key.ID, Tenant: key.Tenant}
	}
	shared, err := machine.Directory().SharedKeys(owned)
	if err != nil {
		return nil, err
	}
	for i, key := range keys {
		revoked, final, err := machine.Directory().Revocation(key.Route)
		if err != nil {
			return nil, err
		}
		if shared[i] || revoked && (final || !key.Rotated) {
			ended = append(ended, i)
		}
	}
	return ended, nil
}

// endedSince returns those of a backup's keys that a cell has revoked or rotated since.
func (m *member) endedSince(ctx context.Context, keys []tenancy.KeyRecord) (ended []tenancy.KeyRecord, err error) {
	keys = slices.DeleteFunc(keys, func(key tenancy.KeyRecord) bool { return key.RevokedAtMs != 0 && key.GraceUntilMs == 0 })
	for some := range slices.Chunk(keys, routesTogether) {
		question := make([]backedKey, len(some))
		for i, key := range some {
			question[i] = backedKeyOf(&key)
			if m.level.Load() >= command.LevelIdentities {
				question[i].ID = key.ID
				question[i].Tenant = key.Tenant
			}
		}
		positions, err := revoked.call(ctx, m.links, tenancy.HomeCell, question)
		if err != nil {
			return nil, err
		}
		for _, i := range positions {
			ended = append(ended, some[i])
		}
	}
	return ended, nil
}

// repeatRevocations revokes the keys of operators and tenants that have ended since this cell's backup, or at a restored home that
// did not know this cell. A key that was rotated gets no grace period, as its successor is lost.
func (m *member) repeatRevocations(ctx context.Context) error {
	registry := m.Machine.Registry()
	ended, err := m.endedSince(ctx, slices.DeleteFunc(registry.Keys(), func(key tenancy.KeyRecord) bool {
		return registry.CheckOwned(key.Tenant) != nil
	}))
	for _, key := range ended {
		if err := m.amend(ctx, key.Tenant, &command.RevokeKey{KeyID: key.ID}); err != nil {
			return err
		}
		m.Logger.Warn("a key has ended elsewhere, or two tenants have it, so it is revoked", "key", key.ID, "tenant", key.Tenant)
	}
	m.revokeElsewhere(ctx, ended...)
	return err
}

// askFormerKey returns what the home's records say of a key.
var askFormerKey = method[string, fsm.FormerKey]{name: "former-key"}

// RevokeLostKey revokes a key of which this cell has no record, so that no import brings it back, and HiveHub's gateway cannot name it.
// The error is NOT_FOUND if the service knows of no tenant that has had the key. It runs on the leader.
func (p *Placer) RevokeLostKey(ctx context.Context, id string) (former fsm.FormerKey, err error) {
	if tenancy.CheckKeyID(id) != nil {
		return former, fsm.ErrKeyUnknown
	}
	if former, err = p.formerKey(ctx, id); err != nil {
		return former, err
	}
	if err := p.addTombstone(ctx, id); err != nil {
		return former, err
	}
	if former.Tenant.IsZero() {
		return former, apierror.New(apierror.NotFound, "There is no such key. If a file has it, no import will bring it back. If HiveHub has generated it, revoke it there")
	}
	if at := former.Reaches; at.Cell != 0 {
		if _, err := recheck.call(ctx, p.links, at.Cell, at); err != nil {
			return former, apierror.New(apierror.NotReady, "Cell %s has not confirmed the revocation, so the key may still work through HiveHub's gateway: try again", p.nameOf(at.Cell)).Because(err)
		}
	}
	return former, nil
}

// RefuseRotation returns the error for the rotation of a key of which this cell has no record. It runs on the leader.
func (p *Placer) RefuseRotation(ctx context.Context, id string) error {
	former, err := p.formerKey(ctx, id)
	if err != nil || former.Tenant.IsZero() {
		return cmp.Or(err, fsm.ErrKeyUnknown)
	}
	return apierror.New(apierror.NotFound, `The key cannot be rotated, since the data of its tenant %s no longer has it. An import may bring it back, unless you run "nexus key revoke %s"`, former.Tenant, id)
}

func (p *Placer) formerKey(ctx context.Context, id string) (fsm.FormerKey, error) {
	cells := p.cells()
	if !cells.Member() {
		return p.Machine.Directory().FormerKey(id)
	}
	found, err := locate.call(ctx, p.links, tenancy.HomeCell, []Name{{Key: id}})
	if err != nil {
		return fsm.FormerKey{}, err
	}
	at := found[0]
	if at.Cell != 0 && at.Cell != cells.Self && cells.LostAt(at.Tenant) == 0 && !isRemoved(cells, at.Cell) {
		return fsm.FormerKey{}, fsm.ErrKeyUnknown // --cell has named another cell than the key's
	}
	former, err := askFormerKey.call(ctx, p.links, tenancy.HomeCell, id)
	if apierror.CodeOf(err) == apierror.NotFound { // a home of release 0.23.0 has no records
		err = nil
	}
	former.Tenant = cmp.Or(at.Tenant, former.Tenant)
	return former, err
}

// addTombstone revokes a key of which this cluster has no record, and tells the home.
func (p *Placer) addTombstone(ctx context.Context, id string) error {
	if _, err := p.propose(ctx, &command.AddTombstone{Key: tenancy.RouteOfKey(id)}); err != nil || !p.cells().Member() {
		return err
	}
	return p.member.sendRevocations(ctx, []command.Revocation{{Key: tenancy.RouteOfKey(id), Final: true}})
}

// sentRevocations is what a cell's leader has sent to one history of the home, of the revocations that no publication has.
type sentRevocations struct {
	generation string
	operators  [sha256.Size]byte
	tombstones fsm.TombstoneCursor
}

// shareRevocations tells the home of the revocations that belong to none of this cell's tenants: operators' keys, and
// keys that the cell has deleted or passed on. The home reads its own from its store.
func (m *member) shareRevocations(ctx context.Context, n news, sent *sentRevocations) error {
	registry := m.Machine.Registry() // before the tombstones, which replace its keys
	if registry.Cells().Self == tenancy.HomeCell {
		return nil
	}
	if sent.generation != n.Generation {
		*sent = sentRevocations{}
	}
	if registry.Cells().Generation != n.Generation {
		passedOn := slices.DeleteFunc(registry.Keys(), func(key tenancy.KeyRecord) bool { return registry.CheckOwned(key.Tenant) == nil })
		if err := m.sendRevocations(ctx, revocationsOf(passedOn)); err != nil {
			return err
		}
	}
	sent.generation = n.Generation
	operators := slices.DeleteFunc(registry.KeysOf(tenancy.ID{}), func(key tenancy.KeyRecord) bool { return key.RevokedAtMs == 0 })
	if hash := hashOf(operators); hash != sent.operators {
		if err := m.sendRevocations(ctx, revocationsOf(operators)); err != nil {
			return err
		}
		sent.operators = hash
	}
	for {
		some, after, err := m.Machine.Directory().Tombstones(sent.tombstones, routesTogether)
		if err != nil || len(some) == 0 {
			return err
		}
		if err := m.sendRevocations(ctx, some); err != nil {
			return err
		}
		sent.tombstones = after
	}
}

func revocationsOf(keys []tenancy.KeyRecord) (list []command.Revocation) {
	for i := range keys {
		if keys[i].RevokedAtMs != 0 {
			list = append(list, fsm.RevocationOf(&keys[i]))
		}
	}
	return list
}

// sendRevocations sends revocations as the facts of no tenant, which the home stores.
func (m *member) sendRevocations(ctx context.Context, list []command.Revocation) error {
	for some := range slices.Chunk(list, routesTogether) {
		facts := &command.Facts{Tenants: []command.TenantFacts{{Revoked: some}}}
		request, err := pack(&command.PublishTenants{Publications: make([]command.Publication, 1), Facts: facts})
		if err == nil {
			_, err = announce.call(ctx, m.links, tenancy.HomeCell, announcement{Command: request})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
