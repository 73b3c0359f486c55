package virtual

import (
	"bytes"
	"context"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
)

// endpoint is a node's HTTP handler, without a port.
type endpoint struct {
	http.Handler
	server *rest.Server
	life   context.Context // of all requests
	cut    context.CancelFunc
	asking sync.WaitGroup
}

func newEndpoint(t *testing.T, n *apitest.Node) *endpoint {
	t.Helper()
	d := &endpoint{Handler: n.HTTP.Handler(), server: n.HTTP}
	d.life, d.cut = context.WithCancel(t.Context())
	return d
}

// close cancels all requests and waits until they have ended. No new ones may arrive.
func (d *endpoint) close() {
	d.cut()
	d.asking.Wait()
}

// answer is the response to a query.
type answer struct {
	code    apierror.Code // "" for success
	charged bool          // counted towards the month
}

// ask sends a query like a client.
func (d *endpoint) ask(t *testing.T, key string, query map[string]any) (a answer) {
	t.Helper()
	d.asking.Add(1)
	defer d.asking.Done()
	body, err := json.Marshal(query)
	if err != nil {
		t.Error(err)
	}
	request := httptest.NewRequestWithContext(d.life, http.MethodPost, "/cypher", bytes.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+key)
	got := httptest.NewRecorder()
	d.ServeHTTP(got, request)
	if got.Code != http.StatusOK {
		var problem struct{ Code apierror.Code }
		if err := json.Unmarshal(got.Body.Bytes(), &problem); err != nil || problem.Code == "" {
			t.Errorf("got status %d with body %q, want a problem with a code (%v)", got.Code, got.Body, err)
		}
		a.code = problem.Code
	}
	switch cost := got.Header().Get("X-Nexus-Cost"); cost {
	case "requests=1, writes=0", "requests=1, writes=1":
		a.charged = true
	case "requests=0, writes=0", "":
	default:
		t.Errorf("cost of a query: got %q, want at most one request and one write", cost)
	}
	return a
}

// newRandom returns a source of random numbers for one goroutine.
func newRandom(random *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(random.Uint64(), 0)) }

// randomDuration returns a random duration below most.
func randomDuration(random *rand.Rand, most time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(most)))
}
