package neo4jhttp

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// stepTimeout limits the begin of a transaction, its lookup and a rollback that the client asks for.
	stepTimeout = 30 * time.Second
	// commitTimeout is how long a commit waits for its outcome, which is unknown then.
	commitTimeout = time.Minute
	// abandonTimeout limits the rollback after an error. The transaction expires by itself later.
	abandonTimeout = 5 * time.Second
)

// requestTx is what a request's statements run in. There are three kinds:
//
//   - An explicit one has an id. It is on the leader, and lasts for several requests.
//   - Several statements that commit with their request are held by it, as a Bolt connection holds its transaction.
//   - One statement alone needs neither: it runs as /cypher does, and never has a conflict.
type requestTx struct {
	options
	spec transaction.TxSpec
	ends time.Time // by the client's own limit; zero for none

	id     string
	number int32
	held   *transaction.HeldTx

	bookmark string
	// applied means that a statement has committed by itself, so that an error leaves changes.
	applied bool
}

// left returns the time until the client's own limit; 0 if there is none.
func (t *requestTx) left() (time.Duration, error) {
	if t.ends.IsZero() {
		return 0, nil
	}
	left := time.Until(t.ends)
	if left <= 0 {
		return 0, errTimedOut
	}
	return max(left, time.Millisecond), nil
}

// open begins or resumes the request's transaction.
func (x *Exchange) open(ctx context.Context, in input) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if x.step != AutoCommit && x.step != Begin {
		return x.resume(ctx)
	}
	x.noteTrace(in.options.metadata)
	p, t := x.Lifecycle.Principal, &x.tx
	newest, err := x.Service.NewestBookmark(p.Tenant(), in.options.bookmarks)
	if err != nil {
		return err
	}
	t.options, t.spec = in.options, transaction.TxSpec{
		Database: x.Database, ReadOnly: in.options.readOnly, Bookmark: newest, Idle: in.options.idle, Locks: true, Current: true,
	}
	if t.timeout > 0 {
		t.ends = time.Now().Add(t.timeout)
	}
	switch {
	case x.step == Begin:
		return x.begin(ctx)
	case len(in.statements) == 0:
		return x.Service.HasDatabase(ctx, p, x.Database)
	case len(in.statements) > 1:
		t.spec.Implicit = true
		t.held, err = x.Service.Transactions().Hold(ctx, p, t.spec)
	}
	return err
}

// begin begins an explicit transaction.
func (x *Exchange) begin(ctx context.Context) error {
	p, t := x.Lifecycle.Principal, &x.tx
	begun, err := x.Service.Transactions().Begin(ctx, p, t.spec)
	if err != nil {
		return err
	}
	t.id = begun.ID
	registered := transaction.Numbered{ID: t.id, Database: tenancy.CanonicalDatabase(x.Database), Idle: t.idle, Hidden: t.hidden}
	if registered.Left, err = t.left(); err != nil {
		return err
	}
	if t.metadata.Len() > 0 {
		registered.Metadata = value.AppendEncoded(nil, value.MapOf(t.metadata))
	}
	t.number, err = x.Service.TxNumbers().Register(ctx, p, registered)
	return err
}

// resume finds the explicit transaction that the path names.
func (x *Exchange) resume(ctx context.Context) error {
	number, err := strconv.ParseInt(x.TxID, 10, 32)
	if err != nil {
		return errNoTx
	}
	found, err := x.Service.TxNumbers().Resume(ctx, x.Lifecycle.Principal, int32(number))
	if apierror.CodeOf(err) == apierror.NotFound || err == nil && found.Database != tenancy.CanonicalDatabase(x.Database) {
		return errNoTx
	}
	if err != nil {
		return err
	}
	x.tx = requestTx{id: found.ID, number: int32(number), options: options{idle: found.Idle, hidden: found.Hidden}}
	if found.Left != 0 {
		x.tx.ends = time.Now().Add(found.Left)
	}
	if found.Metadata != nil {
		metadata, _, err := value.Decode(found.Metadata)
		if err != nil {
			return err
		}
		x.tx.metadata = metadata.Map()
		x.noteTrace(x.tx.metadata)
	}
	if x.step == Rollback {
		return nil
	}
	_, err = x.tx.left()
	return err
}

// noteTrace takes the traceparent from the transaction's metadata, unless the request has its own in a header.
func (x *Exchange) noteTrace(metadata *value.Map) {
	if x.Lifecycle.Parent == "" {
		x.Lifecycle.Parent = lifecycle.TraceParentFromMetadata(metadata)
	}
}

// evaluate runs a statement in the transaction.
func (x *Exchange) evaluate(ctx context.Context, request statement.Request) (summary statement.Summary, err error) {
	t := &x.tx
	switch {
	case t.id != "":
		return x.Service.Transactions().Cypher(ctx, t.id, request, x.dialect)
	case t.held != nil:
		summary, err = t.held.Cypher(ctx, request, x.dialect)
		t.applied = t.applied || t.held.Committed()
		return summary, err
	}
	request.Database = x.Database
	request.Bookmark = t.spec.Bookmark
	request.Consistency = statement.Strong                                                            // at least as new as any bookmark
	request.IdempotencyKey, request.Route = x.IdempotencyKey, fmt.Sprint("POST /db ", request.Format) // the record has rows in that format
	summary, err = x.Service.Cypher(ctx, request, x.dialect)
	t.bookmark = summary.Bookmark
	return summary, err
}

func (x *Exchange) commit(ctx context.Context) error {
	t := &x.tx
	if t.id == "" && t.held == nil {
		return nil
	}
	if _, err := t.left(); err != nil {
		return err
	}
	if t.held != nil {
		defer context.AfterFunc(ctx, t.held.Disown)()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout) // a client that goes away does not end a commit that has begun
	defer cancel()
	var done transaction.TxCommit
	var err error
	if t.held != nil {
		done, err = t.held.Commit(ctx)
	} else {
		ctx, release := x.Service.Pipeline().Stopping().WithGrace(ctx)
		defer release()
		done, err = x.Service.Transactions().Commit(ctx, x.Lifecycle.Principal, t.id, x.Lifecycle.Started.UnixMilli())
	}
	t.bookmark = done.Bookmark
	if apierror.CodeOf(err) == apierror.UnknownOutcome { // its number has ended with it, so the commit cannot be sent again
		unknown := *x.Service.Explain(err)
		unknown.Hint = "read what the transaction would have changed before you send it again: it may have been applied"
		return &unknown
	}
	return err
}

func (x *Exchange) rollback(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if x.tx.held != nil {
		return x.tx.held.Rollback(ctx)
	}
	if x.tx.id != "" {
		return x.Service.Transactions().Rollback(ctx, x.Lifecycle.Principal, x.tx.id)
	}
	return nil
}

// abandon rolls the transaction back after an error, even if the client has gone.
func (x *Exchange) abandon(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abandonTimeout)
	defer cancel()
	_ = x.rollback(ctx) // the client is told the first error, and that the transaction has ended; it expires if it has not
}
