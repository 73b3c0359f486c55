package client

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/types"
)

// A QueryOption changes how [Client.Query] and [Client.Stream] run a query.
type QueryOption func(*queryOptions)

type queryOptions struct {
	body           types.CypherRequest
	idempotencyKey string
	ownKey         bool // the caller chose the key, or to send none
}

// WithDatabase runs the query in the named database instead of [Config.Database].
func WithDatabase(name string) QueryOption {
	return func(o *queryOptions) { o.body.Database = name }
}

// WithBookmark makes a read see at least the state that the bookmark of an earlier result or commit marks. Unlike the
// default, a strong read, it needs no contact with the leader. An empty bookmark has no effect.
func WithBookmark(bookmark string) QueryOption {
	return func(o *queryOptions) { o.body.Bookmark = bookmark }
}

// WithLocalRead reads the current state of the node that serves the query, if that is at most maxStaleness old; 0 means
// the server's maximum. A query that writes is rejected.
func WithLocalRead(maxStaleness time.Duration) QueryOption {
	return func(o *queryOptions) {
		o.body.Consistency, o.body.MaxStalenessMs = types.ConsistencyLocal, milliseconds(maxStaleness)
	}
}

// WithTimeout sets the server's time limit for each attempt of the query. A write that exceeds it is not applied, whereas
// a context that expires leaves the outcome unknown.
func WithTimeout(timeout time.Duration) QueryOption {
	return func(o *queryOptions) { o.body.TimeoutMs = milliseconds(timeout) }
}

// WithIdempotencyKey replaces the random key of a query, so that a write is applied once even across calls or processes.
// A key has 1 to 255 visible ASCII characters, and the server remembers it for 20 minutes. An empty key has no effect.
func WithIdempotencyKey(key string) QueryOption {
	return func(o *queryOptions) {
		if key != "" {
			o.idempotencyKey = key
			o.ownKey = true
		}
	}
}

// WithoutIdempotencyKey sends no key, so the query is not retried once it may have been executed. It
// saves a round trip for each write while the tenant has no room for more keys.
func WithoutIdempotencyKey() QueryOption {
	return func(o *queryOptions) { o.idempotencyKey, o.ownKey = "", true }
}

// milliseconds rounds away from zero, since the server takes 0 for "not set".
func milliseconds(d time.Duration) int64 {
	ms := d.Milliseconds()
	switch rest := d % time.Millisecond; {
	case rest > 0:
		ms++
	case rest < 0:
		ms--
	}
	return ms
}

// Query runs a query as a transaction of its own and returns all its rows. params may be nil.
//
// The query gets a random idempotency key, which the server ignores for reads, so a retried write is applied once. If
// such a write was applied but its rows cannot be returned, the error has the code [types.CodeAnswerLost].
//
// A tenant can have 100 000 keys at a time. Beyond that the write is sent without a key: it is still applied at most once,
// but a lost response is an [UnknownOutcomeError] instead of being retried. [WithIdempotencyKey] prevents that.
func (c *Client) Query(ctx context.Context, cypher string, params Params, options ...QueryOption) (*Result, error) {
	request, err := c.queryRequest(cypher, params, options)
	if err != nil {
		return nil, err
	}
	return sendQuery(ctx, request, c.query)
}

// Stream is like [Client.Query], but returns rows as they arrive, in constant memory. It retries only until the response
// begins. The caller closes the rows.
func (c *Client) Stream(ctx context.Context, cypher string, params Params, options ...QueryOption) (*Rows, error) {
	request, err := c.queryRequest(cypher, params, options)
	if err != nil {
		return nil, err
	}
	return sendQuery(ctx, request, c.stream)
}

// sendQuery sends a query, and again without its generated idempotency key if the server refuses only that.
func sendQuery[T any](ctx context.Context, request Request, send func(context.Context, Request) (T, error)) (T, error) {
	result, err := send(ctx, request)
	if !request.mayDropKey(err) {
		return result, err
	}
	request.IdempotencyKey = ""
	request.optionalKey = false
	return send(ctx, request)
}

func (c *Client) queryRequest(cypher string, params Params, options []QueryOption) (Request, error) {
	statement, err := newStatement(cypher, params)
	if err != nil {
		return Request{}, err
	}
	statement.Database = c.database
	o := queryOptions{body: types.CypherRequest{StatementRequest: statement}, idempotencyKey: rand.Text()}
	for _, option := range options {
		option(&o)
	}
	local := o.body.Consistency == types.ConsistencyLocal
	if local && o.body.Bookmark != "" {
		return Request{}, errors.New("a local read ignores bookmarks: use either WithLocalRead or WithBookmark")
	}
	body, err := json.Marshal(o.body)
	return Request{
		Method: http.MethodPost, Path: "/cypher", Body: body, Safe: local,
		IdempotencyKey: o.idempotencyKey, optionalKey: !o.ownKey,
	}, err
}

func newStatement(cypher string, params Params) (types.StatementRequest, error) {
	if !utf8.ValidString(cypher) {
		return types.StatementRequest{}, errors.New("the query is not valid UTF-8")
	}
	encoded, err := encodeParams(params)
	return types.StatementRequest{Query: cypher, Parameters: encoded}, err
}

func (c *Client) query(ctx context.Context, request Request) (*Result, error) {
	response, err := doJSON[types.QueryResult](ctx, c, request, nil)
	if err != nil {
		return nil, err
	}
	if response.Columns == nil {
		return nil, request.unreadable(errors.New("the response is not a query result"))
	}
	if err := checkRowsKept(&response.QuerySummary); err != nil {
		return nil, err
	}
	result := &Result{Columns: response.Columns, Records: make([]Record, len(response.Rows)), Summary: response.QuerySummary}
	for i, row := range response.Rows {
		if result.Records[i], err = newRecord(response.Columns, row, c.rawValues); err != nil {
			return nil, request.unreadable(err)
		}
	}
	return result, nil
}

// checkRowsKept returns an error for a replayed result whose rows were too large for the server to remember. Without it,
// the caller would take the result for an empty one.
func checkRowsKept(summary *types.QuerySummary) error {
	if !slices.ContainsFunc(summary.Notifications, func(n types.Notification) bool { return n.Code == "ROWS_NOT_KEPT" }) {
		return nil
	}
	return &Error{Problem: types.Problem{
		Code: types.CodeAnswerLost, Status: http.StatusConflict, Stats: &summary.Stats, Bookmark: summary.Bookmark,
		Detail: "The write was applied by an earlier attempt, and its rows were too large to be returned again",
	}}
}

// Result is the complete result of a query.
type Result struct {
	Columns []string
	Records []Record
	// Summary has the counts of changes, the bookmark, notifications, and the plan of EXPLAIN and PROFILE.
	Summary types.QuerySummary
}

// Single returns the only record, or an error if there is not exactly one.
func (r *Result) Single() (Record, error) {
	if len(r.Records) != 1 {
		return Record{}, fmt.Errorf("expected one record, got %d", len(r.Records))
	}
	return r.Records[0], nil
}
