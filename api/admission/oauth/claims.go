package oauth

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	exactjson "github.com/go-jose/go-jose/v4/json"
	"github.com/go-jose/go-jose/v4/jwt"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// earlyLeeway is how long before its nbf a token is accepted, since the issuer's clock may be ahead.
	earlyLeeway = time.Minute
	// maxSubjectBytes is OpenID Connect's limit of sub.
	maxSubjectBytes = 255
	// latestExpiry keeps a time in milliseconds from overflowing: the year 9999, in seconds.
	latestExpiry = 253_402_300_799
)

var (
	// ErrExpired means that a new token would help.
	ErrExpired = errors.New("it has expired")
	// ErrNoPermission means that a token is valid, but allows nothing.
	ErrNoPermission = errors.New("it grants no permission")
)

// checkRegistered checks for whom and for when a payload was issued, and returns its registered claims.
func (s Settings) checkRegistered(payload []byte, now time.Time) (c jwt.Claims, err error) {
	ours := func(audience string) bool { // clients ask for the MCP URL with its query
		return audience == s.Audience || strings.HasPrefix(audience, s.Audience+"?")
	}
	switch {
	case exactjson.Unmarshal(payload, &c) != nil: // encoding/json would take a claim "AUD" for aud
		err = errors.New("its claims are malformed")
	case c.Issuer != s.Issuer:
		err = fmt.Errorf("its issuer is not %s", s.Issuer)
	case !slices.ContainsFunc(c.Audience, ours):
		err = fmt.Errorf("its audience does not include %s", s.Audience)
	case c.Expiry == nil:
		err = errors.New("it lacks the claim exp")
	case int64(*c.Expiry) <= now.Unix():
		err = ErrExpired
	case c.NotBefore != nil && int64(*c.NotBefore) > now.Add(earlyLeeway).Unix():
		err = errors.New("it is not valid yet")
	case c.Subject == "" || len(c.Subject) > maxSubjectBytes:
		err = fmt.Errorf("it needs the claim sub, of at most %d bytes", maxSubjectBytes)
	}
	return c, err
}

// grantOf reads what a payload with a verified signature allows.
func (s Settings) grantOf(payload []byte, registered jwt.Claims) (Grant, error) {
	c, err := decodeClaims(payload)
	if err != nil {
		return Grant{}, err
	}
	if c.ofIDToken() {
		return Grant{}, errors.New("it is an ID token: send the access token")
	}
	if c["at_hash"] != nil && !s.AcceptAtHash {
		return Grant{}, errors.New("it has the claim at_hash, like an ID token: send the access token. If the issuer's access tokens have it too, as Dex's do, the operator can set oauth.accept_at_hash")
	}
	if _, bound := c["cnf"]; bound {
		return Grant{}, errors.New("it is bound to a client's key or certificate (DPoP, mutual TLS), which is not supported")
	}
	tenant, err := c.tenant(s.TenantClaim)
	if err != nil {
		return Grant{}, err
	}
	binding, err := s.bindingOf(c)
	if err != nil {
		return Grant{}, err
	}
	words, _ := s.permissionWords(c, tenant)
	if len(words) == 0 {
		return Grant{}, fmt.Errorf("%w: its claim %s has none of %s, %s, %s and the permissions of tenants", ErrNoPermission, s.PermissionsClaim, bundleRead, bundleWrite, bundleMemory)
	}
	return Grant{Tenant: tenant, ExpiresAtMs: min(int64(*registered.Expiry), latestExpiry) * 1000, holder: holderOf(registered.Subject, words, binding)}, nil
}

// bindingOf refuses a token without a claim that the settings name: it would otherwise reach everything.
func (s Settings) bindingOf(c claims) (binding tenancy.Binding, err error) {
	var databases []string
	var scope string
	if s.DatabasesClaim != "" {
		databases = c.words(s.DatabasesClaim)
		if len(databases) == 0 {
			return binding, fmt.Errorf("it needs the claim %s, with names of databases", s.DatabasesClaim)
		}
	}
	if s.MemoryScopeClaim != "" {
		if scope, err = c.one(s.MemoryScopeClaim); err != nil {
			return binding, err
		}
	}
	if binding, err = tenancy.NewBinding(databases, scope); err != nil {
		return binding, fmt.Errorf("its databases or its memory scope are invalid: %w", err)
	}
	restriction, err := s.restrictionOf(c)
	if err != nil {
		return binding, err
	}
	return binding.Restrict(restriction, tenancy.DefaultDatabase)
}

type claims map[string]any

func decodeClaims(payload []byte) (c claims, err error) {
	decoder := json.NewDecoder(bytes.NewReader(payload))
	decoder.UseNumber()
	if decoder.Decode(&c) != nil {
		return nil, errors.New("its claims are malformed")
	}
	return c, nil
}

// ofIDToken reports whether the claims are an ID token's, whose audience may include the API's. OpenID Connect defines c_hash only for
// those. Zitadel gives only them auth_time, while other providers put it into access tokens too.
func (c claims) ofIDToken() bool {
	if c["c_hash"] != nil {
		return true
	}
	for name := range c {
		if strings.HasPrefix(name, "urn:zitadel:") {
			return c["auth_time"] != nil
		}
	}
	return false
}

// members returns those of a claim that is an object or a list of objects; nil for any other.
func (c claims) members(name string) map[string]any {
	all := map[string]any{}
	for _, item := range c.items(name) {
		object, ok := item.(map[string]any)
		if !ok {
			return nil
		}
		maps.Copy(all, object)
	}
	return all
}

// items returns a claim as a list.
func (c claims) items(name string) []any {
	value := c.find(name)
	if items, isList := value.([]any); isList {
		return items
	}
	return []any{value}
}

// tenant is one, but also takes an object with a single organization by its name, as Keycloak writes it.
func (c claims) tenant(name string) (string, error) {
	if organizations := c.members(name); len(organizations) == 1 {
		for alias, attributes := range organizations {
			if _, ok := attributes.(map[string]any); ok && alias != "" {
				return alias, nil
			}
		}
	}
	return c.one(name)
}

// find returns the claim with exactly this name, such as https://example.com/tenant, or else at a path such as realm_access.roles.
func (c claims) find(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	for at, r := range name {
		if inner, ok := c[name[:at]].(map[string]any); ok && r == '.' {
			return claims(inner).find(name[at+1:])
		}
	}
	return nil
}

// texts returns a claim that is a string, a number or a list of those; nil for any other.
func (c claims) texts(name string) (texts []string) {
	for _, item := range c.items(name) {
		switch item := item.(type) {
		case string:
			texts = append(texts, item)
		case json.Number:
			texts = append(texts, item.String())
		default:
			return nil
		}
	}
	return texts
}

func (c claims) one(name string) (string, error) {
	if texts := c.texts(name); len(texts) == 1 && texts[0] != "" {
		return texts[0], nil
	}
	return "", fmt.Errorf("it needs the claim %s, with exactly one value", name)
}

// words returns the items of a list, or the words of a string. An item is not split: a role "not nexus.write" grants nothing.
func (c claims) words(name string) []string {
	if text, ok := c.find(name).(string); ok {
		return strings.Fields(text)
	}
	return c.texts(name)
}
