package hubpoll

import (
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// knownKey is what the cluster has of one key of the hub.
type knownKey struct {
	// copies has a copy of the hub's record for each user who works with the key.
	copies []*hivehub.ValidatedKey
	// record is nil unless the hub generated the key for a tenant of this cluster. userID is that tenant's user, if the hub has confirmed one.
	record *tenancy.KeyRecord
	userID string
}

// endedHere reports whether the key was revoked or rotated in this cluster, and its grace period is over.
func (k *knownKey) endedHere(now time.Time) bool {
	return k.record != nil && k.record.RevokedAtMs != 0 && now.UnixMilli() >= k.record.GraceUntilMs
}

// followKeys lists the hub's keys once for each poll, until ctx ends. It waits for nothing else, so that a key ends within a poll.
// After a fault it lists them again sooner, with pauses that double up to one poll.
func (t *term) followKeys(ctx context.Context) {
	const soonest = 3 // an eighth of a poll
	var listed time.Time
	for halvings, faults := 0, 0; ctx.Err() == nil; {
		if time.Since(listed) >= t.RefreshAfter()>>halvings {
			listed = time.Now()
			fault := t.keyFault(ctx, t.followListing(ctx))
			t.setFaults(func(f *Faults) { f.Keys = fault })
			signal(t.revoked) // the listing may show that the hub has missed a revocation
			halvings = max(0, soonest-faults)
			faults++
			if fault == "" {
				halvings, faults = 0, 0
			}
		}
		_, changed := t.Schedule.Watch()
		select {
		case <-time.After(t.RefreshAfter()>>halvings - time.Since(listed)):
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// passRevocations tells the hub of the keys that are revoked here, until ctx ends.
func (t *term) passRevocations(ctx context.Context) {
	for {
		select {
		case <-t.revoked:
			fault := t.keyFault(ctx, t.sendRevocations(ctx))
			t.setFaults(func(f *Faults) { f.Revocations = fault })
		case <-ctx.Done():
			return
		}
	}
}

// keyFault logs an error, and returns it as the text of a fault; "" if there is none.
func (t *term) keyFault(ctx context.Context, err error) string {
	if err == nil || ctx.Err() != nil {
		return ""
	}
	t.Logger.Warn("the hub's keys were not all brought up to date", "error", err)
	return err.Error()
}

// followListing brings all known keys up to date.
func (t *term) followListing(ctx context.Context) error {
	if err := t.forgetUnusedCopies(ctx); err != nil {
		return err
	}
	known := t.knownKeys() // before the listing, so that the listing is newer than every key in it
	if len(known) == 0 {
		return nil
	}
	asked := time.Now()
	listed, err := t.listKeys(ctx, keyListing)
	if err != nil {
		return err
	}
	var changes answers
	var missing []string
	for hubID, key := range known {
		if atHub, ok := listed[hubID]; ok {
			t.followKey(key, &atHub, asked, &changes)
		} else if key.endedHere(asked) {
			t.followKey(key, &hivehub.AccessKey{ID: hubID}, asked, &changes)
		} else {
			missing = append(missing, hubID)
		}
	}
	if err := t.proposeKeys(ctx, changes); err != nil {
		return err
	}
	return t.followUnlisted(ctx, missing, listed)
}

func (t *term) listKeys(ctx context.Context, c class) (map[string]hivehub.AccessKey, error) {
	asked := time.Now()
	listed, err := t.Client.AccessKeys(t.pacer.paced(ctx, c))
	if err == nil {
		t.contactMs.Store(asked.UnixMilli())
	}
	return listed, err
}

// followKey adds the changes that make the cluster's records of a key agree with the hub's.
func (t *term) followKey(key *knownKey, atHub *hivehub.AccessKey, asked time.Time, changes *answers) {
	permissions := atHub.Grants()
	ended := key.endedHere(asked)
	works := atHub.Works(asked) && !ended
	for _, known := range key.copies {
		// An unchanged copy is confirmed as rarely as an idle user, since a listing would otherwise rewrite all keys.
		confirmationDue := asked.Sub(time.UnixMilli(known.ValidatedAtMs)) >= t.idleAfter()
		if !works {
			changes.poll.RejectedKeys = append(changes.poll.RejectedKeys, known.ID)
		} else if confirmationDue || known.ExpiresAtMs != atHub.ExpiresAtMs || !known.Permissions.Equal(permissions) {
			changes.poll.Keys = append(changes.poll.Keys, validated(atHub, known.UserID, asked))
		}
	}
	if key.record == nil {
		return
	}
	if works && key.record.RevokedAtMs == 0 && key.userID != "" && !slices.ContainsFunc(key.copies, func(k *hivehub.ValidatedKey) bool { return k.UserID == key.userID }) {
		changes.poll.Keys = append(changes.poll.Keys, validated(atHub, key.userID, asked))
	}
	switch {
	case ended && atHub.Active:
		t.unsent.add(atHub.ID)
	case ended:
	case !atHub.Active:
		changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: key.record.ID, Revoked: true})
	case key.record.ExpiresAtMs != atHub.ExpiresAtMs || !key.record.AllowedFunctions.Equal(permissions):
		changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: key.record.ID, Permissions: permissions, ExpiresAtMs: atHub.ExpiresAtMs})
	}
}

// knownKeys returns the keys that this cluster follows, by the hub's id. The keys of a tenant that has left are its next cell's.
func (t *term) knownKeys() map[string]*knownKey {
	known := map[string]*knownKey{}
	of := func(hubID string) *knownKey {
		if known[hubID] == nil {
			known[hubID] = &knownKey{}
		}
		return known[hubID]
	}
	for _, copied := range t.hub.ValidatedKeys() {
		if t.inUse(copied) {
			key := of(copied.HubID)
			key.copies = append(key.copies, copied)
		}
	}
	registry := t.Machine.Registry()
	for _, record := range registry.HubKeys() {
		account, ok := registry.Account(record.Tenant)
		if !ok || registry.CheckOwned(record.Tenant) != nil {
			continue
		}
		key := of(record.Narrowing.HubID)
		key.record = record
		if t.hub.Knows(account) && len(hivehub.ValidatedKeyID(record.Narrowing.HubID, account.UserID)) <= hivehub.MaxValidatedKeyID {
			key.userID = account.UserID
		}
	}
	return known
}

// inUse reports whether a request could find a copy of a key's record.
func (t *term) inUse(copied *hivehub.ValidatedKey) bool {
	return copied.ID == hivehub.ValidatedKeyID(copied.HubID, copied.UserID) && !t.Machine.Registry().TenantOfUser(copied.UserID).IsZero()
}

// forgetUnusedCopies deletes the copies that admit nobody. While a rollback is possible they stay.
func (t *term) forgetUnusedCopies(ctx context.Context) error {
	var changes answers
	for _, copied := range t.hub.ValidatedKeys() {
		if t.storesUpdates() && !t.inUse(copied) {
			changes.poll.RejectedKeys = append(changes.poll.RejectedKeys, copied.ID)
		}
	}
	return t.proposeKeys(ctx, changes)
}

// proposeKeys puts any number of changes of keys into the log, those that end keys first.
func (t *term) proposeKeys(ctx context.Context, changes answers) error {
	var entries []answers
	for keys := range slices.Chunk(changes.update.Keys, hivehub.MaxChangeRows) {
		entries = append(entries, answers{update: hivehub.Update{Keys: keys}})
	}
	for ids := range slices.Chunk(changes.poll.RejectedKeys, hivehub.MaxChangeRows) {
		entries = append(entries, answers{poll: hivehub.Poll{RejectedKeys: ids}})
	}
	for keys := range slices.Chunk(changes.poll.Keys, hivehub.MaxChangeRows) {
		entries = append(entries, answers{poll: hivehub.Poll{Keys: keys}})
	}
	for _, entry := range entries {
		if err := t.propose(ctx, entry); err != nil {
			return err
		}
	}
	return nil
}
