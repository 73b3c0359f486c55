package fsm

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// TestLoad_ServesRaftWhileItLoads: the state that Raft needs is available before Load finishes, and Apply waits until
// the tenants are loaded.
func TestLoad_ServesRaftWhileItLoads(t *testing.T) {
	const count = 500
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	for i := range count {
		r.tenant(fmt.Sprint("t", i))
	}
	r.must(&command.RemoveMember{Header: r.header(), NodeID: "gone"})
	applied, term := r.m.Applied(), r.m.AppliedTerm()
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	m, err := Open(Config{Dir: "/node", Store: store.Options{}.WithFS(fs)})
	if err != nil {
		t.Fatal(err)
	}
	r.m = m
	if _, found := m.Hub().User("nobody"); found || m.Ledger().Book(tenancy.ID{}) != nil { // as they stay if Load meets damage
		t.Error("the hub's users and the ledger are not empty before Load")
	}
	go m.Load()
	if m.Applied() != applied || m.AppliedTerm() != term || m.ClusterID() != testCluster || !m.RemovedMember("gone") {
		t.Errorf("applied %d, term %d, cluster %q", m.Applied(), m.AppliedTerm(), m.ClusterID())
	}
	r.refuse(&command.CreateTenant{Header: r.header(), Name: "t499", Plan: "unlimited", Limits: noLimits()}, ErrTenantExists)
	m.AwaitLoad()
	if found := len(m.Registry().Tenants()); found != count {
		t.Errorf("%d tenants, not %d", found, count)
	}
}
