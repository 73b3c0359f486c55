// Package plans lets operators define plans, and brings the tenants' limits in line with them.
//
//	Catalog  one cluster's table: replaces it, adopts another cell's, and rolls it out to the tenants
//	Admin    what operators do: list, create, change, remove
//
// Invariants: only the home changes a service's plans. Cells exchange whole tables, and the higher revision wins, so a restored home
// gets its newer plans back. A tenant whose plan the table lacks keeps its limits.
package plans

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// checkEvery is how often the leader looks for a table that it has not rolled out.
	checkEvery = time.Second
	// rolloutPatience is how long a change waits for its rollout, which then goes on in the background.
	rolloutPatience = time.Second
)

// Catalog is safe for concurrent use. Its methods that change something run on the leader.
type Catalog struct {
	machine *fsm.StateMachine
	command Proposer
	logger  *slog.Logger
	// rolledOut holds the edition that all tenants have. Its receiver runs a rollout, and puts an edition back.
	rolledOut chan edition
}

// edition is the revision of the table that all tenants' limits follow. The zero value is none, since the raise of old data changes limits too.
type edition struct {
	revision uint64
	known    bool
}

// Proposer proposes a command, and waits for its outcome.
type Proposer func(context.Context, func(command.Header) command.Command) (fsm.Result, error)

// NewCatalog returns the catalog of a machine.
func NewCatalog(machine *fsm.StateMachine, propose Proposer, logger *slog.Logger) *Catalog {
	c := &Catalog{machine: machine, command: propose, logger: logger, rolledOut: make(chan edition, 1)}
	c.rolledOut <- edition{}
	return c
}

// Table returns the table as this node has applied it.
func (c *Catalog) Table() tenancy.PlanTable { return c.machine.Registry().Plans() }

// Replace stores a table in the place of the revision base; the error is fsm.ErrConflict if another change came first.
func (c *Catalog) Replace(ctx context.Context, base uint64, table tenancy.PlanTable) error {
	_, err := c.command(ctx, func(h command.Header) command.Command { return &command.SetPlans{Header: h, Base: base, Table: table} })
	if err == nil {
		brief, cancel := context.WithTimeout(ctx, rolloutPatience)
		defer cancel()
		_ = c.rollOut(brief) // Lead does the rest
	}
	return err
}

// Adopt stores another cell's table if it is newer.
func (c *Catalog) Adopt(ctx context.Context, table tenancy.PlanTable) error {
	own := c.Table().Revision
	if table.Revision <= own {
		return nil
	}
	err := c.Replace(ctx, own, table)
	if errors.Is(err, fsm.ErrConflict) && c.Table().Revision > own {
		return c.Adopt(ctx, table)
	}
	return err
}

// Lead completes rollouts, also those of earlier leaders, until ctx ends.
func (c *Catalog) Lead(ctx context.Context) {
	for tick := time.Tick(checkEvery); ; {
		if err := c.rollOut(ctx); err != nil && ctx.Err() == nil {
			c.logger.Warn("a change of the plans has not reached all tenants yet", "error", err)
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// rollOut has one command in the log at a time, so that other writes go in between.
func (c *Catalog) rollOut(ctx context.Context) error {
	var done edition
	select {
	case done = <-c.rolledOut:
		defer func() { c.rolledOut <- done }()
	case <-ctx.Done():
		return ctx.Err()
	}
	registry := c.machine.Registry()
	next := edition{revision: registry.Plans().Revision, known: true}
	if next == done {
		return nil
	}
	for tenants := range slices.Chunk(slices.Collect(registry.BehindPlans()), command.MaxPlanTenants) {
		if _, err := c.command(ctx, func(h command.Header) command.Command { return &command.ApplyPlans{Header: h, Tenants: tenants} }); err != nil {
			return err
		}
	}
	done = next
	return nil
}

// Usage is how a cell's tenants use the plans.
type Usage struct {
	// Tenants counts them by the names of their plans. Pending counts those that a change has yet to reach.
	Tenants map[string]int
	Pending int
}

// Usage visits all tenants.
func (c *Catalog) Usage() Usage {
	registry := c.machine.Registry()
	usage := Usage{Tenants: registry.TenantsByPlan()}
	for range registry.BehindPlans() {
		usage.Pending++
	}
	return usage
}
