package fsm

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

func (r *rig) keptWrite(id tenancy.ID, key string, nodes int) *command.GraphWrite {
	c := r.write(id, 0, create(nodes, 0))
	c.Idempotency = &command.IdempotencyKey{Key: key, Hash: [32]byte{byte(len(key))}, ArrivedMs: r.timeMs, Last: true}
	return c
}

func TestIdempotency_ReplaysWhateverTheOutcome(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	first := r.keptWrite(id, "key", 2)
	first.Rows, first.Refusal = []byte("rows"), []byte("refusal")
	wrote := r.must(first)
	record, found := r.m.IdempotencyRecord(id, "key")
	if !found || record.Index != wrote.Index || record.Stamp != wrote.Stamp || string(record.Rows) != "rows" ||
		string(record.Stats) != "stats" || string(record.Refusal) != "refusal" || record.Err != nil {
		t.Fatalf("%v %+v", found, record)
	}
	again := r.keptWrite(id, "key", 9)
	if got := r.must(again); got.Replay == nil || got.Replay.Index != wrote.Index || r.m.Registry().Usage(id).Nodes != 2 {
		t.Fatalf("%+v", got)
	}
	if _, found := r.m.IdempotencyRecord(id, "other"); found {
		t.Fatal("an id never used is found")
	}
	other := r.tenant("other")
	if _, found := r.m.IdempotencyRecord(other, "key"); found {
		t.Fatal("another tenant's id is found")
	}
}

func TestIdempotency_QuotaRefusalIsKept(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	account := r.m.Registry().Tenants()[0]
	account.Limits.MaxNodes = tenancy.LimitOf(1)
	r.must(&command.UpdateTenant{Header: r.header(), Account: account})
	refused := r.apply(r.keptWrite(id, "key", 2))[0]
	var quota, kept *tenancy.QuotaError
	if !errors.As(refused.Err, &quota) {
		t.Fatalf("%v", refused.Err)
	}
	record, found := r.m.IdempotencyRecord(id, "key")
	if !found || !errors.As(record.Err, &kept) || *kept != *quota {
		t.Fatalf("%v %+v", found, record)
	}
	account.Limits.MaxNodes = tenancy.NoLimit()
	r.must(&command.UpdateTenant{Header: r.header(), Account: account})
	if got := r.must(r.keptWrite(id, "key", 2)); got.Replay == nil || r.m.Registry().Usage(id).Nodes != 0 {
		t.Fatalf("a refused key has a later effect: %+v", got)
	}
}

func TestIdempotency_ConflictIsNotKept(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	c := r.keptWrite(id, "key", 1)
	c.Term = 9
	r.refuse(c, ErrConflict)
	if _, found := r.m.IdempotencyRecord(id, "key"); found {
		t.Fatal("kept")
	}
	c.Term = 1
	r.must(c)
}

func TestIdempotency_BoundsOfRows(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	large := r.keptWrite(id, "large", 1)
	large.Rows = make([]byte, MaxRowsBytes+1)
	r.must(large)
	if record, _ := r.m.IdempotencyRecord(id, "large"); record.Rows != nil {
		t.Fatal("rows beyond the bound of one id are kept")
	}
	tenant, _ := r.m.state.tenants.Get(id.Number())
	tenant.idempotency.RowsBytes = MaxTenantRowsBytes - 10
	fits, over := r.keptWrite(id, "fits", 1), (*command.GraphWrite)(nil)
	fits.Rows = make([]byte, 10)
	r.must(fits)
	over = r.keptWrite(id, "over", 1)
	over.Rows = []byte{1}
	r.must(over)
	a, _ := r.m.IdempotencyRecord(id, "fits")
	b, _ := r.m.IdempotencyRecord(id, "over")
	if len(a.Rows) != 10 || b.Rows != nil {
		t.Fatal("the bound of a tenant's rows does not hold")
	}
}

func TestIdempotency_FullAndMalformed(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	tenant, _ := r.m.state.tenants.Get(id.Number())
	tenant.idempotency.Count = MaxKeys - 1
	r.must(r.keptWrite(id, "last", 1))
	r.refuse(r.keptWrite(id, "one-more", 1), ErrIdempotencyFull)
	var invalid *command.InvalidError
	for _, key := range []string{"", "a b", "ü"} {
		c := r.write(id, 0, create(1, 0))
		c.Idempotency = &command.IdempotencyKey{Key: key, ArrivedMs: r.timeMs, Last: true}
		if got := r.apply(c)[0]; !errors.As(got.Err, &invalid) {
			t.Errorf("key %q: %v", key, got.Err)
		}
	}
	long := r.keptWrite(id, strings.Repeat("x", command.MaxIdempotencyKey+1), 1)
	if _, err := command.Encode(long); !errors.As(err, &invalid) {
		t.Errorf("a key above the bound: %v", err)
	}
}

// TestIdempotency_AKeyIsRememberedAfterAnOutage: after the cluster was down overnight, a write with an idempotency key
// is applied, and retried two seconds and 200 writes later. Its record must still exist. Below LevelSizedWrites the
// record expires by log time, as in the first release.
func TestIdempotency_AKeyIsRememberedAfterAnOutage(t *testing.T) {
	for level, remembered := range map[uint32]bool{command.LevelFirst: false, command.LevelSizedWrites: true} {
		r := newRigAt(t, vfs.NewMem(), level)
		id, other := r.tenant("acme"), r.tenant("globex")
		r.timeMs += 8 * 3600 * 1000
		r.must(r.keptWrite(id, "order-1", 1))
		for range 200 {
			r.timeMs += 10
			r.must(r.write(other, 0, create(1, 0)))
		}
		again := r.must(r.keptWrite(id, "order-1", 1))
		if nodes := r.m.Registry().Usage(id).Nodes; (again.Replay != nil) != remembered || (nodes == 1) != remembered {
			t.Errorf("level %d: replayed %v, and there are %d nodes", level, again.Replay != nil, nodes)
		}
	}
}

func TestIdempotency_ExpireAfterTwentyMinutes(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	id := r.tenant("acme")
	for i := range 100 {
		r.must(r.keptWrite(id, fmt.Sprint("key", i), 1))
	}
	if err := r.m.Close(); err != nil { // the earliest expiry and the counters are reloaded from the store
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	r.clock(LifeMs - 1)
	if _, found := r.m.IdempotencyRecord(id, "key0"); !found {
		t.Fatal("forgotten early")
	}
	r.clock(ExpireSlackMs + 1)
	r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	left := 0
	for i := range 100 {
		if _, found := r.m.IdempotencyRecord(id, fmt.Sprint("key", i)); found {
			left++
		}
	}
	tenant, _ := r.m.state.tenants.Get(id.Number())
	if left != 0 || tenant.idempotency.Count != 0 {
		t.Fatalf("%d ids are left, %d counted", left, tenant.idempotency.Count)
	}
	rest := 0
	if err := r.m.store.System().Scan(store.IdempotencyExpiry, nil, func(_, _ []byte) error { rest++; return nil }); err != nil || rest > 0 {
		t.Fatalf("%d expiries are left (%v)", rest, err)
	}
	r.must(r.keptWrite(id, "key0", 1))
}

// clock advances log time.
func (r *rig) clock(ms int64) {
	r.timeMs += ms
	r.must(&command.SetClock{Header: r.header(), NowMs: r.timeMs})
}

func TestIdempotency_PartsHaveTheirOwnRecords(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	part := r.keptWrite(id, "ingest", 1)
	part.Idempotency.Last = false
	r.must(part)
	if _, found := r.m.IdempotencyRecord(id, "ingest"); found {
		t.Fatal("a part wrote the request's own record")
	}
	if got := r.must(part); got.Replay == nil {
		t.Fatal("a part was applied twice")
	}
	last := r.keptWrite(id, "ingest", 1)
	last.Idempotency.Part = 1
	r.must(last)
	if _, found := r.m.IdempotencyRecord(id, "ingest"); !found {
		t.Fatal("the last part wrote no record")
	}
}

func TestIdempotency_StepsOfAnImportLastAWeek(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	part := r.keptWrite(id, "import", 1)
	part.Idempotency.Last = false
	r.must(part)
	r.clock(ImportLifeMs - 1)
	if _, found := r.m.PartRecord(id, part.Idempotency); !found {
		t.Fatal("forgotten early")
	}
	r.clock(ExpireSlackMs + 1)
	r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	if _, found := r.m.PartRecord(id, part.Idempotency); found {
		t.Fatal("never forgotten")
	}
}
