package api

import (
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// ForceRevokeKey is RevokeKey, also for the last key that can create others.
func (s *Service) ForceRevokeKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	record, err := s.RevokeKey(ctx, p, id) // a leader of the previous release knows only this, and does not refuse
	if refused := (*refusal.Error)(nil); errors.As(err, &refused) && refused.Code == refusal.Conflict {
		return s.operations.forceRevokeKey.Do(ctx, p, id)
	}
	return record, err
}

// revokeSpareKey revokes a key unless that would lock the operators out.
func (s *Service) revokeSpareKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, uint64, error) {
	if key, known := s.machine.Registry().Key(id); known && s.createsKeys(key) {
		s.operatorKeys.Lock()
		defer s.operatorKeys.Unlock()
		others := s.cells.Admin.HomeKeys(ctx, id) // a cell's own key does not work at the home
		if others == nil {
			others = s.machine.Registry().KeysOf(tenancy.ID{})
		}
		if !slices.ContainsFunc(others, func(other tenancy.KeyRecord) bool {
			own, known := s.machine.Registry().Key(other.ID)
			return known && other.ID != id && s.createsKeys(own)
		}) {
			return tenancy.KeyRecord{}, 0, refusal.New(refusal.Conflict,
				"Key %s is the last operator key that can create keys: rotate it, create another one first, or revoke it with --force (?force=true)", id)
		}
	}
	return s.revokeKey(ctx, p, id)
}

// createsKeys reports whether a key can make any other, and is not about to end by a rotation.
func (s *Service) createsKeys(key *tenancy.KeyRecord) bool {
	return key.RevokedAtMs == 0 && key.Live(s.node.NowMs()) && key.AllowedFunctions.Allows(key.Role, tenancy.FunctionKeyWrite)
}

// AddOfflineKey adds a key that was put into this node's data directory (R32). No node asks another to create a key on its
// word, so this one takes over the leadership first. After an error it may be called again.
func (s *Service) AddOfflineKey(ctx context.Context, record tenancy.KeyRecord) error {
	if err := s.Audited(tenancy.FunctionKeyWrite); err != nil {
		return err
	}
	if _, known := s.machine.Registry().Key(record.ID); !known {
		if s.leader.Term() == 0 {
			if err := s.node.TransferLeadership(ctx, s.node.Self().ID); err != nil {
				return err
			}
		}
		if _, err := s.leader.Command(ctx, func(h fsm.Header) fsm.Command { return &fsm.CreateKey{Header: h, Record: record} }); err != nil {
			return err
		}
	}
	s.recordEvent(audit.Record{Function: "key.create_offline", Outcome: audit.OK, Object: record.ID, Rows: -1})
	return nil
}
