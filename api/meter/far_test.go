package meter

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/scripts/bubble"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// hitch is something that a busy cluster does now and then.
type hitch struct {
	name string
	// clients send a request to one node at the same moments, and wait for its answer.
	clients int
	every   time.Duration
	// after is how long they have sent when it happens; less than 0 if they begin later.
	after  time.Duration
	happen func(*rig)
}

func lasting(span time.Duration, set func(*rig, bool)) func(*rig) {
	return func(r *rig) {
		set(r, true)
		time.Sleep(span)
		set(r, false)
	}
}

func election(span time.Duration) func(*rig) {
	return func(r *rig) {
		r.depose()
		time.Sleep(span)
		r.leadAt("n3")
	}
}

func cutOff(r *rig, cut bool) { r.nodes[1].set(&r.nodes[1].cut, cut) }

// lateConsent is a lapse of all consent, after which the clients' node misses a round.
func lateConsent(r *rig) {
	late := r.nodes[1]
	late.set(&late.unheard, true)
	lasting(6*time.Second, (*rig).hush)(r)
	time.Sleep(ledger.RestEvery / 2)
	late.set(&late.unheard, false)
}

var hitches = []hitch{
	{"many clients begin at once", 300, time.Second, 0, func(*rig) {}},
	{"the log stalls", 16, 50 * time.Millisecond, 0, lasting(1500*time.Millisecond, (*rig).refuse)},
	{"the leader does not answer", 16, 50 * time.Millisecond, 100 * time.Millisecond, lasting(1500*time.Millisecond, cutOff)},
	{"a new lender has just begun", 16, 50 * time.Millisecond, -soon, election(0)},
	{"a leader is elected", 16, 50 * time.Millisecond, 100 * time.Millisecond, election(1500 * time.Millisecond)},
	{"consent lapses until there are shares", 16, 50 * time.Millisecond, 0, lasting(6*time.Second, (*rig).hush)},
	{"one node consents a round after the others", 16, 50 * time.Millisecond, 0, lateConsent},
}

// TestMeter_NeverRefusesFarFromTheLimits: the tenant uses a thirtieth of its rate, and next to nothing of its month.
func TestMeter_NeverRefusesFarFromTheLimits(t *testing.T) {
	for _, h := range hitches {
		t.Run(h.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				a := planned(1, plan{10_000, 20_000})
				a.Limits.RequestsPerMonth = tenancy.LimitOf(1_000_000_000)
				if admitted, refused := h.meet(t, a); len(refused) > 0 {
					t.Errorf("%d admitted and %d refused, the first with: %v", len(admitted), len(refused), refused[0])
				}
			})
		})
	}
}

// TestMeter_WaitingDoesNotExceedTheRate: the tenant asks for three times its rate.
func TestMeter_WaitingDoesNotExceedTheRate(t *testing.T) {
	const rate, burst = 100, 200
	for _, h := range hitches {
		t.Run(h.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				admitted, refused := h.meet(t, planned(1, plan{rate, burst}))
				level, last := float64(burst), admitted[0]
				for i, at := range admitted {
					if level, last = min(burst, level+rate*at.Sub(last).Seconds())-1, at; level < -1e-6 {
						t.Fatalf("request %d was admitted from an empty bucket", i)
					}
				}
				if len(refused) == 0 {
					t.Error("nothing was refused")
				}
			})
		})
	}
}

// meet has a tenant's clients meet the hitch. It returns when the rate admitted requests, and why others were refused.
func (h hitch) meet(t *testing.T, a *tenancy.Account) (admitted []time.Time, refused []error) {
	r := newLendingRig(t, 3, a)
	defer r.close()
	time.Sleep(5 * time.Second) // until the nodes know each other
	var mu sync.Mutex
	var all sync.WaitGroup
	all.Go(func() {
		time.Sleep(h.after)
		h.happen(r)
	})
	time.Sleep(-h.after)
	synctest.Wait()
	for range h.clients {
		all.Go(func() {
			for began := time.Now(); time.Since(began) < 9*time.Second; time.Sleep(h.every - time.Since(began)%h.every) {
				err := r.nodes[1].ask(a.ID, false)
				mu.Lock()
				if err == nil {
					admitted = append(admitted, time.Now())
				} else {
					refused = append(refused, err)
				}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	return admitted, refused
}

// A lender that comes back after its consent has lapsed has an empty bucket, like a new one.
func TestMeter_WaitsForALenderThatIsBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := newLendingRig(t, 3, planned(1, plan{10_000, 20_000}))
		defer r.close()
		time.Sleep(5 * time.Second)
		m, rate := r.nodes[1].Meter, ledger.Rate{PerSecond: 10_000 * ledger.Micro}
		if wait := m.maxBucketWait(rate, m.now()); wait >= longestBucketWait {
			t.Fatalf("a request waits %v for a lender of long standing", wait)
		}
		lasting(6*time.Second, (*rig).hush)(r)
		time.Sleep(ledger.RestEvery + soon) // the node may have missed the round in which the others consented again
		if wait := m.maxBucketWait(rate, m.now()); wait != longestBucketWait {
			t.Errorf("a request waits %v for a lender that is back, want %v", wait, longestBucketWait)
		}
	})
}
