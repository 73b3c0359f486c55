package keys

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// ForceRevoke is Revoke, also for the last key that can create others.
func (a *Admin) ForceRevoke(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return a.forceRevoke.Do(ctx, p, id)
}

// revokeSpareKey revokes a key unless that would lock the operators out.
func (a *Admin) revokeSpareKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, uint64, error) {
	if key, known := a.config.Machine.Registry().Key(id); known && a.createsKeys(key) {
		a.operatorKeys.Lock()
		defer a.operatorKeys.Unlock()
		others := a.config.Cells.HomeKeys(ctx, id) // a cell's own key does not work at the home
		if others == nil {
			others = a.config.Machine.Registry().KeysOf(tenancy.ID{})
		}
		if !slices.ContainsFunc(others, func(other tenancy.KeyRecord) bool {
			own, known := a.config.Machine.Registry().Key(other.ID)
			return known && other.ID != id && a.createsKeys(own)
		}) {
			return tenancy.KeyRecord{}, 0, apierror.New(apierror.Conflict,
				"Key %s is the last operator key that can create keys: rotate it, create another one first, or revoke it with --force (?force=true)", id)
		}
	}
	return a.revokeKey(ctx, p, id)
}

// createsKeys reports whether a key can make any other, and is not about to end by a rotation.
func (a *Admin) createsKeys(key *tenancy.KeyRecord) bool {
	return key.RevokedAtMs == 0 && key.Live(a.config.Node.NowMs()) && key.AllowedFunctions.Allows(key.Role, tenancy.PermissionKeyWrite)
}

// AddOffline adds a key that was put into this node's data directory (R32). No node asks another to create a key without a
// credential, so this node takes over the leadership first. After an error the call may be repeated.
func (a *Admin) AddOffline(ctx context.Context, record tenancy.KeyRecord) error {
	if err := a.config.Audited(tenancy.PermissionKeyWrite); err != nil {
		return err
	}
	if _, known := a.config.Machine.Registry().Key(record.ID); !known {
		if a.config.Leader.Term() == 0 {
			if err := a.config.Node.TransferLeadership(ctx, a.config.Node.Self().ID); err != nil {
				return err
			}
		}
		if _, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command { return &command.CreateKey{Header: h, Record: record} }); err != nil {
			return err
		}
	}
	a.config.Record(audit.Record{Function: "key.create_offline", Outcome: audit.OK, Object: record.ID, Rows: -1})
	return nil
}
