package mcp_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// Without its indexes of scopes and sources a recall reads the whole memory, and is the reference for one that has them.
func TestRecall_IndexesAgreeWithAScan(t *testing.T) {
	t.Parallel()
	indexed, scanned := newWorld(t), newWorld(t)
	random := rand.New(rand.NewPCG(7, 7))
	pick := func(among ...any) any { return among[random.IntN(len(among))] }
	month := func() string { return fmt.Sprintf("202%d-%02d", random.IntN(3), pick(1, 2, 12)) }
	episode := func() any { return pick("a", "A", `<"é">`, "2021-01-01", strings.Repeat("long ", 20), nil) }
	both := func(tool string, arguments object) {
		t.Helper()
		text := string(must(json.Marshal(arguments)))
		if got, want := indexed.works(indexed.keyA, tool, text).text, scanned.works(scanned.keyA, tool, text).text; got != want {
			t.Fatalf("%s %.300s: got\n%s\nwant\n%s", tool, text, got, want)
		}
	}
	both("remember", object{
		"said_at": "2010-07", "speaker": "Zoë", "relations": json.RawMessage("[" + repeated(0, 1000, `{"from":"hub","relationType":"likes","to":"p%d"}`) + "]"),
	})
	for i := range size.Long(50, 150) {
		scope, said := pick(nil, "ann", "ben"), fmt.Sprintf("%s-%02dT00:00:00.%03dZ", month(), pick(1, 5, 28), i)
		lesson := object{"scope": scope, "said_at": said, "episode": episode(), "speaker": pick("Zoë", "Al", nil)}
		switch from, to := pick(month(), nil), pick("2024", nil, nil); i % 3 {
		case 0:
			lesson["entities"] = []object{{"name": pick("A", "B"), "observations": []object{{"text": pick("p", "q", "r"), "topic": pick("x", nil), "valid_from": from, "valid_to": to}}}}
		case 1:
			lesson["relations"] = []object{{"from": pick("A", "B"), "relationType": pick("likes", "owes"), "to": pick("C", "D"), "valid_from": from, "valid_to": to}}
		default:
			lesson["messages"] = []object{{"id": fmt.Sprint(i), "speaker": pick("Zoë", "Al"), "text": pick("tea", "green tea", "chess")}}
		}
		if both("remember", lesson); i%20 == 19 {
			both("forget", object{"scope": scope, "episode": "a"})
			both("create_entities", object{"scope": scope, "entities": []object{{"name": "A", "entityType": "t", "observations": []string{"listed"}}}})
		}
		for _, name := range []string{"nexus_memory_words_scoped", "nexus_memory_sources", "nexus_memory_sources_scoped"} {
			scanned.cypher(scanned.keyA, "DROP INDEX "+name+" IF EXISTS")
		}
		for _, query := range []any{nil, pick("green tea", "tea in January", "28 December", month(), "chess in 2021")} {
			both("recall", object{
				"scope": scope, "query": query, "history": pick(true, false), "limit": pick(2, 30), "max_characters": 30_000,
				"episode": pick(episode(), nil, nil), "speaker": pick("ZOË", nil, nil), "from": pick(month(), nil, nil), "to": pick("2022", nil),
			})
		}
	}
	if got := fmt.Sprint(firstCell(indexed.cypher(indexed.keyA, "SHOW FULLTEXT INDEXES YIELD name RETURN count(*)"))); got != "5" {
		t.Errorf("got %s full-text indexes, want two of words and three of sources", got)
	}
}

// Allocations stand in for processor time, since they do not depend on the machine.
func TestRecall_DoesNotReadTheWholeMemory(t *testing.T) {
	w := newWorld(t)
	for _, scope := range []string{"", "ann"} {
		for i := range 3 {
			messages := repeated(2000*i, 2000*i+2000, `{"speaker":"user","text":"a note with the number %d"}`)
			w.works(w.keyA, "remember", inScope(scope, fmt.Sprintf(`{"episode":"e%[1]d","said_at":"202%[1]d-05-07","messages":[%s]}`, i, messages)))
		}
	}
	cost := func(arguments string) float64 {
		return testing.AllocsPerRun(3, func() { w.works(w.keyA, "recall", arguments) })
	}
	const plain = `{"query":"note 77"}`
	within := func(times float64, arguments string) {
		t.Helper()
		if got, base := cost(arguments), cost(plain); got > times*base {
			t.Errorf("%s takes %.0f allocations, want at most %.0f times %.0f", arguments, got, times, base)
		}
	}
	within(2, inScope("ann", plain))
	for _, arguments := range []string{`{}`, `{"episode":"e0"}`, `{"query":"note in May 2021"}`, `{"query":"note","speaker":"user"}`} {
		within(5, arguments)
		within(5, inScope("ann", arguments))
	}
	if got := w.works(w.keyA, "recall", `{"query":"77 2077 4077 on 7 May 2021","limit":1}`).text; !strings.Contains(got, "number 2077") {
		t.Errorf("an early fact of a crowded day: got %s", got)
	}

	// An earlier release did not give facts their scope. They are found all the same, and the next write indexes them.
	want := w.works(w.keyA, "recall", inScope("ann", plain)).text
	w.cypher(w.keyA, "MATCH (f:ScopedFact) REMOVE f.memory_scope")
	if got := w.works(w.keyA, "recall", inScope("ann", plain)).text; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	w.works(w.keyA, "remember", `{"scope":"ann","entities":[{"name":"user"}]}`)
	within(2, inScope("ann", plain))
}
