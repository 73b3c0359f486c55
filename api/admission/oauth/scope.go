package oauth

import (
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// zitadelOwner begins the names of Zitadel's claims about the user's own organization.
const zitadelOwner = "urn:zitadel:iam:user:resourceowner:"

// permissionWords returns the words of the permissions' claims that grant something, without prefixes, and the others. Both are sorted.
func (s Settings) permissionWords(c claims, tenant string) (known, ignored []string) {
	organization := tenant
	if id, err := c.one(zitadelOwner + "id"); err == nil && strings.HasPrefix(s.TenantClaim, zitadelOwner) {
		organization = id
	}
	var words []string
	for name := range strings.SplitSeq(s.PermissionsClaim, ",") {
		name = strings.TrimSpace(name)
		words = append(words, c.words(name)...)
		for role, where := range c.members(name) {
			if heldIn(where, organization) {
				words = append(words, role)
			} else {
				ignored = append(ignored, role+" (not held in the organization "+organization+")")
			}
		}
	}
	for _, text := range words {
		if prefix, word := splitScope(text); permissionsByWord[word] != nil && s.ownsPrefix(prefix) {
			known = append(known, word)
		} else {
			ignored = append(ignored, text)
		}
	}
	slices.Sort(known)
	slices.Sort(ignored)
	return slices.Compact(known), ignored
}

// heldIn reports whether a role of Zitadel, whose value maps ids of organizations to their domains, applies in an organization.
// A user who writes in one must not thereby write in another.
func heldIn(where any, organization string) bool {
	domains, _ := where.(map[string]any)
	for id, domain := range domains {
		if id == organization || domain == organization {
			return true
		}
	}
	return false
}

// splitScope splits after the last slash. Cognito and Entra ID put the resource server's name before a scope.
func splitScope(scope string) (prefix, word string) {
	at := strings.LastIndexByte(scope, '/') + 1
	return scope[:at], scope[at:]
}

// ownsPrefix reports whether scopes with a prefix are meant for this cluster, and not for another resource server.
func (s Settings) ownsPrefix(prefix string) bool {
	return prefix == "" || prefix == s.Audience+"/" || slices.ContainsFunc(s.Scopes, func(scope string) bool {
		own, word := splitScope(scope)
		return own == prefix && permissionsByWord[word] != nil
	})
}

// granting returns a test for the words that grant a permission.
func granting(permission string) func(word string) bool {
	return func(word string) bool { return slices.Contains(permissionsByWord[word], permission) }
}

// LacksScope reports whether p stands for a token none of whose words grants f, while another word would.
func LacksScope(p tenancy.Principal, f tenancy.Permission) bool {
	if !IsKeyID(p.KeyID()) || f.IsZero() || permissionsByWord[f.Name()] == nil || p.Restricted() && !p.Binding().Permits(f) {
		return false
	}
	_, query, _ := strings.Cut(p.KeyID(), "?")
	rights, err := url.ParseQuery(query)
	return err == nil && !slices.ContainsFunc(rights["allow"], granting(f.Name()))
}

// ScopesFor returns the scopes to ask for after a permission was missing: the usual ones, and one that grants it.
// There are none if the settings have none.
func ScopesFor(s Settings, permission string) []string {
	scopes := s.WithDefaults().Scopes
	prefix := ""
	allows := granting(permission)
	for _, scope := range scopes {
		if own, word := splitScope(scope); allows(word) {
			return scopes
		} else if permissionsByWord[word] != nil {
			prefix = own
		}
	}
	candidates := []string{bundleRead, bundleMemory, bundleWrite, permission}
	if at := slices.IndexFunc(candidates, allows); at >= 0 && len(scopes) > 0 {
		return append(slices.Clip(scopes), prefix+candidates[at])
	}
	return scopes
}
