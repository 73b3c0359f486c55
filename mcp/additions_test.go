package mcp_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// Whatever the tools are called for, and whether they refuse, each thing that Cypher has added is still there exactly once.
func TestMemory_KeepsEveryAddition(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cases := 0
	seed.Check(t, func(t *rapid.T) {
		cases++
		scope, pick := fmt.Sprint("case ", cases), func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		who, kind := func() string { return pick("Ann", "Bob", "Cy") }, func() string { return pick("pays", "visits") }
		entity := func(variable string) string {
			return fmt.Sprintf("(%s:ScopedEntity {memory_scope: '%s', name: '%s'})", variable, scope, who())
		}
		call := func(tool string, arguments object) bool {
			arguments["scope"] = scope
			got := w.call(w.keyA, tool, string(must(json.Marshal(arguments))))
			if got.failed && !strings.HasPrefix(got.text, "BAD_REQUEST") && !strings.HasPrefix(got.text, "NOT_FOUND") {
				t.Fatalf("%s %v: %s", tool, arguments, got.text)
			}
			return !got.failed
		}
		relation := func() []object {
			return []object{{"from": who(), "relationType": kind(), "to": who(), "role": pick("a", "b")}}
		}
		call("remember", object{"episode": "mon", "entities": []object{{"name": "Ann", "observations": []string{"x"}}, {"name": "Bob"}, {"name": "Cy"}}, "relations": relation()})
		var added []string
		for i := range 10 {
			mark := fmt.Sprintf("added%d", i)
			switch pick("add", "add", "remember", "remember", "relate", "merge", "episode", "entity", "delete") {
			case "add":
				query := pick("MATCH "+entity("x"), "MATCH "+entity("a")+"-[x]-()", "MATCH "+entity("a")+"<-[:ABOUT]-(x)", "MATCH "+entity("a")+", "+entity("b")+" CREATE (a)-[x:"+kind()+"]->(b)",
					"MATCH "+entity("a")+"<-[:ABOUT]-(f) WITH a, f LIMIT 1 CREATE "+pick("(a)-[x:PINNED]->(f)", "(f)-[x:CITES]->(a)", "(f)-[x:SEEN]->(f)"))
				if firstCell(w.cypher(w.keyA, fmt.Sprintf("%s WITH x LIMIT 1 SET x.%s = '%s' RETURN count(x)", query, mark, scope))) == json.Number("1") {
					added = append(added, mark)
				}
			case "remember":
				call("remember", object{"episode": pick("mon", "tue"), "relations": relation(), "entities": []object{{"name": who(), "observations": []string{"x"}}}})
			case "relate":
				call("create_relations", object{"relations": relation()})
			case "merge":
				call("merge_entities", object{"into": who(), "names": []string{who()}, "undo": rapid.IntRange(0, 3).Draw(t, "undo") == 0})
			case "episode":
				call("forget", object{"episode": pick("mon", "tue")})
			case "entity":
				call("forget", object{"entities": []string{who()}, "mentions": "all"})
			default:
				call("delete_relations", object{"relations": relation()})
			}
		}
		erased := call("forget", object{"everything": true})
		left := firstCell(w.cypher(w.keyA, "CALL () { MATCH (x) RETURN x UNION ALL MATCH ()-[x]->() RETURN x } UNWIND keys(x) AS key WITH x, key "+
			"WHERE key STARTS WITH 'added' AND x[key] = '"+scope+"' WITH key ORDER BY key RETURN collect(key)"))
		if fmt.Sprint(left) != fmt.Sprint(added) {
			t.Fatalf("got %v, want %v", left, added)
		}
		// An addition shields nothing that the memory has written, unless the call was refused.
		own := firstCell(w.cypher(w.keyA, "MATCH (:ScopedEntity {memory_scope: '"+scope+"'})-[x]->() RETURN count(x.role) + count(x.said_at)"))
		if erased && own != json.Number("0") {
			t.Fatalf("the relations have kept %v of the memory's properties", own)
		}
	})
}

func TestMemory_GuardsWhatItReadsAgainstAnotherWriter(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i := range 20 {
		w.works(w.keyA, "remember", fmt.Sprintf(`{"entities":[{"name":"A%d"},{"name":"B"}]}`, i))
		w.works(w.keyA, "remember", fmt.Sprintf(`{"episode":"e%d","relations":[{"from":"A%[1]d","relationType":"knows","to":"B"}]}`, i))
		var writers sync.WaitGroup
		var set called
		for _, kind := range []string{"person", "country"} {
			writers.Go(func() {
				w.call(w.keyA, "remember", fmt.Sprintf(`{"entities":[{"name":"A%d","entityType":%q,"observations":[%[2]q]}]}`, i, kind))
			})
		}
		writers.Go(func() { w.call(w.keyA, "forget", fmt.Sprintf(`{"episode":"e%d"}`, i)) })
		writers.Go(func() {
			set = w.call(w.keyA, "write_cypher", fmt.Sprintf(`{"query":"MATCH (:Entity {name: 'A%d'})-[r:knows]->() SET r.app = 1 RETURN 1"}`, i))
		})
		writers.Go(func() {
			w.call(w.keyA, "create_entities", fmt.Sprintf(`{"entities":[{"name":"Al%d","entityType":"t","observations":[]}]}`, i))
		})
		writers.Go(func() {
			w.call(w.keyA, "remember", fmt.Sprintf(`{"entities":[{"name":"Alan%d","aliases":["Al%[1]d"]}]}`, i))
		})
		writers.Wait()
		if got := firstCell(w.cypher(w.keyA, fmt.Sprintf("MATCH (e:Entity) WHERE e.name = 'Al%d' OR 'Al%[1]d' IN e.aliases RETURN count(e)", i))); got != json.Number("1") {
			t.Fatalf("%v entities answer to one name", got)
		}
		got := firstCell(w.cypher(w.keyA, fmt.Sprintf("MATCH (e:Entity {name: 'A%d'}) RETURN [COUNT { (e)<-[:ABOUT]-() }, COUNT { (e)-[:knows]->() }]", i)))
		if want := fmt.Sprintf("[1 %v]", set.structured["row_count"]); fmt.Sprint(got) != want {
			t.Fatalf("got %v observations and relations, want %s", got, want)
		}
	}
}

// An alias means its only entity unless the types contradict each other, and one of several only by its type.
func TestMemory_ResolvesAnAliasOnlyWithoutADoubt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cases := 0
	seed.Check(t, func(t *rapid.T) {
		cases++
		scope, kind := fmt.Sprint("case ", cases), rapid.SampledFrom([]string{"", "person", "planet"})
		remember := func(entity object) called {
			return w.call(w.keyA, "remember", string(must(json.Marshal(object{"scope": scope, "entities": []object{entity}}))))
		}
		stored, given := rapid.SliceOfN(kind, 1, 3).Draw(t, "stored"), kind.Draw(t, "given")
		var meant []string
		for i, own := range stored {
			name := fmt.Sprint("Entity ", i)
			remember(object{"name": name, "entityType": own, "aliases": []string{"Mercury"}})
			if given != "" && own == given || len(stored) == 1 && (given == "" || own == "") {
				meant = append(meant, name)
			}
		}
		got := remember(object{"name": "Mercury", "entityType": given, "observations": []string{"x"}})
		if got.failed != (len(meant) != 1) || !got.failed && !strings.Contains(got.text, "→ "+meant[0]) {
			t.Fatalf("the type %q among %q: got %s, want %q", given, stored, got.text, meant)
		}
	})
}

// A node of the previous release sets no mark, and its relations must not count as an application's after the upgrade.
func TestMemory_SetsNoMarkBeforeTheUpgradeIsFinalized(t *testing.T) {
	t.Parallel()
	w := newWorldWith(t, apitest.Options{Born: command.LevelMemoryMarks - 1})
	const marks = "MATCH (e:Entity) OPTIONAL MATCH (e)-[r]->() RETURN count(e.memory_fields) + count(r.memory_fields)"
	w.works(w.keyA, "remember", `{"relations":[{"from":"Ada","relationType":"knows","to":"Bob","role":"friend"}]}`)
	if got := firstCell(w.cypher(w.keyA, marks)); got != json.Number("0") {
		t.Fatalf("got %v marks", got)
	}
	w.cypher(w.keyA, "MATCH (a {name: 'Ada'}), (b {name: 'Bob'}) CREATE (a)-[:works_for {said_at: datetime('2020-01-01T00:00Z')}]->(b)")
	if status, body, _ := w.do("POST", "/cluster/upgrade", w.operator, ""); status != http.StatusOK {
		t.Fatal(status, body)
	}
	if got := w.works(w.keyA, "remember", `{"relations":[{"from":"Ada","relationType":"works_for","to":"Cy","replaces":true}]}`); got.structured["facts_ended"] != json.Number("1") {
		t.Errorf("got %s", got.text)
	}
	if got := firstCell(w.cypher(w.keyA, marks)); got != json.Number("2") {
		t.Errorf("got %v marks, want those of Cy and the new relation", got)
	}
}

// Entities may have equal facts and values. However they are merged, written to and separated, each has in the end what was written under its name.
func TestMemory_SeparatesWhatWasWrittenUnderEachName(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cases := 0
	seed.Check(t, func(t *rapid.T) {
		cases++
		names, pick := []string{"A", "B", "C", "D"}, func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		merged, apart := fmt.Sprint("merged ", cases), fmt.Sprint("apart ", cases)
		call := func(scope, tool string, arguments object) called {
			arguments["scope"] = scope
			return w.works(w.keyA, tool, string(must(json.Marshal(arguments))))
		}
		write := func(name, what string) {
			for _, scope := range []string{merged, apart} {
				entity := object{"name": name, "entityType": "t", "observations": []string{}}
				switch what {
				case "relation":
					call(scope, "create_relations", object{"relations": []object{{"from": name, "relationType": "owes", "to": "Bank"}}})
				case "remembered":
					call(scope, "remember", object{"entities": []object{{"name": name, "observations": []string{"allergic"}}}})
				case "Cypher":
					w.cypher(w.keyA, "MATCH (e:ScopedEntity {memory_scope: '"+scope+"', name: '"+name+"'}) SET e.blocked = true")
				case "observation":
					entity["observations"] = []string{"allergic"}
				case "field":
					entity["tier"] = 1
				}
				call(scope, "create_entities", object{"entities": []object{entity}})
			}
		}
		for _, name := range names {
			write(name, "")
			write(name, pick("", "relation", "remembered", "observation", "field", "Cypher"))
		}
		meant := map[string]string{"A": "A", "B": "B", "C": "C", "D": "D"}
		for range rapid.IntRange(1, 3).Draw(t, "merges") {
			into, from := meant[pick(names...)], []string{meant[pick(names...)], meant[pick(names...)]}
			call(merged, "merge_entities", object{"into": into, "names": from})
			for name, entity := range meant {
				if slices.Contains(from, entity) {
					meant[name] = into
				}
			}
			write(pick(names...), pick("", "relation", "remembered", "observation", "field"))
		}
		for range 2 { // a separated entity takes along those that were merged into it
			for _, name := range rapid.Permutation(names).Draw(t, "order") {
				holder := firstCell(w.cypher(w.keyA, "MATCH (e:ScopedEntity {memory_scope: '"+merged+"'}) WHERE '"+name+"' IN e.aliases RETURN head(collect(e.name))"))
				if holder != nil {
					call(merged, "merge_entities", object{"into": holder, "names": []string{name}, "undo": true})
				}
			}
		}
		listing := func(scope string) string {
			return fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (e:ScopedEntity {memory_scope: '"+scope+"'}) WHERE e.name <> 'Bank' WITH e ORDER BY e.name "+
				"RETURN collect([e.name, e.tier, e.blocked, e.memory_fields, COUNT { (e)-[:owes]->() }, size(e.observations) + COUNT { (e)<-[:ABOUT]-(:ScopedFact) }])")))
		}
		if got, want := listing(merged), listing(apart); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	})
}

func TestMemory_FindsANameThatATextHasVerbatim(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cases := 0
	seed.Check(t, func(t *rapid.T) {
		cases++
		text := func() string {
			return rapid.StringOfN(rapid.RuneFrom([]rune("aZ7#@.-+ äİß\u0301名")), 0, 6, -1).Draw(t, "")
		}
		name, scope := text()+"x"+text(), fmt.Sprint("case ", cases)
		w.works(w.keyA, "remember", string(must(json.Marshal(object{"scope": scope, "entities": []object{{"name": name}, {"name": "Bob", "observations": []string{"b" + text() + name + text() + "b"}}}}))))
		if got := w.call(w.keyA, "forget", string(must(json.Marshal(object{"scope": scope, "entities": []string{name}})))); !strings.Contains(got.text, "1 in all") {
			t.Fatalf("%q: got %s", name, got.text)
		}
	})
}

// The application removes as much as it adds, so the node keeps its size.
func TestMemory_KeepsAnAdditionThatReplacesOneOfItsOwnMeanwhile(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i := range 60 {
		name := fmt.Sprintf("Zed%dq", i)
		w.works(w.keyA, "create_entities", fmt.Sprintf(`{"entities":[{"name":"%s","entityType":"customer","status":"lead","observations":[]},{"name":"a%d","entityType":"team","observations":[]}]}`, name, i))
		w.works(w.keyA, "create_relations", fmt.Sprintf(`{"relations":[{"from":"%s","to":"a%d","relationType":"in","status":"lead"}]}`, name, i))
		match := fmt.Sprintf([]string{"MATCH (x:Entity {name: '%s'}) ", "MATCH (:Entity {name: '%s'})-[x]->() "}[i%2], name)
		var forgetting sync.WaitGroup
		forgetting.Go(func() { w.call(w.keyA, "forget", fmt.Sprintf(`{"entities":["%s"]}`, name)) })
		written := firstCell(w.cypher(w.keyA, match+"WHERE x.status IS NOT NULL SET x.crm = x.status REMOVE x.status RETURN count(*)"))
		forgetting.Wait()
		if left := firstCell(w.cypher(w.keyA, match+"RETURN count(x.crm)")); left != written {
			t.Fatalf("%s: %v properties were written, and %v are left", match, written, left)
		}
	}
}

func TestMemory_AsksAboutEveryEntityWithoutAMark(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cypher(w.keyA, "CREATE (:Entity {name: 'Oak', entityType: 'tree'}), (:Entity {name: 'Elm', entityType: 'tree', observations: ['tall']})")
	w.works(w.keyA, "add_observations", `{"observations":[{"entityName":"Oak","contents":["old"]}]}`)
	for tool, arguments := range map[string]string{"forget": `{"entities":["Oak"]}`, "delete_entities": `{"entityNames":["Elm"]}`} {
		if got := w.call(w.keyA, tool, arguments); !got.failed || !strings.Contains(got.text, `"unmarked"`) {
			t.Errorf("%s: %s", tool, got.text)
		}
	}
}

func TestMemory_ChangesARelationWithAnApplicationsNaN(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.works(w.keyA, "remember", `{"entities":[{"name":"ACME"}],"relations":[{"from":"Acme","relationType":"owes","to":"Bob"}]}`)
	w.cypher(w.keyA, "MATCH (a)-[r:owes]->() SET r.score = 0.0 / 0.0, r.scores = [1.0, 0.0 / 0.0], a.score = 0.0 / 0.0")
	w.works(w.keyA, "merge_entities", `{"into":"Acme","names":["ACME"]}`)
	w.works(w.keyA, "forget", `{"entities":["Acme"]}`)
}

func TestMemory_ErasesWhatItHasWrittenToAnApplicationsEntity(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cypher(w.keyA, "CREATE (:Entity {name: 'Pat', entityType: 'person', crm: 7, aliases: ['P-7']})")
	w.works(w.keyA, "create_entities", `{"entities":[{"name":"Pat","entityType":"person","observations":[],"diagnosis":"flu"},{"name":"Patricia","entityType":"person","observations":[],"ward":4}]}`)
	w.works(w.keyA, "remember", `{"entities":[{"name":"Pat","aliases":["Patty"],"embedding":[1,2]}]}`)
	w.works(w.keyA, "merge_entities", `{"into":"Pat","names":["Patricia"],"unmarked":"application"}`)
	w.works(w.keyA, "forget", `{"entities":["Pat"],"unmarked":"application"}`)
	left := firstCell(w.cypher(w.keyA, "MATCH (e:Entity) RETURN [e.aliases, e.crm, [key IN keys(e) WHERE NOT key IN ['name', 'entityType', 'crm', 'aliases', 'observations']]]"))
	if fmt.Sprint(left) != "[[P-7] 7 []]" {
		t.Errorf("got %v", left)
	}
}

func TestMemory_AsksBeforeItChangesASourceOfARelationWithoutAMark(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cypher(w.keyA, "CREATE (:Entity {name: 'Keynote'})-[:HELD_AT {speaker: 'Jordan', said_at: datetime('2024-05-01')}]->(:Entity {name: 'GopherCon'})")
	w.works(w.keyA, "remember", `{"entities":[{"name":"Jordan"}]}`)
	for tool, arguments := range map[string]string{
		"forget": `{"entities":["Jordan"]}`, "remember": `{"relations":[{"from":"Keynote","relationType":"HELD_AT","to":"GopherCon"}],"said_at":"2023"}`,
	} {
		if got := w.call(w.keyA, tool, arguments); !got.failed || !strings.Contains(got.text, `"unmarked"`) {
			t.Errorf("%s: %s", tool, got.text)
		}
	}
}
