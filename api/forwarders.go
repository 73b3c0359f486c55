package api

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/internal/keys"
	"github.com/hivellm/nexus/api/internal/restores"
	"github.com/hivellm/nexus/api/internal/tenants"
	"github.com/hivellm/nexus/tenancy"
)

// This file has only released names of what the components define (components.go). It does not grow: new code calls them directly.

// The types of package tenants.
type (
	TenantSpec   = tenants.Spec
	TenantChange = tenants.Change
	TenantUsage  = tenants.Usage
	MonthUsage   = tenants.MonthUsage
)

// The types of package keys.
type (
	KeySpec        = keys.Spec
	NewKey         = keys.Issued
	KeyRotation    = keys.Rotation
	DerivedKeySpec = keys.DerivedSpec
)

// The types of package restores.
type (
	RestorePlan         = restores.Plan
	RestoreID           = restores.ID
	RestorePiece        = restores.Piece
	RestoreSwap         = restores.Swap
	RestoreInfo         = restores.Info
	RestoreDatabaseInfo = restores.DatabaseInfo
	Import              = restores.Import
	ImportPiece         = restores.ImportPiece
	ImportState         = restores.ImportState
)

// The lifetime of a derived key, and how long a restore in place retains the databases that it replaces.
const (
	DefaultDerivedLifetime  = keys.DefaultDerivedLifetime
	MaxDerivedLifetime      = keys.MaxDerivedLifetime
	DefaultRestoreRetention = restores.DefaultRetention
	MaxRestoreRetention     = restores.MaxRetention
)

// EncodeImportPiece returns the request body for a piece.
func EncodeImportPiece(piece *ImportPiece) ([]byte, error) { return restores.EncodeImportPiece(piece) }

// DecodeImportPiece decodes a request body.
func DecodeImportPiece(encoded []byte) (*ImportPiece, error) {
	return restores.DecodeImportPiece(encoded)
}

// CreateTenant calls [tenants.Admin.Create].
func (s *Service) CreateTenant(ctx context.Context, p tenancy.Principal, spec TenantSpec) (tenancy.Account, error) {
	return s.components.Tenants.Create(ctx, p, spec)
}

// AdoptTenant calls [tenants.Admin.Adopt].
func (s *Service) AdoptTenant(ctx context.Context, p tenancy.Principal, encoded []byte) (tenancy.Account, error) {
	return s.components.Tenants.Adopt(ctx, p, encoded)
}

// PlaceTenant calls [tenants.Admin.Place].
func (s *Service) PlaceTenant(ctx context.Context, p tenancy.Principal, spec TenantSpec, label string, id tenancy.ID) (tenancy.Location, bool, error) {
	return s.components.Tenants.Place(ctx, p, spec, label, id)
}

// UpdateTenant calls [tenants.Admin.Update].
func (s *Service) UpdateTenant(ctx context.Context, p tenancy.Principal, change TenantChange) (tenancy.Account, error) {
	return s.components.Tenants.Update(ctx, p, change)
}

// DeleteTenant calls [tenants.Admin.Delete].
func (s *Service) DeleteTenant(ctx context.Context, p tenancy.Principal, id string) error {
	return s.components.Tenants.Delete(ctx, p, id)
}

// Tenants calls [tenants.Admin.List].
func (s *Service) Tenants(ctx context.Context, p tenancy.Principal) ([]tenancy.Account, error) {
	return s.components.Tenants.List(ctx, p)
}

// TenantsNamed calls [tenants.Admin.ListNamed].
func (s *Service) TenantsNamed(ctx context.Context, p tenancy.Principal, name string) ([]tenancy.Account, error) {
	return s.components.Tenants.ListNamed(ctx, p, name)
}

// Tenant calls [tenants.Admin.Get].
func (s *Service) Tenant(ctx context.Context, p tenancy.Principal, id string) (tenancy.Account, error) {
	return s.components.Tenants.Get(ctx, p, id)
}

// TenantUsage calls [tenants.Admin.Usage].
func (s *Service) TenantUsage(ctx context.Context, p tenancy.Principal, id string) (TenantUsage, error) {
	return s.components.Tenants.Usage(ctx, p, id)
}

// UsageOf calls [tenants.Admin.OwnUsage].
func (s *Service) UsageOf(ctx context.Context, p tenancy.Principal) (TenantUsage, error) {
	return s.components.Tenants.OwnUsage(ctx, p)
}

// CreateKey calls [keys.Admin.Create].
func (s *Service) CreateKey(ctx context.Context, p tenancy.Principal, spec KeySpec) (NewKey, error) {
	return s.components.Keys.Create(ctx, p, spec)
}

// AdoptKey calls [keys.Admin.Adopt].
func (s *Service) AdoptKey(ctx context.Context, p tenancy.Principal, encoded []byte) (tenancy.KeyRecord, error) {
	return s.components.Keys.Adopt(ctx, p, encoded)
}

// AddOfflineKey calls [keys.Admin.AddOffline].
func (s *Service) AddOfflineKey(ctx context.Context, record tenancy.KeyRecord) error {
	return s.components.Keys.AddOffline(ctx, record)
}

// RotateKey calls [keys.Admin.Rotate].
func (s *Service) RotateKey(ctx context.Context, p tenancy.Principal, rotation KeyRotation) (NewKey, error) {
	return s.components.Keys.Rotate(ctx, p, rotation)
}

// RevokeKey calls [keys.Admin.Revoke].
func (s *Service) RevokeKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return s.components.Keys.Revoke(ctx, p, id)
}

// ForceRevokeKey calls [keys.Admin.ForceRevoke].
func (s *Service) ForceRevokeKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return s.components.Keys.ForceRevoke(ctx, p, id)
}

// Keys calls [keys.Admin.List].
func (s *Service) Keys(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	return s.components.Keys.List(ctx, p)
}

// TenantKeys calls [keys.Admin.ListOfTenant].
func (s *Service) TenantKeys(ctx context.Context, p tenancy.Principal, id string) ([]tenancy.KeyRecord, error) {
	return s.components.Keys.ListOfTenant(ctx, p, id)
}

// OwnKeys calls [keys.Admin.ListOwn].
func (s *Service) OwnKeys(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	return s.components.Keys.ListOwn(ctx, p)
}

// DeriveKey calls [keys.Admin.Derive].
func (s *Service) DeriveKey(ctx context.Context, p tenancy.Principal, spec DerivedKeySpec, charged *admission.Charge) (NewKey, error) {
	return s.components.Keys.Derive(ctx, p, spec, charged)
}

// DerivedKeys calls [keys.Admin.ListDerived].
func (s *Service) DerivedKeys(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	return s.components.Keys.ListDerived(ctx, p)
}

// RevokeDerivedKey calls [keys.Admin.RevokeDerived].
func (s *Service) RevokeDerivedKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return s.components.Keys.RevokeDerived(ctx, p, id)
}

// ImportTenant calls [restores.Admin.Import].
func (s *Service) ImportTenant(ctx context.Context, p tenancy.Principal, in Import) (ImportState, error) {
	return s.components.Restores.Import(ctx, p, in)
}

// PrepareRestore calls [restores.Admin.Prepare].
func (s *Service) PrepareRestore(ctx context.Context, p tenancy.Principal, plan RestorePlan) (RestoreInfo, error) {
	return s.components.Restores.Prepare(ctx, p, plan)
}

// FillRestore calls [restores.Admin.Fill].
func (s *Service) FillRestore(ctx context.Context, p tenancy.Principal, piece RestorePiece) (ImportState, error) {
	return s.components.Restores.Fill(ctx, p, piece)
}

// SwapRestore calls [restores.Admin.Swap].
func (s *Service) SwapRestore(ctx context.Context, p tenancy.Principal, swap RestoreSwap) (RestoreInfo, error) {
	return s.components.Restores.Swap(ctx, p, swap)
}

// DiscardRestore calls [restores.Admin.Discard].
func (s *Service) DiscardRestore(ctx context.Context, p tenancy.Principal, id RestoreID) error {
	return s.components.Restores.Discard(ctx, p, id)
}

// Restores calls [restores.Admin.List].
func (s *Service) Restores(ctx context.Context, p tenancy.Principal, tenant string) ([]RestoreInfo, error) {
	return s.components.Restores.List(ctx, p, tenant)
}

// Cells calls [cells.Operations.List].
func (s *Service) Cells(ctx context.Context, p tenancy.Principal) (cells.Overview, error) {
	return s.components.Cells.List(ctx, p)
}

// InviteCell calls [cells.Operations.Invite].
func (s *Service) InviteCell(ctx context.Context, p tenancy.Principal, i cells.Invitation) (cells.Token, error) {
	return s.components.Cells.Invite(ctx, p, i)
}

// JoinCells calls [cells.Operations.Join].
func (s *Service) JoinCells(ctx context.Context, p tenancy.Principal, token string) (cells.Status, error) {
	return s.components.Cells.Join(ctx, p, token)
}

// ChangeCell calls [cells.Operations.Change].
func (s *Service) ChangeCell(ctx context.Context, p tenancy.Principal, change cells.Change) (cells.Status, error) {
	return s.components.Cells.Change(ctx, p, change)
}

// RemoveCell calls [cells.Operations.Remove].
func (s *Service) RemoveCell(ctx context.Context, p tenancy.Principal, r cells.Removal) error {
	return s.components.Cells.Remove(ctx, p, r)
}

// LeaveCells calls [cells.Operations.Leave].
func (s *Service) LeaveCells(ctx context.Context, p tenancy.Principal, force bool) error {
	return s.components.Cells.Leave(ctx, p, force)
}

// MoveTenant calls [cells.Operations.Move].
func (s *Service) MoveTenant(ctx context.Context, p tenancy.Principal, id, label string) (cells.Whereabouts, error) {
	return s.components.Cells.Move(ctx, p, id, label)
}

// Whereabouts calls [cells.Operations.Whereabouts].
func (s *Service) Whereabouts(ctx context.Context, p tenancy.Principal, id string) (cells.Whereabouts, error) {
	return s.components.Cells.Whereabouts(ctx, p, id)
}
