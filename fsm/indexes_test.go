package fsm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

func index(name string, properties ...string) func(*graph.Draft) {
	return func(d *graph.Draft) {
		if _, err := d.CreateIndex(graph.IndexDefinition{Name: name, LabelsOrTypes: []string{"P"}, Properties: properties}); err != nil {
			panic(err)
		}
	}
}

// people creates nodes with the label P, whose property x counts up from first.
func people(first, count int) func(*graph.Draft) {
	return func(d *graph.Draft) {
		for i := range count {
			properties := value.NewMap([]string{"x"}, []value.Value{value.Int(int64(first + i))})
			if _, err := d.CreateNode([]string{"P"}, properties); err != nil {
				panic(err)
			}
		}
	}
}

func (r *rig) version(id tenancy.ID) *graph.Graph {
	r.t.Helper()
	g, err := r.m.Graph(id, 0)
	if err != nil {
		r.t.Fatal(err)
	}
	return g
}

func noPause(bool) error { return nil }

// TestIndexes_AreBuiltBesideTheLog applies writes in every pause of a build, and finds all of them in the index.
func TestIndexes_AreBuiltBesideTheLog(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, people(0, 2000)))
	r.must(r.write(id, 0, index("i", "x")))
	select {
	case <-r.m.Indexer().IndexWork():
	default:
		t.Fatal("nobody was told that there is an index to build")
	}
	if _, found := r.version(id).Schema().Index("i"); found {
		t.Fatal("the index was built in apply")
	}
	wrote := 2000
	err := r.m.Indexer().BuildIndexes(func(bool) error {
		if wrote < 2030 {
			r.must(r.write(id, 0, people(wrote, 1)))
			wrote++
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	x, found := r.version(id).Schema().Index("i")
	if !found || x.Len() != uint64(wrote) || wrote < 2005 {
		t.Fatalf("found %v with %d entries of %d", found, x.Len(), wrote)
	}
	r.must(r.write(id, 0, people(wrote, 1)))
	if x, found := r.version(id).Schema().Index("i"); !found || x.Len() != uint64(wrote)+1 {
		t.Error("the next version lacks the index or an entry")
	}
}

// TestScenario_ABuiltIndexIsCarriedOver: a write is computed on a version without the index, and the index build
// finishes before that write is applied. The index must not be lost.
func TestScenario_ABuiltIndexIsCarriedOver(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, people(0, 100)))
	r.must(r.write(id, 0, index("i", "x")))
	base := r.version(id)
	write, built := r.writeOn(base, id, 0, people(100, 1))
	rehearsal, err := r.m.DryRun(write, base, built)
	if err != nil {
		t.Fatal(err)
	}
	r.m.Offers().Offer(rehearsal)
	if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
		t.Fatal(err)
	}
	r.must(write)
	x, found := r.version(id).Schema().Index("i")
	if !found || x.Len() != 101 {
		t.Fatalf("a lane's version came and the index went: found %v", found)
	}
}

// TestIndexes_StopAndGoOn: a cancelled index build is restarted by the next call.
func TestIndexes_StopAndGoOn(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, people(0, 1000)))
	r.must(r.write(id, 0, index("i", "x")))
	enough := errors.New("enough")
	if err := r.m.Indexer().BuildIndexes(func(bool) error { return enough }); !errors.Is(err, enough) {
		t.Fatal(err)
	}
	if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
		t.Fatal(err)
	}
	if _, found := r.version(id).Schema().Index("i"); !found {
		t.Error("the index was forgotten")
	}
}

// TestWritable_WaitsForConstraints: a new leader checks no constraint before its own copy of the index is built.
func TestWritable_WaitsForConstraints(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, people(0, 100)))
	r.must(r.write(id, 0, func(d *graph.Draft) {
		if _, err := d.CreateConstraint(graph.ConstraintDefinition{Name: "c", LabelOrType: "P", Properties: []string{"x"}}); err != nil {
			panic(err)
		}
	}))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.m.Writable(ended, id, 0, graph.NeedConstraints); !errors.Is(err, context.Canceled) {
		t.Fatalf("writable without the constraint's index: %v", err)
	}
	var waiting sync.WaitGroup
	waiting.Go(func() {
		if p, err := r.m.Writable(t.Context(), id, 0, graph.NeedAll); err != nil || p.Graph.Schema().Unbuilt(graph.NeedAll) {
			t.Errorf("writable: %v", err)
		}
	})
	if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
		t.Fatal(err)
	}
	waiting.Wait()
}

// TestIndexes_CountBeforeTheyAreBuilt: an index is charged its future memory as soon as it is defined, and its tenant
// is not evicted during the build.
func TestIndexes_CountBeforeTheyAreBuilt(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, people(0, 5000)))
	without := r.m.Residency().ResidentBytes()
	r.must(r.write(id, 0, index("i", "x")))
	defined := r.m.Residency().ResidentBytes() - without
	looked := false
	err := r.m.Indexer().BuildIndexes(func(bool) error {
		evictAll(r.m)
		looked = true
		if !r.m.Residency().Resident(id, 0) {
			return errors.New("evicted while its index was built")
		}
		return nil
	})
	if err != nil || !looked {
		t.Fatal(err, looked)
	}
	built := r.m.Residency().ResidentBytes() - without
	if ratio := float64(defined) / float64(built); ratio < 0.7 || ratio > 1.3 {
		t.Errorf("the definition counts %d bytes, the index takes %d", defined, built)
	}
	if evictAll(r.m); r.m.Residency().Resident(id, 0) {
		t.Error("it is pinned though nothing is built")
	}
}

// TestIndexes_ApplyIsNotHeld builds an index while entries are applied. In full size, with 1 000 000 nodes on an idle
// machine, it checks the longest Apply against R16's limit.
func TestIndexes_ApplyIsNotHeld(t *testing.T) {
	nodes, full := 20_000, os.Getenv("NEXUS_FULL") == "1"
	var r *rig
	if full {
		nodes, r = 1_000_000, newDiskRig(t) // the production size; with tables of 1 MiB, writes would wait for the disk
	} else {
		r = newRig(t)
	}
	id := r.tenant("acme")
	r.version(id)
	const chunk = 10_000
	for first := 0; first < nodes; first += chunk {
		r.must(r.write(id, 0, people(first, chunk)))
	}
	var longest time.Duration
	apply := func(do func(*graph.Draft)) {
		write := r.write(id, 0, do)
		entry := r.entry(write)
		began := time.Now()
		r.m.Apply(entry)
		longest = max(longest, time.Since(began))
	}
	apply(index("i", "x"))
	made, built := longest, make(chan error, 1)
	began := time.Now()
	go func() { built <- r.m.Indexer().BuildIndexes(noPause) }()
	wrote := 0
	for done := false; !done; wrote++ {
		apply(people(nodes+wrote, 10))
		select {
		case err := <-built:
			if done = true; err != nil {
				t.Fatal(err)
			}
		default:
		}
	}
	t.Logf("%d nodes: the definition was applied in %v, built in %v beside %d writes, the longest apply took %v", nodes, made, time.Since(began), wrote, longest)
	if full && longest > 500*time.Millisecond {
		t.Errorf("an apply took %v", longest)
	}
	x, found := r.version(id).Schema().Index("i")
	if !found || x.Len() != r.version(id).Meta().Nodes {
		t.Errorf("found %v: %s", found, fmt.Sprint(r.version(id).Schema().Indexes()))
	}
}

func TestIndexes_OfOneTenantDoNotDelayAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		large, small := r.tenant("large"), r.tenant("small")
		r.version(large)
		r.version(small)
		r.must(r.write(large, 0, people(0, 5000)))
		r.must(r.write(small, 0, people(0, 300)))
		r.must(r.write(large, 0, index("i", "x")))
		pauses, overtaken := 0, false
		err := r.m.Indexer().BuildIndexes(func(bool) error {
			if pauses++; pauses == 2 {
				r.must(r.write(small, 0, index("i", "x")))
			}
			_, hasLarge := r.version(large).Schema().Index("i")
			_, hasSmall := r.version(small).Schema().Index("i")
			overtaken = overtaken || hasSmall && !hasLarge
			return nil
		})
		if _, found := r.version(large).Schema().Index("i"); err != nil || !found || !overtaken {
			t.Errorf("got error %v; the large index was built: %t, and the small one before it: %t", err, found, overtaken)
		}
	})
}

// The large builds take all pins. The builds of two more tenants begin all the same, and one of those tenants is evicted and loaded again meanwhile.
func TestIndexes_WaitForNoPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		indexed := func(name string, nodes int) tenancy.ID {
			id := r.tenant(name)
			r.version(id)
			r.must(r.write(id, 0, people(0, nodes)))
			r.must(r.write(id, 0, index("i", "x")))
			return id
		}
		has := func(id tenancy.ID) bool {
			return !r.version(id).Schema().Unbuilt(graph.NeedAll)
		}
		var large []tenancy.ID
		for i := range maxPinnedBuilds {
			large = append(large, indexed(fmt.Sprint("large", i), 5000))
		}
		evicted, small := indexed("evicted", 5000), indexed("small", 300)
		pauses, overtaken := 0, false
		err := r.m.Indexer().BuildIndexes(func(bool) error {
			if pauses++; pauses == 2*maxPinnedBuilds {
				evictAll(r.m)
				if !r.m.Residency().Resident(large[0], 0) || r.m.Residency().Resident(evicted, 0) {
					t.Error("only the first builds should keep their tenants in memory")
				}
				r.must(r.write(evicted, 0, people(5000, 10)))
			}
			overtaken = overtaken || has(small) && !slices.ContainsFunc(large, has)
			return nil
		})
		if err != nil || !overtaken {
			t.Errorf("got error %v; the small index was built before all large ones: %t", err, overtaken)
		}
		if x, found := r.version(evicted).Schema().Index("i"); !found || x.Len() != 5010 {
			t.Error("the index of the evicted tenant is not complete")
		}
	})
}

func TestIndexes_AreNotBuiltFurtherOnceDropped(t *testing.T) {
	for _, dropped := range []string{"index", "tenant"} {
		r := newRig(t)
		id := r.tenant("acme")
		r.version(id)
		r.must(r.write(id, 0, people(0, 5000)))
		r.must(r.write(id, 0, index("i", "x")))
		drop := command.Command(&command.DeleteTenant{Header: r.header(), Tenant: id})
		if dropped == "index" {
			drop = r.write(id, 0, func(d *graph.Draft) {
				if err := d.DropIndex("i"); err != nil {
					t.Error(err)
				}
			})
		}
		pauses := 0
		err := r.m.Indexer().BuildIndexes(func(bool) error {
			if pauses++; pauses == 1 {
				r.must(drop)
			}
			return nil
		})
		if err != nil || pauses != 1 {
			t.Errorf("without the %s: got error %v after %d pauses, want one pause", dropped, err, pauses)
		}
	}
}

func TestApply_LeavesLongWorkOnASearchIndexToTheIndexer(t *testing.T) {
	r := newRig(t)
	r.m.patience.limit = -1
	id := r.tenant("acme")
	r.version(id)
	r.must(r.write(id, 0, func(d *graph.Draft) {
		if _, err := d.CreateIndex(graph.IndexDefinition{Name: "i", Kind: graph.FulltextIndex, LabelsOrTypes: []string{"P"}, Properties: []string{"x"}}); err != nil {
			t.Fatal(err)
		}
	}))
	for _, words := range []int{1, 50_000} {
		if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
			t.Fatal(err)
		}
		r.must(r.write(id, 0, func(d *graph.Draft) {
			if _, err := d.CreateNode([]string{"P"}, value.NewMap([]string{"x"}, []value.Value{value.String(strings.Repeat("word ", words))})); err != nil {
				t.Fatal(err)
			}
		}))
		if behind := r.version(id).Schema().Unbuilt(graph.NeedAll); behind != (words > 1) {
			t.Fatalf("after %d words, the index is behind: %v", words, behind)
		}
	}
	if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
		t.Fatal(err)
	}
	search, err := r.version(id).Search("i", graph.FulltextIndex)
	if err != nil {
		t.Fatal(err)
	}
	if hits, err := search.Words(graph.Words{Query: "word"}); len(hits) != 2 {
		t.Errorf("the search found %v: %v", hits, err)
	}
}

func TestIndexes_OfASuspendedTenantAreBuiltOnlyForAWaiter(t *testing.T) {
	for _, waits := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			id := r.tenant("acme")
			r.version(id)
			r.must(r.write(id, 0, people(0, 5000)))
			r.must(r.write(id, 0, index("i", "x")))
			setStatus := func(status tenancy.AccountStatus) {
				current, _ := r.m.Registry().Account(id)
				account := *current
				account.Status = status
				r.must(&command.UpdateTenant{Header: r.header(), Account: account})
			}
			builds := func() bool {
				if err := r.m.Indexer().BuildIndexes(noPause); err != nil {
					t.Fatal(err)
				}
				return !r.version(id).Schema().Unbuilt(graph.NeedAll)
			}
			setStatus(tenancy.StatusSuspended)
			if builds() {
				t.Fatal("the index of a suspended tenant was built")
			}
			if waits {
				go func() {
					p, err := r.m.Writable(t.Context(), id, 0, graph.NeedAll)
					if err != nil {
						t.Error(err)
					}
					p.Release()
				}()
				synctest.Wait()
			} else {
				setStatus(tenancy.StatusActive)
			}
			if !builds() {
				t.Errorf("with a waiter: %v; the index was not built", waits)
			}
			synctest.Wait()
		})
	}
}
