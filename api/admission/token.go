package admission

import (
	"errors"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// authenticateToken is Authenticate for an OAuth access token.
func (g *Gate) authenticateToken(token string) (tenancy.Principal, error) {
	grant, err := g.config.Tokens.Verify(token)
	if err != nil {
		return tenancy.Principal{}, refuseToken(err)
	}
	if g.Stale() {
		return tenancy.Principal{}, tenancy.ErrAuthStale
	}
	registry := g.config.Machine.Registry()
	tenant, known := g.tenantNamed(registry, grant.Tenant)
	if !known {
		registry = g.catchUp()
		if tenant, known = g.tenantNamed(registry, grant.Tenant); !known {
			return tenancy.Principal{}, refuseToken(errors.New("its claim " + g.config.Tokens.Settings().TenantClaim + " names no tenant"))
		}
	}
	keyID, version := grant.KeyID(tenant)
	principal, err := oauth.Principal(registry, keyID, version, g.config.Node.NowMs())
	if err != nil {
		return tenancy.Principal{}, err
	}
	if principal.Restricted() { // a node of the previous release would take its forwarded requests for unrestricted ones
		if err := g.config.Machine.Features().CheckRoles(); err != nil {
			return tenancy.Principal{}, err
		}
	}
	return principal, g.checkTenant(registry, principal)
}

// refuseToken gives the reason, unlike for a key: a token cannot be guessed piece by piece, and its holder can read it.
func refuseToken(err error) error {
	code := apierror.InvalidToken
	switch {
	case errors.Is(err, oauth.ErrIssuerDown):
		return apierror.New(apierror.NotReady, "%s", apierror.Sentence(err.Error()))
	case errors.Is(err, oauth.ErrNoPermission):
		code = apierror.FunctionNotAllowed
	}
	return apierror.New(code, "The access token is refused: %s", err).Because(err)
}

// tenantNamed finds the tenant for the value of a token's claim.
func (g *Gate) tenantNamed(registry *fsm.Registry, claim string) (id tenancy.ID, known bool) {
	switch g.config.Tokens.Settings().TenantBy {
	case oauth.ByName:
		if account, ok := registry.AccountNamed(claim); ok {
			id = account.ID
		}
	case oauth.ByUser:
		id = g.config.Machine.Hub().Tenant(claim)
	default:
		id, _ = tenancy.ParseID(claim) // zero if it is none
	}
	_, known = registry.Account(id)
	return id, known
}
