package fsm

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// newArrival returns a home with the tenant "resident", and the first command of a move of "shop" from cell 2.
func newArrival(t *testing.T) (r *rig, resident tenancy.ID, begin command.BeginArrival) {
	r = newRig(t)
	created := r.must(&command.CreateTenant{Header: r.header(), Name: "resident", UserID: "ann", Plan: tenancy.PlanUnlimited, Limits: noLimits()})
	r.must(r.becomeCell(tenancy.HomeCell))
	account := *created.Value.(*tenancy.Account)
	resident, account.ID, account.Name, account.UserID = account.ID, tenancy.IDFromNumber(40), "shop", ""
	return r, resident, command.BeginArrival{
		Header: r.header(), From: tenancy.Location{Tenant: account.ID, Cell: 2, Epoch: 1}, Epoch: 2, Account: account,
		Databases: []command.ArrivingDatabase{{Name: tenancy.DefaultDatabase}},
	}
}

// sealOf returns the seal of an arrival whose database is empty.
func (r *rig) sealOf(begin command.BeginArrival) *command.SealArrival {
	return &command.SealArrival{
		Header: r.header(), Epoch: begin.Epoch, Account: begin.Account, Databases: make([]command.SealedDatabase, 1),
		Usage: ledger.Carry{Period: ledger.PeriodOf(r.timeMs)},
	}
}

func (r *rig) moveSteps(id tenancy.ID, epoch uint64, kinds ...tenancy.StepKind) {
	r.t.Helper()
	for _, kind := range kinds {
		r.must(&command.MoveTenant{Header: r.header(), Tenant: id, Step: tenancy.Step{Kind: kind, Epoch: epoch, Cell: 2}})
	}
}

// refusedWith reports whether err is want, or an *InvalidError if want is nil.
func refusedWith(err, want error) bool {
	if want != nil {
		return errors.Is(err, want)
	}
	_, invalid := errors.AsType[*command.InvalidError](err)
	return invalid
}

func TestArrival_ARefusedOneLeavesNoTenant(t *testing.T) {
	r, resident, valid := newArrival(t)
	for name, c := range map[string]struct {
		change func(*command.BeginArrival)
		want   error
	}{
		"another tenant's id":   {func(c *command.BeginArrival) { c.From.Tenant, c.Account.ID = resident, resident }, tenancy.ErrStep},
		"another tenant's name": {func(c *command.BeginArrival) { c.Account.Name = "resident" }, ErrTenantExists},
		"another tenant's user": {func(c *command.BeginArrival) { c.Account.UserID = "ann" }, ErrUserTaken},
		"a deleted account":     {func(c *command.BeginArrival) { c.Account.Status = tenancy.StatusDeleted }, ErrTenantUnknown},
		"a foreign account":     {func(c *command.BeginArrival) { c.Account.ID = resident }, nil},
		"no database":           {func(c *command.BeginArrival) { c.Databases = nil }, nil},
		"a name three times":    {func(c *command.BeginArrival) { c.Databases = slices.Repeat(c.Databases, 3) }, nil},
		"no default database":   {func(c *command.BeginArrival) { c.Databases = []command.ArrivingDatabase{{Name: "other"}} }, nil},
	} {
		begin := valid
		c.change(&begin)
		if err := r.apply(&begin)[0].Err; !refusedWith(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		if _, known := r.m.Registry().Residence(valid.Account.ID); known || r.m.Registry().CheckServed(resident) != nil {
			t.Fatalf("%s has changed the tenants", name)
		}
	}
	r.must(&valid)
}

func TestArrival_OnlyTheNewestAttemptGoesOn(t *testing.T) {
	r, _, first := newArrival(t)
	id, second := first.Account.ID, first
	second.Epoch++
	begin := func(c command.BeginArrival) tenancy.DatabaseID {
		r.must(&c)
		numbers, err := r.m.Registry().ArrivingDatabases(id, c.Epoch)
		if err != nil {
			t.Fatal(err)
		}
		return numbers[0]
	}
	if began, retried, replaced := begin(first), begin(first), begin(second); retried != began || replaced == began {
		t.Errorf("the database has the number %d, after a retry %d, and in the next attempt %d", began, retried, replaced)
	}
	r.refuse(&first, tenancy.ErrStep)
	r.refuse(&command.AddArrivingRecords{Header: r.header(), Tenant: id, Epoch: first.Epoch}, tenancy.ErrStep)
	r.refuse(r.sealOf(first), tenancy.ErrStep)
	if _, err := r.m.Registry().ArrivingDatabases(id, first.Epoch); !errors.Is(err, tenancy.ErrStep) {
		t.Errorf("the databases of the first attempt: %v", err)
	}
	r.must(r.sealOf(second))
}

func TestArrival_BringsOnlyItsOwnKeys(t *testing.T) {
	r, resident, begin := newArrival(t)
	id, theirs := begin.Account.ID, tenantKey("theirs", resident)
	own := tenantKey("own", id)
	r.must(&command.CreateKey{Header: r.header(), Record: theirs})
	r.must(&begin)
	add := func(keys ...tenancy.KeyRecord) *command.AddArrivingRecords {
		return &command.AddArrivingRecords{Header: r.header(), Tenant: id, Epoch: begin.Epoch, Keys: keys}
	}
	r.refuse(add(own, tenantKey("theirs", id)), ErrKeyExists)
	r.refuse(add(own, tenantKey("new", resident)), ErrKeyExists)
	for _, outcome := range []command.StoredOutcome{
		{Name: []byte("key"), Record: []byte("damaged")},
		{Name: []byte("key\x00\x01"), Record: encodeIdempotency(&IdempotencyRecord{})},
	} {
		damaged := add(own)
		damaged.Outcomes = append(damaged.Outcomes, outcome)
		r.wantRefused("a damaged outcome", damaged)
	}
	if _, added := r.m.Registry().Key(own.ID); added || len(r.m.Registry().KeysOf(resident)) != 1 {
		t.Error("a refused command has changed the keys")
	}
	r.must(add(own))
	r.must(add(own)) // a retry
}

func TestArrival_IsSealedOnlyAsItWasVerified(t *testing.T) {
	r, _, begin := newArrival(t)
	id := begin.Account.ID
	r.must(&begin)
	for name, c := range map[string]struct {
		change func(*command.SealArrival)
		want   error
	}{
		"another version":       {func(c *command.SealArrival) { c.Databases[0].Verified.Sequence++ }, ErrConflict},
		"another database":      {func(c *command.SealArrival) { c.Databases = slices.Repeat(c.Databases, 2) }, ErrConflict},
		"another tenant's name": {func(c *command.SealArrival) { c.Account.Name = "resident" }, ErrTenantExists},
		"another user":          {func(c *command.SealArrival) { c.Account.UserID = "bob" }, nil},
	} {
		seal := r.sealOf(begin)
		c.change(seal)
		if err := r.apply(seal)[0].Err; !refusedWith(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
	if r.must(r.sealOf(begin)); r.m.Registry().CheckServed(id) == nil {
		t.Error("the tenant is served before it is activated")
	}
	r.moveSteps(id, begin.Epoch, tenancy.StepActivate)
	if err := r.m.Registry().CheckServed(id); err != nil {
		t.Error(err)
	}
	if former := r.m.Registry().FormerCells(id); !slices.Equal(former, []tenancy.CellID{2}) {
		t.Errorf("a tenant without its history may have been in the cells %v, want all others", former)
	}
}

// Each stay leaves an expiry entry for the same record. If both counted, the totals would wrap around, and the tenant could
// never use an idempotency key again.
func TestArrival_TheKeysOfATenantThatReturnsExpireOnce(t *testing.T) {
	r, _, begin := newArrival(t)
	id := begin.Account.ID
	stay := func(rows string) {
		r.pass(60_000, 0)
		begin.Header = r.header()
		r.must(&begin)
		outcome := command.StoredOutcome{Name: []byte("key"), Record: encodeIdempotency(&IdempotencyRecord{Rows: []byte(rows)})}
		r.must(&command.AddArrivingRecords{Header: r.header(), Tenant: id, Epoch: begin.Epoch, Outcomes: []command.StoredOutcome{outcome}})
		r.must(r.sealOf(begin))
		r.moveSteps(id, begin.Epoch, tenancy.StepActivate)
	}
	want := func(when string, totals idempotencyTotals) {
		t.Helper()
		tenant, _ := r.m.Registry().tenant(id)
		if _, found := r.m.IdempotencyRecord(id, "key"); found != (totals.Count == 1) || *tenant.idempotency != totals {
			t.Errorf("%s: the key is found: %v; the totals are %+v, want %+v", when, found, *tenant.idempotency, totals)
		}
	}
	stay("rows")
	r.moveSteps(id, 3, tenancy.StepLeave, tenancy.StepAttempt, tenancy.StepFence, tenancy.StepDepart, tenancy.StepPurge)
	begin.From.Epoch, begin.Epoch = 3, 4
	stay("") // the other cell had no room for the rows
	want("after the return", idempotencyTotals{Count: 1})
	r.pass(2*LifeMs, 0)
	want("after both lifetimes", idempotencyTotals{})
}

func TestArrival_DeletesAMonthThatLacksTheUsageInOtherCells(t *testing.T) {
	for name, c := range map[string]struct {
		user                   string
		closed, acked          bool
		monthsAway             int
		keptBelow, keptAtLevel bool
	}{
		"without a hub":           {"", true, false, 2, true, false},
		"without a hub, open":     {"", false, false, 2, true, false},
		"acknowledged":            {"ann", true, true, 2, false, false},
		"acknowledged, open":      {"ann", false, true, 2, true, false},
		"not acknowledged":        {"ann", true, false, 2, true, true},
		"a node can still report": {"ann", false, true, 1, true, true},
	} {
		for level, want := range map[uint32]bool{command.LevelPartialMonths - 1: c.keptBelow, command.LevelPartialMonths: c.keptAtLevel} {
			r := newRigAt(t, vfs.NewMem(), level)
			id, current := r.limited("shop", c.user, 100), testPeriod
			account, _ := r.m.Registry().Account(id)
			r.must(r.becomeCell(tenancy.HomeCell))
			r.spent(id, 10, 1)
			r.moveSteps(id, 2, tenancy.StepLeave, tenancy.StepAttempt, tenancy.StepFence, tenancy.StepDepart, tenancy.StepPurge)
			if r.settle(id, 1, c.closed); c.acked {
				r.tick(ledger.Tick{Acks: []ledger.Ack{{Tenant: id, Period: testPeriod, Seq: r.m.Ledger().Book(id).Months[0].Seq}}})
			}
			for range c.monthsAway {
				current = current.Next()
			}
			r.must(&command.BeginArrival{
				Header: r.header(), From: tenancy.Location{Tenant: id, Cell: 2, Epoch: 2}, Epoch: 3, Account: *account,
				Databases: []command.ArrivingDatabase{{Name: tenancy.DefaultDatabase}},
			})
			r.must(&command.AddArrivingHistory{
				Header: r.header(), Tenant: id, Epoch: 3, Origins: []uint32{0}, Usage: ledger.Book{Tenant: id, Months: []ledger.Month{{Period: current}}},
			})
			if _, kept := r.m.Ledger().Book(id).Month(testPeriod); kept != want {
				t.Errorf("%s, at level %d: the month is kept: %v", name, level, kept)
			}
		}
	}
}

func TestArrival_OnlyOneOfTwoDatabasesWithANameIsLive(t *testing.T) {
	twice := &tenant{databases: []*database{{Database: Database{Name: "default"}}, {Database: Database{Name: "default"}}}}
	if _, err := sealedStates(twice, &command.SealArrival{}); err == nil {
		t.Error("a seal makes both live")
	}
	if _, err := sealedStates(twice, &command.SealArrival{More: &command.SealExtension{Databases: []command.SealedState{{}, {ExpiresAtMs: 1}}}}); err != nil {
		t.Error(err)
	}
}
