package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// What a cell asks of the hub in order to find the cell of a request (api/internal/cells).

// Identity is equal for clusters that use the same hub in the same way.
func (p *Plane) Identity() string {
	if !p.Polls() {
		return p.config.Client.URL() + " with the contract " + hivehub.ContractExtended
	}
	return fmt.Sprintf("%s with the contract %s (gateway: %t, keys: %t)", p.config.Client.URL(), hivehub.ContractPublished, p.config.Published.Gateway, p.ValidatesKeys())
}

// UserOfKey asks the hub whose key a credential is. It returns "" if the hub knows no such key, and in the extended contract also
// if the hub cannot be asked, as an unknown key is then refused in a single cluster too. The error is ErrNotAsked.
func (p *Plane) UserOfKey(ctx context.Context, credential string) (string, error) {
	own, isOwn := tenancy.ParseCredential(credential).Key()
	key, _ := hivehub.ParseAccessKey(credential)
	if isOwn == p.Polls() || p.refused.Has(cmp.Or(own.ID, key.ID)) {
		return "", nil
	}
	if allowed := p.questions.Allow(time.Now()); !allowed && isOwn {
		return "", nil
	} else if !allowed {
		return "", ErrNotAsked
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	if isOwn {
		found, err := p.config.Client.Key(ctx, own.ID)
		if errors.Is(err, hivehub.ErrNotFound) {
			p.refused.Add(own.ID)
		}
		return found.UserID, nil
	}
	accepted, err := p.config.Client.ValidateKey(ctx, key)
	if errors.Is(err, hivehub.ErrKeyRejected) {
		p.refused.Add(key.ID)
	} else if err != nil {
		return "", fmt.Errorf("%w: %v", ErrNotAsked, err)
	}
	return accepted.UserID, nil
}

// PlanOf asks the hub for a user's plan. Errors are ErrNotAsked and tenancy.ErrInvalidToken.
func (p *Plane) PlanOf(ctx context.Context, userID string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	route := hivehub.RouteQuota
	if p.Polls() {
		route = p.poller.Route
	}
	switch quota, err := p.config.Client.UserLimits(ctx, route, userID); {
	case errors.Is(err, hivehub.ErrNotFound) && p.config.Client.CheckReached(ctx) == nil:
		return "", tenancy.ErrInvalidToken
	case err != nil:
		return "", fmt.Errorf("%w: %v", ErrNotAsked, err)
	default:
		return quota.Plan, nil
	}
}

// PullNow returns when this node has applied the changes that the hub had at the call. The published contract has none to pull.
func (p *Plane) PullNow(ctx context.Context) error {
	if p.Polls() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	return p.pull(ctx)
}
