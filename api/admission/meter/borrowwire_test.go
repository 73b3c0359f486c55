package meter

import (
	"bytes"
	"slices"
	"testing"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Nodes of this release and of the previous one, whose token messages have no extension, must understand each other.
func TestBorrow_IsCompatibleWithThePreviousRelease(t *testing.T) {
	type oldAsk struct{ Tenant, Spent, Waiting uint64 }
	type oldLoan struct {
		Now, Ahead, Left uint64
		NextNs           int64
	}
	type oldRequest struct {
		Incarnation uint64
		Asks        []oldAsk
	}
	type oldAnswer struct{ Loans []oldLoan }
	pass := func(from, to any) {
		t.Helper()
		encoded, err := peer.Marshal(from)
		if err == nil {
			err = peer.Unmarshal(encoded, to)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	asks := []ledger.TokenRequest{{Tenant: 1, Spent: 2, Waiting: 3, InGrace: 1, DebtNs: 5}}
	loans := []ledger.Loan{{Now: 1, Ahead: 2, Left: 3, NextNs: 4, InGrace: 5, GraceLeadNs: 6, Retry: true}}
	var request, fromOld borrowRequest
	var answer, fromOldAnswer borrowAnswer
	var old oldRequest
	var oldLoans oldAnswer
	pass(newBorrowRequest(7, asks), &request)
	pass(newBorrowRequest(7, asks), &old)
	pass(&old, &fromOld)
	pass(newBorrowAnswer(loans), &answer)
	pass(newBorrowAnswer(loans), &oldLoans)
	pass(&oldLoans, &fromOldAnswer)
	if !slices.Equal(request.asks(), asks) || !slices.Equal(answer.loans(), loans) {
		t.Errorf("within this release: got %+v and %+v", request.asks(), answer.loans())
	}
	if got := fromOld.asks(); fromOld.Incarnation != 7 || !slices.Equal(got, []ledger.TokenRequest{{Tenant: 1, Spent: 2, Waiting: 3}}) {
		t.Errorf("through the release before: got %+v", got)
	}
	if got := fromOldAnswer.loans(); !slices.Equal(got, []ledger.Loan{{Now: 1, Ahead: 2, Left: 3, NextNs: 4}}) {
		t.Errorf("through the release before: got %+v", got)
	}
}

// The extensions of the token messages are encoded by field name, so renaming a Go field must not change those names.
func TestBorrow_KeepsTheEncodedFieldNames(t *testing.T) {
	request := newBorrowRequest(7, []ledger.TokenRequest{{InGrace: 1, DebtNs: 5}})
	answer := newBorrowAnswer([]ledger.Loan{{InGrace: 5, GraceLeadNs: 6, Retry: true}})
	for message, names := range map[any][]string{request: {"Patient", "DebtNs"}, answer: {"Patient", "SoonerNs", "Again"}} {
		encoded, err := peer.Marshal(message)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			if !bytes.Contains(encoded, []byte(name)) {
				t.Errorf("%T is encoded as %q, without the field %s", message, encoded, name)
			}
		}
	}
}
