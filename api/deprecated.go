package api

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/internal/lifecycle"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// Admit passes a request that has been read completely through the checks after authentication: its permission, the audit log, a
// drain and the rate. leave must be called when it has ended. Errors are *refusal.Error.
//
// Deprecated: Packages rest, bolt and rpc admit their requests themselves.
func (s *Service) Admit(ctx context.Context, p tenancy.Principal, f tenancy.Function) (leave func(), err error) {
	request := s.pipeline.Begin(lifecycle.HTTP, "")
	request.Principal, request.Permission = p, f
	return request.Admit(ctx)
}

// Rate admits one request under its tenant's rate, and returns the tenant's limits and usage. Errors are *refusal.Error.
//
// Deprecated: Packages rest, bolt and rpc admit their requests themselves.
func (s *Service) Rate(ctx context.Context, p tenancy.Principal) (meter.QuotaStatus, error) {
	return s.gate.Rate(ctx, p)
}

// Look is Rate for a request for the tenant's own usage. A few of those pass even when the rate is used up.
//
// Deprecated: Package rest admits its requests itself.
func (s *Service) Look(ctx context.Context, p tenancy.Principal) (meter.QuotaStatus, error) {
	return s.gate.RateUsageQuery(ctx, p)
}

// Count records the traffic of a request, whatever its outcome.
//
// Deprecated: Packages rest, bolt and rpc count their traffic themselves.
func (s *Service) Count(p tenancy.Principal, traffic admission.Traffic) {
	s.pipeline.CountTraffic(p, traffic)
}

// Denial returns the record of a refused credential.
//
// Deprecated: Packages rest, bolt and rpc audit their requests themselves.
func Denial(credential string) audit.Record {
	return audit.Record{Function: lifecycle.Authenticate, KeyID: lifecycle.KeyIDOf(credential), Rows: -1}
}

// OutcomeOf returns the outcome and the code of a request that ended with err.
//
// Deprecated: Packages rest, bolt and rpc audit their requests themselves.
func OutcomeOf(err *refusal.Error) (audit.Outcome, string) { return lifecycle.OutcomeOf(err) }

// Told is the former name of ToolReport.
//
// Deprecated: Use ToolReport.
type Told = ToolReport

// LetGo is the former name of AbandonWritesWithoutLeader.
//
// Deprecated: Use AbandonWritesWithoutLeader.
func (s *Service) LetGo(ctx context.Context) { s.AbandonWritesWithoutLeader(ctx) }
