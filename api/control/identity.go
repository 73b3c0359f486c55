package control

import (
	"strings"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// The gateway's callers and the hub's keys have no record in the registry. Their principals have an id from which any node
// can derive the principal again, by its own state and settings:
//
//	gateway:<tenant>:<access key id>
//	hub:<the beginning of the key's hash>
//
// and the tenant's number in place of a record's version. No client can present such an id: only members forward them.

const gatewayPrefix = "gateway:"

// IsHubIdentity reports whether a principal's key id is one of these.
func IsHubIdentity(keyID string) bool { return strings.IndexByte(keyID, ':') >= 0 }

// GatewayKeyID returns the id of a caller whom the gateway has named. The tenant is zero while it is not known.
func GatewayKeyID(tenant tenancy.ID, accessKeyID string) string {
	return gatewayPrefix + tenant.String() + ":" + accessKeyID
}

// GatewayUser returns the principal of a user whom the gateway has named; the caller has checked the gateway's proof.
// accessKeyID may be "". Only a user without a tenant waits for the hub. Errors are tenancy.ErrInvalidToken, ErrNotAsked and
// *fsm.LevelError.
func (p *Plane) GatewayUser(userID, accessKeyID string) (tenancy.Principal, error) {
	if !p.Polls() || !p.config.Published.Gateway || hivehub.CheckUserID(userID) != nil || accessKeyID != "" && hivehub.CheckAccessKeyID(accessKeyID) != nil {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	known := func() (tenancy.Principal, error) {
		tenant := p.hub.Tenant(userID)
		return p.Principal(p.config.Machine.Registry(), GatewayKeyID(tenant, accessKeyID), tenant.Number())
	}
	if principal, err := known(); err == nil {
		return principal, nil
	}
	if err := p.admit(p.waitingKnown, admission{UserID: userID}); err != nil {
		return tenancy.Principal{}, err
	}
	return known()
}

// AccessKey returns the principal of a key that the hub issued. Only a key that is new, or was not used during its lifetime,
// waits for the hub. Errors are those of GatewayUser.
func (p *Plane) AccessKey(key hivehub.AccessKey) (tenancy.Principal, error) {
	if !p.ValidatesKeys() {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	record, principal, err := p.validatedKey(key)
	if err == nil {
		if p.poller.RenewalDue(record, time.Now()) {
			p.due.addKey(key)
		}
		return principal, nil
	}
	waiting := p.waitingUnknown
	if record != nil {
		waiting = p.waitingKnown
	}
	if err := p.admit(waiting, admission{Key: key.Text.Reveal()}); err != nil {
		return tenancy.Principal{}, err
	}
	_, principal, err = p.validatedKey(key)
	return principal, err
}

// validatedKey returns a key's record, nil if there is none, and its principal if it works now.
func (p *Plane) validatedKey(key hivehub.AccessKey) (*hivehub.ValidatedKey, tenancy.Principal, error) {
	record, ok := p.hub.ValidatedKey(key.ID)
	if !ok || !record.Hash.Equal(key.Hash) {
		return nil, tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	principal, err := p.Principal(p.config.Machine.Registry(), key.ID, p.hub.Tenant(record.UserID).Number())
	return record, principal, err
}

// Principal returns what a hub identity is allowed now, without asking anybody. The error is tenancy.ErrInvalidToken, or ErrNotAsked
// for a key whose last validation is too old: it does not work, but nobody has said that it is invalid.
func (p *Plane) Principal(registry *fsm.Registry, keyID string, version uint64) (tenancy.Principal, error) {
	tenant := tenancy.IDFromNumber(version)
	account, ok := registry.Account(tenant)
	if !ok || !p.Polls() || account.UserID == "" {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	record := tenancy.KeyRecord{ID: keyID, Role: tenancy.RoleTenant, Tenant: tenant, AuthVersion: version, AllowedFunctions: tenancy.EveryFunction()}
	nowMs := time.Now().UnixMilli()
	accessKeyID, byGateway := strings.CutPrefix(keyID, GatewayKeyID(tenant, ""))
	if !byGateway || !p.config.Published.Gateway {
		key, ok := p.hub.ValidatedKey(keyID)
		if !ok || !p.ValidatesKeys() || key.UserID != account.UserID {
			return tenancy.Principal{}, tenancy.ErrInvalidToken
		}
		accessKeyID, record.AllowedFunctions = key.HubID, key.Functions
		record.ExpiresAtMs = key.EndsAtMs(p.poller.KeyLifetime)
		if expired := key.ExpiresAtMs != 0 && nowMs >= key.ExpiresAtMs; nowMs >= record.ExpiresAtMs && !expired {
			return tenancy.Principal{}, ErrNotAsked
		}
	}
	principal, err := tenancy.PrincipalOf(&record, account, nowMs)
	return principal.Within(p.config.Published.Allowed.of(accessKeyID)), err
}
