package hivehub

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// proxy answers its first requests with a status. The hub behind it is healthy, and answers the others with its own.
type proxy struct{ status, requests, hub int }

func (p *proxy) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	switch p.requests--; {
	case p.requests >= 0:
		w.WriteHeader(p.status)
	case r.URL.Path != "/health":
		w.WriteHeader(p.hub)
	}
	_, _ = w.WriteString(`{"status":"ok","user_id":"u"}`)
	return w.Result(), nil
}

func TestValidateKey_TellsAProxyFromTheHub(t *testing.T) {
	key, _ := ParseAccessKey("hh_0123456789abcdef")
	for _, status := range []int{400, 404, 410, 422} {
		for name, one := range map[string]struct {
			proxy proxy
			want  error
		}{
			"an outage":       {proxy{status, 100, 200}, ErrServiceUnavailable},
			"one that ends":   {proxy{status, 1, 200}, nil},
			"the hub refuses": {proxy{status, 0, status}, ErrKeyRejected},
		} {
			c, err := New(Config{URL: "https://hub.test", ServiceKey: tenancy.NewSecret("k"), Transport: &one.proxy})
			if err != nil {
				t.Fatal(err)
			}
			_, err = c.ValidateKey(t.Context(), key)
			if !errors.Is(err, one.want) || errors.Is(err, ErrKeyRejected) != (one.want == ErrKeyRejected) || errors.Is(err, ErrNotFound) && one.want != ErrKeyRejected {
				t.Errorf("%s with %d: got %v, want %v", name, status, err, one.want)
			}
			c.Close()
		}
	}
}
