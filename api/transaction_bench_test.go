package api_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

// BenchmarkTransaction moves money between two of a thousand accounts: begin, one statement, commit, on the leader of three
// nodes in one process.
func BenchmarkTransaction(b *testing.B) {
	c := apitest.Start(b, 3)
	_, key := c.Tenant(b, "ann")
	leader := c.Leader(b)
	p := apitest.Authenticate(b, leader, key)
	for _, text := range []string{
		"CREATE INDEX FOR (a:Account) ON (a.id)",
		"UNWIND range(0, 999) AS i CREATE (:Account {id: i, balance: 100})",
	} {
		if _, err := ask(leader, key, statement.Request{Query: text}); err != nil {
			b.Fatal(err)
		}
	}
	ctx := context.Background()
	b.ReportAllocs()
	i := 0
	for b.Loop() {
		i++
		begun, err := leader.Service.Transactions().Begin(ctx, p, transaction.TxSpec{})
		if err != nil {
			b.Fatal(err)
		}
		text := fmt.Sprintf("MATCH (a:Account {id: %d}) MATCH (b:Account {id: %d}) SET a.balance = a.balance - 1, b.balance = b.balance + 1", i%1000, (i+7)%1000)
		if _, err := leader.Service.Transactions().Cypher(ctx, begun.ID, statement.Request{Principal: p, Query: text}, &answer{}); err != nil {
			b.Fatal(err)
		}
		if _, err := leader.Service.Transactions().Commit(ctx, p, begun.ID, time.Now().UnixMilli()); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkHeldTransaction compares a held transaction of one statement, as drivers send it, with the plain request. Both take
// turns, so that a busy machine disturbs both alike. The ratio is that of their median times.
func BenchmarkHeldTransaction(b *testing.B) {
	c := apitest.Start(b, 3)
	_, key := c.Tenant(b, "ann")
	for _, text := range []string{
		"CREATE INDEX FOR (a:Account) ON (a.id)",
		"UNWIND range(0, 999) AS i CREATE (:Account {id: i, balance: 100})",
	} {
		if _, err := ask(c.Leader(b), key, statement.Request{Query: text}); err != nil {
			b.Fatal(err)
		}
	}
	for _, at := range []struct {
		name string
		node *apitest.Node
	}{{"leader", c.Leader(b)}, {"follower", c.Follower(b)}} {
		p := apitest.Authenticate(b, at.node, key)
		for _, one := range []struct{ name, text string }{
			{"read", "MATCH (a:Account {id: 7}) RETURN a.balance"},
			{"update", "MATCH (a:Account {id: 7}) SET a.balance = a.balance + 1"},
			{"create", "CREATE (:Entry {amount: 1})"},
		} {
			request := statement.Request{Principal: p, Query: one.text}
			b.Run(at.name+"/"+one.name, func(b *testing.B) {
				var plain, held []time.Duration
				for b.Loop() {
					plain = append(plain, timed(b, func(ctx context.Context) error {
						_, err := at.node.Service.Cypher(ctx, request, &answer{})
						return err
					}))
					held = append(held, timed(b, func(ctx context.Context) error { return holdOne(ctx, at.node, request) }))
				}
				b.ReportMetric(float64(median(plain).Microseconds()), "plain-us")
				b.ReportMetric(float64(median(held).Microseconds()), "held-us")
				b.ReportMetric(float64(median(held))/float64(median(plain)), "ratio")
			})
		}
	}
}

// holdOne runs a held transaction of one statement.
func holdOne(ctx context.Context, n *apitest.Node, request statement.Request) error {
	transaction, err := n.Service.Transactions().Hold(ctx, request.Principal, transaction.TxSpec{})
	if err != nil {
		return err
	}
	if _, err := transaction.Cypher(ctx, request, &answer{}); err != nil {
		return err
	}
	_, err = transaction.Commit(ctx)
	return err
}

func timed(b *testing.B, request func(context.Context) error) time.Duration {
	b.Helper()
	began := time.Now()
	if err := request(b.Context()); err != nil {
		b.Fatal(err)
	}
	return time.Since(began)
}

func median(list []time.Duration) time.Duration {
	slices.Sort(list)
	return list[len(list)/2]
}
