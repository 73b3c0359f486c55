package hubpoll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/hivehub"
)

// A listing lacks a key if the hub leaves revoked keys out, or if the listing is incomplete. The key's own route decides, and its 404
// counts only if the route has just answered for another key. Two cases remain in which a key is withheld without its own answer:
//
//   - A hub can revoke more keys at once than the rate allows calls in a poll. So a sample is asked for first. If most of it is gone,
//     the listing is believed.
//   - The route gives no answer that counts, as when the hub has deleted its last key. The listings are then believed after half a poll.
//
// A key ends for good only if the hub calls it inactive. A 404 does not say so, since a hub that has lost its keys for a while answers
// the same. A withheld key has no permissions, and gets them back when the hub says that it works.

// keySample is how many keys are asked for before a listing is believed, and how many that are gone are asked for again in each poll.
const keySample = 8

// keyState is what a key's own route has said last.
type keyState uint8

const (
	unanswered keyState = iota
	working
	gone
	keyStates
)

// ownAnswer is the outcome of the last call for one key.
type ownAnswer struct {
	state keyState
	asked time.Time
	// silentSince is when a listing first lacked the key, or when its route last answered.
	silentSince time.Time
}

// followUnlisted asks for the keys that a listing lacks, for one poll at most.
func (t *term) followUnlisted(ctx context.Context, missing []string, listed map[string]hivehub.AccessKey) error {
	before := t.unlisted
	began := time.Now()
	t.unlisted = map[string]ownAnswer{}
	if len(missing) == 0 {
		return nil
	}
	slices.SortStableFunc(missing, func(a, b string) int { return before[a].asked.Compare(before[b].asked) })
	var keys [keyStates][]string
	for _, hubID := range missing {
		answer := cmp.Or(before[hubID], ownAnswer{silentSince: began})
		t.unlisted[hubID] = answer
		keys[answer.state] = append(keys[answer.state], hubID)
	}
	short := min(t.Client.Timeout(), t.RefreshAfter())
	witnesses := maps.Keys(listed)
	if len(listed) == 0 {
		witnesses = slices.Values(keys[working])
	}
	asking, cancel := context.WithTimeout(t.pacer.paced(ctx, keyListing), short)
	believe404 := t.keyRouteAnswers(asking, witnesses)
	cancel()
	sample, rest := split(keys[unanswered], keySample)
	first := t.askForKeys(ctx, time.Now().Add(short), sample, believe404)

	var said [keyStates]int
	for _, hubID := range sample {
		said[t.unlisted[hubID].state]++
	}
	var withheld []string
	for _, hubID := range keys[unanswered] {
		answer := t.unlisted[hubID]
		silent := said[working] == 0 && began.Sub(answer.silentSince) >= t.RefreshAfter()/2
		if answer.state == unanswered && (said[gone] > said[working] || silent) {
			withheld = append(withheld, hubID)
		}
	}
	if err := t.withholdKeys(ctx, withheld); err != nil {
		return err
	}
	order := slices.Concat(rest, keys[working])
	end := began.Add(t.RefreshAfter())
	if len(withheld) > 0 { // a key that still works comes first
		order = slices.Concat(keys[working], rest)
	}
	isNew := func(hubID string) bool { return before[hubID] == ownAnswer{} }
	if first != nil || slices.ContainsFunc(withheld, isNew) { // an early listing settles more keys than their own calls
		end = time.Now().Add(short)
	}
	again, _ := split(keys[gone], keySample)
	return cmp.Or(first, t.askForKeys(ctx, end, append(order, again...), believe404))
}

func split(ids []string, at int) (head, tail []string) {
	at = min(at, len(ids))
	return ids[:at], ids[at:]
}

// askForKeys makes keys follow their own answers. It calls the hub until a deadline.
func (t *term) askForKeys(ctx context.Context, deadline time.Time, hubIDs []string, believe404 bool) error {
	if len(hubIDs) == 0 {
		return nil
	}
	asking, cancel := context.WithDeadline(t.pacer.paced(ctx, keyListing), deadline)
	defer cancel()
	known := t.knownKeys()
	states := make([]keyState, len(hubIDs))
	asked := make([]time.Time, len(hubIDs))
	err := forEach(asking, maxWorkers, len(hubIDs), func(i int) (err error) {
		if key := known[hubIDs[i]]; key != nil {
			asked[i] = time.Now()
			states[i], err = t.askForKey(ctx, asking, hubIDs[i], key, believe404)
		}
		return err
	})
	for i, hubID := range hubIDs {
		answer := t.unlisted[hubID]
		switch {
		case states[i] != unanswered:
			answer = ownAnswer{states[i], asked[i], asked[i]}
		case !asked[i].IsZero():
			answer.state = unanswered
			answer.asked = asked[i]
		}
		t.unlisted[hubID] = answer
	}
	if err != nil {
		return fmt.Errorf("ask for %d keys that the listing lacks: %w", len(hubIDs), err)
	}
	return nil
}

func (t *term) askForKey(ctx, asking context.Context, hubID string, key *knownKey, believe404 bool) (keyState, error) {
	var changes answers
	asked := time.Now()
	atHub, err := t.Client.AccessKey(asking, hubID)
	switch {
	case err == nil:
		t.followKey(key, &atHub, asked, &changes)
	case !errors.Is(err, hivehub.ErrNotFound):
		return unanswered, err
	case !believe404:
		return unanswered, fmt.Errorf("key %s: %w", hubID, errKeyUnconfirmed)
	default:
		key.withhold(&changes)
	}
	if err := t.proposeKeys(ctx, changes); err != nil {
		return unanswered, err
	}
	if atHub.Works(asked) {
		return working, nil
	}
	return gone, nil
}

func (t *term) withholdKeys(ctx context.Context, hubIDs []string) error {
	if len(hubIDs) == 0 {
		return nil
	}
	var changes answers
	known := t.knownKeys()
	for _, hubID := range hubIDs {
		if key := known[hubID]; key != nil {
			key.withhold(&changes)
		}
	}
	return t.proposeKeys(ctx, changes)
}

// withhold adds the changes that take all permissions from a key. The next request through the gateway asks the hub for it again.
func (k *knownKey) withhold(changes *answers) {
	for _, copied := range k.copies {
		changes.poll.RejectedKeys = append(changes.poll.RejectedKeys, copied.ID)
	}
	if none := (&hivehub.AccessKey{}).Grants(); k.record != nil && !k.record.AllowedFunctions.Equal(none) {
		changes.update.Keys = append(changes.update.Keys, hivehub.KeyUpdate{KeyID: k.record.ID, Permissions: none, ExpiresAtMs: k.record.ExpiresAtMs})
	}
}
