package hubpoll

import (
	"container/list"
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/hivehub"
)

// class is a kind of call.
type class uint8

const (
	waitedFor  class = iota // a request or an operator's command waits
	keyListing              // and the calls about single keys that follow from it
	activeUser
	usageReport
	idleUser // and the probe of the contact with the hub
	classCount
)

// weights divide the rate among the classes that have calls waiting. None can starve another.
var weights = [classCount]int{waitedFor: 8, keyListing: 8, activeUser: 4, usageReport: 4, idleUser: 1}

// pacedSecond is a little longer than a second, so that calls which overtake each other still arrive within the rate.
const pacedSecond = 1020 * time.Millisecond

// pacer lets calls go one at a time, evenly spaced, without a burst. Its callers bound how many wait.
type pacer struct {
	interval time.Duration
	wake     chan struct{} // capacity 1

	mu      sync.Mutex
	waiting [classCount]list.List // guarded by mu; of chan struct{}
	credit  [classCount]int       // guarded by mu
}

func newPacer(perSecond int) *pacer {
	return &pacer{interval: pacedSecond / time.Duration(perSecond), wake: make(chan struct{}, 1)}
}

// paced returns a context whose calls to the hub wait for their turn.
func (p *pacer) paced(ctx context.Context, c class) context.Context {
	return hivehub.WithPacing(ctx, func(ctx context.Context) error { return p.wait(ctx, c) })
}

func (p *pacer) wait(ctx context.Context, c class) error {
	turn := make(chan struct{})
	p.mu.Lock()
	place := p.waiting[c].PushBack(turn)
	p.mu.Unlock()
	signal(p.wake)
	select {
	case <-turn:
		return nil
	case <-ctx.Done():
		p.mu.Lock()
		defer p.mu.Unlock()
		p.waiting[c].Remove(place) // nothing if it was released meanwhile
		return context.Cause(ctx)
	}
}

// run releases calls until ctx ends. It begins with a pause, since the previous leader may just have made a call.
func (p *pacer) run(ctx context.Context) {
	for leader.Sleep(ctx, p.interval) {
		for !p.release() {
			select {
			case <-p.wake:
			case <-ctx.Done():
				return
			}
		}
	}
}

// release lets one call go, chosen by smooth weighted round-robin, and reports whether any was waiting.
func (p *pacer) release() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	best, total := classCount, 0
	for c := range classCount {
		if p.waiting[c].Len() == 0 {
			continue
		}
		p.credit[c] += weights[c]
		total += weights[c]
		if best == classCount || p.credit[c] > p.credit[best] {
			best = c
		}
	}
	if best == classCount {
		return false
	}
	p.credit[best] -= total
	close(p.waiting[best].Remove(p.waiting[best].Front()).(chan struct{}))
	return true
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
