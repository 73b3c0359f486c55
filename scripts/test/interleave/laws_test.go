package interleave

import (
	"errors"
	"os"
	"strings"
	"testing"
)

// event is a request of a history that is written by hand.
type event struct {
	client int
	request
}

func answered(client, sent, ended, result int, waiting ...int) event {
	return event{client, request{sent: sent, ended: ended, result: result, waiting: waiting}}
}

func deadlocked(client, sent, ended int) event {
	return event{client, request{sent: sent, ended: ended, err: errors.New("Neo.TransientError.Transaction.DeadlockDetected")}}
}

func TestCheck_TellsTheRulesApart(t *testing.T) {
	const a, b = 0, 1
	lock := func(id int) statement { return nothing().under(id, waysToLock[0]) }
	number, plain := nextInvoice().inOne().under(0, waysToLock[0]), mergeMember(1, 2, mergeWording{})
	second, third, linked := entity{invoice, none, none, 2}, entity{invoice, none, none, 3}, entity{link, 0, 1, 0}
	for name, c := range map[string]struct {
		a, b    []statement
		events  []event
		created []entity
		want    Violation
	}{
		"two numbers": {[]statement{number}, []statement{number},
			[]event{answered(a, 1, 2, 1), answered(b, 3, 7, 2, 4), answered(a, 5, 6, 0), answered(b, 8, 9, 0)}, []entity{second, third}, ""},
		"one number twice": {[]statement{number}, []statement{number},
			[]event{answered(a, 1, 2, 1), answered(b, 3, 7, 1), answered(a, 5, 6, 0), answered(b, 8, 9, 0)}, []entity{second, second}, StaleRead},
		"a lock with two holders": {[]statement{lock(0)}, []statement{lock(0)},
			[]event{answered(a, 1, 2, 0), answered(b, 3, 4, 0), answered(a, 5, 6, 0), answered(b, 7, 8, 0)}, nil, Unexplained},
		"a link after the lock": {[]statement{lock(0)}, []statement{addLink(0, 1)},
			[]event{answered(a, 1, 2, 0), answered(b, 3, 4, 1), answered(b, 5, 9, 0, 6), answered(a, 7, 8, 0)}, []entity{linked}, ""},
		"a link under the lock": {[]statement{lock(0)}, []statement{addLink(0, 1)},
			[]event{answered(a, 1, 2, 0), answered(b, 3, 4, 1), answered(b, 5, 6, 0), answered(a, 7, 8, 0)}, []entity{linked}, LinkUnderLock},
		"a link that is lost": {[]statement{lock(0)}, []statement{addLink(0, 1)},
			[]event{answered(a, 1, 2, 0), answered(a, 3, 4, 0), answered(b, 5, 6, 1), answered(b, 7, 8, 0)}, nil, Unexplained},
		"two merges at once": {[]statement{plain}, []statement{plain},
			[]event{answered(a, 1, 2, 1), answered(b, 3, 4, 1), answered(a, 5, 6, 0), answered(b, 7, 8, 0)}, []entity{{member, 1, 2, 0}, {member, 1, 2, 0}}, ConcurrentMerges},
		"a link waits for a link": {[]statement{addLink(0, 1)}, []statement{addLink(0, 1)},
			[]event{answered(a, 1, 2, 1), answered(b, 3, 4, 1), answered(b, 5, 9, 0, 6), answered(a, 7, 8, 0)}, []entity{linked, linked}, NeedlessWait},
		"locks in opposite orders": {[]statement{lock(0), lock(1)}, []statement{lock(1), lock(0)},
			[]event{answered(a, 1, 2, 0), answered(b, 3, 4, 0), answered(a, 5, 9, 0, 6), deadlocked(b, 7, 8), answered(a, 10, 11, 0)}, nil, ""},
		"a shared lock for links": {[]statement{addLink(0, 1), raise(0)}, []statement{addLink(0, 1), raise(0)},
			[]event{answered(a, 1, 2, 1), answered(b, 3, 4, 1), answered(a, 5, 9, 1), deadlocked(b, 7, 8), answered(a, 10, 11, 0)}, nil, NeedlessDeadlock},
	} {
		h, final := History{Case: Case{programs: []program{{c.a, commit}, {c.b, commit}}}, requests: make([][]*request, 2)}, initialGraph()
		for _, e := range c.events {
			h.requests[e.client] = append(h.requests[e.client], &e.request)
		}
		for i, e := range c.created {
			final[1000+i] = e
		}
		if h.final = final.lines(); Check(h) != c.want {
			t.Errorf("%s: got %q, want %q", name, Check(h), c.want)
		}
	}
}

func TestAllowances_AreGrantedByTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../docs/TRANSACTIONS.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	for _, a := range allowances {
		if !strings.Contains(text, string(a)) {
			t.Errorf("TRANSACTIONS.md does not say %q", a)
		}
	}
}
