package api_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// textBatch creates nodes of 1 KiB each.
	textBatch = "UNWIND range(1, 500) AS i CREATE (:Text {i: i, text: '%01024d'})"
	countAll  = "MATCH (t:Text) RETURN count(t) AS n"
)

func write(t *testing.T, n *apitest.Node, key string, batches int) {
	t.Helper()
	for range batches {
		must(t, n, key, fmt.Sprintf(textBatch, 0))
	}
}

// again restarts a node with another memory budget.
func again(t *testing.T, n *apitest.Node, budget uint64) {
	t.Helper()
	n.Stop(t)
	n.MemoryBudgetBytes = budget
	n.Restart(t)
}

// tooBig checks that an error refuses because of the node's memory, and contains both sizes.
func tooBig(t *testing.T, what string, err error, want apierror.Code, budget uint64) {
	t.Helper()
	var e *apierror.Error
	if !errors.As(err, &e) || e.Code != want {
		t.Fatalf("%s: got %v, want %s", what, err, want)
	}
	if e.Quota != string(tenancy.QuotaResidentBytes) || e.Limit != budget || e.Used == 0 || e.Hint == "" {
		t.Errorf("%s: got %+v, want both sizes and a hint", what, e)
	}
}

// TestMemory_ADatabaseTooLargeIsRefusedAndKept: a node restarts with less memory than a tenant needs. The tenant's reads and
// writes are refused with both sizes, another tenant still works, and with more memory all data is there again.
func TestMemory_ADatabaseTooLargeIsRefusedAndKept(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, large := c.Tenant(t, "large")
	_, small := c.Tenant(t, "small")
	write(t, n, large, 8)
	must(t, n, small, "CREATE (:Text {i: 0})")
	_, before := n.Machine.Digests()
	const budget = 2 << 20
	again(t, n, budget)
	for _, text := range []string{countAll, "CREATE (:Text {i: -1})", "MATCH (t:Text) DETACH DELETE t", "CREATE INDEX FOR (t:Text) ON (t.i)"} {
		_, err := ask(n, large, statement.Request{Query: text})
		tooBig(t, text, err, apierror.DatabaseUnavailable, budget)
	}
	_, err := begin(c, large, 0, transaction.TxSpec{})
	tooBig(t, "begin", err, apierror.DatabaseUnavailable, budget)
	_, err = n.Service.Schema(t.Context(), apitest.Authenticate(t, n, large), "")
	tooBig(t, "its schema", err, apierror.DatabaseUnavailable, budget)
	must(t, n, small, "CREATE (:Text {i: 1})")
	if got := must(t, n, small, countAll).text(); got != "[2]" {
		t.Errorf("the other tenant: got %s nodes, want 2", got)
	}
	again(t, n, 0)
	if got := must(t, n, large, countAll).text(); got != "[4000]" {
		t.Errorf("with enough memory: got %s nodes, want 4000", got)
	}
	_, after := n.Machine.Digests()
	if before[0].Meta.Digest != after[0].Meta.Digest || before[0].Meta.Bytes != after[0].Meta.Bytes {
		t.Errorf("the data has changed: it was %+v and is %+v", before[0].Meta, after[0].Meta)
	}
}

// TestMemory_ATenantThatGrowsIsRefusedInTime: writes, and a new index, are refused before the tenant becomes too large to be
// loaded. It can always be read and deleted from, and can then grow again.
func TestMemory_ATenantThatGrowsIsRefusedInTime(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, grows := c.Tenant(t, "grows")
	_, beside := c.Tenant(t, "beside")
	const budget = 4 << 20
	again(t, n, budget)
	acknowledged := 0
	var refused error
	for ; refused == nil && acknowledged < 100; acknowledged++ {
		_, refused = ask(n, grows, statement.Request{Query: fmt.Sprintf(textBatch, 0)})
	}
	acknowledged-- // the last one was refused
	tooBig(t, "a write that grows", refused, apierror.Overloaded, budget)
	_, err := ask(n, grows, statement.Request{Query: "CREATE INDEX FOR (t:Text) ON (t.text)"})
	tooBig(t, "an index over texts", err, apierror.Overloaded, budget)
	again(t, n, budget)
	if got := must(t, n, grows, countAll).text(); got != fmt.Sprintf("[%d]", acknowledged*500) {
		t.Errorf("%d batches were acknowledged, but there are %s nodes", acknowledged, got)
	}
	must(t, n, beside, "CREATE (:Text)")
	must(t, n, grows, "MATCH (t:Text) WHERE t.i > 250 DETACH DELETE t")
	must(t, n, grows, "CREATE (:Text {i: -1})")
	if n.Machine.Residency().ResidentBytes() > budget {
		t.Errorf("%d bytes are in memory, want at most %d", n.Machine.Residency().ResidentBytes(), budget)
	}
}

// TestMemory_TakenByThoseInUse: an open transaction keeps its tenant in memory. Another tenant that does not fit waits until
// its own time limit and is refused. When the transaction has ended, it is served.
func TestMemory_TakenByThoseInUse(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, one := c.Tenant(t, "one")
	_, two := c.Tenant(t, "two")
	write(t, n, one, 4)
	write(t, n, two, 4)
	again(t, n, n.Machine.Residency().ResidentBytes()*3/4)
	held, err := begin(c, one, 0, transaction.TxSpec{})
	if err == nil {
		_, err = held.run(countAll)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{countAll, "CREATE (:Text)"} {
		if _, err := ask(n, two, statement.Request{Query: text, Timeout: 300 * time.Millisecond}); code(err) != apierror.Overloaded && code(err) != apierror.QueryLimitExceeded {
			t.Errorf("%s with the memory in use: got %v, want OVERLOADED or QUERY_LIMIT_EXCEEDED", text, err)
		}
	}
	if err := held.rollback(); err != nil {
		t.Fatal(err)
	}
	if got := must(t, n, two, countAll).text(); got != "[2000]" {
		t.Errorf("after the transaction: got %s nodes, want 2000", got)
	}
}

// TestMemory_AFollowerThatCannotLoad: strong reads are served by the leader, like those of a damaged copy. Local reads are
// refused with the reason. Writes through the follower work, and it applies all of them.
func TestMemory_AFollowerThatCannotLoad(t *testing.T) {
	c := apitest.Start(t, 3)
	leader := c.Leader(t)
	var follower *apitest.Node
	for _, n := range c.Nodes {
		if n != leader {
			follower = n
		}
	}
	_, key := c.Tenant(t, "large")
	write(t, leader, key, 6)
	const budget = 1 << 20
	again(t, follower, budget)
	apitest.Authenticate(t, follower, key)
	served := must(t, follower, key, countAll)
	if served.text() != "[3000]" || served.summary.Node != leader.Name {
		t.Errorf("a strong read through the follower: got %s from %s, want 3000 from the leader", served.text(), served.summary.Node)
	}
	_, err := ask(follower, key, statement.Request{Query: countAll, Consistency: statement.Local})
	tooBig(t, "a local read", err, apierror.DatabaseUnavailable, budget)
	made := must(t, follower, key, "CREATE (:Text {i: -1})")
	_, err = ask(follower, key, statement.Request{Query: countAll, Bookmark: made.summary.Bookmark})
	tooBig(t, "a read at a bookmark", err, apierror.DatabaseUnavailable, budget)
	if follower.Machine.Residency().ResidentBytes() > budget {
		t.Errorf("%d bytes are in memory, want at most %d", follower.Machine.Residency().ResidentBytes(), budget)
	}
	equalDigests(t, c)
}
