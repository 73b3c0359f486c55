package operation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit/attribution"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Method is the name of the call between nodes that carries all operations.
const Method = "api.operation"

// Config holds what a table depends on. All fields are required.
type Config struct {
	Node   *raft.Node
	Leader *leader.Leader
	Gate   *admission.Gate
	// Begin counts an operation from another node as in progress until end is called.
	Begin func() (end func())
	// Steers reports whether a permission steers the cluster. Its operations run even if the machine is behind, and a drain
	// does not wait for them.
	Steers func(f tenancy.Permission) bool
}

// Table holds the operations of a node. It must be complete before the node leads.
type Table struct {
	config Config
	rows   map[string]row
}

// row is an operation as the leader runs it.
type row struct {
	name       string
	permission tenancy.Permission
	run        func(ctx context.Context, p tenancy.Principal, in []byte) (Result, error)
}

// Request is an operation as it is forwarded to the leader.
type Request struct {
	Name        string
	KeyID       string
	AuthVersion uint64
	Body        []byte

	audit requestAudit
}

// requestAudit says for whom an operation runs. The changes are recorded by the leader, unless the sender collects them.
type requestAudit struct {
	Action, RequestID string
	Collects          bool
}

// Extension implements peer.Extended.
func (r *Request) Extension() any { return &r.audit }

// Result is the answer of an operation, and the log index of its effect.
type Result struct {
	Index   uint64
	Body    []byte
	Refusal *apierror.Error

	audit resultAudit
}

// resultAudit has what an operation changed, also one that failed later.
type resultAudit struct{ Changes []attribution.Change }

// Extension implements peer.Extended.
func (r *Result) Extension() any { return &r.audit }

// NewTable returns an empty table and registers the call for it.
func NewTable(c Config) *Table {
	t := &Table{config: c, rows: map[string]row{}}
	c.Node.HandleCall(Method, tenancy.PermissionPeerForward, t.serve)
	return t
}

// Operation is a row of a table, for its callers.
type Operation[In, Out any] struct {
	table *Table
	name  string
}

// Add adds an operation to the table. run runs on the leader and returns the log index of its effect.
func Add[In, Out any](t *Table, name string, f tenancy.Permission, run func(ctx context.Context, p tenancy.Principal, in In) (Out, uint64, error)) Operation[In, Out] {
	t.rows[name] = row{name: name, permission: f, run: func(ctx context.Context, p tenancy.Principal, body []byte) (Result, error) {
		var in In
		if err := peer.Unmarshal(body, &in); err != nil {
			return Result{}, fmt.Errorf("decode %s: %w", name, err)
		}
		out, index, err := run(ctx, p, in)
		if err != nil {
			return Result{}, err
		}
		encoded, err := peer.Marshal(&out)
		if err != nil {
			return Result{}, fmt.Errorf("encode the answer of %s: %w", name, err)
		}
		return Result{Index: index, Body: encoded}, nil
	}}
	return Operation[In, Out]{t, name}
}

// Do runs the operation on the leader, and returns once this node's machine has applied it. Errors are *apierror.Error.
func (o Operation[In, Out]) Do(ctx context.Context, p tenancy.Principal, in In) (Out, error) {
	var out Out
	err := o.table.do(ctx, p, o.name, &in, &out)
	return out, err
}

// do takes pointers to the input and the output. It is not generic, or every importer would compile it for every operation.
func (t *Table) do(ctx context.Context, p tenancy.Principal, name string, in, out any) (err error) {
	defer func() {
		if err != nil {
			err = t.config.Gate.Explain(err)
		}
	}()
	body, err := peer.Marshal(in)
	if err != nil {
		return fmt.Errorf("encode %s: %w", name, err)
	}
	r := t.rows[name]
	if err := t.config.Gate.Check(p, r.permission); err != nil {
		return err
	}
	cause := attribution.Of(ctx)
	if cause == nil {
		ctx, cause = attribution.With(ctx, attribution.Origin{Function: r.permission.Name(), KeyID: oauth.ShortKeyID(p.KeyID())}, false)
	}
	result, err := leader.Do(ctx, t.config.Leader, func(term uint64) (Result, error) {
		if err := t.catchUp(ctx, term, r); err != nil {
			return Result{}, err
		}
		return r.run(ctx, p, body)
	}, func(node string, _ uint64) (Result, error) {
		ctx := ctx
		if r.permission != tenancy.PermissionDatabaseWrite { // a client cancels a copy by hanging up
			var release func()
			ctx, release = outlasting(ctx)
			defer release()
		}
		audit := requestAudit{Action: cause.Action, RequestID: cause.RequestID, Collects: true}
		return t.ask(ctx, node, &Request{Name: name, KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Body: body, audit: audit})
	})
	if err != nil {
		return err
	}
	if err := t.config.Node.WaitApplied(ctx, result.Index); err != nil { // it was done, although this node cannot see it yet
		return errors.Join(leader.ErrUnknownOutcome, err)
	}
	if err := peer.Unmarshal(result.Body, out); err != nil {
		return fmt.Errorf("decode the answer of %s: %w", name, err)
	}
	return nil
}

// answerGrace is how long a node still waits for the leader's answer when the client has gone. The answer has the changes for the
// audit log, and the leader cannot tell that one which it has sent was not read.
const answerGrace = time.Second

// outlasting returns a context with the deadline of ctx, which is cancelled answerGrace after ctx is.
func outlasting(ctx context.Context) (_ context.Context, release func()) {
	if ctx.Err() != nil {
		return ctx, func() {}
	}
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(answerGrace, cancel) })
	expire := func() {}
	if deadline, bounded := ctx.Deadline(); bounded {
		longer, expire = context.WithDeadline(longer, deadline)
	}
	return longer, func() {
		stop()
		expire()
		cancel()
	}
}

// catchUp prepares this node to run an operation in the term that it leads. The state on which the operation decides must be
// as recent as anything that a leader has acknowledged, and a round confirms the term. Operations that steer the cluster do
// not wait for the machine.
func (t *Table) catchUp(ctx context.Context, term uint64, r row) error {
	index, err := t.config.Leader.Confirm(ctx, term)
	if err != nil || t.config.Steers(r.permission) {
		return err
	}
	return t.config.Node.WaitApplied(ctx, index)
}

// ask runs an operation on another node.
func (t *Table) ask(ctx context.Context, node string, request *Request) (Result, error) {
	var result Result
	err := t.config.Leader.Ask(ctx, node, Method, request, &result)
	t.config.Leader.Changes().Add(attribution.Of(ctx), result.audit.Changes)
	switch {
	case errors.Is(err, peer.ErrTooLarge):
		return Result{}, apierror.New(apierror.PayloadTooLarge, "%s", apierror.Sentence(peer.TextOf(err)))
	case errors.Is(err, leader.ErrNotTaken):
		return Result{}, err
	case err != nil:
		return Result{}, fmt.Errorf("%w: %w", leader.ErrUnknownOutcome, err)
	case result.Refusal != nil:
		return Result{}, result.Refusal
	}
	return result, nil
}

// serve runs an operation for another node, after authorizing its key again.
func (t *Table) serve(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var request Request
	if err := peer.Unmarshal(encoded, &request); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed operation: %v", err)
	}
	term := t.config.Leader.Term()
	if term == 0 {
		return nil, leader.NotHere("this node is not the leader")
	}
	r, known := t.rows[request.Name] // only after the term: a node that is starting still adds rows
	if !known {
		return nil, peer.Refuse(peer.CodeRefused, "unknown operation %q", request.Name)
	}
	if !t.config.Steers(r.permission) {
		defer t.config.Begin()()
	}
	origin := attribution.Origin{Function: r.permission.Name(), Action: request.audit.Action, KeyID: oauth.ShortKeyID(request.KeyID), RequestID: request.audit.RequestID}
	ctx, cause := attribution.With(ctx, origin, request.audit.Collects)
	result, err := t.runFor(ctx, term, r, &request)
	changes := cause.Take()
	if ctx.Err() != nil || errors.Is(err, leader.ErrNotTaken) { // the sender gets no result
		t.config.Leader.Changes().Add(cause, changes)
		changes = nil
	}
	switch {
	case errors.Is(err, leader.ErrNotTaken):
		return nil, leader.NotHere("leadership ended")
	case err != nil:
		result = Result{Refusal: t.config.Gate.Explain(err)}
	}
	result.audit.Changes = changes
	return peer.Marshal(&result)
}

// runFor authorizes and runs a request of another node.
func (t *Table) runFor(ctx context.Context, term uint64, r row, request *Request) (Result, error) {
	if err := t.catchUp(ctx, term, r); err != nil {
		return Result{}, err
	}
	p, err := t.config.Gate.Forwarded(ctx, request.KeyID, request.AuthVersion)
	if err != nil {
		return Result{}, err
	}
	if err := t.config.Gate.Check(p, r.permission); err != nil {
		return Result{}, err
	}
	return r.run(ctx, p, request.Body)
}

// errNoValue means that the machine applied a command but did not return its value: a broken invariant.
var errNoValue = errors.New("the command was applied, but returned no value")

// Made returns the value that a command created, and its log index.
func Made[T any](result fsm.Result, err error) (T, uint64, error) {
	value, ok := result.Value.(*T)
	switch {
	case err != nil:
		return *new(T), 0, err
	case !ok:
		return *new(T), 0, errNoValue
	}
	return *value, result.Index, nil
}
