package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// KeySpec describes a new key. Tenant is "" for an operator's key.
type KeySpec struct {
	Tenant      string
	Operator    bool
	Test        bool
	Name        string
	Functions   tenancy.FunctionSet
	ExpiresAtMs int64
	// Binding confines a tenant's key.
	Binding tenancy.Binding `msgpack:"-"`
}

// Extension implements wire.Extended.
func (s *KeySpec) Extension() any { return &s.Binding }

// NewKey is a key as it is shown once, to whoever created it. Text cannot be retrieved later.
type NewKey struct {
	Record tenancy.KeyRecord
	Text   string
}

// Extension implements wire.Extended.
func (k *NewKey) Extension() any { return k.Record.Extension() }

// KeyRotation requests a new key that replaces another one. The old key keeps working for GraceMs.
type KeyRotation struct {
	ID      string
	GraceMs int64
}

// CreateKey creates a key for a tenant or an operator.
func (s *Service) CreateKey(ctx context.Context, p tenancy.Principal, spec KeySpec) (NewKey, error) {
	if err := s.machine.Features().CheckNarrowKeys(); err != nil && !spec.Binding.IsZero() { // an older leader would not see the binding
		return NewKey{}, s.Explain(err)
	}
	return s.operations.createKey.Do(ctx, p, spec)
}

// RevokeKey revokes a key. It stops working on each node as soon as the node applies the change.
func (s *Service) RevokeKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return s.operations.revokeKey.Do(ctx, p, id)
}

// RotateKey creates a key with the rights of an old one, which keeps working for a grace period.
func (s *Service) RotateKey(ctx context.Context, p tenancy.Principal, rotation KeyRotation) (NewKey, error) {
	return s.operations.rotateKey.Do(ctx, p, rotation)
}

// Keys lists the records of all keys by id, as a strong read sees them. They contain no secrets.
func (s *Service) Keys(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionKeyRead)
	if err != nil {
		return nil, err
	}
	return registry.Keys(), nil
}

// TenantKeys is like Keys, for one tenant. Its cost does not depend on the number of tenants.
func (s *Service) TenantKeys(ctx context.Context, p tenancy.Principal, id string) ([]tenancy.KeyRecord, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionKeyRead)
	if err != nil {
		return nil, err
	}
	account, err := admission.FindTenant(registry, id)
	if err != nil {
		return nil, err
	}
	return registry.KeysOf(account.ID), nil
}

// OwnKeys lists the keys of the principal's tenant. It needs the function of the audit log, whose records name them.
func (s *Service) OwnKeys(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionAuditRead)
	if err != nil {
		return nil, err
	}
	return registry.KeysOf(p.Tenant()), nil
}

func (s *Service) createKey(ctx context.Context, _ tenancy.Principal, spec KeySpec) (NewKey, uint64, error) {
	record := tenancy.KeyRecord{
		Name: spec.Name, Role: tenancy.RoleOperator, Kind: tenancy.KeyOperator,
		AllowedFunctions: spec.Functions, ExpiresAtMs: spec.ExpiresAtMs, AuthVersion: 1, Narrowing: tenancy.Narrowing{Binding: spec.Binding},
	}
	if !spec.Operator {
		account, err := admission.FindTenant(s.machine.Registry(), spec.Tenant)
		if err != nil {
			return NewKey{}, 0, err
		}
		record.Role, record.Kind, record.Tenant = tenancy.RoleTenant, tenancy.KeyLive, account.ID
		if spec.Test {
			record.Kind = tenancy.KeyTest
		}
	}
	return s.proposeKey(ctx, record, nil)
}

func (s *Service) revokeKey(ctx context.Context, _ tenancy.Principal, id string) (tenancy.KeyRecord, uint64, error) {
	if _, known := s.machine.Registry().Key(id); !known { // only ids of existing keys go into the log, never arbitrary input
		return tenancy.KeyRecord{}, 0, fsm.ErrKeyUnknown
	}
	return s.endKey(ctx, id, nil, func(h fsm.Header) fsm.Command { return &fsm.RevokeKey{Header: h, KeyID: id} })
}

// endKey proposes a command that revokes or rotates a key, if id names one. The end of an operator's key reaches all cells.
func (s *Service) endKey(ctx context.Context, id string, successor *tenancy.KeyRecord, command func(fsm.Header) fsm.Command) (made tenancy.KeyRecord, index uint64, err error) {
	propose := func() (err error) {
		made, index, err = operation.Made[tenancy.KeyRecord](s.leader.Command(ctx, command))
		return err
	}
	if key, known := s.machine.Registry().Key(id); known && key.Tenant.IsZero() {
		err = s.cells.Admin.EndOperatorKey(ctx, id, successor, propose)
	} else {
		err = propose()
	}
	return made, index, err
}

func (s *Service) rotateKey(ctx context.Context, _ tenancy.Principal, rotation KeyRotation) (NewKey, uint64, error) {
	old, ok := s.machine.Registry().Key(rotation.ID)
	if !ok {
		return NewKey{}, 0, fsm.ErrKeyUnknown
	}
	if !old.Live(s.node.NowMs()) {
		return NewKey{}, 0, refusal.New(refusal.Conflict, "Key %s is revoked or expired: create a new key instead", rotation.ID)
	}
	record := *old
	record.RevokedAtMs, record.GraceUntilMs, record.AuthVersion = 0, 0, 1
	return s.proposeKey(ctx, record, &fsm.Rotation{KeyID: rotation.ID, GraceMs: rotation.GraceMs})
}

// proposeKey gives a record its id and secret and proposes it. With a rotation, the same command ends the old key.
func (s *Service) proposeKey(ctx context.Context, record tenancy.KeyRecord, rotation *fsm.Rotation) (NewKey, uint64, error) {
	key, err := record.Generate(rand.Reader)
	if err != nil {
		return NewKey{}, 0, fmt.Errorf("generate a key: %w", err)
	}
	if err := record.Check(); err != nil {
		return NewKey{}, 0, refusal.New(refusal.BadRequest, "%s", err)
	}
	record.CreatedAtMs = s.node.NowMs()
	kept, index, err := s.endKey(ctx, cmp.Or(rotation, &fsm.Rotation{}).KeyID, &record, func(h fsm.Header) fsm.Command {
		return &fsm.CreateKey{Header: h, Record: record, Rotation: rotation}
	})
	return NewKey{Record: kept, Text: key.Reveal()}, index, err
}
