package cluster

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestReserve_ReturnsSeparateRanges(t *testing.T) {
	taken := map[int]bool{}
	for range 3 {
		base, release, err := reserve(3)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(release)
		if taken[base] {
			t.Fatalf("the ports from %d on are reserved twice", base)
		}
		taken[base] = true
	}
	if _, _, err := reserve(maxNodes + 1); err == nil {
		t.Error("reserving ports for more than the maximum number of nodes succeeds")
	}
}

func TestReserve_SkipsPortsInUse(t *testing.T) {
	base, release, err := reserve(1)
	if err != nil {
		t.Fatal(err)
	}
	release()
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", "0"))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if port := listener.Addr().(*net.TCPAddr).Port; free(port, 1) {
		t.Errorf("port %d is reported as free but is in use", port)
	}
	if !free(base, 1) {
		t.Errorf("the ports from %d on are reported as in use but are free", base)
	}
}

func TestUntil_EndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Millisecond)
	defer cancel()
	err := Until(ctx, "the impossible", func() (bool, error) { return false, nil })
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "the impossible") {
		t.Errorf("got the error %v, want %v with the name of the condition", err, context.DeadlineExceeded)
	}
	wrong := errors.New("wrong")
	if err := Until(t.Context(), "x", func() (bool, error) { return false, wrong }); !errors.Is(err, wrong) {
		t.Errorf("got the error %v from a failing condition, want %v", err, wrong)
	}
}

func TestLockFile_IsExclusive(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	unlock, err := lockFile(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Millisecond)
	defer cancel()
	if _, err := lockFile(ctx, path); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("locking a locked file returns %v, want %v", err, context.DeadlineExceeded)
	}
	unlock()
	again, err := lockFile(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	again()
}

func TestUnpack_StaysInItsFolder(t *testing.T) {
	pack := func(name string) *bytes.Buffer {
		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		header := &tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o600, Size: 4}
		err := w.WriteHeader(header)
		_, writing := io.WriteString(w, "text")
		if err := errors.Join(err, writing, w.Close()); err != nil {
			t.Fatal(err)
		}
		return &archive
	}
	dir := t.TempDir()
	if err := Unpack(pack("./a/b"), dir); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(filepath.Join(dir, "a", "b")); err != nil || string(content) != "text" {
		t.Errorf("unpacked %q, %v, want \"text\"", content, err)
	}
	if Unpack(pack("../outside"), dir) == nil {
		t.Error("unpacking a file outside of the folder succeeds")
	}
}

// TestNode_Lifecycle controls a process other than the product, to test the harness itself.
func TestNode_Lifecycle(t *testing.T) {
	NeedsLinux(t)
	dir := t.TempDir()
	script := filepath.Join(dir, "serve")
	if err := os.WriteFile(script, []byte("#!/bin/sh\necho started\nwhile :; do read -r line < /dev/zero; done\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	n := &Node{Name: "n1", binary: script, Dir: dir, logPath: filepath.Join(dir, "n1.log")}
	t.Cleanup(func() { _ = n.Kill() })
	if err := n.Start(); err != nil {
		t.Fatal(err)
	}
	if n.Start() == nil {
		t.Error("starting a running node succeeds")
	}
	if err := n.Pause(); err != nil || n.State() != Paused {
		t.Errorf("Pause returns %v and leaves the state %d, want %d", err, n.State(), Paused)
	}
	if err := n.Resume(); err != nil || n.State() != Up {
		t.Errorf("Resume returns %v and leaves the state %d, want %d", err, n.State(), Up)
	}
	ctx := Within(t, 10*time.Second)
	err := Until(ctx, "processor time", func() (bool, error) {
		used, err := n.CPUTime()
		return used > 0, err
	})
	if err != nil {
		t.Error(err)
	}
	if err := n.Kill(); err != nil || n.PID() != 0 || n.Died() != nil {
		t.Errorf("Kill returns %v; afterwards the pid is %d and Died returns %v, want 0 and nil", err, n.PID(), n.Died())
	}
	if n.Pause() == nil {
		t.Error("pausing a node without a process succeeds")
	}
	if err := n.Restart(ctx, "/bin/false"); err != nil {
		t.Fatal(err)
	}
	if err := Until(ctx, "the end of the process to be noticed", func() (bool, error) { return n.Died() != nil, nil }); err != nil {
		t.Error(err)
	}
}

func TestCypher_Outcomes(t *testing.T) {
	answers := map[string]struct {
		status int
		body   string
		want   Outcome
	}{
		"good":    {200, `{"columns":["a"],"rows":[[9007199254740993]]}`, Done},
		"torn":    {200, `{"columns":["a"],"rows":[[1`, Unknown},
		"unknown": {409, `{"code":"UNKNOWN_OUTCOME"}`, Unknown},
		"leader":  {503, `{"code":"NO_LEADER"}`, Refused},
		"inside":  {500, `{"code":"INTERNAL"}`, Unknown},
		"proxy":   {502, `<html>`, Unknown},
	}
	var current string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer k" || r.Header.Get("Idempotency-Key") != "once" {
			t.Errorf("the request has the headers %v, want the key \"k\" and the idempotency key \"once\"", r.Header)
		}
		w.WriteHeader(answers[current].status)
		_, _ = w.Write([]byte(answers[current].body))
	}))
	node := &Node{Name: "n1", HTTP: strings.TrimPrefix(server.URL, "http://")}
	k := (&Cluster{web: server.Client()}).Client("k")
	for name, a := range answers {
		current = name
		answer, outcome, err := k.Cypher(t.Context(), node, Query{Text: "RETURN 1", Key: "once"})
		if outcome != a.want {
			t.Errorf("%s: got the outcome %d (%v), want %d", name, outcome, err, a.want)
		}
		if name == "good" {
			if n, err := answer.Int(); err != nil || n != 9007199254740993 {
				t.Errorf("got the result %d, %v, want 9007199254740993", n, err)
			}
		}
	}
	server.Close()
	if _, outcome, err := k.Cypher(t.Context(), node, Query{Text: "RETURN 1", Key: "once"}); err == nil || outcome != Refused {
		t.Errorf("without a connection: got the outcome %d, %v, want %d and an error", outcome, err, Refused)
	}
}

func TestSameDigests_FindsDifferences(t *testing.T) {
	a := Digest{Databases: []DatabaseDigest{{Database: "default", Digest: "1"}}}
	b := Digest{Databases: []DatabaseDigest{{Database: "default", Digest: "2"}}}
	if err := sameDigests([]Digest{a, a, a}); err != nil {
		t.Error(err)
	}
	if sameDigests([]Digest{a, a, b}) == nil {
		t.Error("different digests are reported as equal")
	}
}

func TestCostOf_ReadsTheHeader(t *testing.T) {
	for text, want := range map[string]Cost{"": {}, "requests=0, writes=0": {}, "requests=1, writes=1": {1, 1}} {
		if got, err := costOf(http.Header{"X-Nexus-Cost": {text}}); err != nil || got != want {
			t.Errorf("costOf(%q) = %+v, %v, want %+v", text, got, err, want)
		}
	}
	if _, err := costOf(http.Header{"X-Nexus-Cost": {"cheap"}}); err == nil {
		t.Error("an invalid cost is accepted")
	}
}
