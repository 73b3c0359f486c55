package fsm

import "github.com/hivellm/nexus/tenancy"

// Change is a replicated record before and after a command. Before is nil if the command created the record, and After if it
// deleted it. Neither may be modified.
type Change[T any] struct{ Before, After *T }

// Changes lists the administrative records that one command has written. A record may have been written without a difference.
type Changes struct {
	Tenants []Change[ChangedTenant]
	Keys    []Change[tenancy.KeyRecord]
	Plans   []Change[tenancy.Plan]
	Cells   []Change[tenancy.Cell]
	Members []Change[ChangedMember]
	Cluster []Change[ChangedCluster] // at most one
}

// ChangedTenant is one side of a tenant's change.
type ChangedTenant struct {
	Account   *tenancy.Account
	Residence tenancy.Ownership
	// Databases has the numbers of the live databases by name.
	Databases map[string]tenancy.DatabaseID
	// Restores says of each set of databases, by id, whether it is retained. Otherwise it is being prepared.
	Restores map[uint32]bool
}

// ChangedMember is a node's replicated status.
type ChangedMember struct {
	ID                string
	Draining, Removed bool
}

// ChangedCluster holds the settings of the whole cluster.
type ChangedCluster struct {
	FeatureLevel     uint32
	MaxDatabaseBytes uint64
	ExpiryPaused     bool
	// Service is the id of the service of which the cluster is a cell, or "".
	Service string
	// TimeMs is settled time if the command sets it, and otherwise 0.
	TimeMs int64
}
