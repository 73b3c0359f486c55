package meter

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// disruption is a temporary fault, such as an election or a stalled log, together with the client load during it.
type disruption struct {
	name string
	// clients is the number of clients. They all send a request to the same node at the same moments, and wait for the
	// answer.
	clients int
	every   time.Duration
	// after is how long the clients have been sending when the fault begins. It is negative if they start after the
	// fault.
	after  time.Duration
	inject func(*rig)
}

func during(span time.Duration, set func(*rig, bool)) func(*rig) {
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

// lateConsent lets every node's consent to lending expire, and then makes the clients' node miss the first round of
// renewals.
func lateConsent(r *rig) {
	late := r.nodes[1]
	late.set(&late.missesConsent, true)
	during(6*time.Second, (*rig).dropConsents)(r)
	time.Sleep(ledger.ConsentRenewInterval / 2)
	late.set(&late.missesConsent, false)
}

var disruptions = []disruption{
	{"many clients begin at once", 300, time.Second, 0, func(*rig) {}},
	{"the log stalls", 16, 50 * time.Millisecond, 0, during(1500*time.Millisecond, (*rig).rejectTicks)},
	{"the leader does not answer", 16, 50 * time.Millisecond, 100 * time.Millisecond, during(1500*time.Millisecond, cutOff)},
	{"a new lender has just begun", 16, 50 * time.Millisecond, -consentRetryDelay, election(0)},
	{"a leader is elected", 16, 50 * time.Millisecond, 100 * time.Millisecond, election(1500 * time.Millisecond)},
	{"consent lapses for six seconds", 16, 50 * time.Millisecond, 0, during(6*time.Second, (*rig).dropConsents)},
	{"one node consents a round after the others", 16, 50 * time.Millisecond, 0, lateConsent},
}

// A tenant that uses 1/30 of its rate limit and almost none of its monthly quota must never be rejected, whatever the
// disruption.
func TestMeter_NeverRefusesFarFromTheLimits(t *testing.T) {
	for _, h := range disruptions {
		t.Run(h.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := planned(1, plan{10_000, 20_000})
				a.Limits.RequestsPerMonth = tenancy.LimitOf(1_000_000_000)
				if admitted, refused := h.run(t, a); len(refused) > 0 {
					t.Errorf("%d admitted and %d refused, the first with: %v", len(admitted), len(refused), refused[0])
				}
			})
		})
	}
}

// A tenant sends three times its rate limit. Letting requests wait during a disruption must not admit more than the
// limit.
func TestMeter_WaitingDoesNotExceedTheRate(t *testing.T) {
	const rate, burst = 100, 200
	for _, h := range disruptions {
		t.Run(h.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				admitted, refused := h.run(t, planned(1, plan{rate, burst}))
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

// run sends a tenant's requests while the disruption happens. It returns the times of the admitted requests and the
// errors of the rejected ones.
func (h disruption) run(t *testing.T, a *tenancy.Account) (admitted []time.Time, refused []error) {
	r := newLendingRig(t, 3, a)
	defer r.close()
	time.Sleep(5 * time.Second) // wait until all nodes have joined the ledger
	var mu sync.Mutex
	var all sync.WaitGroup
	all.Go(func() {
		time.Sleep(h.after)
		h.inject(r)
	})
	time.Sleep(-h.after)
	synctest.Wait()
	for range h.clients {
		all.Go(func() {
			for began := time.Now(); time.Since(began) < 9*time.Second; time.Sleep(h.every - time.Since(began)%h.every) {
				err := r.nodes[1].request(a.ID, false)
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

// A leader that resumes lending after the nodes' consent has expired has an empty pool, so requests must wait as long
// as for a new leader.
func TestMeter_WaitsLongerAfterLendingResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newLendingRig(t, 3, planned(1, plan{10_000, 20_000}))
		defer r.close()
		time.Sleep(5 * time.Second)
		m, rate := r.nodes[1].Meter, ledger.Rate{PerSecond: 10_000 * ledger.Micro}
		if wait := m.maxBucketWait(rate, m.now()); wait >= longestBucketWait {
			t.Fatalf("a request waits %v for a lender of long standing", wait)
		}
		during(6*time.Second, (*rig).dropConsents)(r)
		// The node may have missed the round in which the others consented again.
		time.Sleep(ledger.ConsentRenewInterval + consentRetryDelay)
		if wait := m.maxBucketWait(rate, m.now()); wait != longestBucketWait {
			t.Errorf("a request waits %v for a lender that is back, want %v", wait, longestBucketWait)
		}
	})
}
