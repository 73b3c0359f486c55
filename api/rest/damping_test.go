package rest_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// The valid key is used while somebody guesses the secret of the same key id.
func TestDamping_NeverDelaysAValidKey(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	failures := socket.NewDamping()
	server.SetDamping(failures)
	guess := withSecret(t, w.keyA)
	failures.Failed(time.Now().Add(time.Hour), "", guess) // as many failures as take an hour to be forgotten
	began := time.Now()
	w.refused(w.do("GET", "/health", guess, ""), 401, "INVALID_TOKEN")
	if took := time.Since(began); took < socket.ResponseDelay {
		t.Errorf("a guess is answered after %s, want at least %s", took, socket.ResponseDelay)
	}
	apitest.WaitFor(t, "an answer to the valid key without the delay", func() bool {
		began := time.Now()
		w.want(w.do("GET", "/health", w.keyA, ""), 200)
		return time.Since(began) < socket.ResponseDelay
	})
}

// Access without a key is for programs on this machine, not for web pages in its browser.
func TestOpen_RefusesBrowserPages(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	server.SetOpen(rest.Open{Key: tenancy.NewSecret(w.keyA), Everywhere: true})
	for _, c := range []struct {
		host, origin string
		status       int
	}{{"127.0.0.1:15474", "", 200}, {"localhost", "", 200}, {"[::1]:15474", "", 200}, {"page.example", "", 401}, {"127.0.0.1:15474", "http://page.example", 401}, {"127.0.0.1.page.example", "", 401}} {
		request := httptest.NewRequest("GET", "/stats", nil)
		request.Host = c.host
		if c.origin != "" {
			request.Header.Set("Origin", c.origin)
		}
		recorder := httptest.NewRecorder()
		server.Handler().ServeHTTP(recorder, request)
		if recorder.Code != c.status {
			t.Errorf("Host %s, Origin %q: status %d, want %d", c.host, c.origin, recorder.Code, c.status)
		}
	}
}
