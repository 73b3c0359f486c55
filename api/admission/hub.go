package admission

import (
	"cmp"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// AuthenticateText is Authenticate for a credential as a client sent it, which may also be an OAuth access token.
func (g *Gate) AuthenticateText(text string) (tenancy.Principal, error) {
	if g.config.Tokens != nil && oauth.IsToken(text) {
		principal, err := g.authenticateToken(text)
		if err != nil {
			return tenancy.Principal{}, g.Explain(err)
		}
		return principal, nil
	}
	return g.Authenticate(tenancy.ParseCredential(text))
}

// AuthenticateGateway is Authenticate for a user whom HiveHub's gateway has named. The caller has checked the gateway's proof.
func (g *Gate) AuthenticateGateway(userID, accessKeyID string) (principal tenancy.Principal, err error) {
	switch {
	case g.config.Control == nil:
		err = tenancy.ErrInvalidToken
	case g.Stale():
		err = tenancy.ErrAuthStale
	default:
		principal, err = g.config.Control.GatewayUser(userID, accessKeyID)
	}
	if err == nil {
		err = g.checkTenant(g.config.Machine.Registry(), principal)
	}
	if err != nil {
		return tenancy.Principal{}, g.Explain(err)
	}
	return principal, nil
}

// checkTenant ends an authentication. The control plane hears of suspended tenants too, since the hub may have resumed them.
func (g *Gate) checkTenant(registry *fsm.Registry, principal tenancy.Principal) error {
	if plane := g.config.Control; plane != nil && plane.Polls() {
		if account, ok := registry.Account(principal.Tenant()); ok {
			plane.Used(account)
		}
	}
	return cmp.Or(registry.CheckServed(principal.Tenant()), g.rules.CheckTenant(registry, principal))
}

// principalOf returns what a caller who was authenticated earlier, here or by another member, is allowed now.
func (g *Gate) principalOf(registry *fsm.Registry, keyID string, authVersion uint64) (tenancy.Principal, error) {
	if oauth.IsKeyID(keyID) {
		return oauth.Principal(registry, keyID, authVersion, g.config.Node.NowMs())
	}
	if g.config.Control != nil && control.IsGatewayKeyID(keyID) {
		return g.config.Control.Principal(registry, keyID, authVersion)
	}
	return g.rules.Reauthorize(registry, keyID, authVersion, g.config.Node.NowMs())
}

// knows reports whether this node can judge a forwarded caller without catching up.
func (g *Gate) knows(keyID string, authVersion uint64) bool {
	registry := g.config.Machine.Registry()
	if oauth.IsKeyID(keyID) || control.IsGatewayKeyID(keyID) {
		_, err := g.principalOf(registry, keyID, authVersion)
		return err == nil
	}
	return g.rules.Knows(registry, keyID, authVersion)
}
