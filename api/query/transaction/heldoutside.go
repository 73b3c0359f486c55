package transaction

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/cypher"
)

// Three kinds of statements cannot be part of a transaction's draft, and a held transaction treats them as Neo4j does:
//
//   - A command on a database is checked when it arrives, and runs at the commit.
//   - CALL { … } IN TRANSACTIONS is refused.
//   - A procedure that commits by itself, such as apoc.periodic.iterate, runs at once, and its batches stay.

var (
	errReplacement = &apierror.Error{
		Code: apierror.BadRequest, Detail: "CREATE OR REPLACE DATABASE cannot run in a transaction: drivers repeat those, and a repetition would erase newer writes",
		Hint: "send it as an auto-commit query, with session.run()",
	}
	errNeedsImplicit = &apierror.Error{
		Code: apierror.BadRequest, Detail: "CALL { … } IN TRANSACTIONS cannot run in an explicit transaction, since a rollback could not undo its batches",
		Hint: "send it as an auto-commit query, with session.run() or to /cypher", More: apierror.More{Condition: apierror.NewCondition(apierror.ConditionExplicitTransaction)},
	}
	errCommandNotAlone = apierror.New(apierror.BadRequest, "CREATE, ALTER or DROP DATABASE must be the only statement of its transaction")
	errNotFirst        = apierror.New(apierror.BadRequest, "A query that commits by itself, such as apoc.periodic.iterate, must come before the other statements of its transaction")
)

// accepts returns an error if the query is not allowed in the transaction's current state.
func (t *HeldTx) accepts(query *cypher.Query) error {
	switch _, replaces := query.CopiesDatabase(); {
	case replaces:
		return errReplacement
	case t.ended:
		return tx.ErrEnded
	case query.NeedsImplicitTransaction() && !t.spec.Implicit:
		return errNeedsImplicit
	case t.command != nil, query.Kind() == cypher.KindDatabase && !t.began.IsZero():
		return errCommandNotAlone
	case query.InTransactions() && t.joined: // it would not see their changes, and could wait for their locks
		return errNotFirst
	case query.Writes() && t.spec.ReadOnly:
		return errReadOnlyTx
	}
	return nil
}

// deferCommand checks a command on a database, and keeps it for the commit.
func (t *HeldTx) deferCommand(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	summary, err := t.coordinator.autoCommit.CheckCommand(ctx, request, sink)
	if err == nil {
		t.command = &statement.Request{
			Query: request.Query, Parameters: request.Parameters, Database: request.Database, Format: request.Format,
			Metadata: request.Metadata, RequestID: request.RequestID, TraceID: request.TraceID,
		}
	}
	return summary, err
}

// runCommand is the commit of a transaction with a command on a database.
func (t *HeldTx) runCommand(ctx context.Context) (TxCommit, error) {
	request := *t.command
	t.command = nil
	if err := t.authorize(); err != nil {
		return TxCommit{}, t.coordinator.explainer.Explain(err)
	}
	request.Principal = t.principal
	summary, err := t.coordinator.autoCommit.Cypher(ctx, request, statement.NoRows{})
	if err != nil {
		return TxCommit{}, err
	}
	t.bookmark = summary.Bookmark
	return TxCommit{Bookmark: t.lastBookmark()}, nil
}

// runOutside runs a query that commits by itself.
func (t *HeldTx) runOutside(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	summary, err := t.coordinator.autoCommit.Cypher(ctx, request, sink)
	if err != nil {
		return summary, err
	}
	t.bookmark = summary.Bookmark
	t.committed = true
	if !t.spec.Implicit {
		summary.Notifications = append(summary.Notifications, committedOutside)
	}
	return summary, nil
}

// committedOutside warns the client that a self-committing query is not part of its transaction.
var committedOutside = cypher.Notification{
	Code: "COMMITTED_OUTSIDE_TRANSACTION", Severity: "WARNING", Title: "The query was committed outside of its transaction",
	Description: "A rollback does not undo it, and a driver that repeats the transaction applies it again. " +
		"Send it as an auto-commit query, with session.run(), and not in a transaction function or with executeQuery()",
}

// Committed reports whether a self-committing query has succeeded in the transaction. Its changes persist however the
// transaction ends.
func (t *HeldTx) Committed() bool { return t.committed }
