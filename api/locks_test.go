package api_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// locking is a client of a follower, in virtual time.
type locking struct {
	connection
	cluster *apitest.Cluster
	leader  *apitest.Node
}

const (
	raiseFirst  = "MATCH (c:Counter {id: 1}) SET c.n = c.n + 1 RETURN c.n"
	raiseSecond = "MATCH (c:Counter {id: 2}) SET c.n = c.n + 1 RETURN c.n"
	counters    = "MATCH (c:Counter) RETURN c.n ORDER BY c.id"
)

func withLocks(t *testing.T, options apitest.Options, tests map[string]func(locking)) {
	withIsolation(t, options, tenancy.Serializable, tests)
}

func withIsolation(t *testing.T, options apitest.Options, isolation tenancy.Isolation, tests map[string]func(locking)) {
	synctest.Test(t, func(t *testing.T) {
		options.Network = &apitest.Network{}
		c := apitest.StartWith(t, 3, options)
		for name, test := range tests {
			t.Log(name) // a bubble has no subtests
			_, key := c.TenantWith(t, tenants.Spec{Name: name, Settings: tenancy.Settings{Isolation: &isolation}})
			for _, n := range c.Nodes { // a transaction over HTTP uses them all
				apitest.Authenticate(t, n, key)
			}
			l := locking{connection{t, c.Follower(t), key}, c, c.Leader(t)}
			l.single("CREATE CONSTRAINT FOR (c:Counter) REQUIRE c.id IS UNIQUE", "")
			l.single("CREATE (:Counter {id: 1, n: 0})-[:R {n: 0}]->(:Counter {id: 2, n: 0}), (:Tag {name: 'old'})", "")
			test(l)
		}
	})
}

func (l locking) single(text, want string) {
	l.Helper()
	if got := must(l.T, l.at, l.key, text).text(); got != want {
		l.Errorf("%s: got %s, want %s", text, got, want)
	}
}

// begin returns a transaction that has run a statement.
func (l locking) begin(text, want string) *heldTx {
	l.Helper()
	h := l.hold(transaction.TxSpec{})
	h.mustRun(text, want)
	return h
}

// pending is a statement that waits for a lock.
type pending struct {
	locking
	done chan struct{}
	got  *answer
	err  error
}

// waits starts a statement, and returns once it waits.
func (l locking) waits(run func() (*answer, error)) *pending {
	l.Helper()
	before := l.leader.Figure("nexus_lock_waiting")
	p := l.starts(run)
	apitest.WaitFor(l, "a wait for a lock", func() bool { return l.leader.Figure("nexus_lock_waiting") > before })
	return p
}

func (l locking) waitsIn(h *heldTx, text string) *pending {
	l.Helper()
	return l.waits(func() (*answer, error) { return h.run(text) })
}

func (l locking) waitsAlone(request statement.Request) *pending {
	l.Helper()
	return l.waits(func() (*answer, error) { return ask(l.at, l.key, request) })
}

// returns checks the answer, which must not take until the bound.
func (p *pending) returns(want string) {
	p.Helper()
	if err := p.ends(); err != nil || p.got.text() != want {
		p.Fatalf("after the wait: got %q and error %v, want %q", p.got.text(), err, want)
	}
}

func (p *pending) ends() error {
	p.Helper()
	defer p.within(lock.DefaultWait / 2)()
	<-p.done
	return p.err
}

// within returns a function that checks how much time has passed.
func (l locking) within(most time.Duration) func() {
	began := time.Now()
	return func() {
		if l.Helper(); time.Since(began) > most {
			l.Errorf("it took %v, want at most %v", time.Since(began), most)
		}
	}
}

func TestLocks_WritersTakeTurns(t *testing.T) {
	tests := map[string]func(locking){}
	for name, one := range map[string]struct{ text, first, second, check, want string }{
		"a property":          {raiseFirst, "[1]", "[2]", counters, "[2][0]"},
		"a relationship":      {"MATCH ()-[r:R]->() SET r.n = r.n + 1 RETURN r.n", "[1]", "[2]", "MATCH ()-[r]->() RETURN r.n", "[2]"},
		"a label":             {"MATCH (t:Tag) WHERE NOT t:Taken SET t:Taken RETURN count(t)", "[1]", "[0]", "MATCH (t:Taken) RETURN count(t)", "[1]"},
		"a deletion":          {"MATCH (t:Tag) DELETE t RETURN count(*)", "[1]", "[0]", "MATCH (t:Tag) RETURN count(t)", "[0]"},
		"a merged key":        {"MERGE (t:Tag {name: 'new'}) ON CREATE SET t.n = 1 ON MATCH SET t.n = t.n + 1 RETURN t.n", "[1]", "[2]", "MATCH (t:Tag) RETURN count(t)", "[2]"},
		"a merge by APOC":     {"CALL apoc.merge.node(['Tag'], {name: 'new'}, {n: 1}, {n: 2}) YIELD node RETURN node.n", "[1]", "[2]", "MATCH (t:Tag) RETURN count(t)", "[2]"},
		"a new dynamic label": {"MERGE (t:$('Fresh') {id: randomUUID() + ''}) RETURN 1", "[1]", "[1]", "MATCH (t:Fresh) RETURN count(t)", "[2]"},
		"an index":            {"CREATE INDEX IF NOT EXISTS FOR (t:Tag) ON t.name", "", "", "SHOW INDEXES YIELD type WHERE type = 'RANGE' RETURN count(*)", "[2]"},
		"a merged link":       {"MATCH (a:Tag), (b:Counter {id: 1}) MERGE (a)-[:R]-(b) RETURN 1", "[1]", "[1]", "MATCH ()-[r]->() RETURN count(r)", "[2]"},
		"apoc.lock":           {"MATCH (t:Tag) CALL apoc.lock.nodes([t]) RETURN 1", "[1]", "[1]", "MATCH (t:Tag) RETURN t.name", `["old"]`},
		"a write of nothing":  {"MATCH (t:Tag) SET t.name = t.name RETURN 1", "[1]", "[1]", "MATCH (t:Tag) RETURN t.name", `["old"]`},
	} {
		tests[name] = func(l locking) {
			first, second := l.begin(one.text, one.first), l.hold(transaction.TxSpec{})
			waiting := l.waitsIn(second, one.text)
			first.mustCommit()
			waiting.returns(one.second)
			second.mustCommit()
			l.single(one.check, one.want)
		}
	}
	tests["a unique key"] = func(l locking) {
		first := l.begin("CREATE (:Counter {id: 3})", "")
		waiting := l.waitsIn(l.hold(transaction.TxSpec{}), "CREATE (:Counter {id: 3})")
		first.mustCommit()
		wantCode(l.T, "the second creation", waiting.ends(), apierror.ConstraintViolation)
	}
	tests["after a rollback"] = func(l locking) {
		first, second := l.begin(raiseFirst, "[1]"), l.hold(transaction.TxSpec{})
		waiting := l.waitsIn(second, raiseFirst)
		wantCode(l.T, "the rollback", first.held.Rollback(l.Context()), "")
		waiting.returns("[1]")
		second.mustCommit()
	}
	tests["earlier changes move along"] = func(l locking) {
		first, second := l.begin(raiseFirst+" UNION ALL CREATE (c:Note) RETURN 0 AS `c.n`", "[1][0]"), l.begin("CREATE (n:Note {own: true}) RETURN 1", "[1]")
		second.mustRun(raiseSecond, "[1]")
		waiting := l.waitsIn(second, raiseFirst)
		first.mustCommit()
		waiting.returns("[2]")
		second.mustRun("CREATE (:Note) WITH 1 AS x MATCH (n:Note) RETURN count(n)", "[3]")
		if done := second.mustCommit(); done.Stats.NodesCreated != 2 || done.Stats.PropertiesSet != 3 {
			l.Errorf("got %+v, want each statement counted once", done.Stats)
		}
		l.single(counters, "[2][1]")
	}
	withLocks(t, apitest.Options{}, tests)
}

func TestLocks_MoveWithoutWaiting(t *testing.T) {
	withLocks(t, apitest.Options{}, map[string]func(locking){
		"what it writes has changed": func(l locking) {
			h := l.begin(raiseSecond, "[1]")
			l.single(raiseFirst, "[1]")
			h.mustRun(raiseFirst, "[2]")
			h.mustCommit()
		},
		"a node that is locked first, and read later": func(l locking) {
			h := l.begin(raiseSecond, "[1]")
			l.single(raiseFirst, "[1]")
			h.mustRun("MATCH (c:Counter {id: 1}) SET c.lock = true REMOVE c.lock", "")
			h.mustRun("MATCH (c:Counter {id: 1}) RETURN c.n", "[1]")
			h.mustCommit()
		},
		"a unique key was taken": func(l locking) {
			h := l.begin("CREATE (:Note)", "")
			l.single("CREATE (:Counter {id: 3})", "")
			_, err := h.run("CREATE (:Counter {id: 3})")
			wantCode(l.T, "the second creation", err, apierror.ConstraintViolation)
			h.mustCommit()
		},
		"an earlier read has changed": func(l locking) {
			h, conflicts := l.begin("MATCH (c:Counter {id: 1}) CREATE (:Copy {n: c.n})", ""), l.leader.Figure("nexus_transaction_conflicts_total")
			l.single(raiseFirst, "[1]")
			_, err := h.run(raiseFirst)
			wantSaid(l.T, "the statement", err, apierror.Conflict, "the property `n` of node 0")
			_, err = h.commit()
			wantCode(l.T, "the commit", err, apierror.Conflict)
			if got := l.leader.Figure("nexus_transaction_conflicts_total") - conflicts; got != 1 {
				l.Errorf("%v conflicts were counted, want 1", got)
			}
		},
		"an earlier read changes during the wait": func(l locking) {
			first, second := l.begin(raiseFirst, "[1]"), l.begin("MATCH (c:Counter {id: 1}) CREATE (:Copy {n: c.n})", "")
			waiting := l.waitsIn(second, raiseFirst)
			first.mustCommit()
			wantCode(l.T, "the statement", waiting.ends(), apierror.Conflict)
			l.single("MATCH (c:Copy) RETURN count(c)", "[0]")
		},
		"a write of nothing after an outdated read": func(l locking) {
			h := l.begin("MATCH (c:Counter {id: 1}) WHERE rand() < 2 RETURN c.n", "[0]")
			l.single(raiseFirst, "[1]")
			_, err := h.run("MATCH (c:Counter {id: 1}) SET c.id = 1 RETURN c.n")
			wantCode(l.T, "the statement", err, apierror.Conflict)
		},
		"a node was created before the first change": func(l locking) {
			for id, before := range []string{"MATCH (c:Counter {id: 99}) SET c.n = 1", "UNWIND [rand()] AS r WITH r WHERE r > 1 RETURN r"} {
				h := l.begin(before, "")
				l.single(fmt.Sprintf("CREATE (:Counter {id: %d, n: 0})", 7+id), "")
				h.mustRun(fmt.Sprintf("MATCH (c:Counter {id: %d}) SET c.n = 5 RETURN c.n", 7+id), "[5]")
				h.mustCommit()
			}
		},
		"a unique key was given up": func(l locking) {
			h := l.begin("CREATE (:Note)", "")
			l.single("MATCH (c:Counter {id: 1}) SET c.id = 3", "")
			h.mustRun("CREATE (:Counter {id: 1})", "")
			h.mustCommit()
		},
	})
}

func TestLocks_WhoDoesNotWait(t *testing.T) {
	together := func(texts ...string) func(locking) {
		return func(l locking) {
			defer l.within(lock.DefaultWait / 2)()
			var open []*heldTx
			for _, text := range texts {
				open = append(open, l.begin(text, ""))
			}
			for _, h := range open {
				h.mustCommit()
			}
		}
	}
	const hub = "MATCH (c:Counter {id: 1}) "
	withLocks(t, apitest.Options{}, map[string]func(locking){
		"relationships of one node": together(hub+"SET c.n = 1", hub+"CREATE (c)-[:R]->()", hub+"CREATE (c)-[:R]->()"),
		"merged ones":               together(hub+"MERGE (t:Tag {name: 'a'}) MERGE (c)-[:R]->(t)", hub+"MERGE (t:Tag {name: 'b'}) MERGE (c)-[:R]->(t)"),
		"another tenant": func(l locking) {
			defer l.within(lock.DefaultWait / 2)()
			h := l.begin(raiseFirst, "[1]")
			_, other := l.cluster.Tenant(l, "other")
			must(l.T, l.at, other, "CREATE (:Counter {id: 1, n: 0})")
			must(l.T, l.at, other, raiseFirst)
			if shown := must(l.T, l.at, other, "SHOW TRANSACTIONS YIELD activeLockCount").text(); shown != "[0]" {
				l.Errorf("the other tenant is shown %s", shown)
			}
			h.mustCommit()
		},
		"a transaction over HTTP, unless it asks": func(l locking) {
			holder, plain := l.begin(raiseFirst, "[1]"), mustBegin(l.T, l.cluster, l.key, transaction.TxSpec{})
			defer l.within(lock.DefaultWait / 2)()
			plain.mustRun(l.T, raiseFirst, "[1]")
			info, err := l.at.Service.Transactions().Begin(l.Context(), apitest.Authenticate(l, l.at, l.key), transaction.TxSpec{Locks: true})
			if err != nil || !info.Locks {
				l.Fatalf("begin with locks: got %+v and error %v", info, err)
			}
			asking := &session{c: l.cluster, key: l.key, id: info.ID}
			waiting := l.waits(func() (*answer, error) {
				_, err := asking.run(raiseFirst)
				return nil, err
			})
			holder.mustCommit()
			wantCode(l.T, "with locks", waiting.ends(), "")
			asking.mustCommit(l.T)
			_, err = plain.commit()
			wantCode(l.T, "without locks", err, apierror.Conflict)
			l.single(counters, "[2][0]")
		},
	})
	withLocks(t, apitest.Options{Configure: func(_ string, c *api.Config) { c.LockWait = -1 }}, map[string]func(locking){
		"locks are turned off": func(l locking) {
			defer l.within(lock.DefaultWait / 2)()
			first, second := l.begin(raiseFirst, "[1]"), l.begin(raiseFirst, "[1]")
			first.mustCommit()
			_, err := second.commit()
			wantCode(l.T, "the later commit", err, apierror.Conflict)
		},
	})
}

func TestLocks_SingleStatementsWaitOutsideTheLane(t *testing.T) {
	tests := map[string]func(locking){}
	for name, request := range map[string]statement.Request{
		"a statement":    {Query: raiseFirst},
		"under a key":    {Query: raiseFirst, IdempotencyKey: "once"},
		"a batch":        {Query: "MATCH (c:Counter {id: 1}) CALL (c) { SET c.n = c.n + 1 } IN TRANSACTIONS RETURN c.n"},
		"a part of many": {Query: "UNWIND range(1, 52000) AS i CREATE () WITH count(*) AS n " + raiseFirst},
	} {
		tests[name] = func(l locking) {
			holder := l.begin(raiseFirst, "[1]")
			waiting := l.waitsAlone(request)
			l.single(raiseSecond, "[1]")
			holder.mustCommit()
			waiting.returns("[2]")
			l.single(counters, "[2][1]")
		}
	}
	withLocks(t, apitest.Options{}, tests)
}

func TestLocks_WaitersLeaveTheirPlaces(t *testing.T) {
	test := func(l locking) {
		defer l.within(lock.DefaultWait / 2)()
		holder := l.begin(raiseFirst, "[1]")
		var all []*pending
		for range 4 {
			all = append(all, l.waitsAlone(statement.Request{Query: "MATCH (c:Counter {id: 1}) SET c.n = c.n + 1"}))
		}
		l.single("RETURN 1", "[1]")
		holder.mustRun(raiseSecond, "[1]")
		holder.mustCommit()
		for _, waiting := range all {
			waiting.returns("")
		}
		l.single(counters, "[5][1]")
	}
	withLocks(t, apitest.Options{QueriesAtOnce: 2}, map[string]func(locking){"at a follower": test, "at the leader": func(l locking) {
		l.at = l.leader
		test(l)
	}})
}

// wantStopped checks the error of a statement that was ended while it waited.
func (l locking) wantStopped(err error, want apierror.Code) {
	l.Helper()
	if refused, ok := err.(*apierror.Error); !ok || refused.Code != want || !refused.WaitedForLock() {
		l.Errorf("got %v, want %s during a wait", err, want)
	}
}

func TestLocks_WaitsEnd(t *testing.T) {
	const terminate = "SHOW TRANSACTIONS YIELD transactionId AS id, status, currentQuery WHERE %s TERMINATE TRANSACTIONS id YIELD message RETURN message"
	withLocks(t, apitest.Options{}, map[string]func(locking){
		"by a deadlock": func(l locking) {
			first, second := l.begin(raiseFirst, "[1]"), l.begin(raiseSecond, "[1]")
			waiting := l.waitsIn(first, raiseSecond)
			_, err := second.run(raiseFirst)
			wantSaid(l.T, "closing the cycle", err, apierror.Conflict, "Deadlock")
			waiting.returns("[1]")
			first.mustCommit()
			_, err = second.commit()
			wantCode(l.T, "the victim's commit", err, apierror.Conflict)
		},
		"by the bound, once": func(l locking) {
			idle, done := l.begin("MATCH (c:Counter) SET c.n = 7", ""), l.within(lock.DefaultWait*3/2)
			l.single(raiseFirst, "[1]")
			l.begin(raiseSecond, "[1]").mustCommit()
			done()
			_, err := idle.commit()
			wantCode(l.T, "the idle transaction", err, apierror.Conflict)
		},
		"by a time limit": func(l locking) {
			holder, request := l.begin(raiseFirst, "[1]"), statement.Request{Query: raiseFirst, Timeout: 250 * time.Millisecond}
			l.wantStopped(l.waitsAlone(request).ends(), apierror.QueryLimitExceeded)
			_, err := l.hold(transaction.TxSpec{}).held.Cypher(l.Context(), request, &answer{})
			l.wantStopped(err, apierror.QueryLimitExceeded)
			holder.mustCommit()
			l.single(counters, "[1][0]")
		},
		"with the client's connection": func(l locking) {
			holder, gone := l.begin(raiseFirst, "[1]"), l.hold(transaction.TxSpec{})
			ctx, cancel := context.WithCancel(l.Context())
			defer l.within(lock.DefaultWait / 2)()
			waiting := l.waits(func() (*answer, error) {
				_, err := gone.held.Cypher(ctx, statement.Request{Query: raiseFirst}, &answer{})
				return nil, err
			})
			cancel()
			if waiting.ends() == nil {
				l.Error("the statement succeeded")
			}
			apitest.WaitFor(l, "the end of the wait", func() bool { return l.leader.Figure("nexus_lock_waiting") == 0 })
			holder.mustCommit()
			l.single(raiseFirst, "[2]")
		},
		"by TERMINATE of the waiter": func(l locking) {
			holder, victim := l.begin(raiseFirst, "[1]"), l.begin(raiseSecond, "[1]")
			waiting := l.waitsIn(victim, raiseFirst)
			l.single(fmt.Sprintf(terminate, "status STARTS WITH 'Blocked by'"), `["Transaction terminated."]`)
			l.wantStopped(waiting.ends(), apierror.QueryKilled)
			defer l.within(lock.DefaultWait / 2)()
			holder.mustRun(raiseSecond, "[1]")
			holder.mustCommit()
		},
		"by TERMINATE of the holder": func(l locking) {
			holder := l.begin(raiseFirst, "[1]")
			waiting := l.waitsAlone(statement.Request{Query: raiseFirst})
			rows := must(l.T, l.at, l.key, `SHOW TRANSACTIONS YIELD transactionId, currentQuery, status, activeLockCount, resourceInformation
				WHERE NOT currentQuery STARTS WITH 'SHOW' RETURN transactionId, status, activeLockCount, resourceInformation ORDER BY currentQuery`).rows
			id, _, _ := strings.Cut(strings.TrimPrefix(rows[0], `["`), `"`)
			if len(rows) != 2 || !strings.HasSuffix(rows[0], `"Running",1,{}]`) ||
				!strings.HasSuffix(rows[1], `"Blocked by: [`+id+`]",0,{"lockMode":"EXCLUSIVE","resourceIds":[0],"resourceType":"NODE"}]`) {
				l.Errorf("SHOW TRANSACTIONS: got %s", rows)
			}
			l.single(fmt.Sprintf(terminate, "currentQuery = ''"), `["Transaction terminated."]`)
			waiting.returns("[1]")
			_, err := holder.commit()
			wantCode(l.T, "the holder's commit", err, apierror.QueryKilled)
		},
	})
}

func TestLocks_EndWithTheirTerm(t *testing.T) {
	withLocks(t, apitest.Options{}, map[string]func(locking){"ann": func(l locking) {
		holder, begun, fresh := l.begin(raiseFirst, "[1]"), l.begin("CREATE (:Note)", ""), l.hold(transaction.TxSpec{})
		const raise = "MATCH (c:Counter {id: 1}) SET c.n = c.n + 1"
		lost, again, single := l.waitsIn(begun, raise), l.waitsIn(fresh, raise), l.waitsAlone(statement.Request{Query: raise})
		if err := l.leader.Service.TransferLeadership(l.Context(), l.cluster.Operator(l, l.leader), ""); err != nil {
			l.Fatal(err)
		}
		wantSaid(l.T, "a later statement", lost.ends(), apierror.Conflict, "leadership moved")
		again.returns("")
		fresh.mustCommit()
		single.returns("")
		_, err := holder.commit()
		wantCode(l.T, "the holder", err, apierror.Conflict)
		l.single(counters, "[2][0]")
	}})
}

// TestLocks_NobodyFails: transactions and single statements update two counters at once, and transfers that lock in random order fail
// only by deadlocks.
func TestLocks_NobodyFails(t *testing.T) {
	withLocks(t, apitest.Options{}, map[string]func(locking){"ann": func(l locking) {
		const clients = 12
		each := size.Long(10, 30)
		l.single("UNWIND range(10, 15) AS id CREATE (:Counter:Account {id: id, n: 0})", "")
		transact := func(texts ...string) error {
			h := l.hold(transaction.TxSpec{})
			for _, text := range texts {
				if _, err := h.run(text); err != nil {
					return err
				}
			}
			_, err := h.commit()
			return err
		}
		var group sync.WaitGroup
		for client := range uint64(clients) {
			group.Go(func() {
				r := rand.New(rand.NewPCG(client, 3))
				for range each {
					_, err := ask(l.at, l.key, statement.Request{Query: raiseFirst})
					wantCode(l.T, "a single statement", err, "")
					wantCode(l.T, "a transaction", transact(raiseFirst, raiseSecond), "")
					const add = "MATCH (a:Counter {id: %d}) SET a.n = a.n + %d"
					for {
						if err = transact(fmt.Sprintf(add, 10+r.IntN(6), -1), fmt.Sprintf(add, 10+r.IntN(6), 1)); err == nil {
							break
						}
						if wantSaid(l.T, "a transfer", err, apierror.Conflict, "Deadlock"); l.Failed() {
							return
						}
					}
				}
			})
		}
		group.Wait()
		l.single(counters+" LIMIT 2", fmt.Sprintf("[%d][%d]", 2*clients*each, clients*each))
		l.single("MATCH (a:Account) RETURN sum(a.n)", "[0]")
		if expired := l.leader.Figure("nexus_lock_waits_expired_total"); expired != 0 {
			l.Errorf("%v statements waited for the bound", expired)
		}
	}})
}
