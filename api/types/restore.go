package types

// RestoreRequest is the body of POST /admin/tenants/{id}/restores. It announces what a restore in place will copy.
type RestoreRequest struct {
	Database     string            `json:"database,omitempty" doc:"The one database to replace; by default all of them."`
	Databases    []RestoreDatabase `json:"databases" doc:"The databases that will be copied, with the contents that they must then have."`
	AsOf         string            `json:"as_of,omitempty" doc:"The moment whose data is restored, as an RFC 3339 time."`
	IgnoreLimits bool              `json:"ignore_limits,omitempty" doc:"Accept data that exceeds the tenant's limits."`
}

// RestoreDatabase describes the contents of a database of a restore.
type RestoreDatabase struct {
	Name          string `json:"name" doc:"The database's name."`
	Digest        string `json:"digest" doc:"The hash of the database's contents, in hexadecimal."`
	Nodes         uint64 `json:"nodes" doc:"The number of nodes."`
	Relationships uint64 `json:"relationships" doc:"The number of relationships."`
	Bytes         uint64 `json:"bytes" doc:"The size that counts against the storage quota."`
	CreatedAt     string `json:"created_at,omitempty" doc:"In a request: when the database was created, as an RFC 3339 time."`
	ExpiryRules   uint64 `json:"expiry_rules,omitempty" doc:"In a list: the number of its expiry rules, which a swap pauses."`
	HasRoles      bool   `json:"has_roles,omitempty" doc:"In a list: it has data roles, of which a swap pauses those whose rules it changes."`
}

// SwapRequest is the body of POST /admin/tenants/{id}/restores/{restore}/swap.
type SwapRequest struct {
	KeepSeconds  int64  `json:"keep_seconds,omitempty" range:"1,7776000" doc:"How long the replaced databases are kept; by default 7 days, at most 90."`
	IgnoreLimits bool   `json:"ignore_limits,omitempty" doc:"Accept data that exceeds the tenant's limits."`
	IfDigest     string `json:"if_digest,omitempty" doc:"For a restore of one database: fail unless the live one has this digest, which is all zeros if it is empty or missing."`
}

// The states of a Restore.
const (
	// RestorePrepared is data from a backup that has not been swapped in.
	RestorePrepared = "prepared"
	// RestoreReplaced is data that was live until a swap replaced it.
	RestoreReplaced = "replaced"
)

// Restore is a set of databases that their tenant does not see, and that a swap makes live.
type Restore struct {
	ID        uint32            `json:"id" doc:"Its number within the tenant."`
	State     string            `json:"state" enum:"prepared,replaced" doc:"prepared is data from a backup that has not been swapped in. replaced was live until a swap."`
	Database  *string           `json:"database" doc:"The one database that a swap replaces; null if it replaces all."`
	AsOf      *string           `json:"as_of" doc:"The moment whose data it holds."`
	ExpiresAt *string           `json:"expires_at" doc:"When it is deleted."`
	Databases []RestoreDatabase `json:"databases" doc:"Its databases."`
	Copy      bool              `json:"copy,omitempty" doc:"It belongs to a copy that the tenant has made, and not to a restore."`
}

// RestoreList is the response to GET /admin/tenants/{id}/restores.
type RestoreList struct {
	Restores []Restore `json:"restores" doc:"The sets of databases that the tenant does not see, and that a swap makes live."`
}

// TenantImport is the response of POST /admin/imports.
type TenantImport struct {
	TenantID string  `json:"tenant_id" doc:"The id of the tenant that gets the data. A new one stays hidden until it is admitted."`
	Cell     string  `json:"cell,omitempty" doc:"The cell that the import's further requests must name."`
	Restore  Restore `json:"restore" doc:"The databases to fill."`
	Version  uint64  `json:"version" doc:"What the request to admit repeats, so that it undoes no later import or deletion of the tenant."`
}

// ImportedTenant is the result of an import.
type ImportedTenant struct {
	Tenant   Tenant   `json:"tenant" doc:"The tenant that has the data."`
	Keys     []Key    `json:"keys" doc:"Its keys that work, without secrets; none if the import has brought only data."`
	Replaced *Restore `json:"replaced,omitempty" doc:"What keeps the data that the import has replaced."`
}
