package fsm

import (
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const minuteMs, hourMs, dayMs = 60_000, 3_600_000, 86_400_000

// pass lets time pass and steps all clocks. From then on, entries have readings.
func (r *rig) pass(elapsedMs, stepMs int64) {
	r.monotonicMs, r.timeMs = max(r.monotonicMs, 1)+elapsedMs, r.timeMs+elapsedMs+stepMs
	for range 2 { // each deletes one set
		r.must(&command.DigestMark{Header: r.header()})
	}
}

// dated is one of each record that ends by time.
type dated struct {
	name   string
	tenant tenancy.ID
}

func (r *rig) dated(name string, ms int64) dated {
	d := dated{name, r.tenant(name)}
	swap := r.swapOf(d.tenant, r.prepared(r.planOf(d.tenant, "", 4, "default")))
	swap.KeepMs = ms
	r.must(swap)
	old, parent, derived := tenantKey(name+"old", d.tenant), tenantKey(name+"new", d.tenant), tenantKey(name+"derived", d.tenant)
	derived.Narrowing.Parent, derived.CreatedAtMs, derived.ExpiresAtMs = parent.ID, r.timeMs, r.timeMs+ms
	r.must(&command.CreateKey{Header: r.header(), Record: old})
	r.must(&command.CreateKey{Header: r.header(), Record: parent, Rotation: &command.Rotation{KeyID: old.ID, GraceMs: ms}})
	r.must(&command.CreateKey{Header: r.header(), Record: derived})
	r.hub(users(userRow(name, 1, tenancy.StatusActive)))
	r.hub(users(userRow(name, 2, tenancy.StatusDeleted)))
	return d
}

func (r *rig) wantLeft(d dated, retentionMs int64, data, keys bool) {
	r.t.Helper()
	user, _ := r.m.state.hub.users.Get(d.name)
	got := []bool{len(r.m.Registry().DatabaseSets(d.tenant)) > 0, !user.overdue(&r.m.state.clock, retentionMs)}
	for _, kind := range []string{"old", "derived"} {
		key, ok := r.m.Registry().Key(tenantKey(d.name+kind, d.tenant).ID)
		got = append(got, ok && key.Live(r.m.LogTimeMs()))
	}
	if want := []bool{data, data, keys, keys}; fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("%s: the set, the user's data, the rotated and the derived key are left: %v, want %v", d.name, got, want)
	}
}

func TestTime_AWithdrawnJumpLeavesEveryPeriodItsLength(t *testing.T) {
	for _, step := range []int64{minuteMs, dayMs, 3650 * dayMs} {
		const period = 10 * minuteMs
		r := newRig(t)
		r.pass(0, 0)
		before := r.dated("a", period)
		r.pass(0, step)
		during, brief := r.dated("b", period), r.dated("c", 100_000)
		r.pass(2*minuteMs, 0)
		r.wantLeft(before, period, true, step == minuteMs)
		r.pass(0, -step)
		if key, _ := r.m.Registry().Key(tenantKey("cold", brief.tenant).ID); key.Live(r.timeMs) {
			t.Errorf("a key whose grace period had ended works again: %+v", key)
		}
		r.pass(8*minuteMs-1, 0)
		r.wantLeft(before, period, true, true)
		r.wantLeft(during, period, true, true)
		r.pass(1, 0)
		r.wantLeft(before, period, false, false)
		r.wantLeft(during, period, true, false)
		r.pass(2*minuteMs, 0)
		r.wantLeft(during, period, false, false)
		if got := r.m.state.currentPeriod(during.tenant); got != ledger.PeriodOf(r.timeMs) {
			t.Errorf("a tenant from during the jump is in the month %s", got)
		}
		r.wantSameElsewhere(t, during.tenant, "[default:4]")
	}
}

func TestTime_AnOutageEndsKeysAtOnceAndDataAfterAnHour(t *testing.T) {
	r := newRig(t)
	r.pass(0, 0)
	before := r.dated("a", dayMs)
	r.term++
	r.pass(0, 60*dayMs)
	after := r.dated("b", dayMs)
	r.pass(hourMs-1, 0)
	r.wantLeft(before, dayMs, true, false)
	r.pass(1, 0)
	r.wantLeft(before, dayMs, false, false)
	r.wantLeft(after, dayMs, true, true)
}

func TestTime_ARepairRevivesNoKey(t *testing.T) {
	r := newRig(t)
	r.pass(0, 0)
	before := r.dated("a", dayMs)
	r.pass(0, 2*dayMs)
	r.pass(hourMs, 0)
	during := r.dated("b", dayMs)
	r.pass(0, -2*dayMs)
	r.must(&command.SetClock{Header: r.header(), NowMs: r.timeMs})
	r.wantLeft(before, 0, false, false)
	r.pass(dayMs-1, 0)
	r.wantLeft(during, dayMs, true, true)
	r.pass(1, 0)
	r.wantLeft(during, dayMs, false, false)
}

func TestTime_AnswersOfTheHubAreNeverDatedAhead(t *testing.T) {
	for name, majority := range map[string]int64{"the leader's clock": 0, "all clocks": dayMs} {
		r := newRig(t)
		r.pass(0, 0)
		r.pass(0, majority)
		const ahead = testTimeMs + dayMs
		r.hub(hivehub.Change{PulledAt: time.UnixMilli(ahead)})
		r.poll(hivehub.Poll{
			Users: []hivehub.UserRow{userRow("u", 0, tenancy.StatusActive)}, Checks: []hivehub.UserCheck{{UserID: "u", AtMs: ahead}}, ContactMs: ahead,
			Keys: []hivehub.ValidatedKey{{ID: "k", UserID: "u", ValidatedAtMs: ahead}},
		})
		r.pass(0, -majority)
		hub, keys := r.m.Hub(), datedAfter(r.m.state.hub.polls.keysByAge, testTimeMs)
		if hub.LastPull().UnixMilli() != testTimeMs || hub.CheckedAt("u").UnixMilli() != testTimeMs || len(keys) > 0 {
			t.Errorf("%s: pulled at %v, checked at %v, keys %v", name, hub.LastPull(), hub.CheckedAt("u"), keys)
		}
	}
}

func TestTime_AWithdrawnJumpEndsAValidationButKeepsItsRecord(t *testing.T) {
	for level, wantKept := range map[uint32]bool{command.LevelOutdatedValidations - 1: false, command.LevelOutdatedValidations: true} {
		r := newRigAt(t, vfs.NewMem(), level)
		r.pass(0, 0)
		r.pass(0, dayMs)
		r.poll(hivehub.Poll{
			Users: []hivehub.UserRow{userRow("u", 0, tenancy.StatusActive)},
			Keys:  []hivehub.ValidatedKey{{ID: "k", UserID: "u", ValidatedAtMs: r.timeMs}},
		})
		r.pass(0, -dayMs)
		key, kept := r.m.Hub().ValidatedKey("k")
		if kept != wantKept || kept && key.ValidatedAtMs != 1 {
			t.Errorf("level %d: got the record %+v, want it kept: %t, and outdated", level, key, wantKept)
		}
	}
}

func TestTime_ALeadersWrongClockRemovesNoValidatedKey(t *testing.T) {
	r := newRig(t)
	r.pass(0, 0)
	const ahead = testTimeMs + 365*dayMs
	r.poll(hivehub.Poll{
		Users: []hivehub.UserRow{userRow("u", 0, tenancy.StatusActive)}, ForgetKeysBeforeMs: ahead - 7*dayMs,
		Keys: []hivehub.ValidatedKey{{ID: "new", UserID: "u", ValidatedAtMs: ahead}, {ID: "old", UserID: "u", ValidatedAtMs: testTimeMs - 8*dayMs}},
	})
	for id, want := range map[string]bool{"new": true, "old": false} {
		if _, kept := r.m.Hub().ValidatedKey(id); kept != want {
			t.Errorf("the %s key is kept: %t, want %t", id, kept, want)
		}
	}
}

func TestTime_OnlyTheHubEndsAMonthDuringAJump(t *testing.T) {
	r := newRig(t)
	r.pass(0, 0)
	named := userRow("named", 1, tenancy.StatusActive)
	r.hub(users(named))
	r.poll(hivehub.Poll{Users: []hivehub.UserRow{userRow("polled", 0, tenancy.StatusActive)}})
	r.pass(0, 90*dayMs)
	named.Period = ledger.PeriodOf(r.timeMs).String()
	r.hub(users(named))
	r.poll(hivehub.Poll{NewMonth: []string{"polled"}})
	for user, atMs := range map[string]int64{"named": r.timeMs, "polled": testTimeMs} {
		account, _ := r.account(user)
		if got := r.m.state.currentPeriod(account.ID); got != ledger.PeriodOf(atMs) {
			t.Errorf("%s is in %s, want %s", user, got, ledger.PeriodOf(atMs))
		}
	}
}

func TestTime_BeginsAMonthThatLogTimeHadRefused(t *testing.T) {
	r, row := newRig(t), userRow("u", 1, tenancy.StatusActive)
	r.hub(users(row))
	account, _ := r.account("u")
	r.timeMs += 120 * dayMs
	row.Period = ledger.PeriodOf(r.timeMs).String()
	r.hub(users(row))
	for _, atMs := range []int64{testTimeMs, r.timeMs} {
		if got := r.m.state.currentPeriod(account.ID); got != ledger.PeriodOf(atMs) {
			t.Errorf("the month is %s, want %s", got, ledger.PeriodOf(atMs))
		}
		r.pass(0, 0)
	}
}
