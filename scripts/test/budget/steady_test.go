package budget

import (
	"flag"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/bubble"
)

// The benchmark "cost -only instructions" sets these flags of TestSteadyLoad.
var (
	steadyPlan    = flag.String("plan", "free", "the tenants' plan")
	steadyTenants = flag.Int("tenants", 6, "how many tenants exist")
	steadyReaders = flag.Int("readers", 6, "how many of them read once a second")
	steadyWriters = flag.Int("writers", 3, "how many of them create a node once a second")
	steadySeconds = flag.Int("seconds", 20, "for how long")
)

// TestSteadyLoad sends each tenant's requests to all nodes in rotation, below its limits. None may be refused.
func TestSteadyLoad(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		// The nodes report usage just after each full second. Requests between their reports would share ledger updates with later ones.
		setup := time.Now().Add(3250 * time.Millisecond)
		began := setup.Add(quiet)
		c := startOn(t, *steadyPlan, *steadyTenants)
		time.Sleep(time.Until(setup))
		for _, key := range c.keys {
			c.cypher(c.leader, key, `{"query":"CREATE INDEX FOR (p:Person) ON (p.id)"}`, `"indexes_added":1`)
			c.cypher(c.leader, key, fmt.Sprintf(batch, 10), `"nodes_created":10`)
		}
		// Only tenants with limits wait for their first grants. Within the load, that would give it another rhythm on each plan.
		var clients sync.WaitGroup
		for _, key := range c.keys {
			clients.Go(func() {
				for _, n := range c.Nodes {
					c.cypher(n, key, create, `"nodes_created":1`)
				}
			})
		}
		clients.Wait()
		localRead := fmt.Sprintf(read, "local")
		beginCount()
		for second := 1; second <= *steadySeconds; second++ {
			due := time.Duration(second)*time.Second - time.Since(began)
			if time.Sleep(due); due < 0 {
				t.Fatalf("round %d begins %v late, so the load is not steady", second, -due)
			}
			for i, key := range c.keys {
				n := c.Nodes[(second+i)%len(c.Nodes)]
				if i < *steadyReaders {
					c.cypher(n, key, localRead, `["Ann"]`)
				}
				if i < *steadyWriters {
					c.cypher(n, key, create, `"nodes_created":1`)
				}
			}
		}
		time.Sleep(quiet) // usage is reported, and leases end
	})
}

// beginCount is where the benchmark has Valgrind begin to count. The setup opens a varying number of connections, whose
// handshakes would outweigh the limits.
//
//go:noinline
func beginCount() {}
