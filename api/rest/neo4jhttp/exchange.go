package neo4jhttp

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Protocol is one of the two interfaces.
type Protocol uint8

// The interfaces.
const (
	Transactional Protocol = iota // /db/{name}/tx
	Query                         // /db/{name}/query/v2
)

// Step is what a route does with its transaction. All but Rollback also run the request's statements.
type Step uint8

// The steps.
const (
	AutoCommit Step = iota // begins and commits
	Begin
	Continue
	Commit
	Rollback
)

// dialect reads the requests and writes the responses of a Protocol. The statements of a request call Columns, Row and
// endResult in turn, until one fails; finish ends the response in any case.
type dialect interface {
	statement.Sink
	read() (input, error)
	beginResult(clientStatement)
	endResult(statement.Summary) error
	finish(outcome) error
}

// input is what a request asks for.
type input struct {
	statements []clientStatement
	options    options
}

type clientStatement struct {
	text       string
	parameters *value.Map
	format     answer.Format
	counters   bool // the client wants them
}

// options belong to a transaction. The request that begins it gives them.
type options struct {
	readOnly  bool
	bookmarks []string
	timeout   time.Duration // 0 for none
	idle      time.Duration
	metadata  *value.Map
	hidden    []string // the severities and categories of notifications that the client does not want
}

// outcome is how a request has ended.
type outcome struct {
	failure *failure // nil if it has succeeded
	// number is that of its explicit transaction, 0 if it has none. expires is zero unless that is still open.
	number  int32
	expires time.Time
	// bookmarks is nil unless it has committed.
	bookmarks []string
}

// Exchange is an admitted request and its response. It is for one goroutine at a time.
type Exchange struct {
	Service *api.Service
	// Lifecycle has the principal. Serve sets what the audit log records.
	Lifecycle *lifecycle.Request
	Load      *running.Load
	Request   *http.Request
	Response  http.ResponseWriter
	Body      []byte
	// Database and TxID are the parameters of the path.
	Database, TxID string
	// DatabaseIsFixed is set if a parameter of the URL names the database too. USE must then agree with it.
	DatabaseIsFixed bool
	// IdempotencyKey is the client's key, "" for none. A single statement takes it to the service. Any other request calls Claim first,
	// which returns idempotency.ErrReplayed if it has sent the response of an earlier attempt.
	IdempotencyKey string
	Claim          func() error

	step    Step
	dialect dialect
	out     output
	tx      requestTx
	effect  bool           // a statement has written, or the request has begun or ended an explicit transaction
	spent   admission.Cost // by the statements before the current one
	// readOnly is set if this request says so, whatever its transaction allows.
	readOnly bool
	// lostBatches is set if the last statement has not written all of its batches.
	lostBatches bool
	charge      *admission.Charge // of the current statement; nil before the first
	since       time.Time         // when the current statement began; zero for the first
}

// Cost returns what the statements have been charged so far.
func (x *Exchange) Cost() admission.Cost {
	if x.charge == nil {
		return x.spent
	}
	current := x.charge.Cost()
	return admission.Cost{Requests: x.spent.Requests + current.Requests, Writes: x.spent.Writes + current.Writes}
}

// MayHaveEffect reports whether a request that has been served may have changed something.
func (x *Exchange) MayHaveEffect() bool {
	if failed := x.Lifecycle.Err; failed != nil {
		return x.tx.applied || idempotency.MayHaveEffect(failed)
	}
	return x.effect
}

// Serve answers the request. Its errors are in the response; it returns one only if the response could not be completed.
func (x *Exchange) Serve(ctx context.Context, protocol Protocol, step Step) error {
	x.step = step
	x.Database = strings.ToLower(x.Database)
	x.out = output{response: x.Response, load: x.Load, mediaType: mediaJSON}
	if protocol == Query {
		x.dialect = &queryDialect{Exchange: x}
	} else {
		x.dialect = &transactionalDialect{Exchange: x}
	}
	var result outcome
	if err := x.execute(ctx); errors.Is(err, idempotency.ErrReplayed) {
		return err
	} else if err != nil {
		result.failure = x.failureOf(err)
		x.Lifecycle.Err = result.failure.recorded
		x.abandon(ctx)
	} else if step == Begin || step == Continue {
		result.expires = time.Now().Add(x.tx.idle)
	} else if step != Rollback {
		result.bookmarks = slices.DeleteFunc([]string{x.tx.bookmark}, func(b string) bool { return b == "" })
	}
	result.number = x.tx.number
	return x.dialect.finish(result)
}

func (x *Exchange) execute(ctx context.Context) error {
	in, invalid := x.dialect.read()
	if f, ok := errors.AsType[*failure](invalid); ok && f.Code == codeInvalidFormat && x.TxID != "" {
		return cmp.Or(x.open(ctx, in), invalid) // in the transactional API it ends the transaction, like a statement that fails
	}
	if invalid != nil {
		return invalid
	}
	read, valid := isReadMode(x.Request.Header.Get(headerAccessMode))
	if !valid {
		return newFailure(apierror.BadRequest, 0, neostatus.CodeInvalid, "The header Access-Mode must be WRITE or READ")
	}
	in.options.readOnly = in.options.readOnly || read
	x.readOnly = in.options.readOnly
	if x.IdempotencyKey != "" && (x.step != AutoCommit || len(in.statements) > 1) {
		if err := x.Claim(); err != nil {
			return err
		}
	}
	x.effect = x.step != AutoCommit && x.step != Continue
	if err := x.open(ctx, in); err != nil {
		return err
	}
	ctx = x.Lifecycle.Trace(ctx)
	if x.step == Rollback {
		return x.rollback(ctx)
	}
	for i, s := range in.statements {
		if x.lostBatches {
			return errAfterLostBatches
		}
		if i > 0 {
			if err := x.admitNext(ctx); err != nil {
				return err
			}
		}
		if err := x.run(ctx, s); err != nil {
			return err
		}
	}
	if x.step == AutoCommit || x.step == Commit {
		return x.commit(ctx)
	}
	return nil
}

// admitNext records the statement that has succeeded, and admits the next one. The request's own record is that of its last
// statement.
func (x *Exchange) admitNext(ctx context.Context) error {
	done := *x.Lifecycle
	if !x.since.IsZero() {
		done.Started = x.since
	}
	done.Audit()
	x.since = time.Now()
	x.Lifecycle.Permission = tenancy.PermissionByPlan
	x.Lifecycle.Rows = -1
	if err := x.Service.AuditTrail().Audited(x.Lifecycle.Permission); err != nil {
		return err
	}
	_, err := x.Lifecycle.Rate(ctx)
	return err
}

// run runs a statement and writes its result.
func (x *Exchange) run(ctx context.Context, s clientStatement) error {
	timeout, err := x.tx.left()
	if err != nil {
		return err
	}
	x.spent = x.Cost()
	x.charge = new(admission.Charge)
	x.dialect.beginResult(s)
	summary, err := x.evaluate(ctx, statement.Request{
		Principal: x.Lifecycle.Principal, OnPlan: x.Lifecycle.OnPlan, Target: &x.Lifecycle.Database, RequestID: x.Lifecycle.ID,
		TraceID: x.Lifecycle.Parent.TraceID(), Query: s.text, Parameters: s.parameters, Format: s.format, DatabaseIsFixed: x.DatabaseIsFixed,
		ReadOnly: x.readOnly, Timeout: timeout, Metadata: x.tx.metadata, ArrivedMs: x.Lifecycle.Started.UnixMilli(), Load: x.Load, Charge: x.charge,
	})
	x.Lifecycle.Rows = int64(summary.Rows)
	if err != nil {
		return err
	}
	x.effect = x.effect || summary.Effect != cypher.EffectRead
	x.lostBatches = slices.ContainsFunc(summary.Notifications, func(n cypher.Notification) bool { return n.Code == types.WarningBatchesFailed })
	summary.Notifications = slices.DeleteFunc(slices.Clone(summary.Notifications), func(n cypher.Notification) bool {
		return slices.Contains(x.tx.hidden, n.Severity) || slices.Contains(x.tx.hidden, neostatus.KindOf(n).Category)
	})
	return x.dialect.endResult(summary)
}

// fields parses the body, which may be empty, and calls read for its fields.
func (x *Exchange) fields(read func(*body.Object)) error {
	defer x.Load.Yield()
	if err := x.Load.HoldToDecode(x.Body); err != nil {
		return err
	}
	text, err := body.Text(x.Body, x.Request.Header.Get("Content-Type"))
	if err != nil {
		return err
	}
	o, err := body.ParseOptional(text, x.Load.Pace)
	if err != nil {
		return err
	}
	read(o)
	return o.End()
}

// statementText reads the text of a statement, "" if absent.
func statementText(o *body.Object) string {
	text := o.Text("statement")
	if len(text) > body.MaxQueryBytes {
		o.Refuse("statement", "is larger than %d bytes", body.MaxQueryBytes)
	}
	return text
}

// textsOf reads a list of strings, nil if absent.
func textsOf(o *body.Object, field string) []string {
	if texts := o.Texts(field); texts != nil {
		return *texts
	}
	return nil
}

// isReadMode reads an access mode, which may be absent.
func isReadMode(mode string) (read, valid bool) {
	read = strings.EqualFold(mode, "READ")
	return read, read || mode == "" || strings.EqualFold(mode, "WRITE")
}
