package transaction

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// The code in numbers*.go gives open transactions numbers, for Neo4j's HTTP interfaces: their clients parse the id of a transaction
// as an integer of 32 bits, which cannot hold a sealed tx.ID.
//
//	Numbers.Register   tells the leader, which holds the transaction, its options, and returns its number
//	Numbers.Resume     asks the leader for the transaction of a number, and restarts its idle timer
//	table              the leader's numbers
//
// Invariants: a number can be guessed, so it is valid only for the API key that registered it. It ends with its transaction.
// The table has at most twice as many entries as transactions were open at once, and minSweep more.
//
// It runs no statement, and ends no transaction.

// method is the call to the leader.
const method = "api.tx_number"

// Numbered is what a client said when it began a transaction, and does not repeat. Its frontend bounds the fields.
type Numbered struct {
	// ID is the text of its tx.ID.
	ID       string
	Database string
	// Idle is how long it may wait for its next request.
	Idle time.Duration
	// Left is the time until the client's own limit; 0 if there is none, negative if it has passed.
	Left time.Duration
	// Metadata is the canonical encoding of a map; nil for none.
	Metadata []byte
	// Hidden lists the severities and categories of notifications that the client does not want.
	Hidden []string
}

// NumbersConfig holds the parts of the service that Numbers uses.
type NumbersConfig struct {
	Node   *raft.Node
	Leader *leader.Leader
	Gate   *admission.Gate
	Txs    *tx.Table // those of the term that this node leads
	// Secret and ClusterID are the cluster's; transaction ids are sealed with both.
	Secret    []byte
	ClusterID string
}

// Numbers finds transactions by their numbers, on any node. It is safe for concurrent use. The errors of its methods are
// *apierror.Error.
type Numbers struct {
	leader *leader.Leader
	gate   *admission.Gate
	txs    *tx.Table
	ids    *tx.Sealer
	table  table
}

// NewNumbers returns a node's directory and registers its call.
func NewNumbers(c NumbersConfig) (*Numbers, error) {
	ids, err := tx.NewSealer(c.Secret, c.ClusterID)
	if err != nil {
		return nil, err
	}
	d := &Numbers{leader: c.Leader, gate: c.Gate, txs: c.Txs, ids: ids, table: table{isOpen: c.Txs.IsOpen, entries: map[name]entry{}}}
	c.Node.HandleCall(method, tenancy.PermissionPeerForward, d.serve)
	return d, nil
}

// request asks for the transaction of Number, or with Number 0 for a number for Transaction.
type request struct {
	KeyID       string
	AuthVersion uint64
	Number      int32
	Transaction Numbered
}

type response struct {
	Number      int32
	Transaction Numbered
	Err         *apierror.Error
}

// Register returns a positive number for a transaction that the principal has begun.
func (d *Numbers) Register(ctx context.Context, p tenancy.Principal, t Numbered) (int32, error) {
	r, err := d.ask(ctx, p, request{Transaction: t})
	return r.Number, err
}

// Resume returns the open transaction that the principal's key has registered under a number, and restarts its idle timer.
// If there is none, the error has the code NotFound.
func (d *Numbers) Resume(ctx context.Context, p tenancy.Principal, number int32) (Numbered, error) {
	if number <= 0 {
		return Numbered{}, d.gate.Explain(tx.ErrUnknown)
	}
	r, err := d.ask(ctx, p, request{Number: number})
	return r.Transaction, err
}

// ask sends a request to the leader. Repeating one does no harm, so that is done whenever its response is lost.
func (d *Numbers) ask(ctx context.Context, p tenancy.Principal, q request) (response, error) {
	q.KeyID, q.AuthVersion = p.KeyID(), p.AuthVersion()
	r, err := leader.Do(ctx, d.leader, func(term uint64) (response, error) {
		return d.answer(ctx, term, p, q)
	}, func(node string, _ uint64) (r response, err error) {
		err = d.leader.Ask(ctx, node, method, &q, &r)
		switch {
		case err != nil:
			return r, leader.ErrNotTaken
		case r.Err != nil:
			return r, r.Err
		}
		return r, nil
	})
	if err != nil {
		return response{}, d.gate.Explain(err)
	}
	return r, nil
}

// serve answers another node, after authorizing its key again.
func (d *Numbers) serve(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var q request
	if err := peer.Unmarshal(encoded, &q); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for a transaction's number: %v", err)
	}
	term := d.leader.Term()
	if term == 0 {
		return nil, leader.NotHere("this node is not the leader")
	}
	var r response
	p, err := d.gate.Forwarded(ctx, q.KeyID, q.AuthVersion)
	if err == nil {
		r, err = d.answer(ctx, term, p, q)
	}
	if errors.Is(err, leader.ErrNotTaken) {
		return nil, leader.NotHere("this node does not lead term %d", term)
	}
	if err != nil {
		r.Err = d.gate.Explain(err)
	}
	return peer.Marshal(&r)
}

// answer answers a request on this node, which leads term.
func (d *Numbers) answer(ctx context.Context, term uint64, p tenancy.Principal, q request) (r response, err error) {
	if q.Number == 0 {
		r.Number, err = d.register(p, q.Transaction)
	} else {
		r.Transaction, err = d.resume(name{p.KeyID(), q.Number})
	}
	if errors.Is(err, tx.ErrUnknown) || errors.Is(err, tx.ErrLost) { // a newer leader may hold the transaction
		if _, deposed := d.leader.Confirm(ctx, term); deposed != nil {
			return r, deposed
		}
	}
	return r, err
}

func (d *Numbers) register(p tenancy.Principal, t Numbered) (int32, error) {
	id, err := d.ids.OpenFor(p, t.ID)
	if err != nil {
		return 0, err
	}
	if !d.txs.IsOpen(id) {
		return 0, tx.ErrLost
	}
	return d.table.add(p.KeyID(), entry{id, t, time.Now()}), nil
}

func (d *Numbers) resume(n name) (Numbered, error) {
	e, found := d.table.find(n)
	if !found {
		return Numbered{}, tx.ErrUnknown
	}
	if err := d.txs.Touch(e.id); errors.Is(err, tx.ErrGone) {
		return Numbered{}, tx.ErrUnknown
	} else if err != nil {
		return Numbered{}, err
	}
	t := e.transaction
	if t.Left != 0 {
		t.Left -= time.Since(e.registered)
		if t.Left == 0 {
			t.Left = -1
		}
	}
	return t, nil
}
