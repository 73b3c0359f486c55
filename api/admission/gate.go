package admission

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what a gate depends on. All fields but Control and Tokens are required.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Leader  *leader.Leader
	Meter   *meter.Meter
	Control *control.Plane  // nil if no hub is configured
	Tokens  *oauth.Verifier // nil if OAuth is off
	// MaxStaleness is auth.max_staleness: how long a node without contact to the leader keeps authorizing (R5).
	MaxStaleness time.Duration
	Explainer    *apierror.Explainer
}

// Gate admits requests. It is safe for concurrent use.
type Gate struct {
	*apierror.Explainer
	config Config
	rules  tenancy.Gate
	// catchingUp has one element for each request in catchUp.
	catchingUp chan struct{}
}

// Bounds of the requests that wait because this node does not know their key or tenant. Anybody can send those.
const (
	catchUpWait   = 500 * time.Millisecond
	maxCatchingUp = 64
)

// New returns a gate.
func New(c Config) *Gate {
	g := &Gate{Explainer: c.Explainer, config: c, catchingUp: make(chan struct{}, maxCatchingUp)}
	if c.Control != nil {
		g.rules.HubKeyLimit = c.Control.KeyLimit
	}
	return g
}

// Authenticate identifies the credential's owner, then checks that this node's registry is recent enough, then that the
// tenant is active: 401, 503, 403, in this order. Errors are *apierror.Error.
func (g *Gate) Authenticate(credential tenancy.Credential) (tenancy.Principal, error) {
	registry := g.config.Machine.Registry()
	principal, err := g.rules.Authenticate(registry, credential, g.config.Node.NowMs())
	if err != nil {
		if err = g.learn(registry, credential, err); err == nil {
			registry = g.config.Machine.Registry()
			principal, err = g.rules.Authenticate(registry, credential, g.config.Node.NowMs())
		}
	}
	stale := g.rules.CheckFreshness(g.staleness(), g.config.MaxStaleness.Milliseconds())
	if err != nil && (stale == nil || !g.maybeUnseen(err, credential)) {
		return tenancy.Principal{}, g.Explain(err)
	}
	if stale != nil {
		return tenancy.Principal{}, g.Explain(stale)
	}
	if err := g.checkTenant(registry, principal); err != nil {
		return tenancy.Principal{}, g.Explain(err)
	}
	return principal, nil
}

// observing lists the permissions by which an operator looks at a node. None changes anything or reads a tenant's graph.
var observing = map[tenancy.Permission]bool{
	tenancy.PermissionHealthRead: true, tenancy.PermissionMetricsRead: true, tenancy.PermissionClusterRead: true, tenancy.PermissionAuditAdmin: true,
}

// Observer is the exception to R5, for a request that Authenticate has refused as stale: by the keys that this node knew
// last, an operator may still look at it. The principal must be used for that permission only.
func (g *Gate) Observer(credential string, permission tenancy.Permission) (tenancy.Principal, bool) {
	principal, err := g.rules.Authenticate(g.config.Machine.Registry(), tenancy.ParseCredential(credential), g.config.Node.NowMs())
	if err != nil || !principal.Operator() || !observing[permission] {
		return tenancy.Principal{}, false
	}
	return principal, true
}

// Stale reports whether this node's keys are too old to authorize by.
func (g *Gate) Stale() bool {
	return g.rules.CheckFreshness(g.staleness(), g.config.MaxStaleness.Milliseconds()) != nil
}

// maybeUnseen reports whether a refused credential is a well-formed key, which this node may not have seen yet if it is
// behind. Such a node must not call the key invalid.
func (g *Gate) maybeUnseen(refused error, credential tenancy.Credential) bool {
	_, wellFormed := g.keyOf(credential)
	return wellFormed && errors.Is(refused, tenancy.ErrInvalidToken)
}

// keyOf returns the key that a credential may be. Only in the published contract can a text of another form become a key.
func (g *Gate) keyOf(credential tenancy.Credential) (tenancy.ParsedKey, bool) {
	if key, ok := credential.HubKey(); ok && g.config.Control != nil && g.config.Control.Polls() {
		return key, true
	}
	return credential.Key()
}

// learn looks for a key that this node does not know, first in the log and then, for at most hivehub.LearnWait, at the hub. It
// returns nil if the key may be known now, control.ErrNotAsked if the hub does not answer, and otherwise refused. It never asks about a
// known key, whatever is wrong with it.
func (g *Gate) learn(registry *fsm.Registry, credential tenancy.Credential, refused error) error {
	key, _ := g.keyOf(credential)
	if _, known := registry.Key(key.ID); known || !g.maybeUnseen(refused, credential) || key.Kind == tenancy.KeyOperator {
		return refused
	}
	now := g.catchUp()
	if _, known := now.Key(key.ID); known {
		return nil
	}
	if now.Cells().Member() && !registry.Cells().Member() { // the request was not routed, and its key may be in another cell
		return tenancy.ErrAuthStale
	}
	if g.config.Control == nil {
		return refused
	}
	err := g.config.Control.LookUpKey(key.ID)
	if errors.Is(err, tenancy.ErrInvalidToken) {
		return refused
	}
	return err
}

// catchUp returns the registry with what has been acknowledged so far, or the present one if that takes too long. A key is often
// used a moment after another node has created it.
func (g *Gate) catchUp() *fsm.Registry {
	if _, led := g.config.Node.Leader(); led && g.config.Leader.Term() == 0 {
		select {
		case g.catchingUp <- struct{}{}:
			ctx, cancel := context.WithTimeout(context.Background(), catchUpWait)
			_ = g.config.Leader.CatchUp(ctx) // the caller decides by what this node knows
			cancel()
			<-g.catchingUp
		default:
		}
	}
	return g.config.Machine.Registry()
}

// staleness returns the measured age of this node's registry (R5).
func (g *Gate) staleness() tenancy.Staleness {
	age, known := g.config.Node.Freshness()
	return tenancy.Staleness{Ms: int64(age / time.Millisecond), Known: known}
}

// Allow checks that the principal may use a permission. Errors are *apierror.Error.
func (g *Gate) Allow(p tenancy.Principal, permission tenancy.Permission) error {
	if err := g.Check(p, permission); err != nil {
		return g.Explain(err)
	}
	return nil
}

// Check is the only place that checks a permission: the key must have it, and the control plane must allow it.
func (g *Gate) Check(p tenancy.Principal, permission tenancy.Permission) error {
	if err := g.rules.CheckPermission(p, permission); err != nil {
		return err
	}
	return g.CheckControl(p, permission)
}

// CheckControl refuses what may not continue because the control plane has been out of contact for too long.
func (g *Gate) CheckControl(p tenancy.Principal, permission tenancy.Permission) error {
	if g.config.Control == nil || p.Tenant().IsZero() {
		return nil
	}
	account, ok := g.config.Machine.Registry().Account(p.Tenant())
	if !ok {
		return nil // the caller will find that the tenant is gone
	}
	err := g.rules.CheckControlPlane(g.config.Control.Rule(account, p.HubKeyID()), permission)
	if err != nil {
		g.config.Control.Refused()
	}
	return err
}

// Forwarded is the leader's own check of a request that another node authenticated. That node may have applied more of the
// log, so this one catches up before it judges a key that it does not know.
func (g *Gate) Forwarded(ctx context.Context, keyID string, authVersion uint64) (tenancy.Principal, error) {
	if !g.knows(keyID, authVersion) {
		if err := g.config.Leader.CatchUp(ctx); err != nil {
			return tenancy.Principal{}, err
		}
	}
	return g.Reauthorize(keyID, authVersion)
}

// Reauthorize returns what a key that this node admitted earlier is allowed now.
func (g *Gate) Reauthorize(keyID string, authVersion uint64) (tenancy.Principal, error) {
	registry := g.config.Machine.Registry()
	principal, err := g.principalAgain(registry, keyID, authVersion)
	if err != nil {
		return tenancy.Principal{}, err
	}
	return principal, cmp.Or(registry.CheckServed(principal.Tenant()), g.rules.CheckTenant(registry, principal))
}

// principalAgain is principalOf for a key that was admitted earlier. In a cell, one without a record may have moved away with its
// tenant, so the client is told to send the request again. If the key is invalid, that one is refused.
func (g *Gate) principalAgain(registry *fsm.Registry, keyID string, authVersion uint64) (tenancy.Principal, error) {
	principal, err := g.principalOf(registry, keyID, authVersion)
	if err != nil && registry.Cells().Member() {
		if _, known := registry.Key(keyID); !known {
			err = fsm.ErrTenantMoving
		}
	}
	return principal, err
}

// Recheck checks again, with a newer registry, a principal that was admitted earlier. A strong read calls it once this node
// has caught up, so a revoked key reads nothing on any node, however late the node hears of the revocation.
func (g *Gate) Recheck(registry *fsm.Registry, keyID string, authVersion uint64, permission tenancy.Permission) error {
	principal, err := g.principalAgain(registry, keyID, authVersion)
	if err != nil {
		return err
	}
	return g.rules.Admit(registry, principal, permission)
}

// Registry returns the registry as a strong read sees it, if the principal may use the permission. Errors are *apierror.Error.
func (g *Gate) Registry(ctx context.Context, p tenancy.Principal, permission tenancy.Permission) (*fsm.Registry, error) {
	if err := g.Check(p, permission); err != nil {
		return nil, g.Explain(err)
	}
	if err := g.config.Leader.CatchUp(ctx); err != nil {
		return nil, g.Explain(err)
	}
	registry := g.config.Machine.Registry()
	if err := g.Recheck(registry, p.KeyID(), p.AuthVersion(), permission); err != nil {
		return nil, g.Explain(err)
	}
	return registry, nil
}
