package console

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// browser has a session of a console whose nodes are handlers.
type browser struct {
	t      *testing.T
	server *Server
	token  string
}

func must[T any](made T, err error) T {
	if err != nil {
		panic(err)
	}
	return made
}

func start(t *testing.T, nodes ...http.HandlerFunc) *Server {
	var addresses []string
	for _, handler := range nodes {
		node := httptest.NewServer(handler)
		t.Cleanup(node.Close)
		addresses = append(addresses, node.URL)
	}
	s := must(Start(t.Context(), Options{Listen: "127.0.0.1:0", Cluster: must(client.New(client.Options{Addresses: addresses})), NextLink: func(string) {}}))
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func open(t *testing.T, s *Server) *browser {
	_, ticket, _ := strings.Cut(s.Link(), "#ticket=")
	b := &browser{t, s, ticket}
	var opened struct{ Token string }
	if err := json.Unmarshal([]byte(b.want(201, "POST /session", "")), &opened); err != nil {
		t.Fatal(err)
	}
	b.want(401, "POST /session", "") // a link works once
	b.token = opened.Token
	return b
}

func (b *browser) request(ctx context.Context, line, body string, header ...string) *http.Request {
	method, path, _ := strings.Cut(line, " ")
	r := must(http.NewRequestWithContext(ctx, method, "http://"+b.server.address+path, strings.NewReader(body)))
	r.Header.Set(headerToken, b.token)
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	r.Host = r.Header.Get("Host")
	return r
}

func (b *browser) want(status int, line, body string, header ...string) string {
	b.t.Helper()
	response := must(http.DefaultTransport.RoundTrip(b.request(b.t.Context(), line, body, header...)))
	defer response.Body.Close()
	text := string(must(io.ReadAll(response.Body)))
	if response.StatusCode != status {
		b.t.Fatalf("%s %v: got %d %s, want %d", line, header, response.StatusCode, text, status)
	}
	if !strings.HasPrefix(response.Header.Get("Content-Security-Policy"), policy) || response.Header.Get("Location") != "" {
		b.t.Errorf("%s: got %v, want the policy and no redirect", line, response.Header)
	}
	return text
}

func echo(w http.ResponseWriter, r *http.Request) {
	must(io.WriteString(w, r.RequestURI+"|"+r.Header.Get("Authorization")+r.Header.Get(headerToken)+"|"+string(must(io.ReadAll(r.Body)))))
}

func TestStart_RefusesOtherAddresses(t *testing.T) {
	for _, address := range []string{":0", "0.0.0.0:0", "[::]:0", "127.0.0.1", ""} {
		if _, err := Start(t.Context(), Options{Listen: address}); !errors.Is(err, ErrNotLoopback) {
			t.Errorf("%q: got %v", address, err)
		}
	}
}

func TestServer_AnswersOnlyItsOwnPage(t *testing.T) {
	b := open(t, start(t, echo))
	b.want(200, "GET /", "")
	b.want(200, "GET /dist/app.js", "")
	b.want(200, "GET /api/stats", "", "Origin", "http://"+b.server.address)
	b.want(403, "GET /api/stats", "", "Origin", "http://other.invalid")
	b.want(403, "GET /api/stats", "", "Host", "other.invalid")
	b.want(401, "GET /api/stats", "", headerToken, "")
}

func TestSession_KeepsItsKeysToItself(t *testing.T) {
	key, record, err := tenancy.GenerateKey(tenancy.KeyLive, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, start(t, echo))
	b.want(400, "POST /session/keys", `{"key":"nx_live_short"}`)
	shown := b.want(201, "POST /session/keys", `{"key":"`+key.Reveal()+`"}`) + b.want(200, "GET /session", "")
	if strings.Contains(shown, "nx_") {
		t.Errorf("the page sees a key: %s", shown)
	}
	if got, want := b.want(200, "POST /api/a%2Fb?c=d", "body", headerKey, record.ID), "/a%2Fb?c=d|Bearer "+key.Reveal()+"|body"; got != want {
		t.Errorf("the node got %s, want %s", got, want)
	}
	open(t, b.server).want(401, "GET /api/stats", "", headerKey, record.ID)
	b.want(204, "DELETE /session", "")
	b.want(401, "GET /api/stats", "", headerKey, record.ID)
}

func TestProxy_TriesAnotherNodeOnlyWhereSafe(t *testing.T) {
	busy := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = w.Write([]byte(`{"status":503,"code":"NOT_READY"}`))
	}
	balancer := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) } // it may have passed the write on
	open(t, start(t, balancer, echo)).want(409, "POST /api/cypher", "body")
	dying := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	if got := open(t, start(t, busy, echo)).want(200, "POST /api/cypher", "body"); got != "/cypher||body" {
		t.Errorf("the second node got %s", got)
	}
	b := open(t, start(t, dying, echo))
	b.want(409, "POST /api/cypher", "body")
	b.want(200, "GET /api/stats", "")
	open(t, start(t, busy, dying)).want(503, "GET /api/stats", "")
	open(t, start(t, dying)).want(502, "GET /api/stats", "")
}

func TestProxy_PassesOnlyAllowedHeaders(t *testing.T) {
	b := open(t, start(t, func(w http.ResponseWriter, r *http.Request) {
		for _, name := range []string{"Content-Type", "Idempotency-Key", "X-Nexus-Cell", "X-Nexus-Cell-Other", "Cookie", "Authorization"} {
			must(io.WriteString(w, r.Header.Get(name)+"|"))
		}
	}))
	const form = "multipart/form-data; boundary=b"
	got := b.want(200, "POST /api/ingest", "", "Content-Type", form, "Idempotency-Key", "once", "X-Nexus-Cell", "east",
		"X-Nexus-Cell-Other", "1", "Cookie", "a=b", "Authorization", "Bearer own")
	if got != form+"|once|east||||" {
		t.Errorf("the node got %s", got)
	}
	if got := b.want(200, "POST /api/cypher", "", "Content-Type", "text/plain"); got != "application/json||||||" {
		t.Errorf("the node got %s", got)
	}
}

func TestProxy_FollowsNoRedirect(t *testing.T) {
	var asked atomic.Int32
	open(t, start(t, func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		http.Redirect(w, r, "/elsewhere", http.StatusFound)
	})).want(302, "GET /api/stats", "")
	if asked.Load() != 1 {
		t.Errorf("the node was asked %d times", asked.Load())
	}
}

func TestProxy_PassesCancellationOn(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan struct{})
	b := open(t, start(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
		close(ended)
	}))
	if _, err := http.DefaultTransport.RoundTrip(b.request(ctx, "POST /api/cypher", "")); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want a cancelled request", err)
	}
	<-ended
}
