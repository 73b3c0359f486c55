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
	others := maps.Keys(listed)
	if len(listed) == 0 {
		others = maps.Keys(known)
	}
	t.chooseWitnesses(missing, others)
	return t.followMissing(ctx, missing)
}

// chooseWitnesses gives each key that has just gone missing the keys whose answers can confirm its 404. It keeps them while it is
// missing, since a hub that has lost its keys still answers for one that it has generated later.
func (t *term) chooseWitnesses(missing []string, others iter.Seq[string]) {
	var fresh []string
	for hubID := range others {
		if fresh = append(fresh, hubID); len(fresh) > maxWitnesses { // one of them may be the missing key
			break
		}
	}
	before := t.witnesses
	t.witnesses = map[string][]string{}
	for _, hubID := range missing {
		t.witnesses[hubID] = fresh
		if earlier, wasMissing := before[hubID]; wasMissing && !t.worksUnlisted[hubID] {
			t.witnesses[hubID] = earlier
		}
	}
}

// followMissing withholds the keys that a listing lacks, and then asks for each of them, for one poll at most. A key whose own answer
// has said that it works is withheld only when the next one does not.
func (t *term) followMissing(ctx context.Context, missing []string) error {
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
	first := t.askForKeys(ctx, asking, vouched)
	lapsed := t.withholdKeys(ctx, slices.DeleteFunc(vouched, func(hubID string) bool { return t.worksUnlisted[hubID] }))
	return cmp.Or(withheld, lapsed, first, t.askForKeys(ctx, asking, doubted))
}

// askForKeys makes keys follow their own answers, and notes those that work. It calls the hub until asking ends.
func (t *term) askForKeys(ctx, asking context.Context, hubIDs []string) (first error) {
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
		if errors.Is(err, hivehub.ErrNotFound) {
			atHub, err = t.confirmMissingKey(asking, keyListing, hubID, slices.Values(t.witnesses[hubID]))
		}
		if key := known[hubID]; err == nil && key != nil {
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
