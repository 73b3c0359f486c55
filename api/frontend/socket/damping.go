package socket

import (
	"context"
	"hash/maphash"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// This file delays the answers to invalid credentials, for all frontends together.

const (
	// FreeFailures is how many failures in a row are answered without delay; each is forgotten after failureDecay.
	FreeFailures = 100
	failureDecay = 50 * time.Millisecond
	// ResponseDelay is how long the response to a further failure is delayed.
	ResponseDelay = 100 * time.Millisecond
	// maxDelayed is the maximum number of delayed responses; beyond it, responses are sent immediately.
	maxDelayed = 512
	// dampingSlots bounds the memory for failures. Addresses and keys that share a slot share its count.
	dampingSlots = 1 << 13
)

// Damping delays the responses to invalid credentials, by client address and by key id. Only the refusal is delayed: a
// valid key is never slowed down, even while somebody guesses its secret (docs/decisions/authentication.md). Safe for concurrent use.
type Damping struct {
	seed    maphash.Seed
	slots   [dampingSlots]atomic.Int64 // when all failures of the slot are forgotten, in nanoseconds since begin
	begin   time.Time
	delayed chan struct{} // one element for each delayed response
}

// NewDamping returns a Damping without failures.
func NewDamping() *Damping {
	return &Damping{seed: maphash.MakeSeed(), begin: time.Now(), delayed: make(chan struct{}, maxDelayed)}
}

// Failed records invalid credentials and reports whether to delay the response. A nil Damping delays nothing.
func (d *Damping) Failed(now time.Time, address, credential string) bool {
	if d == nil {
		return false
	}
	slow := d.count(now, "a"+address)
	if key, err := tenancy.ParseKey(credential); err == nil {
		slow = d.count(now, "k"+key.ID) || slow
	}
	return slow
}

// count adds a failure to a slot and reports whether there are too many.
func (d *Damping) count(now time.Time, who string) bool {
	slot := &d.slots[maphash.String(d.seed, who)%dampingSlots]
	at := int64(now.Sub(d.begin))
	for {
		was := slot.Load()
		next := max(was, at) + int64(failureDecay)
		if next-at > int64(FreeFailures*failureDecay) {
			return true // not recorded: a client that stops is free again soon
		}
		if slot.CompareAndSwap(was, next) {
			return false
		}
	}
}

// Delay waits, unless maxDelayed responses are waiting or the client disconnects.
func (d *Damping) Delay(ctx context.Context) {
	select {
	case d.delayed <- struct{}{}:
		defer func() { <-d.delayed }()
	default:
		return
	}
	timer := time.NewTimer(ResponseDelay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
