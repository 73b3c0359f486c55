package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/sysrecord"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// An import must know whether its file is of this service. Exports of release 0.22.0 and earlier name only their cluster, whose id
// a restore replaces, so a cluster remembers the ids that it and the other cells have had. They are only in the store.

// maxFormerClusters bounds those ids. The oldest make room.
const maxFormerClusters = 256

// The suffixes of two such lists: the ids that restores have replaced, and the ids of the cells of a home that has left its service.
var formerClustersSuffix, removedClustersSuffix = []byte("former-clusters"), []byte("removed-clusters")

type formerClusters []string

func (ids *formerClusters) fields(f *fields.Codec) {
	fields.List(f, (*[]string)(ids), maxFormerClusters, func(f *fields.Codec, id *string) { fields.Text(f, id, command.MaxClusterID) })
}

// noteFormerCluster remembers an id that a restore has replaced.
func (b *batchContext) noteFormerCluster(id string) { b.noteCluster(formerClustersSuffix, id) }

func (b *batchContext) noteCluster(suffix []byte, id string) {
	var ids formerClusters
	sys := b.records.System()
	b.must(sysrecord.Load(sys.System, suffix, 1, ids.fields))
	if id != "" && !slices.Contains(ids, id) {
		ids = append(ids[max(0, len(ids)+1-maxFormerClusters):], id)
		sys.Set(store.Cluster, suffix, sysrecord.Encode(1, ids.fields))
	}
}

// Service returns the id that the cluster, or its home, had at first. Restores do not change it.
func (m *Machine) Service() string {
	return cmp.Or(m.Registry().Cells().Service, m.History().Root, m.ClusterID())
}

// FormerClusters returns the ids that this cluster and its service's cells had before a restore.
func (m *Machine) FormerClusters() ([]string, error) { return m.clusters(formerClustersSuffix) }

// RemovedClusters returns the cluster ids of the service's removed cells, also after its home has become a single cluster again.
func (m *Machine) RemovedClusters() ([]string, error) {
	ids, err := m.clusters(removedClustersSuffix)
	for _, cell := range m.Registry().Cells().All() {
		if cell.State == tenancy.CellRemoved && cell.ClusterID != "" {
			ids = append(ids, cell.ClusterID)
		}
	}
	return ids, err
}

func (m *Machine) clusters(suffix []byte) (ids []string, err error) {
	err = m.Directory().read(func(sys store.System) error {
		return sysrecord.Load(sys, suffix, 1, (*formerClusters)(&ids).fields)
	})
	return ids, err
}

// FormerAccount is Account, but also finds a tenant that was deleted or has left.
func (r *Registry) FormerAccount(id tenancy.ID) (*tenancy.Account, bool) {
	t, ok := r.tenants.Get(id.Number())
	if !ok {
		return nil, false
	}
	return t.account, true
}
