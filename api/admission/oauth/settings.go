package oauth

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// The ways in which a claim can name a tenant.
const (
	ByID   = "id"
	ByName = "name"
	ByUser = "user" // HiveHub's id of the user
)

// scopeClaim is the claim of OAuth's scopes (RFC 9068).
const scopeClaim = "scope"

// Settings are those of the table oauth in a node's configuration. OAuth is off without an Issuer.
type Settings struct {
	// Issuer must equal a token's iss. KeysURL, if set, is used in place of the jwks_uri of the issuer's metadata.
	Issuer, KeysURL string
	// Resource is the URL under which clients reach /mcp, and the default of Audience.
	Resource, Audience string
	// MetadataURL is where clients find the document of Metadata.
	MetadataURL string
	// Scopes are what clients are told to ask the issuer for.
	Scopes []string
	// TenantClaim names the tenant, in the way that TenantBy says.
	TenantClaim, TenantBy string
	// PermissionsClaim may name several claims, separated by commas.
	PermissionsClaim string
	// DatabasesClaim and MemoryScopeClaim, if set, bind every token.
	DatabasesClaim, MemoryScopeClaim string
	// DataRoleClaim, if set, gives every token a data role, or says that it has none. AttributeClaims names the claims that become
	// its attributes, separated by commas.
	DataRoleClaim, AttributeClaims string
	// AcceptAtHash accepts tokens with the claim at_hash, which otherwise marks an ID token. Dex's access tokens have it.
	AcceptAtHash bool
}

// WithDefaults returns the effective settings.
func (s Settings) WithDefaults() Settings {
	s.Audience = cmp.Or(s.Audience, s.Resource)
	s.TenantBy = cmp.Or(s.TenantBy, ByID)
	s.PermissionsClaim = cmp.Or(s.PermissionsClaim, scopeClaim)
	if s.Scopes == nil && s.PermissionsClaim == scopeClaim {
		s.Scopes = []string{bundleRead, bundleWrite, bundleMemory}
	}
	return s
}

// Check returns an error that names the first setting which is missing or invalid.
func (s Settings) Check() error {
	for _, required := range [][2]string{{"issuer", s.Issuer}, {"resource", s.Resource}, {"metadata_url", s.MetadataURL}, {"tenant_claim", s.TenantClaim}} {
		if required[1] == "" {
			return fmt.Errorf("oauth.%s is required with the other settings of oauth", required[0])
		}
	}
	for _, address := range [][2]string{{"issuer", s.Issuer}, {"resource", s.Resource}, {"metadata_url", s.MetadataURL}} {
		if err := checkURL(address[1]); err != nil {
			return fmt.Errorf("oauth.%s: %w", address[0], err)
		}
		if strings.ContainsAny(address[1], "?#") || !quotable(address[1]) {
			return fmt.Errorf("oauth.%s: %q must be in ASCII, without a query, a fragment, spaces or quotes", address[0], address[1])
		}
	}
	if err := checkURL(s.KeysURL); err != nil && s.KeysURL != "" {
		return fmt.Errorf("oauth.jwks_url: %w", err)
	}
	for _, scope := range s.Scopes {
		if scope == "" || !quotable(scope) {
			return fmt.Errorf("oauth.scopes: %q is not a scope of OAuth", scope)
		}
	}
	if names := s.attributeNames(); len(names) > 0 && s.DataRoleClaim == "" {
		return errors.New("oauth.attribute_claims requires oauth.data_role_claim: a token without a role sees all data")
	} else if len(names) > tenancy.MaxAttributes {
		return fmt.Errorf("oauth.attribute_claims: %d claims, at most %d are allowed", len(names), tenancy.MaxAttributes)
	}
	if s.DataRoleClaim != "" && s.MemoryScopeClaim != "" {
		return errors.New("oauth.data_role_claim cannot be combined with oauth.memory_scope_claim: a token with a data role lacks the memory's tools")
	}
	if by := s.WithDefaults().TenantBy; by != ByID && by != ByName && by != ByUser {
		return fmt.Errorf("oauth.tenant_by: unknown value %q: use %s, %s or %s", by, ByID, ByName, ByUser)
	}
	return nil
}

// checkURL refuses an address at which keys or tokens could be replaced or read on their way.
func checkURL(text string) error {
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Hostname() == "" || u.User != nil:
		return errors.New("want a URL with a host, and without a user or a password")
	case u.Scheme == "https", u.Scheme == "http" && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()):
		return nil
	}
	return fmt.Errorf("%q must begin with https://, unless its host is a loopback address", text)
}

// quotable reports whether text has only the characters of a scope, which need no escape in a header (RFC 6750, section 3).
func quotable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' || r == '"' || r == '\\' })
}
