package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// revoked asks the home about keys that work in a backup, and returns the positions of those that have ended since.
var revoked = method[[]backedKey, []int]{name: "revoked", remembers: true}

// backedKey is a key as a backup has it. Rotated says that it was in its grace period then.
type backedKey struct {
	Route   tenancy.Route
	Rotated bool
}

func (d *directory) revoked(_ context.Context, from tenancy.CellID, keys []backedKey) (ended []int, err error) {
	if err := d.checkFor(from, 0); err != nil {
		return nil, err
	}
	for i, key := range keys {
		revoked, final, err := d.machine.Directory().Revocation(key.Route)
		if err != nil {
			return nil, err
		} else if revoked && (final || !key.Rotated) {
			ended = append(ended, i)
		}
	}
	return ended, nil
}

// endedSince returns those of a backup's keys that a cell has revoked or rotated since. A home of an earlier release knows of none.
func (m *member) endedSince(ctx context.Context, keys []tenancy.KeyRecord) (ended []tenancy.KeyRecord, err error) {
	keys = slices.DeleteFunc(keys, func(key tenancy.KeyRecord) bool { return key.RevokedAtMs != 0 && key.GraceUntilMs == 0 })
	for some := range slices.Chunk(keys, routesTogether) {
		question := make([]backedKey, len(some))
		for i, key := range some {
			question[i] = backedKey{tenancy.RouteOfKey(key.ID), key.RevokedAtMs != 0}
		}
		positions, err := revoked.call(ctx, m.links, tenancy.HomeCell, question)
		if isUnknownCall(err) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		for _, i := range positions {
			ended = append(ended, some[i])
		}
	}
	return ended, nil
}

// repeatRevocations revokes the keys of restored tenants that have ended since the backup. A key that was rotated gets no grace
// period, as its successor is lost.
func (m *member) repeatRevocations(ctx context.Context) error {
	registry := m.Machine.Registry()
	ended, err := m.endedSince(ctx, slices.DeleteFunc(registry.Keys(), func(key tenancy.KeyRecord) bool {
		return key.Tenant.IsZero() || registry.CheckOwned(key.Tenant) != nil
	}))
	for _, key := range ended {
		if err := m.amend(ctx, key.Tenant, &fsm.RevokeKey{KeyID: key.ID}); err != nil {
			return err
		}
	}
	return err
}

// EndedSince reports whether any cell has revoked or rotated a key since the backup that has its record. It runs on the leader.
// Errors are *refusal.Error.
func (p *Placer) EndedSince(ctx context.Context, key tenancy.KeyRecord) (bool, error) {
	if !p.cells().Member() {
		return false, nil
	}
	ended, err := p.member.endedSince(ctx, []tenancy.KeyRecord{key})
	return len(ended) > 0, err
}
