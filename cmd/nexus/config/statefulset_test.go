package config

import (
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The token selects the response, so the test also shows that a rotated token is read.
func TestReplicas_ReadsTheScale(t *testing.T) {
	responses := map[string]struct {
		status     int
		body, fail string
		want       int
	}{
		"five":      {200, `{"kind":"Scale","spec":{"replicas":5},"status":{"replicas":3}}`, "", 5},
		"zero":      {200, `{"kind":"Scale","spec":{},"status":{"replicas":3}}`, "", 0},
		"forbidden": {403, `{"kind":"Status","status":"Failure","message":"no such role"}`, "403 Forbidden: no such role", 0},
		"other":     {200, `{"spec":{"replicas":1}}`, "not the scale", 0},
		"cut":       {200, `{"kind":"Scale","spec":{"repl`, "not the scale", 0},
	}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/apis/apps/v1/namespaces/graph/statefulsets/nexus/scale" {
			t.Errorf("got the path %s", r.URL.Path)
		}
		response := responses[strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")]
		w.WriteHeader(response.status)
		_, _ = io.WriteString(w, response.body)
	}))
	defer server.Close()
	dir := t.TempDir()
	host, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	getenv := func(name string) string {
		return map[string]string{"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": port}[name]
	}
	if _, err := NewStatefulSet("nexus", dir, getenv); !errors.Is(err, ErrNoKubernetesAPI) {
		t.Errorf("without a service account: got %v, want ErrNoAPI", err)
	}
	writeFile(t, dir, "namespace", "graph")
	writeFile(t, dir, "ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	client, err := NewStatefulSet("nexus", dir, getenv)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for token, response := range responses {
		writeFile(t, dir, "token", token+"\n")
		got, err := client.Replicas(t.Context())
		if got != response.want || (err != nil) != (response.fail != "") || err != nil && !strings.Contains(err.Error(), response.fail) {
			t.Errorf("%s: got %d, %v; want %d, %q", token, got, err, response.want, response.fail)
		}
	}
}

func TestOrdinal_KnowsOnlyTheSetsPods(t *testing.T) {
	for address, want := range map[string]int{
		"db-1-0.db-1-peers.graph.svc:15476": 0, "db-1-12:15476": 12,
		"db-1.peers:15476": -1, "db-1-02.peers:15476": -1, "db-1--2:15476": -1, "db-1-2-3:15476": -1, "7.0.0.1:15476": -1, "": -1,
	} {
		got, ok := PodOrdinal("db-1", address)
		if ok != (want >= 0) || ok && got != want {
			t.Errorf("%q: got %d, %t; want %d", address, got, ok, want)
		}
	}
	if got := PodSibling("db-1", "db-1-0.db-1-peers:15476", 10); got != "db-1-10.db-1-peers:15476" {
		t.Errorf("got the sibling %s", got)
	}
}
