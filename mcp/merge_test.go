package mcp_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// written is a call that writes an observation or a relation. The model knows the entity by its own name, whichever alias the call has used.
type written struct {
	episode, subject, object, text string
	topic, replaces                bool
	properties                     object
}

// mergeModel keeps entities apart whether or not they are merged. It knows of a merge only what one field and one erasure then reach.
type mergeModel struct {
	into    map[string]string // for each entity that exists; "" unless it is merged
	aliases map[string][]string
	fields  map[string]object
	log     []written
}

func (m *mergeModel) top(name string) string {
	for m.into[name] != "" {
		name = m.into[name]
	}
	return name
}

func (m *mergeModel) group(name string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.into)), func(other string) bool { return m.top(other) != m.top(name) })
}

// listing returns what holds once all entities are separated.
func (m *mergeModel) listing() []string {
	type key struct{ subject, object, text string }
	holding := map[key]object{}
	for _, w := range m.log {
		own := key{w.subject, w.object, w.text}
		maps.DeleteFunc(holding, func(k key, _ object) bool {
			return k != own && k.subject == w.subject && (w.topic && strings.HasPrefix(k.text, "city") || w.replaces && k.object != "")
		})
		if holding[own] == nil {
			holding[own] = object{}
		}
		maps.Copy(holding[own], w.properties)
	}
	var lines []string
	for name := range m.into {
		lines = append(lines, modelLine(name, "type "+name, slices.Sorted(slices.Values(m.aliases[name])), m.fields[name]))
	}
	for k, properties := range holding {
		lines = append(lines, modelLine(k.subject, k.text, k.object, properties))
	}
	slices.Sort(lines)
	return lines
}

func modelLine(parts ...any) string {
	return strings.NewReplacer("null", "", "{}", "").Replace(string(must(json.Marshal(parts))))
}

func graphListing(t testing.TB, page called) (lines []string) {
	type shown struct {
		Name, EntityType, From, To, RelationType string
		Aliases, Observations                    []string
		Properties                               object
	}
	graph := decoded[struct{ Entities, Relations []shown }](t, page)
	for _, e := range graph.Entities {
		lines = append(lines, modelLine(e.Name, e.EntityType, slices.Sorted(slices.Values(e.Aliases)), e.Properties))
		for _, text := range e.Observations {
			lines = append(lines, modelLine(e.Name, text, "", nil))
		}
	}
	for _, r := range graph.Relations {
		lines = append(lines, modelLine(r.From, r.RelationType, r.To, r.Properties))
	}
	slices.Sort(lines)
	return lines
}

// However merges, writes, separations and erasures follow each other, each entity has in the end exactly what was written under its names.
func TestMerge_MatchesAModelWithoutMerges(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cases := 0
	seed.Check(t, func(r *rapid.T) {
		cases++
		scope, m := fmt.Sprint("case ", cases), &mergeModel{into: map[string]string{}, aliases: map[string][]string{}, fields: map[string]object{}}
		try := func(tool string, arguments object) called {
			arguments["scope"] = scope
			text := string(must(json.Marshal(arguments)))
			r.Log(tool, text)
			return w.call(w.keyA, tool, text)
		}
		call := func(tool string, arguments object) called {
			got := try(tool, arguments)
			if got.failed || got.protocol != "" {
				r.Fatal(got.raw)
			}
			return got
		}
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(r, "") }
		who := func() string { return pick(slices.Sorted(maps.Keys(m.into))...) }
		anyName := func(name string) string { return pick(append([]string{name}, m.aliases[name]...)...) }
		// Each entity has its own spelling of a text, a type and a number, all of which the memory takes for the same.
		spelled := func(name string, spellings ...any) any { return spellings[int(name[0]-'A')%len(spellings)] }
		properties := func(name string) object {
			p := object{}
			for _, key := range []string{"sum", "rate"} {
				if n := rapid.IntRange(0, 2).Draw(r, key); n > 0 {
					p[key] = spelled(name, n, n, fmt.Sprint(n))
				}
			}
			return p
		}
		describe := func(name string, fields object) {
			fields["name"], fields["entityType"], fields["observations"] = anyName(name), "type "+m.top(name), []string{}
			call("create_entities", object{"entities": []object{fields}})
		}
		create := func(name string) {
			m.into[name], m.aliases[name], m.fields[name] = "", nil, object{}
			describe(name, object{})
		}
		separate := func(name string) {
			if top := m.top(name); top != name {
				call("merge_entities", object{"into": top, "names": []string{name}, "undo": true})
				m.into[name] = ""
			}
		}
		for _, name := range []string{"A", "B", "C", "D"} {
			create(name)
		}
		for step := range rapid.IntRange(4, 24).Draw(r, "steps") {
			name, episode := who(), pick("", "mon", "tue")
			switch action := pick("merge", "merge", "merge", "undo", "relate", "relate", "relate", "observe", "city", "turn", "field", "alias", "episode", "entity"); action {
			case "merge":
				into, from := name, m.top(who())
				if m.top(into) == from {
					continue
				}
				values := map[any]bool{}
				for _, member := range slices.Concat(m.group(into), m.group(from)) {
					values[m.fields[member]["tier"]] = true
				}
				delete(values, nil)
				if got := try("merge_entities", object{"into": into, "names": []string{from}}); got.failed != (len(values) > 1) {
					r.Fatalf("got %s for the values %v", got.text, values)
				} else if !got.failed {
					m.into[from] = into
				}
			case "undo":
				separate(name)
			case "relate":
				fact := written{episode: episode, subject: name, object: pick("D", "D", who()), text: spelled(name, "owes", "OWES", "owes").(string), properties: properties(name)}
				relation := object{"from": anyName(name), "to": anyName(fact.object), "relationType": fact.text, "properties": fact.properties}
				if episode == "" {
					call("create_relations", object{"relations": []object{relation}})
				} else {
					fact.replaces = rapid.IntRange(0, 3).Draw(r, "replaces") == 3
					relation["replaces"] = fact.replaces
					call("remember", object{"episode": episode, "relations": []object{relation}})
				}
				m.log = append(m.log, fact)
			case "observe", "city":
				fact := written{episode: episode, subject: name, text: pick("y", spelled(name, "x", " x", "x ").(string))}
				if episode == "" {
					call("add_observations", object{"observations": []object{{"entityName": anyName(name), "contents": []string{fact.text}}}})
				} else {
					observation := object{}
					if fact.topic = action == "city"; fact.topic {
						fact.text, observation["topic"] = pick("city: Oslo", "city: Bonn"), "city"
					} else if strings.Contains(fact.text, " ") { // remember would trim it
						fact.text = "y"
					}
					observation["text"] = fact.text
					call("remember", object{"episode": episode, "entities": []object{{"name": anyName(name), "observations": []object{observation}}}})
				}
				m.log = append(m.log, fact)
			case "turn": // it equals an observation, and leaves nothing
				call("remember", object{"episode": "chat", "messages": []object{{"id": fmt.Sprint(step), "speaker": anyName(name), "text": "y"}}})
			case "field":
				tier := pick("gold", "gold", "iron")
				for _, member := range m.group(name) {
					maps.DeleteFunc(m.fields[member], func(_ string, had any) bool { return had != tier })
				}
				m.fields[name]["tier"] = tier
				describe(name, object{"tier": tier})
			case "alias":
				alias := fmt.Sprint("alias ", step)
				call("remember", object{"entities": []object{{"name": anyName(name), "aliases": []string{alias}}}})
				m.aliases[name] = append(m.aliases[name], alias)
			case "episode":
				episode = cmp.Or(episode, "mon")
				call("forget", object{"episode": episode})
				m.log = slices.DeleteFunc(m.log, func(w written) bool { return w.episode == episode })
			case "entity":
				group := m.group(name)
				// What a fact has ended stays ended when it is erased with its entity, which the log cannot express.
				if slices.ContainsFunc(m.log, func(w written) bool { return w.replaces }) {
					continue
				}
				call("forget", object{"entities": []string{anyName(name)}, "mentions": "none"})
				m.log = slices.DeleteFunc(m.log, func(w written) bool { return slices.Contains(group, w.subject) || slices.Contains(group, w.object) })
				for _, member := range group {
					create(member)
				}
			}
		}
		call("forget", object{"episode": "chat"})
		for _, name := range rapid.Permutation(slices.Sorted(maps.Keys(m.into))).Draw(r, "order") {
			separate(name)
		}
		if got, want := graphListing(t, call("read_graph", object{})), m.listing(); !slices.Equal(got, want) {
			r.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}

// A merge and its undo change no fact of any time. The end that an erased fact has caused may pass into the statements of the fact that it ended.
func TestMerge_UndoRestoresEveryFact(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	start := w.freshScopes()
	seed.Check(t, func(r *rapid.T) {
		tool := start(r)
		call := func(name string, arguments object) called {
			r.Log(name, string(must(json.Marshal(arguments))))
			return tool(name, arguments)
		}
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(r, "") }
		who := func() string { return pick("A", "B", "Bee", "C", "D") }
		facts := func() []memory.Fact { return decoded[memory.Recalled](t, call("recall", allFacts())).Facts }
		dated := func(fact object) object {
			from := rapid.IntRange(1995, 2008).Draw(r, "from")
			if rapid.Bool().Draw(r, "begins") {
				fact["valid_from"] = fmt.Sprint(from)
			}
			if rapid.IntRange(0, 3).Draw(r, "ends") == 3 {
				fact["valid_to"] = fmt.Sprint(from + 2)
			}
			return fact
		}
		call("create_entities", object{"entities": []object{
			{"name": "A", "entityType": "a", "observations": []string{pick("x", "y")}},
			{"name": "B", "entityType": "b", "observations": []string{pick("x", "y ")}, "aliases": []string{"Bee"}, "size": 3},
			{"name": "C", "entityType": "c", "observations": []string{pick("x", "y")}, "aliases": []string{"Sea"}},
			{"name": "D", "entityType": "d", "observations": []string{}},
		}})
		turns, erased := 0, false
		for range rapid.IntRange(1, 14).Draw(r, "steps") {
			lesson := object{"said_at": pick("2000", "2002", "2004", "2006"), "episode": "talk"}
			relation := object{"from": who(), "relationType": "likes", "to": pick("D", who()), pick("sum", "rate"): pick("1", "2")}
			if relation["from"] == "C" {
				relation["relationType"] = "LIKES"
			}
			switch pick("relate", "relate", "observe", "speak", "plain", "erase") {
			case "relate":
				relation["replaces"], relation["takes_over"] = rapid.Bool().Draw(r, "replaces"), pick("", "", "yes") != ""
				lesson["relations"] = []object{dated(relation)}
			case "observe":
				lesson["entities"] = []object{{"name": who(), "observations": []object{dated(object{"text": pick("x", "y"), "topic": pick("home", "home", "diet")})}}}
			case "speak":
				lesson["messages"], lesson["position"] = []object{{"speaker": who(), "text": pick("Yes", "x")}}, turns
				turns++
			case "plain":
				call("create_relations", object{"relations": []object{relation}})
				continue
			case "erase":
				if stored := facts(); len(stored) > 0 {
					erased = true
					call("forget", object{"facts": []string{stored[rapid.IntRange(0, len(stored)-1).Draw(r, "fact")].ID}})
				}
				continue
			}
			call("remember", lesson)
		}
		state := func() string {
			lines := graphListing(t, call("read_graph", object{}))
			for _, f := range facts() {
				for i := 0; erased && f.Repeats != nil && i < len(f.Repeats.Statements); i++ {
					f.Repeats.Statements[i].ValidTo = ""
				}
				f.ID = ""
				lines = append(lines, string(must(json.Marshal(f))))
			}
			slices.Sort(lines)
			return strings.Join(lines, "\n")
		}
		want := state()
		call("merge_entities", object{"into": "A", "names": []string{"B", "C"}})
		for _, name := range rapid.Permutation([]string{"B", "C"}).Draw(r, "order") {
			call("merge_entities", object{"into": "A", "names": []string{name}, "undo": true})
		}
		if got := state(); got != want {
			r.Fatalf("got\n%s\nwant\n%s", got, want)
		}
	})
}

// The first call after a start finds the indexes still being loaded, so its view fails and is made again.
func TestMerge_UndoIsTheFirstCallAfterARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Ann"},{"name":"Bob","observations":["Sings"]}]}`)
	w.works(w.keyA, "merge_entities", `{"into":"Ann","names":["Bob"]}`)
	w.client.CloseIdleConnections()
	w.node.Stop(t)
	w.node.Restart(t)
	if got := w.at(w.node).works(w.keyA, "merge_entities", `{"into":"Ann","names":["Bob"],"undo":true}`); !strings.Contains(got.text, `"observations":1`) {
		t.Errorf("got %s", got.text)
	}
}
