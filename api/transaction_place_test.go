package api_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

// TestTransactions_Apart: transactions do not affect other tenants or databases, and end with their database.
func TestTransactions_Apart(t *testing.T) {
	c := apitest.Start(t, 3)
	for name, test := range map[string]func(*testing.T, *apitest.Cluster, string){
		"two databases":            txDatabases,
		"two tenants":              txTenants,
		"a database that is gone":  txDropped,
		"idle":                     txIdle,
		"a client that vanishes":   txVanished,
		"a commit and a transfer":  txTransfer,
		"too many steps are heard": txSteps,
	} {
		t.Run(name, func(t *testing.T) {
			_, key := c.Tenant(t, "apart "+name)
			for _, n := range c.Nodes {
				apitest.Authenticate(t, n, key)
			}
			test(t, c, key)
		})
	}
}

// wantSaid checks an error's code and words in its detail.
func wantSaid(t *testing.T, what string, err error, want apierror.Code, words string) {
	t.Helper()
	var e *apierror.Error
	if !errors.As(err, &e) || e.Code != want || !strings.Contains(e.Detail, words) {
		t.Errorf("%s: got %v, want %s with %q", what, err, want, words)
	}
}

// database creates a database and waits until every node knows it.
func database(t *testing.T, c *apitest.Cluster, key, name string) {
	t.Helper()
	p := apitest.Authenticate(t, c.Nodes[0], key)
	if _, err := c.Nodes[0].Service.CreateDatabase(t.Context(), p, name, nil); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes {
		apitest.WaitFor(t, name, func() bool {
			_, err := ask(n, key, statement.Request{Query: "RETURN 1 AS x", Database: name})
			return err == nil
		})
	}
}

func txDatabases(t *testing.T, c *apitest.Cluster, key string) {
	database(t, c, key, "other")
	in := func(database, text string) string {
		t.Helper()
		got, err := ask(c.Nodes[1], key, statement.Request{Query: text, Database: database})
		if err != nil {
			t.Fatal(err)
		}
		return got.text()
	}
	for _, name := range []string{"default", "other"} {
		in(name, "CREATE (:Counter {of: '"+name+"', n: 0})")
	}
	const up, look = "MATCH (k:Counter) SET k.n = k.n + 1 RETURN k.of AS of, k.n AS n", "MATCH (k:Counter) RETURN k.of AS of, k.n AS n"
	here, there := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{Database: "other"})
	here.mustRun(t, up, `["default",1]`)
	there.mustRun(t, up, `["other",1]`)
	if got := in("other", up); got != `["other",1]` {
		t.Errorf("the other database: got %s, want 1", got)
	}
	here.mustCommit(t) // a change of the node with the same id in the other database is no conflict
	_, err := there.commit()
	wantSaid(t, "of what was changed there", err, apierror.Conflict, "was changed since it began")
	for name, want := range map[string]string{"default": `["default",1]`, "other": `["other",1]`} {
		if got := in(name, look); got != want {
			t.Errorf("database %s: got %s", name, got)
		}
	}
	s := mustBegin(t, c, key, transaction.TxSpec{Database: "other"})
	n := s.node()
	_, err = n.Service.Transactions().Cypher(t.Context(), s.id, statement.Request{Principal: apitest.Authenticate(t, n, key), Query: look, Database: "default"}, &answer{})
	wantSaid(t, "a statement for another database", err, apierror.BadRequest, `the database "other"`)
	s.mustRun(t, look, `["other",1]`)
	if err := s.rollback(); err != nil {
		t.Error(err)
	}
}

// txTenants: one tenant's open transactions do not affect the other's steps, conflicts and metrics.
func txTenants(t *testing.T, c *apitest.Cluster, key string) {
	_, other := c.Tenant(t, t.Name()+" other")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, other)
	}
	for _, each := range []string{key, other} {
		must(t, c.Nodes[0], each, "CREATE (:Thing {id: 1, n: 0})")
	}
	const up = "MATCH (x:Thing {id: 1}) SET x.n = x.n + 1 RETURN x.n AS n, id(x) AS i"
	theirs := mustBegin(t, c, other, transaction.TxSpec{})
	theirs.mustRun(t, up, "[1,0]")
	open := make([]*session, 16)
	for i := range open {
		open[i] = mustBegin(t, c, key, transaction.TxSpec{})
		open[i].mustRun(t, up, "[1,0]")
	}
	open[0].mustCommit(t)
	theirs.mustRun(t, "CREATE (:Thing {id: 2})", "")
	theirs.mustCommit(t)
	for _, s := range open[1:] {
		_, err := s.commit()
		wantCode(t, "fifteen that lose to the first", err, apierror.Conflict)
	}
	for each, want := range map[string]string{key: "[1,1]", other: "[2,1]"} {
		if got := must(t, c.Nodes[2], each, "MATCH (x:Thing) RETURN count(x) AS c, sum(x.n) AS s").text(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func txDropped(t *testing.T, c *apitest.Cluster, key string) {
	database(t, c, key, "passing")
	one, two := mustBegin(t, c, key, transaction.TxSpec{Database: "passing"}), mustBegin(t, c, key, transaction.TxSpec{Database: "passing"})
	one.mustRun(t, "CREATE (:Old)", "")
	two.mustRun(t, "CREATE (:Old)", "")
	if err := c.Nodes[0].Service.DropDatabase(t.Context(), apitest.Authenticate(t, c.Nodes[0], key), "passing", nil); err != nil {
		t.Fatal(err)
	}
	_, err := one.commit()
	wantCode(t, "a commit into a database that is gone", err, apierror.NotFound)
	_, err = one.commit()
	wantCode(t, "the same again", err, apierror.NotFound)
	_, err = two.run("RETURN 1 AS x")
	wantCode(t, "a statement in a database that is gone", err, apierror.NotFound)
	database(t, c, key, "passing")
	_, err = two.run("MATCH (o:Old) RETURN count(o) AS n")
	wantSaid(t, "a statement where another database has the name", err, apierror.NotFound, "was deleted")
	_, err = two.commit()
	wantCode(t, "a commit where another database has the name", err, apierror.NotFound)
	got, err := ask(c.Leader(t), key, statement.Request{Query: "MATCH (n) RETURN count(n) AS n", Database: "passing"})
	if err != nil || got.text() != "[0]" {
		t.Errorf("the new database: got %v and error %v, want it empty", got, err)
	}
}

func txIdle(t *testing.T, c *apitest.Cluster, key string) {
	s := mustBegin(t, c, key, transaction.TxSpec{Idle: 20 * time.Millisecond})
	<-time.After(100 * time.Millisecond)
	const words = "was idle for longer than 20ms and was rolled back"
	_, err := s.run("RETURN 1 AS x")
	wantSaid(t, "a statement", err, apierror.Conflict, words)
	_, err = s.commit()
	wantSaid(t, "a commit", err, apierror.Conflict, words)
	wantCode(t, "a rollback", s.rollback(), "")
}

// stuck is a sink whose client does not read, so that a statement keeps its turn until the client is gone.
type stuck struct {
	ctx     context.Context
	started chan struct{}
}

func (s *stuck) Columns([]string) error { return nil }

func (s *stuck) Row([]byte) error {
	close(s.started)
	<-s.ctx.Done()
	return s.ctx.Err()
}

// stick runs a statement that keeps its turn until vanish is called.
func (s *session) stick(t *testing.T, leader *apitest.Node, text string) (vanish func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	sink := &stuck{ctx, make(chan struct{})}
	p := apitest.Authenticate(t, leader, s.key)
	var gone sync.WaitGroup
	gone.Go(func() {
		if _, err := leader.Service.Transactions().Cypher(ctx, s.id, statement.Request{Principal: p, Query: text}, sink); err == nil {
			t.Error("a statement succeeded although its client was gone")
		}
	})
	<-sink.started
	return func() {
		cancel()
		gone.Wait()
	}
}

// txVanished: a client disappears during a statement, and another one while its commit waits.
func txVanished(t *testing.T, c *apitest.Cluster, key string) {
	leader := c.Leader(t)
	p := apitest.Authenticate(t, leader, key)
	s := mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "CREATE (:Kept)", "")
	vanish := s.stick(t, leader, "CREATE (d:Dropped) RETURN 1 AS x")
	waiting, stop := context.WithTimeout(t.Context(), 30*time.Millisecond)
	defer stop()
	if _, err := leader.Service.Transactions().Commit(waiting, p, s.id, time.Now().UnixMilli()); err == nil {
		t.Error("a commit succeeded during a running statement")
	}
	if err := leader.Service.Transactions().Rollback(waiting, p, s.id); err == nil {
		t.Error("a rollback succeeded during a running statement")
	}
	vanish()
	s.mustRun(t, "MATCH (n) RETURN count(n) AS n", "[1]")
	s.mustCommit(t)
	if got := must(t, c.Nodes[0], key, "MATCH (n) RETURN labels(n) AS l").text(); got != `[["Kept"]]` {
		t.Errorf("got labels %s, want only Kept", got)
	}
}

// txTransfer: commits during a transfer of leadership get a final and correct answer.
func txTransfer(t *testing.T, c *apitest.Cluster, key string) {
	for i := range 5 {
		one := mustBegin(t, c, key, transaction.TxSpec{})
		one.mustRun(t, "CREATE (:Moved {i: "+string(rune('0'+i))+"})", "")
		var moving sync.WaitGroup
		moving.Go(func() { moveOnce(t, c) })
		_, err := one.commit()
		moving.Wait()
		got := eventually(t, c.Nodes[i%3], key, "MATCH (m:Moved {i: "+string(rune('0'+i))+"}) RETURN count(m) AS n").text()
		switch {
		case err == nil && got != "[1]":
			t.Errorf("round %d: the commit succeeded, but there are %s nodes, want 1", i, got)
		case err != nil && got != "[0]":
			t.Errorf("round %d: the commit failed with %v, but there are %s nodes, want 0", i, err, got)
		case err != nil:
			wantSaid(t, "a commit under a transfer", err, apierror.Conflict, "leadership moved")
		}
	}
}

// TestTransactions_BeginWhoseAnswerIsLost: the connection breaks while the leader begins a transaction. That one expires,
// and the client is told to begin again.
func TestTransactions_BeginWhoseAnswerIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		p := apitest.Authenticate(t, s.follower, s.key)
		letter := s.Links.LoseAnswers(s.follower.Name, 1)
		done := make(chan error, 1)
		go func() {
			ctx, cancel := patient()
			defer cancel()
			_, err := s.follower.Service.Transactions().Begin(ctx, p, transaction.TxSpec{})
			done <- err
		}()
		<-letter.Answered
		s.Links.Sever(s.follower.Name, s.leader.Name)
		wantCode(t, "a begin whose answer is lost", <-done, apierror.NoLeader)
	})
}

// txSteps: fifteen requests wait for their turn, and one more is refused.
func txSteps(t *testing.T, c *apitest.Cluster, key string) {
	leader := c.Leader(t)
	p := apitest.Authenticate(t, leader, key)
	s := mustBegin(t, c, key, transaction.TxSpec{})
	vanish := s.stick(t, leader, "RETURN 1 AS x")
	const most, all = 16, 40
	answers := make(chan error, all)
	for range all {
		go func() {
			_, err := leader.Service.Transactions().Cypher(t.Context(), s.id, statement.Request{Principal: p, Query: "RETURN 1 AS x"}, &answer{})
			answers <- err
		}()
	}
	for range all - (most - 1) {
		wantSaid(t, "one too many", <-answers, apierror.Overloaded, "send one at a time")
	}
	vanish()
	for range most - 1 {
		if err := <-answers; err != nil {
			t.Errorf("a waiting request failed: %v", err)
		}
	}
	s.mustCommit(t)
}
