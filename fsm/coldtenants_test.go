package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// coldTenantHeap is the heap, in bytes, that an empty tenant with one API key may use on a node.
const coldTenantHeap = 3 << 10

// TestColdTenants_CostWhatTheyUse measures the memory, disk space and startup time that each empty tenant adds. Reading
// status and digests must load none of them. NEXUS_FULL=1 uses 10 000 tenants.
func TestColdTenants_CostWhatTheyUse(t *testing.T) {
	counts := []int{10, 1000}
	if os.Getenv("NEXUS_FULL") == "1" {
		counts = []int{10, 1000, 10_000}
	}
	var few int64 // the baseline; only the growth for additional tenants is counted
	for _, count := range counts {
		config := Config{Dir: t.TempDir()}
		fillTenants(t, config, count)
		before := heapInUse()
		started := time.Now()
		m, err := openLoaded(config)
		if err != nil {
			t.Fatal(err)
		}
		took := time.Since(started)
		heap := int64(heapInUse()) - int64(before)
		t.Logf("%6d tenants: open in %v, %d KiB of heap, %d KiB on disk", count, took.Round(time.Millisecond), heap>>10, diskUse(t, config.Dir)>>10)
		if count == counts[0] {
			few = heap
		} else if one := (heap - few) / int64(count-counts[0]); one > coldTenantHeap {
			t.Errorf("one more tenant takes %d bytes of heap, more than %d", one, coldTenantHeap)
		}
		m.Digests()
		m.Integrity().Disagreements()
		for _, a := range m.Registry().Tenants() {
			if m.Residency().Resident(a.ID, 0) {
				t.Fatalf("tenant %s was loaded", a.Name)
			}
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func fillTenants(t *testing.T, config Config, count int) {
	t.Helper()
	m, err := openLoaded(config)
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, m: m, term: 1, timeMs: testTimeMs}
	r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	r.must(&command.ClusterInit{Header: r.header(), ClusterID: testCluster, OperatorKey: operatorKey(), FeatureLevel: command.FeatureLevel})
	for i := range count {
		id := r.tenant(fmt.Sprint("t", i))
		r.must(&command.CreateKey{Header: r.header(), Record: tenantKey(fmt.Sprint(i), id)})
		clear(r.log)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
}

func diskUse(t *testing.T, dir string) (bytes int64) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		bytes += info.Size()
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return bytes
}
