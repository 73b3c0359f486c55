//go:build system

package clients

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

var rewrite = flag.Bool("rewrite", false, "record the requests of HiveHub's SDK anew")

const (
	// recording is the file to which package hivehub holds our client.
	recording               = "../../../hivehub/testdata/sdk-requests.json"
	recordedID, recordedKey = "11111111-1111-4111-8111-111111111111", "the-service-key-of-the-recording"
)

var anyUUID = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

type sdkRequest struct {
	Method, Path string
	Header       http.Header
	Body         string
}

// TestHiveHubSDK runs a program on the crate hivehub-internal-sdk against "nexus hub", and records its requests.
func TestHiveHubSDK(t *testing.T) {
	installed := os.Getenv("NEXUS_CLIENTS")
	if installed == "" {
		t.Skip("SKIPPED: needs Cargo and the crate; run make clients")
	}
	ctx, project := cluster.Within(t, 20*time.Minute), filepath.Join(installed, "hivehub")
	for _, command := range [][]string{{"mkdir", "-p", project}, {"cp", "-R", "testdata/hivehub/.", project}, {"cargo", "build", "--quiet", "--manifest-path", project + "/Cargo.toml"}} {
		if out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", command, err, out)
		}
	}
	hub := startHub(ctx, t)
	var mu sync.Mutex
	var requests []sdkRequest // guarded by mu
	proxy := httputil.NewSingleHostReverseProxy(hub)
	recorder := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		mu.Lock()
		requests = append(requests, sdkRequest{r.Method, r.RequestURI, r.Header.Clone(), string(body)})
		mu.Unlock()
		proxy.ServeHTTP(w, r)
	}))
	program := exec.CommandContext(ctx, project+"/target/debug/hivehub-calls", newUser(t, hub))
	program.Env = []string{"HIVEHUB_CLOUD_BASE_URL=" + recorder.URL, "HIVEHUB_CLOUD_SERVICE_API_KEY=" + recordedKey}
	out, err := program.CombinedOutput()
	if recorder.Close(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	text, err := json.MarshalIndent(requests, "", "\t")
	text = append(anyUUID.ReplaceAll(text, []byte(recordedID)), '\n')
	if *rewrite {
		err = errors.Join(err, os.WriteFile(recording, text, 0o644))
	}
	if stored, _ := os.ReadFile(recording); err != nil || !bytes.Equal(stored, text) {
		t.Errorf("the SDK's requests differ from %s (%v); record them with -rewrite:\n%s", recording, err, text)
	}
}

// startHub runs "nexus hub" with its default contract until the test ends.
func startHub(ctx context.Context, t *testing.T) *url.URL {
	dir := t.TempDir()
	binary, err := cluster.Build(ctx, cluster.Variant{})
	if err = errors.Join(err, os.WriteFile(filepath.Join(dir, "service.key"), []byte(recordedKey), 0o600)); err != nil {
		t.Fatal(err)
	}
	hub := exec.CommandContext(ctx, binary, "hub", "--data", dir, "--listen", "127.0.0.1:0", "-o", "json")
	out, err := hub.StdoutPipe()
	if err = errors.Join(err, hub.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = hub.Process.Kill()
		_ = hub.Wait()
	})
	var described struct{ URL string }
	if err := json.NewDecoder(bufio.NewReader(out)).Decode(&described); err != nil {
		t.Fatal(err)
	}
	address, err := url.Parse(described.URL)
	if err != nil {
		t.Fatal(err)
	}
	return address
}

func newUser(t *testing.T, hub *url.URL) (id string) {
	response, err := http.Post(hub.String()+"/api/auth/register", "application/json", strings.NewReader(`{"email":"ada@example.org","password":"correct horse"}`))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var made struct{ User struct{ ID string } }
	if err := json.NewDecoder(response.Body).Decode(&made); err != nil {
		t.Fatal(err)
	}
	return made.User.ID
}
