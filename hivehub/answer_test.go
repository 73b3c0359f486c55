package hivehub

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/tenancy"
)

// fixedAnswer answers every call alike, and keeps the last request.
type fixedAnswer struct {
	status     int
	body, sent string
}

func (f *fixedAnswer) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		body, _ := io.ReadAll(r.Body)
		f.sent = r.URL.RawQuery + " " + string(body)
	}
	w := httptest.NewRecorder()
	if strings.Contains(r.URL.Path, nobody) { // the service key is right
		w.WriteHeader(http.StatusNotFound)
		return w.Result(), nil
	}
	w.WriteHeader(f.status)
	_, _ = w.WriteString(f.body)
	return w.Result(), nil
}

func (f *fixedAnswer) client(t *testing.T) *Client {
	c, err := New(Config{URL: "https://hub.test", ServiceKey: tenancy.NewSecret("k"), Transport: f})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestQuota_IsReadInEveryPublishedForm(t *testing.T) {
	for body, want := range map[string]string{
		`{"max_nodes":7}`: "free active 7",
		`{"user_id":"u","quota":{"max_nodes":7},"databases":[{"name":"a"}]}`: "free active 7",
		`{"plan":"Pro"}`:                                    "pro active 100000",
		`{"quota":{"plan":"PRO"}}`:                          "pro active 100000",
		`{"plan":"pro","quota":{"max_nodes":-1}}`:           "pro active none",
		`{"plan":"pro","status":"pending"}`:                 "pro suspended 100000",
		`{"plan":"pro","status":"Cancelled"}`:               "pro suspended 100000",
		`{"quota":{"max_nodes":0,"status":"expired"}}`:      "free suspended 0",
		`{"plan":"Team","quota":{"max_relationships":100}}`: "Team active 10000",
	} {
		quota, err := (&fixedAnswer{status: 200, body: body}).client(t).UserQuota(t.Context(), "u")
		free, _ := tenancy.LookupPlan("free")
		for _, row := range []UserRow{rowOfQuota(&quota), PublishedRow(&quota, free)} {
			if got := fmt.Sprint(row.Plan, " ", row.Status, " ", row.Limits.MaxNodes); err != nil || got != want {
				t.Errorf("%s: got %s (%v), want %s", body, got, err, want)
			}
		}
	}
	for body, want := range map[string]error{
		`{}`: ErrNoLimits, `null`: ErrNoLimits, `{"quota":{"nodes_used":3}}`: ErrNoLimits,
		`{"user_id":"u","quota":{"user_id":"v","max_nodes":1}}`: ErrWrongTenant,
	} {
		if _, err := (&fixedAnswer{status: 200, body: body}).client(t).UserQuota(t.Context(), "u"); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", body, err, want)
		}
	}
}

func TestErrors_AreReadInBothShapes(t *testing.T) {
	for body, want := range map[string]string{
		`{"error":"no such user","details":"x"}`:                                         `"no such user"`,
		`{"error":{"code":"NOT_FOUND","message":"no user","status":404,"trace_id":"t"}}`: `"NOT_FOUND: no user"`,
	} {
		if err := (&fixedAnswer{status: 404, body: body}).client(t).Health(t.Context()); !errors.Is(err, ErrNotFound) || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestReconciler_ARowWithoutLimitsKeepsTheKnownOnes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/users?since=", `{"users":[{"user_id":"u","quota":{"plan":"Pro","limit_version":1}},
			{"user_id":"u","status":"cancelled","quota":{"limit_version":2}},{"user_id":"new"}],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.set("/api/internal/nexus/keys?since=", `{"keys":[],"next":""}`)
		defer s.run(t)()
		row, _ := s.machine.User("u")
		if _, created := s.machine.User("new"); created || row.Plan != "pro" || row.Limits.MaxNodes != tenancy.LimitOf(100_000) || row.Status != tenancy.StatusSuspended {
			t.Errorf("got %+v, and a user without limits: %v; want the limits of pro, suspended, and no other user", row, created)
		}
		if faults := s.LimitFaults(); faults.Users != 2 {
			t.Errorf("got %+v, want 2 users with a fault", faults)
		}
	})
}

func TestValidateKey_AnswersOnlyRestrictAndNeverRepeatTheKey(t *testing.T) {
	const text = "hh_live_0123456789abcdef"
	key, _ := ParseAccessKey(text)
	for _, c := range []struct {
		status        int
		body          string
		err           error
		reads, writes bool
	}{
		{200, `{"user_id":"u"}`, nil, true, true},
		{200, `{"user_id":"u","permissions":["Read","Write"]}`, nil, true, true},
		{200, `{"user_id":"u","permissions":["Read"]}`, nil, true, false},
		{200, `{"user_id":"u","permissions":[]}`, nil, false, false},
		{200, `{"user_id":"u","allowed_functions":["cypher.write"],"key_id":"` + text + `"}`, nil, false, true},
		{200, `{"user_id":"u","valid":false}`, ErrKeyRejected, false, false},
		{200, `{"user_id":"u","expires_at":"2001-01-01T00:00:00Z"}`, ErrKeyRejected, false, false},
		{200, `{"valid":true}`, ErrSerialization, false, false},
		{200, `{"user_id":"u","expires_at":"` + text + `"}`, ErrSerialization, false, false},
		{401, `{"error":"bad key ` + text + `"}`, ErrKeyRejected, false, false},
		{429, `{"error":"slow down, ` + text + `"}`, ErrQuotaExceeded, false, false},
	} {
		got, err := (&fixedAnswer{status: c.status, body: c.body}).client(t).ValidateKey(t.Context(), key)
		allows := func(f tenancy.Function) bool { return got.Functions.Allows(tenancy.RoleTenant, f) }
		if !errors.Is(err, c.err) || allows(tenancy.FunctionCypherRead) != c.reads || allows(tenancy.FunctionCypherWrite) != c.writes ||
			strings.Contains(fmt.Sprint(got, err, key), text) {
			t.Errorf("%s: got %+v, %v", c.body, got, err)
		}
	}
}

func TestReportTotals_SendsTheConfiguredFields(t *testing.T) {
	fields, err := ParseUsageFields([]string{"user_id=?owner", "storage_mb=mb", "requests=calls"})
	hub := &fixedAnswer{status: 204}
	report := UsageReport{ClusterID: "c", UserID: "u", Period: "2027-01", Seq: 1, Totals: UsageTotals{Requests: 5}, State: tenancy.Usage{Bytes: 1}}
	if err = errors.Join(err, hub.client(t).ReportTotals(t.Context(), report, fields)); err != nil || hub.sent != `owner=u {"calls":5,"mb":1}` {
		t.Errorf("sent %s: %v", hub.sent, err)
	}
}

// net/http sends a request again by itself if a reused connection ends without an answer.
func TestPacing_CountsEveryRequestThatTheHubSees(t *testing.T) {
	seen := make(chan struct{}, 2*MaxTries+1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if seen <- struct{}{}; len(seen) == 2 || len(seen) == 3 {
			panic(http.ErrAbortHandler)
		}
		fmt.Fprint(w, `{"status":"ok"}`)
	}))
	defer server.Close()
	client, err := New(Config{URL: server.URL, ServiceKey: tenancy.NewSecret("k")})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	paced := 0
	ctx := WithPacing(t.Context(), func(context.Context) error { paced++; return nil })
	if err := errors.Join(client.Health(ctx), client.Health(ctx)); err != nil || paced != len(seen) {
		t.Errorf("%d requests were paced and the hub saw %d: %v", paced, len(seen), err)
	}
}
