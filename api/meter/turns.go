package meter

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// maxPaced bounds the requests of one tenant that wait in AdmitPaced on this node.
	maxPaced = 256
	// longestPacedWait is for requests without a shorter time limit.
	longestPacedWait = time.Minute
)

// pacedQueue holds a tenant's requests that wait for a token, in the order of their arrival. Only the first one asks for it.
type pacedQueue struct {
	count atomic.Int32
	// urgent counts those that wait beside the queue. The queue leaves a token to them unless they had the last one.
	urgent        atomic.Int32
	urgentHadLast atomic.Bool
	first         atomic.Pointer[chan struct{}] // full while a request is the first; nil until one has waited
}

// AdmitPaced is AdmitWithin for a client that does not retry. Above the rate, the request waits for a token until its context ends.
// An urgent one does not wait for its turn. within may be called twice.
func (t *Tenant) AdmitPaced(urgent bool, within func() (context.Context, context.CancelFunc)) error {
	if t.paced.count.Load() == 0 && t.admit(within) == nil {
		return nil
	}
	defer t.paced.count.Add(-1)
	if t.paced.count.Add(1) > maxPaced {
		return t.countRefusal(ErrRate)
	}
	request, done := within()
	defer done()
	ctx, cancel := context.WithTimeout(request, longestPacedWait)
	defer cancel()
	if urgent {
		t.paced.urgent.Add(1)
		defer t.paced.urgent.Add(-1)
	} else {
		t.paced.first.CompareAndSwap(nil, new(make(chan struct{}, 1)))
		select {
		case *t.paced.first.Load() <- struct{}{}:
			defer func() { <-*t.paced.first.Load() }()
		case <-ctx.Done():
			return t.countRefusal(ErrRate)
		}
	}
	return t.countRefusal(t.awaitToken(ctx, urgent))
}

// awaitToken asks for a token whenever the next one is due.
func (t *Tenant) awaitToken(ctx context.Context, urgent bool) error {
	for {
		if s := t.QuotaStatus(); s.Terms != nil && s.Rated && s.PerSecond == 0 { // no token will come
			return ErrRate
		}
		if urgent || t.paced.urgent.Load() == 0 || t.paced.urgentHadLast.Load() {
			if t.admit(func() (context.Context, context.CancelFunc) { return ctx, func() {} }) == nil {
				t.paced.urgentHadLast.Store(urgent)
				return nil
			}
			if !t.meter.config.HasLeader() { // the client does better to try another node
				return ErrRate
			}
		}
		next := time.Duration(max(t.QuotaStatus().NextInNs, t.emptyNs.Load()-t.meter.now()))
		if !pause(ctx, nil, min(max(next, time.Millisecond), askInterval)) {
			return ErrRate
		}
	}
}
