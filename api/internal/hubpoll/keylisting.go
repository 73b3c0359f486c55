package hubpoll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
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

// followKeys lists the hub's keys once for each poll, and passes revocations on to the hub, until ctx ends.
func (t *term) followKeys(ctx context.Context) {
	var listed time.Time
	var listingErr error
	for ctx.Err() == nil {
		if time.Since(listed) >= t.RefreshAfter() {
			listed = time.Now()
			listingErr = t.followListing(ctx)
		}
		fault := ""
		if err := cmp.Or(t.sendRevocations(ctx), listingErr); err != nil && ctx.Err() == nil {
			t.Logger.Warn("the hub's keys were not all brought up to date", "error", err)
			fault = err.Error()
		}
		t.setFaults(func(f *Faults) { f.Keys = fault })
		_, changed := t.Schedule.Watch()
		select {
		case <-time.After(t.RefreshAfter() - time.Since(listed)):
		case <-t.revoked:
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// followListing brings all known keys up to date. A key that the listing lacks ends for good only by the answer about that key itself.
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
	witnesses := maps.Keys(listed)
	if len(listed) == 0 {
		witnesses = maps.Keys(known)
	}
	return t.followMissing(ctx, known, missing, witnesses, asked)
}

// enoughEnded is how many of a listing's missing keys must all have ended, for the listing to be believed about the others.
const enoughEnded = 8

// followMissing asks for each key that a listing lacks, until the next listing is due. The order of the keys is random.
func (t *term) followMissing(ctx context.Context, known map[string]*knownKey, missing []string, witnesses iter.Seq[string], listedAt time.Time) error {
	var unconfirmed error
	ended := 0
	for i, hubID := range missing {
		if i > 0 && time.Since(listedAt) >= t.RefreshAfter() {
			return cmp.Or(unconfirmed, fmt.Errorf("%d keys that the listing lacks have yet to be asked for", len(missing)-i))
		}
		if i == enoughEnded && ended == i {
			unconfirmed = t.withholdKeys(ctx, known, missing[i:])
		}
		asked := time.Now()
		atHub, err := t.Client.AccessKey(t.pacer.paced(ctx, keyListing), hubID)
		if errors.Is(err, hivehub.ErrNotFound) {
			atHub, err = t.confirmMissingKey(ctx, keyListing, hubID, witnesses)
		}
		if err == nil {
			if !atHub.Works(asked) {
				ended++
			}
			var changes answers
			t.followKey(known[hubID], &atHub, asked, &changes)
			err = t.proposeKeys(ctx, changes)
		}
		unconfirmed = cmp.Or(unconfirmed, err)
	}
	return unconfirmed
}

// withholdKeys lets keys expire now, since hivehub.rate does not allow asking for many within one poll. Unlike a revocation, that
// is undone if a key's own answer says that it works.
func (t *term) withholdKeys(ctx context.Context, known map[string]*knownKey, hubIDs []string) error {
	var changes answers
	now := time.Now()
	for _, hubID := range hubIDs {
		key, expired := known[hubID], hivehub.AccessKey{ID: hubID, Active: true, ExpiresAtMs: now.UnixMilli()}
		if key.record != nil && key.record.ExpiresAtMs != 0 {
			expired.ExpiresAtMs = min(expired.ExpiresAtMs, key.record.ExpiresAtMs)
		}
		t.followKey(key, &expired, now, &changes)
	}
	return t.proposeKeys(ctx, changes)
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
	functions, ended := atHub.Functions(), key.endedHere(asked)
	works := atHub.Works(asked) && !ended
	for _, known := range key.copies {
		// An unchanged copy is confirmed as rarely as an idle user, since a listing would otherwise rewrite all keys.
		confirmationDue := asked.Sub(time.UnixMilli(known.ValidatedAtMs)) >= t.idleAfter()
		if !works {
			changes.poll.RejectedKeys = append(changes.poll.RejectedKeys, known.ID)
		} else if confirmationDue || known.ExpiresAtMs != atHub.ExpiresAtMs || !known.Functions.Equal(functions) {
			changes.poll.Keys = append(changes.poll.Keys, validated(atHub, known.UserID, asked))
		}
	}
	if key.record == nil {
		return
	}
	if works && key.userID != "" && !slices.ContainsFunc(key.copies, func(k *hivehub.ValidatedKey) bool { return k.UserID == key.userID }) {
		changes.poll.Keys = append(changes.poll.Keys, validated(atHub, key.userID, asked))
	}
	switch {
	case ended && atHub.Active:
		t.unsent.add(atHub.ID)
	case ended:
	case !atHub.Active:
		changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: key.record.ID, Revoked: true})
	case key.record.ExpiresAtMs != atHub.ExpiresAtMs || !key.record.AllowedFunctions.Equal(functions):
		changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: key.record.ID, Functions: functions, ExpiresAtMs: atHub.ExpiresAtMs})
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
