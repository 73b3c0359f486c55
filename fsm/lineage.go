package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Release 0.23.0 reads the ids that its service's clusters have had. They are stored only below feature level 24.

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
	if b.atLevel(command.LevelIdentities) {
		return
	}
	var ids formerClusters
	sys := b.records.System()
	b.must(loadSystemRecords(sys.System, suffix, 1, ids.fields))
	if id != "" && !slices.Contains(ids, id) {
		ids = append(ids[max(0, len(ids)+1-maxFormerClusters):], id)
		sys.Set(store.Cluster, suffix, encodeSystemRecord(1, ids.fields))
	}
}

// Service returns the id that the cluster, or its home, had at first. Restores do not change it.
func (m *StateMachine) Service() string {
	return cmp.Or(m.Registry().Cells().Service, m.History().Root, m.ClusterID())
}

// FormerAccount is Account, but also finds a tenant that was deleted or has left.
func (r *Registry) FormerAccount(id tenancy.ID) (*tenancy.Account, bool) {
	t, ok := r.tenants.Get(id.Number())
	if !ok {
		return nil, false
	}
	return t.account, true
}
