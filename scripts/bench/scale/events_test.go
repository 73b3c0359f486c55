//go:build system

package scale

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	eventTenants   = 10_000
	eventPerSecond = 1_500
	// eventAfter is how long the load is measured after an event: its reports are spread over 30 s.
	eventAfter = 32 * time.Second
)

// TestEvents measures requests of many tenants while things happen that concern all of them.
func TestEvents(t *testing.T) {
	c := start(t, cluster.Options{Hub: true, Spare: 1, Env: []string{"NEXUS_HIVEHUB_USAGE_EVERY=15s"}})
	ctx := cluster.Within(t, 20*time.Minute)
	users, clients, err := c.Hub.RegisterMany(ctx, "free", eventTenants)
	if err != nil {
		t.Fatal(err)
	}
	each(t, len(clients), func(i int) error { return awaitKey(ctx, c, clients[i]) })
	each(t, len(clients), func(i int) error { return once(ctx, clients[i], c.Nodes[i%3], create) })
	for _, n := range c.Nodes {
		each(t, len(clients), func(i int) error { return once(ctx, clients[i], n, read) })
	}
	l := startLoad(ctx, c.Nodes, eventPerSecond, func(i int) *cluster.Client { return clients[i%len(clients)] })
	defer l.end()
	changeAll := func(change map[string]any) func() error {
		return func() error {
			for _, u := range users {
				if err := u.Change(ctx, change); err != nil {
					return err
				}
			}
			return nil
		}
	}
	now := time.Now().UTC()
	nextMonth := time.Date(now.Year(), now.Month()+1, 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
	for _, event := range []struct {
		name   string
		happen func() error
	}{
		{"usage reports only", func() error { return nil }},
		{"every plan changes", changeAll(map[string]any{"plan": "pro"})},
		{"a new month", changeAll(map[string]any{"quota": map[string]any{"period": nextMonth}})},
		{"leadership moves, with a full pull", func() error { return c.Transfer(ctx, follower(t, ctx, c)) }},
		{"a follower is killed and restarted", func() error { return restart(ctx, c, l, follower(t, ctx, c)) }},
		{"the leader is killed and restarted", func() error {
			leader, err := c.Leader(ctx)
			if err != nil {
				return err
			}
			return restart(ctx, c, l, leader)
		}},
		{"a node is added", func() error {
			n, err := c.Add(ctx)
			if err == nil {
				err = c.ReadyNode(ctx, n)
			}
			l.use(c.Nodes)
			return err
		}},
	} {
		if err := event.happen(); err != nil {
			t.Fatalf("%s: %v", event.name, err)
		}
		<-time.After(eventAfter) // the measured time
		l.report(t, event.name)
	}
	l.end()
	checkBilled(t, ctx, c, 4*eventTenants+l.charged.Load(), l.unknown.Load())
}

func follower(t *testing.T, ctx context.Context, c *cluster.Cluster) *cluster.Node {
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return c.Nodes[slices.IndexFunc(c.Nodes, func(n *cluster.Node) bool { return n != leader })]
}

// restart kills a node and starts it again. As behind a load balancer, it gets requests again when it is ready.
func restart(ctx context.Context, c *cluster.Cluster, l *steadyLoad, n *cluster.Node) error {
	killed := n.Kill()
	l.use(slices.DeleteFunc(slices.Clone(c.Nodes), func(other *cluster.Node) bool { return other == n }))
	defer l.use(c.Nodes)
	return errors.Join(killed, n.Start(), c.ReadyNode(ctx, n))
}

// checkBilled waits until the hub would bill what the responses said. Requests that got none may have been charged too.
func checkBilled(t *testing.T, ctx context.Context, c *cluster.Cluster, charged, unknown uint64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	var billed cluster.Cost
	var since time.Time
	err := cluster.Until(ctx, "the hub to have all usage", func() (bool, error) {
		next, err := c.Hub.Billed(ctx)
		if next != billed {
			billed, since = next, time.Now()
		}
		return billed.Requests >= charged && time.Since(since) > eventAfter, err
	})
	t.Logf("%d requests were charged and %d got no response; the hub bills %d", charged, unknown, billed.Requests)
	if err != nil || billed.Requests > charged+unknown {
		t.Errorf("billed is not what was admitted (%v)", err)
	}
}
