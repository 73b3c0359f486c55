package rest_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/rest"
)

// testLimitsAreSentOnce: on one connection, with and without TLS, a response to a tenant with limits has each
// header once, and the next one to a tenant without limits has none.
func testLimitsAreSentOnce(t *testing.T, w *world) {
	_, limited := w.limitedTenant("limited over a connection", `{"requests_per_month":1000}`)
	certificate, key, roots := certified(t)
	plain := rest.Config{Service: w.cluster.Nodes[0].Service, Listen: "127.0.0.1:0"}
	secure := plain
	secure.TLSCertFile, secure.TLSKeyFile = certificate, key
	for scheme, config := range map[string]rest.Config{"http": plain, "https": secure} {
		serving(t, config, func(address string) {
			transport := &http.Transport{
				TLSClientConfig: &tls.Config{RootCAs: roots}, MaxConnsPerHost: 1, ExpectContinueTimeout: 10 * time.Second,
			}
			defer transport.CloseIdleConnections()
			ask := askingOver(t, transport, scheme+"://"+address)
			ask(false, limited, `{"query":"RETURN 1"}`, 200, 1)
			ask(true, w.keyA, `{"query":"RETURN 1"}`, 200, 0)
			ask(true, limited, `{"query":"UNWIND range(1, 20000) AS x RETURN x"}`, 200, 1)
			ask(true, limited, `{`, 400, 1)
			ask(true, w.keyA, `{"query":"RETURN 1"}`, 200, 0)
		})
	}
}

// askingOver returns a function that sends a query and checks how often each rate limit header is in the response. The
// body is sent after an interim response, which must have none.
func askingOver(t *testing.T, transport *http.Transport, base string) func(reused bool, key, body string, status, times int) {
	return func(reused bool, key, body string, status, times int) {
		t.Helper()
		continued := false
		trace := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
			GotConn: func(got httptrace.GotConnInfo) {
				if got.Reused != reused {
					t.Errorf("%s: connection reused: %v, want the opposite", body, got.Reused)
				}
			},
			Got100Continue: func() { continued = true },
		})
		request, err := http.NewRequestWithContext(trace, "POST", base+"/cypher", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+key)
		request.Header.Set("Expect", "100-continue")
		response, err := transport.RoundTrip(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		answer, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != status || !continued || !bytes.HasPrefix(answer, []byte("{")) || !bytes.HasSuffix(answer, []byte("}\n")) {
			t.Errorf("%s: status %d, %d bytes, %v, 100 Continue: %v; want a complete response and 100 Continue", body, response.StatusCode, len(answer), err, continued)
		}
		for _, name := range []string{headerPolicy, headerRateLimit, headerLimit, headerRemaining, headerReset} {
			if values := response.Header.Values(name); len(values) != times {
				t.Errorf("%s: header %s is %q, want it %d times", body, name, values, times)
			}
		}
	}
}
