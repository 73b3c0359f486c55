package api_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/value"
)

// stuckAfter writes rows in batches of one, and never ends with the row after the given ones.
const stuckAfter = `UNWIND range(1, 4) AS x CALL (x) { CREATE (:Stuck {x: x}) WITH x WHERE x > $rows
	UNWIND range(1, 1000000) AS a UNWIND range(1, 1000000) AS b WITH a WHERE a < 0 RETURN count(a) AS n } IN TRANSACTIONS OF 1 ROWS`

// afterBatches checks an error after which batches have stayed.
func afterBatches(t *testing.T, err error, code apierror.Code, batches uint64) *apierror.Error {
	t.Helper()
	refused := &apierror.Error{}
	if !errors.As(err, &refused) || refused.Code != code || refused.More.Batches != batches {
		t.Errorf("got %v after %d batches, want %s after %d", err, refused.More.Batches, code, batches)
	}
	return refused
}

// TestBatches_CommitOneByOne runs queries with CALL { … } IN TRANSACTIONS on the leader and on a follower.
func TestBatches_CommitOneByOne(t *testing.T) {
	s := newRealScene(t)
	must(t, s.leader, s.key, "CREATE CONSTRAINT FOR (u:Unique) REQUIRE u.x IS UNIQUE")
	for _, n := range []*apitest.Node{s.leader, s.follower} {
		t.Run("on "+map[bool]string{true: "the leader", false: "a follower"}[n == s.leader], func(t *testing.T) {
			got := must(t, n, s.key, `UNWIND range(1, 5) AS x CREATE (n:N {x: x}) WITH collect(n) AS made RETURN size(made)`)
			before := got.summary.Stats
			got = must(t, n, s.key, `MATCH (n:N) WITH n ORDER BY n.x CALL (n) { SET n.y = n.x * 2 CREATE (n)-[:R]->(m:M) RETURN m } IN TRANSACTIONS OF 2 ROWS
				RETURN n.x + n.y AS sum, count { (n)-->(m) } AS one`)
			if want := "[3,1][6,1][9,1][12,1][15,1]"; got.text() != want || got.summary.Stats.NodesCreated != before.NodesCreated {
				t.Errorf("got %s with %+v, want %s and 5 nodes created", got.text(), got.summary.Stats, want)
			}
			read, err := ask(s.third, s.key, statement.Request{Query: "MATCH (m:M) RETURN count(m)", Bookmark: got.summary.Bookmark})
			if err != nil || read.text() != "[5]" {
				t.Errorf("another node at the bookmark: got %v and error %v, want [5]", read, err)
			}
			must(t, n, s.key, "MATCH (n) CALL (n) { DETACH DELETE n } IN TRANSACTIONS OF 3 ROWS")

			_, err = ask(n, s.key, statement.Request{Query: "UNWIND [1, 2, 2, 3] AS x CALL (x) { CREATE (:Unique {x: x}) } IN TRANSACTIONS OF 1 ROWS"})
			afterBatches(t, err, apierror.ConstraintViolation, 2)
			got = must(t, n, s.key, `UNWIND [3, 3, 4] AS x CALL (x) { CREATE (:Unique {x: x}) } IN TRANSACTIONS OF 1 ROWS ON ERROR CONTINUE REPORT STATUS AS s
				RETURN s.committed AS c, s.errorMessage CONTAINS 'already' AS e`)
			if want := "[true,null][false,true][true,null]"; got.text() != want {
				t.Errorf("with ON ERROR CONTINUE: got %s, want %s", got.text(), want)
			}
			got = must(t, n, s.key, `CALL apoc.periodic.iterate('UNWIND [5, 6, 6, 7] AS x RETURN x', 'CREATE (:Unique {x: x})', {batchSize: 1})
				YIELD batches, failedBatches, committedOperations, errorMessages RETURN batches, failedBatches, committedOperations, size(keys(errorMessages))`)
			if want := "[4,1,3,1]"; got.text() != want {
				t.Errorf("apoc.periodic.iterate: got %s, want %s", got.text(), want)
			}
			for range 2 { // the repetition would fail before its first batch
				_, err = ask(n, s.key, statement.Request{Query: "UNWIND [70, 70] AS x CALL (x) { CREATE (:Unique {x: x}) } IN TRANSACTIONS OF 1 ROWS", IdempotencyKey: n.Name})
				afterBatches(t, err, apierror.ConstraintViolation, 1)
			}
			must(t, n, s.key, "MATCH (n) DETACH DELETE n")
		})
	}
}

// TestBatches_EndBetweenTwo: what was committed before the end of a query stays, and the error tells how much that is.
func TestBatches_EndBetweenTwo(t *testing.T) {
	s := newRealScene(t)
	rows := func(n int64) *value.Map { return value.NewMap([]string{"rows"}, []value.Value{value.Int(n)}) }
	for i, n := range []*apitest.Node{s.leader, s.follower} {
		_, err := ask(n, s.key, statement.Request{Query: stuckAfter, Parameters: rows(2), Timeout: time.Second})
		if told := afterBatches(t, err, apierror.QueryLimitExceeded, 2); !strings.Contains(told.Detail, "2 batches") {
			t.Errorf("got the detail %q, want the number of batches", told.Detail)
		}
		stuck := run(n, s.key, "batches", statement.Request{Query: stuckAfter, Parameters: rows(3)})
		apitest.WaitFor(t, "three batches", func() bool { return s.count(t, s.third, "Stuck") == []string{"[5]", "[10]"}[i] })
		for _, q := range listed(t, s.Cluster, n, 1) {
			if err := n.Service.Activity().Kill(t.Context(), s.Operator(t, n), q.ID); err != nil {
				t.Fatal(err)
			}
		}
		afterBatches(t, stoppedWith(t, stuck, apierror.QueryKilled), apierror.QueryKilled, 3)
	}
}

// TestBatches_ALostAnswerIsNotRepeated loses the connection of a follower while the leader writes for it.
func TestBatches_ALostAnswerIsNotRepeated(t *testing.T) {
	s := newRealScene(t)
	lost := run(s.follower, s.key, "batches", statement.Request{Query: stuckAfter, Parameters: value.NewMap([]string{"rows"}, []value.Value{value.Int(1)})})
	apitest.WaitFor(t, "a batch", func() bool { return s.count(t, s.third, "Stuck") == "[1]" })
	s.Links.Sever(s.follower.Name, s.leader.Name)
	endedWith(t, lost, apierror.UnknownOutcome)
	if got := s.count(t, s.follower, "Stuck"); got != "[1]" {
		t.Errorf("got %s nodes, want 1: the query ran again", got)
	}
}

// TestBatches_InATransaction: such a query commits by itself, so no transaction that can be rolled back accepts it.
func TestBatches_InATransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const batches = "UNWIND [1, 2] AS x CALL (x) { CREATE (:N) } IN TRANSACTIONS OF 1 ROWS RETURN count(*)"
		s := newScene(t)
		_, err := mustBegin(t, s.Cluster, s.key, transaction.TxSpec{}).run(batches)
		wantCode(t, "in a transaction over HTTP", err, apierror.BadRequest)
		for _, n := range []*apitest.Node{s.leader, s.follower} {
			c := connection{t, n, s.key}
			_, err := c.hold(transaction.TxSpec{}).run(batches)
			wantCode(t, "in a connection's transaction", err, apierror.BadRequest)
			first := c.hold(transaction.TxSpec{Implicit: true})
			first.mustRun(batches, "[2]")
			if done := first.mustCommit(); done.Bookmark == "" {
				t.Error("the commit has no bookmark")
			}
			second := c.hold(transaction.TxSpec{Implicit: true})
			second.mustRun("RETURN 1", "[1]")
			_, err = second.run(batches)
			wantCode(t, "after another query", err, apierror.BadRequest)
		}
		if got := s.count(t, s.third, "N"); got != "[4]" {
			t.Errorf("got %s nodes, want 4", got)
		}
	})
}
