package cells

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HiveHub does not know that an operator has revoked one of its keys, and offers the key again to a cell that lacks its record: after a
// restore, or for a user's new tenant. Apply checks a new key against what its own cluster remembers. Any other cell asks the home first.

// ScreenKeys marks the new keys of a change that any cell has revoked. If the home cannot be asked, it takes out those that another cell or
// history may have had, keeps the change from advancing the feed, and returns an error: the rest can still be applied. It runs on the leader.
func (p *Placer) ScreenKeys(ctx context.Context, change *hivehub.Change) error {
	registry := p.Machine.Registry()
	if registry.Cells().Self <= tenancy.HomeCell {
		return nil
	}
	isNew := func(row *hivehub.KeyRow) bool {
		_, known := registry.Key(row.KeyID)
		return !known && row.RevokedAtMs == 0
	}
	var keys []tenancy.KeyRecord
	for i := range change.Keys {
		if isNew(&change.Keys[i]) {
			keys = append(keys, tenancy.KeyRecord{ID: change.Keys[i].KeyID})
		}
	}
	ended := []tenancy.KeyRecord(nil)
	err := errHomeAway
	if !p.member.away.Load() {
		ended, err = p.member.endedSince(ctx, keys)
	}
	rows := slices.Clone(change.Keys)
	for _, key := range ended {
		rows[slices.IndexFunc(rows, func(row hivehub.KeyRow) bool { return row.KeyID == key.ID })].RevokedAtMs = p.Node.NowMs()
	}
	if err != nil {
		rows = slices.DeleteFunc(rows, func(row hivehub.KeyRow) bool { return isNew(&row) && p.mayHaveBeenElsewhere(registry, &row) })
	}
	withheld := len(change.Keys) - len(rows)
	change.Keys = rows
	if withheld == 0 {
		return nil
	}
	change.KeysMove = nil
	change.PulledAt = time.Time{}
	return fmt.Errorf("ask the home whether %d keys were revoked: %w", withheld, err)
}

var errHomeAway = errors.New("it does not answer")

// mayHaveBeenElsewhere reports whether a key is older than its tenant, or than this cell's last restore.
func (p *Placer) mayHaveBeenElsewhere(registry *fsm.Registry, row *hivehub.KeyRow) bool {
	account, exists := registry.Account(registry.TenantOfUser(row.UserID))
	return !exists || registry.Cells().LostAt(account.ID) != 0 || row.CreatedAtMs < max(account.CreatedAtMs, int64(p.Machine.History().FirstEpoch))
}
