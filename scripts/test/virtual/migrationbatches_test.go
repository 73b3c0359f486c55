package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

func TestMigrations_HalveABatchThatExceedsTheTimeLimit(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		expect(s.T, "a limit", s.send(0, s.OperatorKey, http.MethodPatch, "/admin/tenants/"+s.id, map[string]any{"limits": map[string]any{"max_query_ms": 500}}), "")
		list := []types.MigrationScript{
			{Name: "1", Text: "UNWIND range(1, 16) AS i CREATE (:P {n: 0})"},
			{Name: "2", Text: "MATCH (p:P) CALL (p) { CALL apoc.util.sleep(200) SET p.n = p.n + 1 } IN TRANSACTIONS"},
		}
		expect(s.T, "a statement of three seconds", s.call(http.MethodPost, "/migrations", types.MigrationRequest{Scripts: list}), "")
		var changed result
		if s.query(0, s.key, "MATCH (p:P {n: 1}) RETURN count(p)").into(s.T, &changed); changed.Rows[0][0] != 16 {
			s.Errorf("%d nodes were changed once, want 16", changed.Rows[0][0])
		}
	})
}

func TestMigrations_EndWhenTheDatabaseIsReplacedBeforeTheFirstBatch(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		list := []types.MigrationScript{{Name: "1", Text: "CREATE (:P {n: 0})"}}
		expect(s.T, "the first script", s.call(http.MethodPost, "/migrations", types.MigrationRequest{Scripts: list}), "")
		s.run("CREATE (:P {n: 0})", setCheckpoint, "MATCH (p:P) WITH p LIMIT 1 DELETE p")
		var tx types.Transaction
		s.call(http.MethodPost, "/tx", map[string]any{"locks": true}).into(s.T, &tx)
		s.call(http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "MATCH (p:P) SET p.held = true"}).into(s.T, new(result))
		list = append(list, types.MigrationScript{Name: "2", Text: "MATCH (p:P) CALL (p) { SET p.n = 1 } IN TRANSACTIONS"})
		waiter := make(chan response)
		go func() { waiter <- s.call(http.MethodPost, "/migrations", types.MigrationRequest{Scripts: list}) }()
		synctest.Wait()
		s.run(goBack)
		expect(s.T, "the batch with the ids of the replaced database", <-waiter, apierror.Conflict)
	})
}
