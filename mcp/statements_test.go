package mcp_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/size"
)

// randomLesson returns a call of remember with one statement, about entities whose names end in @. Few values are used, so that
// statements repeat, overlap and contradict each other. Each has its own time of saying.
func randomLesson(random *rand.Rand, number int) (lesson map[string]any) {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	said := map[string]any{}
	from := 2010 + random.IntN(6)
	if random.IntN(3) > 0 {
		said["valid_from"] = fmt.Sprint(from)
	}
	if random.IntN(4) == 0 {
		said["valid_to"] = fmt.Sprint(from + 1 + random.IntN(3))
	}
	lesson = map[string]any{"episode": pick("a", "b", "c"), "speaker": pick("x", "y"), "said_at": fmt.Sprintf("%d-01-%02d", 2010+random.IntN(9), 1+number)}
	if random.IntN(3) == 0 {
		if said["text"] = pick("one", "two", "three"); random.IntN(4) > 0 {
			said["topic"] = pick("home", "home", "diet")
		}
		lesson["entities"] = []any{map[string]any{"name": "Ed@", "observations": []any{said}}}
		return lesson
	}
	said["from"], said["relationType"], said["to"] = pick("Ed@", "Ed@", "Flo@"), "works_at", pick("Acme@", "Globex@")
	said["replaces"], said["takes_over"] = random.IntN(2) == 0, random.IntN(5) == 0
	if random.IntN(3) == 0 {
		said[pick("role", "role", "site")] = pick("p", "q")
	}
	lesson["relations"] = []any{said}
	return lesson
}

// TestStatements_OrderDoesNotMatterAndForgettingUndoes tells the same statements in two orders, and compares a memory that forgot an
// episode with one that never heard it.
func TestStatements_OrderDoesNotMatterAndForgettingUndoes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for seed := range uint64(size.Long(6, 25)) {
		random := rand.New(rand.NewPCG(seed, 48))
		var lessons []map[string]any
		for i := range 2 + random.IntN(11) {
			lessons = append(lessons, randomLesson(random, i))
		}
		tell := func(suffix string, lessons []map[string]any) {
			for _, lesson := range lessons {
				text, _ := json.Marshal(lesson)
				w.works(w.keyA, "remember", strings.NewReplacer("@", " "+suffix, `"episode":"`, `"episode":"`+suffix).Replace(string(text)))
			}
		}
		compare := func(what, a, b string) {
			if got, want := w.timeline(a), w.timeline(b); got != want {
				told, _ := json.Marshal(lessons)
				t.Fatalf("seed %d, %s: got\n%s\nwant\n%s\nafter %s", seed, what, got, want, told)
			}
		}
		shuffled := slices.Clone(lessons)
		random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		tell("V1", lessons)
		tell("V2", shuffled)
		compare("in another order", "V2", "V1")
		w.works(w.keyA, "forget", `{"episode":"V1a"}`)
		tell("V3", slices.DeleteFunc(shuffled, func(lesson map[string]any) bool { return lesson["episode"] == "a" }))
		compare("after forgetting", "V1", "V3")
		w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
	}
}

// timeline returns the entities whose names have a suffix, and all that recall says of their facts, without ids and the suffix.
func (w *world) timeline(suffix string) string {
	lines := []string{fmt.Sprint(w.cypher(w.keyA, "MATCH (e:Entity) WHERE e.name ENDS WITH '"+suffix+"' RETURN e.name ORDER BY e.name")["rows"])}
	for _, f := range decoded[memory.Recalled](w.t, w.works(w.keyA, "recall", `{"history":true,"limit":1000,"max_characters":60000}`)).Facts {
		if f.ID = ""; strings.HasSuffix(f.Entity, suffix) {
			line, _ := json.Marshal(f)
			lines = append(lines, string(line))
		}
	}
	slices.Sort(lines)
	return strings.ReplaceAll(strings.Join(lines, "\n"), suffix, "")
}

func TestSearch_PutsTheMatchesOfALargeEntityFirst(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	notes := repeated(0, 500, `"an ordinary note, long enough to fill a page, number %d"`)
	w.works(w.keyA, "create_entities", `{"entities":[{"name":"Diary","entityType":"book","observations":[`+notes+`,"Saw a zeppelin"]}]}`)
	seen := 0
	for page := (memory.Page{Next: "0-0"}); page.Next != ""; seen += len(page.Entities[0].Observations) {
		page = decoded[memory.Page](t, w.works(w.keyA, "search_nodes", `{"query":"zeppelins","cursor":`+quoted(page.Next)+`}`))
		if got := page.Entities[0].Observations[0]; seen == 0 && got != "Saw a zeppelin" {
			t.Errorf("the first observation is %q, want the match", got)
		}
	}
	if seen != 501 {
		t.Errorf("the pages have %d observations, want 501", seen)
	}
}
