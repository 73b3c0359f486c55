package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// stepPatience is the time limit of each request of a transaction.
const stepPatience = 5 * time.Second

// TxSpec is the body of POST /tx.
type TxSpec struct {
	Database   string `json:"database,omitempty"`
	AccessMode string `json:"access_mode,omitempty"`
	TimeoutMs  int    `json:"timeout_ms,omitempty"`
	Locks      bool   `json:"locks,omitempty"`
}

// Tx is a transaction of several statements. Each request may go to another node.
type Tx struct {
	ID string
	k  *Client
}

// Begin begins a transaction. It returns nil if that fails; the response or the error has the reason.
func (k *Client) Begin(ctx context.Context, n *Node, spec TxSpec) (*Tx, *Answer, error) {
	answer, _, err := k.step(ctx, http.MethodPost, n, "/tx", spec)
	if err != nil || answer.Problem != nil {
		return nil, answer, err
	}
	tx := &Tx{k: k}
	if err := json.Unmarshal(answer.Body, tx); err != nil || tx.ID == "" {
		return nil, answer, fmt.Errorf("%s: begin: %.200s", n.Name, answer.Body)
	}
	return tx, answer, nil
}

// Run runs a statement.
func (t *Tx) Run(ctx context.Context, n *Node, q Query) (*Answer, Outcome, error) {
	return t.k.step(ctx, http.MethodPost, n, "/tx/"+t.ID, q)
}

// Commit commits the transaction. It can be repeated.
func (t *Tx) Commit(ctx context.Context, n *Node) (*Answer, Outcome, error) {
	return t.k.step(ctx, http.MethodPost, n, "/tx/"+t.ID+"/commit", nil)
}

// Rollback rolls the transaction back.
func (t *Tx) Rollback(ctx context.Context, n *Node) (*Answer, Outcome, error) {
	return t.k.step(ctx, http.MethodDelete, n, "/tx/"+t.ID, nil)
}

// step sends one request of a transaction. The outcome is valid with and without a complete response.
func (k *Client) step(ctx context.Context, method string, n *Node, path string, in any) (*Answer, Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()
	var body []byte
	header := http.Header{}
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return nil, Refused, fmt.Errorf("encode a step: %w", err)
		}
		header.Set("Content-Type", "application/json")
	}
	reply, err := k.send(ctx, method, n, path, header, body)
	if err != nil {
		return nil, outcomeOf(err), err
	}
	return answerOf(n, reply)
}
