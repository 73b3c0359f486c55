package hubpoll

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/hivehub"
)

// RenewalDue reports whether a request with a key should have it validated again. The last third of its lifetime leaves time
// for that, so that a key in use never waits.
func (c *Config) RenewalDue(key *hivehub.ValidatedKey, now time.Time) bool {
	return now.UnixMilli() >= min(key.ValidatedAtMs+c.KeyLifetime.Milliseconds()*2/3, key.EndsAtMs(c.KeyLifetime))
}

// AdmitKey has a key validated, and its user given a tenant. It returns nil when the machine has both, and
// hivehub.ErrKeyRejected or ErrUnknownUser if the hub does not accept them.
func (p *Poller) AdmitKey(ctx context.Context, key hivehub.AccessKey) error {
	return p.await(ctx, func(t *term) *outcome { return t.admitKey(key) })
}

// Renew has a key validated again if that is due. It does not wait.
func (p *Poller) Renew(key hivehub.AccessKey) {
	if t := p.current.Load(); t != nil {
		t.admitKey(key)
	}
}

// admitKey keeps unknown keys apart from known ones: they have their own bounds, and at most half of the rate.
func (t *term) admitKey(key hivehub.AccessKey) *outcome {
	validate := func(c class) func(context.Context) error {
		return func(ctx context.Context) error { return t.validate(ctx, c, key) }
	}
	now := time.Now()
	known, ok := t.hub.ValidatedKey(key.ID)
	switch {
	case t.KeyLifetime == 0 || t.rejected.has(key.ID):
		return settled(hivehub.ErrKeyRejected)
	case !ok:
		return t.unknownKeys.join(key.ID, "", func() bool { return t.unknownBudget.Allow(now) }, validate(unknownKey))
	case now.UnixMilli() >= known.EndsAtMs(t.KeyLifetime):
		return t.knownKeys.join(key.ID, known.UserID, nil, validate(expiredKey))
	case t.RenewalDue(known, now) && !t.renewed.has(key.ID):
		t.knownKeys.join(key.ID, known.UserID, nil, validate(renewedKey))
	}
	return t.admitUser(known.UserID)
}

func (t *term) validate(ctx context.Context, c class, key hivehub.AccessKey) error {
	defer func() { t.renewed.set(key.ID, 2*t.recordEvery()) }() // until the answer is in the log, or before the next try
	accepted, err := t.Client.ValidateKey(t.pacer.paced(ctx, c), key)
	t.noteValidation(err)
	if err == nil {
		err = t.admitUser(accepted.UserID).wait(ctx)
	}
	known, isKnown := t.hub.ValidatedKey(key.ID)
	if errors.Is(err, hivehub.ErrKeyRejected) || errors.Is(err, ErrUnknownUser) {
		t.rejected.set(key.ID, hivehub.UnknownMemory)
		if isKnown {
			t.recorder.record(true, func(p *hivehub.Poll) { p.RejectedKeys = append(p.RejectedKeys, key.ID) })
		}
	}
	if err != nil {
		return err
	}
	same := isKnown && known.UserID == accepted.UserID && known.HubID == accepted.HubID && known.ExpiresAtMs == accepted.ExpiresAtMs &&
		known.Functions.Equal(accepted.Functions)
	urgent := !same || time.Until(time.UnixMilli(known.EndsAtMs(t.KeyLifetime))) < 3*t.recordEvery()
	recorded := t.recorder.record(urgent, func(p *hivehub.Poll) { p.Keys = append(p.Keys, accepted) })
	if urgent {
		return recorded.wait(ctx)
	}
	return nil
}

func (t *term) noteValidation(err error) {
	switch {
	case err == nil:
		t.count(func(c *hivehub.Counts) { c.Learned++ })
		t.setFaults(func(f *Faults) { f.Validation = "" })
	case errors.Is(err, hivehub.ErrKeyRejected):
		t.count(func(c *hivehub.Counts) { c.Unknown++ })
	case !hivehub.Unavailable(err):
		t.Logger.Warn("a key was not validated", "error", err)
		t.setFaults(func(f *Faults) { f.Validation = err.Error() })
	}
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
