package query

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// HeldTx is a transaction that belongs to one client connection, which keeps it and ends it. Its steps come one after
// another. Errors of its methods are *refusal.Error.
//
// While its statements only read, it is on this node: they read one version, and the leader does not know it. The first one
// that writes moves it to the leader.
type HeldTx struct {
	engine    *Engine
	principal tenancy.Principal
	spec      TxSpec
	began     time.Time // zero before the first statement
	over      bool
	used      bool // it was given a statement

	reading *reading // while it is on this node
	leading tx.ID    // while it is on the leader
	writes  bool     // a statement that writes has run there
	// apart is set once a query has run that commits by itself, and committed if that has succeeded.
	apart, committed bool
	// bookmark is that of the version on which it began, or of the query that ran apart.
	bookmark string
}

// Hold begins a transaction for a connection. It needs no function but those of its statements, and costs what they cost.
// One that ends without a statement costs one request.
func (e *Engine) Hold(_ context.Context, p tenancy.Principal, spec TxSpec) (*HeldTx, error) {
	if err := e.checkHold(p, &spec); err != nil {
		return nil, e.Explain(err)
	}
	return &HeldTx{engine: e, principal: p, spec: spec}, nil
}

func (e *Engine) checkHold(p tenancy.Principal, spec *TxSpec) error {
	if !e.machine.HasBoltRows() { // a leader of the previous release does not know the steps of held transactions
		return errBoltNotReady
	}
	if err := e.checkQueries(p); err != nil {
		return err
	}
	if spec.Idle == 0 {
		spec.Idle = tx.MaxIdle // the connection tells when its client is gone
	}
	return e.checkSpec(p, spec)
}

// Cypher runs a statement. The request has the transaction's principal, and no consistency, bookmark or idempotency key. A
// statement that fails leaves the transaction unchanged.
func (t *HeldTx) Cypher(ctx context.Context, request Request, sink Sink) (Summary, error) {
	t.used = true
	query, err := t.prepare(&request)
	if err != nil {
		return Summary{}, t.engine.Explain(err)
	}
	if query.InTransactions() || t.engine.isSystemOf(t.principal.Tenant(), t.spec.Database) {
		t.apart = query.InTransactions()
		summary, err := t.engine.Cypher(ctx, request, sink)
		if t.bookmark, t.committed = summary.Bookmark, t.apart && err == nil; t.committed {
			summary.Notifications = append(summary.Notifications, committedApart)
		}
		return summary, err
	}
	return t.engine.charged(ctx, request, query, func(request Request) (Summary, error) { return t.run(ctx, query, request, sink) })
}

// committedApart goes with a query that commits by itself.
var committedApart = cypher.Notification{
	Code: "COMMITTED_OUTSIDE_TRANSACTION", Severity: "WARNING", Title: "The query has committed by itself, outside of its transaction",
	Description: "A rollback does not undo it, and a driver that repeats the transaction applies it again. " +
		"Send it as an auto-commit query, with session.run(), and not in a transaction function or with executeQuery()",
}

// Committed reports whether a query that commits by itself has succeeded in the transaction. Its changes stay, however the
// transaction ends.
func (t *HeldTx) Committed() bool { return t.committed }

// Bytes estimates the memory of the statements that the transaction keeps, so that the leader can repeat them.
func (t *HeldTx) Bytes() int64 {
	if t.reading == nil {
		return 0
	}
	return int64(t.reading.bytes)
}

// prepare checks a statement and completes its request.
func (t *HeldTx) prepare(request *Request) (*cypher.Query, error) {
	if err := t.authorize(); err != nil {
		return nil, err
	}
	request.Principal = t.principal
	query, err := t.engine.checkStatement(*request)
	if err == nil {
		err = t.accepts(query)
	}
	if err == nil {
		err = checkDatabase(request.Database, tenancy.CanonicalDatabase(t.spec.Database))
	}
	if err == nil {
		err = t.use(query, request)
	}
	if err != nil {
		return nil, err
	}
	request.Database = t.spec.Database
	if t.began.IsZero() {
		t.began = time.Now()
	}
	return query, nil
}

// use follows the USE of a statement. The first statement may choose the database of the transaction.
func (t *HeldTx) use(query *cypher.Query, request *Request) error {
	database, err := query.Database(t.spec.Database, request.Parameters)
	if err != nil {
		return err
	}
	if t.began.IsZero() {
		t.spec.Database = database
	}
	return checkDatabase(database, tenancy.CanonicalDatabase(t.spec.Database))
}

// authorize checks the key again, which may have changed since the connection showed it.
func (t *HeldTx) authorize() (err error) {
	t.principal, err = t.engine.gate.Reauthorize(t.principal.KeyID(), t.principal.AuthVersion())
	return err
}

// accepts checks what a statement may be after those before it.
func (t *HeldTx) accepts(query *cypher.Query) error {
	switch {
	case t.over:
		return tx.ErrEnded
	case t.apart:
		return refusal.New(refusal.BadRequest, "A query has run here that commits by itself, as CALL { … } IN TRANSACTIONS does: end this transaction, and begin another one")
	case query.InTransactions() && !t.began.IsZero():
		return refusal.New(refusal.BadRequest, "A query that commits by itself, as CALL { … } IN TRANSACTIONS does, must be the only one of its transaction")
	case query.Writes() && t.spec.ReadOnly:
		return errReadOnlyTx
	}
	return nil
}

func (t *HeldTx) run(ctx context.Context, query *cypher.Query, request Request, sink Sink) (Summary, error) {
	t.writes = t.writes || query.Writes()
	summary, err := Summary{}, errElsewhere
	if t.onLeader() {
		summary, err = t.engine.runInTx(ctx, t.leading, query, request, sink)
	} else if t.readsHere(query, request) {
		summary, err = t.read(ctx, request, sink)
	}
	if err == errElsewhere {
		summary, err = t.move(ctx, request, sink)
	}
	summary.Bookmark = t.bookmark
	return summary, err
}

func (t *HeldTx) onLeader() bool { return t.leading.Text != "" }

// readsHere reports whether a statement runs on this node. If the transaction may still write, the leader must be able to
// repeat it.
func (t *HeldTx) readsHere(query *cypher.Query, request Request) bool {
	return !query.Writes() && (t.spec.ReadOnly || !query.Volatile() && t.reading.hasRoom(request))
}

// commitPatience is how long a commit waits for its outcome. It is unknown then.
const commitPatience = time.Minute

// Commit commits the transaction and ends it, whatever the answer.
func (t *HeldTx) Commit(ctx context.Context) (TxCommit, error) {
	if t.over {
		return TxCommit{}, t.engine.Explain(tx.ErrEnded)
	}
	defer t.end(ctx)
	if !t.onLeader() || !t.writes { // it has read one version, which was the newest
		t.leave()
		return TxCommit{Bookmark: t.bookmark}, nil
	}
	if err := t.authorize(); err != nil {
		t.leave()
		return TxCommit{}, t.engine.Explain(err)
	}
	ctx, cancel := context.WithTimeout(ctx, commitPatience)
	defer cancel()
	commit, err := t.engine.commit(ctx, t.principal, t.leading, leader.NowMs())
	if err != nil {
		return TxCommit{}, t.engine.explainCommit(t.leading, err)
	}
	return commit, nil
}

// Rollback ends the transaction and undoes its changes, except those that Committed reports. It does
// nothing if the transaction has ended.
func (t *HeldTx) Rollback(ctx context.Context) error {
	if !t.over {
		t.leave()
		t.end(ctx)
	}
	return nil
}

// leave ends the transaction on the leader, if it is there, without a commit.
func (t *HeldTx) leave() {
	if t.onLeader() {
		t.engine.abandon(t.principal, t.leading)
	}
}

func (t *HeldTx) end(ctx context.Context) {
	t.over = true
	if !t.used { // with the quota used up there is nothing to charge, and nothing left to refuse
		_ = t.engine.gate.Charge(ctx, t.principal, false, nil)
	}
	t.endReading()
}
