package client_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/client"
)

func TestNew_UsesPlainTextOnlyOnLoopbackOrIfTold(t *testing.T) {
	for endpoint, want := range map[string]string{
		"127.0.0.1:1": "http://127.0.0.1:1", "localhost:1/nexus": "http://localhost:1/nexus", "[::1]:1": "http://[::1]:1",
		"192.0.2.1:1": "https://192.0.2.1:1", "db.example": "https://db.example", "localhost.example:1": "https://localhost.example:1",
		"http://db.example:1": "http://db.example:1",
	} {
		c, err := client.New(client.Config{Endpoints: []string{endpoint}, APIKey: "key"})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Endpoints()[0]; got != want {
			t.Errorf("%s: got %s, want %s", endpoint, got, want)
		}
	}
}

func TestQuery_SendsNothingToAPlainServerUnasked(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("a request without TLS has arrived, with the key %q", r.Header.Get("Authorization"))
	}))
	defer plain.Close()
	secure := httptest.NewTLSServer(http.RedirectHandler(plain.URL+"/cypher", http.StatusTemporaryRedirect))
	defer secure.Close()
	for endpoint, want := range map[string]string{secure.URL: "307", "https://" + plain.Listener.Addr().String(): "begin the address with http://"} {
		c, err := client.New(client.Config{Endpoints: []string{endpoint}, APIKey: "key", HTTPClient: secure.Client(), MaxRetryTime: -1})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Query(t.Context(), "RETURN 1", nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", endpoint, err, want)
		}
	}
}
