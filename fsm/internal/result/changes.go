package result

import "github.com/hivellm/nexus/tenancy"

// Change is a replicated record before and after a command. Before is nil if the command created the record, and After if it
// deleted it. Neither may be modified.
type Change[T any] struct{ Before, After *T }

// Changes lists the administrative records that one command has written. A record may have been written without a difference.
type Changes struct {
	Tenants []Change[Tenant]
	Keys    []Change[tenancy.KeyRecord]
	Plans   []Change[tenancy.Plan]
	Cells   []Change[tenancy.Cell]
	Members []Change[Member]
	Cluster []Change[Cluster] // at most one
}

// Tenant is one side of a tenant's change.
type Tenant struct {
	Account   *tenancy.Account
	Residence tenancy.Residence
	// Databases has the numbers of the live databases by name.
	Databases map[string]tenancy.DatabaseID
	// Restores says of each set of databases, by id, whether it is retained. Otherwise it is being prepared.
	Restores map[uint32]bool
}

// Member is a node's replicated status.
type Member struct {
	ID                string
	Draining, Removed bool
}

// Cluster holds the settings of the whole cluster.
type Cluster struct {
	FeatureLevel     uint32
	MaxDatabaseBytes uint64
	ExpiryPaused     bool
	// Service is the id of the service of which the cluster is a cell, or "".
	Service string
	// TimeMs is settled time if the command sets it, and otherwise 0.
	TimeMs int64
}
