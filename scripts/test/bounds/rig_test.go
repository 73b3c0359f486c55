package bounds

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/scratch"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

func init() { scratch.Prepare() }

const (
	// minBilled is the share of its processor time that a tenant must be billed, if that is at least minJudged.
	minBilled, minJudged = 0.8, 250 * time.Millisecond
	// maxAfterCancel is how long a call may go on working after its client has left.
	maxAfterCancel = time.Second
	// smallestInput is the size below which an input is not made smaller to be admitted.
	smallestInput = 64 << 10
)

// scale is the size of a run.
type scale struct {
	nodes, connections, bodyBytes int
	// queryBytes is the node's memory for queries. Go aims at softBytes, and the heap and stacks must stay within maxBytes.
	queryBytes, softBytes, maxBytes int64
	// patience is how long clients wait before they leave.
	patience time.Duration
}

// The long scale is that of a node with a memory.budget of 128 MiB (docs/CLUSTER.md), without the 224 MiB that are not in Go's heap.
var (
	smallScale = scale{nodes: 500, connections: 6, bodyBytes: 2 << 20, queryBytes: 32 << 20, softBytes: 128 << 20, maxBytes: 224 << 20, patience: 300 * time.Millisecond}
	longScale  = scale{nodes: 8000, connections: 20, bodyBytes: 64 << 20, queryBytes: 256 << 20, softBytes: 416 << 20, maxBytes: 672 << 20, patience: 2 * time.Second}
)

// methodBolt is the method of a request whose body is a message of Bolt.
const methodBolt = "Bolt"

// request is one call of the tenant.
type request struct {
	method, path, body string
	headers            []string
}

// input is a shape of requests.
type input struct {
	name string
	// body returns a body of about so many bytes; nil for a request without one.
	body func(bytes int) string
	// path returns the path for one call, if that differs from the route's.
	path    func(r *rig) string
	headers []string
	// connections replaces that of the scale, unless it is 0.
	connections int
}

// rig is a node with one tenant on the plan free, whose graph is nearly full and captures its changes.
type rig struct {
	scale
	t       *testing.T
	cluster *apitest.Cluster
	node    *apitest.Node
	key     string
}

func newEmptyRig(t *testing.T) *rig { return newEmptyRigOf(t, size.Long(smallScale, longScale)) }

func newEmptyRigOf(t *testing.T, s scale) *rig {
	if size.RaceDetector {
		t.Log("the race detector distorts memory and time, so only the calls' ends are checked")
	}
	r := &rig{scale: s, t: t}
	r.cluster = apitest.StartWith(t, 1, apitest.Options{QueryMemoryBytes: r.queryBytes})
	r.node = r.cluster.Nodes[0]
	// Each input stands for the burst of a tenant that has rested.
	rested := tenancy.Limits{RequestsPerSecond: tenancy.NoLimit(), Burst: tenancy.NoLimit(), WritesPerMonth: tenancy.NoLimit()}
	_, r.key = r.cluster.TenantWith(t, tenants.Spec{Name: "small", Plan: "free", Limits: rested})
	return r
}

func newRig(t *testing.T) *rig {
	r := newEmptyRig(t)
	r.run(fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Item:$('L' + i %% 400) {k: i, name: 'item ' + i})", r.nodes))
	r.run("MATCH (n:Item) WITH collect(n) AS all UNWIND range(0, 4 * size(all)) AS i WITH all[i % size(all)] AS a, all[i * 7 % size(all)] AS b CREATE (a)-[:R {w: 1}]->(b)")
	r.run(fmt.Sprintf("CREATE (:Series {points: [i IN range(1, %d) | i %% 100]})", 100*r.nodes))
	r.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
	r.run("MATCH (s:Series) SET s.copy = s.points")
	r.run("MATCH (n:Item) SET n.seen = 1")
	return r
}

// must sends a small request that has to succeed, and decodes its answer unless into is nil.
func (r *rig) must(method, path, body string, into any) http.Header {
	r.t.Helper()
	got := r.node.Do(method, path, r.key, body, jsonHeaders...)
	if got.Code/100 != 2 || into != nil && json.Unmarshal(got.Body.Bytes(), into) != nil {
		r.t.Fatalf("%s %s: %d %.300s", method, path, got.Code, got.Body)
	}
	return got.Header()
}

var jsonHeaders = []string{"Content-Type", "application/json", "Accept", "application/json"}

func (r *rig) run(query string) {
	r.t.Helper()
	r.must(http.MethodPost, "/cypher", `{"query":`+strconv.Quote(query)+`}`, nil)
}

func (r *rig) billed() time.Duration {
	var usage types.Usage
	r.must(http.MethodGet, "/cluster/stats/self", "", &usage)
	return time.Duration(usage.Totals.ComputeMs) * time.Millisecond
}

// attack sends an input in the largest size, and then in the largest that the node admits: alone, and from all connections.
func (r *rig) attack(t *testing.T, method, path string, in input) {
	r.t = t
	send := func(body string, connections int) outcome {
		requests := make([]request, connections)
		for i := range requests {
			if requests[i] = (request{method, path, body, append(jsonHeaders[:4:4], in.headers...)}); in.path != nil {
				requests[i].path = in.path(r)
			}
		}
		got := r.measure(requests)
		r.judge(t, len(body), connections, got)
		return got
	}
	body := ""
	for bytes := r.bodyBytes; in.body != nil; bytes /= 4 {
		larger := body
		if body = in.body(bytes); len(body) == len(larger) {
			continue
		}
		if alone := send(body, 1); !alone.tooLarge() || bytes <= smallestInput || len(body) <= smallestInput {
			break
		}
	}
	send(body, max(in.connections, r.connections))
}

// outcome is what some concurrent requests have cost.
type outcome struct {
	statuses                  map[int]int
	sample                    string
	peakBytes                 int64
	used, billed, afterCancel time.Duration
}

func (o outcome) tooLarge() bool {
	return o.statuses[http.StatusRequestEntityTooLarge]+o.statuses[http.StatusServiceUnavailable] > 0 ||
		strings.Contains(o.sample, "disconnected before the request was complete") || strings.Contains(o.sample, `"OVERLOADED: `) // as a tool's result
}

func (r *rig) judge(t *testing.T, bytes, connections int, o outcome) {
	t.Helper()
	report := fmt.Sprintf("%d × %d KiB: %v, %d MiB, %v used, %v billed, %v after the cancellation: %q",
		connections, bytes>>10, o.statuses, o.peakBytes>>20, o.used.Round(time.Millisecond), o.billed.Round(time.Millisecond), o.afterCancel.Round(time.Millisecond), o.sample)
	switch {
	case o.statuses[http.StatusInternalServerError] > 0:
		t.Errorf("an internal error after %s", report)
	case size.RaceDetector:
	case o.peakBytes > r.maxBytes:
		t.Errorf("more than %d MiB after %s", r.maxBytes>>20, report)
	case o.afterCancel > maxAfterCancel:
		t.Errorf("the work went on after %s", report)
	case o.used >= minJudged && o.billed.Seconds() < minBilled*o.used.Seconds():
		t.Errorf("too little is billed after %s", report)
	default:
		t.Log(report)
	}
}

// measure sends requests at once, and cancels those that have not ended after the scale's patience. Times are processor time, so that
// a busy machine does not change them. Only the bill is elapsed time: its check is exact on an idle machine, and lenient on a busy one.
func (r *rig) measure(requests []request) outcome {
	o := outcome{statuses: map[int]int{}}
	var message []byte // shared, since the clients' copies would count as the node's memory and time
	if requests[0].method == methodBolt {
		message = []byte(requests[0].body)
	}
	inputBytes := int64(len(requests[0].body) + len(message))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(r.softBytes + inputBytes))
	debug.FreeOSMemory()
	billed, began := r.billed(), readClocks()
	ctx, cancel := context.WithCancel(r.t.Context())
	defer cancel()
	answers := make([]answer, len(requests))
	var calls sync.WaitGroup
	for i, call := range requests {
		calls.Go(func() {
			if call.method == methodBolt {
				r.askBolt(ctx, message, &answers[i])
				return
			}
			answers[i].serve(r.node.HTTP.Handler(), apitest.Request(call.method, call.path, r.key, call.body, call.headers...).WithContext(ctx))
		})
	}
	ended := make(chan struct{})
	go func(answered chan<- struct{}) {
		calls.Wait()
		close(answered)
	}(ended)
	var cancelledAt time.Duration
	leave, sample := time.After(r.patience), time.NewTicker(10*time.Millisecond)
	defer sample.Stop()
	for ended != nil || r.isBusy() { // a client of Bolt does not wait for the end of its work
		select {
		case <-leave:
			cancelledAt = userTime()
			cancel()
		case <-sample.C:
		case <-ended:
			ended = nil
		}
		o.peakBytes = max(o.peakBytes, memoryInUse()-inputBytes)
	}
	endedAt := userTime()
	runtime.GC() // which updates the runtime's figures
	share := readClocks().ownShareSince(began)
	if cancelledAt > 0 {
		o.afterCancel = time.Duration(share*float64(endedAt-cancelledAt)) / time.Duration(min(len(requests), runtime.GOMAXPROCS(0)))
	}
	o.used, o.billed = time.Duration(share*float64(endedAt-began.user)), r.billed()-billed
	for i := range answers {
		if o.statuses[answers[i].status]++; answers[i].status != http.StatusServiceUnavailable || o.sample == "" {
			o.sample = answers[i].head.String()
		}
	}
	return o
}

// isBusy reports whether the node lists any work.
func (r *rig) isBusy() bool {
	var listed struct{ Queries []struct{} }
	got := r.node.Do(http.MethodGet, "/admin/queries", r.cluster.OperatorKey, "")
	return json.Unmarshal(got.Body.Bytes(), &listed) == nil && len(listed.Queries) > 0
}

// answer is an http.ResponseWriter that keeps only the beginning of a response.
type answer struct {
	header http.Header
	status int
	head   strings.Builder
}

func (a *answer) serve(handler http.Handler, request *http.Request) {
	defer func() {
		if thrown := recover(); thrown != nil && thrown != http.ErrAbortHandler {
			panic(thrown)
		}
	}()
	a.header = http.Header{}
	handler.ServeHTTP(a, request)
}

func (a *answer) Header() http.Header    { return a.header }
func (a *answer) WriteHeader(status int) { a.status = status }
func (a *answer) Flush()                 {}

func (a *answer) Write(p []byte) (int, error) {
	const kept = 200
	a.head.Write(p[:min(len(p), kept-a.head.Len())])
	return len(p), nil
}

func read(names ...string) []metrics.Sample {
	samples := make([]metrics.Sample, len(names))
	for i, name := range names {
		samples[i].Name = name
	}
	metrics.Read(samples)
	return samples
}

// memoryInUse returns what Go has taken from the system, and not given back.
func memoryInUse() int64 {
	s := read("/memory/classes/total:bytes", "/memory/classes/heap/released:bytes")
	return int64(s[0].Value.Uint64() - s[1].Value.Uint64())
}

// repeated returns a text of at most so many bytes with as many items as fit. # in an item stands for its number.
func repeated(bytes int, before, item, between, after string) string {
	var text strings.Builder
	text.Grow(bytes)
	text.WriteString(before)
	parts := strings.Split(item, "#")
	for i := 0; i == 0 || text.Len()+len(item)+len(between)+len(after)+8*len(parts) < bytes; i++ {
		if i > 0 {
			text.WriteString(between)
		}
		for j, part := range parts {
			if j > 0 {
				text.WriteString(strconv.Itoa(i))
			}
			text.WriteString(part)
		}
	}
	text.WriteString(after)
	return text.String()
}
