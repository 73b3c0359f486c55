package health

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

var now = time.Date(2027, 1, 31, 12, 0, 3, 0, time.UTC)

// TestPage_AllPagesTogetherAreTheSortedList uses few distinct values, so that pages end within runs of equal ones.
func TestPage_AllPagesTogetherAreTheSortedList(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		var tenants []*figures
		for i := range rapid.IntRange(0, 60).Draw(t, "tenants") {
			_, limits, _ := tenancy.ResolveLimits(rapid.SampledFrom([]string{"free", "pro", "unlimited"}).Draw(t, "plan"), tenancy.Limits{})
			n := rapid.Uint64Max(3).Draw(t, "size")
			tenants = append(tenants, &figures{
				account: &tenancy.Account{ID: tenancy.IDFromNumber(uint64(i + 1)), Limits: limits}, window: running.RecentWindow(now),
				usage: tenancy.Usage{Nodes: n, Bytes: 7 * n}, recent: running.RecentCounts{Requests: 3 - n, ProcessorUs: n % 2},
			})
		}
		o, limit := rapid.SampledFrom(orders).Draw(t, "order"), rapid.IntRange(1, 9).Draw(t, "limit")
		want := slices.Clone(tenants)
		slices.SortStableFunc(want, func(a, b *figures) int { return int((o.value(b) - o.value(a)) * 1e12) })
		var got []ranked
		for next, more := "", true; more; {
			at, err := parseCursor(next, o, now)
			if err != nil {
				t.Fatal(err)
			}
			var page []ranked
			if page, more = o.page(slices.Values(tenants), at.after, limit); more {
				next = cursor{page[limit-1].position, at.end}.encode(o)
			}
			if got = append(got, page...); len(page) > limit || len(got) > len(want) {
				t.Fatalf("a page of %d with a limit of %d makes %d of %d tenants", len(page), limit, len(got), len(want))
			}
		}
		if !slices.EqualFunc(got, want, func(a ranked, b *figures) bool { return a.account == b.account }) {
			t.Fatalf("by %s: the pages differ from the sorted list", o.name)
		}
	})
}

func TestCursor_KeepsTheWindowOfTheFirstPageWhileItExists(t *testing.T) {
	requests, _ := orderNamed("requests")
	storage, _ := orderNamed("storage")
	first := cursor{position{5, 3}, now}
	if got, err := parseCursor(first.encode(requests), requests, now.Add(running.RecentMaxAge)); err != nil || !got.end.Equal(now) || got.after != first.after {
		t.Errorf("got %v and %v, want %v", got, err, first)
	}
	later := now.Add(time.Hour)
	if got, err := parseCursor(first.encode(storage), storage, later); err != nil || !got.end.Equal(later) {
		t.Errorf("an order without a window: got %v and %v, want the current window", got, err)
	}
	for what, text := range map[string]string{"expired": first.encode(requests), "of another order": first.encode(storage), "invented": "t3"} {
		if _, err := parseCursor(text, requests, later); apierror.CodeOf(err) != apierror.BadRequest {
			t.Errorf("a cursor that is %s: got %v, want BAD_REQUEST", what, err)
		}
	}
}

func TestShare_ALimitOfZeroIsUsedUp(t *testing.T) {
	if got := share(0, tenancy.LimitOf(0)); got != 1 {
		t.Errorf("got %v, want 1", got)
	}
}

func TestOrders_AreInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/top.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range orders {
		if !strings.Contains(string(manual), "`"+o.name+"`") {
			t.Errorf("docs/reference/top.md lacks the order %s", o.name)
		}
	}
}
