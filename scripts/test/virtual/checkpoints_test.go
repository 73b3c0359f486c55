package virtual

import (
	"encoding/base64"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

const (
	setCheckpoint = "CREATE DATABASE before AS COPY OF neo4j"
	goBack        = "CREATE OR REPLACE DATABASE neo4j AS COPY OF before"
	countNodes    = "MATCH (n) RETURN count(n)"
)

func (s shopper) restores() []types.Restore {
	var list types.RestoreList
	s.send(0, s.OperatorKey, http.MethodGet, "/admin/tenants/"+s.id+"/restores", nil).into(s.T, &list)
	return list.Restores
}

func TestCheckpoint_HasTheDigestOfAnAgedSource(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run("CREATE INDEX gone FOR (n:A) ON n.k", "CREATE CONSTRAINT FOR (n:A) REQUIRE n.id IS UNIQUE", "CREATE FULLTEXT INDEX FOR (n:A) ON EACH [n.text]",
			"UNWIND range(1, 3000) AS i CREATE (:A {id: i, text: 'word ' + i})-[:R {i: i}]->(:B)", "MATCH (a:A) WHERE a.id % 3 = 0 DETACH DELETE a", "DROP INDEX gone",
			setCheckpoint)
		source, copied := versionAt(s.T, s.Leader(s.T), s.id, "default").Meta(), versionAt(s.T, s.Leader(s.T), s.id, "before").Meta()
		if copied.Digest != source.Digest || copied.NextNode != source.NextNode || len(s.restores()) != 0 {
			s.Errorf("the copy is %+v, its source %+v, and the tenant keeps %+v", copied, source, s.restores())
		}
	})
}

func TestCheckpoint_KeepsTheLastReplacedStateForADay(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE ()", setCheckpoint)
		for range 10 { // more than a tenant may have restores
			s.run("CREATE (), ()", goBack)
			s.wantCount(countNodes, 1)
		}
		list := s.restores()
		if len(list) != 1 || !list[0].Copy || list[0].Databases[0].Nodes != 3 {
			s.Fatalf("the tenant keeps %+v, want one state with 3 nodes", list)
		}
		if until := time.Until(succeeded(time.Parse(time.RFC3339, *list[0].ExpiresAt))); until.Round(time.Minute) != 24*time.Hour {
			s.Errorf("it is kept for %v", until)
		}
		s.run("CREATE OR REPLACE DATABASE before AS COPY OF neo4j", "DROP DATABASE before")
		if list := s.restores(); len(list) != 1 {
			s.Errorf("after the drop, the tenant keeps %+v", list)
		}
	})
}

func TestCheckpoint_AReplacementIsNeverRepeated(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(setCheckpoint)
		s.wantSaid(goBack, `"rows":[]`, "Idempotency-Key", "k")
		s.run("CREATE ()")
		s.wantSaid(goBack, `"replayed":true`, "Idempotency-Key", "k")
		s.wantCount(countNodes, 1)
		s.wantSaid(goBack, "repeats requests", "User-Agent", "axios/1.13.2", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte("app:"+s.key)))
		var tx types.Transaction
		s.call(http.MethodPost, "/tx", nil).into(s.T, &tx)
		if r := s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": goBack}); r.ok() {
			s.Errorf("in a transaction: %s", r)
		}
		var list types.DatabaseList
		s.call(http.MethodGet, "/databases", nil).into(s.T, &list)
		replace := types.DatabaseRequest{Name: "default", CopyOf: "before", Replace: list.Databases[0].ID}
		s.wantSaid("CREATE ()", `"nodes_created":1`, "Idempotency-Key", "job")
		expect(s.T, "the replacement", s.call(http.MethodPost, "/databases", replace), "")
		s.wantSaid("CREATE ()", "dropped, replaced or restored", "Idempotency-Key", "job")
		s.run("CREATE (), ()")
		expect(s.T, "its repetition", s.call(http.MethodPost, "/databases", replace), apierror.Conflict)
		s.wantCount(countNodes, 2)
	})
}

func TestCheckpoint_NeedsItsPermissionsAndBothNames(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(setCheckpoint)
		copying := []string{"database.write", "data.export"}
		for _, c := range []struct {
			functions, databases []string
			text                 string
			allowed              bool
		}{
			{[]string{"database.write"}, nil, "CREATE DATABASE a AS COPY OF neo4j", false},
			{copying, nil, "CREATE DATABASE a AS COPY OF neo4j", true},
			{append(copying, "cypher.write"), nil, goBack, false},
			{append(copying, "cypher.write", "schema.write"), nil, goBack, true},
			{nil, []string{"b"}, "CREATE DATABASE b AS COPY OF neo4j", false},
			{nil, []string{"before"}, "CREATE DATABASE b AS COPY OF before", false},
			{nil, []string{"b", "before"}, "CREATE DATABASE b AS COPY OF before", true},
		} {
			var issued struct{ Key string }
			body := map[string]any{"tenant_id": s.id, "name": "narrow", "allowed_functions": c.functions, "databases": c.databases}
			maps.DeleteFunc(body, func(_ string, v any) bool { list, ok := v.([]string); return ok && list == nil })
			s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys", body).into(s.T, &issued)
			if r := s.query(0, issued.Key, c.text); r.ok() != c.allowed {
				s.Errorf("%s with %v in %v: %s", c.text, c.functions, c.databases, r)
			}
		}
	})
}

func TestDatabaseCommands_HonourAnIdempotencyKey(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		for key, create := range map[string]string{"empty": "CREATE DATABASE a", "copy": "CREATE DATABASE a AS COPY OF neo4j"} {
			const drop = "DROP DATABASE a IF EXISTS"
			s.must(s.T, s.key, drop, "Idempotency-Key", "drop"+key)
			for attempt := range 2 {
				if r := s.must(s.T, s.key, create, "Idempotency-Key", key); r.Replayed != (attempt > 0) {
					s.Errorf("attempt %d of %s: replayed is %t", attempt, create, r.Replayed)
				}
			}
			s.must(s.T, s.key, drop, "Idempotency-Key", "drop"+key)
			s.wantCount("USE a "+countNodes, 0)
			s.wantSaid("DROP DATABASE a", string(apierror.IdempotencyMismatch), "Idempotency-Key", key)
			s.run(drop)
		}
	})
}

func TestDatabaseCommands_RefuseWrongNamesAlsoWithAKey(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE DATABASE a")
		for text, want := range map[string]string{
			"CREATE DATABASE a": string(apierror.AlreadyExists), "CREATE DATABASE a AS COPY OF neo4j": string(apierror.AlreadyExists),
			"DROP DATABASE b": "does not exist", "DROP DATABASE neo4j": "cannot be deleted", "CREATE DATABASE b AS COPY OF b": "a copy of itself",
		} {
			s.wantSaid(text, want)
			s.wantSaid(text, want, "Idempotency-Key", "k") // a refusal is not recorded
		}
		expect(s.T, "a replacement by nothing", s.call(http.MethodPost, "/databases", map[string]any{"name": "a", "replace": "1"}), apierror.BadRequest)
	})
}

func TestCheckpoint_MustFitIntoTheMemoryBudget(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(setCheckpoint, "UNWIND range(1, 1500) AS i CREATE ({text: reduce(t = toString(i), j IN range(1, 8) | t + t)})")
		node := s.Nodes[0]
		node.MemoryBudgetBytes = versionAt(s.T, node, s.id, "default").MemoryBytes() * 3 / 2
		s.kill(s.T, 0)
		s.restart(s.T, 0)
		apitest.WaitFor(s.T, "the node", func() bool { return s.query(0, s.key, countNodes).ok() })
		s.wantSaid("CREATE DATABASE a AS COPY OF neo4j", "does not fit into the leader's memory.budget")
		s.wantSaid("CREATE OR REPLACE DATABASE before AS COPY OF neo4j", "the database that it replaces counts too")
		s.wantCount(countNodes, 1500)
		if s.wantCount("USE before "+countNodes, 0); len(s.restores()) > 0 {
			s.Errorf("the tenant keeps %+v", s.restores())
		}
	})
}

func TestCheckpoint_RefusesAnEmptySource(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		for _, r := range []response{
			s.query(0, s.key, "CREATE DATABASE a AS COPY OF ``"),
			s.call(http.MethodPost, "/databases", map[string]any{"name": "b", "copy_of": ""}),
			s.call(http.MethodPost, "/databases", map[string]any{"name": "c", "copy_of": nil}),
		} {
			if r.status != http.StatusBadRequest {
				s.Errorf("got %s", r)
			}
		}
	})
}

func TestCheckpoint_IsBilledOnlyIfItBegins(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("UNWIND range(1, 25000) AS i CREATE ()")
		for i, c := range []struct {
			limit, used uint64
			code        apierror.Code
		}{{4, 2, apierror.QuotaExceeded}, {6, 6, ""}} {
			s.setLimit("writes_per_month", int(c.limit))
			expect(s.T, "the copy", s.query(0, s.key, setCheckpoint), c.code)
			var usage types.Usage
			if s.call(http.MethodGet, "/cluster/stats/self", nil).into(s.T, &usage); usage.Period.WritesUsed != c.used {
				s.Errorf("after copy %d, %d writes are used, want %d", i, usage.Period.WritesUsed, c.used)
			}
		}
	})
}

func TestCheckpoint_OpenWorkOutlivesTwoReplacements(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE (:A {v: 0})", setCheckpoint)
		var tx types.Transaction
		s.call(http.MethodPost, "/tx", map[string]any{"locks": true}).into(s.T, &tx)
		s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "MATCH (a:A) SET a.v = 1"}).into(s.T, new(result))
		waiter := make(chan response)
		go func() { waiter <- s.query(0, s.key, "MATCH (a:A) SET a.v = a.v + 10") }()
		synctest.Wait()
		s.run(goBack, goBack)
		expect(s.T, "the commit", s.call(http.MethodPost, "/tx/"+tx.ID+"/commit", nil), apierror.Conflict)
		expect(s.T, "the waiting write, which the second replacement would discard", <-waiter, apierror.Conflict)
	})
}

func TestCheckpoint_EndsWhenItsNodeFallsSilent(t *testing.T) {
	var delay atomic.Int64
	withShopper(t, 3, func(s shopper) {
		s.run("UNWIND range(1, 30000) AS i CREATE ()", setCheckpoint)
		delay.Store(int64(60 * time.Millisecond)) // a copy then takes longer than its lease
		leader := s.leader(s.T)
		via, began := (leader+1)%3, time.Now()
		if r := s.query(via, s.key, goBack); !r.ok() || time.Since(began) < 6*time.Second {
			s.Fatalf("after %v: %s", time.Since(began), r)
		}
		s.run("CREATE ()")
		var client sync.WaitGroup
		client.Go(func() { s.query(via, s.key, goBack) })
		time.Sleep(time.Second)
		if r := s.query(leader, s.key, "SHOW TRANSACTIONS"); !strings.Contains(r.String(), goBack) {
			s.Errorf("the leader does not list the copy: %s", r)
		}
		s.Links.Freeze(s.Nodes[via].Name)
		time.Sleep(20 * time.Second)
		s.Links.Heal(s.Nodes[via].Name)
		client.Wait()
		var after result
		if s.query(leader, s.key, countNodes).into(s.T, &after); after.Rows[0][0] != 30001 {
			s.Errorf("the database has %d nodes: it was replaced", after.Rows[0][0])
		}
	}, func(o *apitest.Options) {
		o.Network.Delay = func() time.Duration { return time.Duration(delay.Load()) }
	})
}

func TestSystemDatabase_AnswersAfterATenantHasMovedBack(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		s.move(shop.ID, east)
		s.move(shop.ID, home)
		expect(t, "SHOW DATABASES", home.send(0, key.Key, http.MethodPost, "/cypher", map[string]any{"query": "SHOW DATABASES", "database": "system"}), "")
	})
}

func TestCheckpoint_AReplacementEndsWithItsLeader(t *testing.T) {
	var delay atomic.Int64
	withShopper(t, 3, func(s shopper) {
		s.run("UNWIND range(1, 30000) AS i CREATE ()", setCheckpoint, "CREATE ()")
		delay.Store(int64(60 * time.Millisecond))
		leader, answered := s.leader(s.T), make(chan response)
		go func() { answered <- s.query((leader+1)%3, s.key, goBack) }()
		time.Sleep(time.Second)
		s.Links.Freeze(s.Nodes[leader].Name)
		began := time.Now()
		if r := <-answered; r.ok() || time.Since(began) > 10*time.Second {
			s.Errorf("after %v: %s", time.Since(began), r)
		}
		s.Links.Heal(s.Nodes[leader].Name)
		time.Sleep(30 * time.Second)
		var after result
		if s.query((leader+1)%3, s.key, countNodes).into(s.T, &after); after.Rows[0][0] != 30001 {
			s.Errorf("the database has %d nodes: it was replaced", after.Rows[0][0])
		}
	}, func(o *apitest.Options) {
		o.Network.Delay = func() time.Duration { return time.Duration(delay.Load()) }
	})
}

func TestCheckpoint_AMoveKeepsTheLineageAndTheWarningOfAReplay(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		account, key := s.tenantIn(home, "shop", "home")
		shop := shopper{t, home, account.ID, key.Key}
		createdAt := func() string {
			var list types.DatabaseList
			shop.call(http.MethodGet, "/databases", nil).into(t, &list)
			return *list.Databases[slices.IndexFunc(list.Databases, func(d types.Database) bool { return d.Name == "default" })].CreatedAt
		}
		before := createdAt()
		shop.run(setCheckpoint)
		shop.must(t, key.Key, "CREATE ()", "Idempotency-Key", "job")
		time.Sleep(time.Second)
		shop.run(goBack)
		s.move(account.ID, east)
		shop.wantSaid("CREATE ()", "dropped, replaced or restored", "Idempotency-Key", "job")
		if after := createdAt(); after != before {
			t.Errorf("the database was created at %s, and now at %s", before, after)
		}
	})
}

// A step of the clock lets the log's time run ahead of the elapsed time, by which requests arrive.
func TestCheckpoint_AfterAMoveALaterWriteIsReplayed(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		account, key := s.tenantIn(home, "shop", "home")
		shop := shopper{t, home, account.ID, key.Key}
		home.Nodes[0].Ahead.Store(int64(time.Minute))
		time.Sleep(5 * time.Second)
		shop.run(setCheckpoint, goBack)
		for _, to := range []*cell{east, home} {
			shop.must(t, key.Key, "CREATE ()", "Idempotency-Key", "before-"+to.name)
			s.move(account.ID, to)
			shop.must(t, key.Key, "CREATE ()", "Idempotency-Key", "in-"+to.name)
			for _, job := range []string{"before-east", "in-east", "before-" + to.name, "in-" + to.name} {
				if r := shop.query(0, key.Key, "CREATE ()", "Idempotency-Key", job); !r.ok() {
					t.Errorf("%s in %s: got %s", job, to.name, r)
				}
			}
		}
	})
}

func TestCheckpoint_AReplacementRefusesTheWritesThatItWouldDiscard(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(setCheckpoint)
		for via := range s.Nodes {
			var client sync.WaitGroup
			client.Go(func() { s.query(via, s.key, goBack) })
			time.Sleep(100 * time.Millisecond)
			for node := range s.Nodes {
				expect(s.T, "a write during the replacement", s.query(node, s.key, "CREATE (:Late)"), apierror.Conflict)
			}
			client.Wait()
			s.run("CREATE (:Afterwards)")
		}
	})
}

func TestCheckpoint_EveryKeyOfTheTargetSeesAReplacement(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(setCheckpoint)
		keyFor := func(database string) string {
			var issued struct{ Key string }
			body := map[string]any{"tenant_id": s.id, "name": database, "databases": []string{database}}
			s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys", body).into(s.T, &issued)
			return issued.Key
		}
		readers := []struct {
			key, database string
			sees          bool
		}{{keyFor("default"), "default", true}, {keyFor("before"), "before", false}, {s.neighbour("other").key, "default", false}}
		for via := range s.Nodes {
			var client sync.WaitGroup
			client.Go(func() { s.query(via, s.key, goBack) })
			time.Sleep(100 * time.Millisecond)
			for node := range s.Nodes {
				for i, reader := range readers {
					r := s.send(node, reader.key, http.MethodPost, "/cypher", map[string]any{"query": "SHOW TRANSACTIONS", "database": reader.database})
					if listed := strings.Count(string(r.body), "REPLACE"); !r.ok() || (listed == 1) != reader.sees || strings.Contains(string(r.body), goBack) {
						s.Errorf("sent to node %d, key %d gets on node %d: %s", via, i, node, r)
					}
				}
			}
			client.Wait()
		}
	})
}

func TestCheckpoint_ARetryIsNotToldThatItsRunningCopyHasFailed(t *testing.T) {
	var delay atomic.Int64
	withShopper(t, 3, func(s shopper) {
		s.run("UNWIND range(1, 30000) AS i CREATE ()")
		delay.Store(int64(20 * time.Millisecond))
		var first sync.WaitGroup
		first.Go(func() { expect(s.T, "the copy", s.query(0, s.key, setCheckpoint, "Idempotency-Key", "k"), "") })
		time.Sleep(500 * time.Millisecond)
		expect(s.T, "its retry", s.query(1, s.key, setCheckpoint, "Idempotency-Key", "k"), apierror.UnknownOutcome)
		expect(s.T, "another copy", s.query(1, s.key, setCheckpoint, "Idempotency-Key", "other"), apierror.Conflict)
		first.Wait()
		s.wantSaid(setCheckpoint, `"replayed":true`, "Idempotency-Key", "k")
	}, func(o *apitest.Options) {
		o.Network.Delay = func() time.Duration { return time.Duration(delay.Load()) }
	})
}

// The client keeps its connection, and its cancellation reaches any node, perhaps before the call.
func TestCheckpoint_AnAgentCancelsItsReplacement(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(setCheckpoint, "CREATE ()")
		post := func(node int, message map[string]any) response {
			message["jsonrpc"] = "2.0"
			return s.send(node, s.key, http.MethodPost, "/mcp", message, "Accept", "application/json, text/event-stream")
		}
		race := func(via, node int, lead time.Duration, cancelled int, tool string, arguments map[string]any) {
			var client sync.WaitGroup
			client.Go(func() {
				time.Sleep(lead)
				post(via, map[string]any{"id": 7, "method": "tools/call", "params": map[string]any{"name": tool, "arguments": arguments}})
			})
			time.Sleep(50 * time.Millisecond)
			post(node, map[string]any{"method": "notifications/cancelled", "params": map[string]any{"requestId": cancelled}})
			client.Wait()
		}
		names := map[string]any{"name": "default", "copy_of": "before"}
		for via := range s.Nodes {
			for node := range s.Nodes {
				race(via, node, 0, 7, "replace_database", names)
				race(via, node, 80*time.Millisecond, 7, "write_cypher", map[string]any{"query": goBack})
				s.wantCount(countNodes, 1)
			}
		}
		expect(s.T, "the rate", s.send(0, s.OperatorKey, http.MethodPatch, "/admin/tenants/"+s.id, map[string]any{"limits": map[string]any{"requests_per_second": 1}}), "")
		time.Sleep(time.Minute)
		var burst sync.WaitGroup
		burst.Go(func() {
			time.Sleep(10 * time.Millisecond)
			for post(0, map[string]any{"id": 1, "method": "ping"}).ok() {
			}
		})
		race(0, 0, 0, 7, "replace_database", names)
		burst.Wait()
		time.Sleep(time.Minute)
		s.wantCount(countNodes, 1)
		time.Sleep(time.Minute)
		race(0, 1, 0, 8, "replace_database", names)
		time.Sleep(time.Minute)
		s.wantCount(countNodes, 0)
	})
}

func TestCheckpoint_EndsNoPauseAndNoCaptureSilently(t *testing.T) {
	const pause, rule = "CALL db.expiry.pause()", "CREATE INDEX FOR (s:S) ON s.seen OPTIONS {indexConfig: {`expiry.after`: duration('PT1H')}}"
	for _, steps := range [][]string{{setCheckpoint, pause}, {pause, setCheckpoint, "CALL db.expiry.resume()"},
		{setCheckpoint, rule, "CREATE DATABASE ruled AS COPY OF neo4j", pause, "CREATE OR REPLACE DATABASE neo4j AS COPY OF ruled"}} {
		withShopper(t, 1, func(s shopper) {
			s.run("CREATE CONSTRAINT FOR (s:S) REQUIRE s.seen IS :: ZONED DATETIME")
			s.run(append(steps, capture("DIFF"))...)
			s.wantSaid(goBack, "CAPTURE_ENDED")
			s.wantSaid(rule, types.WarningExpiryPaused)
		})
	}
}

func TestCheckpoint_AnOperatorSeesItsWarningsAndUndoesOnlyRestores(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "home")
		home.must(t, key.Key, setCheckpoint)
		cli.run(0, "tenant", "import", cli.save("tenant", "export", "shop"), "--replace")
		home.must(t, key.Key, goBack)
		var list types.RestoreList
		s.operate(home, http.MethodGet, "/admin/tenants/"+shop.ID+"/restores", nil).into(t, &list)
		if len(list.Restores) != 2 || list.Restores[1].Copy {
			t.Errorf("got %+v, want the restore last", list.Restores)
		}
		script := filepath.Join(t.TempDir(), "checkpoint.cypher")
		check(t, os.WriteFile(script, []byte("CREATE DATABASE before IF NOT EXISTS AS COPY OF neo4j;"), 0o600))
		if out, notes := cli.run(0, "tenant", "each", script, "--tenant", "shop"); !strings.Contains(string(out)+notes, "keeps its older data") {
			t.Errorf("got %s%s, want the warning", out, notes)
		}
	})
}
