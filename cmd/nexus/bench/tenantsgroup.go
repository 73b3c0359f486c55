package bench

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// visitors is the number of connections that fill or warm up tenants.
	visitors = 64
	// visitTimeout bounds one request for every tenant of a group.
	visitTimeout = time.Hour
	// patience is how long a step of the preparation is repeated, with retryPause between the tries.
	patience   = time.Minute
	retryPause = 100 * time.Millisecond
)

// tenant is a tenant that gets requests.
type tenant struct {
	account
	quota quota
}

// Group is tenants of one plan that get requests. Its keys all have the same length.
type Group struct {
	plan    string
	limits  tenancy.Limits
	tenants []tenant
	// endpoints are the nodes, with the consistency of reads.
	endpoints []load.Endpoint
}

// Fill stores the data of every tenant. Call it once, before anything else.
func (g *Group) Fill(ctx context.Context) error {
	for _, w := range []TenantWorkload{indexPeople, fillPeople} {
		if err := g.visit(ctx, g.endpoints, w); err != nil {
			return fmt.Errorf("store the tenants' data: %w", err)
		}
	}
	return nil
}

// Warm sends a request of a workload for every tenant to every node, and verifies the answers to reads.
func (g *Group) Warm(ctx context.Context, w TenantWorkload) error {
	for i, e := range g.endpoints {
		if err := g.visit(ctx, g.endpoints[i:i+1], w); err != nil {
			return fmt.Errorf("warm up %s at %s: %w", w.Name, e.Address, err)
		}
	}
	return nil
}

// visit sends one request for each tenant.
func (g *Group) visit(ctx context.Context, endpoints []load.Endpoint, w TenantWorkload) error {
	clients, err := connect(endpoints, min(visitors, len(g.tenants)), len(g.tenants[0].key), w)
	if err != nil {
		return err
	}
	defer clients.close()
	var next atomic.Int64
	return clients.each(ctx, visitTimeout, func(ctx context.Context, _ int, c *connection) error {
		for {
			index := int(next.Add(1) - 1)
			if index >= len(g.tenants) {
				return nil
			}
			if err := retry(ctx, temporary, func() error { return g.ask(c, w, index) }); err != nil {
				return err
			}
		}
	})
}

// ask sends one request for the tenant with an index, and verifies the answer to a read.
func (g *Group) ask(c *connection, w TenantWorkload, index int) error {
	t := &g.tenants[index]
	t.quota.record(&g.limits, time.Now(), w.writes)
	if w.writes {
		return c.Exchange(c.requestOf(t.key, uint64(index)))
	}
	rows, err := c.Rows(c.requestOf(t.key, uint64(index%peopleEach)))
	switch {
	case err != nil:
		return err
	case len(rows) == 0:
		return errNoRows
	case len(rows) != 1 || len(rows[0]) != 1 || rows[0][0] != nameOf(index):
		return fmt.Errorf("%w: got %.200s, want %q", ErrWrong, fmt.Sprint(rows), nameOf(index))
	}
	return nil
}

// errNoRows is also what a local read gets from a node that has not applied the tenant's data yet.
var errNoRows = fmt.Errorf("%w: no rows", ErrWrong)

// temporary reports whether a request of the preparation may succeed when it is repeated.
func temporary(err error) bool {
	refused := refusalOf(err)
	if refused == nil {
		return errors.Is(err, errNoRows)
	}
	code := apierror.Code(refused.Code)
	return code == apierror.RateLimitExceeded || code == apierror.UnknownOutcome || code.Traits().Exit == apierror.ExitUnavailable
}

// retry repeats try while its error is one to repeat, for at most patience. It returns the last error.
func retry(ctx context.Context, repeat func(error) bool, try func() error) error {
	for until := time.Now().Add(patience); ; {
		err := try()
		if err == nil || !repeat(err) || time.Now().After(until) {
			return err
		}
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
