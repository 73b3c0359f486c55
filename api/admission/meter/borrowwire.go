package meter

import "github.com/hivellm/nexus/tenancy/ledger"

// borrowRequest is the message in which a node asks the leader for rate tokens. Its extension, More, has one item per
// token request, or none if the sender runs an older release. The extension is encoded by field name, so those names
// must not change.
type borrowRequest struct {
	Incarnation uint64
	Asks        []ledger.TokenRequest
	More        struct {
		InGrace []uint64 `msgpack:"Patient"`
		DebtNs  []int64
		Queued  []queuedAsk `msgpack:",omitempty"`
	} `msgpack:"-"`
}

// queuedAsk belongs to the token request with an index. Those without queued statements have none.
type queuedAsk struct {
	Index  int
	Queued ledger.Turns
}

// queuedLoan is queuedAsk for a loan.
type queuedLoan struct {
	Index         int
	Served, Queue ledger.Turns
	TurnNs        int64
}

// Extension implements peer.Extended.
func (r *borrowRequest) Extension() any { return &r.More }

func newBorrowRequest(incarnation uint64, asks []ledger.TokenRequest) *borrowRequest {
	r := &borrowRequest{Incarnation: incarnation, Asks: asks}
	for i, ask := range asks {
		if ask.Queued.Total() > 0 {
			r.More.Queued = append(r.More.Queued, queuedAsk{i, ask.Queued})
		}
		r.More.InGrace = append(r.More.InGrace, ask.InGrace)
		r.More.DebtNs = append(r.More.DebtNs, ask.DebtNs)
	}
	return r
}

// asks returns the token requests, with the fields from the message's extension filled in.
func (r *borrowRequest) asks() []ledger.TokenRequest {
	for i := range min(len(r.Asks), len(r.More.InGrace), len(r.More.DebtNs)) {
		r.Asks[i].InGrace = r.More.InGrace[i]
		r.Asks[i].DebtNs = r.More.DebtNs[i]
	}
	for _, one := range r.More.Queued {
		if uint(one.Index) < uint(len(r.Asks)) {
			r.Asks[one.Index].Queued = one.Queued
		}
	}
	return r.Asks
}

// borrowAnswer is the leader's reply to a borrowRequest. Its extension, More, has one item per loan, or none if the
// sender runs an older release. The extension is encoded by field name, so the encoded names must not change.
type borrowAnswer struct {
	Loans []ledger.Loan
	More  struct {
		InGrace     []uint64     `msgpack:"Patient"`
		GraceLeadNs []int64      `msgpack:"SoonerNs"`
		Retry       []bool       `msgpack:"Again"`
		Queued      []queuedLoan `msgpack:",omitempty"`
	} `msgpack:"-"`
}

// Extension implements peer.Extended.
func (a *borrowAnswer) Extension() any { return &a.More }

func newBorrowAnswer(loans []ledger.Loan) *borrowAnswer {
	a := &borrowAnswer{Loans: loans}
	for i, loan := range loans {
		more := &a.More
		if loan.Served.Total()+loan.Queue.Total() > 0 {
			more.Queued = append(more.Queued, queuedLoan{i, loan.Served, loan.Queue, loan.TurnNs})
		}
		more.InGrace = append(more.InGrace, loan.InGrace)
		more.GraceLeadNs = append(more.GraceLeadNs, loan.GraceLeadNs)
		more.Retry = append(more.Retry, loan.Retry)
	}
	return a
}

// loans returns the loans, with the fields from the message's extension filled in.
func (a *borrowAnswer) loans() []ledger.Loan {
	for i := range min(len(a.Loans), len(a.More.InGrace), len(a.More.GraceLeadNs), len(a.More.Retry)) {
		a.Loans[i].InGrace = a.More.InGrace[i]
		a.Loans[i].GraceLeadNs = a.More.GraceLeadNs[i]
		a.Loans[i].Retry = a.More.Retry[i]
	}
	for _, one := range a.More.Queued {
		if uint(one.Index) < uint(len(a.Loans)) {
			loan := &a.Loans[one.Index]
			loan.Served = one.Served
			loan.Queue = one.Queue
			loan.TurnNs = one.TurnNs
		}
	}
	return a.Loans
}
