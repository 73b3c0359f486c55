package ledger

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestCapLost_OnlyAfterALowering(t *testing.T) {
	requests := func(limit tenancy.Limit) tenancy.Limits {
		return tenancy.Limits{RequestsPerMonth: limit, WritesPerMonth: tenancy.LimitOf(1000)}
	}
	small, large := requests(tenancy.LimitOf(100_000)), requests(tenancy.LimitOf(10_000_000))
	for name, c := range map[string]struct {
		before, now tenancy.Limits
		lost, want  uint64
	}{
		"the same limit":          {small, small, 99_000, 99_000},
		"a higher limit":          {small, large, 99_000, 99_000},
		"a lower limit":           {large, small, 90_000, 1000},
		"few were lost":           {large, small, 7, 7},
		"lost after the lowering": {small, small, 800_000, 1000},
	} {
		book := &Book{Months: []Month{{Lost: Units{c.lost, 500}}}}
		if got := book.CapLost(c.before, c.now).last().Lost; got != (Units{c.want, 500}) || book.last().Lost.Requests != c.lost {
			t.Errorf("%s: got %v and the old book has %v, want %d requests", name, got, book.last().Lost, c.want)
		}
	}
}
