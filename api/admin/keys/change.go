package keys

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Spec describes a new key. Tenant is "" for an operator's key.
type Spec struct {
	Tenant      string
	Operator    bool
	Test        bool
	Name        string
	Permissions tenancy.PermissionSet `msgpack:"Functions"`
	ExpiresAtMs int64
	// Binding confines a tenant's key.
	Binding tenancy.Binding `msgpack:"-"`
	// HubPermissions is nil unless HiveHub is to generate the key. They then replace Permissions.
	HubPermissions []hivehub.Permission `msgpack:"-"`
}

// Extension implements peer.Extended.
func (s *Spec) Extension() any { return &s.Binding }

// Issued is a key as it is shown once, to whoever created it. Text cannot be retrieved later.
type Issued struct {
	Record tenancy.KeyRecord
	Text   string
}

// Extension implements peer.Extended.
func (k *Issued) Extension() any { return k.Record.Extension() }

// Rotation requests a new key that replaces another one. The old key keeps working for GraceMs.
type Rotation struct {
	ID      string
	GraceMs int64
}

// Create creates a key for a tenant or an operator.
func (a *Admin) Create(ctx context.Context, p tenancy.Principal, spec Spec) (Issued, error) {
	if spec.HubPermissions != nil {
		return a.createAtHub(ctx, p, spec)
	}
	return a.create.Do(ctx, p, spec)
}

// Revoke revokes a key. It stops working on each node as soon as the node applies the change.
func (a *Admin) Revoke(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return a.revoke.Do(ctx, p, id)
}

// Rotate creates a key with the rights of an old one, which keeps working for a grace period.
func (a *Admin) Rotate(ctx context.Context, p tenancy.Principal, rotation Rotation) (Issued, error) {
	return a.rotate.Do(ctx, p, rotation)
}

func (a *Admin) createKey(ctx context.Context, _ tenancy.Principal, spec Spec) (Issued, uint64, error) {
	record := tenancy.KeyRecord{
		Name: spec.Name, Role: tenancy.RoleOperator, Kind: tenancy.KeyOperator,
		AllowedFunctions: spec.Permissions, ExpiresAtMs: spec.ExpiresAtMs, AuthVersion: 1, Narrowing: tenancy.Narrowing{Binding: spec.Binding},
	}
	if !spec.Operator {
		account, err := admission.FindTenant(a.config.Machine, spec.Tenant)
		if err != nil {
			return Issued{}, 0, err
		}
		record.Role = tenancy.RoleTenant
		record.Kind = tenancy.KeyLive
		record.Tenant = account.ID
		if spec.Test {
			record.Kind = tenancy.KeyTest
		}
	}
	return a.proposeKey(ctx, record, nil)
}

func (a *Admin) revokeKey(ctx context.Context, _ tenancy.Principal, id string) (tenancy.KeyRecord, uint64, error) {
	if !a.hasKey(id) { // only the hash of such an id goes into the log, never arbitrary input
		lost, err := a.config.Placer.RevokeLostKey(ctx, id)
		if lost.HubID != "" && a.config.Control != nil && a.config.Control.Polls() {
			a.config.Control.RevokeKey(lost.HubID)
		}
		if err != nil {
			return tenancy.KeyRecord{}, 0, err
		}
		if !a.hasKey(id) { // otherwise it has been imported meanwhile
			return tenancy.KeyRecord{ID: id, Tenant: lost.Tenant, Role: tenancy.RoleTenant, RevokedAtMs: a.config.Node.NowMs()}, a.config.Machine.Applied(), nil
		}
	}
	return a.endKey(ctx, id, nil, func(h command.Header) command.Command { return &command.RevokeKey{Header: h, KeyID: id} })
}

// hasKey reports whether this cluster has a key's record. That in the departed copy of a lost tenant does not count.
func (a *Admin) hasKey(id string) bool {
	registry := a.config.Machine.Registry()
	key, known := registry.Key(id)
	if !known || key.Tenant.IsZero() || registry.CheckOwned(key.Tenant) == nil {
		return known
	}
	_, lost, _ := a.config.Machine.Directory().Lost(key.Tenant) // after an error, the revocation fails as during a move
	return !lost
}

// endKey proposes a command that revokes or rotates a key, if id names one. The end of a key reaches all cells.
func (a *Admin) endKey(ctx context.Context, id string, successor *tenancy.KeyRecord, command func(command.Header) command.Command) (made tenancy.KeyRecord, index uint64, err error) {
	propose := func() (err error) {
		made, index, err = operation.Made[tenancy.KeyRecord](a.config.Leader.Command(ctx, command))
		return err
	}
	if key, known := a.config.Machine.Registry().Key(id); known && key.Tenant.IsZero() {
		err = a.config.Cells.EndOperatorKey(ctx, id, successor, propose)
	} else if err = propose(); err == nil {
		a.config.Placer.RevokeElsewhere(ctx, id)
		a.tellHub(id)
	}
	return made, index, err
}

func (a *Admin) rotateKey(ctx context.Context, p tenancy.Principal, rotation Rotation) (Issued, uint64, error) {
	old, ok := a.config.Machine.Registry().Key(rotation.ID)
	if !ok {
		return Issued{}, 0, a.config.Placer.RefuseRotation(ctx, rotation.ID)
	}
	nowMs := a.config.Node.NowMs()
	if !old.Live(nowMs) {
		return Issued{}, 0, apierror.New(apierror.Conflict, "Key %s is revoked or expired: create a new key instead", rotation.ID)
	}
	if rotation.GraceMs > 0 && rotation.GraceMs < old.GraceUntilMs-nowMs {
		return Issued{}, 0, apierror.New(apierror.Conflict, "Key %s has a longer grace period from an earlier rotation, which cannot be shortened: "+
			"rotate it without a grace period, or revoke it", rotation.ID)
	}
	issued, index, err := a.replaceKey(ctx, *old, &command.Rotation{KeyID: rotation.ID, GraceMs: rotation.GraceMs})
	// The command leaves the grace period of an earlier rotation as it is.
	if old, ok = a.config.Machine.Registry().Key(rotation.ID); err == nil && ok && rotation.GraceMs == 0 && old.GraceUntilMs != 0 {
		_, index, err = a.revokeKey(ctx, p, rotation.ID)
	}
	return issued, index, err
}

// replaceKey issues a key with the rights of a record.
func (a *Admin) replaceKey(ctx context.Context, record tenancy.KeyRecord, ending *command.Rotation) (Issued, uint64, error) {
	record.RevokedAtMs = 0
	record.GraceUntilMs = 0
	record.AuthVersion = 1
	if record.Narrowing.HubID != "" {
		return a.rotateHubKey(ctx, record, ending)
	}
	return a.proposeKey(ctx, record, ending)
}

// proposeKey gives a record its id and secret and proposes it. With a rotation, the same command ends the old key.
func (a *Admin) proposeKey(ctx context.Context, record tenancy.KeyRecord, rotation *command.Rotation) (Issued, uint64, error) {
	key, err := record.Generate(rand.Reader)
	if err != nil {
		return Issued{}, 0, fmt.Errorf("generate a key: %w", err)
	}
	return a.storeKey(ctx, record, key, rotation)
}

// storeKey proposes the record of a new key whose text is key.
func (a *Admin) storeKey(ctx context.Context, record tenancy.KeyRecord, key tenancy.KeyText, rotation *command.Rotation) (Issued, uint64, error) {
	if err := record.Check(); err != nil {
		return Issued{}, 0, apierror.New(apierror.BadRequest, "%s", err)
	}
	record.CreatedAtMs = a.config.Node.NowMs()
	kept, index, err := a.endKey(ctx, cmp.Or(rotation, &command.Rotation{}).KeyID, &record, func(h command.Header) command.Command {
		return &command.CreateKey{Header: h, Record: record, Rotation: rotation}
	})
	return Issued{Record: kept, Text: key.Reveal()}, index, err
}
