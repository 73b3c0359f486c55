package bounds

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// The memory's tools estimate what their plans take. These tests compare the estimates with the heap.

const (
	// A call may hold maxUncharged plus maxHeldShare times what it has charged.
	maxUncharged, maxHeldShare = 2 << 20, 1.25
	// maxUnpaced is how much a call may allocate between two checkpoints. That stands for time, and does not depend on the machine.
	maxUnpaced = 8 << 20
)

// heapProbe is a memory.Database that writes nothing, and fails its test if a view holds more than it has charged.
type heapProbe struct{ *rig }

func (heapProbe) Run(string, *value.Map) error { return nil }

func (p heapProbe) View(view query.Viewer) error {
	request := statement.Request{Principal: apitest.Authenticate(p.t, p.node, p.key), Function: tenancy.PermissionCypherRead, ReadOnly: true}
	return p.node.Service.View(p.t.Context(), request, func(g *graph.Graph, _ func(int64) error) error {
		live := func() int64 {
			runtime.GC()
			return int64(read("/gc/heap/live:bytes")[0].Value.Uint64())
		}
		allocated := func() int64 { return int64(read("/gc/heap/allocs:bytes")[0].Value.Uint64()) }
		base, paced, sampled := live(), allocated(), allocated()
		var peak, peakCharge int64
		defer func() { p.t.Logf("%d KiB held, %d KiB charged", peak>>10, peakCharge>>10) }()
		return view(g, func(charged int64) error {
			now := allocated()
			if now-paced > max(maxUnpaced, charged/2) { // a map that doubles cannot pause
				return fmt.Errorf("%d MiB were allocated without a checkpoint, before %s", (now-paced)>>20, callers())
			}
			if paced = now; now-sampled < max(maxUncharged, charged/4) {
				return nil
			}
			held := live() - base
			if sampled, peak, peakCharge = now, max(peak, held), max(peakCharge, charged); float64(held) > maxUncharged+maxHeldShare*float64(charged) {
				return fmt.Errorf("%d KiB are held and %d KiB charged, in %s", held>>10, charged>>10, callers())
			}
			return nil
		})
	})
}

func callers() (places string) {
	for skip := 3; skip < 8; skip++ {
		_, file, line, _ := runtime.Caller(skip)
		places += fmt.Sprintf(" %s:%d", filepath.Base(file), line)
	}
	return places
}

func numbered[T any](count int, item func(name string) T) []T {
	list := make([]T, count)
	for i := range list {
		list[i] = item(fmt.Sprint("n", i+1))
	}
	return list
}

// memoryFills store about 20 000 facts of one form about the entities n1 to n20.
var memoryFills = map[string]string{
	"items": "UNWIND range(1, 20) AS i CREATE (:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: [j IN range(1, 1000) | i + '.' + j]})",
	"nodes": "UNWIND range(1, 20) AS i CREATE (e:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: []}) WITH e, i UNWIND range(1, 450) AS j " +
		"CREATE (:ScopedFact {memory_scope: 'u', text: i + '.' + j, about: e.name, topic: 't' + i + '.' + j % 100, said_at: datetime() - duration({days: j})})-[:ABOUT]->(e)",
	"relations": "UNWIND range(1, 200) AS i CREATE (e:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: []}) " +
		"WITH collect(e) AS all UNWIND all[..20] AS a UNWIND all[20..] AS b UNWIND range(1, 5) AS j CREATE (a)-[:$('R' + j) {memory_fields: ['w'], w: j}]->(b)",
}

func TestMemory_ChargesWhatItHolds(t *testing.T) {
	if size.RaceDetector {
		return // it distorts the heap
	}
	names := numbered(20, func(name string) string { return name })
	saying := func(count int) []memory.Entity {
		return numbered(20, func(name string) memory.Entity {
			return memory.Entity{Name: name, Observations: numbered(count, func(text string) memory.Observation { return memory.Observation{Text: text} })}
		})
	}
	relations := numbered(5000, func(name string) memory.Relation {
		return memory.Relation{Subject: "n1", Type: "KNOWS", Object: name + "x", Properties: memory.Properties{"since": value.Int(1)}}
	})
	messages := numbered(5000, func(id string) memory.Message { return memory.Message{Speaker: "n1", Text: id, ID: id} })
	failure := func(_ any, err error) error { return err }
	calls := map[string]func(context.Context, memory.Memory) error{
		"merge": func(c context.Context, m memory.Memory) error { return failure(m.Merge(c, "n1", names, 20)) },
		"forget": func(c context.Context, m memory.Memory) error {
			return failure(m.Forget(c, memory.Selection{Entities: names, Mentions: memory.Choice{Made: true}}))
		},
		"forget by time": func(c context.Context, m memory.Memory) error {
			return failure(m.Forget(c, memory.Selection{Said: memory.Span{To: time.Now()}}))
		},
		"erase":  func(c context.Context, m memory.Memory) error { return failure(m.EraseScope(c, 20)) },
		"delete": func(c context.Context, m memory.Memory) error { return failure(m.DeleteEntities(c, names, 20)) },
		"delete missing": func(c context.Context, m memory.Memory) error {
			return failure(m.DeleteObservations(c, saying(1000), 1))
		},
		"add one":          func(c context.Context, m memory.Memory) error { return failure(m.AddObservations(c, saying(1))) },
		"create entities":  func(c context.Context, m memory.Memory) error { return failure(m.CreateEntities(c, saying(1000))) },
		"create relations": func(c context.Context, m memory.Memory) error { return failure(m.CreateRelations(c, relations)) },
		"remember observations": func(c context.Context, m memory.Memory) error {
			return failure(m.Remember(c, memory.Lesson{Entities: saying(500), Episode: "e"}, 20))
		},
		"remember relations": func(c context.Context, m memory.Memory) error {
			return failure(m.Remember(c, memory.Lesson{Relations: relations}, 20))
		},
		"remember messages": func(c context.Context, m memory.Memory) error {
			return failure(m.Remember(c, memory.Lesson{Messages: messages, Episode: "e"}, 20))
		},
		"recall": func(_ context.Context, m memory.Memory) error {
			return failure(m.Recall(memory.Question{Text: "n1 n2 1.1 R1", Limit: 100, Budget: 20000}))
		},
		"latest": func(_ context.Context, m memory.Memory) error {
			return failure(m.Recall(memory.Question{Limit: 100, Budget: 20000}))
		},
		"open": func(_ context.Context, m memory.Memory) error {
			return failure(m.Open(names, memory.Paging{Limit: 100, Budget: 20000}))
		},
		"connect": func(_ context.Context, m memory.Memory) error {
			return failure(m.Connect(memory.Route{A: "n1", B: "n2", MaxHops: 4, Limit: 10}))
		},
	}
	for form, fill := range memoryFills {
		r := newEmptyRig(t)
		r.run(fill)
		for name, call := range calls {
			if size.IsLong() || name == "merge" || form == "items" {
				t.Run(form+"/"+name, func(t *testing.T) {
					r.t = t
					if err := call(t.Context(), memory.Memory{Database: heapProbe{r}, Scope: "u", Marks: true, Size: func(any) int { return 100 }}); err != nil {
						t.Errorf("%v: %v", err, errors.Unwrap(err))
					}
				})
			}
		}
	}
}

// A scope that fills much of the plan's storage can be erased by one call, although its facts would not fit into a query's memory.
func TestMemory_ErasesALargeScope(t *testing.T) {
	r := newEmptyRig(t)
	r.run("UNWIND range(1, 400) AS i CREATE (:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: [j IN range(1, 1000) | toString(j)]})")
	var answer struct {
		Result struct {
			StructuredContent struct{ Deleted memory.Counts }
		}
	}
	r.must(http.MethodPost, "/mcp", tool{Name: "forget"}.call(`{"scope":"u","everything":true}`), &answer)
	if got, want := answer.Result.StructuredContent.Deleted, (memory.Counts{Entities: 400, Observations: 400_000}); got != want {
		t.Errorf("deleted %+v, want %+v", got, want)
	}
}
