package ledger

import (
	"reflect"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// TestDeprecated_DoWhatTheNewNamesDo runs one program with the names of 6e0b9c8 and with today's.
func TestDeprecated_DoWhatTheNewNamesDo(t *testing.T) {
	same := func(what string, old, current any) {
		t.Helper()
		if !reflect.DeepEqual(old, current) {
			t.Errorf("%s: got %+v, want %+v", what, old, current)
		}
	}
	rate, units, to := Rate{PerSecond: 6e6, Burst: 20}, Units{Requests: 9, Writes: 4}, Lender{"n1", 2}
	same("FloorOf", FloorOf(rate, 3), Rate{PerSecond: 1e5, Burst: 1})
	same("Slice", Slice(1200, 9000, 3), uint64(100))
	same("RoomsOf", RoomsOf(units).Units(), units)

	consent := NewRest(5)
	same("NewRest", consent, NewConsent(5))
	reply := consent.Give(to, Lender{}, 6)
	same("To", consent.To(), to)
	old, current, nodes := NewPlanner(time.Second, 0), NewPlanner(time.Second, 0), []string{"n1"}
	old.Hope(5)
	old.Heard("n1", reply, 6)
	old.Entrust("n1", nodes, nodes, 7)
	current.DeferShares(5)
	current.RecordConsent("n1", reply, 6)
	current.UpdateLending("n1", nodes, nodes, 7)
	same("the planner", old, current)
	same("Has", old.Has("n1", 8), true)
	same("Lends", old.Lends(8), current.CanLend(8))

	account := &tenancy.Account{ID: tenancy.IDFromNumber(7), CreatedAtMs: 1e12}
	book, cluster := Birth(account), &Cluster{}
	same("Birth", book, NewBook(account))
	period := book.CurrentPeriod(cluster, account)
	same("Running", book.Running(cluster, account), period)
	same("Known", book.Known(1, 3, period), book.LeaseOf(1, 3, period))

	slot, tracker, holding := NewSlot(account.ID, period, 3), NewTracker(account.ID, period, 3), Holding{Period: period, Granted: units}
	same("Rooms", slot.Rooms(holding), tracker.NewlyGranted(holding))
	same("Yield", slot.Yield(), tracker.ReleaseShare())
	slot.Recall(BalanceOf(Units{Requests: 2}))
	tracker.ReturnUnits(BalanceOf(Units{Requests: 2}))
	slot.GiveBack(BalanceOf(Units{Writes: 1}))
	tracker.Release(BalanceOf(Units{Writes: 1}))
	same("the tracker", slot, tracker)
	same("Turn", slot.Turn(period, 0), tracker.Rollover(period, 0))
}
