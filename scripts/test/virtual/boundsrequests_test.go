package virtual

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// A request that changes nothing still leaves the record of its key, and its answer.
func TestBounds_RecordsOfKeysNeedRoom(t *testing.T) {
	const nothing = "OPTIONAL MATCH (d:Nope) DELETE d RETURN apoc.text.repeat('x', 9000)"
	for path, body := range map[string]any{
		"/cypher":                  map[string]any{"query": nothing},
		"/cypher?database=default": map[string]any{"query": "DROP DATABASE nope IF EXISTS"},
		"/db/neo4j/tx/commit":      map[string]any{"statements": []map[string]any{{"statement": nothing}, {"statement": nothing}}},
	} {
		withShopper(t, 1, func(s shopper) {
			var free atomic.Uint64
			free.Store(1 << 30)
			s.Nodes[0].Stop(s.T)
			s.Nodes[0].FreeBytes = free.Load
			s.restart(s.T, 0)
			time.Sleep(10 * time.Second)
			s.run(documents(2, 100))
			for free.Store(1 << 20); s.Nodes[0].Raft.CheckDisks() == nil || s.Nodes[0].Raft.UnclaimedRoomBytes(tenancy.ID{}) > 0; time.Sleep(5 * time.Second) {
				free.Store(free.Load() * 9 / 10)
			}
			refused := 0
			for i := range 200 {
				if strings.Contains(s.call(http.MethodPost, path, body, "Idempotency-Key", fmt.Sprint(i)).String(), "disk") {
					refused++
				}
			}
			if record, _ := s.Nodes[0].Machine.IdempotencyRecord(apitest.Authenticate(s.T, s.Nodes[0], s.key).Tenant(), "0"); refused != 200-128 || len(record.Rows) > 1<<10 {
				s.Errorf("%s: %d requests were refused, and a record has %d bytes of rows", path, refused, len(record.Rows))
			}
			s.wantSaid("MATCH (d:Document) DELETE d RETURN count(*)", "[[2]]", "Idempotency-Key", "delete")
		})
	}
}

// A tenant within its share of the memory is never refused. So whatever an earlier tenant's request waits for, it must give way.
func TestBounds_ARequestThatWaitsGivesItsMemoryBack(t *testing.T) {
	const limit = 12 << 20
	for path, request := range map[string]func(text string) any{
		"/cypher": func(text string) any {
			return map[string]any{"query": "CALL apoc.util.sleep(20000) RETURN size($p)", "parameters": map[string]any{"p": text, "q": text}}
		},
		"/migrations": func(text string) any {
			return map[string]any{"scripts": []map[string]any{{"name": "V1__a.cypher", "text": strings.Repeat("RETURN 1;", 300)}}, "parameters": map[string]any{"p": text, "q": text}}
		},
	} {
		withShopper(t, 1, func(s shopper) {
			var requests sync.WaitGroup
			defer requests.Wait()
			held := func() float64 { return s.Nodes[0].Figure("nexus_queries_memory_bytes") }
			for i := 1; i <= 4; i++ {
				account, key := s.TenantWith(s.T, tenants.Spec{Name: fmt.Sprint("free", i), Plan: "free"})
				tenant := shopper{s.T, s.cell, account.ID.String(), key}
				requests.Go(func() { tenant.call(http.MethodPost, path, request(strings.Repeat("x", limit/5/i))) })
				if time.Sleep(time.Second); held() > limit || i == 1 && held() < limit*0.55 {
					s.Errorf("%s: with %d tenants the node holds %.0f of %d bytes", path, i, held(), limit)
				}
			}
		}, func(o *apitest.Options) { o.QueryMemoryBytes = limit })
	}
}

func TestBounds_AKillEndsAListOfMigrations(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		account, key := s.TenantWith(s.T, tenants.Spec{Name: "free", Plan: "free"})
		s.id, s.key = account.ID.String(), key
		answer := make(chan response, 1)
		go func() {
			answer <- s.call(http.MethodPost, "/migrations", map[string]any{"scripts": []map[string]any{{"name": "V1__a.cypher", "text": strings.Repeat("CREATE (:A);", 900)}}})
		}()
		time.Sleep(10*time.Second + 33*time.Millisecond)
		var listed types.QueryList
		if s.call(http.MethodGet, "/admin/queries", nil, "Authorization", "Bearer "+s.OperatorKey).into(s.T, &listed); len(listed.Queries) != 1 {
			s.Fatalf("got the queries %+v, want the list of migrations", listed)
		}
		expect(s.T, "the kill", s.call(http.MethodDelete, "/admin/queries/"+listed.Queries[0].ID, nil, "Authorization", "Bearer "+s.OperatorKey), "")
		expect(s.T, "the migrations", <-answer, apierror.QueryKilled)
	})
}
