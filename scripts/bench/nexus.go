package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/cmd/nexus/workload"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// clusterTimeout bounds the wait for a leader, and for nodes to agree.
const clusterTimeout = time.Minute

// nexus is a cluster of the real binary, with a tenant without limits.
type nexus struct {
	cluster *cluster.Cluster
	key     string
}

func startNexus(ctx context.Context, nodes int, o options) (server, error) {
	dir, err := os.MkdirTemp("", "nexus-bench-")
	if err != nil {
		return nil, err
	}
	c, err := cluster.Start(ctx, dir, cluster.Options{Nodes: nodes, Binary: o.binary, Variant: cluster.Variant{Profile: o.profile != ""}})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	n := &nexus{cluster: c}
	tenant, err := c.Tenant(ctx, "bench", map[string]any{"max_query_ms": 600_000})
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	n.key = tenant.Key()
	return n, nil
}

func (n *nexus) Load(ctx context.Context, statements []load.Statement) error {
	dial, err := n.dialer(ctx, atLeader)
	if err != nil {
		return err
	}
	conn, err := dial(0)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := workload.Send(ctx, conn, statements); err != nil {
		return err
	}
	return n.agree(ctx)
}

func (n *nexus) Processes() (pids []int) {
	for _, node := range n.cluster.Nodes {
		pids = append(pids, node.PID())
	}
	return pids
}

func (n *nexus) Close() error {
	err := n.cluster.Died()
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, n.cluster.Tail(20))
	}
	return errors.Join(err, n.cluster.Close(), os.RemoveAll(n.cluster.Dir))
}

func (n *nexus) dialer(ctx context.Context, s side) (dial, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	leads, err := n.cluster.Leader(ctx)
	if err != nil {
		return nil, err
	}
	nodes := n.cluster.Nodes
	return func(client int) (load.Conn, error) {
		switch s.at {
		case leader:
			client = 0
		case follower:
			client = 1
		}
		node := nodes[(slices.Index(nodes, leads)+client)%len(nodes)]
		if s.bolt {
			return load.Endpoint{Address: node.Bolt(), Key: n.key}.DialBolt()
		}
		return load.Endpoint{Address: node.HTTP, Key: n.key, Local: s.local}.DialHTTP()
	}, nil
}

// agree returns when all nodes hold the same data.
func (n *nexus) agree(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	_, err := n.cluster.Agree(ctx)
	return err
}

// profile writes a CPU profile of each node under a crowd, to files whose paths begin with prefix.
func (n *nexus) profile(ctx context.Context, crowd *workload.Crowd, prefix string, span time.Duration) error {
	span = max(time.Second, span.Round(time.Second)) // a profile lasts whole seconds
	var profiles errgroup.Group
	for _, node := range n.cluster.Nodes {
		role := follower
		if n.cluster.Leads(ctx, node) {
			role = leader
		}
		profiles.Go(func() error { return node.Profile(ctx, fmt.Sprintf("%s-%s-%s.pprof", prefix, node.Name, role), span) })
	}
	_, err := crowd.Run(ctx, span)
	return errors.Join(err, profiles.Wait())
}
