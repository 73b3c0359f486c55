package types

// DatabaseRequest is the body of POST /databases.
type DatabaseRequest struct {
	Name    string `json:"name" doc:"A lower-case letter, then at most 62 lower-case letters, digits, _ or -."`
	CopyOf  string `json:"copy_of,omitempty" doc:"The database of which the new one is a copy."`
	Replace string `json:"replace,omitempty" doc:"With copy_of: the id of the database that has the name now, and that the copy replaces."`
}

// NewDatabase is the response to POST /databases.
type NewDatabase struct {
	Name      string  `json:"name" doc:"The database's name."`
	CreatedAt *string `json:"created_at" doc:"When it was created."`
	Warning   string  `json:"warning,omitempty" doc:"What to know about a copy, such as that its expiry is paused."`
}

// Database is a database with its size.
type Database struct {
	Name          string  `json:"name" doc:"The database's name."`
	CreatedAt     *string `json:"created_at" doc:"When it was created."`
	Nodes         uint64  `json:"nodes" doc:"The number of nodes."`
	Relationships uint64  `json:"relationships" doc:"The number of relationships."`
	Bytes         uint64  `json:"bytes" doc:"The size that counts against the storage quota."`
	ID            string  `json:"id" doc:"Identifies the database within its tenant. A replacement or a restore gives it another one."`
	ExpiryPaused  bool    `json:"expiry_paused,omitempty" doc:"The database has expiry rules, and a pause keeps them from running."`
}

// DatabaseList is the response to GET /databases.
type DatabaseList struct {
	Databases  []Database `json:"databases" doc:"The databases that the key may use."`
	TenantName string     `json:"tenant_name,omitempty" doc:"The name of the key's tenant."`
}

// DatabaseStats is the response to GET /stats.
type DatabaseStats struct {
	NodeCount         uint64            `json:"node_count" doc:"The number of nodes."`
	RelationshipCount uint64            `json:"relationship_count" doc:"The number of relationships."`
	Labels            map[string]uint64 `json:"labels" doc:"The number of nodes with each label."`
	RelationshipTypes map[string]uint64 `json:"relationship_types" doc:"The number of relationships of each type."`
	PropertyKeys      int               `json:"property_keys" doc:"The number of property names."`
	Indexes           int               `json:"indexes" doc:"The number of indexes."`
	StorageBytes      uint64            `json:"storage_bytes" doc:"The size that counts against the storage quota."`
}

// Schema is the response to GET /schema.
type Schema struct {
	Labels            []NameCount  `json:"labels" doc:"The labels, with the numbers of their nodes."`
	RelationshipTypes []NameCount  `json:"relationship_types" doc:"The types, with the numbers of their relationships."`
	PropertyKeys      []string     `json:"property_keys" doc:"The property names."`
	Indexes           []Index      `json:"indexes" doc:"The indexes, as in SHOW INDEXES."`
	Constraints       []Constraint `json:"constraints" doc:"The constraints, as in SHOW CONSTRAINTS."`
}

// NameCount is a label or a relationship type with the number of entities that have it.
type NameCount struct {
	Name  string `json:"name" doc:"A label or a relationship type."`
	Count uint64 `json:"count" doc:"The exact number of nodes or relationships that have it."`
}

// Index has the columns of SHOW INDEXES.
type Index struct {
	ID                uint64   `json:"id" doc:"Its number in the database."`
	Name              string   `json:"name" doc:"The name by which it is dropped."`
	State             string   `json:"state" doc:"POPULATING, ONLINE or FAILED, on the answering node. Queries use it once it is ONLINE."`
	PopulationPercent float64  `json:"populationPercent" doc:"How much of it that node has built, from 0 to 100."`
	Type              string   `json:"type" doc:"RANGE, TEXT, POINT, LOOKUP, VECTOR or FULLTEXT."`
	EntityType        string   `json:"entityType" doc:"NODE or RELATIONSHIP."`
	LabelsOrTypes     []string `json:"labelsOrTypes" doc:"The labels or relationship types that it covers."`
	Properties        []string `json:"properties" doc:"The properties that it covers, in their order."`
	OwningConstraint  *string  `json:"owningConstraint" doc:"The constraint to which it belongs, or null."`
}

// Constraint has the columns of SHOW CONSTRAINTS.
type Constraint struct {
	ID            uint64   `json:"id" doc:"Its number in the database."`
	Name          string   `json:"name" doc:"The name by which it is dropped."`
	Type          string   `json:"type" doc:"Such as UNIQUENESS, NODE_KEY, NODE_PROPERTY_EXISTENCE or RELATIONSHIP_PROPERTY_TYPE."`
	EntityType    string   `json:"entityType" doc:"NODE or RELATIONSHIP."`
	LabelsOrTypes []string `json:"labelsOrTypes" doc:"The labels or relationship types that it covers."`
	Properties    []string `json:"properties" doc:"The properties that it covers, in their order."`
	OwnedIndex    *string  `json:"ownedIndex" doc:"The index that enforces it, or null."`
	PropertyType  *string  `json:"propertyType" doc:"The type that a type constraint requires, or null."`
}

// LabelList is the response to GET /schema/labels.
type LabelList struct {
	Labels []NameCount `json:"labels" doc:"The labels, with the numbers of their nodes."`
}

// TypeList is the response to GET /schema/rel_types.
type TypeList struct {
	RelationshipTypes []NameCount `json:"relationship_types" doc:"The types, with the numbers of their relationships."`
}

// IndexList is the response to GET /schema/indexes.
type IndexList struct {
	Indexes     []Index      `json:"indexes" doc:"The indexes, as in SHOW INDEXES."`
	Constraints []Constraint `json:"constraints" doc:"The constraints, as in SHOW CONSTRAINTS."`
}

// ImportTarget is the response to POST /ingest/check. Identity changes if the database is dropped and created again.
type ImportTarget struct {
	Identity         string `json:"identity" doc:"Identifies the database. It changes if that is dropped and created again."`
	DatabaseID       string `json:"database_id,omitempty" doc:"The database_id that makes a query fail once the database is replaced or restored."`
	Lineage          string `json:"lineage,omitempty" doc:"Unlike the identity, it stays when the database is moved, restored or recovered."`
	Origin           uint32 `json:"origin,omitempty" doc:"It changes with a restore in place, and not with a move."`
	Epoch            uint64 `json:"epoch,omitempty" doc:"It grows with each move of the tenant."`
	NextNode         uint64 `json:"next_node,omitempty" doc:"A number above all node ids that the database has given."`
	NextRelationship uint64 `json:"next_relationship,omitempty" doc:"A number above all relationship ids that the database has given."`
	Migrations       bool   `json:"migrations,omitempty" doc:"The database has a record of migrations."`
	Cypher           string `json:"cypher,omitempty" doc:"The tenant's setting cypher, which chooses the form of element ids."`
}

// WarningExpiryPaused is the code of the notification that a new expiry rule, or the rule of a copy, deletes nothing yet.
const WarningExpiryPaused = "EXPIRY_PAUSED"

// WarningRolesPaused is the code of the notification that a copy refuses the keys of some of its data roles.
const WarningRolesPaused = "ROLES_PAUSED"

// WarningBatchesFailed is the code of the notification that apoc.periodic.iterate or commit has not written all of its batches. The
// statement succeeds as in Neo4j, but a script must not go on.
const WarningBatchesFailed = "BATCHES_FAILED"

// The codes of the notifications that a copy has kept an older database, and that a replacement has switched change capture off.
const (
	WarningDatabaseKept = "DATABASE_KEPT"
	WarningCaptureEnded = "CAPTURE_ENDED"
)
