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

// UserOfKey asks the hub whose key a credential is. It returns "" for a key that a single cluster would refuse. The error is
// ErrNotAsked.
func (p *Plane) UserOfKey(ctx context.Context, credential string) (string, error) {
	own, isOwn := tenancy.ParseCredential(credential).Key()
	key, _ := hivehub.ParseAccessKey(credential)
	if isOwn == p.Polls() || p.refused.Has(cmp.Or(own.ID, key.ID)) {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	if isOwn {
		return p.userOfOwnKey(ctx, own.ID)
	}
	if !p.questions.Allow(time.Now()) {
		return "", ErrNotAsked
	}
	accepted, err := p.config.Client.ValidateKey(ctx, key)
	if errors.Is(err, hivehub.ErrKeyRejected) {
		p.refused.Add(key.ID)
	} else if err != nil {
		return "", fmt.Errorf("%w: %v", ErrNotAsked, err)
	}
	return accepted.UserID, nil
}

// userOfOwnKey is UserOfKey in the extended contract.
func (p *Plane) userOfOwnKey(ctx context.Context, keyID string) (string, error) {
	var found hivehub.Key
	err := hivehub.ErrTooManyQuestions
	if p.questions.Allow(time.Now()) {
		found, err = p.config.Client.Key(ctx, keyID)
	}
	if errors.Is(err, hivehub.ErrNotFound) {
		p.refused.Add(keyID)
		p.lookupsFail.Store(false)
	}
	if err = p.verdict(err); errors.Is(err, ErrNotAsked) {
		return "", err
	}
	return found.UserID, nil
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
