package api_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/tenancy"
)

const (
	lockTag   = "MATCH (t:Tag) SET t += {}"
	attachTag = "MATCH (t:Tag) CREATE (:Post)-[:HAS]->(t)"
	tagUses   = "MATCH (t:Tag) RETURN COUNT { (t)--() }"
)

func atReadCommitted(t *testing.T, tests map[string]func(locking)) {
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, tests)
}

// starts runs a statement in the background.
func (l locking) starts(run func() (*answer, error)) *pending {
	p := &pending{locking: l, done: make(chan struct{})}
	go func() {
		defer close(p.done)
		p.got, p.err = run()
	}()
	return p
}

// waitsAtCommit starts a commit, and returns once it waits.
func (l locking) waitsAtCommit(h *heldTx) *pending {
	l.Helper()
	return l.waits(func() (*answer, error) {
		ctx, cancel := context.WithTimeout(l.Context(), time.Hour)
		defer cancel()
		_, err := h.held.Commit(ctx)
		return &answer{}, err
	})
}

// TestReadCommitted_LockCoversReads commits the holder of a lock in the middle of the statement that takes it next.
func TestReadCommitted_LockCoversReads(t *testing.T) {
	const next = `MATCH (t:Tag) %s WITH t OPTIONAL MATCH (i:Invoice) WITH count(i) + 1 AS number
		CALL apoc.util.sleep(%d) CREATE (:Invoice {number: number}) RETURN number`
	tests := map[string]func(locking){}
	for i, lock := range []string{
		"CALL apoc.lock.nodes([t])", "SET t._lock = true REMOVE t._lock", "SET t.name = 'old'", "SET t += {}", "REMOVE t:Other",
		"MATCH ()-[r:R]->() SET r += {}", "CALL (t) { SET t += {} }", "FOREACH (one IN [t] | SET one += {})",
	} {
		tests[fmt.Sprint("after a transaction ", i)] = func(l locking) {
			first, second := l.begin(fmt.Sprintf(next, lock, 0), "[1]"), l.hold(transaction.TxSpec{})
			running := l.starts(func() (*answer, error) { return second.run(fmt.Sprintf(next, lock, 500)) })
			time.Sleep(250 * time.Millisecond)
			first.mustCommit()
			running.returns("[2]")
		}
		tests[fmt.Sprint("after a single statement ", i)] = func(l locking) {
			second := l.hold(transaction.TxSpec{})
			running := l.starts(func() (*answer, error) { return second.run(fmt.Sprintf(next, lock, 500)) })
			time.Sleep(250 * time.Millisecond)
			l.single(fmt.Sprintf(next, lock, 0), "[1]")
			running.returns("[2]")
		}
	}
	atReadCommitted(t, tests)
}

// TestReadCommitted_LockOutlivesItsClient: a write whose client has given up may still be applied, so the next holder waits for that.
func TestReadCommitted_LockOutlivesItsClient(t *testing.T) {
	atReadCommitted(t, map[string]func(locking){"ann": func(l locking) {
		l.at = l.leader
		second := l.begin("CREATE (:Note)", "")
		l.cluster.Links.Isolate(l.leader.Name)
		_, err := ask(l.at, l.key, statement.Request{Query: lockTag + " CREATE (:Invoice)", Timeout: 10 * time.Millisecond})
		wantCode(l.T, "the abandoned write", err, apierror.UnknownOutcome)
		l.cluster.Links.Heal(l.leader.Name)
		got, err := second.run(lockTag + " WITH t MATCH (i:Invoice) RETURN count(i)")
		if err == nil && got.text() != "[1]" || err != nil && apierror.CodeOf(err) != apierror.Conflict {
			l.Errorf("under the lock: got %q and error %v, want the invoice, or a change of leader", got.text(), err)
		}
	}})
}

func TestReadCommitted_LockedNodeKeepsItsRelationships(t *testing.T) {
	tests := map[string]func(locking){
		"two link and then update": func(l locking) {
			first, second := l.begin(attachTag, ""), l.begin(attachTag, "")
			first.mustRun("MATCH (t:Tag) SET t.n = 1", "")
			waiting := l.waitsIn(second, "MATCH (t:Tag) SET t.n = t.n + 1 RETURN t.n")
			first.mustCommit()
			waiting.returns("[2]")
			second.mustCommit()
		},
		"a deletion under the lock": func(l locking) {
			holder, adder := l.begin(lockTag, ""), l.begin(attachTag, "")
			waiting := l.waitsAtCommit(adder)
			_, err := holder.run("MATCH (t:Tag) DETACH DELETE t")
			wantSaid(l.T, "the deletion", err, apierror.Conflict, "Deadlock")
			waiting.returns("")
			l.single(tagUses, "[1]")
		},
		"a commit closes a cycle": func(l locking) {
			holder, adder := l.begin(lockTag, ""), l.begin(attachTag, "")
			waiting := l.waitsIn(holder, "MATCH (t:Tag) DETACH DELETE t")
			_, err := adder.commit()
			wantSaid(l.T, "the commit", err, apierror.Conflict, "Deadlock")
			waiting.returns("")
			holder.mustCommit()
			l.single("MATCH (p:Post) RETURN count(p)", "[0]")
		},
		"two link and update in one statement": func(l locking) {
			const follow = "MATCH (a:Counter {id: %d}), (b:Counter {id: %d}) CREATE (a)-[:F]->(b) SET a.n = a.n + 1"
			first, second := l.begin(fmt.Sprintf(follow, 1, 2), ""), l.hold(transaction.TxSpec{})
			waiting := l.waitsIn(second, fmt.Sprintf(follow, 2, 1))
			first.mustCommit()
			waiting.returns("")
			second.mustCommit()
		},
		"two link the same nodes and then update one each": func(l locking) {
			const link = "MATCH (a:Counter {id: 1}), (b:Counter {id: 2}) CREATE (a)-[:F]->(b)"
			l.single("UNWIND range(1, 300) AS i CREATE (:Other {i: i})", "")
			first, second := l.begin(link, ""), l.begin(link, "")
			second.mustRun("MATCH (o:Other) SET o.seen = true", "")
			first.mustRun(raiseFirst, "[1]")
			waiting := l.waitsIn(second, raiseSecond)
			first.mustCommit()
			waiting.returns("[1]")
			second.mustCommit()
		},
		"a statement without time for another run does not wait for the end": func(l locking) {
			linker, holder := l.begin(attachTag, ""), l.begin(lockTag, "")
			ctx, cancel := context.WithTimeout(l.Context(), 900*time.Millisecond)
			defer cancel()
			if _, err := linker.held.Cypher(ctx, statement.Request{Query: "MATCH (c:Counter {id: 1}) CALL apoc.util.sleep(500) SET c.n = 1"}, &answer{}); err != nil {
				l.Fatal(err)
			}
			holder.mustCommit()
			linker.mustCommit()
		},
		"a creation under the locks of both ends": func(l locking) {
			const ends = "MATCH (t:Tag), (c:Counter {id: 1}) "
			holder, merger := l.begin(ends+"CALL apoc.lock.nodes([t, c])", ""), l.hold(transaction.TxSpec{})
			waiting := l.waitsIn(merger, ends+"MERGE (t)-[:HAS]->(c)")
			holder.mustRun(ends+"WHERE NOT (t)--(c) CREATE (t)-[:HAS]->(c)", "")
			holder.mustCommit()
			waiting.returns("")
			merger.mustCommit()
			l.single(tagUses, "[1]")
		},
		"a commit gives up": func(l locking) {
			holder, adder := l.hold(transaction.TxSpec{Idle: 5 * time.Minute}), l.hold(transaction.TxSpec{Idle: 5 * time.Minute})
			holder.mustRun(lockTag, "")
			adder.mustRun(attachTag, "")
			waiting := l.waitsAtCommit(adder)
			<-waiting.done
			wantSaid(l.T, "the commit", waiting.err, apierror.Conflict, "keeps locked")
			holder.mustCommit()
			l.single(tagUses, "[0]")
		},
		"a commit is terminated": func(l locking) {
			holder, waiting := l.begin(lockTag, ""), l.waitsAtCommit(l.begin(attachTag, ""))
			l.single("SHOW TRANSACTIONS YIELD transactionId AS id, status WHERE status STARTS WITH 'Blocked' TERMINATE TRANSACTIONS id YIELD message RETURN message", `["Transaction terminated."]`)
			wantCode(l.T, "the commit", waiting.ends(), apierror.QueryKilled)
			holder.mustCommit()
			l.single(tagUses, "[0]")
		},
	}
	for name, change := range map[string]struct{ text, uses string }{
		"a new one":           {attachTag, "[2]"},
		"a deleted one":       {"MATCH (:Post)-[r]->() DELETE r", "[0]"},
		"a deleted neighbour": {"MATCH (p:Post) DETACH DELETE p", "[0]"},
	} {
		for how, start := range map[string]func(locking) *pending{
			" alone": func(l locking) *pending { return l.waitsAlone(statement.Request{Query: change.text}) },
			" in a transaction": func(l locking) *pending {
				h := l.hold(transaction.TxSpec{})
				return l.waits(func() (*answer, error) {
					got, err := h.run(change.text)
					if err == nil {
						_, err = h.commit()
					}
					return got, err
				})
			},
		} {
			tests[name+how] = func(l locking) {
				l.single(attachTag, "")
				holder := l.begin(lockTag, "")
				waiting := start(l)
				holder.mustRun(tagUses, "[1]")
				holder.mustCommit()
				waiting.returns("")
				l.single(tagUses, change.uses)
			}
		}
	}
	atReadCommitted(t, tests)
}

// TestReadCommitted_SerializableWriterEndsTheHolder: around a change of the setting, a serializable writer passes a node's lock.
func TestReadCommitted_SerializableWriterEndsTheHolder(t *testing.T) {
	set := func(l locking, isolation tenancy.Isolation) {
		change := tenants.Change{ID: apitest.Authenticate(l, l.at, l.key).Tenant().String(), Settings: tenancy.Settings{Isolation: &isolation}}
		_, err := l.leader.Service.Components().Tenants.Update(l.Context(), l.cluster.Operator(l, l.leader), change)
		wantCode(l.T, "the change", err, "")
	}
	deletes := func(l locking, holder *heldTx) {
		holder.mustRun("MATCH (t:Tag) DETACH DELETE t", "")
		_, err := holder.commit()
		wantCode(l.T, "the holder's commit", err, apierror.Conflict)
		l.single(tagUses, "[1]")
	}
	atReadCommitted(t, map[string]func(locking){
		"to read committed": func(l locking) {
			l.at = l.leader
			set(l, tenancy.Serializable)
			adder := l.begin(attachTag, "")
			set(l, tenancy.ReadCommitted)
			holder := l.begin(lockTag, "")
			adder.mustCommit()
			deletes(l, holder)
		},
		"to serializable and back": func(l locking) {
			l.at = l.leader
			holder := l.begin(lockTag, "")
			set(l, tenancy.Serializable)
			l.single(attachTag, "")
			set(l, tenancy.ReadCommitted)
			deletes(l, holder)
		},
	})
}

func TestReadCommitted_MergesOfOneRelationshipTakeTurns(t *testing.T) {
	const ends = "MATCH (t:Tag), (c:Counter {id: 1}) "
	tests := map[string]func(locking){}
	for name, pair := range map[string][2]string{
		"a property":       {"MERGE (t)-[r:IN]->(c) SET r.role = 1", "MERGE (t)-[:IN {role: 1}]->(c)"},
		"another value":    {"MERGE (t)-[r:IN {role: 2}]->(c) SET r.role = 1", "MERGE (t)-[:IN {role: 1}]->(c)"},
		"a creation":       {"CREATE (t)-[:IN]->(c)", "MERGE (t)-[:IN]->(c)"},
		"no direction":     {"MERGE (c)-[:IN {role: 1}]->(t)", "MERGE (t)-[:IN]-(c)"},
		"part of a path":   {"MERGE (t)-[:IN]->(c)-[:OF]->(:New)", "MERGE (t)-[:IN]->(c)"},
		"by APOC":          {"CALL apoc.merge.relationship(t, 'IN', {}, {role: 1}, c) YIELD rel FINISH", "MERGE (t)-[:IN {role: 1}]->(c)"},
		"a new end":        {"MERGE (t)-[:IN]->(n:New) SET n.id = 1", "MERGE (t)-[:IN]->(:New {id: 1})"},
		"one end is bound": {"MERGE (t)-[:IN]->(c)", "MERGE (t)-[:IN]->(:Counter)"},
	} {
		tests[name] = func(l locking) {
			first, second := l.begin(ends+pair[0], ""), l.hold(transaction.TxSpec{})
			waiting := l.waitsIn(second, ends+pair[1])
			first.mustCommit()
			waiting.returns("")
			second.mustCommit()
			l.single("MATCH ()-[r:IN]->() RETURN count(r)", "[1]")
		}
	}
	for name, text := range map[string]string{
		"other children": "MATCH (t:Tag) MERGE (t)-[:IN]->(:New {id: %d})",
		"creations":      "MATCH (t:Tag), (c:Counter {id: 1}) CREATE (t)-[:IN {id: %d}]->(c)",
		"other ends":     "MATCH (t:Tag), (c:Counter {id: %d}) MERGE (t)-[:IN]->(c)",
	} {
		tests[name] = func(l locking) {
			first, second := l.begin(fmt.Sprintf(text, 1), ""), l.begin(fmt.Sprintf(text, 2), "")
			second.mustCommit()
			first.mustCommit()
		}
	}
	tests["two kinds of children, in one order"] = func(l locking) {
		const merge = "MATCH (t:Tag) MERGE (t)-[:IN]->(:%s {id: %d})"
		first, second := l.begin(fmt.Sprintf(merge, "Email", 1), ""), l.begin(fmt.Sprintf(merge, "Email", 2), "")
		first.mustRun(fmt.Sprintf(merge, "Phone", 1), "")
		second.mustRun(fmt.Sprintf(merge, "Phone", 2), "")
		first.mustCommit()
		second.mustCommit()
	}
	atReadCommitted(t, tests)
}

func TestReadCommitted_DiscardedRunsCostNoRunningTime(t *testing.T) {
	atReadCommitted(t, map[string]func(locking){"ann": func(l locking) {
		const run = 900 * time.Millisecond
		h := l.hold(transaction.TxSpec{})
		for i := range int(tx.MaxBusy/run) - 1 {
			l.single(fmt.Sprintf("CREATE (:Job {id: %d})", i), "")
			lock := fmt.Sprintf("MATCH (j:Job {id: %d}) SET j.taken = true", i)
			holder := l.begin(lock, "")
			slow := l.starts(func() (*answer, error) {
				return h.run(fmt.Sprintf("%s WITH j CALL apoc.util.sleep(%d)", lock, run.Milliseconds()))
			})
			<-time.After(run / 2)
			holder.mustCommit()
			if <-slow.done; slow.err != nil {
				l.Fatalf("statement %d: %v", i, slow.err)
			}
		}
		h.mustCommit()
	}})
}

// TestReadCommitted_StatementEndsBesideWriters has a slow statement whose keys other writers keep changing.
func TestReadCommitted_StatementEndsBesideWriters(t *testing.T) {
	const run = 100 * time.Millisecond
	tests := map[string]func(locking){}
	for name, one := range map[string]struct {
		slow, fast string
		runs       time.Duration
	}{
		"new messages": {"MATCH (t:Tag) SET t.read = 1 WITH t MATCH (t)<--(p) SET p.read = 1", attachTag, 2},
		"a queue":      {"MATCH (j:Job) WITH j ORDER BY j.id LIMIT 1 DELETE j", "MATCH (j:Job) WITH j ORDER BY j.id LIMIT 1 DELETE j", 4},
	} {
		tests[name] = func(l locking) {
			l.single("UNWIND range(1, 1000) AS id CREATE (:Job {id: id})", "")
			stop := make(chan struct{})
			var writer sync.WaitGroup
			writer.Go(func() {
				for {
					select {
					case <-stop:
						return
					case <-time.After(run / 5):
						l.single(one.fast, "")
					}
				}
			})
			inTime := l.within(one.runs*run + run/2)
			h := l.begin(one.slow+" WITH count(*) AS n CALL apoc.util.sleep(100)", "")
			inTime()
			h.mustCommit()
			close(stop)
			writer.Wait()
		}
	}
	tests["many workers of a queue"] = func(l locking) {
		const workers, each = 32, 3
		l.single(fmt.Sprintf("UNWIND range(1, %d) AS id CREATE (:Job {id: id})", workers*each), "")
		var all sync.WaitGroup
		for range workers {
			all.Go(func() {
				for range each {
					l.begin("MATCH (j:Job) WITH j ORDER BY j.id LIMIT 1 DELETE j RETURN count(*)", "[1]").mustCommit()
				}
			})
		}
		all.Wait()
	}
	atReadCommitted(t, tests)
}

// TestReadCommitted_WaitsEndWithTheirGrounds has an idle transaction hold a lock while an operator acts.
func TestReadCommitted_WaitsEndWithTheirGrounds(t *testing.T) {
	tests := map[string]func(locking){}
	for name, one := range map[string]struct {
		method, path, body string
		want               apierror.Code
	}{
		"revoked":   {"POST", "/admin/keys/KEY/revoke", "", apierror.InvalidToken},
		"suspended": {"PATCH", "/admin/tenants/TENANT", `{"status": "suspended"}`, apierror.TenantSuspended},
		"deleted":   {"DELETE", "/admin/tenants/TENANT", "", apierror.NotFound},
	} {
		tests[name] = func(l locking) {
			p := apitest.Authenticate(l, l.leader, l.key)
			l.begin(lockTag, "")
			commit := l.waitsAtCommit(l.begin(attachTag, ""))
			defer l.within(time.Second)()
			path := strings.NewReplacer("KEY", p.KeyID(), "TENANT", p.Tenant().String()).Replace(one.path)
			if r := l.leader.Do(one.method, path, l.cluster.OperatorKey, one.body); r.Code/100 != 2 {
				l.Fatalf("%s: got %d %s", path, r.Code, r.Body)
			}
			wantCode(l.T, "the commit", commit.ends(), one.want)
		}
	}
	atReadCommitted(t, tests)
}

// TestTransactions_EndWhenTheirLeaderFallsSilent cuts the leader off while a statement waits there, without closing a connection.
func TestTransactions_EndWhenTheirLeaderFallsSilent(t *testing.T) {
	atReadCommitted(t, map[string]func(locking){"ann": func(l locking) {
		l.begin(lockTag, "")
		first := l.waitsIn(l.hold(transaction.TxSpec{}), lockTag)
		later := l.waitsIn(l.begin(raiseFirst, "[1]"), lockTag)
		l.cluster.Links.Freeze(l.leader.Name)
		<-time.After(5 * time.Second) // an election, and the grace for the old leader
		wantCode(l.T, "a later statement", later.ends(), apierror.Conflict)
		wantCode(l.T, "a first statement, which the next leader runs", first.ends(), "")
	}})
}
