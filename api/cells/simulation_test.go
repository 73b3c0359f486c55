package cells

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"runtime"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

// simulatedHome is the directory and the state machine of a home, without Raft and without a network.
type simulatedHome struct {
	directory
	t                 *testing.T
	config            fsm.Config
	entries, logBytes int
	reports           []Report // by cell
}

func newSimulatedHome(t *testing.T, cells int) *simulatedHome {
	const id = "6f1d8f3e-0000-4000-8000-000000000001"
	h := &simulatedHome{t: t, config: fsm.Config{Dir: t.TempDir(), ClusterID: id}, reports: make([]Report, cells+1)}
	h.directory = directory{rooms: &rooms{}, propose: h.apply, catchUp: func(context.Context) error { return nil }, naming: semaphore.NewWeighted(allNames)}
	h.open()
	t.Cleanup(func() { h.check(h.machine.Close()) })
	_, key, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
	h.check(err)
	set := &command.SetCells{Membership: &command.Membership{Service: id, Self: tenancy.HomeCell}}
	for i := 1; i <= cells; i++ { // every other one has more room
		set.Cells = append(set.Cells, tenancy.Cell{ID: tenancy.CellID(i), Name: fmt.Sprint("c", i), State: tenancy.CellOpen, CapacityBytes: 1<<40 + uint64(i%2)*100*tenantBytes})
	}
	for _, c := range []command.Command{&command.ClusterInit{ClusterID: id, FeatureLevel: command.FeatureLevel, OperatorKey: tenancy.KeyRecord{
		ID: key.ID, Name: "operator", Kind: tenancy.KeyOperator, Role: tenancy.RoleOperator, SecretSHA256: key.SecretHash, AuthVersion: 1,
	}}, set} {
		_, err := h.apply(t.Context(), c)
		h.check(err)
	}
	return h
}

func (h *simulatedHome) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *simulatedHome) open() {
	machine, err := fsm.Open(h.config)
	h.check(err)
	machine.Load()
	h.machine = machine
}

func (h *simulatedHome) apply(_ context.Context, c command.Command) (fsm.Result, error) {
	*c.Head() = command.Header{Term: 1, TimeMs: time.Now().UnixMilli()}
	encoded, err := command.Encode(c)
	h.check(err)
	h.entries, h.logBytes = h.entries+1, h.logBytes+len(encoded)
	result := h.machine.Apply(&fsm.Entry{Index: h.machine.Applied() + 1, Term: 1, Data: command.Pack([][]byte{encoded})}).([]any)[0].(fsm.Result)
	return result, result.Err
}

func simulatedUser(i int) string { return fmt.Sprintf("usr_%016x", uint64(i)*0x9e3779b97f4a7c15) }

func simulatedKey(i int) string { return fmt.Sprintf("%016d", i) }

// admit places users, and publishes each with its name and a key, as its cell would.
func (h *simulatedHome) admit(from, count int) {
	newcomers, published := make([]Newcomer, count), &command.PublishTenants{}
	for i := range newcomers {
		newcomers[i] = Newcomer{User: simulatedUser(from + i), Plan: "free"}
	}
	placed, err := h.place(h.t.Context(), 0, newcomers)
	h.check(err)
	for i, at := range placed {
		user := newcomers[i].User
		h.reports[at.Cell].Tenants++
		published.Publications = append(published.Publications, command.Publication{Location: at, RevisionMs: 1, Routes: []tenancy.Route{
			tenancy.RouteOfName(user), tenancy.RouteOfUser(user), tenancy.RouteOfKey(simulatedKey(from + i)),
		}})
	}
	_, err = h.apply(h.t.Context(), published)
	h.check(err)
}

func (h *simulatedHome) hearAll() {
	for cell, report := range h.reports[1:] {
		h.rooms.note(tenancy.CellID(cell+1), &report)
	}
}

func heapBytes() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

// TestCells_Simulation fills the directory of a home; with NEXUS_FULL=1 for 1 000 cells and 10 million tenants.
func TestCells_Simulation(t *testing.T) {
	cells, tenants, samples := 20, 5_000, 200
	if os.Getenv("NEXUS_FULL") == "1" {
		cells, tenants, samples = 1000, 10_000_000, 20_000
	}
	h, began := newSimulatedHome(t, cells), time.Now()
	for from := 0; from < tenants; from += command.MaxPlacements {
		h.hearAll()
		h.admit(from, min(command.MaxPlacements, tenants-from))
	}
	t.Logf("%d tenants in %d cells: %.0f a second in batches, %d bytes of log each", tenants, cells, float64(tenants)/time.Since(began).Seconds(), h.logBytes/tenants)
	var counts [2][]int
	for cell, report := range h.reports[1:] {
		counts[cell%2] = append(counts[cell%2], report.Tenants)
	}
	if large, small := counts[0], counts[1]; slices.Max(large)-slices.Min(large) > 1 || slices.Min(large)-slices.Max(small) < 99 {
		t.Errorf("the cells with room for 100 more have %d to %d tenants, the others up to %d", slices.Min(large), slices.Max(large), slices.Max(small))
	}
	h.entries, h.logBytes, began = 0, 0, time.Now()
	for i := range samples {
		if i%100 == 0 {
			h.hearAll()
		}
		h.admit(tenants+i, 1)
	}
	t.Logf("one at a time: %.0f a second, %d entries and %d bytes of log each", float64(samples)/time.Since(began).Seconds(), h.entries/samples, h.logBytes/samples)

	random := seed.Fixed()
	lookUp := func(what string, name func(i int) Name, exists bool) {
		began := time.Now()
		for range samples {
			i := random.IntN(tenants)
			found, err := h.locate(t.Context(), 0, []Name{name(i)})
			if h.check(err); exists && found[0].Tenant.Number() != uint64(i+1) || !exists && found[0].Cell != 0 {
				t.Fatalf("%+v is at %+v", name(i), found[0])
			}
		}
		t.Logf("%s: %.0f look-ups a second on one processor", what, float64(samples)/time.Since(began).Seconds())
	}
	lookUp("a key", func(i int) Name { return Name{Key: simulatedKey(i)} }, true)
	lookUp("a user", func(i int) Name { return Name{User: simulatedUser(i)} }, true)
	lookUp("an unknown key", func(i int) Name { return Name{Key: simulatedKey(2*tenants + i)} }, false)
	t.Logf("the heap has %d MiB, the store %d MiB", heapBytes()>>20, h.machine.DiskUsage()>>20)
	if status, err := os.ReadFile("/proc/self/statm"); err == nil {
		var size, resident int
		_, _ = fmt.Sscan(string(status), &size, &resident)
		t.Logf("the process has %d MiB resident", resident*os.Getpagesize()>>20)
	}

	h.check(h.machine.Close())
	began = time.Now()
	h.open()
	t.Logf("a start takes %v", time.Since(began).Round(time.Millisecond))
	lookUp("a name, after the start", func(i int) Name { return Name{Account: simulatedUser(i)} }, true)
	if heap := heapBytes(); heap > 128<<20 { // the store's caches; the directory itself is on disk
		t.Errorf("the heap has %d MiB", heap>>20)
	}
}
