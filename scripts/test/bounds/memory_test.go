package bounds

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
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

// probe is a memory.Database that writes nothing, and gives each view a checkpoint of the test.
type probe struct {
	*rig
	newPace func() func(charged int64) error
}

func (probe) Run(string, *value.Map) error { return nil }

func (p probe) View(view query.Viewer) error {
	request := statement.Request{Principal: apitest.Authenticate(p.t, p.node, p.key), Permission: tenancy.PermissionCypherRead, ReadOnly: true}
	return p.node.Service.View(p.t.Context(), request, func(g *graph.Graph, _ func(int64) error) error { return view(g, p.newPace()) })
}

// watchHeap returns a checkpoint that fails if the heap has grown by more than is charged.
func watchHeap() func(charged int64) error {
	live := func() int64 {
		runtime.GC()
		return int64(read("/gc/heap/live:bytes")[0].Value.Uint64())
	}
	allocated := func() int64 { return int64(read("/gc/heap/allocs:bytes")[0].Value.Uint64()) }
	base, paced, sampled := live(), allocated(), allocated()
	return func(charged int64) error {
		now := allocated()
		if now-paced > max(maxUnpaced, charged/2) { // a map that doubles cannot pause
			return fmt.Errorf("%d MiB were allocated without a checkpoint, before %s", (now-paced)>>20, callers())
		}
		if paced = now; now-sampled < max(maxUncharged, charged/4) {
			return nil
		}
		sampled = now
		if held := live() - base; float64(held) > maxUncharged+maxHeldShare*float64(charged) {
			return fmt.Errorf("%d KiB are held and %d KiB charged, in %s", held>>10, charged>>10, callers())
		}
		return nil
	}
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

// memoryFills store facts of one form about the entities n1 to n20. With a scale of 100 in the place of #, they fill much of the plan.
var memoryFills = map[string]string{
	"items": "UNWIND range(1, 20) AS i CREATE (:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: [j IN range(1, 10 * #) | i + '.' + j]})",
	"nodes": "UNWIND range(1, 20) AS i CREATE (e:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: []}) WITH e, i UNWIND range(1, 4 * #) AS j " +
		"CREATE (:ScopedFact {memory_scope: 'u', text: i + '.' + j, about: e.name, topic: 't' + i + '.' + j % #, said_at: datetime() - duration({days: j})})-[:ABOUT]->(e)",
	"relations": "UNWIND range(1, 20 + 2 * #) AS i CREATE (e:ScopedEntity {memory_scope: 'u', memory_fields: [], name: 'n' + i, observations: []}) " +
		"WITH collect(e) AS all UNWIND all[..20] AS a UNWIND all[20..] AS b UNWIND range(1, 5) AS j CREATE (a)-[:$('R' + j) {memory_fields: ['w'], w: j}]->(b)",
}

// memoryCalls returns calls about those entities, whose lists grow with the scale.
func memoryCalls(scale int) map[string]func(context.Context, memory.Memory) error {
	names := numbered(20, func(name string) string { return name })
	saying := func(count int) []memory.Entity {
		return numbered(20, func(name string) memory.Entity {
			return memory.Entity{Name: name, Observations: numbered(count, func(text string) memory.Observation { return memory.Observation{Text: text} })}
		})
	}
	relations := numbered(50*scale, func(name string) memory.Relation {
		return memory.Relation{Subject: "n1", Type: "KNOWS", Object: name + "x", Properties: memory.Properties{"since": value.Int(1)}}
	})
	messages := numbered(50*scale, func(id string) memory.Message { return memory.Message{Speaker: "n1", Text: id, ID: id} })
	failure := func(_ any, err error) error { return err }
	return map[string]func(context.Context, memory.Memory) error{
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
			return failure(m.DeleteObservations(c, saying(10*scale), 1))
		},
		"add one":          func(c context.Context, m memory.Memory) error { return failure(m.AddObservations(c, saying(1))) },
		"create entities":  func(c context.Context, m memory.Memory) error { return failure(m.CreateEntities(c, saying(10*scale))) },
		"create relations": func(c context.Context, m memory.Memory) error { return failure(m.CreateRelations(c, relations)) },
		"remember observations": func(c context.Context, m memory.Memory) error {
			return failure(m.Remember(c, memory.Lesson{Entities: saying(5 * scale), Episode: "e"}, 20))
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
}

// eachMemoryCall runs a subtest for each call on each form of facts. The small size has only some of the pairs.
func eachMemoryCall(t *testing.T, scale int, test func(*rig, func(memory.Database) error)) {
	for form, fill := range memoryFills {
		r := newEmptyRig(t)
		r.run(strings.ReplaceAll(fill, "#", strconv.Itoa(scale)))
		for name, call := range memoryCalls(scale) {
			if size.IsLong() || name == "merge" || form == "items" {
				t.Run(form+"/"+name, func(t *testing.T) {
					r.t = t
					test(r, func(d memory.Database) error {
						return call(t.Context(), memory.Memory{Database: d, Scope: "u", Marks: true, Size: func(any) int { return 100 }})
					})
				})
			}
		}
	}
}

func TestMemory_ChargesWhatItHolds(t *testing.T) {
	eachMemoryCall(t, 100, func(r *rig, call func(memory.Database) error) {
		if call(probe{r, watchHeap}) == nil {
			return
		}
		// The heap is also that of the node, which may have been flushing its store. A missing charge shows every time.
		if err := call(probe{r, watchHeap}); err != nil {
			r.t.Errorf("%v: %v", err, errors.Unwrap(err))
		}
	})
}

// A plan that is stopped is incomplete, which the rest of its code must bear.
func TestMemory_StopsAtEveryCheckpoint(t *testing.T) {
	stop := apierror.New(apierror.Conflict, "stopped by the test")
	for _, scale := range size.Long([]int{1}, []int{1, 2, 3}) {
		eachMemoryCall(t, scale, func(r *rig, call func(memory.Database) error) {
			for allowed := 0; ; allowed++ {
				passed := 0
				pace := func(int64) error {
					if passed++; passed > allowed {
						return stop
					}
					return nil
				}
				err := call(probe{r, func() func(int64) error { return pace }})
				if stopped := passed > allowed; stopped != (err != nil) || stopped && apierror.CodeOf(err) != stop.Code {
					r.t.Fatalf("after %d checkpoints: got %v", allowed, err)
				} else if !stopped {
					return
				}
			}
		})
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

func TestMemory_ErasesAnEntityWithAllRelationshipsOfThePlan(t *testing.T) {
	for name, arguments := range map[string]string{"delete_entities": `{"entityNames":["n0"]}`, "forget": `{"entities":["n0"],"mentions":"none"}`} {
		r := newEmptyRigOf(t, longScale) // whose node has as much memory as the plan allows a query
		r.run("UNWIND range(0, 4900) AS i CREATE (e:Entity {memory_fields: [], name: 'n' + i, observations: []}) " +
			"WITH collect(e) AS all UNWIND all[1..] AS b UNWIND range(1, 10) AS j WITH all[0] AS a, b, j CREATE (a)-[:$('R' + j) {memory_fields: []}]->(b)")
		var answer struct {
			Result struct {
				Content           []struct{ Text string }
				StructuredContent struct{ Deleted memory.Counts }
			}
		}
		r.must(http.MethodPost, "/mcp", tool{Name: name}.call(arguments), &answer)
		if got, want := answer.Result.StructuredContent.Deleted, (memory.Counts{Entities: 1, Relations: 49_000}); got != want {
			t.Errorf("%s has deleted %+v, want %+v: %.300v", name, got, want, answer.Result.Content)
		}
	}
}

// Cypher can put a long list into any property that the memory reads.
func TestMemory_DecodesNothingThatIsRefused(t *testing.T) {
	const allowed = 4 << 20
	for _, property := range []string{"name", "entityType", "aliases", "observations", "other"} {
		r := newEmptyRigOf(t, longScale)
		r.run(strings.ReplaceAll(memoryFills["relations"], "#", "1"))
		r.run("MATCH (e:ScopedEntity {name: 'n2'}) SET e." + property + " = [i IN range(1, 700000) | 1]")
		for name, call := range memoryCalls(1) {
			pace := func(charged int64) error {
				if charged > allowed {
					return apierror.New(apierror.QueryLimitExceeded, "refused by the test")
				}
				return nil
			}
			allocated := func() uint64 {
				before := read("/gc/heap/allocs:bytes")[0].Value.Uint64()
				_ = call(t.Context(), memory.Memory{Database: probe{r, func() func(int64) error { return pace }}, Scope: "u", Marks: true, Size: func(any) int { return 100 }})
				return read("/gc/heap/allocs:bytes")[0].Value.Uint64() - before
			}
			if first := allocated(); first > 3*allowed && allocated() > 3*allowed { // the node's own flushes share the heap
				t.Errorf("%s has decoded the list in %s", name, property)
			}
		}
	}
}
