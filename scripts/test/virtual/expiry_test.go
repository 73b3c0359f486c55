package virtual

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
)

const (
	typeSessions  = "CREATE CONSTRAINT seen FOR (s:Session) REQUIRE s.seen IS :: ZONED DATETIME"
	countSessions = "MATCH (s:Session) RETURN count(s)"
	// expiryLag is the time within which deletion begins.
	expiryLag = time.Minute
)

func sessionRule(period string) string {
	return "CREATE INDEX sessions FOR (s:Session) ON (s.seen) OPTIONS {indexConfig: {`expiry.after`: duration('" + period + "')}}"
}

// shopper is a tenant of a cluster without a hub.
type shopper struct {
	*testing.T
	*cell
	id, key string
}

func withShopper(t *testing.T, nodes int, test func(s shopper), adjust ...func(*apitest.Options)) {
	synctest.Test(t, func(t *testing.T) {
		options := apitest.Options{Network: &apitest.Network{}, Unaudited: true}
		for _, change := range adjust {
			change(&options)
		}
		c := (&service{t: t}).add("home", apitest.StartWith(t, nodes, options))
		test(shopper{T: t, cell: c}.neighbour("shop"))
	})
}

func (s shopper) neighbour(name string) shopper {
	account, key := s.Tenant(s.T, name)
	return shopper{s.T, s.cell, account.ID.String(), key}
}

func (s shopper) run(statements ...string) {
	s.Helper()
	for _, text := range statements {
		if r := s.query(len(s.Nodes)-1, s.key, text); !r.ok() {
			s.Fatalf("%s: %s", text, r)
		}
	}
}

func (s shopper) wantCount(text string, want int64) {
	s.Helper()
	if got := s.must(s.T, s.key, text).Rows[0][0]; got != want {
		s.Fatalf("%s: got %d, want %d", text, got, want)
	}
}

// wantSaid wants a part of the response to a statement.
func (s shopper) wantSaid(text, want string, header ...string) {
	s.Helper()
	if r := s.query(0, s.key, text, header...); !strings.Contains(string(r.body), want) {
		s.Errorf("%s: got %s, want %q", text, r, want)
	}
}

func (s shopper) call(method, path string, in any, header ...string) response {
	return s.send(len(s.Nodes)-1, s.key, method, path, in, header...)
}

func TestExpiry_DeletesWhatIsDueWithoutABill(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(typeSessions, sessionRule("PT2M"), "CREATE (:Session {k: 0}), (:User)",
			"MATCH (u:User) UNWIND range(1, 1200) AS k CREATE (u)-[:HAS]->(:Session {k: k, seen: datetime()})",
			"MATCH (s:Session {k: 1}), (u:User) UNWIND range(1, 2000) AS i CREATE (s)-[:SAW]->(u)")
		time.Sleep(2*time.Minute - time.Second)
		s.wantCount(countSessions, 1201)
		s.run("MATCH (s:Session {k: 7}) SET s.seen = datetime()")
		time.Sleep(expiryLag)
		s.wantCount("MATCH (s:Session) RETURN sum(s.k)", 7)
		s.wantCount("MATCH (:User)-[r]-() RETURN count(r)", 1)
		var usage types.Usage
		if s.call(http.MethodGet, "/cluster/stats/self", nil).into(s.T, &usage); usage.Period.WritesUsed != 6 {
			s.Errorf("%d writes are billed, want the tenant's own 6", usage.Period.WritesUsed)
		}
	})
}

func TestExpiry_RefusesRulesThatWouldSurprise(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		again := func(period string) string {
			return strings.Replace(sessionRule(period), " FOR", " IF NOT EXISTS FOR", 1)
		}
		s.wantSaid(sessionRule("PT1H"), "needs a type constraint first")
		s.run(typeSessions, "CREATE (:Session {seen: datetime() - duration('P1D')})")
		s.wantSaid(sessionRule("P1M"), "without months")
		s.wantSaid(sessionRule("PT-1S"), "from zero")
		s.wantSaid(sessionRule("PT1H"), "would delete 1 node at once")
		s.run("CREATE INDEX sessions FOR (s:Session) ON (s.seen)")
		s.wantSaid(again("P2D"), "has no expiry rule")
		s.run("DROP INDEX sessions", sessionRule("P2D"), again("PT48H"))
		s.wantSaid(again("P3D"), "expires after P2D")
		s.wantSaid("DROP CONSTRAINT seen", "drop that index first")
		s.wantSaid("CREATE (:Session {seen: timestamp()})", string(apierror.ConstraintViolation))
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 1)
		s.run("DROP INDEX sessions", strings.Replace(sessionRule("PT1H"), "}}", ", `expiry.deleteOverdue`: true}}", 1))
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 0)
	})
}

func TestExpiry_ACommittedRenewalWins(t *testing.T) {
	for _, locks := range []bool{false, true} {
		t.Run(fmt.Sprint("locks=", locks), func(t *testing.T) {
			withShopper(t, 1, func(s shopper) {
				s.run(typeSessions, sessionRule("PT5S"), "CREATE (:Session {seen: datetime()})")
				var tx types.Transaction
				s.call(http.MethodPost, "/tx", map[string]any{"locks": locks}).into(s.T, &tx)
				for range 5 {
					s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "MATCH (s:Session) SET s.seen = datetime() + duration('P1D')"}).into(s.T, new(result))
					time.Sleep(5 * time.Second)
				}
				committed := s.call(http.MethodPost, "/tx/"+tx.ID+"/commit", nil)
				time.Sleep(expiryLag)
				if locks {
					expect(s.T, "the commit", committed, "")
					s.wantCount(countSessions, 1)
				} else {
					expect(s.T, "the commit", committed, apierror.Conflict)
					s.wantCount(countSessions, 0)
				}
			})
		})
	}
}

func TestExpiry_ClocksAMonthAheadDeleteNothing(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("P7D"), "CREATE (:Session {seen: datetime()})")
		s.Nodes[0].Ahead.Store(int64(30 * 24 * time.Hour))
		time.Sleep(2 * time.Hour)
		s.wantCount(countSessions, 1)
		s.wantSaid("CALL db.expiry.status()", "its time has jumped by more than a day")
		if paused := s.Nodes[0].Figure("nexus_expiry_cluster_paused"); paused != 1 {
			s.Errorf("the metric of the pause is %v", paused)
		}
		s.send(0, s.OperatorKey, http.MethodPost, "/cluster/expiry/resume", nil).into(s.T, new(types.ExpiryResumption))
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 0)
	})
}

func TestExpiry_LoadsADatabaseOnlyWhenItIsDue(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		idle, n := s.neighbour("idle"), s.Nodes[0]
		idle.run(typeSessions, sessionRule("P7D"), "CREATE (:Session {seen: datetime()})")
		s.run(typeSessions, sessionRule("PT5M"), "CREATE (:Session {seen: datetime()})")
		s.close(0)
		n.Stop(s.T)
		s.restart(s.T, 0)
		time.Sleep(4 * time.Minute)
		if resident := n.Figure("nexus_resident_bytes"); resident != 0 {
			s.Errorf("%v bytes are loaded while nothing is due", resident)
		}
		time.Sleep(2 * time.Minute)
		if deleted := n.Figure("nexus_expiry_deleted_total"); deleted != 1 {
			s.Errorf("%v entities are deleted, want 1", deleted)
		}
		idle.wantCount(countSessions, 1)
	})
}

// The leader has loaded the tenant's database for its first session, and has evicted it again. Only an idle tenant waits an hour for the second.
func TestExpiry_IsPromptForATenantThatAnyNodeServes(t *testing.T) {
	for name, c := range map[string]struct {
		request func(s shopper, follower int)
		deleted float64
	}{
		"idle": {func(shopper, int) {}, 1},
		"unbilled requests": {func(s shopper, follower int) {
			s.send(follower, s.key, http.MethodGet, "/stats", nil)
		}, 2},
		"a waiting reader": {func(s shopper, follower int) {
			s.send(follower, s.key, http.MethodPost, "/changes", map[string]any{"after": "now", "wait_ms": 300_000})
		}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			withShopper(t, 3, func(s shopper) {
				const fill = "UNWIND range(1, 5000) AS k CREATE (:Filler {k: k})"
				other := s.neighbour("other")
				other.run(fill)
				s.run(fill, typeSessions, sessionRule("PT5M"), "CREATE (:Session {seen: datetime()}), (:Session {seen: datetime() + duration('PT4M')})", "CALL db.cdc.setMode('DIFF')")
				began := time.Now()
				roomForOne := s.Leader(s.T).Machine.Residency().ResidentBytes() * 3 / 4
				for i, n := range s.Nodes {
					s.close(i)
					n.Stop(s.T)
					n.MemoryBudgetBytes = roomForOne
					s.restart(s.T, i)
					time.Sleep(10 * time.Second)
				}
				time.Sleep(time.Until(began.Add(6 * time.Minute)))
				leader := s.Leader(s.T)
				at := slices.Index(s.Nodes, leader)
				s.query(at, other.key, "MATCH (f:Filler) RETURN sum(f.k)")
				var requests sync.WaitGroup
				end := began.Add(9*time.Minute + expiryLag)
				requests.Go(func() {
					for ; time.Now().Before(end); time.Sleep(20 * time.Second) {
						c.request(s, (at+1)%len(s.Nodes))
					}
				})
				time.Sleep(time.Until(end))
				deleted := leader.Figure("nexus_expiry_deleted_total")
				if requests.Wait(); deleted != c.deleted {
					s.Errorf("%v sessions are deleted, want %v", deleted, c.deleted)
				}
			})
		})
	}
}

func TestExpiry_AnImportKeepsOverdueData(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT1S"), "CREATE (:Session {seen: datetime() - duration('P1D')})-[:OF]->(:User)")
		other := s.neighbour("other")
		s.exportTo(other)
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 0)
		other.wantCount("MATCH (:Session)-->(u:User) RETURN count(u)", 1)
		other.wantSaid("CALL db.expiry.status()", "an import has brought a rule")
		other.run("CALL db.expiry.resume()")
		time.Sleep(expiryLag)
		other.wantCount(countSessions, 0)
	})
}

func TestExpiry_AnImportPausesOnlyForDataThatIsDue(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		target := s.neighbour("target")
		target.run(typeSessions, sessionRule("PT1H"))
		for age, paused := range []string{"false", "true"} {
			s.run("MATCH (n) DELETE n", fmt.Sprintf("CREATE (:Session {seen: datetime() - duration({days: %d})}), (:User)", age))
			s.exportTo(target)
			time.Sleep(expiryLag)
			target.wantCount(countSessions, int64(1+age))
			target.wantSaid("CALL db.expiry.status() YIELD paused RETURN paused", "[["+paused+"]]")
		}
	})
}

func TestExpiry_PassesOverWhatIsLocked(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT5S"), "UNWIND range(1, 2000) AS k CREATE (:Session {k: k, seen: datetime() + duration({milliseconds: k})})")
		var tx types.Transaction
		s.call(http.MethodPost, "/tx", map[string]any{"locks": true}).into(s.T, &tx)
		s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "MATCH (s:Session) WHERE s.k IN [1, 2, 700] SET s.busy = true"}).into(s.T, new(result))
		for range 5 {
			time.Sleep(5 * time.Second)
			s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "RETURN 1"})
		}
		s.wantCount("MATCH (s:Session) RETURN sum(s.k)", 703)
	})
}

func TestExpiry_AtTheLimitsOfAPlan(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(typeSessions, sessionRule("PT1S"), "CALL db.expiry.pause()", "CREATE (:Session {seen: datetime()})")
		s.setLimit("max_nodes", 1)
		s.wantSaid("CREATE ()", "Expiry is paused")
		s.setLimit("writes_per_month", 1)
		time.Sleep(expiryLag) // for units that nodes hold
		s.run("CALL db.expiry.resume()")
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 0)
		s.wantSaid("CREATE ()", string(apierror.QuotaExceeded))
		s.run("CALL db.expiry.pause()")
	})
}

func (s shopper) exportTo(other shopper) {
	s.Helper()
	exported := s.call(http.MethodGet, "/export", nil)
	if r := s.Nodes[0].Do(http.MethodPost, "/ingest?step_size=1", other.key, string(exported.body), "Content-Type", "application/x-ndjson"); r.Code != http.StatusOK {
		s.Fatalf("the import of %s: %s", exported, r.Body)
	}
}

func (s shopper) setLimit(name string, value int) {
	s.send(0, s.OperatorKey, http.MethodPatch, "/admin/tenants/"+s.id, map[string]any{"limits": map[string]int{name: value}}).into(s.T, new(types.Tenant))
	time.Sleep(3 * time.Second)
}

func TestExpiry_WaitsForTheEndOfAnImport(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT1S"), "CREATE (:Session {seen: datetime()})")
		transfer := bulk.Transfer{Principal: apitest.Authenticate(s.T, s.Nodes[0], s.key), IdempotencyKey: "import"}
		for number, left := range []int64{1, 0} {
			succeeded(s.Nodes[0].Service.Transfers().ImportStep(s.Context(), transfer, step.Step{Number: uint32(number), More: left > 0, Data: new(step.Builder).Data(nil)}))
			other := bulk.Transfer{Principal: transfer.Principal}
			succeeded(s.Nodes[0].Service.Transfers().ImportStep(s.Context(), other, step.Step{Number: 1, Last: true, Data: new(step.Builder).Data(nil)}))
			time.Sleep(expiryLag)
			s.wantCount(countSessions, left)
		}
	})
}

func TestExpiry_QueuesForABusyNeighbour(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT5S"), "CREATE (u:User) WITH u UNWIND range(1, 50) AS k CREATE (u)-[:HAS]->(:Session {seen: datetime()})")
		var clients sync.WaitGroup
		until := time.Now().Add(expiryLag)
		for range 4 {
			clients.Go(func() {
				for time.Now().Before(until) {
					var tx types.Transaction
					s.call(http.MethodPost, "/tx", map[string]any{"locks": true}).into(s.T, &tx)
					s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "MATCH (u:User) SET u.at = datetime()"})
					time.Sleep(400 * time.Millisecond)
					s.call(http.MethodPost, "/tx/"+tx.ID+"/commit", nil)
				}
			})
		}
		defer clients.Wait()
		time.Sleep(expiryLag - time.Second)
		s.wantCount(countSessions, 0)
	})
}

func TestExpiry_ANewRuleConflictsWithOverdueDataOfOthers(t *testing.T) {
	for _, isolation := range []string{"serializable", "read-committed"} {
		for _, c := range []struct {
			name, written, then string
			code                apierror.Code
		}{
			{"at the commit", "datetime() - duration('P1D')", "", apierror.Conflict},
			{"at a later statement", "datetime() - duration('P1D')", "CREATE INDEX FOR (a:A) ON a.k", apierror.Conflict},
			{"not with fresh data", "datetime()", "", ""},
		} {
			t.Run(isolation+"/"+c.name, func(t *testing.T) {
				withShopper(t, 1, func(s shopper) {
					expect(s.T, "the setting", s.send(0, s.OperatorKey, http.MethodPatch, "/admin/tenants/"+s.id, map[string]any{"isolation": isolation}), "")
					s.run(typeSessions)
					var tx types.Transaction
					s.call(http.MethodPost, "/tx", map[string]any{"locks": true}).into(s.T, &tx)
					s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": sessionRule("PT1H")}).into(s.T, new(result))
					s.run("CREATE (:Session {seen: " + c.written + "})")
					last := s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": cmp.Or(c.then, "RETURN 1")})
					if last.ok() {
						last = s.call(http.MethodPost, "/tx/"+tx.ID+"/commit", nil)
					}
					expect(s.T, "the transaction", last, c.code)
					time.Sleep(expiryLag)
					s.wantCount(countSessions, 1)
				})
			})
		}
	}
}

func TestExpiry_ATransactionConflictsIfWhatItHasSeenChanges(t *testing.T) {
	const (
		status, pause, resume = "CALL db.expiry.status()", "CALL db.expiry.pause()", "CALL db.expiry.resume()"
		old, fresh            = "CREATE (:Session {seen: datetime() - duration('P1D')})", "CREATE (:Session {seen: datetime()})"
	)
	for _, c := range []struct {
		first, other, then string
		code               apierror.Code
	}{
		{status, old, resume, apierror.Conflict},
		{status, resume, old, apierror.Conflict},
		{pause, resume, "RETURN 1", apierror.Conflict},
		{status, fresh, resume, ""},
	} {
		withShopper(t, 1, func(s shopper) {
			s.run(typeSessions, sessionRule("PT1H"), pause, "CREATE (:Session {seen: datetime() - duration('PT1M')})")
			var tx types.Transaction
			s.call(http.MethodPost, "/tx", map[string]any{}).into(s.T, &tx)
			s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": c.first}).into(s.T, new(any))
			s.run(c.other)
			s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": c.then}).into(s.T, new(any))
			expect(s.T, fmt.Sprint(c), s.call(http.MethodPost, "/tx/"+tx.ID+"/commit", nil), c.code)
		})
	}
}

func TestCopies_AKeyedCommandIsReplayedWhenItHasChangedTheRequestsDatabase(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		for _, text := range []string{"CREATE DATABASE own", "DROP DATABASE own"} {
			for range 2 {
				expect(s.T, text, s.call(http.MethodPost, "/cypher", map[string]any{"query": text, "database": "own"}, "Idempotency-Key", text[:4]), "")
			}
		}
	})
}

func TestLimits_ATenantAboveALoweredLimitOfWritesStillReads(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.setLimit("requests_per_month", 100_000)
		s.run("CREATE ()", "CREATE ()", "CREATE ()")
		s.setLimit("writes_per_month", 2)
		time.Sleep(time.Minute)
		for range 50 {
			s.wantCount("MATCH (n) RETURN count(n)", 3)
		}
		s.wantSaid("CREATE ()", string(apierror.QuotaExceeded))
	})
}

func TestExpiry_FollowsClocksThatHaveGoneBack(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT8H"))
		s.Nodes[0].Ahead.Store(int64(20 * time.Hour))
		time.Sleep(70 * time.Minute)
		s.Nodes[0].Ahead.Store(0)
		time.Sleep(expiryLag)
		s.run("CREATE (:Session {seen: datetime('" + time.Now().UTC().Format(time.RFC3339) + "')})")
		time.Sleep(expiryLag)
		s.wantCount(countSessions, 1)
	})
}
