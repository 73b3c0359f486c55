package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// rollbackTimeout bounds the rollback of a managed transaction, which runs even if the context has ended.
const rollbackTimeout = 5 * time.Second

// TxOptions configure a transaction. The zero value is a read-write transaction without locks.
type TxOptions struct {
	// Database replaces [Config.Database].
	Database string
	// ReadOnly rejects statements that write. Such a transaction never conflicts.
	ReadOnly bool
	// Locks makes statements wait for other writers of the same data instead of conflicting with them at the commit.
	Locks bool
	// IdleTimeout is how long the server waits for the next request of the transaction; 0 means 30 s.
	IdleTimeout time.Duration
}

// Tx is a serializable transaction. It sees all writes that were acknowledged before it began, so it needs no bookmark.
// A statement that fails is undone alone, and the transaction continues. Tx is not safe for concurrent use.
type Tx struct {
	client *Client
	path   string

	streaming bool  // the rows of a statement are still open
	aborted   error // why the transaction can only be rolled back
	retryable bool  // aborted by a conflict or a lost connection, so a new transaction may succeed
	inDoubt   error // the error of a commit with an unknown outcome
	done      bool
}

// Begin starts a transaction, which the caller must commit or roll back. Prefer [Client.ExecuteWrite], which retries.
func (c *Client) Begin(ctx context.Context, options TxOptions) (*Tx, error) {
	body := types.BeginRequest{Database: cmp.Or(options.Database, c.database), Locks: options.Locks, TimeoutMs: milliseconds(options.IdleTimeout)}
	if options.ReadOnly {
		body.AccessMode = "read"
	}
	// A retry is safe, because a transaction whose id was lost holds no changes and expires.
	begun, err := doJSON[types.Transaction](ctx, c, Request{Method: http.MethodPost, Path: "/tx", Safe: true}, body)
	if err != nil {
		return nil, err
	}
	return &Tx{client: c, path: "/tx/" + url.PathEscape(begun.ID)}, nil
}

// Query runs a statement and returns all its rows. If the response is lost, the error matches [ErrTxAborted].
func (tx *Tx) Query(ctx context.Context, cypher string, params Params) (*Result, error) {
	request, err := tx.statement(cypher, params)
	if err != nil {
		return nil, err
	}
	result, err := tx.client.query(ctx, request)
	return result, tx.observe(err)
}

// Stream runs a statement and returns its rows as they arrive. Read them to their end before the next statement or the
// commit.
func (tx *Tx) Stream(ctx context.Context, cypher string, params Params) (*Rows, error) {
	request, err := tx.statement(cypher, params)
	if err != nil {
		return nil, err
	}
	rows, err := tx.client.stream(ctx, request)
	if err != nil {
		return nil, tx.observe(err)
	}
	tx.streaming = true
	rows.onEnd = func(err error) error {
		tx.streaming = false
		return tx.observe(err)
	}
	return rows, nil
}

func (tx *Tx) statement(cypher string, params Params) (Request, error) {
	if tx.inDoubt != nil {
		return Request{}, ErrTxDone
	}
	if err := tx.checkUsable(); err != nil {
		return Request{}, err
	}
	statement, err := newStatement(cypher, params)
	if err != nil {
		return Request{}, err
	}
	body, err := json.Marshal(statement)
	return Request{Method: http.MethodPost, Path: tx.path, Body: body}, err
}

func (tx *Tx) checkUsable() error {
	switch {
	case tx.done:
		return ErrTxDone
	case tx.streaming:
		return errors.New("the rows of the previous statement are still open: read them to their end")
	}
	return tx.aborted
}

// observe records whether a statement's error aborts the transaction, and returns the error to report. A statement with
// an unknown outcome is not reported as such, because the transaction will never be committed.
func (tx *Tx) observe(err error) error {
	if unknown, ok := errors.AsType[*UnknownOutcomeError](err); ok {
		tx.retryable = !errors.Is(err, ErrResponseTooLarge) && !errors.Is(err, errClosedEarly) && ErrorCode(unknown.Err) != types.CodeInternal
		if ErrorCode(unknown.Err) == types.CodeUnknownOutcome {
			tx.aborted = fmt.Errorf("%w: %v", ErrTxAborted, unknown.Err)
		} else {
			tx.aborted = fmt.Errorf("%w: %w", ErrTxAborted, unknown.Err)
		}
		return tx.aborted
	}
	if ErrorCode(err) == types.CodeConflict {
		tx.aborted = err
		tx.retryable = true
	}
	return err
}

// Commit commits the transaction. After the code [types.CodeConflict] nothing was applied, and a new transaction may
// succeed. After an [*UnknownOutcomeError], calling Commit again settles the outcome; it never applies it twice.
func (tx *Tx) Commit(ctx context.Context) (types.Commit, error) {
	if err := tx.checkUsable(); err != nil {
		return types.Commit{}, err
	}
	request := Request{Method: http.MethodPost, Path: tx.path + "/commit", commit: true}
	commit, err := doJSON[types.Commit](ctx, tx.client, request, nil)
	switch {
	case err == nil:
		tx.done = true
	case isUnknownOutcome(err):
		tx.inDoubt = err
	case tx.inDoubt != nil && !request.settledBy(err):
		err = &UnknownOutcomeError{Err: err}
	default:
		tx.inDoubt = nil
		err = tx.observe(err)
	}
	return commit, err
}

// Rollback discards the transaction. It returns [ErrTxDone] after a commit or a rollback, so it can be deferred. After a
// commit with an unknown outcome it does nothing and returns that commit's error.
func (tx *Tx) Rollback(ctx context.Context) error {
	switch {
	case tx.done:
		return ErrTxDone
	case tx.inDoubt != nil:
		return tx.inDoubt
	}
	tx.done = true
	_, err := tx.client.Do(ctx, Request{Method: http.MethodDelete, Path: tx.path, Safe: true})
	return err
}

// ExecuteWrite runs work in a transaction, and commits it if work returns nil. After a conflict, a change of leader or a
// lost statement it runs work again in a new transaction, until [Config.MaxRetryTime] has passed. At most one run is
// committed: a commit with an unknown outcome is repeated or reported, but never followed by another run.
//
// work must not commit or roll back, and must tolerate being run more than once.
func (c *Client) ExecuteWrite(ctx context.Context, options TxOptions, work func(*Tx) error) (types.Commit, error) {
	var pace retrier
	for {
		tx, err := c.Begin(ctx, options)
		if err != nil {
			return types.Commit{}, err
		}
		commit, err := tx.run(ctx, work)
		if err == nil || !tx.retryable || ctx.Err() != nil {
			return commit, err
		}
		if err := pace.wait(ctx, c, err); err != nil {
			return types.Commit{}, err
		}
	}
}

// ExecuteRead is [Client.ExecuteWrite] with a read-only transaction: all statements of one run see the same snapshot.
func (c *Client) ExecuteRead(ctx context.Context, options TxOptions, work func(*Tx) error) (types.Commit, error) {
	options.ReadOnly = true
	return c.ExecuteWrite(ctx, options, work)
}

// run runs work and commits. It rolls back after an error or a panic.
func (tx *Tx) run(ctx context.Context, work func(*Tx) error) (types.Commit, error) {
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
		defer cancel()
		_ = tx.Rollback(ctx) // if this fails, the transaction expires on the server
	}()
	if err := work(tx); err != nil {
		return types.Commit{}, err
	}
	return tx.Commit(ctx)
}
