package fsm

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// DatabaseDigest holds the metadata and health of one database at an applied index.
type DatabaseDigest struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	Name     string
	Meta     graph.Meta
	// Damaged is set if this node does not serve reads of the database. ReadOnly is set if no node accepts writes to it
	// (R18).
	Damaged, ReadOnly bool
}

// digestOf returns the DatabaseDigest of a database with the given metadata.
func digestOf(d *database, meta graph.Meta) DatabaseDigest {
	meta.Digest = d.reportedDigest(meta)
	return DatabaseDigest{
		Tenant: d.place.tenant, Database: d.place.database, Name: d.Name, Meta: meta,
		Damaged: d.readError() != nil, ReadOnly: d.restrictions().readOnly,
	}
}
