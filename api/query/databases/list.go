package databases

import (
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Info describes one database of a tenant.
type Info struct {
	Name                        string
	CreatedAtMs                 int64
	Nodes, Relationships, Bytes uint64
	// ID and ExpiryPaused are set only in lists. ExpiryPaused says that the database has rules which a pause keeps from running.
	ID           string `msgpack:"-"`
	ExpiryPaused bool   `msgpack:"-"`
}

// List describes the databases that a principal may see, by name. Errors are *apierror.Error.
func (a *Admin) List(registry *fsm.Registry, p tenancy.Principal) ([]Info, error) {
	visible := admission.DatabasesFor(registry, p)
	clusterPaused := a.config.Machine.Expiries().ClusterPause() != fsm.ClusterRuns
	list := make([]Info, 0, len(visible))
	for _, d := range visible {
		meta, err := a.config.Machine.Meta(p.Tenant(), d.Number)
		if err != nil {
			return nil, a.config.Gate.Explain(err)
		}
		list = append(list, Info{
			Name: d.Name, CreatedAtMs: d.CreatedAtMs, ID: ID(a.config.Machine, fsm.Place{Tenant: p.Tenant(), Database: d.Number}),
			ExpiryPaused: meta.Expiry.Rules > 0 && (clusterPaused || meta.Expiry.Pause != graph.ExpiryRuns),
			Nodes:        meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes,
		})
	}
	return list, nil
}

// CreatedAtMs returns when one of the principal's databases was created, as far as this node knows; 0 if it has none.
func (a *Admin) CreatedAtMs(p tenancy.Principal, name string) int64 {
	database, _ := admission.FindDatabaseFor(a.config.Machine.Registry(), p, name)
	return database.CreatedAtMs
}

// DisplayName returns the name under which a database is listed. Neo4j's tools expect Neo4j's name for the default database.
func DisplayName(database string) string {
	if database == tenancy.DefaultDatabase {
		return tenancy.DatabaseAlias
	}
	return database
}
