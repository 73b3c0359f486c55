package databases

import (
	"cmp"
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// copyOrder is a copy whose names are resolved.
type copyOrder struct {
	Name   string
	Source tenancy.DatabaseID
	// Replaces is the database that has the name, or nil. Replace says that the command may replace one.
	Replaces    *tenancy.DatabaseID
	Replace     bool
	Idempotency *command.IdempotencyKey
	// Call tells this copy from others, Origin is the id of the client's node, and Text the statement.
	Call         command.RequestID
	Origin, Text string
	CancelID     string
}

// CancelKey names Command.CancelID in the metadata of a running replacement.
const CancelKey = "mcpRequestId"

// announce lets other keys see a replacement, and its own client find it on any node.
func (o *copyOrder) announce(q *running.Query) {
	if o.Replaces == nil {
		return
	}
	q.SetReplaced(o.Name)
	if o.CancelID != "" {
		q.SetMetadata(value.NewMap([]string{CancelKey}, []value.Value{value.String(o.CancelID)}))
	}
}

// runCopy refuses what the leader would refuse now, before it bills one write. It then has the leader run the copy.
func (a *Admin) runCopy(ctx context.Context, p tenancy.Principal, c *Command, charged *admission.Charge) (Outcome, error) {
	order, err := a.resolve(p.Tenant(), c)
	if err != nil {
		return Outcome{}, err
	}
	if order.Replaces != nil && a.pulse.tick() {
		return Outcome{}, errHung
	}
	order.announce(c.Running)
	if err := a.checkRoom(p.Tenant(), &order); err != nil {
		return Outcome{}, err
	}
	if err := a.config.Gate.Charge(ctx, p, true, charged); err != nil {
		return Outcome{}, err
	}
	if a.config.Leader.Term() == 0 {
		c.Running.Set(running.Elsewhere)
	}
	outcome, err := a.await(ctx, p, order)
	if made, exists := a.config.Machine.Registry().Database(p.Tenant(), c.Name); exists && order.Replaces != nil {
		outcome.CaptureEnded = a.captures(p.Tenant(), *order.Replaces) && !a.captures(p.Tenant(), made.Number)
	}
	outcome.RolesPaused = err == nil && a.hasPausedRole(p.Tenant(), c.Name)
	if charged != nil {
		charged.AddWrites(outcome.MoreWrites)
	}
	if c.Lenient && apierror.CodeOf(err) == apierror.AlreadyExists { // it was created meanwhile
		return a.recordNothing(ctx, p, c, charged)
	}
	return outcome, err
}

func (a *Admin) captures(tenant tenancy.ID, database tenancy.DatabaseID) bool {
	meta, _ := a.config.Machine.Meta(tenant, database) // one that is gone captures nothing
	return meta.Capture.Mode != graph.CaptureOff
}

func (a *Admin) resolve(tenant tenancy.ID, c *Command) (copyOrder, error) {
	registry := a.config.Machine.Registry()
	source, err := admission.FindDatabase(registry, tenant, c.CopyOf)
	if err != nil {
		return copyOrder{}, err
	}
	order := copyOrder{Name: c.Name, Source: source.Number, Replace: c.Replace, Idempotency: c.Idempotency, CancelID: c.CancelID}
	order.Call = leader.NewRequestID()
	order.Origin = a.config.Node.Self().ID
	order.Text = c.Text
	target, exists := registry.Database(tenant, c.Name)
	if _, err := a.expected(tenant, c); err != nil { // after the look-up, so that the order is not for a newer database
		return order, err
	}
	if exists && c.Replace {
		order.Replaces = &target.Number
	}
	return order, registry.CheckCopy(tenant)
}

// checkRoom checks the tenant's quotas and the disks. Apply decides again.
func (a *Admin) checkRoom(tenant tenancy.ID, order *copyOrder) error {
	machine := a.config.Machine
	registry := machine.Registry()
	source, err := machine.Meta(tenant, order.Source)
	account, exists := registry.Account(tenant)
	if err != nil || !exists {
		return fsm.ErrDatabaseUnknown
	}
	used := registry.Usage(tenant)
	next := used.Plus(tenancy.Usage{Nodes: source.Nodes, Relationships: source.Relationships, Bytes: source.Bytes, Databases: 1})
	if order.Replaces != nil {
		old, _ := machine.Meta(tenant, *order.Replaces) // if it is gone, the swap fails
		next.Nodes -= min(next.Nodes, old.Nodes)
		next.Relationships -= min(next.Relationships, old.Relationships)
		next.Bytes -= min(next.Bytes, old.Bytes)
		next.Databases--
	}
	if refused := tenancy.CheckGrowth(account.Limits, used, next); refused != nil {
		return refused
	}
	return cmp.Or(machine.CheckReplacement(tenant, order.Name), a.config.Node.CheckDisks())
}
