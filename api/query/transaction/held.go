package transaction

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// HeldTx is a transaction that belongs to one client connection, which must end it. It is not safe for concurrent use. Errors of
// its methods are *apierror.Error.
//
// While its statements only read, it lives on this node: they all read one version, or at read committed each the newest,
// and the leader does not know of it. The first statement that writes moves it to the leader.
type HeldTx struct {
	coordinator *Coordinator
	principal   tenancy.Principal
	spec        TxSpec
	began       time.Time // zero before the first statement
	ended       bool
	used        bool // Cypher has been called
	// readCommitted is the isolation that its tenant had when it began.
	readCommitted bool
	// readFrom is the database of its first read at read committed, or nil. No replay would notice that it was replaced since.
	readFrom *tenancy.DatabaseID
	// outdated is the conflict that a replay of its reads has found, if it has gone on reading since. No later read is recorded.
	outdated error

	reading  *readPhase // set while it lives on this node
	leaderID tx.ID      // set while it lives on the leader
	claim    claim      // under which it lives there
	writes   bool       // a statement that writes has been submitted
	joined   bool       // a statement has been submitted that is part of its isolation
	// committed is set once a self-committing query has succeeded.
	committed bool
	// command is the command on a database that the commit runs; nil for none.
	command *statement.Request
	// bookmark identifies the version on which the transaction began, or the result of the self-committing query.
	bookmark string
	// metadata is the map with which a statement on this node has replaced the client's, or null. It outlasts reading.
	metadata value.Value
}

// Hold begins a transaction for a connection. It needs only the permissions of its statements, and is charged only for them. A
// transaction that ends without having run a statement is charged as one request.
func (c *Coordinator) Hold(_ context.Context, p tenancy.Principal, spec TxSpec) (*HeldTx, error) {
	if err := c.validator.checkHold(p, &spec); err != nil {
		return nil, c.explainer.Explain(err)
	}
	return &HeldTx{coordinator: c, principal: p, spec: spec, readCommitted: c.host.machine.Registry().ReadCommitted(p.Tenant())}, nil
}

// Cypher runs a statement as the transaction's principal. The request must have no consistency, bookmark or idempotency key. A
// statement that fails leaves the transaction unchanged.
func (t *HeldTx) Cypher(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	t.used = true
	query, err := t.prepare(&request)
	if err != nil {
		return statement.Summary{}, t.coordinator.explainer.Explain(err)
	}
	switch {
	case query.Kind() == cypher.KindDatabase:
		return t.deferCommand(ctx, request, sink)
	case query.InTransactions():
		return t.runOutside(ctx, request, sink)
	}
	t.joined = true
	if query.Writes() {
		idempotency.NoteDatabase(ctx, t.coordinator.host.machine.Registry(), t.principal, t.spec.Database)
	}
	// Projections are on the leader, where a read-only transaction cannot move: it has recorded no reads to replay.
	outside := query.UsesProjections() && t.spec.ReadOnly && !t.onLeader()
	if outside || t.coordinator.preparer.IsSystemDatabase(t.principal, t.spec.Database) {
		summary, err := t.coordinator.autoCommit.Cypher(ctx, request, sink)
		t.bookmark = summary.Bookmark
		return summary, err
	}
	return t.coordinator.runCharged(ctx, request, query, func(request statement.Input) (statement.Summary, error) { return t.run(ctx, query, request, sink) })
}

// Writes reports whether a statement that writes has been submitted, so that the transaction may hold locks.
func (t *HeldTx) Writes() bool { return t.writes }

// Bytes estimates the memory of what the transaction keeps: its reads for a replay on the leader, or its command.
func (t *HeldTx) Bytes() int64 {
	if t.command != nil {
		return int64(len(t.command.Query)) + value.MapOf(t.command.Parameters).Spread()
	}
	if t.reading == nil {
		return 0
	}
	return int64(t.reading.bytes)
}

// prepare validates a statement, and sets the principal and the database of its request.
func (t *HeldTx) prepare(request *statement.Request) (*cypher.Query, error) {
	if err := t.authorize(); err != nil {
		return nil, err
	}
	request.Principal = t.principal
	if !t.metadata.IsNull() {
		request.Metadata = t.metadata.Map()
	}
	statement.NoteDatabase(request, t.spec.Database)
	query, err := t.coordinator.validator.checkStatement(*request)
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

// use applies the USE clause of a statement. Only the first statement may choose the transaction's database.
func (t *HeldTx) use(query *cypher.Query, request *statement.Request) error {
	database, err := query.Database(t.spec.Database, request.Parameters)
	if err != nil {
		return err
	}
	statement.NoteDatabase(request, database)
	if t.began.IsZero() {
		t.spec.Database = database
	}
	return checkDatabase(database, tenancy.CanonicalDatabase(t.spec.Database))
}

// authorize checks the API key again, which may have changed since the connection authenticated.
func (t *HeldTx) authorize() (err error) {
	t.principal, err = t.coordinator.gate.Reauthorize(t.principal.KeyID(), t.principal.AuthVersion())
	return err
}

// run executes a statement where the transaction lives, and moves the transaction to the leader first if necessary.
func (t *HeldTx) run(ctx context.Context, query *cypher.Query, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	t.writes = t.writes || query.Writes()
	summary := statement.Summary{}
	err := errMoveToLeader
	if t.onLeader() {
		summary, err = t.coordinator.route(ctx, t.leaderID, query, request, sink)
		if errors.Is(err, errStatementLost) { // the statement may be part of the transaction
			t.abandon()
			t.end(ctx)
		}
	} else if t.readsLocally(query, request) {
		summary, err = t.read(ctx, request, sink)
	}
	if err == errMoveToLeader {
		summary, err = t.moveOrRead(ctx, query, request, sink)
	}
	summary.Bookmark = t.bookmark
	return summary, err
}

// moveOrRead moves the transaction to the leader. If its reads no longer hold there, it can never write, but may go on reading its
// version here: a transaction that changes nothing must not conflict.
func (t *HeldTx) moveOrRead(ctx context.Context, query *cypher.Query, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	if t.outdated != nil {
		return statement.Summary{}, t.outdated
	}
	summary, err := t.move(ctx, query, request, sink)
	if err == nil || t.reading == nil || query.Writes() || query.UsesProjections() || t.coordinator.explainer.Explain(err).Code != apierror.Conflict {
		return summary, err
	}
	t.outdated = err
	return t.read(ctx, request, sink)
}

func (t *HeldTx) onLeader() bool { return t.leaderID.Text != "" }

// readsLocally reports whether a statement can run on this node. If the transaction may still write, the statement must be one
// that the leader can replay. A leader of the previous release could answer it differently, and would then refuse every attempt.
func (t *HeldTx) readsLocally(query *cypher.Query, request statement.Input) bool {
	if t.outdated != nil {
		return !query.Writes() && !query.UsesProjections()
	}
	alike := t.readCommitted || t.coordinator.host.machine.Features().OneCypher()
	return !query.Writes() && (t.spec.ReadOnly || alike && !query.Volatile() && t.reading.hasRoom(request))
}

// commitTimeout is how long a commit waits for its outcome before it reports that the outcome is unknown.
const commitTimeout = time.Minute

// Commit commits the transaction. The transaction has ended afterwards, whatever the result.
func (t *HeldTx) Commit(ctx context.Context) (TxCommit, error) {
	if t.ended {
		return TxCommit{}, t.coordinator.explainer.Explain(tx.ErrEnded)
	}
	defer t.end(ctx)
	if t.command != nil {
		return t.runCommand(ctx)
	}
	if !t.onLeader() || !t.writes { // it has read one version, which was the newest
		t.abandon()
		return TxCommit{Bookmark: t.lastBookmark()}, nil
	}
	if err := t.authorize(); err != nil {
		t.abandon()
		return TxCommit{}, t.coordinator.explainer.Explain(err)
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	commit, err := t.coordinator.commit(ctx, t.principal, t.leaderID, leader.NowMs())
	if err != nil {
		return TxCommit{}, t.coordinator.explainCommit(t.leaderID, err)
	}
	return commit, nil
}

// Disown says that the client is gone. A commit that has begun is not affected; one that still waits for a lock fails within about a
// second. Unlike the other methods, it may be called during Commit.
func (t *HeldTx) Disown() { t.coordinator.claims.release(t.claim) }

// lastBookmark returns the bookmark of a transaction without changes. One without a statement has seen nothing beyond its client's.
func (t *HeldTx) lastBookmark() string {
	if known := cmp.Or(t.bookmark, t.spec.Bookmark); known != "" {
		return known
	}
	return t.coordinator.host.consistency.Bookmark(t.principal.Tenant(), 0)
}

// Rollback ends the transaction and undoes its changes, except those that Committed reports. It does
// nothing if the transaction has ended.
func (t *HeldTx) Rollback(ctx context.Context) error {
	if !t.ended {
		t.abandon()
		t.end(ctx)
	}
	return nil
}

// abandon ends the transaction on the leader without a commit, if it lives there.
func (t *HeldTx) abandon() {
	if t.onLeader() {
		t.coordinator.abandon(t.principal, t.leaderID)
	}
}

func (t *HeldTx) end(ctx context.Context) {
	t.ended = true
	t.coordinator.claims.release(t.claim)
	if !t.used || t.command != nil { // an exhausted quota is ignored: the transaction is over anyway
		_ = t.coordinator.gate.Charge(ctx, t.principal, false, nil)
	}
	t.endReading()
}
