package tenants

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Usage holds a tenant's limits and usage.
type Usage struct {
	Account tenancy.Account
	Usage   tenancy.Usage
	// ReplacedBytes and EventBytes are what the tenant keeps beside its live data.
	ReplacedBytes, EventBytes uint64
	// Months lists the periods, the current one last. It is never empty.
	Months []MonthUsage
	// Credits are those that HiveHub showed last; nil if it shows none.
	Credits *hivehub.Credits
}

// MonthUsage is a tenant's usage in one period.
type MonthUsage struct {
	Period ledger.Period
	// Totals are settled. The current period's totals include what this node has spent since.
	Totals ledger.Totals
	// Unknown may have been spent: it counts against the limits and is never billed.
	Unknown ledger.Units
	// PeakBytes and MeanBytes are the storage size.
	PeakBytes, MeanBytes uint64
	// ResetsAtMs is the end of the period in Unix milliseconds.
	ResetsAtMs int64
	// Seq is the number of the period's latest usage report, Acked the highest number that the hub has acknowledged.
	Seq, Acked uint64
}

// Used returns what counts against the limits.
func (m MonthUsage) Used() ledger.Units {
	return ledger.Units{Requests: m.Totals.Requests + m.Unknown.Requests, Writes: m.Totals.Writes + m.Unknown.Writes}
}

// Running returns the current period.
func (u Usage) Running() MonthUsage { return u.Months[len(u.Months)-1] }

// OwnUsage returns the principal's own account and usage, as a strong read sees them.
func (a *Admin) OwnUsage(ctx context.Context, p tenancy.Principal) (Usage, error) {
	if binding := p.Binding(); !binding.IsZero() {
		return Usage{}, a.config.Gate.Explain(&tenancy.BindingError{Wanted: "the figures of the whole tenant", Binding: binding})
	}
	return a.strongUsage(ctx, p, tenancy.PermissionStatsRead, p.Tenant().String())
}

// Usage returns any tenant's usage, for operators, as a strong read sees it.
func (a *Admin) Usage(ctx context.Context, p tenancy.Principal, id string) (Usage, error) {
	return a.strongUsage(ctx, p, tenancy.PermissionTenantRead, id)
}

func (a *Admin) strongUsage(ctx context.Context, p tenancy.Principal, permission tenancy.Permission, id string) (Usage, error) {
	registry, err := a.config.Gate.Registry(ctx, p, permission)
	if err != nil {
		return Usage{}, err
	}
	account, err := admission.FindTenant(a.config.Machine, id)
	if err != nil {
		return Usage{}, a.config.Gate.Explain(err)
	}
	return a.usage(registry, account), nil
}

func (a *Admin) usage(registry *fsm.Registry, account *tenancy.Account) Usage {
	view := a.config.Machine.Ledger()
	found := Usage{Account: *account, Usage: registry.Usage(account.ID)}
	found.ReplacedBytes = registry.ReplacedBytes(account.ID)
	found.EventBytes = a.config.Machine.Feed().EventBytes(account.ID)
	if figures, ok := a.config.Machine.Hub().Figures(account.UserID); ok && !a.config.Machine.Hub().CameFromFeeds() {
		found.Credits = &figures.Credits
	}
	book := view.Book(account.ID)
	if book == nil {
		book = ledger.NewBook(account)
	}
	for _, m := range book.Months {
		found.Months = append(found.Months, monthUsage(m, m.Storage.MeanBytes(m.Storage.LastMs)))
	}
	running := book.CurrentPeriod(view.Cluster(), account)
	last := &found.Months[len(found.Months)-1]
	if last.Period != running { // the period is new, and nothing has been spent in it
		found.Months = append(found.Months, monthUsage(ledger.Month{Period: running}, found.Usage.Bytes))
		last = &found.Months[len(found.Months)-1]
		last.PeakBytes = found.Usage.Bytes
		return found
	}
	last.Totals = last.Totals.Plus(a.config.Meter.Unreported(account.ID))
	last.PeakBytes = max(last.PeakBytes, found.Usage.Bytes)
	if m := book.Months[len(book.Months)-1]; m.Storage.SinceMs != 0 {
		last.MeanBytes = m.Storage.MeanBytes(view.LogTimeMs())
	} else {
		last.MeanBytes = found.Usage.Bytes
	}
	return found
}

func monthUsage(m ledger.Month, meanBytes uint64) MonthUsage {
	return MonthUsage{
		Period: m.Period, Totals: m.Totals, Unknown: m.Lost, PeakBytes: m.Storage.PeakBytes, MeanBytes: meanBytes,
		ResetsAtMs: m.Period.EndsAtMs(), Seq: m.Seq, Acked: m.Acked,
	}
}
