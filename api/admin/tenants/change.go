package tenants

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Change holds the changes of a tenant; nil fields stay as they are.
type Change struct {
	ID     string
	Name   *string
	Plan   *string
	Status *tenancy.AccountStatus
	Limits *tenancy.Limits
	// ResetLimits names the limits that go back to the plan.
	ResetLimits *[]string        `msgpack:"-"`
	Settings    tenancy.Settings `msgpack:"-"`
	// ReuseName accepts another tenant's former name.
	ReuseName bool `msgpack:"-"`
}

// Extension implements peer.Extended.
func (c *Change) Extension() any { return (*changeExtension)(c) }

type changeExtension struct {
	ID          string                 `msgpack:"-"`
	Name        *string                `msgpack:"-"`
	Plan        *string                `msgpack:"-"`
	Status      *tenancy.AccountStatus `msgpack:"-"`
	Limits      *tenancy.Limits        `msgpack:"-"`
	ResetLimits *[]string
	Settings    tenancy.Settings `msgpack:",omitempty"`
	ReuseName   bool             `msgpack:"-"`
}

// Update changes a tenant: its name, plan, limits, status or settings.
func (a *Admin) Update(ctx context.Context, p tenancy.Principal, change Change) (tenancy.Account, error) {
	account, unknown := admission.FindTenant(a.config.Machine, change.ID)
	if form := change.Settings.Cypher; unknown == nil && form != nil && *form != account.Cypher { // here, since the leader may be of release 0.23.0
		if err := a.config.Machine.Features().CheckIDFormChange(); err != nil {
			return tenancy.Account{}, a.config.Gate.Explain(err)
		}
	}
	if id, err := tenancy.ParseID(change.ID); err == nil && change.Name != nil && !change.ReuseName {
		if err := a.config.Gate.Allow(p, tenancy.PermissionTenantWrite); err != nil {
			return tenancy.Account{}, err
		}
		if err := a.config.Placer.CheckFormerName(ctx, id, *change.Name); err != nil {
			return tenancy.Account{}, err
		}
	}
	return a.update.Do(ctx, p, change)
}

func (a *Admin) updateTenant(ctx context.Context, _ tenancy.Principal, change Change) (changed tenancy.Account, index uint64, err error) {
	account, err := admission.FindTenant(a.config.Machine, change.ID)
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	if change.Plan != nil || change.Limits != nil || change.ResetLimits != nil {
		if err := a.checkLeftOpen(account, change); err != nil {
			return tenancy.Account{}, 0, err
		}
	}
	if change.Status != nil && *change.Status == tenancy.StatusActive && !a.hubAllowsActive(ctx, account) {
		return tenancy.Account{}, 0, apierror.New(apierror.Conflict, "Tenant %s is suspended by HiveHub: resume it there", account.ID)
	}
	if change.Status != nil && !slices.Contains([]tenancy.AccountStatus{tenancy.StatusActive, tenancy.StatusSuspended}, *change.Status) {
		return tenancy.Account{}, 0, apierror.New(apierror.BadRequest, "status must be active or suspended, not %q", string(*change.Status))
	}
	if change.Name != nil {
		if err := tenancy.CheckNewAccountName(*change.Name); err != nil {
			return tenancy.Account{}, 0, apierror.New(apierror.BadRequest, "%s", err)
		}
	}
	c, err := change.command(account, a.config.Catalog.Table())
	if err != nil {
		return tenancy.Account{}, 0, err
	}
	if c.Status != nil && *c.Status == tenancy.StatusSuspended {
		if err := a.logIdentity(ctx, account); err != nil {
			return tenancy.Account{}, 0, err
		}
	}
	err = a.guardIDForm(ctx, account, change.Settings.Cypher, func(ctx context.Context) error {
		propose := func() (err error) {
			changed, index, err = a.changeTenant(ctx, c)
			return err
		}
		if change.Name == nil {
			return propose()
		}
		return a.config.Placer.Rename(ctx, account.ID, *change.Name, propose)
	})
	return changed, index, err
}

// logIdentity puts into the log which HiveHub user a tenant belongs to. A restore to a moment before the user's first tenant needs that
// to keep a suspension, since the user then gets a tenant with another id.
func (a *Admin) logIdentity(ctx context.Context, account *tenancy.Account) error {
	if account.UserID == "" || a.config.Machine.FeatureLevel() < command.LevelIdentities {
		return nil
	}
	_, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.MergeRecords{Header: h, Records: []tenancy.Record{{Tenant: account.ID, Identity: tenancy.IdentityOf(account)}}}
	})
	return err
}

// guardIDForm calls change. If that gives the tenant another form of element ids, it must have no nodes, and get none meanwhile.
func (a *Admin) guardIDForm(ctx context.Context, account *tenancy.Account, form *tenancy.Cypher, change func(context.Context) error) error {
	if form == nil || *form == account.Cypher {
		return change(ctx)
	}
	refused := apierror.New(apierror.Conflict,
		"Tenant %s has nodes, in its databases or in replaced data that can be brought back, so its setting cypher stays %s: "+
			"element ids that were stored as text would no longer match", account.ID, account.Cypher)
	refused.Hint = `if its databases are empty, "nexus tenant restores ls" lists the replaced data, and "nexus tenant restores discard" deletes it`
	if a.hasNodes(account.ID) { // without disturbing its writes
		return refused
	}
	return a.config.WriteQueues.ChangeIDForm(ctx, account.ID, func() error {
		if a.hasNodes(account.ID) {
			return refused
		}
		// Writes must stay out until the command is applied, also if the operator has stopped waiting.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), idFormWait)
		defer cancel()
		return change(ctx)
	})
}

// idFormWait bounds the wait for a change of the form. It is longer than a leader stays one without a quorum.
const idFormWait = 30 * time.Second

// hasNodes reports whether a tenant has nodes, or may get some back by undoing a restore or a replacement.
func (a *Admin) hasNodes(id tenancy.ID) bool {
	registry := a.config.Machine.Registry()
	return registry.Usage(id).Nodes > 0 || slices.ContainsFunc(registry.DatabaseSets(id), func(set fsm.DatabaseSet) bool {
		return slices.ContainsFunc(set.Members, func(m fsm.SetMember) bool {
			meta, _, err := a.config.Machine.DatabaseState(fsm.Place{Tenant: id, Database: m.Number})
			return err != nil || meta.Nodes > 0
		})
	})
}

// command resolves the plan that a change needs.
func (c *Change) command(account *tenancy.Account, table tenancy.PlanTable) (*command.ChangeTenant, error) {
	change := &command.ChangeTenant{Tenant: account.ID, Name: c.Name, Status: c.Status, Limits: c.Limits, Settings: c.Settings}
	if c.Plan == nil && c.ResetLimits == nil {
		return change, nil
	}
	plan, err := table.Resolve(*cmp.Or(c.Plan, &account.Plan), tenancy.Limits{})
	if err != nil {
		return nil, err
	}
	if c.Plan != nil {
		change.Plan = (*command.PlanLimits)(&plan)
	}
	if c.ResetLimits != nil {
		set := *cmp.Or(c.Limits, &tenancy.Limits{})
		if rest, err := set.Without(*c.ResetLimits); err != nil {
			return nil, apierror.New(apierror.BadRequest, "reset_limits: %s", err)
		} else if rest != set {
			return nil, apierror.New(apierror.BadRequest, "A limit cannot be both in limits and in reset_limits")
		}
		change.Reset = &command.LimitReset{Names: slices.Compact(slices.Sorted(slices.Values(*c.ResetLimits))), Plan: command.PlanLimits(plan)}
	}
	return change, nil
}

// changeTenant proposes the changes of a tenant.
func (a *Admin) changeTenant(ctx context.Context, change *command.ChangeTenant) (tenancy.Account, uint64, error) {
	return operation.Made[tenancy.Account](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		change.Header = h
		return change
	}))
}
