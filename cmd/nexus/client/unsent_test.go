package client

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestDo_AnUnknownAuthoritySentNothing(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	c, err := New(Options{Addresses: []string{server.URL}})
	if err == nil {
		_, err = c.Do(t.Context(), http.MethodPost, "/admin/tenants", nil)
	}
	if !errors.As(err, new(*Unreachable)) || !strings.Contains(err.Error(), "nothing was sent: pass the cluster's ca.crt with --ca-file") {
		t.Errorf("got %v", err)
	}
}

func TestDo_PrefersACurrentAnswer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stale" {
			w.Header().Set("X-Nexus-Stale", "true")
		}
		_, _ = io.WriteString(w, r.URL.Path)
	}))
	defer server.Close()
	for _, second := range []string{"/current", "/stale"} {
		c, err := New(Options{Addresses: []string{server.URL + "/stale", server.URL + second}})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := c.Do(t.Context(), http.MethodGet, "", nil); err != nil || string(got) != second {
			t.Errorf("got %s, %v, want %s", got, err, second)
		}
	}
}
