package api_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
)

// A transfer of leadership does not fail requests in progress: reads are retried, and writes that had no effect are sent
// again and applied once.
func TestRequests_OutliveTransfersOfLeadership(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	_, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	var over atomic.Bool
	var wrote, unknown atomic.Int64
	var clients sync.WaitGroup
	for i := range 12 {
		clients.Go(func() {
			n := c.Nodes[i%3]
			text := "MATCH (n) RETURN count(n)"
			if i < 6 {
				text = "CREATE (:A)"
			}
			for !over.Load() {
				_, err := ask(n, key, statement.Request{Query: text})
				var refused *apierror.Error
				switch {
				case errors.As(err, &refused) && refused.Code == apierror.UnknownOutcome && i < 6:
					unknown.Add(1)
				case err != nil:
					t.Errorf("%s on %s failed: %v", text, n.Name, err)
					return
				case i < 6:
					wrote.Add(1)
				}
			}
		})
	}
	for range 8 {
		leader := c.Leader(t)
		operator := c.Operator(t, leader)
		_ = leader.Service.TransferLeadership(t.Context(), operator, "") // another node may lead by now
		apitest.WaitFor(t, "another leader", func() bool { return c.Leader(t) != leader })
	}
	over.Store(true)
	clients.Wait()
	rows, err := ask(c.Leader(t), key, statement.Request{Query: "MATCH (a:A) RETURN count(a)"})
	if err != nil {
		t.Fatal(err)
	}
	var made int64
	if _, err := fmt.Sscanf(string(rows.rows[0]), "[%d]", &made); err != nil || made < wrote.Load() || made > wrote.Load()+unknown.Load() {
		t.Errorf("%d writes succeeded and %d had an unknown outcome, but there are %d nodes (error %v)", wrote.Load(), unknown.Load(), made, err)
	}
}
