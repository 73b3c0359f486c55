package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

// clusterTimeout bounds the wait for a leader, and for nodes to agree.
const clusterTimeout = time.Minute

// nexus is a cluster of the real binary, and the tenant that gets the requests.
type nexus struct {
	cluster *cluster.Cluster
	tenant  *cluster.Tenant
	// operatorKey is that of the nodes.
	operatorKey string
	// isStandalone is set if the only node is in standalone mode, isGuest if another nexus owns the cluster.
	isStandalone, isGuest bool
}

// startNexus starts a cluster without tenants in a temporary directory.
func startNexus(ctx context.Context, o options, setUp cluster.Options) (*nexus, error) {
	dir, err := os.MkdirTemp("", "nexus-bench-")
	if err != nil {
		return nil, err
	}
	setUp.Binary = o.binary
	c, err := cluster.Start(ctx, dir, setUp)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &nexus{cluster: c, operatorKey: c.Operator}, nil
}

// becomeStandalone replaces the cluster's only node with a standalone one, for which it must have spare ports.
func (n *nexus) becomeStandalone(ctx context.Context) error {
	alone, err := n.cluster.Standalone(ctx)
	if err != nil {
		return err
	}
	replaced := n.cluster.Nodes[0]
	n.cluster.Nodes[0], n.tenant, n.isStandalone = alone.Node, &cluster.Tenant{Client: alone.Client}, true
	n.operatorKey = alone.Operator
	return replaced.Kill()
}

// operator returns a client of all nodes with the operator's key.
func (n *nexus) operator() (*client.Client, error) {
	var addresses []string
	for _, node := range n.cluster.Nodes {
		addresses = append(addresses, node.HTTP)
	}
	return client.New(client.Options{Addresses: addresses, Key: tenancy.NewSecret(n.cluster.Operator), Patience: patience})
}

func (n *nexus) setLimits(ctx context.Context, limits map[string]any) error {
	c := n.cluster
	return c.Client(c.Operator).Call(ctx, http.MethodPatch, c.Nodes[0], "/admin/tenants/"+n.tenant.ID, map[string]any{"limits": limits}, nil)
}

func (n *nexus) Load(ctx context.Context, statements []load.Statement) error {
	conn, err := n.dialOne(ctx, atLeader)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := bench.Send(ctx, conn, statements); err != nil {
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
	if n.isGuest {
		return nil
	}
	err := n.cluster.Died()
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, n.cluster.Tail(20))
	}
	return errors.Join(err, n.cluster.Close(), os.RemoveAll(n.cluster.Dir))
}

func (n *nexus) dialOne(ctx context.Context, s side) (load.Conn, error) {
	dial, err := n.dialer(ctx, s)
	if err != nil {
		return nil, err
	}
	return dial(0)
}

func (n *nexus) dialer(ctx context.Context, s side) (_ dial, err error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	nodes, leads := n.cluster.Nodes, n.cluster.Nodes[0]
	if !n.isStandalone {
		if leads, err = n.cluster.Leader(ctx); err != nil {
			return nil, err
		}
	}
	return func(client int) (load.Conn, error) {
		switch s.at {
		case leader:
			client = 0
		case follower:
			client = 1
		}
		node := nodes[(slices.Index(nodes, leads)+client)%len(nodes)]
		if s.bolt {
			return load.Endpoint{Address: node.Bolt(), Key: n.tenant.Key()}.DialBolt()
		}
		return load.Endpoint{Address: node.HTTP, Key: n.tenant.Key(), Local: s.local}.DialHTTP()
	}, nil
}

// agree returns when all nodes hold the same data.
func (n *nexus) agree(ctx context.Context) error {
	if n.isStandalone {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	_, err := n.cluster.Agree(ctx)
	return err
}

var nonWord = regexp.MustCompile(`\W+`)

// profile writes a CPU profile of each node while send runs, if the options ask for profiles.
func (n *nexus) profile(ctx context.Context, o options, name string, span time.Duration, send func(span time.Duration) error) error {
	if o.profile == "" {
		return nil
	}
	prefix := filepath.Join(o.profile, nonWord.ReplaceAllString(strings.ToLower(name), "-"))
	span = max(time.Second, span.Round(time.Second)) // a profile lasts whole seconds
	var profiles errgroup.Group
	for _, node := range n.cluster.Nodes {
		role := follower
		if n.isStandalone || n.cluster.Leads(ctx, node) {
			role = leader
		}
		profiles.Go(func() error {
			return n.cluster.Profile(ctx, node, n.operatorKey, fmt.Sprintf("%s-%s-%s.pprof", prefix, node.Name, role), span)
		})
	}
	return errors.Join(send(span), profiles.Wait())
}
