package load

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestRun_SendsWholeNumberedRequests(t *testing.T) {
	var mu sync.Mutex
	seen := map[string]int{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.URL.Path != "/cypher" || r.Header.Get("Authorization") != "Bearer key" {
			t.Errorf("got a request for %s with the key %q, %v, want /cypher with \"Bearer key\"", r.URL.Path, r.Header.Get("Authorization"), err)
		}
		mu.Lock()
		seen[string(body)]++
		mu.Unlock()
		answer := strings.Repeat("x", 20_000) // larger than a connection's initial buffer
		w.Header().Set("Content-Length", fmt.Sprint(len(answer)))
		_, _ = io.WriteString(w, answer)
	}))
	defer server.Close()
	endpoint := Endpoint{Address: server.Listener.Addr().String(), Key: "key"}
	var targets []*Target
	for range 3 {
		c, err := endpoint.DialHTTP()
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		targets = append(targets, &Target{Conn: c, Request: endpoint.Post("/cypher", `{"i":`+Hole+`,"j":`+Hole+`}`)})
	}
	result, err := Run(t.Context(), targets, &Numbers{}, 100*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	if uint64(len(seen)) != result.Latencies.Count() {
		t.Errorf("%d different bodies for %d responses, want as many", len(seen), result.Latencies.Count())
	}
	if seen[`{"i":1000000000,"j":1000000000}`] != 1 {
		t.Errorf("the first number was sent %d times, want once", seen[`{"i":1000000000,"j":1000000000}`])
	}
}

func TestRun_EndsWithAnErrorResponse(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "2")
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, "no")
	}))
	defer server.Close()
	endpoint := Endpoint{Address: server.Listener.Addr().String(), Key: "key"}
	c, err := endpoint.DialHTTP()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_, err = Run(t.Context(), []*Target{{Conn: c, Request: endpoint.Post("/", "{}")}}, &Numbers{}, time.Minute)
	if err == nil || !strings.Contains(err.Error(), "503: no") {
		t.Errorf("got the error %v, want one with the response \"503: no\"", err)
	}
}

func TestHistogram_Quantiles(t *testing.T) {
	var h Histogram
	for us := 1; us <= 100_000; us++ {
		h.Add(time.Duration(us) * time.Microsecond)
	}
	for _, part := range []float64{0.5, 0.9, 0.99, 1} {
		want := part * 100_000
		if got := float64(h.Quantile(part).Microseconds()); got < want*0.97 || got > want*1.04 {
			t.Errorf("quantile %v is %v µs, want about %v", part, got, want)
		}
	}
	var empty Histogram
	if empty.Quantile(0.5) != 0 {
		t.Errorf("the median of an empty histogram is %v, want 0", empty.Quantile(0.5))
	}
}
