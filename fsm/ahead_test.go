package fsm

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// One machine applies each command by itself, and so computes nothing ahead. Another takes them in batches, with writes that lose to a
// rival of the same stamp, exceed a quota, or follow a deletion.
func TestComputeAhead_DecidesNothing(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(8))
	r, follower, random := newRig(t), openMachine(t, vfs.NewMem()), rand.New(rand.NewPCG(1, 2))
	defer follower.Close()
	var tenants []tenancy.ID
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		tenants = append(tenants, r.tenant(name))
	}
	follower.ApplyBatch(r.log)
	computed := 0
	for round := range 20 {
		first := len(r.log)
		for _, id := range tenants {
			if _, err := follower.Graph(id, 0); err != nil {
				t.Fatal(err)
			}
		}
		for range 12 {
			id := tenants[random.IntN(len(tenants))]
			write := r.write(id, 0, create(1+random.IntN(150), random.Int64()))
			if random.IntN(4) == 0 {
				r.sequence--
				rival := r.write(id, 0, create(70, random.Int64()))
				r.must(&command.SetDatabaseLimit{Header: r.header(), MaxBytes: 1})
				r.apply(rival)
				r.must(&command.SetDatabaseLimit{Header: r.header(), MaxBytes: 1 << 30})
			}
			if round > 15 && len(tenants) > 3 && random.IntN(8) == 0 {
				r.must(&command.DeleteTenant{Header: r.header(), Tenant: id})
				tenants = slices.DeleteFunc(tenants, func(other tenancy.ID) bool { return other == id })
			}
			r.apply(write)
		}
		computed += countComputedAhead(follower, r.log[first:])
		follower.ApplyBatch(r.log[first:])
		same(t, r.m, follower)
	}
	if computed < 200 {
		t.Errorf("%d of 240 writes were computed ahead", computed)
	}
}

func countComputedAhead(m *StateMachine, entries []*hraft.Log) (n int) {
	m.apply.Lock()
	defer m.apply.Unlock()
	b := m.begin()
	defer b.release()
	for _, write := range b.computeAhead(entries) {
		if write.out != nil {
			n++
		}
	}
	b.must(b.records.Discard())
	return n
}
