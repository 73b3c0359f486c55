package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// importedKey is a key in the command's output.
type importedKey struct {
	ID         string `json:"key_id"`
	Name       string `json:"name"`
	Tenant     string `json:"tenant_id"`
	Text       string `json:"key,omitempty"` // of a new key
	RevokedAt  any    `json:"revoked_at,omitempty"`
	GraceUntil any    `json:"grace_until,omitempty"`
}

// isCopy reports whether the tenant that is filled is a second one of its service, and not the one of the image.
func (t *tenantImport) isCopy(to types.Tenant, o tenantOptions) bool {
	switch {
	case t.lost:
		return false
	case t.origin == originMissing:
		return to.Name != t.account.Name && !t.successor && (o.name != "" || to.ID != t.account.ID.String())
	case t.origin == originMoved, t.origin == originGivenUp:
		return !t.successor
	}
	return t.origin == originOwn
}

// copyKeys gives the tenant the keys from its backup that still count. A copy from the service's own backup, a tenant that the archive shows as
// deleted, and one without the hub that could revoke them, get new ones with the same rights. Derived keys are left out: their parents derive new ones.
func (t *tenantImport) copyKeys(ctx context.Context, to types.Tenant, o tenantOptions) ([]importedKey, error) {
	renew := t.isCopy(to, o) || (!t.lost || to.ID != t.account.ID.String()) && t.account.UserID != "" || t.origin.isOwn() && slices.Contains(t.image.Withdrawn.Tenants, t.account.ID)
	// A tenant without a record here comes back only once. If an earlier import has done that and was deleted, the cluster gives a new
	// key for the oldest one, and the later ones follow.
	returns := t.origin >= originMissing && !t.lost
	if returns && !renew {
		var err error
		if renew, err = t.hasReturned(ctx, to); err != nil {
			return nil, err
		}
	}
	keys := []importedKey{}
	byAge := func(a, b tenancy.KeyRecord) int { return cmp.Compare(a.CreatedAtMs, b.CreatedAtMs) }
	for _, record := range slices.SortedStableFunc(slices.Values(t.image.Registry().KeysOf(t.account.ID)), byAge) {
		if record.Narrowing.Parent != "" || record.ExpiresAtMs != 0 && record.ExpiresAtMs <= time.Now().UnixMilli() {
			continue
		}
		inGrace := !renew && record.GraceUntilMs > time.Now().UnixMilli()
		if record.RevokedAtMs != 0 && !inGrace || slices.Contains(t.image.Withdrawn.Keys, record.ID) {
			if t.origin >= originMissing && !renew { // the cluster may lack the revocation, and an older file has the key as valid
				if _, err := t.copyKey(ctx, record.Revoked(time.Now().UnixMilli()), to, false); err != nil && !hasCode(err, refusal.AlreadyExists) {
					return nil, fmt.Errorf("key %s: %w", record.ID, err)
				}
			}
			continue
		}
		held, err := found(t.service.API().Admin().Key(ctx, record.ID))
		if err != nil && !renew { // a new key is safe also while the original's cell is down
			return nil, fmt.Errorf("key %s: %w", record.ID, err)
		}
		elsewhere := held != nil && (held.TenantID == nil || *held.TenantID != to.ID)
		// A lost tenant's key may still be found in the cell that it moved from.
		if held != nil && (held.RevokedAt != nil && !(inGrace && t.lost && held.GraceUntil != nil) || !t.lost && !elsewhere) || inGrace && elsewhere {
			continue
		}
		key, err := t.copyKey(ctx, record, to, renew || elsewhere)
		if t.lost && hasCode(err, refusal.AlreadyExists) { // HiveHub or an interrupted import has brought it
			continue
		} else if err != nil {
			return nil, fmt.Errorf("key %s: %w", record.ID, err)
		}
		renew = renew || returns && key.Text != ""
		if key.RevokedAt != nil && key.GraceUntil == nil {
			t.printer().Note("key %s was revoked after the backup, and stays revoked", key.ID)
			continue
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// hasReturned reports whether another tenant has taken the place of the image's: as its successor, or with one of its keys.
func (t *tenantImport) hasReturned(ctx context.Context, to types.Tenant) (bool, error) {
	if last := t.last(); last.ID != "" && last.ID != to.ID && !last.GivenUp && !last.Deleted {
		return true, nil
	}
	return t.anyKeyHolder(ctx, func(holder string) bool { return holder != to.ID })
}

// anyKeyHolder reports whether a tenant that matches has one of the image's keys now.
func (t *tenantImport) anyKeyHolder(ctx context.Context, matches func(holder string) bool) (bool, error) {
	for _, record := range t.image.Registry().KeysOf(t.account.ID) {
		if record.Narrowing.Parent != "" {
			continue
		}
		held, err := found(t.service.API().Admin().Key(ctx, record.ID))
		if err != nil {
			return false, fmt.Errorf("key %s: %w", record.ID, err)
		}
		if held != nil && held.TenantID != nil && matches(*held.TenantID) {
			return true, nil
		}
	}
	return false, nil
}

// checkNotInterrupted refuses to repeat the import of a given-up tenant whose successor has not got its keys yet. The repetition would
// be a copy with new keys, and the customer's would reach nothing.
func (t *tenantImport) checkNotInterrupted(ctx context.Context, o tenantOptions) error {
	last := t.last()
	if o.name != "" || last.ID == "" || last.GivenUp || last.Deleted || t.account.UserID != "" || len(t.image.Registry().KeysOf(t.account.ID)) == 0 {
		return nil
	}
	keyless, err := t.isKeyless(ctx, last.ID)
	if err != nil || !keyless {
		return err
	}
	return usage("nothing was copied: tenant %s has taken the place of %s, and has no keys yet. Finish its import with --into id:%[1]s --tenant id:%[2]s, or make a copy with --name", last.ID, t.account.ID)
}

// isKeyless reports whether a tenant exists and has no keys.
func (t *tenantImport) isKeyless(ctx context.Context, id string) (bool, error) {
	tenant, err := found(t.service.API().Admin().Tenant(ctx, id))
	if tenant == nil {
		return false, err
	}
	keys, err := t.cluster.InCell(tenant.Cell).API().Admin().Keys(ctx)
	return !slices.ContainsFunc(keys, func(key types.Key) bool { return key.TenantID != nil && *key.TenantID == id }), err
}

// copyKey adds a key, or a new one in its place. The cluster also gives a new one for the key of another tenant.
func (t *tenantImport) copyKey(ctx context.Context, record tenancy.KeyRecord, to types.Tenant, renew bool) (key importedKey, err error) {
	terms := url.Values{}
	switch {
	case t.origin.isOwn():
		terms.Set("own", strconv.FormatBool(!t.lost || t.origin == originGivenUp))
		if t.lost || t.origin >= originMissing { // a restored home may route the key to a predecessor that was given up
			terms.Set("from", t.account.ID.String())
		}
	case t.origin == originMoved, t.foreign,
		record.CreatedAtMs < t.account.CreatedAtMs: // a key that is older than its tenant was imported there, perhaps from here
		terms.Set("returning", "true")
	}
	if record.Tenant, err = tenancy.ParseID(to.ID); err != nil {
		return key, err
	}
	if renew {
		terms.Set("replaces", record.ID)
		if key.Text, err = newSecretFor(&record); err != nil {
			return key, err
		}
	}
	encoded, err := tenancy.EncodeKeyRecord(&record)
	if err == nil {
		err = t.cluster.Into(ctx, http.MethodPost, "/admin/restore/keys?"+terms.Encode(), client.Raw(encoded), &key)
	}
	return key, err
}
