package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"
)

// Outcome is what a client knows about the effect of a request.
type Outcome int

// The outcomes.
const (
	// Done: it succeeded.
	Done Outcome = iota
	// Refused: it failed and has no effect.
	Refused
	// Unknown: it may have happened or still happen.
	Unknown
)

// Query is a request to /cypher.
type Query struct {
	Text        string         `json:"query"`
	Parameters  map[string]any `json:"parameters,omitempty"`
	Database    string         `json:"database,omitempty"`
	Consistency string         `json:"consistency,omitempty"`
	Bookmark    string         `json:"bookmark,omitempty"`
	TimeoutMs   int            `json:"timeout_ms,omitempty"`
	// Key is the Idempotency-Key header.
	Key string `json:"-"`
}

// Problem is an error response as documented in docs/HTTP.md.
type Problem struct {
	Code   string `json:"code"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	Quota  string `json:"quota"`
	Error  *struct {
		Type, Phase, Detail string
	} `json:"error"`
}

// Open reports whether a write may have happened: its outcome is unknown, or it succeeded and its result is lost.
func (p *Problem) Open() bool { return p.Code == "UNKNOWN_OUTCOME" || p.Code == "ANSWER_LOST" }

// Answer is the response to a query. If Problem is set, all other fields but Cost and Body are empty.
type Answer struct {
	Columns       json.RawMessage `json:"columns"`
	RawRows       json.RawMessage `json:"rows"`
	Stats         json.RawMessage `json:"stats"`
	Notifications json.RawMessage `json:"notifications"`
	Bookmark      string          `json:"bookmark"`
	Node          string          `json:"node"`
	Leader        string          `json:"leader"`
	Consistency   string          `json:"consistency"`
	Replayed      bool            `json:"replayed"`

	Problem *Problem        `json:"-"`
	Cost    Cost            `json:"-"` // also set with a problem
	Body    json.RawMessage `json:"-"` // the whole body
}

// Cost is what a request cost the tenant, according to its response.
type Cost struct{ Requests, Writes uint64 }

// costOf reads the header X-Nexus-Cost. Without it, the request was free.
func costOf(header http.Header) (cost Cost, err error) {
	text := header.Get("X-Nexus-Cost")
	if text == "" {
		return cost, nil
	}
	if _, err := fmt.Sscanf(text, "requests=%d, writes=%d", &cost.Requests, &cost.Writes); err != nil {
		return cost, fmt.Errorf("read the cost %q: %w", text, err)
	}
	return cost, nil
}

// Rows decodes the rows; integers are json.Number.
func (a *Answer) Rows() ([][]any, error) {
	var rows [][]any
	decoder := json.NewDecoder(bytes.NewReader(a.RawRows))
	decoder.UseNumber()
	if err := decoder.Decode(&rows); err != nil {
		return nil, fmt.Errorf("decode rows: %w", err)
	}
	return rows, nil
}

// Int returns the result of a query that returns a single integer.
func (a *Answer) Int() (int64, error) {
	var rows [][]int64
	if err := json.Unmarshal(a.RawRows, &rows); err != nil || len(rows) != 1 || len(rows[0]) != 1 {
		return 0, fmt.Errorf("%s is not one integer (%w)", a.RawRows, errors.Join(err))
	}
	return rows[0][0], nil
}

// Err returns the problem as an error, or nil.
func (a *Answer) Err() error {
	if a.Problem == nil {
		return nil
	}
	return fmt.Errorf("%s (%d): %s", a.Problem.Code, a.Problem.Status, a.Problem.Detail)
}

// Client sends requests with one key to any node.
type Client struct {
	key string
	web *http.Client
}

// Client returns a client with the given key.
func (c *Cluster) Client(key string) *Client { return &Client{key: key, web: c.web} }

// patience is how long a client waits beyond a query's own timeout.
const patience = 2 * time.Second

// Cypher runs a query on a node. An error means that there was no complete response; the outcome is valid in any case.
func (k *Client) Cypher(ctx context.Context, n *Node, q Query) (*Answer, Outcome, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return nil, Refused, fmt.Errorf("encode a query: %w", err)
	}
	if q.TimeoutMs > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(q.TimeoutMs)*time.Millisecond+patience)
		defer cancel()
	}
	header := http.Header{"Content-Type": {"application/json"}}
	if q.Key != "" {
		header.Set("Idempotency-Key", q.Key)
	}
	reply, err := k.send(ctx, http.MethodPost, n, "/cypher", header, body)
	if err != nil {
		return nil, outcomeOf(err), err
	}
	return answerOf(n, reply)
}

// answerOf parses a complete response.
func answerOf(n *Node, r reply) (answer *Answer, outcome Outcome, err error) {
	answer = &Answer{Body: r.content}
	if answer.Cost, err = costOf(r.header); err != nil {
		return nil, Unknown, fmt.Errorf("%s: %w", n.Name, err)
	}
	if r.status < 300 {
		if r.status != http.StatusNoContent {
			if err := json.Unmarshal(r.content, answer); err != nil {
				return nil, Unknown, fmt.Errorf("decode an answer of %s: %w: %.200s", n.Name, err, r.content)
			}
		}
		return answer, Done, nil
	}
	answer.Problem = problemOf(r.status, r.content)
	if answer.Problem.Open() || answer.Problem.Code == "INTERNAL" {
		return answer, Unknown, nil
	}
	return answer, Refused, nil
}

func problemOf(status int, content []byte) *Problem {
	p := &Problem{}
	if err := json.Unmarshal(content, p); err != nil || p.Code == "" {
		p.Code, p.Detail = "INTERNAL", fmt.Sprintf("not a problem: %.200s", content)
	}
	p.Status = status
	return p
}

// outcomeOf returns the outcome of a failed request. If there was no connection, nothing was sent.
func outcomeOf(err error) Outcome {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return Refused
	}
	return Unknown
}

// reply is a complete response.
type reply struct {
	status  int
	header  http.Header
	content []byte
}

func (k *Client) send(ctx context.Context, method string, n *Node, path string, header http.Header, body []byte) (reply, error) {
	request, err := http.NewRequestWithContext(ctx, method, n.URL()+path, bytes.NewReader(body))
	if err != nil {
		return reply{}, fmt.Errorf("%s %s: %w", method, path, err)
	}
	if header != nil {
		request.Header = header
	}
	request.Header.Set("Authorization", "Bearer "+k.key)
	request.GetBody = nil // keeps the transport from sending a request twice
	response, err := k.web.Do(request)
	if err != nil {
		return reply{}, fmt.Errorf("%s: %w", n.Name, err)
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}, fmt.Errorf("%s: read the answer of %s %s: %w", n.Name, method, path, err)
	}
	return reply{response.StatusCode, response.Header, content}, nil
}

// Refusal is the error of a call that returned a problem.
type Refusal struct {
	*Problem
	call string
}

// Error implements error.
func (r *Refusal) Error() string {
	return fmt.Sprintf("%s: %s (%d): %s", r.call, r.Code, r.Status, r.Detail)
}

// Call sends a request to a route other than /cypher and decodes a successful response into out, unless that is nil. A
// problem is returned as *Refusal.
func (k *Client) Call(ctx context.Context, method string, n *Node, path string, in, out any) error {
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return fmt.Errorf("%s %s: %w", method, path, err)
		}
	}
	reply, err := k.send(ctx, method, n, path, http.Header{"Content-Type": {"application/json"}}, body)
	switch {
	case err != nil:
		return err
	case reply.status >= 300:
		p := problemOf(reply.status, reply.content)
		return &Refusal{Problem: p, call: fmt.Sprintf("%s: %s %s", n.Name, method, path)}
	case out == nil:
		return nil
	}
	if err := json.Unmarshal(reply.content, out); err != nil {
		return fmt.Errorf("%s: decode the answer of %s %s: %w", n.Name, method, path, err)
	}
	return nil
}

// Key returns the client's key, for callers that write their own requests.
func (k *Client) Key() string { return k.key }
