package activity

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodQueries is the peer method that lists the queries in progress on a node.
const methodQueries = "api.queries"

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
	// Changes counts the changes that a large write has made so far. They become visible when it commits.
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

// Extension implements peer.Extended.
func (l *queryList) Extension() any { return &l.more }

// all returns the list, completed with the fields of the extension.
func (l *queryList) all() []RunningQuery {
	for i := range min(len(l.queries), len(l.more.Changes)) {
		l.queries[i].Changes = l.more.Changes[i]
	}
	return l.queries
}

// List lists the queries in progress on all nodes, by node and age. missing names the nodes that did not reply.
// Errors are *apierror.Error.
func (m *Monitor) List(ctx context.Context, p tenancy.Principal) (list []RunningQuery, missing []string, err error) {
	if err := m.gate.Allow(p, tenancy.PermissionQueryAdmin); err != nil {
		return nil, nil, err
	}
	answers, missing := members.Everyone(ctx, m.node, methodQueries, nil, func(context.Context) (queryList, error) { return m.listLocal(), nil })
	for i := range answers {
		list = append(list, answers[i].all()...)
	}
	slices.SortFunc(list, func(a, b RunningQuery) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), cmp.Compare(a.StartedMs, b.StartedMs), cmp.Compare(a.ID, b.ID))
	})
	return list, missing, nil
}

// Get returns the query in progress that has the given id. Errors are *apierror.Error.
func (m *Monitor) Get(ctx context.Context, p tenancy.Principal, id string) (RunningQuery, error) {
	list, missing, err := m.List(ctx, p)
	if err != nil {
		return RunningQuery{}, err
	}
	i := slices.IndexFunc(list, func(q RunningQuery) bool { return q.ID == id })
	if i < 0 {
		if len(missing) > 0 {
			return RunningQuery{}, apierror.New(apierror.NotFound, "There is no running query %q, but these nodes did not reply: %s", id, strings.Join(missing, ", "))
		}
		return RunningQuery{}, apierror.New(apierror.NotFound, "There is no running query %q", id)
	}
	return list[i], nil
}

func (m *Monitor) listLocal() (own queryList) {
	self := m.node.Self()
	now := time.Now()
	own.queries = make([]RunningQuery, 0)
	for _, q := range m.running.List() {
		own.more.Changes = append(own.more.Changes, q.Changes)
		own.queries = append(own.queries, RunningQuery{
			ID: m.queryID(q.Number), Node: self.Name,
			Tenant: q.Tenant.String(), KeyID: oauth.ShortKeyID(q.KeyID), Function: cmp.Or(q.Job, q.Permission.Name()), Database: q.Database,
			Fingerprint: q.Fingerprint, State: q.State.String(), Forwarded: q.Forwarded,
			StartedMs: q.Started.UnixMilli(), ElapsedMs: now.Sub(q.Started).Milliseconds(), Rows: q.Rows, MemoryBytes: q.MemoryBytes,
		})
	}
	return own
}

func (m *Monitor) serveQueries(context.Context, string, []byte) ([]byte, error) {
	own := m.listLocal()
	return peer.Marshal(&own)
}
