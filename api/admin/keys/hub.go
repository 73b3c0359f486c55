package keys

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// A key that HiveHub generates is an ordinary record in the registry, with the hub's id. So it is listed, moved, backed
// up and revoked like any other. The leader's poller keeps its permissions and its end equal to the hub's record.

// hubOrder asks the leader for a key that HiveHub generates.
type hubOrder struct {
	Tenant, Name string
	Permissions  []hivehub.Permission
	ExpiresAtMs  int64
}

func (a *Admin) createAtHub(ctx context.Context, p tenancy.Principal, spec Spec) (Issued, error) {
	if err := a.config.Gate.Allow(p, tenancy.PermissionKeyWrite); err != nil {
		return Issued{}, err
	}
	if !spec.Binding.IsZero() { // the gateway names a key by the hub's id, and a restored cluster may have no record with its binding
		return Issued{}, apierror.New(apierror.BadRequest, "A key of HiveHub cannot be bound to databases, a scope or a data role, since the hub keeps no binding: derive a bound key from it")
	}
	if err := a.checkHub(); err != nil { // here too, since the leader of a cluster below the level may lack the operation
		return Issued{}, a.config.Gate.Explain(err)
	}
	return a.order.Do(ctx, p, hubOrder{spec.Tenant, spec.Name, spec.HubPermissions, spec.ExpiresAtMs})
}

func (a *Admin) checkHub() error {
	if a.config.Control == nil || !a.config.Control.Polls() {
		return apierror.New(apierror.Conflict, "HiveHub generates keys only for a cluster that has hivehub.url and the published contract")
	}
	return a.config.Control.CheckHubKeys()
}

func (a *Admin) createHubKey(ctx context.Context, _ tenancy.Principal, order hubOrder) (Issued, uint64, error) {
	account, err := admission.FindTenant(a.config.Machine, order.Tenant)
	if err != nil {
		return Issued{}, 0, err
	}
	record := tenancy.KeyRecord{
		Name: order.Name, Role: tenancy.RoleTenant, Kind: tenancy.KeyLive, Tenant: account.ID, ExpiresAtMs: order.ExpiresAtMs, AuthVersion: 1,
	}
	return a.generateAtHub(ctx, record, order.Permissions, nil)
}

// rotateHubKey has the hub generate a successor with the permissions and the end that the old key has there now.
func (a *Admin) rotateHubKey(ctx context.Context, record tenancy.KeyRecord, rotation *command.Rotation) (Issued, uint64, error) {
	if err := a.checkHub(); err != nil {
		return Issued{}, 0, err
	}
	if a.config.Control.NamesKey(record.Narrowing.HubID) {
		return Issued{}, 0, apierror.New(apierror.Conflict, "hivehub.allow names this key by the hub's id %s, which a successor would not have: "+
			"create a new key with the permissions that it should have, and revoke this one", record.Narrowing.HubID)
	}
	old, err := a.config.Control.ReadKey(ctx, record.Narrowing.HubID)
	if err != nil {
		return Issued{}, 0, hubRefusal(err)
	}
	if !old.Works(time.Now()) {
		return Issued{}, 0, apierror.New(apierror.Conflict, "Key %s has ended at HiveHub: create a new key instead", rotation.KeyID)
	}
	record.ExpiresAtMs = old.ExpiresAtMs
	return a.generateAtHub(ctx, record, old.Permissions, rotation)
}

// generateAtHub has the hub generate a key, and stores it in a copy of the record. A key that is not stored is revoked at the hub.
func (a *Admin) generateAtHub(ctx context.Context, record tenancy.KeyRecord, permissions []hivehub.Permission, rotation *command.Rotation) (Issued, uint64, error) {
	if err := a.checkHub(); err != nil {
		return Issued{}, 0, err
	}
	account, ok := a.config.Machine.Registry().Account(record.Tenant)
	if !ok || !a.config.Control.Owns(account) {
		return Issued{}, 0, apierror.New(apierror.Conflict, "Tenant %s belongs to no user of HiveHub: create a key of Nexus for it", record.Tenant)
	}
	order := hivehub.KeyOrder{Name: record.Name, Permissions: permissions, ExpiresAtMs: record.ExpiresAtMs}
	asked := time.Now()
	atHub, text, err := a.config.Control.GenerateKey(ctx, order)
	if mayHaveArrived(err) {
		return Issued{}, 0, apierror.New(apierror.UnknownOutcome,
			"No key was stored, but HiveHub may have generated one that nobody has received. Revoke it there by its name: %s", err)
	}
	if err != nil {
		return Issued{}, 0, hubRefusal(err)
	}
	made, index, err := a.storeHubKey(ctx, record, &atHub, text, rotation)
	if err != nil {
		a.config.Control.RevokeKey(atHub.ID)
	} else {
		a.config.Control.AdmitAtGateway(&atHub, account.UserID, asked)
	}
	return made, index, err
}

func (a *Admin) storeHubKey(ctx context.Context, record tenancy.KeyRecord, atHub *hivehub.AccessKey, text tenancy.Secret, rotation *command.Rotation) (Issued, uint64, error) {
	parsed, ok := tenancy.ParseHubKey(text.Reveal())
	if !ok || oauth.IsToken(text.Reveal()) {
		return Issued{}, 0, apierror.New(apierror.Conflict,
			"HiveHub's key cannot be used: it must be 16 to 512 visible ASCII characters, and look like neither a key of Nexus nor an OAuth token")
	}
	if record.ExpiresAtMs != 0 && (atHub.ExpiresAtMs == 0 || atHub.ExpiresAtMs > record.ExpiresAtMs+time.Second.Milliseconds()) {
		return Issued{}, 0, apierror.New(apierror.Conflict, "HiveHub generated a key that ends later than requested, so it was not stored")
	}
	record.ID = parsed.ID
	record.SecretSHA256 = parsed.SecretHash
	record.AllowedFunctions = atHub.Grants()
	record.ExpiresAtMs = atHub.ExpiresAtMs
	record.Narrowing.HubID = atHub.ID
	return a.storeKey(ctx, record, text, rotation)
}

// mayHaveArrived reports whether a call failed after it was sent, without a refusal by the hub. Clients must not repeat its request.
func mayHaveArrived(err error) bool {
	call, ok := errors.AsType[*hivehub.CallError](err)
	return ok && call.Tries > 0 && (call.Status < http.StatusBadRequest || call.Status >= http.StatusInternalServerError)
}

// hubRefusal explains a failed call about a key.
func hubRefusal(err error) error {
	if errors.Is(err, hivehub.ErrAuthentication) {
		return apierror.New(apierror.Conflict, "HiveHub does not accept the cluster's service key, so no key was stored: %s", err)
	}
	if errors.Is(err, hivehub.ErrNotFound) {
		return apierror.New(apierror.Conflict, "HiveHub answered 404: it has deleted the key, or lacks the route, so no key was stored: %s", err)
	}
	if errors.Is(err, hivehub.ErrBadRequest) || errors.Is(err, hivehub.ErrValidation) || errors.Is(err, hivehub.ErrQuotaExceeded) {
		return apierror.New(apierror.Conflict, "HiveHub refused the key: %s", err)
	}
	return apierror.New(apierror.NotReady, "HiveHub did not answer, so no key was stored: %s", err)
}

// tellHub passes the end of a key on to HiveHub, if the hub generated it. The poller does so after a grace period.
func (a *Admin) tellHub(id string) {
	key, ok := a.config.Machine.Registry().Key(id)
	if ok && key.Narrowing.HubID != "" && key.RevokedAtMs != 0 && key.GraceUntilMs == 0 && a.config.Control != nil {
		a.config.Control.RevokeKey(key.Narrowing.HubID)
	}
}
