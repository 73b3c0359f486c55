package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

func capture(mode string) string {
	return "ALTER DATABASE neo4j SET OPTION txLogEnrichment '" + mode + "'"
}

func (s shopper) changes(request types.ChangesRequest) (page types.ChangePage) {
	s.Helper()
	s.call(http.MethodPost, "/changes", request).into(s.T, &page)
	return page
}

func (s shopper) cursor() string { return s.changes(types.ChangesRequest{After: types.AfterNow}).Next }

// eventsAfter reads to the end of the stream, with a limit that ends pages within writes.
func (s shopper) eventsAfter(cursor string, limit int64) (events []types.Change) {
	s.Helper()
	for page := (types.ChangePage{Next: cursor, More: true}); page.More; {
		page = s.changes(types.ChangesRequest{After: page.Next, Limit: limit})
		events = append(events, page.Events...)
	}
	return events
}

func (s shopper) wantGap(what, cursor string) {
	s.Helper()
	expect(s.T, what, s.call(http.MethodPost, "/changes", types.ChangesRequest{After: cursor}), apierror.CursorInvalid)
}

// storedEvents counts the records of the default database in the store of the first node.
func (s shopper) storedEvents() int {
	machine, id := s.Nodes[0].Machine, succeeded(tenancy.ParseID(s.id))
	database, _ := machine.Registry().Database(id, tenancy.DefaultDatabase)
	return len(succeeded(machine.Feed().Events(fsm.Place{Tenant: id, Database: database.Number}, 0, 1<<50, 1<<30)))
}

// wait begins a request that waits, and returns where its response arrives.
func (s shopper) wait(node int, after string) <-chan response {
	answered := make(chan response, 1)
	go func() {
		answered <- s.send(node, s.key, http.MethodPost, "/changes", types.ChangesRequest{After: after, WaitMs: 300_000})
	}()
	time.Sleep(100 * time.Millisecond)
	return answered
}

func TestChanges_HaveTheFormOfNeo4j(t *testing.T) {
	const ann, annie = `"elementId":"n:0","keys":{"P":[{"id":1}]},"labels":["P"]`, `"elementId":"n:0","keys":{"P":[{"id":1}]},"labels":["P","Q"]`
	for mode, update := range map[string]string{
		"FULL": `{"after":{"labels":["P","Q"],"properties":{"id":1,"name":"Annie","same":true}},"before":{"labels":["P"],"properties":{"gone":1,"id":1,"name":"Ann","same":true}}}`,
		"DIFF": `{"after":{"labels":["Q"],"properties":{"name":"Annie"}},"before":{"labels":[],"properties":{"gone":1,"name":"Ann"}}}`,
	} {
		withShopper(t, 1, func(s shopper) {
			s.run("CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS NODE KEY", "CREATE (:P {id: 1, name: 'Ann', gone: 1, same: true})", capture(mode),
				"MATCH (p:P) SET p:Q, p.name = 'Annie', p.gone = null CREATE (p)-[:R {w: 2}]->(p)",
				"MATCH (p:P) SET p.name = 'other' SET p.name = 'Annie' CREATE (t:Transient) DELETE t")
			events := s.eventsAfter(types.AfterEarliest, 1)
			want := []string{
				`{` + strings.Replace(ann, `"keys"`, `"eventType":"n","keys"`, 1) + `,"operation":"u","state":` + update + `}`,
				`{"elementId":"r:0","end":{` + annie + `},"eventType":"r","keys":[],"operation":"c","start":{` + annie + `},"state":{"after":{"properties":{"w":2}},"before":null},"type":"R"}`,
			}
			for i, e := range events {
				if len(events) != len(want) || string(e.Event) != want[i] || e.Seq != int64(i) || e.TxID != events[0].TxID || !strings.Contains(string(e.Metadata), `"captureMode":"`+mode) {
					s.Errorf("%s: event %d of %d is %s with %s", mode, i, len(events), e.Event, e.Metadata)
				}
			}
			s.wantSaid("SHOW DATABASE neo4j YIELD options", `{"txLogEnrichment":"`+mode+`"}`)
			s.wantCount("CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD metadata WHERE metadata.txCommitTime IS :: ZONED DATETIME RETURN count(*)", 2)
		})
	}
}

func TestChanges_Selectors(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE CONSTRAINT FOR (a:A) REQUIRE a.id IS NODE KEY", capture("DIFF"), "CREATE (:A {id: 1})-[:R {w: 1}]->(:B {x: 1})",
			"CALL tx.setMetaData({job: 7}) MATCH (b:B) SET b:C, b.x = 1.0 REMOVE b:B", "MATCH (a:A) DETACH DELETE a")
		const count = "CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first, [%s]) YIELD id RETURN count(*)"
		for selectors, want := range map[string]int64{
			"": 6, "{select: 'e'}": 6, "{select: 'r'}": 2, "{select: 'e', operation: 'd'}": 2, "{select: 'n', labels: ['A']}, {select: 'n', labels: ['C']}": 3,
			"{select: 'n', labels: ['B']}": 2, "{select: 'n', labels: ['B', 'C']}": 0, "{select: 'e', changesTo: ['x']}": 2, "{select: 'n', changesTo: ['x', 'id']}": 0,
			"{select: 'n', key: {id: 1}}": 2, "{select: 'n', key: {}}": 0, "{select: 'n', elementId: '4:nexus:1'}": 2, "{select: 'r', elementId: 'n:0'}": 0,
			"{select: 'r', type: 'R', start: {key: {id: 1}}, end: {labels: ['B']}}": 1, "{select: 'e', txMetadata: {job: 7}}": 1, "{select: 'e', executingUser: 'nobody'}": 0,
		} {
			s.wantCount(fmt.Sprintf(count, selectors), want)
		}
		s.run("CREATE (:Draft)-[:S]->(:Draft)", "MATCH (a)-[r:S]->() SET r.x = 1, a:Live REMOVE a:Draft", "MATCH ()-[r:S]->(b) SET b:Done DELETE r")
		for selector, want := range map[string]int64{"start: {labels: ['Draft']}": 2, "start: {labels: ['Live']}": 2, "start: {labels: ['Draft', 'Live']}": 0, "end: {labels: ['Done']}": 1} {
			s.wantCount(fmt.Sprintf(count, "{select: 'r', "+selector+"}"), want)
		}
		for _, wrong := range []string{"null", "{}", "{select: 'x'}", "{select: 'n', type: 'R'}", "{select: 'n', labels: null}", "{select: 'n', labels: 'A'}", "{select: 'r', start: {operation: 'c'}}",
			"{select: 'r', start: {select: 'r'}}", "{select: 'r', type: 1}", "{select: 'n', elementId: 'first'}"} {
			s.wantSaid(fmt.Sprintf(count, wrong), "Selector 1 is invalid")
		}
		s.wantSaid(fmt.Sprintf(count, strings.Repeat("{select: 'e'}, ", 4096)+"{select: 'e'}"), "4096 selectors, not 4097")
		s.run("CREATE (:A {id: date('2027-01-31')})")
		for id, want := range map[string]int64{"date('2027-01-31')": 1, "'2027-01-31'": 1, "'2027-01-30'": 0} { // JSON has only the text
			s.wantCount(fmt.Sprintf(count, "{select: 'n', key: {id: "+id+"}}"), want)
		}
	})
}

func TestChanges_ACursorHoldsInOneStreamOnly(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		expect(s.T, "without capture", s.call(http.MethodPost, "/changes", types.ChangesRequest{After: types.AfterNow}), apierror.CaptureOff)
		other := s.neighbour("other")
		other.run(capture("FULL"))
		s.run(capture("FULL"))
		first := s.cursor()
		other.wantGap("of another tenant", first)
		s.wantGap("a text", "now ")
		s.run("CREATE ()", capture("DIFF"), "CREATE ()", setCheckpoint)
		if got := len(s.eventsAfter(first, 0)); got != 2 {
			s.Errorf("got %d events across a change of the mode", got)
		}
		beforeSwap := s.cursor()
		s.run(goBack, "CREATE ()")
		s.wantGap("from before a replacement", beforeSwap)
		if got := len(s.eventsAfter(types.AfterEarliest, 0)); got != 1 {
			s.Errorf("the copy has %d events, want only its own", got)
		}
		beforeOff := s.cursor()
		s.run("ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment", "ALTER DATABASE missing IF EXISTS SET OPTION txLogEnrichment 'FULL'")
		s.wantGap("while capture is off", beforeOff)
		s.wantSaid("CALL db.cdc.current()", string(apierror.CaptureOff))
		s.run(capture("FULL"))
		if s.wantGap("after it was off", beforeOff); s.storedEvents() != 0 {
			s.Errorf("%d events are left", s.storedEvents())
		}
		s.run("CREATE DATABASE born OPTIONS {txLogEnrichment: 'DIFF'}", "USE born CREATE ()")
		if page := s.changes(types.ChangesRequest{Database: "born", After: types.AfterEarliest}); len(page.Events) != 1 {
			s.Errorf("a new database has %+v", page)
		}
	})
}

func TestChanges_OfLargeWrites(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(capture("FULL"))
		first := s.cursor()
		const many = "UNWIND range(1, 60000) AS i CREATE (:N {i: i})"
		s.wantSaid(many+" WITH count(*) AS n RETURN 1 / (n - 60000)", "zero")
		s.run("CREATE (:Wide {text: apoc.text.repeat('x', 1000000), more: apoc.text.repeat('y', 1000000)})", "MATCH (w:Wide) SET w.n = 1", many)
		events := s.eventsAfter(first, 10_000)
		if len(events) != 60_002 || len(events[1].Event) < 4_000_000 || events[60_001].Seq != 59_999 || events[60_001].TxID != events[2].TxID {
			s.Errorf("got %d events", len(events))
		}
	})
}

func TestChanges_AreTrimmedByAgeWithoutALoad(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		n := s.Nodes[0]
		advance := func(ahead time.Duration) {
			n.Ahead.Store(int64(ahead))
			time.Sleep(2 * time.Hour) // until the jump has settled
		}
		s.run(capture("FULL"))
		first := s.cursor()
		s.run("CREATE (:Old), (:Old)")
		second := s.cursor()
		advance(48 * time.Hour)
		s.run("CREATE (:New)")
		last := s.cursor()
		s.close(0)
		n.Stop(s.T)
		s.restart(s.T, 0)
		advance(72 * time.Hour)
		if s.wantGap("after three days", first); s.storedEvents() != 1 || len(s.eventsAfter(second, 0)) != 1 {
			s.Errorf("%d events are stored, want the newer one", s.storedEvents())
		}
		advance(120 * time.Hour)
		if s.storedEvents() != 0 || len(s.eventsAfter(last, 0)) != 0 || n.Figure("nexus_resident_bytes") != 0 {
			s.Errorf("%d events are stored, and %v bytes loaded", s.storedEvents(), n.Figure("nexus_resident_bytes"))
		}
	})
}

func TestChanges_AreTrimmedBySize(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.setLimit("max_storage_bytes", 100_000)
		s.run("CREATE (:A {text: ''})", capture("FULL"))
		first, cursors := s.cursor(), []string{}
		for i := range 40 {
			s.run(fmt.Sprintf("MATCH (a:A) SET a.text = apoc.text.repeat('%d', 2000)", i%10))
			cursors = append(cursors, s.cursor())
		}
		s.wantGap("beyond the limit", first)
		if kept := len(s.eventsAfter(types.AfterEarliest, 0)); kept < 20 || kept > 24 || kept != s.storedEvents() || len(s.eventsAfter(cursors[20], 0)) != 19 {
			s.Errorf("%d events of 4 KB are kept, and %d stored", kept, s.storedEvents())
		}
		s.run("MATCH (a:A) SET a.text = apoc.text.repeat('x', 60000)")
		last := s.cursor()
		s.run("MATCH (a:A) SET a.text = apoc.text.repeat('y', 60000)")
		if s.wantGap("before a write above the limit", last); s.storedEvents() != 0 {
			s.Errorf("%d events are left", s.storedEvents())
		}
	})
}

func TestChanges_AWaitEndsWithAnEventAndCostsOnlyThen(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(capture("FULL"))
		requestsUsed := func() uint64 {
			var usage types.Usage
			time.Sleep(10 * time.Second)
			s.call(http.MethodGet, "/cluster/stats/self", nil).into(s.T, &usage)
			return usage.Period.RequestsUsed
		}
		before, cursor := requestsUsed(), s.cursor()
		if page := s.changes(types.ChangesRequest{After: cursor, WaitMs: 25_000}); len(page.Events) != 0 || page.Next != cursor {
			s.Errorf("an idle stream answers %+v", page)
		}
		var waiting []<-chan response
		for node := range s.Nodes {
			waiting = append(waiting, s.wait(node, cursor))
		}
		s.run("CREATE ()")
		began := time.Now()
		for node, answered := range waiting {
			var page types.ChangePage
			if (<-answered).into(s.T, &page); len(page.Events) != 1 || time.Since(began) > 20*time.Millisecond {
				s.Errorf("node %d answers %+v after %v", node, page, time.Since(began))
			}
		}
		if used := requestsUsed() - before; used != 4 {
			s.Errorf("%d requests are billed, want the write and three answers", used)
		}
	})
}

func TestChanges_AWaitIsBoundedAndAuthorizedAgain(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(capture("FULL"))
		var issued struct {
			Key   string
			KeyID string `json:"key_id"`
		}
		s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys", map[string]any{"tenant_id": s.id, "name": "reader"}).into(s.T, &issued)
		reader, cursor := shopper{s.T, s.cell, s.id, issued.Key}, s.cursor()
		var waiting []<-chan response
		for range 64 {
			waiting = append(waiting, reader.wait(0, cursor))
		}
		expect(s.T, "one more", <-reader.wait(0, cursor), apierror.Overloaded)
		expect(s.T, "the revocation", s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys/"+issued.KeyID+"/revoke", nil), "")
		s.run("CREATE ()")
		for _, answered := range waiting {
			expect(s.T, "the revoked key", <-answered, apierror.InvalidToken)
		}
		s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys", map[string]any{"tenant_id": s.id, "name": "narrow", "allowed_functions": []string{"cypher.read", "schema.write"}}).into(s.T, &issued)
		for _, text := range []string{"CALL db.cdc.current()", "CALL db.cdc.query('" + cursor + "')", capture("OFF"), "CALL db.cdc.setMode('OFF')"} {
			expect(s.T, text, s.query(0, issued.Key, text), apierror.FunctionNotAllowed)
		}
	})
}

func TestChanges_CursorsSurviveAMove(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		account, key := s.tenantIn(home, "shop", "home")
		shop := shopper{t, home, account.ID, key.Key}
		shop.run(capture("FULL"), "UNWIND range(1, 3000) AS i CREATE (:A {text: apoc.text.repeat('x', 200)})")
		before := shop.eventsAfter(types.AfterEarliest, 0)
		for _, to := range []*cell{east, home} {
			cursor := shop.cursor()
			answered, began := shop.wait(0, cursor), time.Now()
			s.move(account.ID, to)
			var page types.ChangePage
			if (<-answered).into(t, &page); len(page.Events) != 0 || page.Next != cursor || time.Since(began) > 20*time.Second {
				t.Errorf("the wait ends with %+v after %v", page, time.Since(began))
			}
			shop.run("CREATE ()")
			if got := len(shop.eventsAfter(cursor, 0)); got != 1 {
				t.Errorf("got %d events in %s", got, to.name)
			}
		}
		same := func(a, b types.Change) bool {
			return a.ID == b.ID && string(a.Event) == string(b.Event) && string(a.Metadata) == string(b.Metadata)
		}
		if after := shop.eventsAfter(before[0].ID, 0); len(after) != 3001 || !slices.EqualFunc(before[1:], after[:2999], same) {
			t.Errorf("got %d events, or others", len(after))
		}
	})
}

func TestChanges_AreListedForAllTenants(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		other, position := s.neighbour("other"), "foreign"
		s.neighbour("idle").run("CREATE ()")
		list := func(node int, wait string) (names []string) {
			var answer types.ChangedDatabases
			s.send(node, s.OperatorKey, http.MethodGet, "/admin/changes?after="+position+wait, nil).into(s.T, &answer)
			position = answer.Next
			for _, d := range answer.Databases {
				names = append(names, fmt.Sprint(d.Tenant, " ", d.Cursor != nil))
			}
			return names
		}
		s.run(capture("FULL"), "CREATE ()", "CREATE ()")
		other.run(setCheckpoint, capture("FULL"))
		for i, step := range []struct {
			write func()
			want  []string
		}{
			{func() {}, []string{"shop true", "other true"}},
			{func() {}, nil},
			{func() { s.run("CREATE ()", "CREATE ()") }, []string{"shop true"}},
			{func() { other.run(goBack) }, []string{"other false"}},
			{func() { other.run(capture("FULL"), goBack, goBack) }, []string{"other false"}},
			{func() { other.run(capture("FULL"), capture("OFF"), goBack) }, []string{"other false"}},
		} {
			if step.write(); !slices.Equal(list(i%3, ""), step.want) {
				s.Errorf("step %d does not list %v", i, step.want)
			}
		}
		listed := make(chan []string)
		go func() { listed <- list(0, "&wait_ms=300000") }()
		synctest.Wait()
		if s.run("CREATE ()"); !slices.Equal(<-listed, []string{"shop true"}) {
			s.Error("the wait does not end with the write")
		}
		expect(s.T, "a tenant's key", s.call(http.MethodGet, "/admin/changes", nil), apierror.FunctionNotAllowed)
	})
}

func TestChanges_AnExportHasTheModeAndACursor(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE (:A)", capture("DIFF"), "CREATE (:A)")
		if got := s.call(http.MethodGet, "/export", nil).header.Get(types.HeaderCursor); got != s.cursor() {
			s.Errorf("the export has the cursor %q", got)
		}
		other := s.neighbour("other")
		s.exportTo(other)
		other.wantSaid("SHOW DATABASE neo4j YIELD options", "DIFF")
		full := s.neighbour("full")
		full.run(capture("FULL"))
		s.exportTo(full)
		full.wantSaid("SHOW DATABASE neo4j YIELD options", "FULL")
		for _, target := range []shopper{other, full} {
			if got := len(target.eventsAfter(types.AfterEarliest, 0)); got != 2 {
				s.Errorf("the import has %d events", got)
			}
		}
		var report json.RawMessage
		fresh := s.neighbour("fresh")
		fresh.run(capture("FULL"))
		fresh.call(http.MethodPost, "/migrations", types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "1", Text: "CREATE (:M)"}}}).into(s.T, &report)
		if got := len(fresh.eventsAfter(types.AfterEarliest, 0)); got != 1 {
			s.Errorf("the migration has %d events", got)
		}
	})
}

func TestChanges_AWriteSeesTheEventsOfAllThatItReads(t *testing.T) {
	withShopper(t, 3, func(s shopper) {
		s.run(capture("DIFF"))
		lagging := "CREATE (:Run) WITH 1 AS one CALL db.cdc.query('" + s.cursor() + "', [{select: 'n', labels: ['Order']}]) YIELD id " +
			"WITH count(*) AS events RETURN COUNT { (:Order) } - events"
		var clients sync.WaitGroup
		for range 40 {
			clients.Go(func() { s.run("CREATE (:Order)") })
			clients.Go(func() { s.wantCount(lagging, 0) })
		}
		clients.Wait()
	})
}

func TestChanges_AStatementInBatchesSeesOneStream(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run(capture("DIFF"))
		s.wantCount("CALL db.cdc.current() YIELD id AS first CALL () { CREATE () } IN TRANSACTIONS "+
			"WITH collect(first)[0] AS first CALL db.cdc.current() YIELD id WHERE id = first RETURN count(*)", 1)
	})
}

// The reader waits during the move, so it has passed the marks of the arriving copy.
func TestChanges_AMovedDatabaseIsListedAlsoAfterItsCaptureHasEnded(t *testing.T) {
	for _, end := range []string{"CREATE ()", capture("OFF"), goBack} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			shop, key := s.tenantIn(home, "shop", "home")
			var list types.ChangedDatabases
			east.send(0, home.OperatorKey, http.MethodGet, "/admin/changes", nil).into(t, &list)
			for _, statement := range []string{setCheckpoint, capture("FULL"), "CREATE ()", end} {
				expect(t, statement, home.query(0, key.Key, statement), "")
			}
			var reader sync.WaitGroup
			reader.Go(func() {
				east.send(0, home.OperatorKey, http.MethodGet, "/admin/changes?wait_ms=25000&after="+list.Next, nil).into(t, &list)
			})
			s.move(shop.ID, east)
			reader.Wait()
			if len(list.Databases) != 1 || (list.Databases[0].Cursor != nil) != (end == "CREATE ()") || !slices.Equal(list.OtherCells, []string{"home"}) {
				t.Errorf("after %s: got %+v, want the database", end, list)
			}
		})
	}
}

func TestChanges_AMigrationChecksThePermissionToSwitchFirst(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		var issued struct{ Key string }
		body := map[string]any{"tenant_id": s.id, "name": "deploy", "allowed_functions": []string{"cypher.read", "cypher.write", "schema.read", "schema.write"}}
		s.send(0, s.OperatorKey, http.MethodPost, "/admin/keys", body).into(s.T, &issued)
		request := types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "1", Text: "CREATE (); CALL db.cdc.setMode('FULL')"}}}
		expect(s.T, "the migration", s.send(0, issued.Key, http.MethodPost, "/migrations", request), apierror.FunctionNotAllowed)
		s.wantCount(countNodes, 0)
	})
}
