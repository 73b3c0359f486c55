package bounds

import (
	"fmt"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/size"
)

// cost is what some work has taken.
type cost struct {
	time                  time.Duration
	allocated, keptInHeap int64
}

func heapFigures() (allocated, live int64) {
	runtime.GC()
	runtime.GC() // pools are emptied in two rounds
	s := read("/gc/heap/allocs:bytes", "/gc/heap/live:bytes")
	return int64(s[0].Value.Uint64()), int64(s[1].Value.Uint64())
}

// costOf runs work for a count on a new node, as a tenant without limits.
func costOf(t *testing.T, count int, work func(r *rig, count int)) (c cost) {
	t.Run(fmt.Sprint(count), func(t *testing.T) {
		cluster := apitest.StartWith(t, 1, apitest.Options{Unaudited: true})
		r := &rig{t: t, cluster: cluster, node: cluster.Nodes[0]}
		_, r.key = cluster.Tenant(t, "large")
		allocated, live := heapFigures()
		began := userTime()
		work(r, count)
		c.time = userTime() - began
		c.allocated, c.keptInHeap = heapFigures()
		c.allocated, c.keptInHeap = c.allocated-allocated, c.keptInHeap-live
	})
	return c
}

// checkProportion compares the costs of a count and of ten times as much. Time is too noisy to be judged in the small size.
func checkProportion(t *testing.T, count int, work func(r *rig, count int)) {
	const mostGrowth, noiseBytes = 13, 8 << 20
	few, many := costOf(t, count, work), costOf(t, 10*count, work)
	report := fmt.Sprintf("ten times as many take %.1f times the time (%v), allocate %.1f times as much (%d MiB), and keep %d instead of %d KiB",
		many.time.Seconds()/few.time.Seconds(), many.time.Round(time.Millisecond), float64(many.allocated)/float64(few.allocated), many.allocated>>20,
		many.keptInHeap>>10, few.keptInHeap>>10)
	if size.IsLong() && many.time > mostGrowth*few.time || many.allocated > mostGrowth*few.allocated || many.keptInHeap > mostGrowth*few.keptInHeap+noiseBytes {
		t.Error(report)
		return
	}
	t.Log(report)
}

func TestExpiryRules_CostInProportion(t *testing.T) {
	checkProportion(t, size.Long(30, 100), func(r *rig, count int) {
		for i := range count {
			r.run(fmt.Sprintf("CREATE CONSTRAINT FOR (s:S%d) REQUIRE s.seen IS :: ZONED DATETIME", i))
			r.run(fmt.Sprintf("CREATE INDEX FOR (s:S%d) ON (s.seen) OPTIONS {indexConfig: {`expiry.after`: duration('P1D')}}", i))
			r.run(fmt.Sprintf("CREATE (:S%d {seen: datetime()})", i))
		}
	})
}

func TestRetainedEvents_CostInProportion(t *testing.T) {
	const perWrite = 50
	checkProportion(t, size.Long(20, 500), func(r *rig, count int) {
		r.run(fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Item {k: i})", perWrite))
		r.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
		for range count {
			r.run("MATCH (n:Item) SET n.k = n.k + 1")
		}
		events, page := 0, types.ChangePage{Next: types.AfterEarliest, More: true}
		for page.More {
			r.must(http.MethodPost, "/changes", `{"after":"`+page.Next+`"}`, &page)
			events += len(page.Events)
		}
		if events != count*perWrite {
			r.t.Errorf("got %d events, want %d", events, count*perWrite)
		}
	})
}
