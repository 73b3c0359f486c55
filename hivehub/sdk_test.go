package hivehub

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// The ids and the service key in testdata/sdk-requests.json.
const recordedID, recordedKey = "11111111-1111-4111-8111-111111111111", "the-service-key-of-the-recording"

// sdkRequest is a request as scripts/test/clients records it.
type sdkRequest struct {
	Method, Path string
	Header       http.Header
	Body         string
}

func sdkClient(t *testing.T, handler http.HandlerFunc) *Client {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	c, err := New(Config{URL: server.URL, ServiceKey: tenancy.NewSecret(recordedKey)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// TestSDK_OurRequestsAreItsOwn compares each request, as a server gets it, with those that the crate hivehub-internal-sdk has sent.
func TestSDK_OurRequestsAreItsOwn(t *testing.T) {
	var recorded []sdkRequest
	text, err := os.ReadFile("testdata/sdk-requests.json")
	if err = errors.Join(err, json.Unmarshal(text, &recorded)); err != nil {
		t.Fatal(err)
	}
	sent := make(chan sdkRequest, 16)
	c := sdkClient(t, func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		sent <- sdkRequest{r.Method, r.RequestURI, r.Header, string(body)}
	})
	ctx, end := t.Context(), time.Date(2100, 1, 2, 3, 4, 5, 0, time.UTC).UnixMilli()
	_, _ = c.Database(ctx, recordedID)
	_ = c.AddUsage(ctx, recordedID, Size{1, 2, 3}, Size{11, 27, 6})
	_, _, _ = c.GenerateKey(ctx, KeyOrder{Name: "app", Permissions: Permissions()})
	_, _, _ = c.GenerateKey(ctx, KeyOrder{Name: "report", Permissions: []Permission{PermissionRead}, ExpiresAtMs: end})
	_, _ = c.AccessKeys(ctx)
	_, _ = c.AccessKey(ctx, recordedID)
	_ = c.RevokeKey(ctx, recordedID)
	close(sent)
	for request := range sent {
		if !slices.ContainsFunc(recorded, func(r sdkRequest) bool { return reflect.DeepEqual(r, request) }) {
			t.Errorf("the SDK does not send %+v", request)
		}
	}
	for what := range callCount {
		if made := c.counters[what].tries.Load() > 0; made != what.ofSDK() {
			t.Errorf("%s: it was made: %t", what, made)
		}
	}
}

func TestSDK_OnlyRepeatableCallsAreRepeated(t *testing.T) {
	c := sdkClient(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })
	_ = c.AddUsage(t.Context(), recordedID, Size{}, Size{Nodes: 1})
	_, _, _ = c.GenerateKey(t.Context(), KeyOrder{Name: "app"})
	if sent := c.CallsSent(); sent != 2 {
		t.Errorf("a report and a new key took %d requests, want 2", sent)
	}
}

func TestDatabase_RequiresEveryNumber(t *testing.T) {
	const whole = `{"quota":{"max_nodes":0,"current_nodes":1,"max_relationships":18446744073709551615,"current_relationships":2,"storage_limit_mb":3,"storage_used_mb":4},
		"credits":{"available":5,"total":6,"used":7}}`
	answers := make(chan string, 1)
	c := sdkClient(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, <-answers) })
	answers <- whole
	limits := tenancy.Limits{MaxNodes: tenancy.LimitOf(0), MaxRelationships: tenancy.NoLimit(), MaxStorageBytes: tenancy.LimitOf(3 << 20)}
	if got, err := c.Database(t.Context(), recordedID); err != nil || got != (Database{limits, Size{1, 2, 4}, Credits{5, 6, 7}}) {
		t.Errorf("got %+v and %v", got, err)
	}
	for _, change := range [][2]string{{"current_nodes", "other"}, {"max_nodes", "other"}, {":1,", ":null,"}, {":1,", ":-1,"}, {":4}", ":0.5}"}} {
		answers <- strings.Replace(whole, change[0], change[1], 1)
		if _, err := c.Database(t.Context(), recordedID); !errors.Is(err, ErrSerialization) {
			t.Errorf("with %s for %s: got %v", change[1], change[0], err)
		}
	}
}

func TestAccessKeys_HoldsAHundredThousand(t *testing.T) {
	const count = 100_000
	c := sdkClient(t, func(w http.ResponseWriter, _ *http.Request) {
		rows := []string{`{"id":"no permissions","service":"nexus","active":true}`, `{"id":7}`}
		for i := range count {
			rows = append(rows, fmt.Sprintf(`{"id":"%08x-1111-4111-8111-111111111111","service":"nexus","name":"%0128d","permissions":["read","write","delete","admin"],`+
				`"active":true,"created_at":"2027-01-02T03:04:05.123456789Z","last_used_at":"2027-01-02T03:04:05.123456789Z","expires_at":"2028-01-02T03:04:05.123456789Z"}`, i, i))
		}
		fmt.Fprintf(w, `{"keys":[%s]}`, strings.Join(rows, ","))
	})
	c.timeout = time.Hour // the size is tested, and not the machine's speed
	if keys, err := c.AccessKeys(t.Context()); err != nil || len(keys) != count {
		t.Errorf("got %d keys and %v", len(keys), err)
	}
}
