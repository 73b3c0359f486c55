package api_test

import (
	"context"
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

const manyNodes = `UNWIND range(1, 60000) AS i CREATE (:Many {i: i})`

// TestLanes_ALargeWriteIsOne: single statements create, update and delete more data than fits into one command.
func TestLanes_ALargeWriteIsOne(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	r.must(p, "CREATE INDEX FOR (m:Many) ON (m.i)")
	if w := r.must(p, manyNodes+" RETURN count(*) AS n"); w.rows() != "[60000]" || w.result.Summary.Stats.NodesCreated != 60_000 {
		t.Fatalf("%s, %+v", w.rows(), w.result.Summary.Stats)
	}
	r.must(p, "MATCH (m:Many {i: 7}) CREATE (h:Hub) WITH h MATCH (m:Many) CREATE (h)-[:HAS]->(m)")
	for query, want := range map[string]string{
		"MATCH (m:Many) SET m.i = m.i + 1, m.x = 1 RETURN count(m)": "[60000]",
		"MATCH (h:Hub) DETACH DELETE h RETURN count(*)":             "[1]",
	} {
		if got := r.must(p, query).rows(); got != want {
			t.Errorf("%s: %s", query, got)
		}
	}
	if got := r.must(p, "MATCH (m:Many {i: 60001}) RETURN m.x").rows(); got != "[1]" {
		t.Errorf("%s", got)
	}
	r.must(p, "MATCH (n) DETACH DELETE n")
	if meta, err := r.node.Machine.Meta(p.Tenant, p.Database); err != nil || meta.Nodes+meta.Relationships != 0 {
		t.Errorf("%+v, %v", meta, err)
	}
}

// TestLanes_ALargeWriteThatEndsLeavesNothing: a large write that is killed, or violates a quota or constraint near its
// end, has no effect, and later writes succeed. With an idempotency key, its error is recorded.
func TestLanes_ALargeWriteThatEndsLeavesNothing(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	r.must(p, "CREATE CONSTRAINT one FOR (m:Many) REQUIRE m.i IS UNIQUE")
	r.must(p, "CREATE (:Many {i: 59999})")
	killed := r.job(manyNodes, "")
	ctx, kill := context.WithCancel(t.Context())
	killed.Wrote = func(int) { kill() }
	if _, err := r.writeQueues.Run(ctx, r.term, p, killed.Job); err == nil {
		t.Error("a killed write happened")
	}
	for range 2 { // the second time it is replayed
		doubled := r.start(p, r.job(manyNodes, "key"))
		var refused *cypher.Error
		if <-doubled.done; !errors.As(doubled.err, &refused) || refused.Type != cypher.ConstraintValidationFailed {
			t.Errorf("%v", doubled.err)
		}
	}
	r.limitNodes(p, 55_000)
	full := r.start(p, r.job("MATCH (m:Many) DELETE m WITH count(*) AS n UNWIND range(1, 60000) AS i CREATE (:Many {i: i})", ""))
	behind := r.start(p, r.job("MATCH (n) RETURN count(n) AS n", ""))
	var quota *tenancy.QuotaError
	if <-full.done; !errors.As(full.err, &quota) {
		t.Errorf("%v", full.err)
	}
	if <-behind.done; behind.err != nil || behind.rows() != "[1]" {
		t.Errorf("%v %s", behind.err, behind.rows())
	}
}

// TestLanes_OthersWriteBesideALargeWrite: another tenant's writes complete while a large write is proposing its parts.
func TestLanes_OthersWriteBesideALargeWrite(t *testing.T) {
	r := newRig(t)
	p, other := r.place("ann"), r.place("bob")
	parts := 0
	large := r.job(manyNodes, "")
	large.Wrote = func(int) {
		if parts++; parts == 3 {
			r.must(other, "CREATE (:Beside)")
			if meta, err := r.node.Machine.Meta(p.Tenant, p.Database); err != nil || meta.Nodes != 0 {
				t.Errorf("%+v is seen (%v)", meta, err)
			}
		}
	}
	if <-r.start(p, large).done; large.err != nil || parts < 3 {
		t.Fatalf("%v after %d parts", large.err, parts)
	}
}

// TestLanes_ALargeWriteEndsWithItsTerm: a large write that outlives its term has no effect, and may be retried on the
// new leader.
func TestLanes_ALargeWriteEndsWithItsTerm(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	large := r.job(manyNodes, "")
	begun := make(chan struct{})
	large.Wrote = func(int) {
		select {
		case <-begun:
		default:
			close(begun)
			r.writeQueues.Close()
		}
	}
	if <-r.start(p, large).done; !errors.Is(large.err, leader.ErrNotTaken) {
		t.Errorf("%v", large.err)
	}
	r.writeQueues.Wait()
	if meta, err := r.node.Machine.Meta(p.Tenant, p.Database); err != nil || meta.Nodes != 0 {
		t.Errorf("%+v, %v", meta, err)
	}
}
