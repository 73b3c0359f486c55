package api_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/tenancy"
)

// returns runs a statement, and reports whether it has some rows. It may have a conflict instead.
func (h *heldTx) returns(text, rows string) bool {
	h.Helper()
	got, err := h.run(text)
	if err != nil {
		wantCode(h.T, text, err, apierror.Conflict)
	}
	return err == nil && got.text() == rows
}

// commits commits, and reports whether that had no conflict.
func (h *heldTx) commits() bool {
	h.Helper()
	_, err := h.commit()
	if err != nil {
		wantCode(h.T, "the commit", err, apierror.Conflict)
	}
	return err == nil
}

func (l locking) has(text, rows string) bool { return must(l.T, l.at, l.key, text).text() == rows }

const (
	readFirst  = "MATCH (c:Counter {id: 1}) RETURN c.n"
	readSecond = "MATCH (c:Counter {id: 2}) RETURN c.n"
)

// anomalies are those of LDBC's ACID tests, each in the one order of steps that provokes it. They report whether it occurred. first is
// a statement that the reader begins with: a write puts it on the leader.
var anomalies = map[string]func(l locking, first string) bool{
	"atomicity": func(l locking, first string) bool {
		undone, done := l.begin(raiseFirst, "[1]"), l.begin(raiseSecond, "[1]")
		done.mustRun("CREATE (:Added)", "")
		undone.mustRun("CREATE (:Added)", "")
		wantCode(l.T, "the rollback", undone.held.Rollback(l.Context()), "")
		done.mustCommit()
		return !l.has(counters, "[0][1]") || !l.has("MATCH (a:Added) RETURN count(a)", "[1]")
	},
	"G0 dirty write": func(l locking, first string) bool {
		a, b := l.begin("MATCH (c:Counter {id: 1}) SET c.by = 'a'", ""), l.begin(first, "")
		waiting := l.waitsIn(b, "MATCH (c:Counter {id: 1}) SET c.by = 'b'")
		a.mustRun("MATCH (c:Counter {id: 2}) SET c.by = 'a'", "")
		a.mustCommit()
		waiting.returns("")
		b.mustRun("MATCH (c:Counter {id: 2}) SET c.by = 'b'", "")
		b.mustCommit()
		return !l.has("MATCH (c:Counter) RETURN DISTINCT c.by", `["b"]`)
	},
	"G1a aborted read": func(l locking, first string) bool {
		l.begin(raiseFirst, "[1]")
		return l.begin(first, "").returns(readFirst, "[1]")
	},
	"G1b intermediate read": func(l locking, first string) bool {
		writer, reader := l.begin(raiseFirst, "[1]"), l.begin(first, "")
		writer.mustRun(raiseFirst, "[2]")
		writer.mustCommit()
		return reader.returns(readFirst, "[1]")
	},
	"G1c circular information flow": func(l locking, first string) bool {
		a, b := l.begin(raiseFirst, "[1]"), l.begin(raiseSecond, "[1]")
		return a.returns(readSecond, "[1]") || b.returns(readFirst, "[1]")
	},
	"IMP item-many-preceders": func(l locking, first string) bool {
		reader := l.begin(first, "")
		reader.mustRun(readFirst, "[0]")
		l.single(raiseFirst, "[1]")
		return reader.returns(readFirst, "[1]")
	},
	"PMP predicate-many-preceders": func(l locking, first string) bool {
		const tags = "MATCH (t:Tag) RETURN count(t)"
		reader := l.begin(first, "")
		reader.mustRun(tags, "[1]")
		l.single("CREATE (:Tag)", "")
		return reader.returns(tags, "[2]")
	},
	"OTV observed transaction vanishes": func(l locking, first string) bool {
		reader := l.begin(first, "")
		l.single("MATCH (c:Counter) SET c.n = 1", "")
		return reader.returns(readFirst, "[1]") && reader.returns(readSecond, "[0]")
	},
	"FR fractured read": func(l locking, first string) bool {
		reader := l.begin(first, "")
		reader.mustRun(readFirst, "[0]")
		l.single("MATCH (c:Counter) SET c.n = 1", "")
		return reader.returns(readSecond, "[1]")
	},
	"LU lost update": func(l locking, first string) bool {
		a, b := l.begin(raiseFirst, "[1]"), l.begin(first, "")
		waiting := l.waitsIn(b, raiseFirst)
		a.mustCommit()
		return waiting.ends() == nil && b.commits() && !l.has(readFirst, "[2]")
	},
	"LU across statements": func(l locking, first string) bool {
		h := l.begin(first, "")
		h.mustRun(readFirst, "[0]")
		l.single(raiseFirst, "[1]")
		return h.returns("MATCH (c:Counter {id: 1}) SET c.n = 0 + 1", "") && h.commits()
	},
	"WS write skew": func(l locking, first string) bool {
		const sum = "MATCH (c:Counter) RETURN sum(c.n)"
		a, b := l.begin(first, ""), l.begin(first, "")
		a.mustRun(sum, "[0]")
		b.mustRun(sum, "[0]")
		return a.returns(raiseFirst, "[1]") && b.returns(raiseSecond, "[1]") && a.commits() && b.commits()
	},
}

func TestIsolation_HasTheAnomaliesOfItsLevel(t *testing.T) {
	for isolation, permitted := range map[tenancy.Isolation][]string{
		tenancy.Serializable:  nil,
		tenancy.ReadCommitted: {"IMP item-many-preceders", "PMP predicate-many-preceders", "FR fractured read", "LU across statements", "WS write skew"},
	} {
		tests := map[string]func(locking){}
		for name, occurs := range anomalies {
			for place, first := range map[string]string{"follower": "UNWIND [] AS none RETURN none", "leader": "CREATE (:Note)"} {
				tests[name+" at the "+place] = func(l locking) {
					if got := occurs(l, first); got != slices.Contains(permitted, name) {
						l.Errorf("%s, %s at the %s: occurs = %t", isolation, name, place, got)
					}
				}
			}
		}
		withIsolation(t, apitest.Options{}, isolation, tests)
	}
}

// TestReadCommitted_ChecksWait has a transaction hold what the check of another write depends on. That write waits, by itself or in a
// transaction, and then meets the committed state.
func TestReadCommitted_ChecksWait(t *testing.T) {
	const attach, remove = "MATCH (t:Tag) CREATE (:Post)-[:HAS]->(t) RETURN 1", "MATCH (t:Tag) DETACH DELETE t"
	const constrain, double = "CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.name IS UNIQUE", "CREATE (:Tag {name: 'old'})"
	const links = "MATCH ()-[r:HAS]->() RETURN count(r)"
	tests := map[string]func(locking){}
	for name, one := range map[string]struct {
		first, rows, second string
		fails               apierror.Code
		check, want         string
	}{
		"an end is deleted":        {remove, "", attach, "", "MATCH (p:Post) RETURN count(p)", "[0]"},
		"a node gets a link":       {attach, "[1]", remove, "", links, "[0]"},
		"a linked node stays":      {attach, "[1]", "MATCH (t:Tag) DELETE t", apierror.ConstraintViolation, links, "[1]"},
		"a key is taken":           {"CREATE (:Counter {id: 3, n: 3})", "", "CREATE (:Counter {id: 3})", apierror.ConstraintViolation, counters, "[0][0][3]"},
		"a taken key is merged":    {"CREATE (:Counter {id: 3, n: 3})", "", "MERGE (c:Counter {id: 3}) SET c.n = c.n + 1", "", counters, "[0][0][4]"},
		"a key is changed":         {"MATCH (c:Counter {id: 1}) SET c.id = 3", "", "CREATE (:Counter {id: 1, n: 7})", "", counters, "[7][0][0]"},
		"a key is deleted":         {"MATCH (c:Counter {id: 1}) DETACH DELETE c", "", "CREATE (:Counter {id: 1, n: 7})", "", counters, "[7][0]"},
		"a pattern is merged":      {"MERGE (:Tag {name: 'new'})", "", "MERGE (:Tag {name: 'new'})", "", "MATCH (t:Tag) RETURN count(t)", "[2]"},
		"a guard is satisfied":     {raiseFirst, "[1]", "MATCH (c:Counter {id: 1}) SET c += {} WITH c CALL apoc.util.validate(c.n = 0, 'empty', []) SET c.n = c.n - 1", "", counters, "[0][0]"},
		"a divisor is raised":      {raiseFirst, "[1]", "MATCH (c:Counter {id: 1}) SET c.n = 10 / c.n", "", counters, "[10][0]"},
		"a constraint comes first": {constrain, "", double, apierror.ConstraintViolation, "MATCH (t:Tag) RETURN count(t)", "[1]"},
		"a constraint comes last":  {double, "", constrain, apierror.ConstraintViolation, "MATCH (t:Tag) RETURN count(t)", "[2]"},
	} {
		for _, how := range []string{" alone", " in a transaction"} {
			tests[name+how] = func(l locking) {
				first, second := l.begin(one.first, one.rows), l.hold(transaction.TxSpec{})
				waiting := l.waits(func() (*answer, error) {
					if how == " alone" {
						return ask(l.at, l.key, statement.Request{Query: one.second})
					}
					return second.run(one.second)
				})
				first.mustCommit()
				wantCode(l.T, name+how, waiting.ends(), one.fails)
				second.mustCommit()
				l.single(one.check, one.want)
			}
		}
	}
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, tests)
}

// TestReadCommitted_ConstraintWaitsForARepair has a transaction remove the duplicate that would refuse a new constraint.
func TestReadCommitted_ConstraintWaitsForARepair(t *testing.T) {
	tests := map[string]func(locking){}
	for _, repair := range []string{"DELETE t", "REMOVE t:Tag", "SET t.name = 'new'"} {
		tests[repair] = func(l locking) {
			l.single("CREATE (:Tag {name: 'old', double: true})", "")
			first := l.begin("MATCH (t:Tag {double: true}) "+repair, "")
			waiting := l.waitsAlone(statement.Request{Query: "CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.name IS UNIQUE"})
			first.mustCommit()
			wantCode(l.T, "the constraint", waiting.ends(), "")
		}
	}
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, tests)
}

func TestReadCommitted_LocksLast(t *testing.T) {
	tests := map[string]func(locking){
		"beyond the bound": func(l locking) {
			first, second := l.begin(raiseFirst, "[1]"), l.hold(transaction.TxSpec{})
			waiting := l.waitsIn(second, raiseFirst)
			time.Sleep(2 * lock.DefaultWait)
			first.mustCommit()
			waiting.returns("[2]")
			second.mustCommit()
		},
		"until a time limit": func(l locking) {
			first := l.begin(raiseFirst, "[1]")
			wantCode(l.T, "the statement", l.waitsAlone(statement.Request{Query: raiseFirst, Timeout: time.Second}).ends(), apierror.QueryLimitExceeded)
			first.mustCommit()
		},
		"until a deadlock of links and deletions": func(l locking) {
			first, second := l.begin("MATCH (c:Counter {id: 1}) CREATE (c)-[:S]->()", ""), l.begin("MATCH (t:Tag) CREATE (t)-[:S]->()", "")
			waiting := l.waitsIn(first, "MATCH (t:Tag) DETACH DELETE t")
			_, err := second.run("MATCH (c:Counter {id: 1}) DETACH DELETE c")
			wantSaid(l.T, "the second deletion", err, apierror.Conflict, "Deadlock")
			waiting.returns("")
			first.mustCommit()
		},
		"links of one node do not wait, nor a write of its properties for them": func(l locking) {
			defer l.within(lock.DefaultWait / 2)()
			const link = "MATCH (c:Counter {id: 1}) CREATE (c)-[:S]->()"
			first, raise, second := l.begin(link, ""), l.begin(raiseFirst, "[1]"), l.begin(link, "")
			for _, h := range []*heldTx{raise, second, first} {
				h.mustCommit()
			}
			l.single("MATCH (c)-[:S]->() RETURN c.n", "[1][1]")
		},
		"a change of the setting loses no update": func(l locking) {
			h := l.begin(raiseFirst, "[1]")
			change := tenants.Change{ID: apitest.Authenticate(l, l.at, l.key).Tenant().String(), Settings: tenancy.Settings{Isolation: new(tenancy.Serializable)}}
			_, err := l.leader.Service.Components().Tenants.Update(l.Context(), l.cluster.Operator(l, l.leader), change)
			wantCode(l.T, "the change", err, "")
			l.single(raiseFirst, "[1]") // it waits no longer than the bound
			if h.commits() {
				l.Error("both updates of the counter from 0 were committed")
			}
		},
	}
	withIsolation(t, apitest.Options{}, tenancy.ReadCommitted, tests)
	off := apitest.Options{Configure: func(_ string, c *api.Config) { c.LockWait = -1 }}
	withIsolation(t, off, tenancy.ReadCommitted, map[string]func(locking){"with lock_wait off": tests["beyond the bound"]})
}
