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

// followKeys lists the hub's keys once for each poll, until ctx ends. It waits for nothing else, so that a key ends within a poll.
func (t *term) followKeys(ctx context.Context) {
	var listed time.Time
	for ctx.Err() == nil {
		if time.Since(listed) >= t.RefreshAfter() {
			listed = time.Now()
			fault := t.keyFault(ctx, t.followListing(ctx))
			t.setFaults(func(f *Faults) { f.Keys = fault })
			signal(t.revoked) // the listing may show that the hub has missed a revocation
		}
		_, changed := t.Schedule.Watch()
		select {
		case <-time.After(t.RefreshAfter() - time.Since(listed)):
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

// followListing brings all known keys up to date. A key of a tenant ends for good only if the hub says that it is inactive. A 404 never
// says so, since a hub that has lost its keys for a while answers the same: such a key is withheld.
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
	deleted := map[string]bool{}
	for hubID, key := range known {
		if atHub, ok := listed[hubID]; ok {
			t.followKey(key, &atHub, asked, &changes)
		} else if key.endedHere(asked) {
			t.followKey(key, &hivehub.AccessKey{ID: hubID}, asked, &changes)
		} else if t.deletedKeys[hubID] && len(key.copies) == 0 {
			deleted[hubID] = true
		} else {
			missing = append(missing, hubID)
		}
	}
	t.deletedKeys = deleted
	if err := t.proposeKeys(ctx, changes); err != nil {
		return err
	}
	witnesses := maps.Keys(listed)
	if len(listed) == 0 {
		witnesses = maps.Keys(known)
	}
	return t.followMissing(ctx, missing, witnesses)
}

// followMissing withholds the keys that a listing lacks, and then asks for each of them, for one poll at most. A key whose own answer
// has said that it works is withheld only when the next one does not.
func (t *term) followMissing(ctx context.Context, missing []string, witnesses iter.Seq[string]) error {
	var vouched, doubted []string
	for _, hubID := range missing {
		if t.worksUnlisted[hubID] {
			vouched = append(vouched, hubID)
		} else {
			doubted = append(doubted, hubID)
		}
	}
	t.worksUnlisted = map[string]bool{}
	asking, cancel := context.WithTimeout(ctx, t.RefreshAfter())
	defer cancel()
	withheld := t.withholdKeys(ctx, doubted)
	first := t.askForKeys(ctx, asking, vouched, witnesses)
	lapsed := t.withholdKeys(ctx, slices.DeleteFunc(vouched, func(hubID string) bool { return t.worksUnlisted[hubID] }))
	if withheld != nil || lapsed != nil {
		clear(t.deletedKeys) // one of them may still have its permissions
		return cmp.Or(withheld, lapsed)
	}
	return cmp.Or(first, t.askForKeys(ctx, asking, doubted, witnesses))
}

// askForKeys makes keys follow their own answers, and notes those that work. It calls the hub until asking ends.
func (t *term) askForKeys(ctx, asking context.Context, hubIDs []string, witnesses iter.Seq[string]) (first error) {
	if len(hubIDs) == 0 {
		return nil
	}
	known := t.knownKeys()
	for i, hubID := range hubIDs {
		if asking.Err() != nil {
			return cmp.Or(first, fmt.Errorf("one poll was too short to ask for %d keys that the listing lacks", len(hubIDs)-i))
		}
		asked := time.Now()
		atHub, err := t.Client.AccessKey(t.pacer.paced(asking, keyListing), hubID)
		unknown := errors.Is(err, hivehub.ErrNotFound)
		if unknown {
			atHub, err = t.confirmMissingKey(asking, keyListing, hubID, witnesses)
		}
		if key := known[hubID]; err == nil && key != nil {
			if unknown && !atHub.Active { // only the copies go, which the next request through the gateway would make again
				key = &knownKey{copies: key.copies}
				t.deletedKeys[hubID] = true
			}
			var changes answers
			t.followKey(key, &atHub, asked, &changes)
			t.worksUnlisted[hubID] = atHub.Works(asked)
			err = t.proposeKeys(ctx, changes)
		}
		first = cmp.Or(first, err)
	}
	return first
}

// withholdKeys takes all permissions from keys. Unlike a revocation or an expiry, that is undone when a listing or a key's own answer
// says that it works. So a hub that has lost its keys for a while ends none of them.
func (t *term) withholdKeys(ctx context.Context, hubIDs []string) error {
	if len(hubIDs) == 0 {
		return nil
	}
	var changes answers
	known, none := t.knownKeys(), (&hivehub.AccessKey{}).Functions()
	for _, hubID := range hubIDs {
		key := known[hubID]
		if key == nil {
			continue
		}
		for _, copied := range key.copies {
			if withheld := *copied; !copied.Functions.Equal(none) {
				withheld.Functions = none
				changes.poll.Keys = append(changes.poll.Keys, withheld)
			}
		}
		if record := key.record; record != nil && !record.AllowedFunctions.Equal(none) {
			changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: record.ID, Functions: none, ExpiresAtMs: record.ExpiresAtMs})
		}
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
