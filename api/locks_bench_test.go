package api_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// lockClient is a client of a cluster with or without locks.
type lockClient struct {
	node      *apitest.Node
	principal tenancy.Principal
}

func (c lockClient) request(text string, id int) statement.Request {
	return statement.Request{Principal: c.principal, Query: text, Parameters: value.NewMap([]string{"id"}, []value.Value{value.Int(int64(id))})}
}

func (c lockClient) single(ctx context.Context, text string, id int) error {
	_, err := c.node.Service.Cypher(ctx, c.request(text, id), &answer{})
	return err
}

// transact runs a statement for some ids in a row, in one transaction.
func (c lockClient) transact(ctx context.Context, text string, id, statements int) error {
	transaction, err := c.node.Service.Transactions().Hold(ctx, c.principal, transaction.TxSpec{})
	for i := 0; i < statements && err == nil; i++ {
		_, err = transaction.Cypher(ctx, c.request(text, id+i), &answer{})
	}
	if err == nil {
		_, err = transaction.Commit(ctx)
	}
	return err
}

// BenchmarkLocks compares writers that never meet on two nodes, with locks and without. Both take turns, so that a busy machine
// disturbs both alike. The ratio is that of their median times.
func BenchmarkLocks(b *testing.B) {
	const (
		update = "MATCH (a:Account {id: $id}) SET a.balance = a.balance + 1"
		bulk   = "UNWIND range(0, 999) AS id MERGE (a:Account {id: id}) SET a.balance = coalesce(a.balance, 0) + 1"
	)
	var clients [2]lockClient
	for i, wait := range []time.Duration{-1, 0} {
		c := apitest.StartWith(b, 1, apitest.Options{Configure: func(_ string, c *api.Config) { c.LockWait = wait }})
		_, key := c.Tenant(b, "ann")
		clients[i] = lockClient{c.Leader(b), apitest.Authenticate(b, c.Leader(b), key)}
		for _, text := range []string{"CREATE CONSTRAINT FOR (a:Account) REQUIRE a.id IS UNIQUE", bulk} {
			timed(b, func(ctx context.Context) error { return clients[i].single(ctx, text, 0) })
		}
	}
	for _, one := range []struct {
		name       string
		text       string
		statements int // 0 for no transaction
		clients    int
	}{
		{"single", update, 0, 1}, {"single", update, 0, 32}, {"transaction", update, 1, 1}, {"transaction", update, 1, 32},
		{"ten-statements", update, 10, 1}, {"ten-statements", update, 10, 32}, {"bulk", bulk, 0, 1}, {"bulk-transaction", bulk, 1, 1},
	} {
		b.Run(fmt.Sprintf("%s/%d", one.name, one.clients), func(b *testing.B) {
			var took [2][]time.Duration
			for round := 0; b.Loop(); round++ {
				for turn := range clients {
					i := (round + turn) % 2
					took[i] = append(took[i], timed(b, func(ctx context.Context) error {
						var group errgroup.Group
						for client := range one.clients {
							group.Go(func() error {
								if one.statements == 0 {
									return clients[i].single(ctx, one.text, client*10)
								}
								return clients[i].transact(ctx, one.text, client*10, one.statements)
							})
						}
						return group.Wait()
					}))
				}
			}
			b.ReportMetric(float64(median(took[0]).Microseconds()), "without-us")
			b.ReportMetric(float64(median(took[1]))/float64(median(took[0])), "ratio")
		})
	}
}
