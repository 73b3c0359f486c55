package oauth

import (
	"context"
	"fmt"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// Explanation says how a token is understood. Of a refused one it has what could be read, unverified.
type Explanation struct {
	Valid       bool           `json:"valid"`
	Reason      string         `json:"reason,omitempty"`
	Tenant      string         `json:"tenant,omitempty"`
	TenantBy    string         `json:"tenant_by"`
	ExpiresAt   time.Time      `json:"expires_at,omitzero"`
	Words       []string       `json:"words,omitempty"`
	Ignored     []string       `json:"ignored_words,omitempty"`
	Permissions []string       `json:"permissions,omitempty"`
	Databases   []string       `json:"databases,omitempty"`
	MemoryScope string         `json:"memory_scope,omitempty"`
	DataRole    string         `json:"data_role,omitempty"`
	Attributes  map[string]any `json:"attributes,omitempty"`
	Claims      map[string]any `json:"claims,omitempty"`
}

// Explain checks a token as a node does, with keys that it fetches from the issuer. It cannot tell whether the tenant exists.
func (s Settings) Explain(ctx context.Context, token string) Explanation {
	s = s.WithDefaults()
	e := Explanation{TenantBy: s.TenantBy}
	err := s.explain(ctx, token, &e)
	e.Valid = err == nil
	if !e.Valid {
		e.Reason = err.Error()
	}
	return e
}

func (s Settings) explain(ctx context.Context, token string, e *Explanation) error {
	if len(token) > MaxTokenBytes {
		return errTooLong
	}
	signed, err := parse(token)
	if err != nil {
		return err
	}
	payload := signed.UnsafePayloadWithoutVerification()
	if e.Claims, err = decodeClaims(payload); err != nil {
		return err
	}
	e.Tenant, _ = claims(e.Claims).tenant(s.TenantClaim) // grantOf reports the error
	e.Words, e.Ignored = s.permissionWords(e.Claims, e.Tenant)
	registered, err := s.checkRegistered(payload, time.Now())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	set, err := s.fetchKeySet(ctx, newClient())
	if err != nil {
		return fmt.Errorf("its signature cannot be checked: %w", err)
	}
	if err := set.check(signed); err != nil {
		return err
	}
	grant, err := s.grantOf(payload, registered)
	if err != nil {
		return err
	}
	id, version := grant.KeyID(tenancy.IDFromNumber(1))
	p, err := Principal(anyTenant{}, id, version, 0)
	e.ExpiresAt = time.UnixMilli(grant.ExpiresAtMs).UTC()
	e.Databases = p.Binding().Databases()
	e.MemoryScope = p.Binding().Scope()
	e.DataRole, e.Attributes = p.Binding().Restriction().Role(), p.Binding().Restriction().Attributes()
	for _, f := range tenancy.Permissions() {
		if f.Grantable() && p.Allows(f) {
			e.Permissions = append(e.Permissions, f.Name())
		}
	}
	return err
}

// anyTenant is a directory in which every tenant is active. Principal calls no other method.
type anyTenant struct{ tenancy.Directory }

func (anyTenant) Account(id tenancy.ID) (*tenancy.Account, bool) {
	return &tenancy.Account{ID: id, Status: tenancy.StatusActive}, true
}
