package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/hivellm/nexus/scripts/bench/cost/sample"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// start starts a cluster with one node.
func start(ctx context.Context, o options, spare int, environment ...string) (*cluster.Cluster, error) {
	dir, err := os.MkdirTemp(o.dir, "node-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary folder: %w", err)
	}
	return cluster.Start(ctx, dir, cluster.Options{
		Nodes: 1, Spare: spare, Env: environment, Variant: cluster.Variant{Profile: o.profile != ""},
	})
}

// filled creates a tenant without limits, and its graph, on a cluster with one node.
func filled(ctx context.Context, o options, c *cluster.Cluster, name string) (side, error) {
	tenant, err := c.Tenant(ctx, name, nil)
	if err != nil {
		return side{}, err
	}
	return side{name: name, node: c.Nodes[0], tenant: tenant}, sample.Fill(ctx, tenant.Client, c.Nodes[0], o.points)
}

// measureMode compares a node of a cluster with a standalone one.
func measureMode(ctx context.Context, o options) (err error) {
	c, err := start(ctx, o, 1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	alone, err := c.Standalone(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, alone.Kill()) }()
	without := side{name: "standalone", node: alone.Node, tenant: &cluster.Tenant{Client: alone.Client}}
	if err := sample.Fill(ctx, alone.Client, alone.Node, o.points); err != nil {
		return err
	}
	with, err := filled(ctx, o, c, "cluster")
	if err != nil {
		return err
	}
	for _, r := range []request{pointRead, twoHops, create} {
		if err := compare(ctx, o, "cluster mode and standalone", 15, without, with, r); err != nil {
			return err
		}
	}
	return nil
}

var (
	// neverMet are the limits of a large plan, which no load on one machine reaches.
	neverMet = map[string]any{"requests_per_second": 100_000, "burst": 200_000, "requests_per_month": 1_000_000_000, "writes_per_month": 1_000_000_000}
	// lifted removes the limits.
	lifted = map[string]any{"requests_per_second": nil, "burst": nil, "requests_per_month": nil, "writes_per_month": nil}
)

// measureBusyTenant compares a tenant with limits and one without on the same node, since two nodes differ by more than
// this costs. Each run has its own node, so that the result does not depend on one start.
func measureBusyTenant(ctx context.Context, o options) error {
	runs := o.runs
	o.runs, o.span = 1, 2*o.span
	requests := []request{pointRead, create}
	measured := make([][]pair, len(requests))
	for range runs {
		pairs, err := quotasOnce(ctx, o, requests)
		if err != nil {
			return err
		}
		for i, one := range pairs {
			measured[i] = append(measured[i], one)
		}
		o.profile = "" // only the first run is profiled
	}
	for i, r := range requests {
		printPairs(r.what+", one busy tenant, quotas on and off", 2, measured[i])
	}
	return nil
}

// quotasOnce returns a pair for each request. Each of the two tenants has limits for half of the time, as even equal
// tenants differ by up to a percent.
func quotasOnce(ctx context.Context, o options, requests []request) (pairs []pair, err error) {
	c, err := start(ctx, o, 0)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	var both [2]side
	for i := range both {
		if both[i], err = filled(ctx, o, c, fmt.Sprint("quotas-", i)); err != nil {
			return nil, err
		}
	}
	for _, r := range requests {
		var halves []pair
		for i := range both {
			without, with := both[i], both[1-i]
			without.name, with.name = "quotas-without", "quotas-with"
			if err := errors.Join(limit(ctx, c, without, lifted), limit(ctx, c, with, neverMet)); err != nil {
				return nil, err
			}
			half, err := measure(ctx, o, without, with, r)
			if err != nil {
				return nil, err
			}
			halves = append(halves, half...)
		}
		pairs = append(pairs, mean(halves))
	}
	return pairs, nil
}

func limit(ctx context.Context, c *cluster.Cluster, s side, limits map[string]any) error {
	return c.Client(c.Operator).Call(ctx, http.MethodPatch, s.node, "/admin/tenants/"+s.tenant.ID, map[string]any{"limits": limits}, nil)
}

// measureAudit compares a node with and without the audit log.
func measureAudit(ctx context.Context, o options) error {
	return compareClusters(ctx, o, "audit", "audit on and off", "NEXUS_AUDIT_ENABLED=false")
}

// measureNoise compares equal nodes: smaller differences than this one mean nothing.
func measureNoise(ctx context.Context, o options) error {
	return compareClusters(ctx, o, "noise", "two equal nodes")
}

// compareClusters compares two clusters with one node each. The environment turns off on one of them what is measured.
func compareClusters(ctx context.Context, o options, name, what string, environment ...string) (err error) {
	var both [2]side
	for i, as := range []string{"-without", "-with"} {
		own := environment
		if as == "-with" {
			own = nil
		}
		c, err := start(ctx, o, 0, own...)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		if both[i], err = filled(ctx, o, c, name+as); err != nil {
			return err
		}
	}
	for _, r := range []request{pointRead, create} {
		if err := compare(ctx, o, what, 0, both[0], both[1], r); err != nil {
			return err
		}
	}
	return nil
}
