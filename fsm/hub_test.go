package fsm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

func userRow(id string, version uint64, status tenancy.AccountStatus) hivehub.UserRow {
	return hivehub.UserRow{
		UserID: id, Status: status, Plan: "pro", Explicit: tenancy.Limits{MaxNodes: tenancy.LimitOf(version)},
		Limits: tenancy.Limits{MaxNodes: tenancy.LimitOf(version)}.Over(noLimits()), LimitVersion: version, Period: "2027-01",
		ResetsAtMs: testTimeMs + 1000,
	}
}

func keyRow(number int, user string) hivehub.KeyRow {
	return hivehub.KeyRow{
		KeyID: fmt.Sprintf("%016d", number), UserID: user, Name: "k", Kind: tenancy.KeyLive, SecretSHA256: tenancy.SecretHash{7},
		Permissions: tenancy.EveryPermission(), CreatedAtMs: testTimeMs,
	}
}

// hub applies a HiveHub change, and fails the test if the command is rejected.
func (r *rig) hub(c hivehub.Change) *HubOutcome {
	r.t.Helper()
	return r.must(&command.HubChange{Header: r.header(), Change: c}).Value.(*HubOutcome)
}

func (r *rig) account(user string) (*tenancy.Account, bool) {
	for _, a := range r.m.Registry().Tenants() {
		if a.UserID == user {
			return &a, true
		}
	}
	return nil, false
}

func users(rows ...hivehub.UserRow) hivehub.Change { return hivehub.Change{Users: rows} }

func TestHub_AUserBecomesATenant(t *testing.T) {
	r := newRig(t)
	r.tenant("u-1") // already has the name that the user would get
	out := r.hub(hivehub.Change{
		Users: []hivehub.UserRow{userRow("u-1", 4, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "u-1")},
		UsersMove: &hivehub.CursorMove{To: "c1"}, PulledAt: time.UnixMilli(testTimeMs),
	})
	account, ok := r.account("u-1")
	if !ok || account.Name != "u-1-2" || account.Plan != "pro" || account.LimitVersion != 4 || account.Limits.MaxNodes != tenancy.LimitOf(4) {
		t.Fatalf("created %+v, want tenant u-1-2 with plan pro and limit version 4", account)
	}
	record, ok := r.m.Registry().Key("0000000000000001")
	if !ok || record.Tenant != account.ID || record.Role != tenancy.RoleTenant || len(out.Keys) != 1 || len(out.Tenants) != 1 {
		t.Fatalf("created key %+v, outcome %+v; want one key of the new tenant", record, out)
	}
	if _, ok := r.m.Registry().Database(account.ID, "default"); !ok {
		t.Fatal("the new tenant has no default database")
	}
	if r.m.Hub().Cursors().Users != "c1" || r.m.Hub().LastPull().UnixMilli() != testTimeMs {
		t.Fatalf("cursors %+v, last pull %s; want cursor c1 and %d", r.m.Hub().Cursors(), r.m.Hub().LastPull(), testTimeMs)
	}
	r.refuse(&command.CreateTenant{Header: r.header(), Name: "x", UserID: "u-1", Plan: "free", Limits: noLimits()}, ErrUserTaken)
}

// TestHub_ALongForeignNameThatIsTaken: shortening a name to add a number must not cut a character in two.
func TestHub_ALongForeignNameThatIsTaken(t *testing.T) {
	r := newRig(t)
	id := "a" + strings.Repeat("é", (tenancy.MaxUserID-1)/len("é"))
	r.tenant(id)
	r.hub(users(userRow(id, 1, tenancy.StatusActive)))
	if account, ok := r.account(id); !ok || !strings.HasSuffix(account.Name, "é-2") {
		t.Fatalf("created %+v, want a name that ends with é-2", account)
	}
}

func TestHub_ATenantMadeForTheUserIsHis(t *testing.T) {
	r := newRig(t)
	made := r.must(&command.CreateTenant{Header: r.header(), Name: "acme", UserID: "u-1", Plan: "free", Limits: noLimits()}).Value.(*tenancy.Account)
	r.hub(users(userRow("u-1", 4, tenancy.StatusActive)))
	if account, _ := r.account("u-1"); account.ID != made.ID || account.Name != "acme" || account.Plan != "pro" {
		t.Fatalf("the tenant is now %+v, want the existing acme with plan pro", account)
	}
}

func TestHub_RowsMoveForwardOnly(t *testing.T) {
	r := newRig(t)
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 5, tenancy.StatusSuspended)}, UsersMove: &hivehub.CursorMove{To: "c5"}})
	out := r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 4, tenancy.StatusActive)}, UsersMove: &hivehub.CursorMove{From: "c3", To: "c4"}})
	account, _ := r.account("u")
	if account.Status != tenancy.StatusSuspended || account.Limits.MaxNodes != tenancy.LimitOf(5) || len(out.Tenants) != 0 {
		t.Fatalf("an older row was applied: %+v", account)
	}
	if at := r.m.Hub().Cursors().Users; at != "c5" {
		t.Fatalf("an older page moved the cursor to %q, want c5", at)
	}
	r.hub(hivehub.Change{PulledAt: time.UnixMilli(2000)})
	r.hub(hivehub.Change{PulledAt: time.UnixMilli(1000)})
	if at := r.m.Hub().LastPull().UnixMilli(); at != 2000 {
		t.Fatalf("the last pull is at %d, want 2000", at)
	}
}

func TestHub_SuspensionRefusesAtOnce(t *testing.T) {
	r := newRig(t)
	r.hub(users(userRow("u", 1, tenancy.StatusActive)))
	account, _ := r.account("u")
	write := r.write(account.ID, 0, create(1, 0))
	r.hub(users(userRow("u", 2, tenancy.StatusSuspended)))
	r.refuse(write, ErrTenantSuspended)
	r.hub(users(userRow("u", 3, tenancy.StatusActive)))
	r.must(r.write(account.ID, 0, create(1, 0)))
}

func TestHub_KeysFollow(t *testing.T) {
	r := newRig(t)
	local := r.tenant("local")
	r.must(&command.CreateKey{Header: r.header(), Record: tenantKey("9", local)})
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 1, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "u")}})
	revoked := keyRow(1, "u")
	revoked.RevokedAtMs = testTimeMs + 5
	r.hub(hivehub.Change{Keys: []hivehub.KeyRow{revoked}})
	if out := r.hub(hivehub.Change{Keys: []hivehub.KeyRow{keyRow(1, "u")}}); len(out.Keys) != 0 {
		t.Error("a revoked key is valid again")
	}
	record, _ := r.m.Registry().Key("0000000000000001")
	if record.RevokedAtMs != testTimeMs+5 || record.AuthVersion != 2 {
		t.Errorf("the key is now %+v, want it revoked at %d", record, testTimeMs+5)
	}
	for name, row := range map[string]hivehub.KeyRow{
		"of nobody": keyRow(2, "nobody"), "of a local tenant's key": {KeyID: "0000000000000009", UserID: "u", Kind: tenancy.KeyLive, SecretSHA256: tenancy.SecretHash{2}},
		"of the operator's": {KeyID: "00000000000000op", UserID: "u", Kind: tenancy.KeyLive, SecretSHA256: tenancy.SecretHash{1}},
	} {
		if out := r.hub(hivehub.Change{Keys: []hivehub.KeyRow{row}}); out.Refused != 1 {
			t.Errorf("a row %s was applied: %+v", name, out)
		}
	}
}

// TestHub_ADeletedUserGoesLater: a deleted user is refused at once. The tenant returns unchanged if the hub reports the
// user as active again. It is dropped after the retention, and a new one is only created in the next period.
func TestHub_ADeletedUserGoesLater(t *testing.T) {
	const retention = 60_000
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 1, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "u")}})
	account, _ := r.account("u")
	id := account.ID
	r.must(r.write(id, 0, create(1, 0)))

	r.hub(users(userRow("u", 2, tenancy.StatusDeleted)))
	if _, ok := r.m.Registry().Account(id); ok {
		t.Fatal("the tenant of a deleted user can still be used")
	}
	r.must(&command.HubChange{Header: r.header(), Drops: []tenancy.ID{id}, RetentionMs: retention}) // too early
	r.hub(users(userRow("u", 3, tenancy.StatusActive)))
	if meta, err := r.m.Meta(id, 0); err != nil || meta.Nodes != 1 {
		t.Fatalf("the tenant returned with %+v, %v; want one node", meta, err)
	}
	if _, ok := r.m.Registry().Key("0000000000000001"); !ok {
		t.Fatal("the tenant returned without its key")
	}
	r.hub(users(userRow("u", 4, tenancy.StatusDeleted)))
	if due := r.m.Hub().Overdue(retention * time.Millisecond); len(due) != 0 {
		t.Fatalf("tenants to drop before the retention has passed: %v, want none", due)
	}
	for range 7 {
		r.timeMs += maxLogTimeAdvanceMs
		r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	}
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	r.refuse(&command.CreateTenant{Header: r.header(), Name: account.Name, Plan: "free", Limits: noLimits()}, ErrTenantExists)
	due := r.m.Hub().Overdue(retention * time.Millisecond)
	if len(due) != 1 || due[0] != id {
		t.Fatalf("tenants to drop: %v, want %s", due, id)
	}
	r.must(&command.HubChange{Header: r.header(), Drops: due, RetentionMs: retention})
	if len(r.m.Hub().Overdue(0)) != 0 || bytes.Contains(dump(t, r.m), []byte(fmt.Sprintf("%s/0", id))) {
		t.Fatal("the drop left data behind")
	}
	r.hub(users(userRow("u", 5, tenancy.StatusActive)))
	if _, ok := r.account("u"); ok {
		t.Fatal("a new tenant was created in the period of the dropped one")
	}
	next := userRow("u", 5, tenancy.StatusActive)
	next.Period = "2027-02"
	r.hub(users(next))
	if again, ok := r.account("u"); !ok || again.ID == id {
		t.Fatalf("the user has %+v, want a new tenant", again)
	}
}

func TestHub_PeriodsOver(t *testing.T) {
	r := newRig(t)
	suspended := userRow("b", 1, tenancy.StatusSuspended)
	r.hub(users(userRow("a", 1, tenancy.StatusActive), suspended, userRow("c", 1, tenancy.StatusActive)))
	if over := r.m.Hub().PeriodsOver(time.UnixMilli(testTimeMs+999), "", 9); len(over) != 0 {
		t.Errorf("a millisecond before the end of the period: %v, want none", over)
	}
	if over := r.m.Hub().PeriodsOver(time.UnixMilli(testTimeMs+1000), "", 9); fmt.Sprint(over) != "[a c]" {
		t.Errorf("users whose period is over: %v, want [a c]", over)
	}
	if over := r.m.Hub().PeriodsOver(time.UnixMilli(testTimeMs+1000), "a", 9); fmt.Sprint(over) != "[c]" {
		t.Errorf("users after a whose period is over: %v, want [c]", over)
	}
	if over := r.m.Hub().PeriodsOver(time.UnixMilli(testTimeMs+1000), "", 1); len(over) != 1 {
		t.Errorf("at most one user whose period is over: %v", over)
	}
}

// TestHub_AnyOrderTwice: pages may be lost, repeated or out of order, but each user's newest row must win. A restarted
// machine must hold the same bytes.
func TestHub_AnyOrderTwice(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		fs := vfs.NewMem()
		r := &rig{t: rt, m: openMachine(rt, fs), term: 1, timeMs: testTimeMs}
		defer func() { _ = r.m.Close() }()
		r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
		r.must(&command.ClusterInit{Header: r.header(), ClusterID: testCluster, OperatorKey: operatorKey(), FeatureLevel: command.FeatureLevel})
		newest := map[string]uint64{}
		for range rapid.IntRange(1, 30).Draw(rt, "changes") {
			id := rapid.SampledFrom([]string{"a", "b", "c"}).Draw(rt, "user")
			version := rapid.Uint64Range(1, 9).Draw(rt, "version")
			status := [...]tenancy.AccountStatus{tenancy.StatusActive, tenancy.StatusSuspended, tenancy.StatusDeleted}[version%3]
			r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow(id, version, status)}, Keys: []hivehub.KeyRow{keyRow(int(id[0]), id)}})
			newest[id] = max(newest[id], version)
		}
		before := dump(rt, r.m)
		for id, version := range newest {
			if row, ok := r.m.Hub().User(id); !ok || row.LimitVersion != version {
				rt.Fatalf("user %s has row %+v, want version %d", id, row, version)
			}
		}
		if err := r.m.Close(); err != nil {
			rt.Fatal(err)
		}
		r.m = openMachine(rt, fs)
		if after := dump(rt, r.m); !bytes.Equal(before, after) {
			rt.Fatalf("the state changed with a restart:\n%s", firstDifference(before, after))
		}
		for id, version := range newest {
			if row, ok := r.m.Hub().User(id); !ok || row.LimitVersion != version {
				rt.Fatalf("after a restart user %s has row %+v, want version %d", id, row, version)
			}
		}
	})
}

// TestHub_UsageIsToldUntilItIsAcknowledged: settled usage stays in the outbox until the hub acknowledges it, also that
// of a dropped tenant. The hub starts new periods.
func TestHub_UsageIsToldUntilItIsAcknowledged(t *testing.T) {
	r := newRig(t)
	local := r.limited("local", "", 1000)
	row := userRow("u", 1, tenancy.StatusActive)
	row.Period, row.Limits.RequestsPerMonth = testPeriod.String(), tenancy.LimitOf(1000)
	r.hub(users(row))
	account, _ := r.account("u")
	r.spent(account.ID, 10, 7)
	r.spent(local, 10, 9)

	told := r.m.Hub().Outbox(hivehub.OutboxPlace{}, 9)
	if len(told) != 1 || told[0].UserID != "u" || told[0].Totals.Requests != 7 || told[0].ClusterID != testCluster || told[0].Period != row.Period {
		t.Fatalf("outbox %+v, want 7 requests of u in %s", told, row.Period)
	}
	if again := r.m.Hub().Outbox(hivehub.OutboxPlace{UserID: "u", Period: row.Period}, 9); len(again) != 0 {
		t.Fatalf("outbox after the last report: %+v, want none", again)
	}
	row.Period = testPeriod.Next().String()
	r.hub(users(row))
	if running := r.m.Ledger().Book(account.ID).CurrentPeriod(nil, account); running != testPeriod.Next() {
		t.Fatalf("the current period is %s, want %s, which the hub has started", running, testPeriod.Next())
	}
	row.LimitVersion, row.Status = 2, tenancy.StatusDeleted
	r.hub(users(row))
	r.settle(account.ID, 7, true)
	told = r.m.Hub().Outbox(hivehub.OutboxPlace{}, 9)
	r.must(&command.HubChange{Header: r.header(), Drops: []tenancy.ID{account.ID}})
	if left := r.m.Hub().Waiting(); left != 1 {
		t.Fatalf("%d reports wait after the drop, want 1", left)
	}
	for range 2 {
		r.hub(hivehub.Change{Acks: []hivehub.UsageAck{
			{UserID: "u", Period: testPeriod.String(), Seq: told[0].Seq, Accepted: told[0].Seq}, {UserID: "u", Period: "never", Seq: 1}, {UserID: "who", Period: "2027-01", Seq: 1},
		}})
	}
	if left := r.m.Hub().Outbox(hivehub.OutboxPlace{}, 9); len(left) != 0 {
		t.Fatalf("outbox after the acknowledgement: %+v, want none", left)
	}
}

// TestHub_TheOutboxIsInOrder: the reconciler reads the outbox by position, so reports out of order would be lost. One
// change can start the periods and acknowledge the usage of many tenants.
func TestHub_TheOutboxIsInOrder(t *testing.T) {
	r := newRig(t)
	var rows []hivehub.UserRow
	for _, id := range []string{"c", "a", "b"} {
		row := userRow(id, 1, tenancy.StatusActive)
		row.Period = testPeriod.String()
		row.Limits.RequestsPerMonth = tenancy.LimitOf(1000)
		rows = append(rows, row)
	}
	r.hub(users(rows...))
	for _, row := range rows {
		account, _ := r.account(row.UserID)
		r.spent(account.ID, 10, 7)
	}
	var order string
	var acks []hivehub.UsageAck
	for _, report := range r.m.Hub().Outbox(hivehub.OutboxPlace{}, 9) {
		order += report.UserID
		acks = append(acks, hivehub.UsageAck{UserID: report.UserID, Period: report.Period, Seq: report.Seq, Accepted: report.Seq})
	}
	if order != "abc" {
		t.Errorf("reports in the order %q, want abc", order)
	}
	for i := range rows {
		rows[i].Period = testPeriod.Next().String()
	}
	r.hub(hivehub.Change{Users: append(rows, rows...), Acks: append(acks, acks...)})
	for _, row := range rows {
		account, _ := r.account(row.UserID)
		if running := r.m.Ledger().Book(account.ID).CurrentPeriod(nil, account); running != testPeriod.Next() {
			t.Errorf("the current period of %s is %s, want %s", row.UserID, running, testPeriod.Next())
		}
	}
	if left := r.m.Hub().Waiting(); left != 0 {
		t.Errorf("%d reports wait, want none", left)
	}
}
