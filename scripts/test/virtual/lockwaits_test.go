package virtual

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// An idle transaction keeps a lock in a database that is no longer the tenant's.
func TestLocks_WaitsEndAtAMoveOrARestore(t *testing.T) {
	for event, want := range map[string]int{"move": http.StatusServiceUnavailable, "restore": http.StatusOK} {
		t.Run(event, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				const raise = "MATCH (c:Counter) SET c.n = c.n + 1"
				cli := commandLine{s: s, via: home}
				shop, key := s.tenantIn(home, "shop", "home")
				cli.run(0, "tenant", "set", "shop", "--isolation", "read-committed", "--plan", "unlimited")
				home.must(t, key.Key, "CREATE (:Counter {n: 0})")
				export := cli.save("tenant", "export", "shop")
				var holder types.Transaction
				home.send(0, key.Key, "POST", "/tx", map[string]int{"timeout_ms": 300_000}).into(t, &holder)
				expect(t, "the holder", home.send(0, key.Key, "POST", "/tx/"+holder.ID, map[string]string{"query": raise}), "")

				var waiter sync.WaitGroup
				var got int
				waiter.Go(func() { got = home.Nodes[0].Do("POST", "/cypher", key.Key, `{"query": "`+raise+`"}`).Code })
				<-time.After(100 * time.Millisecond)
				if event == "move" {
					s.move(shop.ID, east)
				} else {
					cli.run(0, "tenant", "import", export, "--replace")
				}
				done := time.Now()
				if waiter.Wait(); got != want || time.Since(done) > time.Second {
					t.Errorf("got status %d after %v, want %d at once", got, time.Since(done), want)
				}
			})
		})
	}
}
