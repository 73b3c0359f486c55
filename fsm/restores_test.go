package fsm

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

const testKeepMs = 60_000

// planOf returns the command that prepares databases with a chain of the given length each.
func (r *rig) planOf(id tenancy.ID, only string, nodes int, names ...string) *command.PrepareRestore {
	_, built := r.writeOn(graph.Empty(), id, 0, create(nodes, 1000))
	meta := built.Meta()
	c := &command.PrepareRestore{Header: r.header(), Tenant: id, Only: only}
	for _, name := range names {
		size := command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes}
		c.Databases = append(c.Databases, command.RestoreDatabase{Name: name, Digest: meta.Digest, Size: size})
	}
	return c
}

// prepared applies a plan of planOf and fills its databases.
func (r *rig) prepared(plan *command.PrepareRestore) *DatabaseSet {
	set := r.must(plan).Value.(*DatabaseSet)
	for _, m := range set.Members {
		r.must(r.write(plan.Tenant, m.Number, create(int(plan.Databases[0].Size.Nodes), 1000)))
	}
	return set
}

func (r *rig) swapOf(id tenancy.ID, set *DatabaseSet) *command.SwapRestore {
	c := &command.SwapRestore{Header: r.header(), Tenant: id, Set: set.ID, KeepMs: testKeepMs}
	for _, m := range set.Members {
		meta, _ := r.m.Meta(id, m.Number)
		c.Verified = append(c.Verified, meta.Stamp)
	}
	return c
}

func (r *rig) swapIn(id tenancy.ID, set *DatabaseSet) *DatabaseSet {
	return r.must(r.swapOf(id, set)).Value.(*DatabaseSet)
}

// wantLive checks a tenant's live databases with their numbers of nodes, and that its usage is their sum.
func wantLive(t *testing.T, m *StateMachine, id tenancy.ID, want string) {
	t.Helper()
	var got []string
	var sum tenancy.Usage
	for _, d := range m.Registry().Databases(id) {
		g, err := m.Graph(id, d.Number)
		if named, _ := m.Registry().Database(id, d.Name); err != nil || named != d {
			t.Fatalf("%+v: the name stands for %+v, error %v", d, named, err)
		}
		got = append(got, fmt.Sprintf("%s:%d", d.Name, g.Meta().Nodes))
		sum = sum.Plus(usageOf(g.Meta())).Plus(tenancy.Usage{Databases: 1})
	}
	if fmt.Sprint(got) != want || m.Registry().Usage(id) != sum {
		t.Fatalf("live databases %v, want %s; usage %+v, want %+v", got, want, m.Registry().Usage(id), sum)
	}
}

// shop creates a tenant with the databases default:3 and later:2.
func (r *rig) shop() tenancy.ID {
	id := r.tenant("shop")
	r.must(r.write(id, 0, create(3, 0)))
	later := r.must(&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "later"}).Value.(*Database)
	r.must(r.write(id, later.Number, create(2, 0)))
	return id
}

// wantSameElsewhere checks that a cold replay of the log in one batch, and a node that receives a snapshot, get the same state.
func (r *rig) wantSameElsewhere(t *testing.T, id tenancy.ID, live string) {
	t.Helper()
	cold, follower := openBudget(t, vfs.NewMem(), 1), openBudget(t, vfs.NewMem(), 0)
	for batch := range slices.Chunk(r.log, 3) {
		cold.ApplyBatch(batch)
	}
	same(t, r.m, cold)
	transfer(t, r.m, follower)
	same(t, r.m, follower)
	wantLive(t, r.m, id, live)
	wantLive(t, follower, id, live)
	if got, want := fmt.Sprint(follower.Registry().DatabaseSets(id)), fmt.Sprint(r.m.Registry().DatabaseSets(id)); got != want {
		t.Fatalf("sets after a snapshot: %s, want %s", got, want)
	}
}

func TestSwap_ReplacesAllDatabasesAndIsUndone(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	set := r.prepared(r.planOf(id, "", 5, "default", "dropped"))
	r.wantSameElsewhere(t, id, "[default:3 later:2]")
	swap := r.swapOf(id, set)
	replaced := r.must(swap).Value.(*DatabaseSet)
	if again := r.must(swap).Value.(*DatabaseSet); again.ID != replaced.ID {
		t.Fatalf("a repeated swap returned set %d, want %d", again.ID, replaced.ID)
	}
	r.wantSameElsewhere(t, id, "[default:5 dropped:5]")
	r.refuse(&command.DropDatabase{Header: r.header(), Tenant: id, Database: set.Members[0].Number}, ErrDatabaseDefault)
	r.refuse(&command.DropDatabase{Header: r.header(), Tenant: id, Database: replaced.Members[1].Number}, ErrConflict)
	restored := r.swapIn(id, replaced)
	r.wantSameElsewhere(t, id, "[default:3 later:2]")
	r.swapIn(id, restored)
	r.wantSameElsewhere(t, id, "[default:5 dropped:5]")
}

func TestSwap_OfOneDatabaseLeavesTheOthers(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	r.swapIn(id, r.prepared(r.planOf(id, "default", 5, "default")))
	absent := r.swapIn(id, r.prepared(r.planOf(id, "dropped", 4, "dropped")))
	r.wantSameElsewhere(t, id, "[default:5 later:2 dropped:4]")
	r.swapIn(id, absent)
	r.wantSameElsewhere(t, id, "[default:5 later:2]")
}

func TestSwap_WithAGuardFailsAfterAWrite(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	set := r.prepared(r.planOf(id, "default", 5, "default"))
	guarded := func() *command.SwapRestore {
		c := r.swapOf(id, set)
		meta, _ := r.m.Meta(id, 0)
		c.Guard = &command.SwapGuard{Replaces: []command.DatabaseVersion{{Stamp: meta.Stamp}}}
		return c
	}
	early, missing := guarded(), guarded()
	missing.Guard.Replaces = nil
	r.must(r.write(id, 0, create(1, 50)))
	r.refuse(early, ErrTargetWritten)
	r.refuse(missing, ErrTargetWritten)
	r.wantSameElsewhere(t, id, "[default:4 later:2]")
	r.must(guarded())
	r.wantSameElsewhere(t, id, "[default:5 later:2]")
}

func TestSwap_RejectsWritesComputedBeforeIt(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	set := r.prepared(r.planOf(id, "", 5, "default"))
	early := r.swapOf(id, set)
	r.must(r.write(id, set.Members[0].Number, func(*graph.Draft) {}))
	r.refuse(early, ErrConflict)
	parts, _ := r.parts(id, 1, graph.PartLimits{MaxOperations: 2, MaxBytes: 1 << 20}, create(4, 0))
	r.must(parts[0])
	toOld, toNew := r.write(id, 0, create(1, 0)), r.write(id, set.Members[0].Number, create(1, 0))
	results := r.apply(r.swapOf(id, set), toOld, toNew, parts[1])
	for i, result := range results[1:] {
		if !errors.Is(result.Err, ErrConflict) {
			t.Errorf("write %d: %v, want a conflict", i, result.Err)
		}
	}
	wantLive(t, r.m, id, "[default:5]")
	r.swapIn(id, results[0].Value.(*DatabaseSet))
	r.wantSameElsewhere(t, id, "[default:3 later:2]")
}

func TestSwap_ReusesNoIDsAndAdvancesBookmarks(t *testing.T) {
	for _, cold := range []bool{false, true} {
		r := newRig(t)
		id := r.shop()
		set := r.prepared(r.planOf(id, "", 1, "default"))
		if cold {
			evictAll(r.m)
		}
		swapped := r.must(r.swapOf(id, set)).Index
		g, index, err := r.m.Version(id, set.Members[0].Number)
		if err != nil || index < swapped || g.Meta().NextNode != 3 || g.Meta().NextRelationship != 2 {
			t.Fatalf("cold %t: version at %d (swap at %d) with %+v, error %v", cold, index, swapped, g.Meta(), err)
		}
		r.sequence = g.Stamp().Sequence // as a write queue does
		r.must(r.write(id, set.Members[0].Number, create(2, 0)))
		r.wantSameElsewhere(t, id, "[default:3]")
	}
}

func TestRestore_AtThePlansLimits(t *testing.T) {
	r := newRig(t)
	_, limits, err := tenancy.ResolveLimits("free", tenancy.Limits{MaxNodes: tenancy.LimitOf(10)})
	if err != nil {
		t.Fatal(err)
	}
	id := r.must(&command.CreateTenant{Header: r.header(), Name: "small", Plan: "free", Limits: limits}).Value.(*tenancy.Account).ID
	r.must(r.write(id, 0, create(10, 0)))
	r.must(&command.ChangeTenant{Header: r.header(), Tenant: id, Status: new(tenancy.StatusSuspended)})
	r.swapIn(id, r.prepared(r.planOf(id, "", 9, "default")))
	wantLive(t, r.m, id, "[default:9]")

	wantQuota := func(c command.Command, quota tenancy.Quota) {
		t.Helper()
		if refused, ok := errors.AsType[*tenancy.QuotaError](r.apply(c)[0].Err); !ok || refused.Quota != quota {
			t.Fatalf("%T: %v, want the quota %s", c, refused, quota)
		}
	}
	wantQuota(r.planOf(id, "", 1, "default", "second"), tenancy.QuotaDatabases)
	plan := r.planOf(id, "", 11, "default")
	wantQuota(plan, tenancy.QuotaNodes)
	plan.IgnoreLimits = true
	set := r.prepared(plan)
	if result := r.apply(r.write(id, set.Members[0].Number, create(100, 0)))[0]; !errors.As(result.Err, new(*command.InvalidError)) {
		t.Fatalf("a write far beyond the announced size: %v", result.Err)
	}
	swap := r.swapOf(id, set)
	wantQuota(swap, tenancy.QuotaNodes)
	swap.IgnoreLimits = true
	r.must(swap)
	r.refuse(r.write(id, set.Members[0].Number, create(1, 0)), ErrTenantSuspended)
	r.wantSameElsewhere(t, id, "[default:11]")
}

// storedDatabases returns the numbers of the databases that have records in a dump.
func storedDatabases(t *testing.T, m *StateMachine, only tenancy.ID) (numbers []tenancy.DatabaseID) {
	t.Helper()
	d, err := m.Dump(only)
	if err != nil {
		t.Fatal(err)
	}
	err = d.Records(func(key, _ []byte) error {
		k, err := store.DecodeKey(key)
		if !k.System && !slices.Contains(numbers, k.Database) {
			numbers = append(numbers, k.Database)
		}
		return err
	})
	if err = errors.Join(err, d.Close()); err != nil {
		t.Fatal(err)
	}
	return numbers
}

func TestSets_AreBoundedAndDeleted(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	first := r.prepared(r.planOf(id, "", 5, "default"))
	if resumed := r.must(r.planOf(id, "", 5, "default")).Value.(*DatabaseSet); resumed.ID != first.ID {
		t.Fatalf("the same plan got set %d, want %d", resumed.ID, first.ID)
	}
	var replaced *DatabaseSet
	for range MaxRetainedSets {
		replaced = r.swapIn(id, r.prepared(r.planOf(id, "", 4, "default")))
	}
	r.refuse(r.swapOf(id, first), ErrSetUnknown)
	r.refuse(r.planOf(id, "", 4, "default"), ErrTooManySets)
	r.must(&command.DiscardRestore{Header: r.header(), Tenant: id, Set: replaced.ID})
	r.prepared(r.planOf(id, "", 6, "default"))
	pass := func(ms int64) {
		r.timeMs += ms
		for range MaxRetainedSets + 1 {
			r.must(&command.SetClock{Header: r.header(), NowMs: r.timeMs})
		}
	}
	for _, step := range []struct {
		ms   int64
		sets int
	}{{testKeepMs - 1, MaxRetainedSets}, {1, 1}, {PreparedLifeMs, 0}} {
		if pass(step.ms); len(r.m.Registry().DatabaseSets(id)) != step.sets {
			t.Fatalf("after %d ms more: sets %+v, want %d", step.ms, r.m.Registry().DatabaseSets(id), step.sets)
		}
	}
	r.wantSameElsewhere(t, id, "[default:4]")
	if stored := storedDatabases(t, r.m, tenancy.ID{}); len(stored) != 1 {
		t.Fatalf("databases %v have records, want one", stored)
	}

	r.swapIn(id, r.prepared(r.planOf(id, "", 4, "default")))
	r.prepared(r.planOf(id, "", 6, "default"))
	r.must(&command.DeleteTenant{Header: r.header(), Tenant: id})
	pass(PreparedLifeMs)
	if stored := storedDatabases(t, r.m, tenancy.ID{}); len(stored) != 0 || r.m.Residency().ResidentBytes() != 0 {
		t.Fatalf("the deleted tenant has left databases %v and %d bytes in memory", stored, r.m.Residency().ResidentBytes())
	}
}

func TestDump_OfATenantHasOnlyLiveDatabases(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	set := r.prepared(r.planOf(id, "", 5, "default"))
	r.swapIn(id, set)
	r.prepared(r.planOf(id, "", 6, "default"))
	if all, own := storedDatabases(t, r.m, tenancy.ID{}), storedDatabases(t, r.m, id); len(all) != 4 || !slices.Equal(own, []tenancy.DatabaseID{set.Members[0].Number}) {
		t.Fatalf("the cluster's dump has databases %v, the tenant's %v", all, own)
	}
	d, err := r.m.Dump(id)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	rebuilt, err := Rebuild(Config{Dir: t.TempDir()}, d.Records)
	if err != nil {
		t.Fatal(err)
	}
	defer rebuilt.Close()
	wantLive(t, rebuilt.StateMachine, id, "[default:5]")
}

func TestResidency_ReplacedDatabasesLeaveMemory(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	set := r.prepared(r.planOf(id, "", 5, "default"))
	r.swapIn(id, set)
	reader := pin(t, r.m, id, set.Members[0].Number)
	defer reader.Release()
	r.timeMs += unloadAfterMs
	r.must(&command.SetClock{Header: r.header(), NowMs: r.timeMs})
	if got := r.m.Residency().ResidentBytes(); r.m.Residency().Resident(id, 0) || got != reader.Graph.MemoryBytes() {
		t.Fatalf("%d bytes are in memory, want the %d of the live database", got, reader.Graph.MemoryBytes())
	}
}
