package mcp_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/size"
)

func decoded[T any](t testing.TB, c called) (answer T) {
	t.Helper()
	if err := json.Unmarshal(c.data, &answer); err != nil {
		t.Fatal(err)
	}
	return answer
}

// What is only similar is marked so, and neither another person nor another subject is similar.
func TestSearch_ConfirmsNothingFalsely(t *testing.T) {
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Nancy","observations":["Keeps a rabbit"]}]}`)
	for query, want := range map[string]string{"rabbits": "1 false", "bunny": "1 true", "Susan": "0 false", "invoice": "0 false"} {
		page := decoded[memory.Page](t, w.works(w.keyA, "search_nodes", `{"query":`+quoted(query)+`}`))
		if got := fmt.Sprint(len(page.Entities), page.Note != ""); got != want {
			t.Errorf("%s: got entities and note %s, want %s", query, got, want)
		}
	}
}

// No answer is larger than its budget, and the pages together have everything.
func TestMemory_Budgets(t *testing.T) {
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"hub","observations":[`+repeated(0, 60, `"nöte \u200b\"%d\""`)+`,"`+strings.Repeat("long ", 900)+`"]}],`+
		`"relations":[`+repeated(0, 40, `{"from":"hub","relationType":"has","to":"part %d"}`)+`]}`)
	for _, budget := range []int{500, 777, 3000} {
		within := func(tool, arguments string) called {
			c := w.works(w.keyA, tool, fmt.Sprintf(`{%s,"max_characters":%d}`, arguments, budget))
			if len(c.text) > budget || len(c.data) > budget {
				t.Errorf("%s %s: %d bytes, want at most %d", tool, arguments, len(c.text), budget)
			}
			return c
		}
		for _, query := range []string{"hub", "long", "note zeppelin"} {
			if got := within("recall", `"limit":1000,"query":`+quoted(query)); len(decoded[memory.Recalled](t, got).Facts) == 0 {
				t.Errorf("%s within %d: got no fact", query, budget)
			}
		}
		observations, entities := 0, map[string]bool{}
		for page := (memory.Page{Next: "0-0"}); page.Next != ""; {
			page = decoded[memory.Page](t, within("read_graph", `"cursor":`+quoted(page.Next)))
			for _, e := range page.Entities {
				observations, entities[e.Name] = observations+len(e.Observations), true
				if e.Name != "hub" && !slices.ContainsFunc(page.Relations, func(l memory.Link) bool { return l.To == e.Name }) {
					t.Errorf("%s is on a page without its relation", e.Name)
				}
			}
		}
		if observations != 61 || len(entities) != 41 {
			t.Errorf("pages of %d have %d entities and %d observations, want 41 and 61", budget, len(entities), observations)
		}
	}
}

// Agents on three nodes tell the same facts in different spellings, and contradict each other about one topic.
func TestRemember_AtOnce(t *testing.T) {
	t.Parallel()
	cluster := apitest.Start(t, 3)
	w := worldOf(t, cluster, cluster.Nodes[0])
	var doors []*world
	for _, n := range cluster.Nodes {
		there := w.at(n)
		apitest.WaitFor(t, "the key", func() bool { status, _ := there.message(w.keyA, "ping", map[string]any{}); return status == 200 })
		doors = append(doors, there)
	}
	rounds := size.Long(3, 8)
	for i := range rounds {
		for _, lesson := range []string{
			`{"entities":[{"name":"%[1]s"}]}`,
			`{"entities":[{"name":"%[1]s","observations":["Is here"]}]}`,
			`{"relations":[{"from":"%[1]s","relationType":"uses","to":"hub"}]}`,
			`{"entities":[{"name":"hub","properties":{"Last_user":"%[1]s"}}]}`,
		} {
			var agents sync.WaitGroup
			for agent := range 3 {
				agents.Go(func() {
					if got := doors[agent].call(w.keyA, "remember", fmt.Sprintf(lesson, fmt.Sprint("Jürgen ", i))); got.failed {
						t.Error(got.text)
					}
				})
			}
			agents.Wait()
		}
	}
	for pattern, want := range map[string]int{
		"(:Entity)": rounds + 1, "({text: 'Is here'})": rounds, "()-[:uses]->()": rounds,
		"({topic: 'Last_user'})": rounds, "(f {topic: 'Last_user'}) WHERE f.valid_to IS NULL": 1,
	} {
		if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH "+pattern+" RETURN count(*)"))); got != fmt.Sprint(want) {
			t.Errorf("%s: got %s, want %d", pattern, got, want)
		}
	}
}

// BenchmarkMemory measures calls over HTTP. The memory has 100 000 facts about 10 000 entities, with words by Zipf's law.
func BenchmarkMemory(b *testing.B) {
	w := newWorld(b)
	random := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(random, 1.1, 10, 20_000)
	word := func(n int) (text string) {
		for n += 100; n > 0; n /= 70 {
			text += string("bdfgklmnprstvz"[n%14]) + string("aeiou"[n/14%5])
		}
		return text
	}
	words := func(n int) (text string) {
		for range n {
			text += " " + word(int(zipf.Uint64()))
		}
		return text
	}
	name := func(i int) string { return word(30_000+i%300) + " " + word(40_000+i/3) }
	known := 0
	lesson := func(size int) string {
		var entities, relations []string
		for ; size > 0; size, known = size-1, known+1 {
			for range 8 {
				entities = append(entities, fmt.Sprintf(`{"name":%q,"entityType":"person","observations":[%q]}`, name(known), words(8)))
			}
			for _, kind := range []string{"knows", "works_with"} {
				relations = append(relations, fmt.Sprintf(`{"from":%q,"relationType":%q,"to":%q}`, name(known), kind, name(random.IntN(known+1))))
			}
		}
		return `{"entities":[` + strings.Join(entities, ",") + `],"relations":[` + strings.Join(relations, ",") + `]}`
	}
	for range 20 {
		w.works(w.keyA, "remember", lesson(500))
	}
	measure := func(title, key, tool string, arguments func() string) {
		b.Run(title, func(b *testing.B) {
			var times []time.Duration
			for b.Loop() {
				text := arguments()
				began := time.Now()
				w.works(key, tool, text)
				times = append(times, time.Since(began))
			}
			slices.Sort(times)
			b.ReportMetric(times[len(times)/2].Seconds()*1000, "p50-ms")
		})
	}
	ask := func(text string) string { return `{"query":` + quoted(text) + `}` }
	measure("recall/words", w.keyA, "recall", func() string { return ask(words(3)) })
	measure("recall/name", w.keyA, "recall", func() string { return ask("who works with " + name(random.IntN(known)) + " on" + words(1)) })
	measure("recall/typo", w.keyA, "recall", func() string { return ask(name(random.IntN(known)) + "x" + words(1)) })
	measure("remember300", w.keyA, "remember", func() string { return lesson(30) })
	for range 4 {
		w.works(w.keyB, "remember", inScope("user", lesson(50)))
	}
	measure("scope2000/recall", w.keyB, "recall", func() string { return inScope("user", ask(words(3))) })
	measure("scope2000/remember10", w.keyB, "remember", func() string { return inScope("user", lesson(1)) })
	history := repeated(0, 2000, `{"text":"state %d","topic":"state"}`)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Sensor","observations":[`+history+`]}]}`)
	measure("remember/topic2000", w.keyA, "remember", func() string {
		known++
		return fmt.Sprintf(`{"entities":[{"name":"Sensor","properties":{"state":%d}}]}`, known)
	})
	measure("recall/date", w.keyA, "recall", func() string { return ask(words(3) + " today") }) // on which all facts were said
	measure("create5000", w.keyB, "create_entities", func() string {
		known += 5000
		return `{"entities":[` + repeated(known, known+5000, `{"name":"entity %d","entityType":"thing","observations":["is there"]}`) + `]}`
	})
}
