package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// node starts a server with the given handler; the scripts of the command line test a real cluster.
func node(t *testing.T, answer http.HandlerFunc) string {
	t.Helper()
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	return server.URL
}

func refusing(status int, code apierror.Code) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(map[string]any{"code": code, "status": status, "detail": "d"})
	}
}

func dial(t *testing.T, o Options) *Client {
	t.Helper()
	c, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.http.CloseIdleConnections)
	return c
}

func TestDo_TriesAddressesInTurn(t *testing.T) {
	var asked atomic.Int32
	good := node(t, func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if r.Header.Get("Authorization") != "Bearer k" {
			t.Errorf("got Authorization %q, want \"Bearer k\"", r.Header.Get("Authorization"))
		}
		_, _ = w.Write([]byte("{}"))
	})
	c := dial(t, Options{Addresses: []string{"127.0.0.1:1", node(t, refusing(503, apierror.NoLeader)), good}, Key: tenancy.NewSecret("k")})
	if answer, err := c.Do(t.Context(), "POST", "/x", map[string]int{}); err != nil || string(answer) != "{}" || asked.Load() != 1 {
		t.Errorf("got %q, %v after %d requests to the last node; want {} after 1", answer, err, asked.Load())
	}
}

func TestDo_DoesNotRetryConflicts(t *testing.T) {
	never := node(t, func(http.ResponseWriter, *http.Request) { t.Error("the request was sent to another node") })
	c := dial(t, Options{Addresses: []string{node(t, refusing(409, apierror.Conflict)), never}})
	var problem *Problem
	if _, err := c.Do(t.Context(), "POST", "/x", nil); !errors.As(err, &problem) || problem.Exit() != apierror.ExitConflict {
		t.Errorf("got %v, want a CONFLICT problem", err)
	}
}

func TestDo_RetriesInterruptedReadsOnly(t *testing.T) {
	breaks := node(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	never := node(t, func(http.ResponseWriter, *http.Request) { t.Error("the write was sent again") })
	c := dial(t, Options{Addresses: []string{breaks, never}})
	var interrupted *Interrupted
	if _, err := c.Do(t.Context(), "POST", "/x", map[string]int{}); !errors.As(err, &interrupted) {
		t.Errorf("got %v, want an Interrupted error", err)
	}
	good := node(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("{}")) })
	if _, err := dial(t, Options{Addresses: []string{breaks, good}}).Do(t.Context(), "GET", "/x", nil); err != nil {
		t.Errorf("an interrupted read was not retried on the next node: %v", err)
	}
}

func TestDo_RetriesWhileThereIsNoLeader(t *testing.T) {
	var asked atomic.Int32
	late := node(t, func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1) < 3 {
			refusing(503, apierror.NoLeader)(w, r)
			return
		}
		_, _ = w.Write([]byte("{}"))
	})
	if _, err := dial(t, Options{Addresses: []string{late}, Patience: 30 * time.Second}).Do(t.Context(), "POST", "/x", nil); err != nil {
		t.Errorf("with patience: got %v, want success after 3 requests", err)
	}
	var problem *Problem
	if _, err := dial(t, Options{Addresses: []string{node(t, refusing(503, apierror.NoLeader))}}).Do(t.Context(), "POST", "/x", nil); !errors.As(err, &problem) || problem.Exit() != apierror.ExitUnavailable {
		t.Errorf("without patience: got %v, want a NO_LEADER problem", err)
	}
}

func TestDo_StreamsEvents(t *testing.T) {
	received := make(chan string)
	streaming := node(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
		for _, event := range []string{`{"n":1}`, `{"n":2}`} {
			_, _ = w.Write([]byte("event: message\nid: 7\ndata: " + event + "\n\n"))
			_ = http.NewResponseController(w).Flush()
			if got := <-received; got != event { // before the next one is sent
				t.Errorf("got event %s, want %s", got, event)
			}
		}
	})
	each := func(event []byte) { received <- string(event) }
	if answer, err := dial(t, Options{Addresses: []string{streaming}}).Do(t.Context(), "POST", "/x", Message{Body: []byte("{}"), Each: each}); err != nil || len(answer) > 0 {
		t.Errorf("got %q, %v; want an empty body", answer, err)
	}
}

func TestNew_RejectsInvalidOptions(t *testing.T) {
	for _, address := range []string{"", "ftp://x", "http://u:p@x", "http://x?y=1", "http://"} {
		if _, err := New(Options{Addresses: []string{address}}); err == nil {
			t.Errorf("address %q was accepted", address)
		}
	}
	if _, err := New(Options{Addresses: []string{"x"}, CAFile: "none"}); err == nil || !strings.Contains(err.Error(), "CA certificate") {
		t.Errorf("missing CA file: got %v, want an error about the CA certificate", err)
	}
}

func TestWith_AddsAPlainAddressOnlyOnLoopbackOrIfTold(t *testing.T) {
	for first, want := range map[string]string{
		"127.0.0.1:1":         "http://127.0.0.1:1 http://127.0.0.1:2 https://db.example:1",
		"http://127.0.0.1:1":  "http://127.0.0.1:1 http://127.0.0.1:2 http://db.example:1",
		"https://127.0.0.1:1": "https://127.0.0.1:1 https://127.0.0.1:2 https://db.example:1",
	} {
		c, err := New(Options{Addresses: []string{first}})
		if err == nil {
			c, err = c.With([]string{"127.0.0.1:1", "127.0.0.1:2", "db.example:1"})
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(c.Addresses(), " "); got != want {
			t.Errorf("%s: got %s, want %s", first, got, want)
		}
	}
}
