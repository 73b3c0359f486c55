package activity

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

func shapeOf(t *testing.T, number, padding int) cypher.Shape {
	q, err := cypher.Prepare(fmt.Sprintf("RETURN 1 AS c%d%s", number, strings.Repeat("x", padding)))
	if err != nil {
		t.Fatal(err)
	}
	return q.Shape()
}

func run(tenant int, shape cypher.Shape, cost time.Duration) *Sample {
	return &Sample{Tenant: tenancy.IDFromNumber(uint64(tenant)), Database: 1, Shape: shape, Figures: Figures{Count: 1, ProcessorNs: uint64(cost), Execution: TimingOf(cost)}}
}

func counts(table *StatisticsTable, tenant int, now time.Time) (byShape map[cypher.Shape]uint32, total uint32) {
	byShape = map[cypher.Shape]uint32{}
	for _, e := range table.Of(tenancy.IDFromNumber(uint64(tenant)), now) {
		byShape[e.Shape], total = e.Figures.Count, total+e.Figures.Count
	}
	return byShape, total
}

func TestTable_KeepsOneToTwoHours(t *testing.T) {
	table, shape := newStatisticsTable(), shapeOf(t, 0, 0)
	at := func(minutes int) time.Time { return table.born.Add(time.Duration(minutes) * time.Minute) }
	for _, step := range []struct{ minute, adds, want int }{
		{0, 1, 1}, {59, 1, 2}, {61, 1, 3}, {119, 0, 3}, {120, 0, 1}, {100, 1, 2}, {180, 0, 1}, {181, 1, 2}, {300, 0, 0}, {301, 1, 1}, {10_000, 1, 1},
	} {
		for range step.adds {
			table.Add(run(1, shape, time.Millisecond), at(step.minute))
		}
		if _, total := counts(table, 1, at(step.minute)); int(total) != step.want {
			t.Errorf("minute %d: got %d runs, want %d", step.minute, total, step.want)
		}
	}
	table.Sweep(at(20_000), func(tenancy.ID, tenancy.DatabaseID) bool { return true })
	if s := &table.shards[1]; s.bytes != 0 || len(s.holders)+len(s.users) != 0 {
		t.Errorf("an idle tenant keeps %d bytes", s.bytes)
	}
}

func TestTable_FoldsTheCheapestShapeOfATenant(t *testing.T) {
	table, costly := newStatisticsTable(), shapeOf(t, 0, 0)
	table.Add(run(1, costly, time.Second), table.born)
	for i := range 5 * maxShapes {
		table.Add(run(1, shapeOf(t, 1+i, 0), time.Millisecond), table.born)
	}
	if got, total := counts(table, 1, table.born); len(got) != maxShapes+1 || total != 5*maxShapes+1 || got[costly] != 1 {
		t.Errorf("got %d rows with %d runs, %d of the costly shape", len(got), total, got[costly])
	}
	if n := testing.AllocsPerRun(10, func() { table.Add(run(1, costly, 1), table.born) }); n != 0 {
		t.Errorf("a known shape takes %v allocations", n)
	}
}

func TestTable_StaysWithinItsMemoryAtTheCostOfLargeHolders(t *testing.T) {
	heap := func() int {
		var m runtime.MemStats
		for range 3 { // texts are freed a cycle after their rows
			runtime.GC()
		}
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	const modest, tenants = shardCount, 40 // all in one shard
	table, before := newStatisticsTable(), heap()
	for i := range 5 {
		table.Add(run(modest, shapeOf(t, i, 0), 1), table.born)
	}
	for i := range tenants * maxShapes {
		table.Add(run((2+i%tenants)*shardCount, shapeOf(t, i, 2000), time.Second), table.born)
	}
	if got, _ := counts(table, modest, table.born); len(got) != 5 || got[cypher.Shape{}] != 0 {
		t.Errorf("the modest tenant has %d rows, and %d runs were folded", len(got), got[cypher.Shape{}])
	}
	for tenant := range tenants {
		if _, total := counts(table, (2+tenant)*shardCount, table.born); total != maxShapes {
			t.Errorf("tenant %d: got %d runs, want %d", tenant, total, maxShapes)
		}
	}
	if grown := heap() - before; table.shards[0].bytes > maxTableBytes/shardCount || grown > 2*maxTableBytes/shardCount {
		t.Errorf("the shard counts %d bytes, and the heap has grown by %d", table.shards[0].bytes, grown)
	}
	for tenant := range 10_000 {
		table.Add(run((1+tenant)*shardCount, shapeOf(t, 0, 0), 1), table.born)
	}
	if got := table.shards[0].bytes; got > maxTableBytes/shardCount {
		t.Errorf("with more tenants than fit, the shard counts %d bytes", got)
	}
	table.Sweep(table.born, func(tenancy.ID, tenancy.DatabaseID) bool { return false })
	if got := table.shards[0].bytes; got != 0 {
		t.Errorf("without databases, the shard counts %d bytes", got)
	}
}

func TestFigures_TakeNoMinimumFromUncountedRuns(t *testing.T) {
	f := Figures{ProcessorNs: 5}
	for _, other := range []Figures{{Count: 1, Execution: TimingOf(3 * time.Millisecond)}, {ProcessorNs: 2}, {Count: 1, Execution: TimingOf(2 * time.Hour)}} {
		f.Add(&other)
	}
	if f.Count != 2 || f.ProcessorNs != 7 || f.Execution.MinUs != 3000 || f.Execution.TotalUs != 7_200_003_000 {
		t.Errorf("got %+v", f)
	}
}
