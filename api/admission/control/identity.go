package control

import (
	"strings"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// The gateway's callers have no record in the registry. Their principals have an id from which any node can derive the principal
// again, by its own state and settings:
//
//	gateway:<tenant>:<access key id>
//
// and the tenant's number in place of a record's version. No client can present such an id: only members forward them.

const gatewayPrefix = "gateway:"

// IsGatewayKeyID reports whether a principal's key id is that of a caller of the gateway.
func IsGatewayKeyID(keyID string) bool { return strings.HasPrefix(keyID, gatewayPrefix) }

// GatewayKeyID returns the id of a caller whom the gateway has named. The tenant is zero while it is not known.
func GatewayKeyID(tenant tenancy.ID, accessKeyID string) string {
	return gatewayPrefix + tenant.String() + ":" + accessKeyID
}

// GatewayUser returns the principal of a user whom the gateway has named; the caller has checked the gateway's proof.
// accessKeyID may be "". Only a user or a key that the cluster does not know waits for the hub. Errors are tenancy.ErrInvalidToken
// and ErrNotAsked.
func (p *Plane) GatewayUser(userID, accessKeyID string) (tenancy.Principal, error) {
	request := admission{UserID: userID, AccessKeyID: accessKeyID}
	if !p.accepts(request) {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	known := func() (tenancy.Principal, error) {
		tenant := p.hub.Tenant(userID)
		return p.Principal(p.config.Machine.Registry(), GatewayKeyID(tenant, accessKeyID), tenant.Number())
	}
	principal, err := known()
	if _, stored := p.config.Machine.Registry().HubKey(accessKeyID); err == nil || stored {
		return principal, err
	}
	if err := p.admit(request); err != nil {
		return tenancy.Principal{}, err
	}
	return known()
}

// accepts reports whether this cluster has a gateway, and the ids that it names are well-formed.
func (p *Plane) accepts(request admission) bool {
	if !p.Polls() || !p.config.Published.Gateway || hivehub.CheckPublishedUserID(request.UserID) != nil {
		return false
	}
	return request.AccessKeyID == "" || hivehub.CheckAccessKeyID(request.AccessKeyID) == nil &&
		len(hivehub.ValidatedKeyID(request.AccessKeyID, request.UserID)) <= hivehub.MaxValidatedKeyID
}

// Principal returns what a caller of the gateway is allowed now, without asking anybody. The error is tenancy.ErrInvalidToken.
func (p *Plane) Principal(registry *fsm.Registry, keyID string, version uint64) (tenancy.Principal, error) {
	tenant := tenancy.IDFromNumber(version)
	account, ok := registry.Account(tenant)
	accessKeyID, byGateway := strings.CutPrefix(keyID, GatewayKeyID(tenant, ""))
	if !ok || !byGateway || !p.Polls() || !p.config.Published.Gateway || account.UserID == "" {
		return tenancy.Principal{}, tenancy.ErrInvalidToken
	}
	record := tenancy.KeyRecord{Role: tenancy.RoleTenant, Tenant: tenant, AllowedFunctions: tenancy.EveryPermission()}
	if stored, ok := registry.HubKey(accessKeyID); ok { // its tenant and a revocation here also hold at the gateway
		record = *stored
	} else if accessKeyID != "" {
		key, ok := p.hub.ValidatedKey(hivehub.ValidatedKeyID(accessKeyID, account.UserID))
		if !ok {
			return tenancy.Principal{}, tenancy.ErrInvalidToken
		}
		record.AllowedFunctions = key.Permissions
		record.ExpiresAtMs = key.ExpiresAtMs
		record.Narrowing.HubID = accessKeyID
	}
	record.ID = keyID
	record.AuthVersion = version
	principal, err := tenancy.PrincipalOf(&record, account, time.Now().UnixMilli())
	return principal.Within(p.KeyLimit(accessKeyID)), err
}

// KeyLimit returns the most that hivehub.allow leaves to a key of the hub.
func (p *Plane) KeyLimit(accessKeyID string) tenancy.PermissionSet {
	return p.config.Published.Allowed.of(accessKeyID)
}
