package api

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// TenantUsage holds a tenant's limits and usage.
type TenantUsage struct {
	Account tenancy.Account
	Usage   tenancy.Usage
	// Months lists the periods, the current one last. It is never empty.
	Months []MonthUsage
}

// MonthUsage is a tenant's usage in one period.
type MonthUsage struct {
	Period ledger.Period
	// Totals are settled. Those of the current period include what this node has spent since.
	Totals ledger.Totals
	// Unknown may have been spent: it counts against the limits and is never billed.
	Unknown ledger.Units
	// PeakBytes and MeanBytes are the storage size.
	PeakBytes, MeanBytes uint64
	// ResetsAtMs is the end of the period in Unix milliseconds.
	ResetsAtMs int64
	// Seq is the number of the period's latest usage report, Acked that of the latest one that the hub has acknowledged.
	Seq, Acked uint64
}

// Used returns what counts against the limits.
func (m MonthUsage) Used() ledger.Units {
	return ledger.Units{Requests: m.Totals.Requests + m.Unknown.Requests, Writes: m.Totals.Writes + m.Unknown.Writes}
}

// Running returns the current period.
func (u TenantUsage) Running() MonthUsage { return u.Months[len(u.Months)-1] }

// UsageOf returns the principal's own account and usage, as a strong read sees them.
func (s *Service) UsageOf(ctx context.Context, p tenancy.Principal) (TenantUsage, error) {
	if binding := p.Binding(); !binding.IsZero() {
		return TenantUsage{}, s.Explain(&tenancy.BindingError{Wanted: "the figures of the whole tenant", Binding: binding})
	}
	return s.strongUsage(ctx, p, tenancy.FunctionStatsRead, p.Tenant().String())
}

// TenantUsage returns any tenant's usage, for operators, as a strong read sees it.
func (s *Service) TenantUsage(ctx context.Context, p tenancy.Principal, id string) (TenantUsage, error) {
	return s.strongUsage(ctx, p, tenancy.FunctionTenantRead, id)
}

func (s *Service) strongUsage(ctx context.Context, p tenancy.Principal, function tenancy.Function, id string) (TenantUsage, error) {
	registry, err := s.gate.Registry(ctx, p, function)
	if err != nil {
		return TenantUsage{}, err
	}
	account, err := admission.FindTenant(registry, id)
	if err != nil {
		return TenantUsage{}, s.Explain(err)
	}
	return s.usage(registry, account), nil
}

func (s *Service) usage(registry *fsm.Registry, account *tenancy.Account) TenantUsage {
	view := s.machine.Ledger()
	found := TenantUsage{Account: *account, Usage: registry.Usage(account.ID)}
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
	last.Totals = last.Totals.Plus(s.ledger.Meter.Unreported(account.ID))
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
