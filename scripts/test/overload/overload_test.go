package overload

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

// sending is how long clients begin new work.
const sending = 30 * time.Second

type scenario struct {
	mixture   []client
	loads     []int // rising; each is another tenant's
	roundTrip time.Duration
	nuisances []nuisance
}

type world struct {
	t           *testing.T
	network     *apitest.Network
	cluster     *apitest.Cluster
	began, ends time.Time
	clients     sync.WaitGroup

	mu   sync.Mutex
	left []net.Conn // guarded by mu
}

func TestOverload_Written(t *testing.T) {
	for name, s := range map[string]scenario{
		"sessions far from the leader": {[]client{{bolt, 1, 0, 300}}, size.Long([]int{1, 100}, []int{1, 30, 200}), 80 * time.Millisecond, nil},
		"long transactions":            {[]client{{bolt, 40, 1, 0}}, size.Long([]int{1, 30}, []int{1, 2, 100}), time.Millisecond, nil},
		"long transactions far apart":  {[]client{{bolt, 20, 0, 100}}, []int{1, 35}, 80 * time.Millisecond, nil},
		"every frontend and nuisance":  {[]client{{bolt, 1, 2, 10}, {rest, 1, 2, 10}, {mcp, 1, 2, 10}, {rpc, 1, 2, 10}}, []int{1, size.Long(10, 100)}, time.Millisecond, nuisances},
	} {
		t.Run(name, s.run)
	}
}

func TestOverload_Drawn(t *testing.T) {
	random := seed.Rand(t)
	for i := range size.Long(1, 6) {
		s := draw(random)
		s.loads = size.Some(s.loads, 0, 1)
		t.Run(fmt.Sprint(i), s.run)
	}
}

func draw(random *rand.Rand) scenario {
	s := scenario{loads: []int{1, 2 + random.IntN(18), 20 + random.IntN(81)}, roundTrip: []time.Duration{1, 80}[random.IntN(2)] * time.Millisecond}
	for range 1 + random.IntN(4) {
		c := client{over: append(frontends, bolt, bolt)[random.IntN(6)], statements: 1, writeEvery: random.IntN(4), sleepMs: random.IntN(300)}
		if c.over == bolt {
			c.statements = []int{1, 1, 2, 5, 20}[random.IntN(5)]
		}
		s.mixture = append(s.mixture, c)
	}
	for _, n := range nuisances {
		if random.IntN(3) == 0 {
			s.nuisances = append(s.nuisances, n)
		}
	}
	return s
}

func (s scenario) run(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		t.Logf("%+v at a round trip of %v", s.mixture, s.roundTrip)
		w := &world{t: t, network: &apitest.Network{Delay: func() time.Duration { return s.roundTrip / 2 }}}
		w.cluster = apitest.StartWith(t, 3, apitest.Options{Network: w.network, MaxFiles: maxFiles, QueryMemoryBytes: queryMemory})
		var tenants []*tenant
		for _, load := range s.loads {
			tenants = append(tenants, w.newTenant(s.mixture, load))
		}
		others := []func(){w.operator}
		for _, n := range s.nuisances {
			t.Log("beside a client that", n.name)
			others = append(others, n.prepare(w))
		}
		_, key := w.cluster.TenantWith(t, api.TenantSpec{Name: "neighbour", Plan: "free"})
		for _, over := range frontends {
			others = append(others, func() { w.neighbour(over, key) })
		}
		time.Sleep(10 * time.Second) // until the leader lends, and the buckets are full

		w.began, w.ends = time.Now(), time.Now().Add(sending)
		for _, one := range tenants {
			one.start()
		}
		for _, other := range others {
			w.clients.Go(other)
		}
		if time.Sleep(8 * time.Second); w.stillOpen() > httpConnections {
			t.Errorf("%d HTTP connections are open, want at most %d", w.stillOpen(), httpConnections)
		}
		w.clients.Wait()
		for _, conn := range w.left {
			_ = conn.Close()
		}
		time.Sleep(5 * time.Second) // until usage and refusals are recorded

		best := 0.0
		for _, one := range tenants {
			one.check()
			got := min(one.usefulPerSecond(), rate)
			if got < 0.9*best || one.load >= 10 && got < 0.9*rate {
				t.Errorf("load %d: %.1f useful statements a second, and a lower load had %.1f", one.load, got, best)
			}
			best = max(best, got)
		}
	})
}
