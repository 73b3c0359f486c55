package types

// TenantRequest is the body of POST /admin/tenants.
type TenantRequest struct {
	Name      string `json:"name" doc:"The tenant's unique name, of 1 to 128 bytes."`
	UserID    string `json:"user_id,omitempty" doc:"Its user at HiveHub. Refused under the extended contract, and confirmed by the hub under the published one."`
	Plan      string `json:"plan,omitempty" doc:"The name of a plan, by default unlimited."`
	Limits    Limits `json:"limits,omitzero" doc:"Those that are given replace the plan's."`
	Cell      string `json:"cell,omitempty" doc:"The name or a label of a cell. By default the cell with the most room."`
	Cypher    string `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"The form of the tenant's element ids: n:0 or 4:nexus:0. By default the node's compatibility.cypher."`
	Isolation string `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other. By default the node's compatibility.isolation."`
	ReuseName bool   `json:"reuse_name,omitempty" doc:"With oauth.tenant_by name: accept a name that another tenant has had, whose tokens have ended."`
}

// TenantChange is the body of PATCH /admin/tenants/{id}. Nil fields stay unchanged.
type TenantChange struct {
	Name        *string   `json:"name,omitempty" doc:"The tenant's unique name, of 1 to 128 bytes."`
	Plan        *string   `json:"plan,omitempty" doc:"The name of its plan."`
	Status      *string   `json:"status,omitempty" enum:"active,suspended" doc:"active, or suspended if its requests are refused."`
	Limits      *Limits   `json:"limits,omitzero" doc:"Those that are given override the plan's."`
	ResetLimits *[]string `json:"reset_limits,omitempty" doc:"The names of limits whose overrides end, such as max_nodes."`
	Cypher      *string   `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"The form of the tenant's element ids: n:0 or 4:nexus:0."`
	Isolation   *string   `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other."`
	ReuseName   bool      `json:"reuse_name,omitempty" doc:"With oauth.tenant_by name: accept a name that another tenant has had, whose tokens have ended."`
}

// Tenant is an account with its effective limits. UserID is its user at HiveHub.
type Tenant struct {
	ID           string  `json:"id" doc:"The tenant's id, such as t7."`
	Name         string  `json:"name" doc:"The tenant's unique name, of 1 to 128 bytes."`
	UserID       *string `json:"user_id" doc:"Its user at HiveHub, or null."`
	Status       string  `json:"status" doc:"active, suspended, or deleted while its data is retained."`
	Plan         string  `json:"plan" doc:"The name of its plan."`
	Limits       Limits  `json:"limits" doc:"The limits in force: the plan's, with the overrides."`
	LimitVersion uint64  `json:"limit_version" doc:"A number that grows when the limits change."`
	CreatedAt    *string `json:"created_at" doc:"When it was created."`
	Cell         string  `json:"cell,omitempty" doc:"The cell that owns it. Absent in a single cluster."`
	Overrides    Limits  `json:"overrides,omitzero" doc:"The limits that an operator or HiveHub has set apart from the plan."`
	Cypher       string  `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"The form of the tenant's element ids: n:0 or 4:nexus:0."`
	Isolation    string  `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other."`
}

// TenantList is the response to GET /admin/tenants.
type TenantList struct {
	Tenants    []Tenant          `json:"tenants" doc:"The tenants, in the order of their ids."`
	OtherCells []string          `json:"other_cells,omitempty" doc:"The cells whose tenants the list lacks. The header X-Nexus-Cell asks one."`
	Next       string            `json:"next,omitempty" doc:"The value of after for the next page. Absent on the last one."`
	Elsewhere  []TenantElsewhere `json:"elsewhere,omitempty" doc:"With elsewhere=true, the tenants that the cell knows but does not own, of all pages."`
	Lost       int               `json:"lost,omitempty" doc:"The number of tenants that the cell has lost in a restore. The list lacks each until its import has ended."`
}

// TenantElsewhere is a tenant that has left a cell, or is on its way to it.
type TenantElsewhere struct {
	ID     string `json:"id" doc:"The tenant's id."`
	Epoch  uint64 `json:"epoch" doc:"A number that grows each time that the tenant leaves the cell."`
	Moving bool   `json:"moving,omitempty" doc:"Its move has not ended, so no cell may list it."`
}

// Copy is the response to POST /admin/tenants/{id}/import: the contents of the target database so far.
type Copy struct {
	Digest        string `json:"digest" doc:"The hash of the database's contents, in hexadecimal."`
	Nodes         uint64 `json:"nodes" doc:"The number of nodes."`
	Relationships uint64 `json:"relationships" doc:"The number of relationships."`
	Bytes         uint64 `json:"bytes" doc:"The size that counts against the storage quota."`
	UsedSchemaIDs uint64 `json:"used_schema_ids,omitempty" doc:"How many ids of indexes and constraints the database has used."`
	FeatureLevel  uint32 `json:"feature_level,omitempty" doc:"The cluster's, which decides what operations a chunk may have."`
}

// KeyRequest is the body of POST /admin/keys. An empty, non-nil AllowedFunctions grants no permission.
type KeyRequest struct {
	Name             string         `json:"name" doc:"What the key is for, in at most 128 bytes."`
	Role             string         `json:"role,omitempty" enum:"tenant,operator" doc:"By default tenant. An operator's key administers the cluster, and belongs to no tenant."`
	TenantID         string         `json:"tenant_id,omitempty" doc:"Required for a tenant's key."`
	AllowedFunctions []string       `json:"allowed_functions,omitzero" doc:"By default every function of the role."`
	ExpiresAt        string         `json:"expires_at,omitempty" doc:"When the key ends, as an RFC 3339 time. By default never."`
	Databases        []string       `json:"databases,omitzero" doc:"Binds the key to these databases; the first serves requests that name none."`
	Scope            *string        `json:"scope,omitempty" doc:"Binds the key to one scope of the agents' memory."`
	DataRole         *string        `json:"data_role,omitempty" doc:"The key only reads, and sees only what this role grants. Unless it has databases, it is bound to the default one."`
	Attributes       map[string]any `json:"attributes,omitzero" doc:"With data_role: up to 16 strings, integers or lists of those, for auth.attribute() in its rules."`
	Hub              bool           `json:"hub,omitempty" doc:"Has HiveHub generate the key, for a tenant of one of its users. The hub then decides whether the key works and what it may do."`
	HubPermissions   []string       `json:"hub_permissions,omitzero" doc:"With hub, in place of allowed_functions: any of read, write, delete and admin. By default all four."`
}

// DerivedKeyRequest is the body of POST /keys/derived. What it leaves out, the new key inherits.
type DerivedKeyRequest struct {
	Name             string         `json:"name" doc:"What the key is for, in at most 128 bytes."`
	AllowedFunctions []string       `json:"allowed_functions,omitzero" doc:"By default those of the calling key, except key.derive."`
	Databases        []string       `json:"databases,omitzero" doc:"Binds the key to these databases; the first serves requests that name none."`
	Scope            *string        `json:"scope,omitempty" doc:"Binds the key to one scope of the agents' memory."`
	DataRole         *string        `json:"data_role,omitempty" doc:"The key only reads, and sees only what this role grants. Unless it has databases, it is bound to the default one."`
	Attributes       map[string]any `json:"attributes,omitzero" doc:"With data_role: up to 16 strings, integers or lists of those, for auth.attribute() in its rules."`
	LifetimeSeconds  int64          `json:"lifetime_seconds,omitempty" range:"1,7776000" doc:"By default one hour."`
}

// RotateRequest is the body of POST /admin/keys/{id}/rotate.
type RotateRequest struct {
	GraceSeconds int64 `json:"grace_seconds,omitempty" range:"0,2147483647" doc:"How long the old key still works."`
}

// Key describes an API key.
type Key struct {
	KeyID            string         `json:"key_id" doc:"The key's public id, as in the audit log."`
	Key              string         `json:"key,omitempty" doc:"The secret. Only the response that creates the key has it."`
	TenantID         *string        `json:"tenant_id" doc:"Its tenant; null for an operator's key."`
	Role             string         `json:"role" doc:"tenant or operator."`
	Name             string         `json:"name" doc:"What the key is for, in at most 128 bytes."`
	AllowedFunctions Permissions    `json:"allowed_functions" doc:"Its permissions; null means all of its role."`
	CreatedAt        *string        `json:"created_at" doc:"When it was created."`
	ExpiresAt        *string        `json:"expires_at" doc:"When it ends; null for never."`
	RevokedAt        *string        `json:"revoked_at" doc:"When it was revoked or rotated, or null."`
	GraceUntil       *string        `json:"grace_until,omitempty" doc:"Until when a rotated key still works."`
	Databases        []string       `json:"databases,omitempty" doc:"The databases to which it is bound. Absent for all."`
	Scope            string         `json:"scope,omitempty" doc:"The scope of the agents' memory to which it is bound."`
	DataRole         string         `json:"data_role,omitempty" doc:"The role whose view it reads. Absent for a key that sees all data."`
	Attributes       map[string]any `json:"attributes,omitempty" doc:"What auth.attribute() returns in the rules of that role."`
	ParentKeyID      string         `json:"parent_key_id,omitempty" doc:"The key from which it is derived."`
	HubKeyID         string         `json:"hub_key_id,omitempty" doc:"HiveHub's id of the key, if the hub generated it."`
}

// KeyList is the response to GET /admin/keys, GET /keys and GET /keys/derived.
type KeyList struct {
	Keys       []Key    `json:"keys" doc:"The keys, without their secrets."`
	OtherCells []string `json:"other_cells,omitempty" doc:"The cells whose keys the list lacks. The header X-Nexus-Cell asks one."`
}

// Permissions lists the permissions of a key, such as cypher.read. Nil stands for all permissions of its role.
type Permissions []string
