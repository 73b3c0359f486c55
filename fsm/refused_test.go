package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// TestApply_ARefusedCommandLeavesNothing: whatever an administrative command is refused for, not a byte of the store
// differs afterwards.
func TestApply_ARefusedCommandLeavesNothing(t *testing.T) {
	r := newRig(t)
	id, other := r.tenant("acme"), r.tenant("other")
	account, _ := r.m.Registry().Account(id)
	suspended := *account
	suspended.ID, suspended.Name, suspended.Status = other, "other", tenancy.StatusSuspended
	r.must(&command.UpdateTenant{Header: r.header(), Account: suspended})
	changed := func(change func(*tenancy.Account)) *command.UpdateTenant {
		next := *account
		change(&next)
		return &command.UpdateTenant{Header: r.header(), Account: next}
	}
	r.must(changed(func(a *tenancy.Account) { a.Limits.MaxDatabases = tenancy.LimitOf(1) }))
	nobody := tenancy.IDFromNumber(99)

	before := dump(t, r.m)
	for name, c := range map[string]struct {
		command command.Command
		with    error // nil for an *InvalidError
	}{
		"a tenant that is not there":         {changed(func(a *tenancy.Account) { a.ID = nobody }), ErrTenantUnknown},
		"another tenant's name":              {changed(func(a *tenancy.Account) { a.Name = "other" }), ErrTenantExists},
		"a name that is none":                {&command.CreateTenant{Header: r.header(), Name: "\n", Plan: "free", Limits: noLimits()}, nil},
		"a database of nobody":               {&command.CreateDatabase{Header: r.header(), Tenant: nobody, Name: "more"}, ErrTenantUnknown},
		"a database of a suspended tenant":   {&command.CreateDatabase{Header: r.header(), Tenant: other, Name: "more"}, ErrTenantSuspended},
		"a database's name that is none":     {&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "No"}, nil},
		"a database dropped of nobody":       {&command.DropDatabase{Header: r.header(), Tenant: nobody, Database: 1}, ErrTenantUnknown},
		"a rotation by another tenant":       {&command.CreateKey{Header: r.header(), Record: tenantKey("2", id), Rotation: &command.Rotation{KeyID: operatorKey().ID}}, ErrKeyUnknown},
		"a member without an id":             {&command.RemoveMember{Header: r.header()}, nil},
		"an audit head of nobody":            {&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{Seq: 1}}}, nil},
		"a tenant deleted that is not there": {&command.DeleteTenant{Header: r.header(), Tenant: nobody}, ErrTenantUnknown},
	} {
		var invalid *command.InvalidError
		got := r.apply(c.command)[0].Err
		if c.with != nil && !errors.Is(got, c.with) || c.with == nil && !errors.As(got, &invalid) {
			t.Errorf("%s: %v", name, got)
		}
		if after := dump(t, r.m); !bytes.Equal(before, after) {
			t.Fatalf("%s left something:\n%s", name, firstDifference(before, after))
		}
	}
	var quota *tenancy.QuotaError
	if got := r.apply(&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "more"})[0].Err; !errors.As(got, &quota) || quota.Quota != tenancy.QuotaDatabases {
		t.Errorf("a database too many: %v", got)
	}
	if after := dump(t, r.m); !bytes.Equal(before, after) {
		t.Fatalf("a database too many left something:\n%s", firstDifference(before, after))
	}
}

// TestHub_RowsThatCannotBeUsedChangeNothing: a leader of another release may propose users or keys that this release
// considers invalid. They must leave the store unchanged.
func TestHub_RowsThatCannotBeUsedChangeNothing(t *testing.T) {
	r := newRig(t)
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 1, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "u")}})
	before := unchained(t, r.m)
	for name, spoil := range map[string]func(*hivehub.UserRow){
		"no id":                  func(u *hivehub.UserRow) { u.UserID = "" },
		"an unknown status":      func(u *hivehub.UserRow) { u.Status = "frozen" },
		"a new one without plan": func(u *hivehub.UserRow) { u.UserID, u.Plan = "new", "" },
		"no plan":                func(u *hivehub.UserRow) { u.Plan = "" },
		"a limit left out":       func(u *hivehub.UserRow) { u.Limits.MaxNodes = tenancy.Limit{} },
	} {
		row := userRow("u", 2, tenancy.StatusActive)
		spoil(&row)
		if out := r.hub(users(row)); out.Refused != 1 || len(out.Tenants) != 0 {
			t.Errorf("a user with %s: %+v", name, out)
		}
	}
	unnamed := keyRow(2, "u")
	unnamed.KeyID = "short"
	if out := r.hub(hivehub.Change{Keys: []hivehub.KeyRow{unnamed}}); out.Refused != 1 {
		t.Errorf("a key without a proper id: %+v", out)
	}
	r.must(&command.HubChange{Header: r.header(), Drops: []tenancy.ID{tenancy.IDFromNumber(99)}}) // gone already: nothing to do
	if after := unchained(t, r.m); !bytes.Equal(before, after) {
		t.Fatalf("it left something:\n%s", firstDifference(before, after))
	}
}

// unchained is dump without the audit hash chain, which also records changes that had no effect.
func unchained(t *testing.T, m *StateMachine) []byte {
	t.Helper()
	return slices.Concat(slices.DeleteFunc(bytes.SplitAfter(dump(t, m), []byte("\n")), func(line []byte) bool {
		return bytes.HasPrefix(line, fmt.Appendf(nil, "system %c %x ", store.Cluster, auditSuffix))
	})...)
}

// TestAudit_HeadsAreBounded: at the limit, the least recently recorded audit head is dropped.
func TestAudit_HeadsAreBounded(t *testing.T) {
	r := newRig(t)
	for i := range command.MaxAuditHeads + 1 {
		r.timeMs++
		r.must(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{NodeID: fmt.Sprintf("n%03d", i), Seq: 1}}})
		r.must(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{NodeID: "n000", Seq: uint64(i + 1)}}})
	}
	heads := r.m.AuditHeads()
	if len(heads) != command.MaxAuditHeads || heads[0].NodeID != "n000" || heads[0].Seq != command.MaxAuditHeads+1 || heads[1].NodeID != "n002" {
		t.Errorf("%d heads, from %+v", len(heads), heads[:2])
	}
}

// TestOpen_ADamagedSystemRecordStopsTheStart: a machine never starts with part of its state missing. The test truncates
// each record that is read at startup in turn.
func TestOpen_ADamagedSystemRecordStopsTheStart(t *testing.T) {
	prepare := func(fs vfs.FS) *rig {
		r := newRigOn(t, fs)
		id := r.limited("acme", "", 1000)
		r.spent(id, 10, 1)
		r.must(r.keptWrite(id, "key", 1))
		r.must(&command.MarkMember{Header: r.header(), NodeID: "n1", Draining: true})
		r.must(&command.AuditHeads{Header: r.header(), Heads: []command.AuditHead{{NodeID: "n1", Seq: 1}}})
		r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 1, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "u")}, UsersMove: &hivehub.CursorMove{To: "c"}})
		return r
	}
	type record struct {
		kind          store.SystemKind
		suffix, value []byte
	}
	var records []record
	sample := prepare(vfs.NewMem())
	for _, kind := range []store.SystemKind{store.Cluster, store.Tenants, store.Keys, store.Databases, store.IdempotencyRecords, store.Members, store.Ledger, store.Hub} {
		if err := sample.m.store.System().Scan(kind, nil, func(suffix, value []byte) error {
			if kind != store.IdempotencyRecords || len(suffix) == 8 { // an idempotency record is read on demand, not at startup
				records = append(records, record{kind, bytes.Clone(suffix), bytes.Clone(value)})
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	for _, one := range records {
		for what, value := range map[string][]byte{"cut": one.value[:len(one.value)-1], "empty": {}} {
			if one.kind == store.Members && what == "cut" {
				continue // a draining member's record cut short is that of a removed one
			}
			fs := vfs.NewMem()
			r := prepare(fs)
			batch := r.m.store.NewBatch()
			batch.System().Set(one.kind, one.suffix, value)
			if err := batch.Commit(r.m.Applied()+1, r.term); err != nil {
				t.Fatal(err)
			}
			if err := r.m.Close(); err != nil {
				t.Fatal(err)
			}
			again, err := openLoaded(Config{Dir: "/node", Store: StoreOptions{CacheBytes: 1 << 20, MemTableBytes: 1 << 20}.WithFS(fs)})
			if err == nil {
				t.Errorf("it started with the record %c %q %s", one.kind, one.suffix, what)
				_ = again.Close()
			}
		}
	}
	t.Logf("%d records", len(records))
}

// TestRegistry_OfNobody: lookups of unknown tenants, and lookups on a closed machine, find nothing.
func TestRegistry_OfNobody(t *testing.T) {
	r := newRig(t)
	nobody, registry := tenancy.IDFromNumber(99), r.m.Registry()
	_, found := registry.Database(nobody, "default")
	if list := registry.Databases(nobody); found || len(list) != 0 || registry.Usage(nobody) != (tenancy.Usage{}) || registry.Has(nobody, 0) {
		t.Errorf("%v", list)
	}
	id := r.tenant("acme")
	r.must(r.keptWrite(id, "key", 1))
	for _, one := range []struct {
		tenant tenancy.ID
		key    string
	}{{id, ""}, {id, "a b"}, {tenancy.ID{}, "key"}} {
		if _, found := r.m.IdempotencyRecord(one.tenant, one.key); found {
			t.Errorf("%+v is kept", one)
		}
	}
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	if _, found := r.m.IdempotencyRecord(id, "key"); found {
		t.Error("a closed machine answers")
	}
}
