package meter

import (
	"context"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// Words is the former name of [ConsentTransport].
//
// Deprecated: use ConsentTransport.
type Words = ConsentTransport

// Standing is the former name of [QuotaStatus].
//
// Deprecated: use QuotaStatus.
type Standing = QuotaStatus

// Done is the former name of [RequestCost].
//
// Deprecated: use RequestCost.
type Done = RequestCost

// Figures is the former name of [Stats].
//
// Deprecated: use Stats.
type Figures = Stats

// ErrForeignLeader is the former name of [ErrLendingUnsupported].
//
// Deprecated: use ErrLendingUnsupported.
var ErrForeignLeader = ErrLendingUnsupported

// ErrDry is the former name of [ErrNoUnits].
//
// Deprecated: use ErrNoUnits.
var ErrDry = ErrNoUnits

// Rest is the former name of [Meter.GiveConsent].
//
// Deprecated: use Meter.GiveConsent.
func (m *Meter) Rest(to, former ledger.Lender, leads func() bool) ledger.ConsentReply {
	return m.GiveConsent(to, former, leads)
}

// Leads is the former name of [Leader.IsLeader].
//
// Deprecated: use Leader.IsLeader.
func (l *Leader) Leads() bool { return l.IsLeader() }

// Standing is the former name of [Tenant.QuotaStatus].
//
// Deprecated: use Tenant.QuotaStatus.
func (t *Tenant) Standing() QuotaStatus { return t.QuotaStatus() }

// Figures is the former name of [Meter.Stats].
//
// Deprecated: use Meter.Stats.
func (m *Meter) Figures() Stats { return m.Stats() }

// Look is the former name of [Tenant.AdmitUsageQuery].
//
// Deprecated: use Tenant.AdmitUsageQuery.
func (t *Tenant) Look(ctx context.Context) error { return t.AdmitUsageQuery(ctx) }

// Rate is the former name of [Tenant.Admit].
//
// Deprecated: use Tenant.Admit.
func (t *Tenant) Rate(ctx context.Context) error { return t.Admit(ctx) }

// AdmitPaced is [Tenant.AdmitInTurn], after a write if urgent is set.
//
// Deprecated: use Tenant.AdmitInTurn.
func (t *Tenant) AdmitPaced(urgent bool, within func() (context.Context, context.CancelFunc)) error {
	if urgent {
		return t.AdmitInTurn(ledger.TurnAfterWrite, within)
	}
	return t.AdmitInTurn(ledger.TurnAlone, within)
}
