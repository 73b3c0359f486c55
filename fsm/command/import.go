package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// MaxImportedKeys bounds the keys of an Admission, the revoked ones among them.
const MaxImportedKeys = 10_000

func identity(f *fields.Codec, i *tenancy.Identity) {
	fields.Text(f, i, tenancy.IdentityLength)
	if *i != "" && !i.Valid() {
		f.Fail(fields.Malformed("the identity %q", *i))
	}
}

// RecordFields is the number of fields of a tenant's record.
const RecordFields = 5

// Record encodes or decodes a tenant's record. Commands and the store use the same encoding.
func Record(f *fields.Codec, r *tenancy.Record) {
	TenantNumber(f, &r.Tenant)
	identity(f, &r.Identity)
	f.Bool(&r.Complete)
	fields.List(f, &r.Facts, tenancy.MaxFacts, fact)
	Routes(f, &r.Keys)
}

func fact(f *fields.Codec, fact *tenancy.Fact) {
	Small(f, &fact.Kind)
	f.Fixed(fact.ID[:])
	fields.Text(f, &fact.Name, tenancy.MaxAccountName)
	f.Uint(&fact.Turn)
	f.Uint(&fact.Epoch)
	f.Int(&fact.AtMs)
	f.Bool(&fact.Ended)
	if fact.Kind == tenancy.FactKey {
		key := []byte(fact.Key)
		f.Bytes(&key, tenancy.MaxKeyFactBytes)
		if f.Reading() {
			fact.Key = string(key)
		}
	}
}

// MergeRecords merges what another cell knows of tenants into this cluster's records.
type MergeRecords struct {
	Header
	Records []tenancy.Record
	// Current says that the sender is not a restored cell, so that its names were granted.
	Current bool
	// Settle says that the records include this cell's own and the home's. Its tenants then take their names and statuses from them.
	Settle bool
}

func (*MergeRecords) kind() kind { return kindMergeRecords }

func (c *MergeRecords) fields(f *fields.Codec) {
	fields.List(f, &c.Records, MaxPlacements, Record)
	f.Bool(&c.Current)
	f.Bool(&c.Settle)
}

// GrantTenantID gives an import its id, at the home or in a single cluster. The result is a *tenancy.ID.
type GrantTenantID struct {
	Header
	// Identity is "" for a copy. Any other identity gets the same id each time.
	Identity tenancy.Identity
	// Issued is the id under which this service has known the tenant before a restore, or zero.
	Issued tenancy.ID
}

func (*GrantTenantID) kind() kind { return kindGrantTenantID }

func (c *GrantTenantID) fields(f *fields.Codec) {
	identity(f, &c.Identity)
	TenantNumber(f, &c.Issued)
}

// BeginImport is PrepareRestore for an id that has no tenant in this cluster. Nothing finds the databases but their id.
type BeginImport struct {
	PrepareRestore
	// Label lets a repeated command find the import.
	Label string
}

func (*BeginImport) kind() kind { return kindBeginImport }

func (c *BeginImport) fields(f *fields.Codec) {
	c.PrepareRestore.fields(f)
	fields.Text(f, &c.Label, tenancy.MaxAccountName)
}

// Admission is all that an import gives a tenant besides its data.
type Admission struct {
	// Nonce tells a repeated admission from another one.
	Nonce   tenancy.Route
	Account tenancy.Account
	// Issued is the id that the tenant has in a file of this service; zero for a copy, and for the file of another service.
	Issued tenancy.ID
	// Cell has the data; 0 in a single cluster. Epoch is the highest that it knows of the tenant, and in a result the tenant's new one.
	Cell  tenancy.CellID
	Epoch uint64
	// Version is the fsm.Standing.Version with which the import began.
	Version uint64
	// KeepsName prefers the present name of a lost tenant to the account's.
	KeepsName bool
	// GuardsFormerNames refuses a name that another tenant has had, since that tenant's OAuth tokens would reach this one.
	GuardsFormerNames bool
	Keys              []tenancy.KeyRecord
	// EndsKeys revokes the tenant's other keys. Ended has further revoked keys of the file, and in a result also those others.
	EndsKeys bool
	Ended    []tenancy.Route
	// Facts are the file's suspensions, and in a result all those of the tenant's record.
	Facts []tenancy.Fact
	// HubStatus is what HiveHub says of the account's user; "" if nothing.
	HubStatus tenancy.AccountStatus
}

func admission(f *fields.Codec, a *Admission) {
	f.Fixed(a.Nonce[:])
	fields.Encoded(f, &a.Account, maxRecordBytes, tenancy.EncodeAccount, tenancy.DecodeAccount)
	TenantNumber(f, &a.Issued)
	f.Uint32((*uint32)(&a.Cell))
	f.Uint(&a.Epoch)
	f.Uint(&a.Version)
	f.Bool(&a.KeepsName)
	f.Bool(&a.GuardsFormerNames)
	fields.List(f, &a.Keys, MaxImportedKeys, keyRecord)
	f.Bool(&a.EndsKeys)
	Routes(f, &a.Ended)
	fields.List(f, &a.Facts, tenancy.MaxFacts, fact)
	fields.Text(f, &a.HubStatus, maxWordBytes)
}

// AdmitTenant decides an import, at the home or in a single cluster. If that cluster has the data, it serves the tenant from this
// entry on. The result is the *Admission with the name, status, revocations and epoch that the tenant gets.
type AdmitTenant struct {
	Header
	Admission
	// Set has the data in the admission's cell, whose leader has compared the digests of the versions in Verified.
	Set      uint32
	Verified []graph.VersionID
}

func (*AdmitTenant) kind() kind { return kindAdmitTenant }

func (c *AdmitTenant) fields(f *fields.Codec) {
	admission(f, &c.Admission)
	f.Uint32(&c.Set)
	fields.List(f, &c.Verified, MaxRestoreDatabases, Stamp)
}

// SealImport stores an AdmitTenant in a cell other than the home, whose leader then sends it to the home until that has decided.
type SealImport struct{ AdmitTenant }

func (*SealImport) kind() kind { return kindSealImport }

// FinishImport applies the home's decision to a sealed import.
type FinishImport struct {
	Header
	Tenant tenancy.ID
	Nonce  tenancy.Route
	// Admitted is nil if the home has refused. The import is then open again.
	Admitted *Admission
}

func (*FinishImport) kind() kind { return kindFinishImport }

func (c *FinishImport) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Fixed(c.Nonce[:])
	fields.Optional(f, &c.Admitted, admission)
}

// DeleteLostTenant deletes a tenant whose data this cell has lost.
type DeleteLostTenant struct {
	Header
	Tenant tenancy.ID
}

func (*DeleteLostTenant) kind() kind { return kindDeleteLostTenant }

func (c *DeleteLostTenant) fields(f *fields.Codec) { TenantNumber(f, &c.Tenant) }
