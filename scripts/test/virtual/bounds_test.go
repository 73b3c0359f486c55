package virtual

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/tenancy"
)

func (s shopper) storage() types.Storage {
	var usage types.Usage
	s.call(http.MethodGet, "/cluster/stats/self", nil).into(s.T, &usage)
	return usage.Storage
}

func (s shopper) runIn(database string, statements ...string) {
	s.Helper()
	for _, text := range statements {
		expect(s.T, text, s.call(http.MethodPost, "/cypher", map[string]any{"query": text, "database": database}), "")
	}
}

// atEachLevel runs a test in a cluster that still decides as the previous release, and in a current one.
func atEachLevel(t *testing.T, test func(s shopper, bounded bool)) {
	for _, level := range []uint32{command.LevelTenantBounds - 1, command.LevelTenantBounds} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			withShopper(t, 1, func(s shopper) { test(s, level >= command.LevelTenantBounds) }, func(o *apitest.Options) { o.Born = level })
		})
	}
}

func documents(count, bytes int) string {
	return fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Document {body: apoc.text.repeat('x', %d)})", count, bytes)
}

// The rows of a write wait in memory for a slow client, so they count before the write has an effect.
func TestBounds_TheRowsOfAWriteAreReserved(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		for range 8 {
			s.run(documents(10, 100_000))
		}
		for _, text := range []string{"CREATE (:Mark) WITH 1 AS one MATCH (d:Document) RETURN d", "CALL () { MERGE (:Batch) } IN TRANSACTIONS MATCH (d:Document) RETURN d"} {
			if answer := s.call(http.MethodPost, "/db/neo4j/query/v2", map[string]any{"statement": text}); !strings.Contains(fmt.Sprint(answer), "memory") {
				s.Errorf("%s: got %.200s, want a refusal for memory", text, fmt.Sprint(answer))
			}
		}
		s.wantCount("MATCH (m:Mark) RETURN count(m)", 0)
	}, func(o *apitest.Options) { o.QueryMemoryBytes = 6 << 20 })
}

func TestBounds_AnErrorHasABoundedText(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		for node := range s.Nodes {
			answer := s.query(node, s.key, "CREATE (n) WITH n CALL apoc.util.validate(true, apoc.text.repeat('a', 2000000), []) RETURN n")
			if expect(s.T, "a write with a long error", answer, apierror.QuerySemantic); len(answer.body) > 32<<10 {
				s.Errorf("the error has %d bytes", len(answer.body))
			}
		}
	})
}

func TestBounds_ADeleteGoesWithoutEventsThatDoNotFit(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		const roomy = 1 << 30
		var free atomic.Uint64
		tight := s.Nodes[2]
		tight.Stop(s.T)
		tight.FreeBytes = free.Load
		free.Store(roomy)
		s.restart(s.T, 2)
		time.Sleep(10 * time.Second)
		s.run(documents(20, 100_000), "CREATE (:Note)", capture("FULL"))
		cursor := s.cursor()
		free.Store(1 << 20)
		time.Sleep(5 * time.Second)
		expect(s.T, "an update with large events", s.query(0, s.key, "MATCH (d:Document) SET d.seen = 1"), apierror.Overloaded)
		s.run("MATCH (n:Note) DELETE n")
		if events := s.eventsAfter(cursor, 0); len(events) != 1 {
			s.Errorf("got %d events, want that of the small delete", len(events))
		}
		s.run("MATCH (d:Document) DELETE d")
		s.wantGap("before a delete whose events do not fit", cursor)
		cursor = s.cursor()
		s.run("CREATE (:Note)")
		if err := s.Nodes[0].Machine.WaitApplied(s.T.Context(), tight.Machine.Applied()); err != nil { // storedEvents looks at that node
			s.Fatal(err)
		}
		if read := len(s.eventsAfter(cursor, 0)); read != 1 || s.storedEvents() != 1 {
			s.Errorf("the new stream has %d events and %d records, want 1", read, s.storedEvents())
		}
	})
}

// An update of a few bytes stores a whole record again, and a write in parts does so twice.
func TestBounds_AnUpdateNeedsRoomForTheRecordsThatItRewrites(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		const count, documentBytes = 1000, 4000
		free := make([]atomic.Uint64, len(s.Nodes))
		for i, n := range s.Nodes {
			free[i].Store(1 << 30)
			n.Stop(s.T)
			n.FreeBytes = free[i].Load
			s.restart(s.T, i)
			time.Sleep(10 * time.Second)
		}
		s.run(documents(count, documentBytes), "MATCH (d:Document) SET d.seen = 0", "UNWIND range(1, 5) AS i CREATE (:Large {body: apoc.text.repeat('x', 900000), seen: 0})")
		for room := uint64(math.MaxUint64); room > count*documentBytes*3/4; room = s.Nodes[0].Raft.UnclaimedRoomBytes(tenancy.ID{}) {
			for i := range free {
				free[i].Store(free[i].Load() - min(room/8, 32<<20))
			}
			time.Sleep(5 * time.Second)
		}
		const updateAll, some = "MATCH (d:Document) SET d.seen = 1", "MATCH (d:Document) WITH d LIMIT 500 "
		for _, step := range []struct {
			text string
			want apierror.Code
		}{
			{updateAll, apierror.Overloaded},
			{"MATCH (d:Document) REMOVE d.seen", apierror.Overloaded},
			{some + "UNWIND range(1, 130) AS i SET d.seen = i % 100", apierror.Overloaded}, // in parts
			{some + "SET d.seen = 2", ""},
			{"MATCH (n:Large) SET n.body = replace(n.body, 'x', 'y')", apierror.Overloaded},
			{"MATCH (n:Large) SET n.seen = 1", ""},
		} {
			expect(s.T, step.text, s.query(0, s.key, step.text), step.want)
			time.Sleep(5 * time.Second)
		}
		free[0].Store(1 << 30)
		free[1].Store(1 << 30)
		time.Sleep(5 * time.Second)
		s.run(updateAll) // a quorum has room
		for i := range free {
			free[i].Store(16 << 10)
		}
		time.Sleep(5 * time.Second)
		expect(s.T, "an update on tight disks", s.query(0, s.key, "MATCH (n:Large) SET n.seen = 2"), apierror.Overloaded)
		s.run(some+"REMOVE d.body", "MATCH (d:Document) DELETE d")
	})
}

func TestBounds_AWriteThatLeavesNothingNeedsRoomInTheLog(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(documents(20, 100_000), "UNWIND range(1, 5000) AS i CREATE ()-[:R]->()")
		s.Nodes[0].SetDisk(s.T, reserve.Low)
		expect(s.T, "documents that are created and deleted", s.query(0, s.key, documents(20, 100_000)+"-[:R]->(n) WITH n MATCH (n)<--(d) DETACH DELETE d, n"), apierror.Overloaded)
		s.run("MATCH ()-[r]->() DELETE r", "MATCH (n) DELETE n")
	})
}

func TestBounds_ADeleteKeepsEventsThatFitInTheLogAndTheStore(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		const count, eventBytes = 20, 20 * 100_000
		var free atomic.Uint64
		free.Store(1 << 30)
		s.Nodes[0].Stop(s.T)
		s.Nodes[0].FreeBytes = free.Load
		s.restart(s.T, 0)
		time.Sleep(10 * time.Second)
		s.run(documents(count, eventBytes/count), capture("FULL"))
		cursor := s.cursor()
		for room := uint64(math.MaxUint64); room > eventBytes*5/2; room = s.Nodes[0].Raft.UnclaimedRoomBytes(tenancy.ID{}) {
			free.Store(free.Load() - min(room/8, 32<<20))
			time.Sleep(time.Second)
		}
		s.run("MATCH (d:Document) DELETE d")
		if events := s.eventsAfter(cursor, 0); len(events) != count {
			s.Errorf("got %d events, want %d", len(events), count)
		}
	})
}

func TestBounds_ExpiryGoesOnWithCaptureOnATightDisk(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(typeSessions, sessionRule("PT30S"), capture("DIFF"), "UNWIND range(1, 600) AS k CREATE (:Session {seen: datetime(), text: apoc.text.repeat('x', 1000)})")
		cursor := s.cursor()
		s.Nodes[0].SetDisk(s.T, reserve.Low)
		time.Sleep(30*time.Second + expiryLag)
		s.wantCount(countSessions, 0)
		s.wantGap("before the expiry", cursor)
	})
}

func TestBounds_SlowWritesDelayNoOtherExpiry(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		busy := s.neighbour("busy")
		busy.setLimit("max_query_ms", 600_000)
		var writes sync.WaitGroup
		const databases, queued = 4, 150
		for i := range databases {
			name := fmt.Sprint("db", i)
			busy.run("CREATE DATABASE " + name)
			busy.runIn(name, typeSessions, sessionRule("PT5S"), "CREATE (:Session {seen: datetime()})")
		}
		for i := range databases * queued {
			const slow = "CREATE (:Report) WITH 1 AS one CALL apoc.util.sleep(1000) RETURN one"
			writes.Go(func() {
				busy.call(http.MethodPost, "/cypher", map[string]any{"query": slow, "database": fmt.Sprint("db", i%databases)})
			})
		}
		time.Sleep(20 * time.Second)
		s.run(typeSessions, sessionRule("PT1S"), "CREATE (:Session {seen: datetime()})")
		time.Sleep(expiryLag)
		left := s.must(s.T, s.key, countSessions).Rows[0][0]
		if writes.Wait(); left != 0 {
			s.Error("the session has outlasted a minute")
		}
	})
}

// A database that is not in memory waits for the run of another such database, but not once that run's tenant makes requests.
func TestBounds_SlowWritesDelayNoColdExpiry(t *testing.T) {
	withShopper(t, 3, func(busy shopper) {
		quiet := busy.neighbour("quiet")
		busy.setLimit("max_query_ms", 600_000)
		busy.run(typeSessions, sessionRule("PT5M"), "UNWIND range(1, 8000) AS k CREATE (:Session {seen: datetime()})")
		time.Sleep(time.Second)
		quiet.run(typeSessions, sessionRule("PT5M"), "CREATE (:Session {seen: datetime()})")
		for i, n := range busy.Nodes {
			busy.close(i)
			n.Stop(busy.T)
			busy.restart(busy.T, i)
			time.Sleep(10 * time.Second)
		}
		leader := busy.Leader(busy.T)
		for leader.Figure("nexus_expiry_deleted_total") == 0 {
			time.Sleep(10 * time.Millisecond)
		}
		var writes sync.WaitGroup
		for range 2 { // one always waits, so a batch gets through every few seconds
			writes.Go(func() {
				for range 20 {
					busy.run("CREATE (:Report) WITH 1 AS one CALL apoc.util.sleep(1000) RETURN one")
				}
			})
		}
		time.Sleep(15 * time.Second)
		deleted := int(leader.Figure("nexus_expiry_deleted_total"))
		if writes.Wait(); deleted%500 != 1 || deleted > 8000 { // the busy tenant's batches have 500
			busy.Errorf("%d sessions are deleted, want the quiet tenant's before all of the busy one's", deleted)
		}
	}, func(o *apitest.Options) {
		o.Network = &apitest.Network{Delay: func() time.Duration { return 5 * time.Millisecond }}
	})
}

func TestBounds_OneTenantsEventsLeaveRoomForOthers(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.Nodes[0].Stop(s.T)
		s.Nodes[0].FreeBytes = func() uint64 { return 1 << 30 }
		s.restart(s.T, 0)
		time.Sleep(10 * time.Second)
		node := s.Nodes[0].Raft
		busy, quiet := apitest.Authenticate(s.T, s.Nodes[0], s.key).Tenant(), tenancy.ID{}
		room := node.UnclaimedRoomBytes(quiet)
		for node.ClaimRoom(busy, room/100, 0) == nil {
		}
		if left := node.UnclaimedRoomBytes(quiet); left < 8<<20 {
			s.Errorf("%d of %d bytes are left", left, room)
		}
	})
}

func TestBounds_ALargeTenantLeavesTheLastRoomToSmallOnes(t *testing.T) {
	withShopper(t, 1, func(large shopper) {
		var free atomic.Uint64
		free.Store(1 << 30)
		large.Nodes[0].Stop(large.T)
		large.Nodes[0].FreeBytes = free.Load
		large.restart(large.T, 0)
		small := large.neighbour("small")
		small.run(capture("FULL"), documents(80, 100_000), "MATCH (d:Document) DELETE d", capture("OFF"))
		large.run(documents(80, 100_000))
		time.Sleep(10 * time.Second)
		free.Store(free.Load() - large.Nodes[0].Raft.UnclaimedRoomBytes(tenancy.ID{}) - 29<<20) // which leaves 3 of the 32 MiB that are spared
		time.Sleep(10 * time.Second)
		expect(large.T, "a small write of the large tenant", large.query(0, large.key, documents(1, 100)), apierror.Overloaded)
		small.run(documents(1, 100_000))
		large.run("MATCH (d:Document) WITH d LIMIT 60 DELETE d", documents(1, 100))
	}, func(o *apitest.Options) {
		o.Settings = func(_ string, c *config.Config) { c.DiskReserve = 32 << 20 }
	})
}

func TestBounds_KeysOfEventsStayInProportion(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		const labels = 12
		all := ""
		for i := range labels {
			s.run(fmt.Sprintf("CREATE CONSTRAINT FOR (n:L%d) REQUIRE n.k IS NODE KEY", i))
			all += fmt.Sprint(":L", i)
		}
		s.run(capture("DIFF"))
		cursor := s.cursor()
		s.run("CREATE (a" + all + " {k: range(1, 10000)})-[:R]->(a)")
		events := s.eventsAfter(cursor, 0)
		var event struct {
			Start struct {
				Keys map[string][]struct{ K []int }
			}
		}
		if err := json.Unmarshal(events[1].Event, &event); err != nil || len(event.Start.Keys) != labels || len(event.Start.Keys["L7"][0].K) != 10000 {
			s.Errorf("got error %v for %.200s", err, events[1].Event)
		}
		s.run("CREATE (a" + all + " {k: apoc.text.repeat('x', 900000)})")
		s.wantGap("before keys that are repeated too often", cursor)
	})
}

func TestBounds_ASuspensionEndsAWaitForEvents(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(capture("FULL"))
		waiting, began := s.wait(0, s.cursor()), time.Now()
		expect(s.T, "the suspension", s.send(0, s.OperatorKey, http.MethodPost, "/admin/tenants/"+s.id+"/suspend", nil), "")
		if expect(s.T, "the reader", <-waiting, apierror.TenantSuspended); time.Since(began) > time.Second {
			s.Errorf("the reader has waited for %v", time.Since(began))
		}
	})
}

// Bolt and RPC receive a large message under such a load, before they check its key.
func TestBounds_ASuspensionEndsTheDecodingOfAMessage(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		principal := apitest.Authenticate(s.T, s.Nodes[0], s.key)
		load := s.Nodes[0].Service.LoadOf(s.T.Context(), principal.Tenant())
		defer load.Release()
		load.Identify(principal)
		if err := load.Pace(); err != nil {
			s.Fatal(err)
		}
		expect(s.T, "the suspension", s.send(0, s.OperatorKey, http.MethodPost, "/admin/tenants/"+s.id+"/suspend", nil), "")
		time.Sleep(time.Second)
		if err := load.Pace(); apierror.CodeOf(err) != apierror.TenantSuspended {
			s.Errorf("got %v, want the suspension", err)
		}
	})
}

func TestBounds_ReplacedStatesHaveAnAllowance(t *testing.T) {
	atEachLevel(t, func(s shopper, bounded bool) {
		s.setLimit("max_storage_bytes", 100_000)
		replace := func(name string) response {
			s.run("CREATE DATABASE " + name + " IF NOT EXISTS")
			s.runIn(name, documents(6, 10_000))
			return s.query(0, s.key, "CREATE OR REPLACE DATABASE "+name+" AS COPY OF neo4j")
		}
		expect(s.T, "the first replacement", replace("first"), "")
		expect(s.T, "another one under that name", replace("first"), "")
		if storage := s.storage(); storage.Used != 0 || storage.Replaced < 60_000 || storage.Replaced > 61_000 {
			s.Errorf("got %+v, want one replaced state", storage)
		}
		second := replace("second")
		if !bounded {
			expect(s.T, "a second name", second, "")
			return
		}
		if expect(s.T, "a second name", second, apierror.StorageQuotaExceeded); !strings.Contains(string(second.body), `"replaced_bytes"`) {
			s.Errorf("%s does not name the quota", second)
		}
		s.wantCount("USE second MATCH (d) RETURN count(d)", 6)
		s.run("DROP DATABASE first", "CREATE OR REPLACE DATABASE second AS COPY OF neo4j")
	})
}

func TestBounds_EventsOfAllDatabasesFollowTheQuota(t *testing.T) {
	atEachLevel(t, func(s shopper, bounded bool) {
		const quota = 100_000
		s.setLimit("max_storage_bytes", quota)
		s.run(capture("FULL"))
		quiet := s.cursor()
		s.run("CREATE (:Quiet)")
		for i := range 4 {
			name := fmt.Sprint("db", i)
			s.run("CREATE DATABASE " + name + " OPTIONS {txLogEnrichment: 'FULL'}")
			for range 10 {
				s.runIn(name, documents(1, 4000), "MATCH (d) DELETE d")
			}
		}
		if kept := s.storage().Events; kept < quota*3/4 || bounded != (kept <= quota) {
			s.Errorf("the tenant keeps %d bytes of events", kept)
		}
		if events := s.eventsAfter(quiet, 0); len(events) != 1 {
			s.Errorf("the quiet database has %d events, want 1", len(events))
		}
		s.setLimit("max_storage_bytes", quota/10)
		if kept := s.storage().Events; bounded != (kept <= quota/10) {
			s.Errorf("under a lower quota, the tenant keeps %d bytes of events", kept)
		}
	})
}

func TestBounds_EventsOfReplacedStatesGoFirst(t *testing.T) {
	atEachLevel(t, func(s shopper, _ bool) {
		s.setLimit("max_storage_bytes", 100_000)
		s.run(capture("FULL"), "CREATE DATABASE staging OPTIONS {txLogEnrichment: 'FULL'}")
		for range 5 {
			s.runIn("staging", documents(1, 4000), "MATCH (d) DELETE d")
		}
		s.run("CREATE OR REPLACE DATABASE staging AS COPY OF neo4j")
		cursor := s.cursor()
		for range 9 {
			s.run(documents(1, 4000), "MATCH (d) DELETE d")
		}
		if events := s.eventsAfter(cursor, 0); len(events) != 18 {
			s.Errorf("the live database has %d events, want 18", len(events))
		}
	})
}

func TestBounds_AWriteInPartsIsJudgedByItsResult(t *testing.T) {
	atEachLevel(t, func(s shopper, bounded bool) {
		const rename = "MATCH (d:Document) SET d.text = d.body REMOVE d.body"
		s.run(documents(100, 100_000))
		s.setLimit("max_storage_bytes", 11_000_000)
		expect(s.T, "a copy of a property", s.query(0, s.key, "MATCH (d:Document) SET d.text = d.body"), apierror.StorageQuotaExceeded)
		if !bounded {
			expect(s.T, "a rename", s.query(0, s.key, rename), apierror.StorageQuotaExceeded)
			return
		}
		expect(s.T, "far too much on the way", s.query(0, s.key, documents(300, 100_000)+" WITH count(*) AS made MATCH (d:Document) DELETE d"), apierror.StorageQuotaExceeded)
		s.setLimit("max_storage_bytes", 1_000_000)
		s.run(rename)
		s.wantCount("MATCH (d:Document) RETURN count(d.text) - count(d.body)", 100)
	})
}

func TestBounds_UsedUpWritesAllowErasingAndReaders(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		tool := func(name string, arguments map[string]any) bool {
			r := s.call(http.MethodPost, "/mcp", map[string]any{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": map[string]any{"name": name, "arguments": arguments}},
				"Content-Type", "application/json", "Accept", "application/json")
			return r.ok() && !strings.Contains(string(r.body), `"isError":true`)
		}
		lesson := map[string]any{"scope": "ann", "entities": []any{map[string]any{"name": "Ann", "observations": []string{"likes tea"}}}}
		if !tool("remember", lesson) {
			s.Fatal("nothing was remembered")
		}
		s.setLimit("writes_per_month", 1)
		derive := func(functions ...string) response {
			return s.call(http.MethodPost, "/keys/derived", map[string]any{"name": "login", "allowed_functions": functions})
		}
		expect(s.T, "a key that reads", derive("cypher.read", "mcp.recall"), "")
		expect(s.T, "a key that may write", derive("cypher.read", "mcp.execute_cypher"), apierror.QuotaExceeded)
		expect(s.T, "a key with all permissions", derive(), apierror.QuotaExceeded)
		if tool("remember", lesson) || !tool("forget", map[string]any{"scope": "ann", "everything": true}) {
			s.Error("want only forget to work")
		}
		s.wantCount("MATCH (n {name: 'Ann'}) RETURN count(n)", 0)
	})
}

// A follower's disk is known only as of the last survey, so a burst must be counted as it is admitted.
func TestBounds_NewDataNeedsRoomOnEveryVoter(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		const writeBytes = 500_000
		var free atomic.Uint64
		free.Store(1 << 30)
		s.Nodes[2].Stop(s.T)
		s.Nodes[2].FreeBytes = free.Load
		s.restart(s.T, 2)
		time.Sleep(10 * time.Second)
		for room := uint64(math.MaxUint64); room > 9*writeBytes; room = s.Leader(s.T).Raft.UnclaimedRoomBytes(tenancy.ID{}) {
			free.Store(free.Load() - min(room/8, 32<<20))
			time.Sleep(5 * time.Second)
		}
		expect(s.T, "one write that exceeds the room", s.query(0, s.key, documents(10, writeBytes)), apierror.Overloaded)
		time.Sleep(5 * time.Second)
		s.run(documents(3, writeBytes))
		expect(s.T, "a second write before the next survey", s.query(0, s.key, documents(3, writeBytes)), apierror.Overloaded)
		time.Sleep(5 * time.Second)
		s.run(documents(3, writeBytes), "MATCH (d:Document) DELETE d")
	})
}
