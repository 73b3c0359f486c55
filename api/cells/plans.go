package cells

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/tenancy"
)

// exchangePlans offers a table of plans, and returns the one that the cell has afterwards.
var exchangePlans = method[tenancy.PlanTable, cellPlans]{name: "exchange_plans"}

// parallelExchanges bounds the cells that one request asks at a time.
const parallelExchanges = 64

type cellPlans struct {
	Table tenancy.PlanTable
	Usage plans.Usage
}

func (c *Config) servePlans(ctx context.Context, _ tenancy.CellID, offered tenancy.PlanTable) (cellPlans, error) {
	if err := c.Plans.Adopt(ctx, offered); err != nil {
		return cellPlans{}, err
	}
	return cellPlans{c.Plans.Table(), c.Plans.Usage()}, nil
}

// syncPlans leaves this cell and the home with the newer one of their tables.
func (m *member) syncPlans(ctx context.Context, homeRevision uint64) (err error) {
	defer func() { m.note(&m.planFault, err) }()
	if m.Plans.Table().Revision == homeRevision {
		return nil
	}
	return m.fetchPlans(ctx)
}

func (m *member) fetchPlans(ctx context.Context) error {
	home, err := exchangePlans.call(ctx, m.links, tenancy.HomeCell, m.Plans.Table())
	if err != nil {
		return err
	}
	return m.Plans.Adopt(ctx, home.Table)
}

// SharePlans implements plans.Cells.
func (a *Admin) SharePlans(ctx context.Context) (usage []plans.Usage, missing []string) {
	cells := a.cells()
	if !cells.Member() || cells.Removed() {
		return nil, nil
	}
	others := slices.DeleteFunc(cells.All(), func(c *tenancy.Cell) bool { return c.ID == cells.Self || c.State == tenancy.CellRemoved })
	answers := make([]cellPlans, len(others))
	errs := make([]error, len(others))
	var calls errgroup.Group
	calls.SetLimit(parallelExchanges)
	for i, cell := range others {
		calls.Go(func() error {
			answers[i], errs[i] = exchangePlans.call(ctx, a.links, cell.ID, a.Plans.Table())
			return nil
		})
	}
	_ = calls.Wait() // errs has the errors
	for i, cell := range others {
		usage = append(usage, answers[i].Usage)
		if errs[i] != nil {
			missing = append(missing, cell.Name)
		}
	}
	return usage, missing
}

// CheckPlanChange implements plans.Cells.
func (a *Admin) CheckPlanChange(ctx context.Context) error {
	switch cells := a.cells(); {
	case !cells.Member() && a.AwaitJoin, cells.Self > tenancy.HomeCell:
		return apierror.New(apierror.Conflict, "All cells have the plans of the home: change them there")
	case !cells.Member():
		return nil
	case cells.Unconfirmed: // a cell may have newer plans
		return errIncomplete
	}
	return nil
}
