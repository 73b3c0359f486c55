package ledger

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestCarried_OpensTheMonthThatBeganInAnotherCell(t *testing.T) {
	book := NewBook(&tenancy.Account{ID: tenancy.IDFromNumber(1), CreatedAtMs: 1e12})
	later := NewBook(&tenancy.Account{CreatedAtMs: 11e11}).last().Period
	next, elsewhere := book.Carried(Carry{Period: later, Totals: Totals{Requests: 7}})
	if month := next.last(); month.Period != later || month.Totals.Requests != 7 || elsewhere.Requests != 7 || book.last().Period == later {
		t.Errorf("got the month %+v, of which %+v was spent elsewhere", month, elsewhere)
	}
}
