package restore

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// backUpChangedRecord returns a backup with right checksums, in which a node of the first tenant differs from its database's digest.
func backUpChangedRecord(t *testing.T) (path string, at fsm.Place) {
	c := newTestCluster(t)
	c.addTenants(1)
	at.Tenant = tenancy.IDFromNumber(1)
	at.Database = c.machine.Registry().Databases(at.Tenant)[0].Number
	empty, err := c.machine.LoadOnce(at.Tenant, at.Database)
	mustSucceed(t, err)
	draft := graph.NewDraft(empty, graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	_, err = draft.CreateNode(nil, value.NewMap([]string{"name"}, []value.Value{value.String("Lovelace")}))
	mustSucceed(t, err)
	c.apply(&command.GraphWrite{Header: c.header(), Tenant: at.Tenant, Database: at.Database, Changes: draft.Changes()})
	dump, err := c.machine.Dump(tenancy.ID{})
	mustSucceed(t, err)
	changed, err := fsm.Rebuild(fsm.Config{Dir: filepath.Join(t.TempDir(), "changed")}, func(put fsm.VisitRecord) error {
		return dump.Records(func(key, record []byte) error {
			return put(key, bytes.ReplaceAll(record, []byte("Lovelace"), []byte("Lovelorn")))
		})
	})
	mustSucceed(t, err)
	mustSucceed(t, dump.Close())
	defer func() { mustSucceed(t, changed.Close()) }()
	return (&testCluster{t: t, machine: changed, now: c.now}).backUp(t.TempDir()), at
}

func TestOpen_LetsNoChangedRecordPass(t *testing.T) {
	path, at := backUpChangedRecord(t)
	source := sourceAt(path)
	if image, err := Open(t.Context(), source, t.TempDir()); err == nil {
		t.Errorf("the backup was opened; closing it: %v", image.Close())
	}
	source.LoadsDatabases = true
	image, err := Open(t.Context(), source, t.TempDir())
	mustSucceed(t, err)
	defer func() { mustSucceed(t, image.Close()) }()
	if pinned, err := image.Pin(t.Context(), at.Tenant, at.Database); err == nil {
		pinned.Release()
		t.Error("the database was loaded")
	}
}
