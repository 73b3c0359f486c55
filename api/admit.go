package api

import (
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
)

// What frontends call: they identify the caller here, and pass each request through the pipeline.

// Authenticate turns a credential into a principal, or refuses it. Errors are *apierror.Error.
func (s *Service) Authenticate(credential string) (tenancy.Principal, error) {
	return s.gate.AuthenticateText(credential)
}

// AuthenticateGateway is Authenticate for a user whom HiveHub's gateway has named. The caller must have checked that the
// request comes from the gateway.
func (s *Service) AuthenticateGateway(userID, accessKeyID string) (tenancy.Principal, error) {
	return s.gate.AuthenticateGateway(userID, accessKeyID)
}

// Reauthenticate is Authenticate for the further requests of a connection with a key of Nexus.
func (s *Service) Reauthenticate(credential tenancy.Credential) (tenancy.Principal, error) {
	return s.gate.Authenticate(credential)
}

// Observer admits an operator who wants to look at a node whose keys are stale. The principal must be used for that
// permission only.
func (s *Service) Observer(credential string, f tenancy.Permission) (tenancy.Principal, bool) {
	return s.gate.Observer(credential, f)
}

// Allow checks that the principal may use a permission. Errors are *apierror.Error.
func (s *Service) Allow(p tenancy.Principal, f tenancy.Permission) error { return s.gate.Allow(p, f) }

// Pipeline returns what admits, counts, times and audits requests. It is for the frontends of this module.
func (s *Service) Pipeline() *lifecycle.Pipeline { return s.pipeline }
