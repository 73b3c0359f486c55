package control

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// What a cell asks of the hub in order to find the cell of a request (api/cells).

// Identity is equal for clusters that use the same hub in the same way.
func (p *Plane) Identity() string {
	if !p.Polls() {
		return p.config.Client.URL() + " with the contract " + hivehub.ContractExtended
	}
	return fmt.Sprintf("%s with the contract %s (gateway: %t)", p.config.Client.URL(), hivehub.ContractPublished, p.config.Published.Gateway)
}

// UserOfKey asks the hub whose key a credential is. It returns "" for a key that a single cluster would refuse, and always in the
// published contract, whose hub cannot tell. The error is ErrNotAsked.
func (p *Plane) UserOfKey(ctx context.Context, credential string) (string, error) {
	key, own := tenancy.ParseCredential(credential).Key()
	if !own || p.Polls() || p.refused.Has(key.ID) {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	var found hivehub.Key
	err := hivehub.ErrTooManyQuestions
	if p.questions.Allow(time.Now()) {
		found, err = p.config.Client.Key(ctx, key.ID)
	}
	if errors.Is(err, hivehub.ErrNotFound) {
		p.refused.Add(key.ID)
		p.lookupsFail.Store(false)
	}
	if err = p.verdict(err); errors.Is(err, ErrNotAsked) {
		return "", err
	}
	return found.UserID, nil
}

// PlanOf returns the plan of a new user. Only the hub of the extended contract names one. Errors are ErrNotAsked and tenancy.ErrInvalidToken.
func (p *Plane) PlanOf(ctx context.Context, userID string) (string, error) {
	if p.Polls() {
		return p.poller.Plan, nil
	}
	ctx, cancel := context.WithTimeout(ctx, AdmitWait)
	defer cancel()
	switch quota, err := p.config.Client.UserQuota(ctx, userID); {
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
