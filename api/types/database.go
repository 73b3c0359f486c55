package types

// DatabaseRequest is the body of POST /databases.
type DatabaseRequest struct {
	Name string `json:"name" doc:"A lower-case letter, then at most 62 lower-case letters, digits, _ or -."`
}

// NewDatabase is the response to POST /databases.
type NewDatabase struct {
	Name      string  `json:"name"`
	CreatedAt *string `json:"created_at"`
}

// Database is a database with its size.
type Database struct {
	Name          string  `json:"name"`
	CreatedAt     *string `json:"created_at"`
	Nodes         uint64  `json:"nodes"`
	Relationships uint64  `json:"relationships"`
	Bytes         uint64  `json:"bytes"`
}

// DatabaseList is the response to GET /databases.
type DatabaseList struct {
	Databases  []Database `json:"databases"`
	TenantName string     `json:"tenant_name,omitempty"`
}

// DatabaseStats is the response to GET /stats.
type DatabaseStats struct {
	NodeCount         uint64            `json:"node_count"`
	RelationshipCount uint64            `json:"relationship_count"`
	Labels            map[string]uint64 `json:"labels"`
	RelationshipTypes map[string]uint64 `json:"relationship_types"`
	PropertyKeys      int               `json:"property_keys"`
	Indexes           int               `json:"indexes"`
	StorageBytes      uint64            `json:"storage_bytes"`
}

// Schema is the response to GET /schema.
type Schema struct {
	Labels            []NameCount  `json:"labels"`
	RelationshipTypes []NameCount  `json:"relationship_types"`
	PropertyKeys      []string     `json:"property_keys"`
	Indexes           []Index      `json:"indexes"`
	Constraints       []Constraint `json:"constraints"`
}

// NameCount is a label or a relationship type with the number of entities that have it.
type NameCount struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}

// Index has the columns of SHOW INDEXES.
type Index struct {
	ID                uint64   `json:"id"`
	Name              string   `json:"name"`
	State             string   `json:"state"`
	PopulationPercent float64  `json:"populationPercent"`
	Type              string   `json:"type"`
	EntityType        string   `json:"entityType"`
	LabelsOrTypes     []string `json:"labelsOrTypes"`
	Properties        []string `json:"properties"`
	OwningConstraint  *string  `json:"owningConstraint"`
}

// Constraint has the columns of SHOW CONSTRAINTS.
type Constraint struct {
	ID            uint64   `json:"id"`
	Name          string   `json:"name"`
	Type          string   `json:"type"`
	EntityType    string   `json:"entityType"`
	LabelsOrTypes []string `json:"labelsOrTypes"`
	Properties    []string `json:"properties"`
	OwnedIndex    *string  `json:"ownedIndex"`
	PropertyType  *string  `json:"propertyType"`
}

// LabelList is the response to GET /schema/labels.
type LabelList struct {
	Labels []NameCount `json:"labels"`
}

// TypeList is the response to GET /schema/rel_types.
type TypeList struct {
	RelationshipTypes []NameCount `json:"relationship_types"`
}

// IndexList is the response to GET /schema/indexes.
type IndexList struct {
	Indexes     []Index      `json:"indexes"`
	Constraints []Constraint `json:"constraints"`
}

// ImportTarget is the response to POST /ingest/check. Identity changes if the database is dropped and created again.
type ImportTarget struct {
	Identity string `json:"identity"`
	Lineage  string `json:"lineage,omitempty" doc:"Unlike the identity, it stays when the database is moved, restored or recovered."`
	Origin   uint32 `json:"origin,omitempty" doc:"It changes with a restore in place, and not with a move."`
	Epoch    uint64 `json:"epoch,omitempty" doc:"It grows with each move of the tenant."`
	// NextNode and NextRelationship are above all ids that the database has given.
	NextNode         uint64 `json:"next_node,omitempty"`
	NextRelationship uint64 `json:"next_relationship,omitempty"`
}
