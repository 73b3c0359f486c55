package meter

import "github.com/hivellm/nexus/tenancy/ledger"

// borrowRequest is the request of methodBorrow. Its extension has an item for each ask, or none from an earlier release.
type borrowRequest struct {
	Incarnation uint64
	Asks        []ledger.Ask
	More        struct {
		Patient []uint64
		DebtNs  []int64
	} `msgpack:"-"`
}

// Extension implements wire.Extended.
func (r *borrowRequest) Extension() any { return &r.More }

func newBorrowRequest(incarnation uint64, asks []ledger.Ask) *borrowRequest {
	r := &borrowRequest{Incarnation: incarnation, Asks: asks}
	for _, ask := range asks {
		r.More.Patient, r.More.DebtNs = append(r.More.Patient, ask.Patient), append(r.More.DebtNs, ask.DebtNs)
	}
	return r
}

// asks returns the asks with their extension.
func (r *borrowRequest) asks() []ledger.Ask {
	for i := range min(len(r.Asks), len(r.More.Patient), len(r.More.DebtNs)) {
		r.Asks[i].Patient, r.Asks[i].DebtNs = r.More.Patient[i], r.More.DebtNs[i]
	}
	return r.Asks
}

// borrowAnswer is the answer of methodBorrow. Its extension has an item for each loan, or none from an earlier release.
type borrowAnswer struct {
	Loans []ledger.Loan
	More  struct {
		Patient  []uint64
		SoonerNs []int64
		Again    []bool
	} `msgpack:"-"`
}

// Extension implements wire.Extended.
func (a *borrowAnswer) Extension() any { return &a.More }

func newBorrowAnswer(loans []ledger.Loan) *borrowAnswer {
	a := &borrowAnswer{Loans: loans}
	for _, loan := range loans {
		more := &a.More
		more.Patient, more.SoonerNs, more.Again = append(more.Patient, loan.Patient), append(more.SoonerNs, loan.SoonerNs), append(more.Again, loan.Again)
	}
	return a
}

// loans returns the loans with their extension.
func (a *borrowAnswer) loans() []ledger.Loan {
	for i := range min(len(a.Loans), len(a.More.Patient), len(a.More.SoonerNs), len(a.More.Again)) {
		a.Loans[i].Patient, a.Loans[i].SoonerNs, a.Loans[i].Again = a.More.Patient[i], a.More.SoonerNs[i], a.More.Again[i]
	}
	return a.Loans
}
