package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// CreateTenant creates a tenant with its default database. The log assigns its number. The result is a
// *tenancy.Account.
type CreateTenant struct {
	Header
	Name, UserID, Plan string
	// Explicit has only the limits that were requested; Limits is complete, with the plan's values for the rest.
	Explicit, Limits tenancy.Limits
	Settings         tenancy.Settings
}

func (c *CreateTenant) kind() kind {
	return kindWithSettings(c.Settings, kindCreateTenant, kindCreateWithSettings)
}

func (c *CreateTenant) fields(f *fields.Codec) {
	fields.Text(f, &c.Name, MaxTextBytes)
	fields.Text(f, &c.UserID, MaxTextBytes)
	fields.Text(f, &c.Plan, MaxTextBytes)
	fields.Value(f, &c.Explicit)
	fields.Value(f, &c.Limits)
	settingsField(f, &c.Settings)
}

// AdoptTenant creates an active tenant without a hub user from the account in a backup. It keeps the account's number unless
// the cluster has used that. The result is a *tenancy.Account.
type AdoptTenant struct {
	Header
	Account tenancy.Account
}

func (*AdoptTenant) kind() kind { return kindAdoptTenant }

func (c *AdoptTenant) fields(f *fields.Codec) {
	fields.Encoded(f, &c.Account, maxRecordBytes, tenancy.EncodeAccount, tenancy.DecodeAccount)
}

// UpdateTenant replaces the account with the same id. Its limit version may not go back. It cannot change the number,
// user id, time of creation or deletion. The result is a *tenancy.Account. Concurrent updates overwrite each other,
// unlike those with ChangeTenant.
type UpdateTenant struct {
	Header
	Account tenancy.Account
}

func (*UpdateTenant) kind() kind { return kindUpdateTenant }

func (c *UpdateTenant) fields(f *fields.Codec) {
	fields.Encoded(f, &c.Account, maxRecordBytes, tenancy.EncodeAccount, tenancy.DecodeAccount)
}

// ChangeTenant changes the given fields of a tenant's account and leaves the others as they are when it is applied. The
// result is a *tenancy.Account.
type ChangeTenant struct {
	Header
	Tenant tenancy.ID
	Name   *string
	Status *tenancy.AccountStatus
	// Plan replaces the tenant's plan.
	Plan *PlanLimits
	// Limits are merged into the explicit ones. Absent limits stay unchanged.
	Limits *tenancy.Limits
	// Reset hands explicit limits back to the plan, after the other changes.
	Reset    *LimitReset
	Settings tenancy.Settings
}

// LimitReset names limits, and the plan that the tenant is expected to have.
type LimitReset struct {
	Names []string
	Plan  PlanLimits
}

// maxLimitNames is more than there are limits.
const maxLimitNames = 64

// Apply returns the account after the change.
func (c *ChangeTenant) Apply(account tenancy.Account) tenancy.Account {
	if c.Name != nil {
		account.Name = *c.Name
	}
	account = c.Settings.Apply(account)
	if c.Status != nil {
		account.Status = *c.Status
	}
	if c.Limits != nil {
		account.Explicit, account.Limits = c.Limits.Over(account.Explicit), c.Limits.Over(account.Limits)
	}
	if c.Plan != nil {
		account.Plan, account.Limits = c.Plan.Name, account.Explicit.Over(c.Plan.Limits)
	}
	if c.Reset != nil {
		if explicit, err := account.Explicit.Without(c.Reset.Names); err == nil { // the proposer has checked the names
			account.Explicit, account.Limits = explicit, explicit.Over(c.Reset.Plan.Limits)
		}
	}
	if c.Limits != nil || c.Plan != nil || c.Reset != nil {
		account.LimitVersion++
	}
	return account
}

// Choice returns what the operator has set for the tenant of a HiveHub user after the change. The limits that the hub sends are
// left out.
func (c *ChangeTenant) Choice(before tenancy.OperatorChoice, sent tenancy.Limits) tenancy.OperatorChoice {
	after := c.Apply(tenancy.Account{Plan: before.Plan, Explicit: before.Limits})
	limits, _ := after.Explicit.Without(sent.Names()) // those are names of limits
	return tenancy.OperatorChoice{Plan: after.Plan, Limits: limits}
}

// PlanLimits is the name of a plan with all its limits.
type PlanLimits struct {
	Name   string
	Limits tenancy.Limits
}

func (c *ChangeTenant) kind() kind {
	if c.Reset != nil {
		return kindWithSettings(c.Settings, kindResetLimits, kindChangeWithSettings)
	}
	return kindWithSettings(c.Settings, kindChangeTenant, kindChangeWithSettings)
}

func (c *ChangeTenant) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Optional(f, &c.Name, func(f *fields.Codec, name *string) { fields.Text(f, name, tenancy.MaxAccountName) })
	fields.Optional(f, &c.Status, func(f *fields.Codec, s *tenancy.AccountStatus) { fields.Text(f, s, maxWordBytes) })
	fields.Optional(f, &c.Plan, planLimits)
	fields.Optional(f, &c.Limits, fields.Value[tenancy.Limits])
	switch {
	case !c.Settings.IsZero():
		fields.Optional(f, &c.Reset, limitReset)
		settingsField(f, &c.Settings)
	case c.Reset != nil:
		limitReset(f, c.Reset)
	}
}

func limitReset(f *fields.Codec, r *LimitReset) {
	fields.List(f, &r.Names, maxLimitNames, func(f *fields.Codec, name *string) { fields.Text(f, name, maxWordBytes) })
	planLimits(f, &r.Plan)
}

// maxWordBytes limits the length of an enumerated string, such as a status or a role.
const maxWordBytes = 32

// DeleteTenant deletes a tenant with its keys, databases and idempotency records. The result is its last
// *tenancy.Account.
type DeleteTenant struct {
	Header
	Tenant tenancy.ID
}

func (*DeleteTenant) kind() kind               { return kindDeleteTenant }
func (c *DeleteTenant) fields(f *fields.Codec) { TenantNumber(f, &c.Tenant) }

// Rotation names the key that a new key replaces.
type Rotation struct {
	KeyID string
	// GraceMs is how long the old key stays valid, in milliseconds.
	GraceMs int64
}

// CreateKey creates a key. The result is a *tenancy.KeyRecord.
type CreateKey struct {
	Header
	Record tenancy.KeyRecord
	// Rotation sets the expiry of the old key in the same step; nil if no key is replaced.
	Rotation *Rotation
}

func (*CreateKey) kind() kind { return kindCreateKey }

func (c *CreateKey) fields(f *fields.Codec) {
	keyRecord(f, &c.Record)
	fields.Optional(f, &c.Rotation, func(f *fields.Codec, r *Rotation) {
		fields.Text(f, &r.KeyID, MaxTextBytes)
		f.Int(&r.GraceMs)
	})
}

// RevokeKey revokes a key. The result is its *tenancy.KeyRecord.
type RevokeKey struct {
	Header
	KeyID string
}

func (*RevokeKey) kind() kind               { return kindRevokeKey }
func (c *RevokeKey) fields(f *fields.Codec) { fields.Text(f, &c.KeyID, MaxTextBytes) }

// CreateDatabase creates an empty database.
type CreateDatabase struct {
	Header
	Tenant tenancy.ID
	Name   string
}

func (*CreateDatabase) kind() kind { return kindCreateDatabase }

func (c *CreateDatabase) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Text(f, &c.Name, MaxTextBytes)
}

// DropDatabase deletes a database with its data.
type DropDatabase struct {
	Header
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
}

func (*DropDatabase) kind() kind               { return kindDropDatabase }
func (c *DropDatabase) fields(f *fields.Codec) { place(f, &c.Tenant, &c.Database) }

// ReassignKey leaves a key to one of two tenants that have it after a restore. A cell deletes its record of the other tenant's key, with
// the keys derived from it, and the home routes the key. It revokes nothing.
type ReassignKey struct {
	Header
	KeyID string
	To    tenancy.ID
}

func (*ReassignKey) kind() kind { return kindReassignKey }

func (c *ReassignKey) fields(f *fields.Codec) {
	fields.Text(f, &c.KeyID, MaxTextBytes)
	TenantNumber(f, &c.To)
}

// AddTombstone remembers that a key is revoked of which the cluster has no record, since it has lost the key's tenant.
type AddTombstone struct {
	Header
	Key tenancy.Route
}

func (*AddTombstone) kind() kind               { return kindAddTombstone }
func (c *AddTombstone) fields(f *fields.Codec) { f.Fixed(c.Key[:]) }
