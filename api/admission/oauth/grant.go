package oauth

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// Words of a token that stand for several permissions.
const (
	bundleRead   = "nexus.read"
	bundleWrite  = "nexus.write"
	bundleMemory = "nexus.memory"
)

// grants reports whether a word of a token's permissions claim grants f.
func grants(word string, f tenancy.Permission) bool {
	switch {
	case !f.Grantable() || f.Administrative() || f == tenancy.PermissionKeyDerive:
		return false
	case word == bundleMemory:
		return f.Memory()
	case word == bundleRead: // mcp.execute_cypher writes if its query does
		return !f.Writes() && f != tenancy.PermissionMCPExecuteCypher && f != tenancy.PermissionAuditRead
	case word == bundleWrite:
		return f != tenancy.PermissionDatabaseWrite && f != tenancy.PermissionAuditRead
	}
	return word == f.Name()
}

// permissionsByWord has the names of the permissions for each word that grants any.
var permissionsByWord = func() map[string][]string {
	table := map[string][]string{}
	for _, f := range tenancy.Permissions() {
		for _, word := range []string{bundleRead, bundleWrite, bundleMemory, f.Name()} {
			if grants(word, f) {
				table[word] = append(table[word], f.Name())
			}
		}
	}
	return table
}()

// Grant is what a verified token allows. It is immutable.
type Grant struct {
	// Tenant is the value of the tenant's claim.
	Tenant      string
	ExpiresAtMs int64
	// holder is the end of the key id: the subject and the rights.
	holder string
}

// Tokens have no record in the registry. Like HiveHub's callers, they get a key id from which any node derives the principal
// again, with the time of expiry in place of a record's version:
//
//	oauth:<tenant>:<subject>?allow=<word>&database=<name>&scope=<scope>&role=<data role>&attributes=<their text>
//
// No client can present such an id: only members forward it. A renewed token with the same rights has the same id, and so can
// continue its predecessor's transactions.
const idPrefix = "oauth:"

func holderOf(subject string, words []string, binding tenancy.Binding) string {
	rights := url.Values{"allow": words, "database": binding.Databases()}
	if scope := binding.Scope(); scope != "" {
		rights.Set("scope", scope)
	}
	if r := binding.Restriction(); !r.IsZero() {
		rights.Set("role", r.Role())
		rights.Set("attributes", r.AttributeText())
	}
	return url.PathEscape(subject) + "?" + rights.Encode()
}

// bindingIn reverses holderOf. It refuses a right of a later release, which might narrow the token.
func bindingIn(rights url.Values) (tenancy.Binding, error) {
	for name := range rights {
		if !slices.Contains([]string{"allow", "database", "scope", "role", "attributes"}, name) {
			return tenancy.Binding{}, tenancy.ErrInvalidToken
		}
	}
	binding, badBinding := tenancy.NewBinding(rights["database"], rights.Get("scope"))
	restriction, badRestriction := tenancy.ParseRestriction(rights.Get("role"), rights.Get("attributes"))
	binding, err := binding.Restrict(restriction, tenancy.DefaultDatabase)
	return binding, errors.Join(badBinding, badRestriction, err)
}

// KeyID returns the key id and the version that stand for the token in a tenant.
func (g Grant) KeyID(tenant tenancy.ID) (id string, version uint64) {
	return idPrefix + tenant.String() + ":" + g.holder, uint64(g.ExpiresAtMs)
}

// IsKeyID reports whether a principal's key id stands for a token.
func IsKeyID(id string) bool { return strings.HasPrefix(id, idPrefix) }

// ShortKeyID returns a key id as logs and lists show it: that of a token without its rights.
func ShortKeyID(id string) string {
	if IsKeyID(id) {
		id, _, _ = strings.Cut(id, "?")
	}
	return id
}

// Principal returns what the token behind a result of Grant.KeyID is allowed at nowMs. The error is tenancy.ErrInvalidToken.
func Principal(directory tenancy.Directory, id string, version uint64, nowMs int64) (tenancy.Principal, error) {
	tenantText, holder, _ := strings.Cut(strings.TrimPrefix(id, idPrefix), ":")
	_, query, _ := strings.Cut(holder, "?")
	tenant, badTenant := tenancy.ParseID(tenantText)
	rights, badRights := url.ParseQuery(query)
	binding, badBinding := bindingIn(rights)
	var names []string
	for _, word := range rights["allow"] {
		names = append(names, permissionsByWord[word]...)
	}
	permissions, badFunctions := tenancy.OnlyPermissions(names...)
	if badTenant != nil || badRights != nil || badBinding != nil || badFunctions != nil || int64(version) <= 0 {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	account, _ := directory.Account(tenant)
	return tenancy.PrincipalOf(&tenancy.KeyRecord{
		ID: id, Role: tenancy.RoleTenant, Tenant: tenant, AuthVersion: version, ExpiresAtMs: int64(version), AllowedFunctions: permissions,
		Narrowing: tenancy.Narrowing{Binding: binding},
	}, account, nowMs)
}
