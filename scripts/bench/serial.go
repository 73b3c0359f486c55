package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// serialWork is a statement that each of serialTenants sends.
type serialWork struct {
	name, text string
	// clients is per tenant, calls per client, and rows per call.
	clients, calls, rows int
	// holdsFollower stops the follower until the work is done, since Apply limits a cluster only once entries queue up before it.
	holdsFollower bool
}

func (w serialWork) String() string { return w.name }

const serialTenants = 8

var serialWorks = []serialWork{
	{name: "reads", text: "MATCH (p:Person {id: $call % 100}) RETURN p.name", clients: 8, calls: 6000, rows: 1},
	{name: "creates", text: "CREATE (:Item {id: $call})", clients: 8, calls: 800, rows: 1},
	{name: "bulk", text: "UNWIND range(1000 * $call, 1000 * $call + 999) AS i CREATE (:Person {id: i, name: 'n' + i})", clients: 1, calls: 90, rows: 1000, holdsFollower: true},
}

// serialCluster is three nodes with tenants, of which two are profiled.
type serialCluster struct {
	*nexus
	leader, follower *cluster.Node
	keys             []string
}

func measureSerial(ctx context.Context, o options, r *report.Report) (err error) {
	chosen, err := choose(serialWorks, o.only)
	if err != nil {
		return err
	}
	n, err := startNexus(ctx, o, cluster.Options{Env: []string{"NEXUS_RAFT_TIMEOUT_FACTOR=10"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	c := &serialCluster{nexus: n}
	if err := c.fill(ctx); err != nil {
		return err
	}
	for _, w := range chosen {
		profiles, err := c.profileWork(ctx, w)
		if err != nil {
			return fmt.Errorf("%s: %w", w, err)
		}
		if err := reportSerial(r, w, profiles[0], profiles[1]); err != nil {
			return err
		}
	}
	return nil
}

func (c *serialCluster) fill(ctx context.Context) (err error) {
	c.leader, err = c.cluster.Leader(ctx)
	if err != nil {
		return err
	}
	nodes := c.cluster.Nodes
	c.follower = nodes[(slices.Index(nodes, c.leader)+1)%len(nodes)]
	for i := range serialTenants {
		tenant, err := c.cluster.Tenant(ctx, fmt.Sprint("tenant-", i), nil)
		if err != nil {
			return err
		}
		c.keys = append(c.keys, tenant.Key())
		for _, text := range []string{
			"CREATE CONSTRAINT FOR (p:Person) REQUIRE p.id IS UNIQUE", "UNWIND range(0, 99) AS i CREATE (:Person {id: i, name: 'n' + i})", "MATCH (n) RETURN count(n)",
		} {
			if err := sendCalls(ctx, c.follower, tenant.Key(), text, 1); err != nil {
				return err
			}
		}
	}
	return nil
}

func sendCalls(ctx context.Context, to *cluster.Node, key, text string, calls int) error {
	conn, err := load.Endpoint{Address: to.Bolt(), Key: key}.DialBolt()
	if err != nil {
		return err
	}
	defer conn.Close()
	for call := 1; call <= calls && err == nil; call++ {
		_, err = load.Ask(ctx, conn, load.Statement{Text: text, Parameters: map[string]any{"call": call}})
	}
	return err
}

// profileWork returns the profiles of the leader and the follower.
func (c *serialCluster) profileWork(ctx context.Context, w serialWork) (profiles [2]cpuProfile, err error) {
	var watchers errgroup.Group
	var over atomic.Bool
	for i, node := range []*cluster.Node{c.leader, c.follower} {
		watchers.Go(func() (err error) {
			var files []string
			for err == nil && !over.Load() {
				file := filepath.Join(c.cluster.Dir, fmt.Sprintf("%s-%s-%d.pprof", w, node.Name, len(files)))
				files = append(files, file)
				err = c.cluster.Profile(ctx, node, c.operatorKey, file, 20*time.Second)
			}
			if err == nil {
				profiles[i], err = readProfiles(ctx, files)
			}
			return err
		})
	}
	time.Sleep(time.Second) // a node does not tell when its profile has begun
	err = c.send(ctx, w)
	over.Store(true)
	err = errors.Join(err, watchers.Wait())
	return profiles, err
}

// send returns when the follower has applied the work.
func (c *serialCluster) send(ctx context.Context, w serialWork) error {
	if w.holdsFollower {
		if err := c.follower.Pause(); err != nil {
			return err
		}
	}
	var clients errgroup.Group
	for _, key := range slices.Repeat(c.keys, w.clients) {
		clients.Go(func() error { return sendCalls(ctx, c.leader, key, w.text, w.calls) })
	}
	err := clients.Wait()
	if w.holdsFollower {
		err = errors.Join(err, c.follower.Resume())
	}
	return errors.Join(err, c.agree(ctx))
}
