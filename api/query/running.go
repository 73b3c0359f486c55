package query

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Calls between nodes: list the queries in progress, and end one.
const (
	methodQueries = "api.queries"
)

// fingerprintBytes is the length of a fingerprint.
const fingerprintBytes = 8

// RunningQuery describes a query in progress. It never contains the text, which may hold the tenant's data.
type RunningQuery struct {
	// ID is "<node id>.<number>".
	ID, Node, Tenant, KeyID, Function, Database string
	// Fingerprint is the same for the same text of the same tenant, on every node, and does not reveal the text.
	Fingerprint string
	// State is waiting, running or paused. Forwarded means that another node sent the query.
	State             string
	Forwarded         bool
	StartedMs         int64
	ElapsedMs         int64
	Rows, MemoryBytes int64
	// Changes counts the changes that a large write has made so far. They take effect when it ends.
	Changes int64 `msgpack:"-"`
}

// queryList is the wire form of the queries in progress on a node.
type queryList struct {
	queries []RunningQuery
	more    struct{ Changes []int64 }
}

// EncodeMsgpack implements msgpack.CustomEncoder. It encodes the plain list, which every release understands.
func (l *queryList) EncodeMsgpack(e *msgpack.Encoder) error { return e.Encode(l.queries) }

// DecodeMsgpack implements msgpack.CustomDecoder.
func (l *queryList) DecodeMsgpack(d *msgpack.Decoder) error { return d.Decode(&l.queries) }

// Extension implements wire.Extended.
func (l *queryList) Extension() any { return &l.more }

// all returns the list, completed with the fields of the extension.
func (l *queryList) all() []RunningQuery {
	for i := range min(len(l.queries), len(l.more.Changes)) {
		l.queries[i].Changes = l.more.Changes[i]
	}
	return l.queries
}

// begin waits until the run has a place among the queries of this node.
func (e *Engine) begin(ctx context.Context, r *run, limit running.TimeLimit) (context.Context, error) {
	spec := r.spec()
	spec.Text, spec.Limit = r.request.Query, limit
	spec.Fingerprint = func() string { return e.fingerprint(r.request.Principal.Tenant(), r.request.Query) }
	ctx, query, err := e.running.Begin(ctx, spec)
	if err != nil {
		return nil, err
	}
	r.running, r.options.Pacer = query, query
	return ctx, nil
}

// spec describes a run for the checks while it is in progress.
func (r *run) spec() running.Spec {
	p := r.request.Principal
	return running.Spec{
		Tenant: p.Tenant(), Database: r.database.Number, DatabaseName: r.database.Name,
		KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Function: r.request.requiredFunction(r.query.Kind()), Forwarded: r.request.forwarded,
		Metadata: r.request.Metadata,
	}
}

// Watch ends, until ctx does, queries whose tenant, database or key the registry no longer allows (R20), or whose key
// of the hub has reached the end of its lifetime.
func (e *Engine) Watch(ctx context.Context) {
	var seen *fsm.Registry
	var judged time.Time
	e.running.Watch(ctx, func() bool {
		now := e.machine.Registry()
		if e.gate.KeysExpire() && time.Since(judged) >= time.Second {
			seen, judged = nil, time.Now()
		}
		changed := now != seen
		seen = now
		return changed
	}, func(q running.Spec) error { return e.checkStillAllowed(e.machine.Registry(), q) }) // at least as recent as the registry that admitted the query
}

// checkStillAllowed checks a query in progress with a newer registry.
func (e *Engine) checkStillAllowed(registry *fsm.Registry, q running.Spec) error {
	if !registry.Has(q.Tenant, q.Database) {
		return fsm.ErrDatabaseUnknown
	}
	return e.gate.Still(registry, q.KeyID, q.AuthVersion, q.Function)
}

// fingerprint returns a keyed hash, so that nobody can find the text by guessing.
func (e *Engine) fingerprint(tenant tenancy.ID, text string) string {
	h := hmac.New(sha256.New, e.fingerprintKey)
	h.Write([]byte(tenant.String()))
	h.Write([]byte{0})
	h.Write([]byte(text))
	return hex.EncodeToString(h.Sum(nil)[:fingerprintBytes])
}

func fingerprintKey(secret []byte) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte("nexus query fingerprints 1"))
	return h.Sum(nil)
}

// RunningQueries lists the queries in progress on all nodes, by node and age. missing names the nodes that did not reply.
// Errors are *refusal.Error.
func (e *Engine) RunningQueries(ctx context.Context, p tenancy.Principal) (list []RunningQuery, missing []string, err error) {
	if err := e.gate.Allow(p, tenancy.FunctionQueryAdmin); err != nil {
		return nil, nil, err
	}
	answers, missing := members.Everyone(ctx, e.node, methodQueries, nil, func(context.Context) (queryList, error) { return e.ownQueries(), nil })
	for i := range answers {
		list = append(list, answers[i].all()...)
	}
	slices.SortFunc(list, func(a, b RunningQuery) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), cmp.Compare(a.StartedMs, b.StartedMs), cmp.Compare(a.ID, b.ID))
	})
	return list, missing, nil
}

// RunningQuery finds one query in progress. Errors are *refusal.Error.
func (e *Engine) RunningQuery(ctx context.Context, p tenancy.Principal, id string) (RunningQuery, error) {
	list, missing, err := e.RunningQueries(ctx, p)
	if err != nil {
		return RunningQuery{}, err
	}
	i := slices.IndexFunc(list, func(q RunningQuery) bool { return q.ID == id })
	if i < 0 {
		if len(missing) > 0 {
			return RunningQuery{}, refusal.New(refusal.NotFound, "There is no running query %q, but these nodes did not reply: %s", id, strings.Join(missing, ", "))
		}
		return RunningQuery{}, refusal.New(refusal.NotFound, "There is no running query %q", id)
	}
	return list[i], nil
}

// KillQuery ends a query on any node, at the query's next checkpoint. Errors are *refusal.Error.
func (e *Engine) KillQuery(ctx context.Context, p tenancy.Principal, id string) error {
	if err := e.gate.Allow(p, tenancy.FunctionQueryAdmin); err != nil {
		return err
	}
	return e.kill(ctx, id, byOperator)
}

func (e *Engine) kill(ctx context.Context, id string, by killer) error {
	unknown := refusal.New(refusal.NotFound, "There is no running query %q", id)
	node, digits, ok := strings.Cut(id, ".")
	number, err := strconv.ParseUint(digits, 10, 64)
	if !ok || err != nil {
		return unknown
	}
	if node == e.node.Self().ID {
		if !e.running.Kill(number, by.cause) {
			return unknown
		}
		return nil
	}
	if !slices.ContainsFunc(e.node.Members(ctx), func(m raft.Member) bool { return m.ID == node }) {
		return unknown
	}
	request, err := wire.Marshal(&number)
	if err != nil {
		return e.Explain(fmt.Errorf("encode a request to kill a query: %w", err))
	}
	ctx, cancel := context.WithTimeout(ctx, members.AskPatience)
	defer cancel()
	answer, err := e.node.Call(ctx, node, by.method, request)
	var found bool
	if err == nil {
		err = wire.Unmarshal(answer, &found)
	}
	switch {
	case err != nil:
		return refusal.New(refusal.NotReady, "The node that runs the query does not reply: the query may or may not have been killed")
	case !found:
		return unknown
	}
	return nil
}

// queryID returns the id of a query that runs on this node.
func (e *Engine) queryID(number uint64) string {
	return e.node.Self().ID + "." + strconv.FormatUint(number, 10)
}

func (e *Engine) ownQueries() (own queryList) {
	self, now := e.node.Self(), time.Now()
	own.queries = make([]RunningQuery, 0)
	for _, q := range e.running.List() {
		own.more.Changes = append(own.more.Changes, q.Changes)
		own.queries = append(own.queries, RunningQuery{
			ID: e.queryID(q.Number), Node: self.Name,
			Tenant: q.Tenant.String(), KeyID: q.KeyID, Function: q.Function.Name(), Database: q.Database,
			Fingerprint: q.Fingerprint, State: q.State.String(), Forwarded: q.Forwarded,
			StartedMs: q.Started.UnixMilli(), ElapsedMs: now.Sub(q.Started).Milliseconds(), Rows: q.Rows, MemoryBytes: q.MemoryBytes,
		})
	}
	return own
}

func (e *Engine) serveQueries(context.Context, string, []byte) ([]byte, error) {
	own := e.ownQueries()
	return wire.Marshal(&own)
}

// killer is who ends a query: the method that tells another node, and the query's error.
type killer struct {
	method string
	cause  error
}

var (
	byOperator = killer{"api.kill", running.ErrKilled}
	byOwnKey   = killer{"api.terminate", running.ErrTerminated}
)

func (e *Engine) serveKills(by killer) {
	e.node.HandleCall(by.method, tenancy.FunctionPeerQuery, func(_ context.Context, _ string, request []byte) ([]byte, error) {
		var number uint64
		if err := wire.Unmarshal(request, &number); err != nil {
			return nil, peer.Refuse(peer.CodeRefused, "malformed request to kill a query: %v", err)
		}
		found := e.running.Kill(number, by.cause)
		return wire.Marshal(&found)
	})
}

// Load starts to count the resources of a request other than its query's. The caller must release it.
func (e *Engine) Load(ctx context.Context, p tenancy.Principal) *running.Load {
	return e.running.Load(ctx, p.Tenant())
}
