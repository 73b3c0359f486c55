package meter

import (
	"math"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// advance holds the rate tokens that the leader has lent to this node in advance. The node can admit that many requests
// without asking.
type advance struct {
	// spent counts the advance tokens used since the process started. It may rise up to ahead, until the time endsNs.
	spent, ahead atomic.Uint64
	endsNs       atomic.Int64
	// The node asks for more tokens when spent reaches lowWater or at the time renewNs. Both are pushed out while a
	// request for tokens is in flight.
	lowWater atomic.Uint64
	renewNs  atomic.Int64
}

// take uses one token that was lent in advance, if there is one, and reports whether it is time to ask the leader for
// more.
func (p *advance) take(now int64) (taken, ask bool) {
	if now >= p.endsNs.Load() {
		return false, false
	}
	for {
		spent := p.spent.Load()
		if spent >= p.ahead.Load() {
			return false, false
		}
		if p.spent.CompareAndSwap(spent, spent+1) {
			return true, spent+1 >= p.lowWater.Load() || now >= p.renewNs.Load()
		}
	}
}

// postpone suppresses further requests for advance tokens until the leader answers or the given time is reached.
func (p *advance) postpone(until int64) {
	p.lowWater.Store(math.MaxUint64)
	p.renewNs.Store(until)
}

// update stores the advance tokens that the leader lent in answer to a request sent at the time sent.
func (p *advance) update(ahead uint64, sent int64) {
	left := minus(ahead, p.spent.Load())
	p.ahead.Store(ahead)
	p.endsNs.Store(sent + int64(ledger.LeaseDuration))
	p.lowWater.Store(ahead - left/2)
	p.renewNs.Store(sent + int64(ledger.LeaseDuration)/2)
}

func (p *advance) left(now int64) uint64 {
	if now >= p.endsNs.Load() {
		return 0
	}
	return minus(p.ahead.Load(), p.spent.Load())
}
