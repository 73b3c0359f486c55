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

// ConfirmImport checks a tenant that is being imported from a file against HiveHub, which may have deleted its user or revoked its keys
// since the file was written. It returns the user's status and the keys to store. The caller must call record once the tenant exists.
// Only the leader calls it. Errors are ErrUnknownUser and ErrNotAsked.
func (p *Plane) ConfirmImport(ctx context.Context, userID string, keys []tenancy.KeyRecord) (status tenancy.AccountStatus, kept []tenancy.KeyRecord, record func() error, err error) {
	confirm := p.confirmFromFeed
	if p.Polls() {
		confirm = p.confirmPublished
	}
	status, kept, record, err = confirm(ctx, userID, keys)
	if err != nil && !errors.Is(err, ErrUnknownUser) && !errors.Is(err, ErrNotAsked) {
		err = fmt.Errorf("%w: %w", ErrNotAsked, err)
	}
	return status, kept, record, err
}

// FeedKeys returns the ids of the keys that the hub's feed has of a user, and those of them that the hub has revoked. The published
// contract has no feed. The error is ErrNotAsked.
func (p *Plane) FeedKeys(ctx context.Context, userID string) (all, revoked []string, err error) {
	if p.Polls() {
		return nil, nil, nil
	}
	keys, err := p.config.Client.KeysOf(ctx, userID)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrNotAsked, err)
	}
	for _, key := range keys {
		all = append(all, key.KeyID)
		if key.RevokedAt != nil {
			revoked = append(revoked, key.KeyID)
		}
	}
	return all, revoked, nil
}

// confirmFromFeed is for the extended contract, in which the hub has a feed of its keys. It leaves out the hub's keys,
// since the feed brings them as they are now. A revocation, in the file or at the hub, stays:
// the tenant's record would bring the key back before the feed does.
func (p *Plane) confirmFromFeed(ctx context.Context, userID string, keys []tenancy.KeyRecord) (_ tenancy.AccountStatus, kept []tenancy.KeyRecord, _ func() error, _ error) {
	client := p.config.Client
	quota, err := client.UserQuota(ctx, userID)
	if errors.Is(err, hivehub.ErrNotFound) && client.CheckReached(ctx) == nil || quota.Status == tenancy.StatusDeleted {
		return "", nil, nil, ErrUnknownUser
	} else if err != nil {
		return "", nil, nil, err
	}
	for _, key := range keys {
		if key.RevokedAtMs != 0 {
			kept = append(kept, key)
		} else if atHub, err := client.Key(ctx, key.ID); errors.Is(err, hivehub.ErrNotFound) {
			kept = append(kept, key)
		} else if err != nil {
			return "", nil, nil, err
		} else if atHub.RevokedAt != nil {
			kept = append(kept, key.Revoked(time.Now().UnixMilli()))
		}
	}
	return cmp.Or(quota.Status, tenancy.StatusActive), kept, func() error { return p.PullNow(ctx) }, nil
}

// confirmPublished is for the published contract, which has no feed: it asks the hub about each key.
func (p *Plane) confirmPublished(ctx context.Context, userID string, keys []tenancy.KeyRecord) (_ tenancy.AccountStatus, kept []tenancy.KeyRecord, _ func() error, _ error) {
	_, record, err := p.ConfirmUser(ctx, userID)
	if err != nil {
		return "", nil, nil, err
	}
	for _, key := range keys {
		if key.Narrowing.HubID != "" && key.RevokedAtMs == 0 {
			switch atHub, err := p.ReadKey(ctx, key.Narrowing.HubID); {
			case errors.Is(err, hivehub.ErrNotFound): // the hub may have lost it for a while, and the poller gives its permissions back
				key.AllowedFunctions = (&hivehub.AccessKey{}).Grants()
			case err != nil:
				return "", nil, nil, err
			case !atHub.Active:
				key = key.Revoked(time.Now().UnixMilli())
			default:
				key.AllowedFunctions = atHub.Grants()
				key.ExpiresAtMs = atHub.ExpiresAtMs
			}
		}
		kept = append(kept, key)
	}
	return tenancy.StatusActive, kept, record, nil
}
