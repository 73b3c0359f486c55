package mcp_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/hivellm/nexus/mcp"
)

// inScope adds a scope to the arguments of a call.
func inScope(scope, arguments string) string {
	if scope == "" {
		return arguments
	}
	return strings.Replace(`{"scope":`+quoted(scope)+","+arguments[1:], ",}", "}", 1)
}

var factID = regexp.MustCompile(`\b[fro]\d+\b`)

// TestScope_AnswersAsADatabaseOfItsOwn plays the calls of the memory's tools in a database alone, and in a database in which the
// default memory and two scopes take turns. All four give the same answers, scores included.
func TestScope_AnswersAsADatabaseOfItsOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, file := range []string{"remember.txt", "recall.txt", "forget.txt", "statements.txt", "turns.txt", "names.txt"} {
		_, alone := w.tenant(file + " alone")
		_, shared := w.tenant(file + " shared")
		w.works(shared, "remember", `{"scope":"noise","entities":[{"name":"Mia","observations":["zeppelin tea chess"]}],`+
			`"relations":[`+repeated(0, 30, `{"from":"Mia","relationType":"works_at","to":"Shop %d"}`)+`]}`)
		for _, line := range linesOf(t, filepath.Join("testdata/calls", file)) {
			name, arguments, _ := strings.Cut(line, " ")
			if tool, found := mcp.Lookup(name); !found || !tool.TakesScope() {
				continue
			}
			if name == "remember" && !strings.Contains(arguments, `"said_at"`) { // so that all four have the same times
				arguments = `{"said_at":"2026-01-01",` + arguments[1:]
			}
			want := factID.ReplaceAllString(w.call(alone, name, arguments).text, "")
			for _, scope := range []string{"", "ann", "Ann"} {
				if got := factID.ReplaceAllString(w.call(shared, name, inScope(scope, arguments)).text, ""); got != want {
					t.Errorf("%s in the scope %q: got\n%s\nwant\n%s", line, scope, got, want)
				}
			}
		}
	}
}

func TestScope_NothingReachesAnother(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(200, "PATCH", "/admin/tenants/"+w.tenantA, w.cluster.OperatorKey, `{"plan":"free","limits":{"requests_per_second":null,"burst":null}}`)
	w.works(w.keyA, "remember", `{"scope":"ann","entities":[{"name":"Me","observations":["secret"]}],"relations":[{"from":"Me","relationType":"hides","to":"It","how":"well"}]}`)
	w.works(w.keyA, "create_entities", `{"scope":"ben","entities":[{"name":"Intruder","entityType":"t","observations":[],"memory_scope":"ann"}]}`)
	for _, scope := range []string{"", "ben"} {
		if got := w.works(w.keyA, "forget", inScope(scope, `{"facts":["f0","f1","f2","f3","r0","r1","r2"]}`)).text; !strings.Contains(got, `"not_found_count":7`) || strings.Contains(got, "secret") {
			t.Errorf("ids of another scope from %q: got %s, want none found", scope, got)
		}
	}

	send := func(path, method, params string) (int, string) {
		status, answer, _ := w.do("POST", path, w.keyA, fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, method, params), agentHeaders...)
		return status, answer
	}
	for params, want := range map[string]string{
		`{"name":"read_graph","arguments":{}}`:                              "secret",
		`{"name":"read_graph","arguments":{"scope":"ben"}}`:                 "bound to one scope",
		`{"name":"read_cypher","arguments":{"query":"MATCH (n) RETURN n"}}`: "unknown tool",
	} {
		if _, got := send("/mcp?scope=ann", "tools/call", params); !strings.Contains(got, want) || strings.Contains(got, "Intruder") {
			t.Errorf("%s: got %s, want %s", params, got, want)
		}
	}
	if _, got := send("/mcp?scope=ann", "tools/list", "{}"); strings.Count(got, `"inputSchema"`) != 14 {
		t.Errorf("got %d tools, want the 14 of the memory", strings.Count(got, `"inputSchema"`))
	}
	if _, got := send("/mcp?scope=ann", "resources/read", `{"uri":"nexus://schema"}`); strings.Contains(got, "hides") || !strings.Contains(got, "error") {
		t.Errorf("the schema within a scope: got %s", got)
	}
	for _, path := range []string{"/mcp?scope=", "/mcp?scope=a&scope=b", "/mcp?scope=%zz", "/mcp?scope=a;b"} {
		if status, got := send(path, "tools/list", "{}"); status != 400 {
			t.Errorf("%s: got %d %.80s, want 400", path, status, got)
		}
	}

	for _, arguments := range []string{`{"everything":true}`, `{"everything":true,"scope":"ann","episode":"x"}`, `{"everything":true,"scope":""}`} {
		if got := w.call(w.keyA, "forget", arguments); !got.failed {
			t.Errorf("%s: got %s, want an error", arguments, got.text)
		}
	}
	for _, arguments := range []string{`{"everything":true,"scope":"ann","preview":true}`, `{"everything":true,"scope":"ann"}`} {
		if got := w.works(w.keyA, "forget", arguments).text; !strings.Contains(got, `{"entities":2,"observations":1,"relations":1}`) {
			t.Errorf("%s: got %s, want all of the scope", arguments, got)
		}
	}
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (n) RETURN collect(coalesce(n.name, 'a fact'))"))); got != "[Intruder]" {
		t.Errorf("%s are left, want only the other scope's entity", got)
	}
}

// TestScope_WritersAtOnceLoseNoStatement lets agents tell one new fact in different episodes.
func TestScope_WritersAtOnceLoseNoStatement(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, scope := range []string{"", "ann"} {
		var agents sync.WaitGroup
		for i := range 6 {
			agents.Go(func() {
				lesson := fmt.Sprintf(`{"relations":[{"from":"Ed","relationType":"knows","to":"Flo"}],"episode":"e%d"}`, i)
				if got := w.call(w.keyA, "remember", inScope(scope, lesson)); got.failed {
					t.Error(got.text)
				}
			})
		}
		agents.Wait()
		if got := w.works(w.keyA, "recall", inScope(scope, "{}")).text; strings.Count(got, `"fact"`) != 1 || !strings.Contains(got, `"also_said":{"count":5`) {
			t.Errorf("in the scope %q: got %s, want one fact that was said six times", scope, got)
		}
	}
}
