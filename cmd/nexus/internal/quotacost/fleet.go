package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/internal/tenantbench"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

// fleet is a cluster of three nodes with many tenants of one plan.
type fleet struct {
	cluster    *cluster.Cluster
	population *tenantbench.Population
	group      *tenantbench.Group
}

// startFleet starts the cluster. Its nodes omit the rate limit headers, which only tenants with limits would get, unless
// the options ask for them.
func startFleet(ctx context.Context, o options) (*fleet, error) {
	dir, err := os.MkdirTemp(o.dir, "cluster-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary directory: %w", err)
	}
	c, err := cluster.Start(ctx, dir, cluster.Options{Variant: cluster.Variant{Profile: o.profile != "", NoRateHeaders: !o.rateHeaders}})
	if err != nil {
		return nil, err
	}
	return &fleet{cluster: c}, nil
}

// populate creates and fills the tenants, without limits.
func (f *fleet) populate(ctx context.Context, o options) error {
	var addresses []string
	for _, n := range f.cluster.Nodes {
		addresses = append(addresses, n.HTTP)
	}
	operator, err := client.New(client.Options{Addresses: addresses, Key: tenancy.NewSecret(f.cluster.Operator), Patience: patience})
	if err != nil {
		return err
	}
	f.population = tenantbench.NewPopulation(operator, nil)
	spec := tenantbench.GroupSpec{Plan: tenancy.PlanUnlimited, Tenants: o.tenants, Active: o.tenants, Local: true}
	if f.group, err = f.population.Add(ctx, spec); err != nil {
		return err
	}
	return f.group.Fill(ctx)
}

// prepare moves the tenants to a plan and warms them up.
func (f *fleet) prepare(ctx context.Context, plan string, w tenantbench.Workload) error {
	if err := f.population.ChangePlan(ctx, f.group, plan); err != nil {
		return err
	}
	return f.group.Warm(ctx, w)
}

// headerNames returns the sorted names of the headers in the response to a tenant's query.
func (f *fleet) headerNames(ctx context.Context) ([]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+f.cluster.Nodes[0].HTTP+"/cypher", strings.NewReader(`{"query":"RETURN 1"}`))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+f.group.FirstKey().Reveal())
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("read the headers of a response: the status is %s", response.Status)
	}
	return slices.Sorted(maps.Keys(response.Header)), nil
}
