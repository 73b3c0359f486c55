package api

import (
	"context"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/tenancy"
)

// The part of admission that doors call. Its other checks are for the packages that run requests.

// Authenticate turns a credential into a principal, or refuses it. Errors are *refusal.Error.
func (s *Service) Authenticate(credential string) (tenancy.Principal, error) {
	return s.Reauthenticate(tenancy.ParseCredential(credential))
}

// Reauthenticate is Authenticate for the further requests of a connection.
func (s *Service) Reauthenticate(credential tenancy.Credential) (tenancy.Principal, error) {
	return s.gate.Authenticate(credential)
}

// Observer admits an operator who wants to look at a node whose keys are stale. The principal must be used for that
// function only.
func (s *Service) Observer(credential string, f tenancy.Function) (tenancy.Principal, bool) {
	return s.gate.Observer(credential, f)
}

// Allow checks that the principal may use a function. Errors are *refusal.Error.
func (s *Service) Allow(p tenancy.Principal, f tenancy.Function) error { return s.gate.Allow(p, f) }

// Admit passes a request that has arrived whole through the checks after authentication: its function, the audit log, a
// drain and the rate. leave must be called when it has ended. Errors are *refusal.Error.
func (s *Service) Admit(ctx context.Context, p tenancy.Principal, f tenancy.Function) (leave func(), err error) {
	if leave, err = s.AdmitRated(p, f); err != nil {
		return nil, err
	}
	if _, err := s.Rate(ctx, p); err != nil {
		leave()
		return nil, err
	}
	return leave, nil
}

// AdmitRated is Admit for a request that has passed Rate already.
func (s *Service) AdmitRated(p tenancy.Principal, f tenancy.Function) (leave func(), err error) {
	switch {
	case f != tenancy.FunctionByPlan:
		err = s.Allow(p, f)
	case p.Tenant().IsZero(): // an operator has no tenant, and so no queries
		err = s.Allow(p, tenancy.FunctionCypherRead)
	}
	if err != nil {
		return nil, err
	}
	if err := s.Audited(f); err != nil {
		return nil, err
	}
	return s.Enter(f)
}

// Rate admits one request under its tenant's rate, and returns where the tenant stands. Errors are *refusal.Error.
func (s *Service) Rate(ctx context.Context, p tenancy.Principal) (meter.Standing, error) {
	return s.gate.Rate(ctx, p)
}

// Look is Rate for a request for the tenant's own figures, which a few requests may see even when the rate is used up.
func (s *Service) Look(ctx context.Context, p tenancy.Principal) (meter.Standing, error) {
	return s.gate.Look(ctx, p)
}

// Count records the traffic of a request, whatever its outcome.
func (s *Service) Count(p tenancy.Principal, traffic admission.Traffic) { s.gate.Count(p, traffic) }
