package rest_test

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// limitedTenant creates a tenant with limits and a key.
func (w *world) limitedTenant(name, limits string) (id, key string) {
	w.t.Helper()
	id = w.want(w.do("POST", "/admin/tenants", w.operator, `{"name":"`+name+`","limits":`+limits+`}`), 201).text("id")
	return id, w.key(`{"tenant_id":"` + id + `","name":"k"}`).text("key")
}

// used returns what the tenant has used this month.
func (w *world) used(key string) (requests, writes string) {
	w.t.Helper()
	period := w.want(w.do("GET", "/cluster/stats/self", key, ""), 200).fields["period"]
	return number(w.t, period, "requests_used"), number(w.t, period, "writes_used")
}

func number(t testing.TB, in any, name string) string {
	t.Helper()
	fields, _ := in.(map[string]any)
	text, ok := fields[name].(interface{ String() string })
	if !ok {
		t.Fatalf("want a number %q in %v", name, in)
	}
	return text.String()
}

// TestLimits_EachDoorIsChargedOnce checks the cost of each request in its header and in the tenant's usage
// (docs/specs/ledger.md).
func TestLimits_EachDoorIsChargedOnce(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	id, key := w.limitedTenant("charged", `{"requests_per_month":1000,"writes_per_month":500,"requests_per_second":1000,"burst":1000}`)
	apitest.WaitFor(t, "the node's share of the rate", func() bool {
		left, err := strconv.Atoi(w.do("GET", "/health", key, "").Header().Get(headerRemaining))
		return err == nil && left > 100
	})
	begin := func() string { return w.want(w.do("POST", "/tx", key, ""), 201).text("id") }
	open, kept := begin(), begin()
	requests, writes := 0, 0
	for _, c := range []struct {
		method, path, body string
		status             int
		requests, writes   int
	}{
		{"POST", "/cypher", `{"query":"RETURN 1"}`, 200, 1, 0},
		{"POST", "/cypher", `{"query":"CREATE (:A:B)"}`, 200, 1, 1},
		{"POST", "/cypher", `{"query":"MATCH (n:None) SET n.x = 1"}`, 200, 1, 1},
		{"POST", "/cypher", `{"query":"SHOW INDEXES"}`, 200, 1, 0},
		{"POST", "/cypher", `{"query":"CREATE INDEX FOR (a:A) ON (a.x)"}`, 200, 1, 1},
		{"POST", "/cypher", `{"query":"UNWIND [1, 0] AS x RETURN 1 / x"}`, 400, 1, 0},
		{"POST", "/cypher", `{"query":"RETUR 1"}`, 400, 0, 0},
		{"POST", "/cypher", `{"query":"RETURN 1","database":"none"}`, 404, 0, 0},
		{"POST", "/cypher", `{"query":"CREATE (:A)","consistency":"local"}`, 400, 0, 0},
		{"POST", "/cypher", `{`, 400, 0, 0},
		{"POST", "/tx", "", 201, 0, 0},
		{"POST", "/tx/" + open, `{"query":"CREATE (:B)"}`, 200, 1, 1},
		{"POST", "/tx/" + open, `{"query":"MATCH (b:B) RETURN b"}`, 200, 1, 0},
		{"POST", "/tx/" + open, `{"query":"RETURN 1","consistency":"strong"}`, 400, 0, 0},
		{"POST", "/tx/nonsense", `{"query":"RETURN 1"}`, 404, 0, 0},
		{"POST", "/tx/" + open + "/commit", "", 409, 0, 0},
		{"DELETE", "/tx/" + kept, "", 204, 0, 0},
		{"GET", "/databases", "", 200, 0, 0},
		{"POST", "/databases", `{"name":"second"}`, 201, 1, 1},
		{"POST", "/databases", `{"name":"No Name"}`, 400, 0, 0},
		{"DELETE", "/databases/second", "", 204, 1, 1},
		{"GET", "/schema", "", 200, 0, 0},
		{"GET", "/stats", "", 200, 0, 0},
		{"GET", "/health", "", 200, 0, 0},
		{"GET", "/admin/tenants", "", 403, 0, 0},
	} {
		recorder := w.do(c.method, c.path, key, c.body)
		w.want(recorder, c.status)
		requests, writes = requests+c.requests, writes+c.writes
		gotRequests, gotWrites := w.used(key)
		if gotRequests != strconv.Itoa(requests) || gotWrites != strconv.Itoa(writes) {
			t.Fatalf("%s %s %s: %s requests and %s writes used, want %d and %d", c.method, c.path, c.body, gotRequests, gotWrites, requests, writes)
		}
		if c.status == 403 {
			continue // not admitted: no headers
		}
		if want := "requests=" + strconv.Itoa(c.requests) + ", writes=" + strconv.Itoa(c.writes); recorder.Header().Get(headerCost) != want {
			t.Errorf("%s %s %s: cost %q, want %q", c.method, c.path, c.body, recorder.Header().Get(headerCost), want)
		}
		for _, name := range []string{headerPolicy, headerRateLimit, headerLimit, headerRemaining, headerReset} {
			if recorder.Header().Get(name) == "" {
				t.Errorf("%s %s: the header %s is missing", c.method, c.path, name)
			}
		}
	}
	waitSettled(w, id, requests, writes)
}

// waitSettled waits until the operator sees the usage.
func waitSettled(w *world, id string, requests, writes int) {
	w.t.Helper()
	var a answer
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); {
		a = w.want(w.do("GET", "/admin/tenants/"+id+"/usage", w.operator, ""), 200)
		book, _ := a.fields["usage"].(map[string]any)
		if number(w.t, book, "requests") == strconv.Itoa(requests) && number(w.t, book, "writes") == strconv.Itoa(writes) &&
			number(w.t, book, "bytes_out") != "0" && number(w.t, book, "rows_out") != "0" && strings.Contains(a.raw, `"periods":[{`) {
			return
		}
	}
	w.t.Errorf("got %s, want %d requests and %d writes", a.raw, requests, writes)
}

func TestLimits_MonthlyQuota(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	_, key := w.limitedTenant("small", `{"requests_per_month":6,"writes_per_month":2}`)
	write, read := `{"query":"CREATE (:A)"}`, `{"query":"RETURN 1"}`
	exhausted := func(body, quota string, limit string) {
		t.Helper()
		r := w.do("POST", "/cypher", key, body)
		a := w.refused(r, 429, "QUOTA_EXCEEDED")
		if a.text("quota") != quota || number(t, a.fields, "limit") != limit || number(t, a.fields, "used") != limit || a.text("resets_at") == "" || len(r.Header().Get("Retry-After")) < 2 {
			t.Errorf("got %s\n%v, want the quota %s with limit and used %s, resets_at and a long Retry-After", a.raw, r.Header(), quota, limit)
		}
		if r.Header().Get(headerCost) != costFree[0] {
			t.Errorf("a refused request cost %q, want %q", r.Header().Get(headerCost), costFree[0])
		}
	}
	repeat := func(body string, count int) {
		t.Helper()
		for range count {
			w.wantSoon(key, body)
		}
	}
	repeat(write, 2)
	waitUsed(w, key, "2", "2")
	exhausted(write, meter.QuotaWrites, "2")
	repeat(read, 4)
	waitUsed(w, key, "6", "2")
	exhausted(read, meter.QuotaRequests, "6")
	w.want(w.do("GET", "/stats", key, ""), 200)
}

// wantSoon retries until the request is admitted: a node is granted a few units at a time.
func (w *world) wantSoon(key, body string) {
	w.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; {
		r := w.do("POST", "/cypher", key, body)
		if r.Code != http.StatusTooManyRequests || time.Now().After(deadline) {
			w.want(r, 200)
			return
		}
		w.refused(r, 429, "RATE_LIMIT_EXCEEDED")
	}
}

// waitUsed waits until the tenant's usage has these numbers.
func waitUsed(w *world, key, requests, writes string) {
	w.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); {
		used := w.want(w.do("GET", "/cluster/stats/self", key, ""), 200).fields["usage"]
		if number(w.t, used, "requests") == requests && number(w.t, used, "writes") == writes {
			break
		}
	}
}

func TestLimits_Rate(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	_, key := w.limitedTenant("slow", `{"requests_per_second":2,"burst":3}`)
	refused := 0
	for range 12 {
		r := w.do("POST", "/cypher", key, `{"query":"RETURN 1"}`)
		if r.Code == 200 {
			continue
		}
		refused++
		a := w.refused(r, 429, "RATE_LIMIT_EXCEEDED")
		if a.text("quota") != "requests_per_second" || r.Header().Get("Retry-After") != "1" || r.Header().Get(headerCost) != costFree[0] {
			t.Errorf("got %s\n%v, want the quota requests_per_second, Retry-After 1 and no cost", a.raw, r.Header())
		}
		resets, err := time.Parse(time.RFC3339, a.text("resets_at"))
		if number(t, a.fields, "limit") != "2" || number(t, a.fields, "used") != "2" || err != nil || time.Until(resets) > time.Second {
			t.Errorf("got %s, want limit and used 2, and resets_at within a second", a.raw)
		}
	}
	if refused < 3 {
		t.Errorf("%d of 12 requests were refused, want at least 3", refused)
	}
	// the rate is checked before the body's format and after the function
	for code := http.StatusBadRequest; code == http.StatusBadRequest; {
		code = w.do("POST", "/cypher", key, `{`).Code
	}
	w.refused(w.do("GET", "/admin/tenants", key, ""), 403, "FUNCTION_NOT_ALLOWED")
}

// A client whose rate is used up can still see its usage, but not often enough to load the node.
func TestLimits_UsageIsShownWithoutARate(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	_, key := w.limitedTenant("closed", `{"requests_per_second":0,"burst":0}`)
	r := w.do("POST", "/cypher", key, `{"query":"RETURN 1"}`)
	if a := w.refused(r, 429, "RATE_LIMIT_EXCEEDED"); number(t, a.fields, "limit") != "0" || a.text("quota") != meter.QuotaRate {
		t.Errorf("got %s, want the quota %s with limit 0", a.raw, meter.QuotaRate)
	}
	for range 10 {
		w.want(w.do("GET", "/cluster/stats/self", key, ""), 200)
	}
	refused := 0
	for range 10 {
		if w.do("GET", "/cluster/stats/self", key, "").Code == http.StatusTooManyRequests {
			refused++
		}
	}
	if refused < 5 {
		t.Errorf("%d of 10 more requests were refused, want at least 5", refused)
	}
}

func TestLimits_NoHeadersWithoutLimits(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	r := w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1"}`)
	if r.Header().Get(headerRateLimit)+r.Header().Get(headerPolicy)+r.Header().Get(headerLimit) != "" || r.Header().Get(headerCost) != costRead[0] {
		t.Errorf("got %v, want no rate limit headers and the cost %q", r.Header(), costRead[0])
	}
	if r := w.do("GET", "/cluster/status", w.operator, ""); r.Header().Get(headerCost) != "" {
		t.Errorf("an operator's request has the cost %q, want none", r.Header().Get(headerCost))
	}
	if requests, _ := w.used(w.keyA); requests != "1" {
		t.Errorf("%s requests counted for a tenant without limits, want 1", requests)
	}
}

func TestRateHeaders_ShowEachLimit(t *testing.T) {
	const nowMs, minute = 1_700_000_000_000, 60_000
	standing := meter.QuotaStatus{Level: 150, FullInNs: 499_000_000, UsedRequests: 4990, UsedWrites: 9, EndsAtMs: nowMs + minute}
	rated := meter.Terms{Rated: true, Burst: 200, PerSecond: 100, Requests: tenancy.LimitOf(5000), Writes: tenancy.LimitOf(7)}
	monthly := meter.Terms{Requests: tenancy.NoLimit(), Writes: tenancy.LimitOf(10)}
	for want, terms := range map[string]meter.Terms{
		`Ratelimit-Policy: "rate";q=200;w=2, "requests";q=5000;w=2678400, "writes";q=7;w=2678400
Ratelimit: "rate";r=150;t=1, "requests";r=10;t=60, "writes";r=0;t=60
X-Ratelimit-Limit: 200
X-Ratelimit-Remaining: 150
X-Ratelimit-Reset: 1
`: rated,
		`Ratelimit-Policy: "writes";q=10;w=2678400
Ratelimit: "writes";r=1;t=60
X-Ratelimit-Limit: 10
X-Ratelimit-Remaining: 1
X-Ratelimit-Reset: 60
`: monthly,
	} {
		header, got := http.Header{}, &strings.Builder{}
		standing.Terms = &terms
		rest.SetRateHeaders(header, standing, nowMs)
		if err := header.Write(got); err != nil {
			t.Fatal(err)
		}
		lines := func(text string) []string { return slices.Sorted(strings.Lines(strings.ReplaceAll(text, "\r", ""))) }
		if !slices.Equal(lines(got.String()), lines(want)) {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}
