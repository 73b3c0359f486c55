package api_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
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
		if _, err := ask(n, key, statement.Request{Query: text}); err == nil || !strings.Contains(err.Error(), "does not fit in this node's memory.budget") {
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

// A partition of a full-text index takes thirty times the memory that it counts in storage.
func TestMemory_IndexesTakeNoMoreThanTheQuotaAllows(t *testing.T) {
	const (
		quota, allowed = 6 << 20, 36 << 20
		fill           = "UNWIND range($i * 500, $i * 500 + 499) AS i CREATE (:V {p: toString(i), t: 'a b c d e f g h i j k l m n o p q r s t u v w x y z'})"
		index          = "CREATE FULLTEXT INDEX f$i FOR (n:V|X$i) ON EACH [n.t, n.p] OPTIONS {indexConfig: {`fulltext.partitioned`: true}}"
	)
	for name, steps := range map[string][]string{"the data comes first": {fill, index}, "the indexes come first": {index, fill}} {
		t.Run(name, func(t *testing.T) {
			c := apitest.Start(t, 1)
			n := c.Nodes[0]
			_, key := c.TenantWith(t, tenants.Spec{Name: "words", Plan: "free", Limits: tenancy.Limits{MaxStorageBytes: tenancy.LimitOf(quota)}})
			refused := false
			for _, step := range steps {
				for i := range 8 {
					_, err := ask(n, key, statement.Request{Query: strings.ReplaceAll(step, "$i", fmt.Sprint(i))})
					if err == nil && step == index {
						_, err = ask(n, key, statement.Request{Query: fmt.Sprintf("CALL db.awaitIndex('f%d')", i)})
					}
					if refused = refused || err != nil; err != nil && !strings.Contains(err.Error(), "max_storage_bytes") {
						t.Fatalf("the error does not name the limit: %v", err)
					}
				}
			}
			if resident := n.Machine.Residency().ResidentBytes(); !refused || resident > allowed*8/7+1<<20 {
				t.Errorf("%d bytes are in memory; refused: %t", resident, refused)
			}
			must(t, n, key, "MATCH (n:V) DELETE n")
		})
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

// The estimate of a cold database with many sets of labels is far too low, so its sibling's index takes its room.
func TestMemory_ADatabaseLoadsBesideTheSearchIndexOfItsSibling(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "words")
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	must(t, n, key, `UNWIND range(0, 149) AS i CREATE (:A {i: i, text: apoc.text.join([w IN range(1, 1000) | apoc.text.hexValue(i * 1000 + w)], ' ')})`)
	first := n.Machine.Residency().ResidentBytes()
	must(t, n, key, "CREATE DATABASE two")
	must(t, n, key, "USE two UNWIND range(1, 7500) AS i CREATE (n:B) SET n:$([j IN range(1, 6) | 'L' + toString((i + j * 131) % 4000)])")
	budget := (first + n.Machine.Residency().ResidentBytes()) / 2
	again(t, n, budget)
	must(t, n, key, "CALL db.index.fulltext.queryNodes('words', '000a')")
	account, _ := n.Machine.Registry().AccountNamed("words")
	inUse, err := n.Machine.Pin(t.Context(), account.ID, 0)
	if err != nil {
		t.Fatal(err)
	}
	two, _ := n.Machine.Registry().Database(account.ID, "two")
	_, err = n.Machine.Pin(t.Context(), account.ID, two.Number)
	if resident := n.Machine.Residency().ResidentBytes(); !errors.As(err, new(*fsm.TooBigError)) || resident > budget {
		t.Fatalf("while the tenant is in use: got %v with %d of %d bytes, want a refusal", err, resident, budget)
	}
	inUse.Release()
	for range 2 {
		if got := must(t, n, key, "USE two MATCH (b:B) RETURN count(b)").text() + must(t, n, key, "MATCH (a:A) RETURN count(a)").text(); got != "[7500][150]" {
			t.Errorf("got %s", got)
		}
	}
	apitest.WaitFor(t, "memory within the budget", func() bool { return n.Machine.Residency().ResidentBytes() <= budget })
}

// The estimates of vector indexes, and of a cold database that has them, are far too high.
func TestMemory_AnEstimateRefusesNoLoadWriteOrIndex(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "vectors")
	must(t, n, key, "CREATE VECTOR INDEX a FOR (n:A) ON n.e")
	must(t, n, key, "CREATE VECTOR INDEX b FOR (n:B) ON n.e")
	must(t, n, key, "UNWIND range(1, 300) AS i CREATE (:A:B {e: [x IN range(1, 768) | rand()]})")
	must(t, n, key, "CREATE DATABASE two")
	must(t, n, key, "USE two CREATE (:C {text: 'word'})")
	neighbour, neighboursKey := c.Tenant(t, "neighbour")
	must(t, n, neighboursKey, "UNWIND range(1, 200) AS i CREATE ({i: i})")
	budget := n.Machine.Residency().ResidentBytes() * 5 / 4
	const search = "CALL db.index.vector.queryNodes('b', 1, [x IN range(1, 768) | 1.0])"
	for _, statements := range [][]string{
		{search},
		{"USE two MATCH (c:C) RETURN c", "USE two UNWIND range(1, 100) AS i CREATE (:C)", search},
		{"USE two CREATE FULLTEXT INDEX words FOR (c:C) ON EACH [c.text]", "USE two CALL db.awaitIndex('words')"},
		{"USE two CALL db.awaitIndex('words')", search},
	} {
		again(t, n, budget)
		inUse, err := n.Machine.Pin(t.Context(), neighbour.ID, 0) // so no load can reserve the whole budget
		if err != nil {
			t.Fatal(err)
		}
		if statements[0] == search { // a query's own load waits for its reservation
			inUse.Release()
			inUse = fsm.Pinned{}
		}
		for _, text := range statements {
			must(t, n, key, text)
		}
		inUse.Release()
	}
}

// The estimate of a cold database with a full-text index is far too low.
func TestMemory_WritesLeaveTheIndexOfAColdSiblingItsRoom(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	account, key := c.Tenant(t, "words")
	must(t, n, key, "CREATE FULLTEXT INDEX words FOR (a:A) ON EACH [a.text]")
	must(t, n, key, `UNWIND range(0, 149) AS i CREATE (:A {i: i, text: apoc.text.join([w IN range(1, 1000) | apoc.text.hexValue(i * 1000 + w)], ' ')})`)
	must(t, n, key, "CREATE DATABASE two")
	again(t, n, n.Machine.Residency().ResidentBytes()*3/2)
	must(t, n, key, "USE two CREATE ()")
	apitest.WaitFor(t, "the sibling's load", func() bool { return n.Machine.Residency().Resident(account.ID, 0) })
	must(t, n, key, "CALL db.index.fulltext.queryNodes('words', '000a')")
}

func TestMemory_WritesLeaveRoomForAnIndexThatIsBuiltAgain(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "vectors")
	must(t, n, key, "CREATE DATABASE two")
	must(t, n, key, "CREATE VECTOR INDEX a FOR (n:A) ON n.e")
	must(t, n, key, "UNWIND range(1, 3000) AS i CREATE (:A {e: [x IN range(1, 16) | rand()]})") // too small for an image
	const search = "CALL db.index.vector.queryNodes('a', 1, [x IN range(1, 16) | 1.0])"
	must(t, n, key, search)
	budget := n.Machine.Residency().ResidentBytes() * 8 / 7
	for _, database := range []string{"neo4j", "two"} {
		again(t, n, budget)
		must(t, n, key, "MATCH (a:A) RETURN count(a)")
		write := fmt.Sprintf("USE %s CREATE ({text: apoc.text.repeat('x', %d)})", database, budget/6)
		if _, err := ask(n, key, statement.Request{Query: write}); code(err) != apierror.Overloaded {
			t.Errorf("a write to %s takes the index's room: %v", database, err)
		}
		must(t, n, key, search)
	}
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
	_, err := ask(n, key, statement.Request{Query: "WITH apoc.text.repeat('x', 1000000) AS text CREATE (" + labels + " {p: text, q: text})"})
	if code(err) != apierror.QueryLimitExceeded || n.Machine.Residency().ResidentBytes() > 1<<20 {
		t.Errorf("got %v with %d bytes in memory, and %d entries in the log", err, n.Machine.Residency().ResidentBytes(), n.Machine.Applied()-before)
	}
}
