package api_test

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant's records come from all nodes, page by page, each once. A node that does not reply is named, and its records come
// when it is back. Records of others never appear.
func TestAudit_OwnRecordsOfAllNodes(t *testing.T) {
	c := apitest.StartWith(t, 3, apitest.Options{})
	account, key := c.Tenant(t, "ann")
	at := time.Now().Add(time.Second).Truncate(time.Millisecond) // after the records of the tenant's creation
	want := map[string]bool{}
	for i := range 30 {
		n := c.Nodes[i%3]
		id := fmt.Sprint("r", i)
		want[id] = true
		n.Service.AuditTrail().Record(audit.Record{Time: at.Add(time.Duration(i) * time.Millisecond), TenantID: account.ID.String(), Function: "cypher.read", Outcome: audit.OK, RequestID: id})
		n.Service.AuditTrail().Record(audit.Record{Time: at, TenantID: "t999", Function: "cypher.read", Outcome: audit.OK, RequestID: "foreign"})
		n.Service.AuditTrail().Record(audit.Record{Time: at, TenantID: account.ID.String(), Function: "health.read", Outcome: audit.OK, RequestID: "a probe"})
	}
	asked := c.Follower(t)
	principal := apitest.Authenticate(t, asked, key)
	read := func(q api.AuditQuery) api.AuditPage {
		t.Helper()
		q.Since = cmp.Or(q.Since, at.UTC().Format(time.RFC3339Nano))
		page, err := asked.Service.AuditTrail().Audit(t.Context(), principal, q)
		if err != nil {
			t.Fatal(err)
		}
		return page
	}
	apitest.WaitFor(t, "the records written", func() bool { return len(read(api.AuditQuery{Limit: 1000}).Entries) == 30 })
	q, last := api.AuditQuery{Limit: 7}, time.Time{}
	for range 6 {
		page := read(q)
		for _, e := range page.Entries {
			if !want[e.RequestID] || e.Time.Before(last) {
				t.Errorf("got record %+v twice, out of order, or of another tenant", e)
			}
			delete(want, e.RequestID)
			last = e.Time
		}
		q.Since = page.Next
	}
	if len(want) > 0 {
		t.Errorf("records were not returned: %v", want)
	}
	if page := read(api.AuditQuery{Since: at.Add(20 * time.Millisecond).UTC().Format(time.RFC3339Nano)}); len(page.Entries) != 10 {
		t.Errorf("got %d records since a time, want 10", len(page.Entries))
	}
	gone := c.Nodes[0]
	if gone == asked {
		gone = c.Nodes[1]
	}
	gone.Stop(t)
	if page := read(api.AuditQuery{Limit: 1000}); len(page.Missing) != 1 || page.Missing[0] != gone.Name && page.Missing[0] != gone.Raft.Self().ID || len(page.Entries) != 20 {
		t.Errorf("with %s stopped: got missing %v and %d records, want it missing and 20 records", gone.Name, page.Missing, len(page.Entries))
	}
	tooLong, err := peer.Marshal(map[string]uint64{strings.Repeat("n", 16<<10): 1})
	if err != nil {
		t.Fatal(err)
	}
	for _, since := range []string{"x", "!!", "AAAA", base64.RawURLEncoding.EncodeToString(tooLong)} {
		if _, err := asked.Service.AuditTrail().Audit(t.Context(), principal, api.AuditQuery{Since: since}); !isCode(err, apierror.BadRequest) {
			t.Errorf("since %.20q: got %v, want BAD_REQUEST", since, err)
		}
	}
}

// While the disk takes no records, no new requests begin, except those that can repair the cluster. When there is space
// again, everything works. Requests that end after the log is closed are at least reported in the node's own log.
func TestAudit_RefusesRequestsThatItCannotRecord(t *testing.T) {
	t.Parallel()
	var logged apitest.Logged
	c := apitest.StartWith(t, 1, apitest.Options{Logger: slog.New(slog.NewTextHandler(&logged, nil))})
	n := c.Nodes[0]
	away := n.AuditDir() + ".away"
	if err := os.Rename(n.AuditDir(), away); err != nil {
		t.Fatal(err)
	}
	record := audit.Record{Time: time.Now(), Function: "cypher.read", Outcome: audit.OK, Object: strings.Repeat("x", 200)}
	for written := 0; n.Audit.Check() == nil; written++ { // until this file is full, and the next one cannot be created
		if n.Service.AuditTrail().Record(record); written > 1_000_000 {
			t.Fatal("the log keeps accepting records without its directory")
		}
	}
	wantSaid(t, "a query", n.Service.AuditTrail().Audited(tenancy.PermissionCypherRead), apierror.Overloaded, "audit")
	if err := n.Service.AuditTrail().Audited(tenancy.PermissionClusterWrite); err != nil {
		t.Errorf("steering the cluster was refused: %v", err)
	}
	if figure(n, "nexus_audit_refusing") != 1 {
		t.Error("nexus_audit_refusing is not 1")
	}
	if err := os.Rename(away, n.AuditDir()); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "queries again", func() bool { return n.Service.AuditTrail().Audited(tenancy.PermissionCypherRead) == nil })
	if err := n.Audit.Close(); err != nil {
		t.Fatal(err)
	}
	record.RequestID = "too late"
	if n.Service.AuditTrail().Record(record); logged.Count("not recorded", "too late") == 0 {
		t.Error("a record was lost without a line in the node's log")
	}
}

// With audit.enabled = false a node has no records, no head and no audit metrics.
func TestAudit_MayBeOff(t *testing.T) {
	t.Parallel()
	c := apitest.StartWith(t, 1, apitest.Options{Unaudited: true, AuditHeadsEvery: time.Millisecond})
	_, key := c.Tenant(t, "ann")
	n := c.Nodes[0]
	must(t, n, key, "CREATE (:A)")
	n.Service.AuditTrail().Record(audit.Record{Time: time.Now(), Function: "cypher.write", Outcome: audit.OK})
	if err := n.Service.AuditTrail().Audited(tenancy.PermissionCypherRead); err != nil {
		t.Errorf("a query was refused: %v", err)
	}
	page, err := n.Service.AuditTrail().AuditAll(t.Context(), c.Operator(t, n), api.AuditQuery{})
	if err != nil || len(page.Entries)+len(page.Missing) > 0 {
		t.Errorf("records without an audit log: got %+v and error %v, want none", page, err)
	}
	if heads, _, _, err := n.Service.AuditTrail().AuditHeads(c.Operator(t, n)); err != nil || len(heads) > 0 {
		t.Errorf("heads without an audit log: got %+v and error %v, want none", heads, err)
	}
	if figure(n, "nexus_audit_records_total") != -1 {
		t.Error("there are audit metrics without an audit log")
	}
}

// Each node's head is written to the replicated log, so that a truncated audit log is found. The chain of administrative
// commands is the same on all nodes.
func TestAudit_HeadsAreReplicated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, AuditHeadsEvery: 50 * time.Millisecond})
		c.Tenant(t, "ann")
		for i, n := range c.Nodes {
			for range 5 + i {
				n.Service.AuditTrail().Record(audit.Record{Time: time.Now(), Function: "cypher.read", Outcome: audit.OK})
			}
		}
		leader := c.Leader(t)
		known := func() map[string]audit.Head {
			heads, _, _, err := leader.Service.AuditTrail().AuditHeads(c.Operator(t, leader))
			if err != nil {
				t.Fatal(err)
			}
			byNode := map[string]audit.Head{}
			for _, h := range heads {
				byNode[h.NodeID] = audit.Head{Seq: h.Seq, Hash: hex.EncodeToString(h.Hash[:])}
			}
			return byNode
		}
		id := func(n *apitest.Node) string { return n.Raft.Self().ID }
		apitest.WaitFor(t, "all heads in the log", func() bool {
			heads := known()
			for _, n := range c.Nodes {
				if heads[id(n)] != n.Audit.Head() {
					return false
				}
			}
			return true
		})
		heads := known()
		apitest.WaitFor(t, "one chain", func() bool {
			seq, hash := c.Nodes[0].Machine.AdminChain()
			for _, n := range c.Nodes[1:] {
				if otherSeq, other := n.Machine.AdminChain(); otherSeq != seq || other != hash {
					return false
				}
			}
			return seq >= 3 // the cluster, the tenant, its key
		})
		victim := c.Follower(t)
		node := id(victim)
		victim.Stop(t)
		if _, err := audit.Verify(victim.AuditDir(), node, heads[node]); err != nil {
			t.Fatalf("an unchanged audit log was found broken: %v", err)
		}
		files, err := filepath.Glob(filepath.Join(victim.AuditDir(), "*.jsonl"))
		if err != nil || len(files) != 1 {
			t.Fatalf("got files %v and error %v, want one file", files, err)
		}
		if err := os.Truncate(files[0], 0); err != nil {
			t.Fatal(err)
		}
		var broken *audit.BrokenError
		if _, err := audit.Verify(victim.AuditDir(), node, heads[node]); !errors.As(err, &broken) {
			t.Errorf("a truncated audit log: got %v, want a BrokenError", err)
		}
	})
}
