package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph"
)

// The words of a full-text index take several times the estimate by which its creation was accepted.
func TestMemory_AnIndexThatDoesNotFitFailsAndCanBeDropped(t *testing.T) {
	const budget = 3 << 20
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "words")
	again(t, n, budget)
	must(t, n, key, `UNWIND range(0, 149) AS i CREATE (:A {i: i, text: apoc.text.join([w IN range(1, 1000) | apoc.text.hexValue(i * 1000 + w)], ' ')})`)
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	must(t, n, key, "CREATE INDEX numbers FOR (a:A) ON a.i")
	must(t, n, key, "CALL db.awaitIndex('numbers')")
	for _, text := range []string{"CALL db.index.fulltext.queryNodes('words', 'a')", "CALL db.awaitIndex('words')"} {
		if _, err := ask(n, key, query.Request{Query: text}); err == nil || !strings.Contains(err.Error(), "does not fit in this node's memory.budget") {
			t.Errorf("%s: got %v", text, err)
		}
	}
	if got := must(t, n, key, "SHOW INDEXES YIELD name, state WHERE name = 'words' RETURN state").text(); got != `["FAILED"]` {
		t.Errorf("got the state %s", got)
	}
	if resident := n.Machine.Residency().ResidentBytes(); resident > budget {
		t.Errorf("%d bytes are in memory", resident)
	}
	must(t, n, key, "MATCH (a:A) WHERE a.i > 9 DELETE a")
	must(t, n, key, "DROP INDEX words")
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	if got := must(t, n, key, "CALL db.index.fulltext.queryNodes('words', '000a') YIELD node RETURN node.i").text(); got != "[0]" {
		t.Errorf("a smaller index finds %s", got)
	}
}

func TestMemory_ADatabaseLoadsWithoutTheIndexThatMakesItsImageTooLarge(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "words")
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	must(t, n, key, "CALL db.awaitIndex('words')")
	must(t, n, key, `UNWIND range(0, 149) AS i CREATE (:A {i: i, text: apoc.text.join([w IN range(1, 1000) | apoc.text.hexValue(i * 1000 + w)], ' ')})`)
	apitest.WaitFor(t, "an image", func() bool { return n.Machine.Cache().Figures().DiskBytes > 0 })
	again(t, n, 3<<20)
	if got := must(t, n, key, "MATCH (a:A) RETURN count(a)").text(); got != "[150]" {
		t.Errorf("got %s", got)
	}
	must(t, n, key, "DROP INDEX words")
}

func TestMemory_AReadLoadsNoSearchIndexThatASiblingMayNeedRoomFor(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "words")
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	must(t, n, key, `UNWIND range(0, 149) AS i CREATE (:A {i: i, text: apoc.text.join([w IN range(1, 1000) | apoc.text.hexValue(i * 1000 + w)], ' ')})`)
	apitest.WaitFor(t, "an image", func() bool { return n.Machine.Cache().Figures().DiskBytes > 0 })
	must(t, n, key, "CREATE DATABASE two")
	must(t, n, key, "USE two UNWIND range(1, 30000) AS i CREATE (:B {i: i})")
	again(t, n, 10<<20)
	account, _ := n.Machine.Registry().AccountNamed("words")
	pinned, err := n.Machine.Pin(t.Context(), account.ID, 0)
	if got := n.Machine.Cache().Figures(); err != nil || got.Hits == 0 || !pinned.Graph.Unbuilt(graph.NeedAll) {
		t.Errorf("got %+v (%v), want a load from the image without its index", got, err)
	}
	pinned.Release()
	must(t, n, key, "CALL db.index.fulltext.queryNodes('words', '000a')")
}

func TestMemory_AWriteUnderManyIndexesIsRefusedBeforeItsEntriesAreBuilt(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "indexes")
	labels := ""
	for i := range 70 {
		labels += fmt.Sprint(":L", i)
		must(t, n, key, fmt.Sprintf("CREATE INDEX FOR (n:L%d) ON (n.p, n.q)", i))
	}
	before := n.Machine.Applied()
	_, err := ask(n, key, query.Request{Query: "WITH apoc.text.repeat('x', 1000000) AS text CREATE (" + labels + " {p: text, q: text})"})
	if code(err) != refusal.QueryLimitExceeded || n.Machine.Residency().ResidentBytes() > 1<<20 {
		t.Errorf("got %v with %d bytes in memory, and %d entries in the log", err, n.Machine.Residency().ResidentBytes(), n.Machine.Applied()-before)
	}
}
