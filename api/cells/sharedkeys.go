package cells

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// In old data, tenants of two cells may have one key, and neither cell knows of the other's record. So a cell that revokes a
// tenant's key tells all the others. One that misses the call learns of the revocation from the home, when it next compares its
// tenants with the directory: in a new term, or once it reaches the home again.

// revokeShared revokes the key with an id, if a tenant of the called cell has it.
var revokeShared = method[string, struct{}]{name: "revokeShared"}

// cellsTogether bounds the calls of one revocation that are in progress.
const cellsTogether = 32

func (m *member) serveRevokeShared(ctx context.Context, _ tenancy.CellID, id string) (none struct{}, err error) {
	registry := m.Machine.Registry()
	key, known := registry.Key(id)
	if !known || key.Tenant.IsZero() || key.RevokedAtMs != 0 && key.GraceUntilMs == 0 || registry.CheckOwned(key.Tenant) != nil {
		return none, nil
	}
	m.Logger.Warn("another cell has revoked a key that a tenant of this cell has too", "key", id, "tenant", key.Tenant)
	return none, m.amend(ctx, key.Tenant, &command.RevokeKey{KeyID: id})
}

// RevokeElsewhere tells the other cells of a tenant's key that this one has revoked. It waits for them for at most publishPatience.
func (p *Placer) RevokeElsewhere(ctx context.Context, id string) {
	if key, known := p.Machine.Registry().Key(id); known && key.RevokedAtMs != 0 && key.GraceUntilMs == 0 { // the record of a temporary key is gone
		p.member.revokeElsewhere(ctx, *key)
	}
}

func (m *member) revokeElsewhere(ctx context.Context, keys ...tenancy.KeyRecord) {
	ctx, cancel := context.WithTimeout(ctx, publishPatience)
	defer cancel()
	var calls errgroup.Group
	calls.SetLimit(cellsTogether)
	for _, cell := range m.cells().All() {
		if cell.ID == m.cells().Self || cell.State == tenancy.CellRemoved {
			continue
		}
		calls.Go(func() error {
			for _, key := range keys {
				if _, err := revokeShared.call(ctx, m.links, cell.ID, key.ID); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := calls.Wait(); err != nil {
		m.Logger.Debug("a cell was not told of a revoked key", "error", err)
	}
}
