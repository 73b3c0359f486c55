package api_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// session is a client's transaction, which can send each step to another node.
type session struct {
	c   *apitest.Cluster
	key string
	id  string
	at  int // index of the node for the next step
}

func (s *session) node() *apitest.Node {
	s.at++
	return s.c.Nodes[s.at%len(s.c.Nodes)]
}

func patient() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), apitest.Patience)
}

func begin(c *apitest.Cluster, key string, at int, spec transaction.TxSpec) (*session, error) {
	s := &session{c: c, key: key, at: at}
	n := s.node()
	p, err := n.Service.Authenticate(key)
	if err != nil {
		return nil, err
	}
	ctx, cancel := patient()
	defer cancel()
	info, err := n.Service.Transactions().Begin(ctx, p, spec)
	s.id = info.ID
	return s, err
}

func (s *session) run(text string) (string, error) {
	n := s.node()
	p, err := n.Service.Authenticate(s.key)
	if err != nil {
		return "", err
	}
	ctx, cancel := patient()
	defer cancel()
	out := &answer{}
	_, err = n.Service.Transactions().Cypher(ctx, s.id, statement.Request{Principal: p, Query: text}, out)
	return out.text(), err
}

func (s *session) commit() (transaction.TxCommit, error) {
	n := s.node()
	p, err := n.Service.Authenticate(s.key)
	if err != nil {
		return transaction.TxCommit{}, err
	}
	ctx, cancel := patient()
	defer cancel()
	return n.Service.Transactions().Commit(ctx, p, s.id, time.Now().UnixMilli())
}

func (s *session) rollback() error {
	n := s.node()
	p, err := n.Service.Authenticate(s.key)
	if err != nil {
		return err
	}
	ctx, cancel := patient()
	defer cancel()
	return n.Service.Transactions().Rollback(ctx, p, s.id)
}

// mustBegin, mustRun and mustCommit fail the test if the step is refused.
func mustBegin(t *testing.T, c *apitest.Cluster, key string, spec transaction.TxSpec) *session {
	t.Helper()
	s, err := begin(c, key, 0, spec)
	if err != nil {
		t.Fatalf("begin: %v", err)
	}
	return s
}

func (s *session) mustRun(t *testing.T, query, want string) {
	t.Helper()
	if got, err := s.run(query); err != nil || got != want {
		t.Fatalf("%s: got %q and error %v, want %q", query, got, err, want)
	}
}

func (s *session) mustCommit(t *testing.T) transaction.TxCommit {
	t.Helper()
	done, err := s.commit()
	if err != nil {
		t.Fatalf("commit: %v", err)
	}
	return done
}

func wantCode(t *testing.T, what string, err error, want apierror.Code) {
	t.Helper()
	if code(err) != want {
		t.Errorf("%s: got %v, want %s", what, err, want)
	}
}

func TestTransactions(t *testing.T) {
	c := apitest.Start(t, 3)
	for name, test := range map[string]func(*testing.T, *apitest.Cluster, string){
		"a step on any node":              txStepsOnAnyNode,
		"a failed statement":              txFailedStatement,
		"what it refuses":                 txRefusals,
		"a lost update":                   txLostUpdate,
		"write skew":                      txWriteSkew,
		"what was not there":              txAbsentReads,
		"disjoint work is brought along":  txDisjointWork,
		"only reads":                      txOnlyReads,
		"another tenant knows nothing":    txOtherTenant,
		"ids are nobody else's":           txIDs,
		"constraints hold at the commit":  txConstraints,
		"a deleted node":                  txDeleted,
		"quota refuses and is remembered": txQuota,
		"more than are remembered":        txForgotten,
	} {
		t.Run(name, func(t *testing.T) {
			_, key := c.Tenant(t, "tx "+name)
			for _, n := range c.Nodes {
				apitest.Authenticate(t, n, key)
			}
			test(t, c, key)
		})
	}
}

func txStepsOnAnyNode(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Doc {n: 1})")
	s := mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "MATCH (d:Doc) RETURN count(d) AS n", "[1]")
	s.mustRun(t, "CREATE (d:Doc {n: 2}) RETURN d.n AS n", "[2]")
	s.mustRun(t, "MATCH (d:Doc) SET d.seen = true RETURN count(d) AS n", "[2]")
	s.mustRun(t, "MATCH (d:Doc) RETURN count(d) AS n, count(d.seen) AS m", "[2,2]")
	if got := must(t, c.Nodes[1], key, "MATCH (d:Doc) RETURN count(d) AS n, count(d.seen) AS m").text(); got != "[1,0]" {
		t.Errorf("before the commit: others see %s, want [1,0]", got)
	}
	done := s.mustCommit(t)
	if done.Replayed || done.Stats.NodesCreated != 1 || done.Stats.PropertiesSet != 3 {
		t.Errorf("got commit %+v, want 1 node created, 3 properties set, no replay", done)
	}
	for _, n := range c.Nodes {
		got, err := ask(n, key, statement.Request{Query: "MATCH (d:Doc) RETURN count(d) AS n, count(d.seen) AS m", Bookmark: done.Bookmark})
		if err != nil || got.text() != "[2,2]" {
			t.Errorf("a read at its bookmark: got %v and error %v, want [2,2]", got.rows, err)
		}
	}
	for range 3 {
		again := s.mustCommit(t)
		if !again.Replayed || again.Stats != done.Stats {
			t.Errorf("a repeated commit: got %+v, want a replay with the same stats", again)
		}
	}
	_, err := s.run("RETURN 1 AS x")
	wantCode(t, "a statement after the commit", err, apierror.NotFound)
	wantCode(t, "a rollback after the commit", s.rollback(), "")
}

func TestTerminate_RollsBackTheTransactionThatWasShown(t *testing.T) {
	c := apitest.Start(t, 1)
	_, key := c.Tenant(t, "ann")
	s := mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "CREATE (:Never)", "")
	ended := make(chan error, 1)
	go func() {
		_, err := s.run(endless + counted)
		ended <- err
	}()
	listed(t, c, c.Nodes[0], 1)
	got := must(t, c.Nodes[0], key, `SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery WHERE NOT currentQuery STARTS WITH 'SHOW'
		TERMINATE TRANSACTIONS id YIELD message RETURN message`).text()
	if got != `["Transaction terminated."]` {
		t.Errorf("terminate: got %s", got)
	}
	wantCode(t, "the statement", <-ended, apierror.QueryKilled)
	_, err := s.commit()
	wantCode(t, "the commit", err, apierror.NotFound)
}

func TestKill_LeavesTheTransactionOpen(t *testing.T) {
	c := apitest.Start(t, 1)
	_, key := c.Tenant(t, "ann")
	n, s := c.Nodes[0], mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "CREATE (:Kept)", "")
	ended := make(chan error, 1)
	go func() {
		_, err := s.run(endless + counted)
		ended <- err
	}()
	wantCode(t, "the kill", n.Service.Activity().Kill(t.Context(), c.Operator(t, n), listed(t, c, n, 1)[0].ID), "")
	wantCode(t, "the statement", <-ended, apierror.QueryKilled)
	if done := s.mustCommit(t); done.Stats.NodesCreated != 1 {
		t.Errorf("got commit %+v, want 1 node created", done)
	}
}

func txFailedStatement(t *testing.T, c *apitest.Cluster, key string) {
	s := mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "CREATE (:Kept)", "")
	_, err := s.run("CREATE (:Dropped) WITH 1 AS x RETURN 1 / 0 AS y")
	if err == nil {
		t.Fatal("a division by zero succeeded")
	}
	s.mustRun(t, "MATCH (n) RETURN count(n) AS n", "[1]")
	s.mustRun(t, "CREATE (:Kept)", "")
	s.mustCommit(t)
	if got := must(t, c.Nodes[2], key, "MATCH (n) RETURN count(n) AS n, count(CASE WHEN n:Dropped THEN 1 END) AS m").text(); got != "[2,0]" {
		t.Errorf("after the commit: got %s, want [2,0]", got)
	}
	s = mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "CREATE (:Never)", "")
	if err := s.rollback(); err != nil {
		t.Fatal(err)
	}
	wantCode(t, "a rollback again", s.rollback(), "")
	_, err = s.commit()
	wantCode(t, "a commit after a rollback", err, apierror.NotFound)
	if got := must(t, c.Nodes[0], key, "MATCH (n:Never) RETURN count(n) AS n").text(); got != "[0]" {
		t.Errorf("after the rollback: got %s nodes, want 0", got)
	}
}

func txRefusals(t *testing.T, c *apitest.Cluster, key string) {
	s := mustBegin(t, c, key, transaction.TxSpec{})
	for query, want := range map[string]apierror.Code{
		"DROP INDEX nothing": apierror.QuerySemantic,
		"MATCH (n RETURN n":  apierror.QuerySyntax,
	} {
		_, err := s.run(query)
		wantCode(t, query, err, want)
	}
	s.mustRun(t, "CREATE (:N)", "")
	_, err := s.run("CREATE INDEX FOR (n:N) ON (n.x)")
	wantSaid(t, "a change of the schema after one of data", err, apierror.BadRequest, "has changed data")
	s.mustCommit(t)
	_, err = begin(c, key, 1, transaction.TxSpec{Database: "nowhere"})
	wantCode(t, "a database that is not there", err, apierror.NotFound)
	_, err = begin(c, key, 1, transaction.TxSpec{Bookmark: "nxb_x"})
	wantCode(t, "no bookmark", err, apierror.BookmarkInvalid)
	for _, id := range []string{"", "x", "nxt_AAAA", s.id + "A"} {
		_, err := (&session{c: c, key: key, id: id}).run("RETURN 1 AS x")
		wantCode(t, "the id "+id, err, apierror.NotFound)
	}
}

func txLostUpdate(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Counter {n: 0, other: 0})")
	one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	one.mustRun(t, "MATCH (k:Counter) SET k.n = k.n + 1 RETURN k.n AS n", "[1]")
	two.mustRun(t, "MATCH (k:Counter) SET k.n = k.n + 1 RETURN k.n AS n", "[1]")
	one.mustCommit(t)
	_, err := two.commit()
	wantCode(t, "the second increment", err, apierror.Conflict)
	_, err = two.commit()
	wantCode(t, "the second increment again", err, apierror.Conflict)
	three := mustBegin(t, c, key, transaction.TxSpec{})
	three.mustRun(t, "MATCH (k:Counter) SET k.n = k.n + 1 RETURN k.n AS n", "[2]")
	must(t, c.Nodes[1], key, "MATCH (k:Counter) SET k.other = 5") // another property of the same node is no conflict
	three.mustCommit(t)
	if got := must(t, c.Nodes[1], key, "MATCH (k:Counter) RETURN k.n AS n, k.other AS o").text(); got != "[2,5]" {
		t.Errorf("the counter: got %s, want [2,5]", got)
	}
}

func txWriteSkew(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Doctor {name: 'ann', on: true}), (:Doctor {name: 'bob', on: true})")
	one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	const count = "MATCH (d:Doctor) WHERE d.on RETURN count(d) AS n"
	one.mustRun(t, count, "[2]")
	two.mustRun(t, count, "[2]")
	one.mustRun(t, "MATCH (d:Doctor {name: 'ann'}) SET d.on = false", "")
	two.mustRun(t, "MATCH (d:Doctor {name: 'bob'}) SET d.on = false", "")
	two.mustCommit(t)
	_, err := one.commit()
	wantCode(t, "the last doctor leaves", err, apierror.Conflict)
	if got := must(t, c.Nodes[1], key, count).text(); got != "[1]" {
		t.Errorf("got %s doctors, want 1", got)
	}
}

// txAbsentReads: what a transaction looked for and did not find is created meanwhile; the look-up uses a new label, a scan
// or an index.
func txAbsentReads(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE INDEX FOR (u:User) ON (u.mail)")
	must(t, c.Nodes[0], key, "CREATE (:User {mail: 'other'})")
	for i, look := range []string{
		"MATCH (u:User {mail: 'a@b'}) RETURN count(u) AS n",
		"MATCH (u:Ghost) RETURN count(u) AS n",
		"MATCH (u) WHERE u.ghost = 1 RETURN count(u) AS n",
		"MATCH (:User)-[r:HAUNTS]->() RETURN count(r) AS n",
	} {
		make := []string{"CREATE (:User {mail: 'a@b'})", "CREATE (:Ghost)", "MATCH (u:User {mail: 'other'}) SET u.ghost = 1",
			"MATCH (u:User {mail: 'other'}) CREATE (u)-[:HAUNTS]->(u)"}[i]
		one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
		one.mustRun(t, look, "[0]")
		two.mustRun(t, look, "[0]")
		one.mustRun(t, make, "")
		two.mustRun(t, make, "")
		one.mustCommit(t)
		_, err := two.commit()
		wantCode(t, look, err, apierror.Conflict)
	}
}

func txDisjointWork(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Room {id: 1, n: 0}), (:Room {id: 2, n: 0})")
	one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	one.mustRun(t, "MATCH (r:Room {id: 1}) SET r.n = r.n + 1, r.alpha = 'a' CREATE (:Alpha {by: 'one'})-[:ONLY_ONE]->(r)", "")
	two.mustRun(t, "MATCH (r:Room {id: 2}) SET r.n = r.n + 1, r.beta = 'b' CREATE (:Beta {by: 'two'})-[:ONLY_TWO]->(r)", "")
	two.mustCommit(t)
	one.mustCommit(t)
	for query, want := range map[string]string{
		"MATCH (a:Alpha)-[:ONLY_ONE]->(r:Room) RETURN a.by AS x, r.id AS i, r.n AS n, r.alpha AS a, r.beta AS b": `["one",1,1,"a",null]`,
		"MATCH (a:Beta)-[:ONLY_TWO]->(r:Room) RETURN a.by AS x, r.id AS i, r.n AS n, r.alpha AS a, r.beta AS b":  `["two",2,1,null,"b"]`,
	} {
		if got := must(t, c.Nodes[1], key, query).text(); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
}

func txOnlyReads(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Page {n: 1})")
	s := mustBegin(t, c, key, transaction.TxSpec{ReadOnly: true})
	s.mustRun(t, "MATCH (p:Page) RETURN p.n AS n", "[1]")
	_, err := s.run("CREATE (:Page)")
	wantCode(t, "a write", err, apierror.BadRequest)
	must(t, c.Nodes[1], key, "MATCH (p:Page) SET p.n = 2")
	s.mustRun(t, "MATCH (p:Page) RETURN p.n AS n", "[1]")
	done := s.mustCommit(t)
	if again := s.mustCommit(t); !again.Replayed || again.Stats != done.Stats {
		t.Errorf("a repeated commit: got %+v, want a replay with the same stats", again)
	}
	empty := mustBegin(t, c, key, transaction.TxSpec{})
	empty.mustRun(t, "MATCH (p:Page) RETURN p.n AS n", "[2]")
	must(t, c.Nodes[1], key, "MATCH (p:Page) SET p.n = 3")
	before := version(t, c.Leader(t), key)
	empty.mustCommit(t) // without changes there is no conflict
	if got := version(t, c.Leader(t), key); got != before {
		t.Errorf("transactions without changes made version %v of %v, want no new one", got, before)
	}
}

func txOtherTenant(t *testing.T, c *apitest.Cluster, key string) {
	_, other := c.Tenant(t, t.Name()+" other")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, other)
	}
	mine := mustBegin(t, c, key, transaction.TxSpec{})
	mine.mustRun(t, "CREATE (:Mine)", "")
	theirs := &session{c: c, key: other, id: mine.id}
	_, err := theirs.run("MATCH (n) RETURN n")
	wantCode(t, "another's statement", err, apierror.NotFound)
	_, err = theirs.commit()
	wantCode(t, "another's commit", err, apierror.NotFound)
	wantCode(t, "another's rollback", theirs.rollback(), apierror.NotFound)
	mine.mustCommit(t)
	_, err = theirs.commit()
	wantCode(t, "another's commit of what is committed", err, apierror.NotFound)
}

// txIDs creates entities inside and outside of transactions: ids are unique, and small transactions leave small gaps.
func txIDs(t *testing.T, c *apitest.Cluster, key string) {
	one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	one.mustRun(t, "UNWIND range(1, 5) AS i CREATE (:T {by: 1})", "")
	must(t, c.Nodes[0], key, "UNWIND range(1, 7) AS i CREATE (:T {by: 0})-[:R]->(:T {by: 0})")
	two.mustRun(t, "UNWIND range(1, 40) AS i CREATE (:T {by: 2})-[:R]->(:T {by: 2})", "")
	one.mustRun(t, "UNWIND range(1, 30) AS i CREATE (:T {by: 1})", "")
	must(t, c.Nodes[0], key, "CREATE (:T {by: 0})")
	two.mustCommit(t)
	one.mustCommit(t)
	if got := must(t, c.Nodes[1], key, "MATCH (n:T) RETURN count(n) AS n, count(DISTINCT id(n)) AS d, max(id(n)) < 300 AS close").text(); got != "[130,130,true]" {
		t.Errorf("got %s, want 130 nodes with distinct ids below 300", got)
	}
	for range 20 {
		s := mustBegin(t, c, key, transaction.TxSpec{})
		s.mustRun(t, "CREATE (:Small)", "")
		s.mustCommit(t)
	}
	if got := must(t, c.Nodes[1], key, "MATCH (n:Small) RETURN max(id(n)) - min(id(n)) AS span").text(); got != "[19]" {
		t.Errorf("20 small transactions in a row: their ids span %s, want 19", got)
	}
}

func txConstraints(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE CONSTRAINT one FOR (u:Login) REQUIRE u.mail IS UNIQUE")
	one, two := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	one.mustRun(t, "CREATE (:Login {mail: 'x'})", "")
	_, err := one.run("CREATE (:Login {mail: 'x'})")
	wantCode(t, "doubled in one transaction", err, apierror.ConstraintViolation)
	two.mustRun(t, "CREATE (:Login {mail: 'x'})", "")
	one.mustCommit(t)
	_, err = two.commit()
	wantCode(t, "doubled in two", err, apierror.Conflict)
}

func txDeleted(t *testing.T, c *apitest.Cluster, key string) {
	must(t, c.Nodes[0], key, "CREATE (:Gone {n: 1}), (:Stays {n: 1})")
	s, u := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "MATCH (g:Gone) SET g.m = 1", "")
	u.mustRun(t, "MATCH (g:Stays) DELETE g", "")
	must(t, c.Nodes[1], key, "MATCH (g:Gone) DELETE g")
	must(t, c.Nodes[1], key, "MATCH (g:Stays) CREATE (g)-[:R]->(:Other)")
	_, err := s.commit()
	wantCode(t, "a property of what is gone", err, apierror.Conflict)
	_, err = u.commit()
	wantCode(t, "the end of what is connected now", err, apierror.Conflict)
}

func txQuota(t *testing.T, c *apitest.Cluster, key string) {
	leader := c.Leader(t)
	p := apitest.Authenticate(t, leader, key)
	limits := tenancy.Limits{MaxNodes: tenancy.LimitOf(2)}
	if _, err := leader.Service.Components().Tenants.Update(t.Context(), c.Operator(t, leader), tenants.Change{ID: p.Tenant().String(), Limits: &limits}); err != nil {
		t.Fatal(err)
	}
	s := mustBegin(t, c, key, transaction.TxSpec{})
	s.mustRun(t, "UNWIND range(1, 3) AS i CREATE (:N)", "")
	for range 2 {
		_, err := s.commit()
		wantCode(t, "a node too many", err, apierror.StorageQuotaExceeded)
	}
	_, err := s.run("RETURN 1 AS x")
	wantCode(t, "a statement after it", err, apierror.NotFound)
}

// txForgotten: records of a tenant's older transactions are dropped at some point. Such a transaction must not be reported
// as committed.
func txForgotten(t *testing.T, c *apitest.Cluster, key string) {
	forgotten := mustBegin(t, c, key, transaction.TxSpec{})
	forgotten.mustRun(t, "CREATE (:Never)", "")
	if err := forgotten.rollback(); err != nil {
		t.Fatal(err)
	}
	const remembered = 256
	for range remembered {
		if err := mustBegin(t, c, key, transaction.TxSpec{}).rollback(); err != nil {
			t.Fatal(err)
		}
	}
	_, err := forgotten.commit()
	wantSaid(t, "a commit", err, apierror.Conflict, "nothing was applied")
	_, err = forgotten.run("RETURN 1 AS x")
	wantSaid(t, "a statement", err, apierror.Conflict, "nothing was applied")
}

// TestTransactions_LostWithTheirTerm: after a change of term an open transaction has a conflict, and a committed one is
// replayed.
func TestTransactions_LostWithTheirTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		_, key := c.Tenant(t, "ann")
		for _, n := range c.Nodes {
			apitest.Authenticate(t, n, key)
		}
		done, open := mustBegin(t, c, key, transaction.TxSpec{}), mustBegin(t, c, key, transaction.TxSpec{})
		done.mustRun(t, "CREATE (:Done)", "")
		open.mustRun(t, "CREATE (:Open)", "")
		first := done.mustCommit(t)
		moveOnce(t, c)
		for range 3 {
			again := done.mustCommit(t)
			if !again.Replayed || again.Stats != first.Stats {
				t.Errorf("a repeated commit after the move: got %+v, want a replay with the same stats", again)
			}
			_, err := open.run("RETURN 1 AS x")
			wantSaid(t, "a statement of a lost one", err, apierror.Conflict, "leadership moved")
			_, err = open.commit()
			wantSaid(t, "a commit of a lost one", err, apierror.Conflict, "leadership moved")
		}
		_, err := done.run("RETURN 1 AS x")
		wantCode(t, "a statement of a committed one", err, apierror.NotFound)
		if got := must(t, c.Nodes[0], key, "MATCH (n) RETURN labels(n) AS l").text(); got != `[["Done"]]` {
			t.Errorf("got labels %s, want only Done", got)
		}
	})
}

// TestTransactions_CommitWhoseAnswerIsLost: the entry is on a majority when the leader fails, and the client sends the
// commit again. It is applied, and no answer says otherwise.
func TestTransactions_CommitWhoseAnswerIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		_, key := c.Tenant(t, "ann")
		for _, n := range c.Nodes {
			apitest.Authenticate(t, n, key)
		}
		leader := c.Leader(t)
		s := mustBegin(t, c, key, transaction.TxSpec{})
		s.mustRun(t, "CREATE (:Once)", "")
		release := leader.Gate.Hold()
		defer release()
		p := apitest.Authenticate(t, leader, key)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := leader.Service.Transactions().Commit(ctx, p, s.id, time.Now().UnixMilli())
		if code(err) != apierror.UnknownOutcome {
			t.Fatalf("a commit that is not applied in time: got %v, want UNKNOWN_OUTCOME", err)
		}
		c.Links.Isolate(leader.Name)
		defer c.Links.Heal(leader.Name)
		var next *apitest.Node
		apitest.WaitFor(t, "another leader", func() bool {
			for _, n := range c.Nodes {
				if n != leader && n.Service.Ready().Leader {
					next = n
				}
			}
			return next != nil
		})
		p = apitest.Authenticate(t, next, key)
		ctx, cancel = patient()
		defer cancel()
		done, err := next.Service.Transactions().Commit(ctx, p, s.id, time.Now().UnixMilli())
		if err != nil || !done.Replayed || done.Stats.NodesCreated != 1 {
			t.Errorf("a repeated commit on another node: got %+v and error %v, want a replay with 1 node created", done, err)
		}
		if got := must(t, next, key, "MATCH (n:Once) RETURN count(n) AS n").text(); got != "[1]" {
			t.Errorf("the transaction was applied %s times, want once", got)
		}
		c.Links.Heal(leader.Name)
		release()
		p = apitest.Authenticate(t, leader, key)
		if done, err := leader.Service.Transactions().Commit(ctx, p, s.id, time.Now().UnixMilli()); err != nil || !done.Replayed {
			t.Errorf("a repeated commit on the old leader: got %+v and error %v, want a replay", done, err)
		}
	})
}

// moveOnce moves leadership to another node and waits until that node leads.
func moveOnce(t *testing.T, c *apitest.Cluster) {
	t.Helper()
	before := c.Leader(t)
	apitest.WaitFor(t, "leadership to move", func() bool {
		leader := c.Leader(t)
		if leader != before {
			return true
		}
		if err := leader.Service.TransferLeadership(t.Context(), c.Operator(t, leader), ""); err != nil {
			t.Logf("transfer: %v", err)
		}
		return false
	})
}
