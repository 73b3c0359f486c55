package hubpoll

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// ErrKeyRejected says that the hub's record of a key is missing, inactive, expired or for another service.
var ErrKeyRejected = errors.New("HiveHub does not accept the access key")

// errKeyUnconfirmed is the fault of a key whose 404 may be the route's.
var errKeyUnconfirmed = errors.New("a 404 does not count while the route answers for no other key either")

// Admit gives a user whom the gateway names a tenant, and records the hub's key that it names, unless hubKeyID is "". It
// returns nil when the machine has both, and ErrUnknownUser or ErrKeyRejected if the hub does not accept them.
func (p *Poller) Admit(ctx context.Context, userID, hubKeyID string) error {
	err := p.await(ctx, func(t *term) *outcome { return t.admitUser(userID) })
	if err != nil || hubKeyID == "" {
		return err
	}
	return p.await(ctx, func(t *term) *outcome { return t.admitKey(userID, hubKeyID) })
}

func (t *term) admitKey(userID, hubID string) *outcome {
	id := hivehub.ValidatedKeyID(hubID, userID)
	if _, known := t.hub.ValidatedKey(id); known {
		return settled(nil)
	}
	if t.rejected.has(hubID) {
		return settled(ErrKeyRejected)
	}
	return t.newKeys.join(id, userID, func(ctx context.Context) error {
		if err := t.checkNotRevoked(ctx, hubID); err != nil {
			return err
		}
		asked := time.Now()
		key, err := t.Client.AccessKey(t.pacer.paced(ctx, waitedFor), hubID)
		if errors.Is(err, hivehub.ErrNotFound) {
			key, err = t.confirmUnknownKey(ctx, hubID)
		}
		if err != nil {
			return err
		}
		if !key.Works(time.Now()) {
			t.count(func(c *hivehub.Counts) { c.Unknown++ })
			t.rejected.set(hubID, absentMemory)
			return ErrKeyRejected
		}
		t.count(func(c *hivehub.Counts) { c.Learned++ })
		return t.recordKey(&key, userID, asked).wait(ctx)
	})
}

// checkNotRevoked refuses a key that an operator has revoked, and whose record is lost. The hub may still have it, and is told again.
func (t *term) checkNotRevoked(ctx context.Context, hubID string) error {
	if cells, ok := t.Placer.(interface{ Publish(context.Context) }); ok {
		cells.Publish(ctx) // the home answers a new tenant with the keys of its user's earlier ones
	}
	revoked, _, err := t.Machine.Directory().Revocation(tenancy.RouteOfHubKey(hubID))
	if err != nil || !revoked {
		return err
	}
	t.RevokeKey(hubID)
	t.rejected.set(hubID, absentMemory)
	return ErrKeyRejected
}

// confirmUnknownKey follows the 404 for a key, which a proxy may have answered in the hub's place. If the route answers for another
// key, and then gives 404 for this one again, the result is an inactive key. Without another key that works, the listing decides.
func (t *term) confirmUnknownKey(ctx context.Context, hubID string) (hivehub.AccessKey, error) {
	others := t.knownKeys()
	maps.DeleteFunc(others, func(other string, key *knownKey) bool { return other == hubID || len(key.copies) == 0 })
	if len(others) == 0 {
		listed, err := t.listKeys(ctx, waitedFor)
		return listed[hubID], err
	}
	ctx = t.pacer.paced(ctx, waitedFor)
	if !t.keyRouteAnswers(ctx, maps.Keys(others)) {
		return hivehub.AccessKey{}, fmt.Errorf("key %s: %w", hubID, errKeyUnconfirmed)
	}
	key, err := t.Client.AccessKey(ctx, hubID)
	if errors.Is(err, hivehub.ErrNotFound) {
		return hivehub.AccessKey{}, nil
	}
	return key, err
}

// keyRouteAnswers reports whether the route of single keys answers for one of the first few.
func (t *term) keyRouteAnswers(ctx context.Context, hubIDs iter.Seq[string]) bool {
	asked := 0
	for hubID := range hubIDs {
		_, err := t.Client.AccessKey(ctx, hubID)
		asked++
		if err == nil || asked == maxWitnesses {
			return err == nil
		}
	}
	return false
}

func (t *term) recordKey(key *hivehub.AccessKey, userID string, asked time.Time) *outcome {
	return t.recorder.record(true, func(a *answers) { a.poll.Keys = append(a.poll.Keys, validated(key, userID, asked)) })
}

func validated(key *hivehub.AccessKey, userID string, asked time.Time) hivehub.ValidatedKey {
	return hivehub.ValidatedKey{
		ID: hivehub.ValidatedKeyID(key.ID, userID), UserID: userID, HubID: key.ID, Permissions: key.Grants(),
		ValidatedAtMs: asked.UnixMilli(), ExpiresAtMs: key.ExpiresAtMs,
	}
}

// GenerateKey has the hub generate a key. The caller stores it as a tenant's key, or else calls RevokeKey.
func (p *Poller) GenerateKey(ctx context.Context, order hivehub.KeyOrder) (hivehub.AccessKey, tenancy.Secret, error) {
	t := p.current.Load()
	if t == nil {
		return hivehub.AccessKey{}, tenancy.Secret{}, hivehub.ErrNotRunning
	}
	return t.Client.GenerateKey(t.pacer.paced(ctx, waitedFor), order)
}

// AdmitAtGateway lets the gateway name a key that the hub has generated after a moment, and that the cluster has stored.
func (p *Poller) AdmitAtGateway(key *hivehub.AccessKey, userID string, asked time.Time) {
	if t := p.current.Load(); t != nil && len(hivehub.ValidatedKeyID(key.ID, userID)) <= hivehub.MaxValidatedKeyID {
		t.recordKey(key, userID, asked) // if that fails, the next listing records it
	}
}

// ReadKey returns the hub's record of a key.
func (p *Poller) ReadKey(ctx context.Context, hubID string) (hivehub.AccessKey, error) {
	t := p.current.Load()
	if t == nil {
		return hivehub.AccessKey{}, hivehub.ErrNotRunning
	}
	return t.Client.AccessKey(t.pacer.paced(ctx, waitedFor), hubID)
}

// RevokeKey tells the hub of a revocation in the background. If the term ends first, the next leader finds the key active in the
// listing and revoked in the registry, and tells the hub then.
func (p *Poller) RevokeKey(hubID string) {
	if t := p.current.Load(); t != nil {
		t.unsent.add(hubID)
		signal(t.revoked)
	}
}

// sendRevocations tells the hub of the keys that were revoked here. Those that fail stay for the next call.
func (t *term) sendRevocations(ctx context.Context) error {
	hubIDs := t.unsent.take()
	return forEach(ctx, t.workers(), len(hubIDs), func(i int) error {
		err := t.Client.RevokeKey(t.pacer.paced(ctx, keyListing), hubIDs[i])
		if err == nil || errors.Is(err, hivehub.ErrNotFound) { // if the 404 was a proxy's, the listing shows the key as active
			return nil
		}
		t.unsent.add(hubIDs[i])
		return fmt.Errorf("tell the hub that key %s is revoked: %w", hubIDs[i], err)
	})
}

// Refusals remembers the keys that the hub has refused, on a node that asks it in order to find a key's cell. The zero value is
// ready. It is safe for concurrent use.
type Refusals struct{ keys holds }

// Has reports whether a key was refused within hivehub.UnknownMemory.
func (r *Refusals) Has(keyID string) bool { return r.keys.has(keyID) }

// Add remembers a key. The caller bounds its calls to a few a second, since each visits all keys.
func (r *Refusals) Add(keyID string) {
	r.keys.sweep()
	r.keys.set(keyID, hivehub.UnknownMemory)
}
