package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// object is a JSON object.
type object = map[string]any

// The costs of a statement.
var oneRead, oneWrite = model.Usage{Requests: 1}, model.Usage{Requests: 1, Writes: 1}

const (
	// queryTimeoutMs is the timeout_ms of queries. It exceeds transactions.lock_wait, for which an abandoned transaction delays a write.
	queryTimeoutMs = 6000
	// retryTime is how long a client repeats a request, and disturbedRetryTime that under faults.
	retryTime, disturbedRetryTime = 10 * time.Second, 2 * time.Second
	// lentTokensTime is how long the leader counts a lease, and a second in which the bucket refills.
	lentTokensTime = 12 * time.Second
)

// request is a request of a tenant's program.
type request struct {
	route   string
	body    any
	headers []string
	cost    model.Usage
	// key is by default the tenant's first, and at any node.
	key string
	at  *site.Host
	// repeatable says that it may be sent again after an unknown outcome.
	repeatable bool
	// opaque says that no error but that of the rate tells whether it had an effect.
	opaque bool
}

func query(database, text string) request {
	return request{route: "POST /cypher", body: object{"query": text, "database": database, "timeout_ms": queryTimeoutMs}, cost: oneRead, repeatable: true}
}

func statement(database string, st model.Statement) request {
	body := object{"query": st.Query, "parameters": st.Parameters, "database": database, "timeout_ms": queryTimeoutMs}
	return request{route: "POST /cypher", body: body, cost: oneWrite}
}

// outcome is the last response to a request. If unknown, an attempt may have had an effect although that is an error.
type outcome struct {
	site.Response
	unknown bool
}

func (o outcome) is(codes ...types.Code) bool { return slices.Contains(codes, types.Code(o.Code)) }

// temporary reports whether the manual says to send the request again.
func (o outcome) temporary() bool {
	return o.Status == http.StatusServiceUnavailable || o.is(site.Unsent, types.CodeRateLimitExceeded)
}

// call sends a request once.
func (w *world) call(h *site.Host, key, route string, body any, headers ...string) site.Response {
	r := w.site.Call(h.Address(), key, route, body, headers...)
	sent, _ := json.Marshal(body) // Call has encoded it too
	w.logf("%s> %s %.150s → %.400s", h, route, sent, r)
	switch {
	case r.Status == http.StatusInternalServerError && !bytes.Contains(r.Body, []byte("TransactionCommitFailed")): // Neo4j's unknown outcome
		w.fail("progress", "%s at %s: %s", route, h, r)
	case r.Code == site.TimedOut && h.Responds() && !w.allow(waitsForDisk, h.FilesHang()):
		w.fail("progress", "%s has no answer from %s after %v", route, h, site.RequestTimeout)
	}
	return r
}

// send sends a tenant's request, and repeats it as docs/HTTP.md advises.
func (w *world) send(t *tenant, r request) (o outcome) {
	for began := time.Now(); ; time.Sleep(300 * time.Millisecond) {
		o.Response = w.call(cmp.Or(r.at, w.next(w.hosts())), cmp.Or(r.key, t.Keys[0].Text), r.route, r.body, r.headers...)
		unadmitted := o.is(site.Unsent, types.CodeRateLimitExceeded, types.CodeQuotaExceeded, types.CodeInvalidToken, types.CodeTenantSuspended, types.CodeFunctionNotAllowed)
		if !unadmitted {
			t.meter.Count(r.cost, o.OK() && !o.unknown)
		}
		lost := o.is(site.Broken, site.TimedOut, types.CodeUnknownOutcome) || r.opaque && !o.OK() && !unadmitted
		o.unknown = !o.OK() && (o.unknown || lost)
		again := lost && r.repeatable || !lost && o.temporary()
		waited := time.Since(began)
		if waited > retryTime && w.allow(lentTokens, t.slowed && o.is(types.CodeRateLimitExceeded) && waited < lentTokensTime) {
			continue
		}
		if !again || waited > retryTime || w.disturbed() && waited > disturbedRetryTime {
			return o
		}
	}
}

// conclude judges the outcome of a write that leads to next, and reports whether it was applied.
func conclude(w *world, t *tenant, o outcome, next model.Content) bool {
	switch applied, exceeds := o.OK() || o.is(types.CodeAnswerLost), t.Exceeds(next); {
	case applied && exceeds:
		w.fail("limits", "%s has %d nodes in %d databases, beyond %#v", t, next.Nodes(), len(next), t.Plan)
	case applied:
		t.Content = next
		return true
	case exceeds && o.is(types.CodeStorageQuotaExceeded):
	case !o.excused(w):
		w.fail("progress", "a write of %s fails: %s", t, o)
	case o.unknown && !exceeds:
		t.Possible = append(t.Possible, next)
	}
	return false
}

// apply runs one statement, with an idempotency key or without.
func apply(w *world, t *tenant, database string, st model.Statement, keyed bool) bool {
	r := statement(database, st)
	if keyed {
		r.headers, r.repeatable = []string{"Idempotency-Key", w.unique("write")}, true
	}
	o := w.send(t, r)
	if w.onlyFilled() && !o.OK() && (st.Deletes() || !o.refusedForSpace() && !o.is(types.CodeStorageQuotaExceeded)) && t.movingTo == nil {
		w.fail("disk", "only Nexus has filled the disks, and %q of %s gets %s", st.Query, t, o)
	}
	return conclude(w, t, o, t.Content.With(database, st.Apply))
}

// readLines reads all data of a tenant at one node, in the form of model.Content.Lines. The outcome is that of the last request.
func readLines(w *world, t *tenant, at *site.Host) (lines []string, o outcome) {
	if o = w.send(t, request{route: "GET /databases", at: at, repeatable: true}); !o.OK() {
		return nil, o
	}
	for _, d := range decode[types.DatabaseList](w, o.Body).Databases {
		dump := query(d.Name, model.Dump)
		dump.at = at
		if o = w.send(t, dump); !o.OK() {
			return nil, o
		}
		for _, row := range decode[struct{ Rows [][]string }](w, o.Body).Rows {
			lines = append(lines, d.Name+": "+row[0])
		}
		if o = w.send(t, request{route: "GET /schema/indexes?database=" + d.Name, at: at, repeatable: true}); !o.OK() {
			return nil, o
		}
		for _, definition := range model.Definitions { // the agents' memory has indexes of its own
			if bytes.Contains(o.Body, []byte(`"name":"`+definition.Name+`"`)) {
				lines = append(lines, d.Name+": schema "+definition.Name)
			}
		}
		if w.migrated {
			var record []string
			if record, o = readMigrations(w, t, request{at: at, repeatable: true}, d.Name); !o.OK() {
				return nil, o
			}
			lines = append(lines, record...)
		}
		if w.hasRoles {
			var role []string
			if role, o = readRole(w, t, at, d.Name); !o.OK() {
				return nil, o
			}
			lines = append(lines, role...)
		}
	}
	slices.Sort(lines)
	return lines, o
}

// compare checks a tenant's data at some nodes, and so decides its unknown outcomes. There must be no faults.
func compare(w *world, check string, t *tenant, hosts ...*site.Host) {
	for _, h := range hosts {
		lines, o := readLines(w, t, h)
		if !o.OK() {
			w.fail(check, "%s cannot read at %s: %s", t, h, o)
		}
		content, matches := t.Match(lines)
		if !matches {
			w.fail(check, "%s differs at %s: %s", t, h, t.Content.Difference(lines))
		}
		t.Content, t.Possible = content, nil
		checkVisits(w, t, h)
		checkViews(w, t, h)
	}
	if w.capturing && len(hosts) > 0 && slices.Contains(w.tenants, t) && slices.Contains(w.hosts(), hosts[0]) { // not in a backup that is opened beside
		followChanges(w, t, hosts[0])
	}
}

// read reads at one node, also under faults: it may fail, but not be wrong.
func read(s step) {
	t, h := s.working(), choose(s, "node", filter(s.hosts(), (*site.Host).Responds)...)
	lines, o := readLines(s.world, t, h)
	if _, matches := t.Match(lines); o.OK() && !matches {
		s.fail("data", "%s differs at %s: %s", t, h, t.Content.Difference(lines))
	} else if !o.OK() && (!o.excused(s.world) || s.onlyFilled()) {
		s.fail("data", "%s cannot read at %s: %s", t, h, o)
	}
}
