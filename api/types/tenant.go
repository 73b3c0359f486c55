package types

// TenantRequest is the body of POST /admin/tenants.
type TenantRequest struct {
	Name      string `json:"name"`
	UserID    string `json:"user_id,omitempty"`
	Plan      string `json:"plan,omitempty" doc:"The name of a plan, by default unlimited."`
	Limits    Limits `json:"limits,omitzero" doc:"Those that are given replace the plan's."`
	Cell      string `json:"cell,omitempty" doc:"The name or a label of a cell. By default the cell with the most room."`
	Cypher    string `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"Whose rules the tenant's queries follow where the two differ. By default the node's compatibility.cypher."`
	Isolation string `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other. By default the node's compatibility.isolation."`
}

// TenantChange is the body of PATCH /admin/tenants/{id}. Nil fields stay unchanged.
type TenantChange struct {
	Name        *string   `json:"name,omitempty"`
	Plan        *string   `json:"plan,omitempty"`
	Status      *string   `json:"status,omitempty" enum:"active,suspended"`
	Limits      *Limits   `json:"limits,omitzero"`
	ResetLimits *[]string `json:"reset_limits,omitempty" doc:"The names of limits whose overrides end, such as max_nodes."`
	Cypher      *string   `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"Whose rules the tenant's queries follow where the two differ."`
	Isolation   *string   `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other."`
}

// Tenant is an account with its effective limits. UserID is its user at HiveHub.
type Tenant struct {
	ID           string  `json:"id"`
	Name         string  `json:"name"`
	UserID       *string `json:"user_id"`
	Status       string  `json:"status"`
	Plan         string  `json:"plan"`
	Limits       Limits  `json:"limits"`
	LimitVersion uint64  `json:"limit_version"`
	CreatedAt    *string `json:"created_at"`
	Cell         string  `json:"cell,omitempty"` // "" in a single cluster
	Overrides    Limits  `json:"overrides,omitzero" doc:"The limits that an operator or HiveHub has set apart from the plan."`
	Cypher       string  `json:"cypher,omitempty" enum:"nexus,neo4j" doc:"Whose rules the tenant's queries follow where the two differ."`
	Isolation    string  `json:"isolation,omitempty" enum:"serializable,read-committed" doc:"What the tenant's transactions see of each other."`
}

// TenantList is the response to GET /admin/tenants.
type TenantList struct {
	Tenants    []Tenant `json:"tenants"`
	OtherCells []string `json:"other_cells,omitempty" doc:"The cells whose tenants the list lacks. The header X-Nexus-Cell asks one."`
	Next       string   `json:"next,omitempty" doc:"The value of after for the next page. Absent on the last one."`
}

// Copy is the response to POST /admin/tenants/{id}/import: the contents of the target database so far.
type Copy struct {
	Digest        string `json:"digest"` // hexadecimal
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
	UsedSchemaIDs uint64 `json:"used_schema_ids,omitempty" doc:"How many ids of indexes and constraints the database has used."`
	FeatureLevel  uint32 `json:"feature_level,omitempty" doc:"The cluster's, which decides what operations a chunk may have."`
}

// KeyRequest is the body of POST /admin/keys. An empty, non-nil AllowedFunctions grants no permission.
type KeyRequest struct {
	Name             string   `json:"name"`
	Role             string   `json:"role,omitempty" enum:"tenant,operator"`
	TenantID         string   `json:"tenant_id,omitempty" doc:"Required for a tenant's key."`
	AllowedFunctions []string `json:"allowed_functions,omitzero" doc:"By default every function of the role."`
	ExpiresAt        string   `json:"expires_at,omitempty"`
	Databases        []string `json:"databases,omitzero" doc:"Binds the key to these databases; the first serves requests that name none."`
	Scope            *string  `json:"scope,omitempty" doc:"Binds the key to one scope of the agents' memory."`
}

// DerivedKeyRequest is the body of POST /keys/derived. What it leaves out, the new key inherits.
type DerivedKeyRequest struct {
	Name             string   `json:"name"`
	AllowedFunctions []string `json:"allowed_functions,omitzero" doc:"By default those of the calling key, except key.derive."`
	Databases        []string `json:"databases,omitzero" doc:"Binds the key to these databases; the first serves requests that name none."`
	Scope            *string  `json:"scope,omitempty" doc:"Binds the key to one scope of the agents' memory."`
	LifetimeSeconds  int64    `json:"lifetime_seconds,omitempty" range:"1,7776000" doc:"By default one hour."`
}

// RotateRequest is the body of POST /admin/keys/{id}/rotate.
type RotateRequest struct {
	GraceSeconds int64 `json:"grace_seconds,omitempty" range:"0,2147483647" doc:"How long the old key still works."`
}

// Key describes an API key.
type Key struct {
	KeyID            string      `json:"key_id"`
	Key              string      `json:"key,omitempty"` // the secret key; set only in the response that creates it
	TenantID         *string     `json:"tenant_id"`
	Role             string      `json:"role"`
	Name             string      `json:"name"`
	AllowedFunctions Permissions `json:"allowed_functions"`
	CreatedAt        *string     `json:"created_at"`
	ExpiresAt        *string     `json:"expires_at"`
	RevokedAt        *string     `json:"revoked_at"`
	GraceUntil       *string     `json:"grace_until,omitempty"`
	Databases        []string    `json:"databases,omitempty"` // nil for all
	Scope            string      `json:"scope,omitempty"`
	ParentKeyID      string      `json:"parent_key_id,omitempty"` // set for a derived key
}

// KeyList is the response to GET /admin/keys, GET /keys and GET /keys/derived.
type KeyList struct {
	Keys       []Key    `json:"keys"`
	OtherCells []string `json:"other_cells,omitempty" doc:"The cells whose keys the list lacks. The header X-Nexus-Cell asks one."`
}

// Permissions lists the permissions of a key, such as cypher.read. Nil stands for all permissions of its role.
type Permissions []string
