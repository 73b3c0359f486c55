package fsm

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

func billedUser(id string, version uint64, status tenancy.AccountStatus) hivehub.UserRow {
	row := userRow(id, version, status)
	row.Period, row.Limits.RequestsPerMonth = testPeriod.String(), tenancy.LimitOf(1000)
	return row
}

func acksOf(reports []hivehub.UsageReport) (acks []hivehub.UsageAck) {
	for _, report := range reports {
		acks = append(acks, hivehub.UsageAck{UserID: report.UserID, Period: report.Period, Seq: report.Seq, Accepted: report.Seq})
	}
	return acks
}

// TestLookup_IdleTenantsAreNotVisited replaces the records of idle tenants by nil, so that a single visit panics.
func TestLookup_IdleTenantsAreNotVisited(t *testing.T) {
	const idle = 20
	r := newRig(t)
	for i := range idle + 1 {
		row := billedUser(fmt.Sprint("u", i), 1, tenancy.StatusActive)
		row.ResetsAtMs += int64(idle - i)
		id := r.hub(hivehub.Change{Users: []hivehub.UserRow{row}, Keys: []hivehub.KeyRow{keyRow(i, row.UserID)}}).Tenants[0]
		r.spent(id, 10, 7)
	}
	hub, st, busy := r.m.Hub(), r.m.state, fmt.Sprint("u", idle)
	r.hub(hivehub.Change{Acks: acksOf(hub.Outbox(hivehub.OutboxPlace{}, 2*idle))})
	account, _ := r.account(busy)
	r.settle(account.ID, 8, true)
	for i := range idle {
		st.hub.users.Set(fmt.Sprint("u", i), nil)
		st.keys.Set(keyRow(i, "").KeyID, nil)
		st.tenants.Set(uint64(i+1), nil)
		st.ledger.books.Set(uint64(i+1), nil)
	}
	r.m.publishAll(r.m.Applied())

	if got := hub.PeriodsOver(time.UnixMilli(testTimeMs+1000), "", 9); !slices.Equal(got, []string{busy}) {
		t.Errorf("the periods of %v are over, want that of %s", got, busy)
	}
	registry := r.m.Registry()
	if own, operators := registry.KeysOf(account.ID), registry.KeysOf(tenancy.ID{}); len(own) != 1 || len(operators) != 1 || registry.TenantCount() != idle+1 {
		t.Errorf("%d tenants, keys %v and %v", registry.TenantCount(), own, operators)
	}
	r.hub(users(billedUser(busy, 2, tenancy.StatusDeleted)))
	r.must(&command.HubChange{Header: r.header(), Drops: hub.Overdue(0)})
	reports := hub.Outbox(hivehub.OutboxPlace{}, 9)
	if len(reports) != 1 || hub.Waiting() != 1 || len(r.m.Registry().KeysOf(account.ID)) != 0 {
		t.Fatalf("after the drop the outbox has %+v, want one report and no keys", reports)
	}
	if r.hub(hivehub.Change{Acks: acksOf(reports)}); hub.Waiting() != 0 {
		t.Error("the report of the dropped tenant is still waiting")
	}
}

// TestLookup_IndexesEqualScans holds for any history, and after a restart.
func TestLookup_IndexesEqualScans(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		fs := vfs.NewMem()
		r := newRigOn(t, fs)
		defer func() { _ = r.m.Close() }()
		r.t = rt
		r.tick(ledger.Tick{Opens: []ledger.Open{{ID: "n1", Incarnation: 1}}})
		node, _ := r.m.Ledger().Cluster().NodeByID("n1")
		for step := range 30 {
			user := rapid.SampledFrom([]string{"a", "b", "c", "d"}).Draw(rt, "user")
			switch rapid.IntRange(0, 4).Draw(rt, "action") {
			case 0, 1:
				row := billedUser(user, uint64(step+1), rapid.SampledFrom([]tenancy.AccountStatus{
					tenancy.StatusActive, tenancy.StatusActive, tenancy.StatusSuspended, tenancy.StatusDeleted,
				}).Draw(rt, "status"))
				row.ResetsAtMs += rapid.Int64Range(-1, 1).Draw(rt, "end")
				r.hub(hivehub.Change{Users: []hivehub.UserRow{row}, Keys: []hivehub.KeyRow{keyRow(step, user)}})
			case 2:
				if account, ok := r.account(user); ok {
					r.tick(ledger.Tick{Grants: []ledger.Grant{{
						Tenant: account.ID, Node: node.Number, Incarnation: 1, Period: testPeriod, Units: ledger.Units{Requests: uint64(step + 1)},
					}}})
					r.settle(account.ID, uint64(step+1), false)
				}
			case 3:
				r.hub(hivehub.Change{Acks: acksOf(r.m.Hub().Outbox(hivehub.OutboxPlace{UserID: user}, 1))})
			case 4:
				r.must(&command.HubChange{Header: r.header(), Drops: r.m.Hub().Overdue(0)})
			}
			checkIndexes(rt, r.m, user)
		}
		_ = r.m.Close()
		r.m = openMachine(rt, fs)
		checkIndexes(rt, r.m, "")
	})
}

func checkIndexes(t *rapid.T, m *StateMachine, after string) {
	type lookups struct {
		Tenants, Waiting, Overdue int
		PeriodsOver               []string
		Keys                      map[tenancy.ID][]tenancy.KeyRecord
	}
	now, end := m.published.Load(), time.UnixMilli(testTimeMs+1000)
	want := lookups{Tenants: len(now.registry.Tenants()), Keys: map[tenancy.ID][]tenancy.KeyRecord{}}
	for _, key := range now.registry.Keys() {
		want.Keys[key.Tenant] = append(want.Keys[key.Tenant], key)
	}
	for _, book := range now.ledger.books.Values() {
		for _, month := range book.Months {
			if month.Acked < month.Seq {
				want.Waiting++
			}
		}
	}
	for _, user := range now.hub.users.Values() {
		if user.overdue(&now.clock, 0) {
			want.Overdue++
		}
		if row := user.row; row.UserID > after && row.Status == tenancy.StatusActive && row.ResetsAtMs <= end.UnixMilli() && len(want.PeriodsOver) < 2 {
			want.PeriodsOver = append(want.PeriodsOver, row.UserID)
		}
	}
	hub := m.Hub()
	got := lookups{
		now.registry.TenantCount(), len(hub.Outbox(hivehub.OutboxPlace{}, 99)), len(hub.Overdue(0)), hub.PeriodsOver(end, after, 2),
		map[tenancy.ID][]tenancy.KeyRecord{},
	}
	for number := range now.clock.nextTenant {
		if keys := now.registry.KeysOf(tenancy.IDFromNumber(number)); keys != nil {
			got.Keys[tenancy.IDFromNumber(number)] = keys
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("the indexes give %+v, scans %+v", got, want)
	}
}
