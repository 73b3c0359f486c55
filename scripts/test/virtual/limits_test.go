package virtual

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

const (
	month       = 5_000
	rate, burst = 100, 200
	// monthClients and rateClients are the numbers of clients per node, of the tenant with the monthly limit and of the
	// one with the rate limit.
	monthClients, rateClients = 64, 12
)

// limited is a cluster whose tenants use up their limits under faults.
type limited struct {
	t         *testing.T
	cluster   *apitest.Cluster
	endpoints [3]atomic.Pointer[endpoint] // nil while a node is down
	late      atomic.Int64                // the maximum delay of a message, in nanoseconds
	random    *rand.Rand                  // for the faults

	mu         sync.Mutex
	charged    uint64 // guarded by mu: requests charged to the month
	unanswered uint64 // guarded by mu: requests whose node died; they may be charged
	admitted   []span // guarded by mu: requests admitted by the rate limit
}

// span is the duration of a request. It was admitted at some time within it.
type span struct{ asked, answered time.Time }

// TestLimits_UnderFaults uses up a monthly and a rate limit on three nodes that are isolated, slow, killed and deposed,
// with wrong clocks. The limits are never exceeded, the rate limit in no time window. After the faults, the rest of the
// month can be used up, and all of it is billed.
func TestLimits_UnderFaults(t *testing.T) {
	length, random := time.Duration(cluster.Size(size.Long(1, 3), 30))*time.Minute, seed.Rand(t)
	synctest.Test(t, func(t *testing.T) {
		w := newLimited(t, random)
		monthID, monthKey := w.tenant("month", tenancy.Limits{RequestsPerMonth: tenancy.LimitOf(month)})
		_, rateKey := w.tenant("rate", tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(rate), Burst: tenancy.LimitOf(burst)})
		well := make(chan struct{})
		var asking sync.WaitGroup
		for at := range w.endpoints {
			for range monthClients {
				client := newRandom(random)
				asking.Go(func() { w.useMonth(client, at, monthKey, length, well) })
			}
			for range rateClients {
				client := newRandom(random)
				asking.Go(func() { w.useRate(client, at, rateKey, well) })
			}
		}
		w.injectFaults(length)
		close(well)
		asking.Wait()
		time.Sleep(time.Minute)
		w.checkMonth(monthID)
		w.checkRate()
	})
}

func newLimited(t *testing.T, random *rand.Rand) *limited {
	w := &limited{t: t, random: newRandom(random)}
	w.late.Store(int64(time.Millisecond))
	delays := seed.Rand(t)
	network := &apitest.Network{Delay: func() time.Duration { return randomDuration(delays, time.Duration(w.late.Load())) }}
	w.cluster = apitest.StartWith(t, len(w.endpoints), apitest.Options{Network: network})
	for i, n := range w.cluster.Nodes {
		w.endpoints[i].Store(newEndpoint(t, n))
	}
	return w
}

func (w *limited) tenant(name string, limits tenancy.Limits) (tenancy.ID, string) {
	leader := w.cluster.Leader(w.t)
	operator := w.cluster.Operator(w.t, leader)
	account, err := leader.Service.Components().Tenants.Create(w.t.Context(), operator, tenants.Spec{Name: name, Limits: limits})
	if err != nil {
		w.t.Fatal(err)
	}
	key, err := leader.Service.Components().Keys.Create(w.t.Context(), operator, keys.Spec{Tenant: account.ID.String(), Name: name, Permissions: tenancy.EveryPermission()})
	if err != nil {
		w.t.Fatal(err)
	}
	for _, n := range w.cluster.Nodes {
		apitest.Authenticate(w.t, n, key.Text)
	}
	return account.ID, key.Text
}

// ask sends a query that runs on the node that receives it. It returns false if the node is down or dies meanwhile.
func (w *limited) ask(at int, key string) (answer, bool) {
	d := w.endpoints[at].Load()
	if d == nil {
		return answer{}, false
	}
	a := d.ask(w.t, key, map[string]any{"query": "RETURN 1", "consistency": "local"})
	if d.life.Err() == nil {
		return a, true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.unanswered++
	return answer{}, false
}

// useMonth sends requests at a pace at which the month would just last as long as the faults, and then until it is used
// up.
func (w *limited) useMonth(random *rand.Rand, at int, key string, length time.Duration, well <-chan struct{}) {
	for {
		time.Sleep(randomDuration(random, 2*length*time.Duration(monthClients*len(w.endpoints))/month))
		got, heard := w.ask(at, key)
		if got.charged {
			w.mu.Lock()
			w.charged++
			w.mu.Unlock()
		}
		if heard && got.code == apierror.QuotaExceeded && isClosed(well) {
			return
		}
	}
}

// useRate sends far more requests than the rate allows. In each minute, all clients pause for 20 s, so that the burst
// is restored; then all use the same node, which gets nearly the whole rate; then each uses its own, so that the shares
// move during the faults.
func (w *limited) useRate(random *rand.Rand, at int, key string, well <-chan struct{}) {
	for !isClosed(well) {
		time.Sleep(randomDuration(random, 150*time.Millisecond))
		time.Sleep(time.Duration(20-time.Now().Second()) * time.Second)
		to := at
		if time.Now().Second() < 40 {
			to = w.busiest()
		}
		asked := time.Now()
		if got, _ := w.ask(to, key); got.charged {
			w.mu.Lock()
			w.admitted = append(w.admitted, span{asked, time.Now()})
			w.mu.Unlock()
		}
	}
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// checkMonth compares the admitted requests with the limit and with the settled ones.
func (w *limited) checkMonth(id tenancy.ID) {
	for _, n := range w.cluster.Nodes {
		book := n.Machine.Ledger().Book(id)
		if book == nil || len(book.Months) != 1 {
			w.t.Fatalf("%s: got the usage %+v, want one month", n.Name, book)
		}
		settled, lost := book.Months[0].Totals.Requests, book.Months[0].Lost.Requests
		w.t.Logf("%s: monthly limit %d: %d requests admitted, %d settled, %d without a response, %d unknown", n.Name, month, w.charged, settled, w.unanswered, lost)
		switch {
		case w.charged > month || settled > month:
			w.t.Errorf("%d requests admitted and %d settled, want at most %d", w.charged, settled, month)
		case settled < month*99/100:
			w.t.Errorf("only %d of %d requests could be used, want at least 99 %%", settled, month)
		case settled < w.charged || settled > w.charged+w.unanswered || lost != 0:
			w.t.Errorf("%d requests settled and %d unknown, want %d to %d and 0", settled, lost, w.charged, w.charged+w.unanswered)
		}
	}
}

// checkRate checks every time window: requests that began and ended within it were admitted in it.
func (w *limited) checkRate() {
	slices.SortFunc(w.admitted, func(a, b span) int { return a.asked.Compare(b.asked) })
	for _, window := range []time.Duration{time.Second, 10 * time.Second} {
		most := 0
		for i, first := range w.admitted {
			end, count := first.asked.Add(window), 0
			for _, one := range w.admitted[i:] {
				if one.asked.After(end) {
					break
				}
				if !one.answered.After(end) {
					count++
				}
			}
			most = max(most, count)
		}
		limit := burst + rate*int(window/time.Second)
		w.t.Logf("%d requests admitted by the rate limit, at most %d in %v; the limit is %d", len(w.admitted), most, window, limit)
		if most > limit {
			w.t.Errorf("%d requests admitted within %v, want at most %d", most, window, limit)
		}
	}
}
