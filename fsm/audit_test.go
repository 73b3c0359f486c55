package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hivellm/nexus/fsm/command"
)

// The hash chain of administrative commands and the nodes' audit heads survive a restart. A head never moves backwards,
// and rejected commands are not in the chain.
func TestAudit_ChainAndHeadsAreKept(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	before, hash := r.m.AdminChain()
	r.tenant("acme")
	seq, after := r.m.AdminChain()
	if seq != before+1 || hash == after {
		t.Fatalf("a tenant made: chain of %d, then %d", before, seq)
	}
	r.refuse(&command.CreateTenant{Header: r.header(), Name: "acme", Plan: "free", Limits: noLimits()}, ErrTenantExists)
	if again, same := r.m.AdminChain(); again != seq || same != after {
		t.Error("a refused command stands in the chain")
	}
	for _, n := range []uint64{7, 5} {
		r.must(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{NodeID: "n1", Seq: n, Hash: command.AuditHash{byte(n)}}, {NodeID: "n0", Seq: 1}}})
	}
	if result := r.apply(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{Seq: 1}}})[0]; result.Err == nil {
		t.Error("a head of nobody was taken")
	}
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	if again, same := r.m.AdminChain(); again != seq || same != after {
		t.Errorf("after a restart: %d records", again)
	}
	heads := r.m.AuditHeads()
	if len(heads) != 2 || heads[0].NodeID != "n0" || heads[1].Seq != 7 || heads[1].Hash != (command.AuditHash{7}) || heads[1].NotedMs == 0 {
		t.Errorf("heads %+v", heads)
	}
}

func TestFork_LeavesAHeadForTheRecordsThatItLoses(t *testing.T) {
	for clusterID, lost := range map[string]string{testCluster: "n2", "restored": "cluster " + testCluster} {
		r := newRig(t)
		r.must(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{NodeID: "n2", Seq: 7}}})
		nowMs := r.m.AuditHeads()[0].NotedMs + 3_600_000
		if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: clusterID, Lost: []string{"n2"}, NowMs: nowMs}); err != nil {
			t.Fatal(err)
		}
		if heads := r.m.AuditHeads(); len(heads) != 1 || heads[0].NodeID != lost || heads[0].NotedMs != nowMs {
			t.Errorf("got the heads %+v, want one of %q that reaches up to the fork", heads, lost)
		}
	}
}
