package bench

import (
	"errors"
	"io"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/tenancy"
)

// groupAt returns a group with the given keys at a server that gives the answers of respond.
func groupAt(t *testing.T, respond func(key string) (status int, body string), keys ...string) *Group {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, body := respond(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	g := &Group{endpoints: []load.Endpoint{{Address: server.Listener.Addr().String()}}, tenants: make([]tenant, len(keys))}
	for i, key := range keys {
		g.tenants[i].key = key
	}
	return g
}

func TestDriver_AsksEachTenantInTurnAndTellsRefusalsApart(t *testing.T) {
	var mu sync.Mutex
	asked := map[string]int{}
	g := groupAt(t, func(key string) (int, string) {
		mu.Lock()
		defer mu.Unlock()
		switch asked[key]++; {
		case key == "b" && (asked[key] == 2 || asked[key] > 20):
			return http.StatusTooManyRequests, `{"code":"RATE_LIMIT_EXCEEDED"}`
		case key == "c" && asked[key] == 25:
			return http.StatusServiceUnavailable, `{"code":"OVERLOADED"}`
		}
		return http.StatusOK, "{}"
	}, "a", "b", "c")
	g.limits = tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(0), Burst: tenancy.LimitOf(20)} // time plays no part
	d, err := g.Connect(TenantWorkloads()[0], Uniform, 1)
	must(t, err)
	defer d.Close()
	left := 90
	tally, err := d.round(t.Context(), 0, func(time.Time) bool { left--; return left > 0 })
	must(t, err)
	mu.Lock()
	defer mu.Unlock()
	if want := map[string]int{"a": 30, "b": 30, "c": 30}; !maps.Equal(asked, want) {
		t.Errorf("the tenants got %v requests, want %v", asked, want)
	}
	over, below := Refusals{"RATE_LIMIT_EXCEEDED": 10}, Refusals{"RATE_LIMIT_EXCEEDED": 1, "OVERLOADED": 1}
	if tally.Latencies.Count() != 78 || !maps.Equal(tally.OverLimit, over) || !maps.Equal(tally.BelowLimit, below) {
		t.Errorf("got %d successes, %v over and %v below the limit, want 78, %v and %v", tally.Latencies.Count(), tally.OverLimit, tally.BelowLimit, over, below)
	}
}

func TestWarm_RefusesAnotherTenantsData(t *testing.T) {
	g := groupAt(t, func(string) (int, string) { return http.StatusOK, `{"rows":[["` + nameOf(0) + `"]]}` }, "a", "b")
	if err := g.Warm(t.Context(), TenantWorkloads()[0]); !errors.Is(err, ErrWrong) {
		t.Errorf("got %v, want a wrong answer", err)
	}
}

func TestZipf_SharesAreInverseToTheRank(t *testing.T) {
	const requests = 100_000
	choose, counts := Zipf.chooser(4), [4]float64{}
	for number := range uint64(requests) {
		counts[choose(number)]++
	}
	for i, want := range []float64{0.48, 0.24, 0.16, 0.12} {
		if got := counts[i] / requests; math.Abs(got-want) > 0.01 {
			t.Errorf("rank %d has a share of %.3f, want %.2f", i+1, got, want)
		}
	}
}
