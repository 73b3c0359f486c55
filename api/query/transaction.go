package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// TxSpec describes a new transaction of several statements. Zero values stand for the defaults.
type TxSpec struct {
	// Database is the name that the client gave; "" = default.
	Database string
	// ReadOnly refuses statements that write.
	ReadOnly bool
	// Bookmark is only checked: a transaction begins with a strong read anyway.
	Bookmark string
	// Idle is how long the transaction may wait for its next step; 0 = 30 s, at most 300 s.
	Idle time.Duration
	// Locks makes its statements wait for other writers, instead of conflicting with them. Held transactions always do.
	Locks bool `msgpack:"-"`
}

// TxInfo names an open transaction.
type TxInfo struct {
	ID string
	// ExpiresAtMs is when it ends without another step, in Unix milliseconds.
	ExpiresAtMs int64
	// Locks means that it takes locks. It does not if they are turned off, or if the leader is of a release without them.
	Locks bool `msgpack:"-"`
}

// TxCommit is the result of a commit.
type TxCommit struct {
	Bookmark string
	Stats    cypher.Stats
	// Replayed means that the transaction had been committed before.
	Replayed bool
}

// BeginTx begins a transaction on the leader. Errors are *refusal.Error.
func (e *Engine) BeginTx(ctx context.Context, p tenancy.Principal, spec TxSpec) (TxInfo, error) {
	if err := e.checkBegin(p, &spec); err != nil {
		return TxInfo{}, e.Explain(err)
	}
	info, err := leader.Do(ctx, e.leader, func(term uint64) (TxInfo, error) {
		begun, err := e.beginHere(ctx, term, p, txStart{TxSpec: spec, at: time.Now()})
		return infoOf(begun), err
	}, func(node string, term uint64) (TxInfo, error) {
		return e.forwardBegin(ctx, node, term, p, spec)
	})
	if err != nil {
		return TxInfo{}, e.Explain(err)
	}
	return info, nil
}

func infoOf(begun *tx.Transaction) TxInfo {
	if begun == nil {
		return TxInfo{}
	}
	return TxInfo{ID: begun.ID().Text, ExpiresAtMs: time.Now().Add(begun.Idle()).UnixMilli(), Locks: begun.TakesLocks()}
}

func (e *Engine) checkBegin(p tenancy.Principal, spec *TxSpec) error {
	if err := e.gate.Check(p, tenancy.FunctionTx); err != nil {
		return err
	}
	return e.checkSpec(p, spec)
}

func (e *Engine) checkSpec(p tenancy.Principal, spec *TxSpec) error {
	if spec.Bookmark != "" {
		if _, err := e.openBookmark(p.Tenant(), spec.Bookmark); err != nil {
			return err
		}
	}
	spec.Idle = min(spec.Idle, tx.MaxIdle)
	return tenancy.CheckDatabaseName(tenancy.CanonicalDatabase(spec.Database))
}

// TxCypher runs one statement in a transaction. The request must have no consistency, bookmark or idempotency key. A
// statement that fails leaves the transaction unchanged. Errors are *refusal.Error.
func (e *Engine) TxCypher(ctx context.Context, id string, request Request, sink Sink) (Summary, error) {
	query, err := e.checkStatement(request)
	if err == nil && query.InTransactions() {
		err = refusal.New(refusal.BadRequest, "A query with CALL { … } IN TRANSACTIONS commits by itself: send it to /cypher")
	}
	if err != nil {
		return Summary{}, e.Explain(err)
	}
	opened, err := e.txIDs.Open(request.Principal.Tenant(), id)
	if err != nil {
		return Summary{}, e.Explain(err)
	}
	return e.charged(ctx, request, query, func(request Request) (Summary, error) { return e.runInTx(ctx, opened, query, request, sink) })
}

// charged charges a statement of a transaction, runs it, and counts what it used. Errors are *refusal.Error.
func (e *Engine) charged(ctx context.Context, request Request, query *cypher.Query, run func(Request) (Summary, error)) (Summary, error) {
	started := time.Now()
	if err := e.offerFiles(&request, query); err != nil {
		return Summary{}, e.Explain(err)
	}
	defer request.files.close()
	if err := e.gate.Charge(ctx, request.Principal, query.Writes(), request.Charge); err != nil {
		return Summary{}, e.Explain(err)
	}
	if request.Uploads != nil {
		if err := request.files.receive(ctx, request.Uploads); err != nil {
			return Summary{}, e.Explain(err)
		}
		request.Uploads, request.Since = nil, time.Now()
	}
	summary, err := run(request)
	if enough := (*EnoughError)(nil); errors.As(err, &enough) && !query.Writes() { // another node served the read, and its summary was not received
		summary, err = Summary{Node: e.node.Self().Name, Leader: e.leader.Name(), Rows: enough.Rows}, nil
	}
	e.gate.CountRun(request.Principal, summary.Rows, summary.Compute, started, err)
	if err != nil {
		return Summary{}, e.Explain(err)
	}
	summary.Elapsed, summary.Effect = time.Since(started), query.Effect()
	return summary, nil
}

// runInTx runs a statement on the node that holds its transaction.
func (e *Engine) runInTx(ctx context.Context, id tx.ID, query *cypher.Query, request Request, sink Sink) (Summary, error) {
	if id.Node == e.node.Self().ID {
		return e.statementHere(ctx, id, request, sink)
	}
	return e.forwardStatement(ctx, id, request, query.Writes(), sink)
}

// checkStatement prepares and authorizes a statement, before its transaction is looked up.
func (e *Engine) checkStatement(request Request) (*cypher.Query, error) {
	query, err := e.plans.Prepare(request.Query)
	if err != nil {
		return nil, err
	}
	if request.OnPlan != nil {
		request.OnPlan(planFunctions[query.Kind()])
	}
	if err := e.gate.Check(request.Principal, planFunctions[query.Kind()]); err != nil {
		return nil, err
	}
	switch {
	case request.Consistency != "" || request.Bookmark != "":
		return nil, refusal.New(refusal.BadRequest, "A statement in a transaction cannot have a consistency or a bookmark")
	case request.IdempotencyKey != "":
		return nil, refusal.New(refusal.BadRequest, "A statement in a transaction cannot have an Idempotency-Key: the commit can be sent again without one")
	}
	return query, nil
}

// CommitTx commits a transaction. Called again, it returns the same result as a replay (R14). arrivedMs is when the request
// arrived, in Unix milliseconds. Errors are *refusal.Error.
func (e *Engine) CommitTx(ctx context.Context, p tenancy.Principal, id string, arrivedMs int64) (TxCommit, error) {
	opened, err := e.openTx(p, id)
	if err != nil {
		return TxCommit{}, e.Explain(err)
	}
	commit, err := e.commit(ctx, p, opened, arrivedMs)
	if err != nil {
		return TxCommit{}, e.explainCommit(opened, err)
	}
	return commit, nil
}

// commit commits a transaction on the node that holds it.
func (e *Engine) commit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	if id.Node == e.node.Self().ID {
		return e.commitHere(ctx, p, id, arrivedMs)
	}
	return e.forwardCommit(ctx, p, id, arrivedMs)
}

// explainCommit adds a hint to an unknown outcome, if something can still reveal it.
func (e *Engine) explainCommit(id tx.ID, err error) *refusal.Error {
	refused := e.Explain(err)
	if refused.Code != refusal.UnknownOutcome || !id.Held && e.recordExpired(id) {
		return refused
	}
	told := *refused
	told.Hint = "Send the same commit again, to any node: it is never applied twice, and the answer gives the outcome"
	if id.Held {
		told.Hint = "Read what the transaction would have changed before you send it again: it may have been applied"
	}
	return &told
}

// RollbackTx rolls a transaction back. Errors are *refusal.Error.
func (e *Engine) RollbackTx(ctx context.Context, p tenancy.Principal, id string) error {
	opened, err := e.openTx(p, id)
	if err != nil {
		return e.Explain(err)
	}
	if opened.Node == e.node.Self().ID {
		err = e.rollbackHere(ctx, p, opened)
	} else {
		err = e.forwardRollback(ctx, p, opened)
	}
	if err != nil {
		return e.Explain(err)
	}
	return nil
}

// openTx decodes the id of a transaction to end. Only nodes know those of held ones, which need no function of their own.
func (e *Engine) openTx(p tenancy.Principal, text string) (tx.ID, error) {
	id, err := e.txIDs.Open(p.Tenant(), text)
	if err == nil && id.Held {
		return id, nil
	}
	if refused := e.gate.Check(p, tenancy.FunctionTx); refused != nil {
		return tx.ID{}, refused
	}
	return id, err
}
