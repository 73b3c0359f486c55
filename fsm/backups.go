package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
)

var backupsSuffix = []byte("backups")

func (c *clusterRecord) backupFields(f *fields.Codec) { f.Bool(&c.expectsBackups) }

func (st *state) loadBackups(sys store.System) error {
	return loadSystemRecords(sys, backupsSuffix, 1, st.cluster.backupFields)
}

func (b *clusterBatch) expectBackups(c *command.ExpectBackups) Result {
	b.state.cluster.expectsBackups = c.Expected
	b.changed = true
	b.records.System().Set(store.Cluster, backupsSuffix, encodeSystemRecord(1, b.state.cluster.backupFields))
	return Result{}
}

// ExpectsBackups reports whether the cluster has had scheduled backups, and its operator has not switched them off.
func (m *StateMachine) ExpectsBackups() bool { return m.published.Load().cluster.expectsBackups }
