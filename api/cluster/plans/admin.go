package plans

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Cells is what plans need of the other cells, if there are any.
type Cells interface {
	// CheckPlanChange returns an error unless this cluster may change the plans.
	CheckPlanChange(ctx context.Context) error
	// SharePlans offers this cell's table to the others. It returns their usage, and the names of those that did not take it.
	SharePlans(ctx context.Context) (usage []Usage, missing []string)
}

// Admin serves operators on any node. It is safe for concurrent use, and its errors are *apierror.Error.
type Admin struct {
	catalog *Catalog
	cells   Cells
	gate    *admission.Gate
	nowMs   func() int64
	// changing is held while the table is read and replaced.
	changing chan struct{}

	create, change, remove operation.Operation[Request, Row]
}

// Request names a plan and the limits to set. A new plan takes the others from the plan From, by default the smallest.
type Request struct {
	Name, From string
	Limits     tenancy.Limits
}

// Row is a plan with all its limits.
type Row struct {
	Name    string
	Limits  tenancy.Limits
	Default bool
	Tenants int
}

// Overview describes the plans of the whole service.
type Overview struct {
	Plans []Row
	// Unknown has the plans that tenants name but nobody has defined, without limits.
	Unknown []Row
	Pending int
	// MissingCells are not counted, and may have older plans.
	MissingCells []string
}

// NewAdmin adds the operations on plans to a table.
func NewAdmin(catalog *Catalog, cells Cells, gate *admission.Gate, operations *operation.Table, nowMs func() int64) *Admin {
	a := &Admin{catalog: catalog, cells: cells, gate: gate, nowMs: nowMs, changing: make(chan struct{}, 1)}
	a.create = operation.Add(operations, "plan.create", tenancy.PermissionTenantWrite, a.onLeader(added))
	a.change = operation.Add(operations, "plan.change", tenancy.PermissionTenantWrite, a.onLeader(changed))
	a.remove = operation.Add(operations, "plan.remove", tenancy.PermissionTenantWrite, a.onLeader(a.removed))
	return a
}

// Create adds a plan.
func (a *Admin) Create(ctx context.Context, p tenancy.Principal, r Request) (Row, error) {
	return a.create.Do(ctx, p, r)
}

// Change sets limits of a plan, and so of its tenants.
func (a *Admin) Change(ctx context.Context, p tenancy.Principal, r Request) (Row, error) {
	return a.change.Do(ctx, p, r)
}

// Remove deletes a plan that no tenant has.
func (a *Admin) Remove(ctx context.Context, p tenancy.Principal, name string) error {
	_, err := a.remove.Do(ctx, p, Request{Name: name})
	return err
}

// List returns the plans, as a strong read sees them.
func (a *Admin) List(ctx context.Context, p tenancy.Principal) (Overview, error) {
	if _, err := a.gate.Registry(ctx, p, tenancy.PermissionTenantRead); err != nil {
		return Overview{}, err
	}
	return a.overview(ctx), nil
}

// LimitsOf returns an account's limits with none absent.
func (a *Admin) LimitsOf(account *tenancy.Account) tenancy.Limits {
	return withDerivedKeys(account.Plan, account.EnforcedLimits())
}

// edit returns the plans of a table after a request.
type edit func(context.Context, tenancy.PlanTable, Request) ([]tenancy.Plan, error)

func (a *Admin) onLeader(edited edit) func(context.Context, tenancy.Principal, Request) (Row, uint64, error) {
	return func(ctx context.Context, _ tenancy.Principal, r Request) (Row, uint64, error) {
		if err := a.replace(ctx, edited, r); err != nil {
			return Row{}, 0, err
		}
		return a.overview(ctx).row(r.Name), a.catalog.machine.Applied(), nil
	}
}

func (a *Admin) replace(ctx context.Context, edited edit, r Request) (err error) {
	if err := a.cells.CheckPlanChange(ctx); err != nil {
		return err
	}
	select {
	case a.changing <- struct{}{}:
		defer func() { <-a.changing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	table := a.catalog.Table()
	next := tenancy.PlanTable{Revision: max(table.Revision+1, uint64(a.nowMs()))} // the time orders the changes before and after a restore
	if next.Stored, err = edited(ctx, table, r); err != nil {
		return err
	}
	if err := next.Check(); err != nil {
		return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
	}
	return a.catalog.Replace(ctx, table.Revision, next)
}

func added(_ context.Context, table tenancy.PlanTable, r Request) ([]tenancy.Plan, error) {
	if plan, err := table.Lookup(r.Name); err == nil {
		return nil, apierror.New(apierror.AlreadyExists, "Plan %q exists already", plan.Name)
	}
	plan, err := table.Resolve(cmp.Or(r.From, hivehub.FallbackPlan), r.Limits)
	if err != nil {
		return nil, err
	}
	plan.Limits.MaxDerivedKeys = plan.DerivedKeys()
	return append(table.All(), tenancy.Plan{Name: r.Name, Limits: plan.Limits}), nil
}

// find returns the plans of a table, and the position of one.
func find(table tenancy.PlanTable, name string) ([]tenancy.Plan, int, error) {
	plan, err := table.Lookup(name)
	if err != nil {
		return nil, 0, apierror.New(apierror.NotFound, "%s", apierror.Sentence(err.Error()))
	}
	plans := table.All()
	return plans, slices.Index(plans, plan), nil
}

func changed(_ context.Context, table tenancy.PlanTable, r Request) ([]tenancy.Plan, error) {
	plans, at, err := find(table, r.Name)
	if err != nil {
		return nil, err
	}
	if r.Limits == (tenancy.Limits{}) {
		return nil, apierror.New(apierror.BadRequest, "limits must name a limit to change")
	}
	plans[at].Limits = r.Limits.Over(plans[at].Limits)
	return plans, nil
}

func (a *Admin) removed(ctx context.Context, table tenancy.PlanTable, r Request) ([]tenancy.Plan, error) {
	plans, at, err := find(table, r.Name)
	if err != nil {
		return nil, err
	}
	overview := a.overview(ctx)
	switch row := overview.row(r.Name); {
	case row.Default:
		return nil, apierror.New(apierror.Conflict, "Plan %q is a default plan: it can be changed, but not removed", row.Name)
	case row.Tenants > 0:
		return nil, apierror.New(apierror.Conflict, "Plan %q still has tenants (%d): give them another plan first", row.Name, row.Tenants)
	case len(overview.MissingCells) > 0:
		return nil, apierror.New(apierror.NotReady, "Cell %s does not answer, and may have tenants on plan %q", overview.MissingCells[0], row.Name)
	}
	return slices.Delete(plans, at, at+1), nil
}

// overview also brings the other cells up to date.
func (a *Admin) overview(ctx context.Context) Overview {
	others, missing := a.cells.SharePlans(ctx)
	o := Overview{MissingCells: missing}
	table := a.catalog.Table()
	counts := map[string]int{}
	for _, usage := range append(others, a.catalog.Usage()) {
		o.Pending += usage.Pending
		for name, count := range usage.Tenants {
			if plan, err := table.Lookup(name); err == nil {
				name = plan.Name
			}
			counts[name] += count
		}
	}
	for _, plan := range table.All() {
		_, err := tenancy.LookupPlan(plan.Name)
		o.Plans = append(o.Plans, Row{plan.Name, withDerivedKeys(plan.Name, plan.Limits), err == nil, counts[plan.Name]})
		delete(counts, plan.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(counts))[:min(len(counts), tenancy.MaxPlans)] {
		o.Unknown = append(o.Unknown, Row{Name: name, Tenants: counts[name]})
	}
	return o
}

// row returns the zero Row if there is no such plan.
func (o Overview) row(name string) Row {
	for _, row := range o.Plans {
		if strings.EqualFold(row.Name, name) {
			return row
		}
	}
	return Row{}
}

// withDerivedKeys completes the limits of a plan, or of one of its tenants, with the limit on derived keys.
func withDerivedKeys(plan string, limits tenancy.Limits) tenancy.Limits {
	limits.MaxDerivedKeys = tenancy.Plan{Name: plan, Limits: limits}.DerivedKeys()
	return limits
}
