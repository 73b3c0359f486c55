//go:build system

package upgrade

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
)

// rememberBefore has the previous release store an agent's memory. The result checks that this release finds all of it, and
// continues its timelines.
func (u *upgrade) rememberBefore(t *testing.T, ctx context.Context) (check func()) {
	tenant, err := u.c.Tenant(ctx, "memory", nil)
	if err != nil {
		t.Fatal(err)
	}
	call := func(tool, arguments string) string {
		t.Helper()
		leader, err := u.c.Leader(ctx)
		if err != nil {
			t.Fatal(err)
		}
		var response struct {
			Result struct{ StructuredContent json.RawMessage }
		}
		request := json.RawMessage(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + tool + `","arguments":` + arguments + `}}`)
		if err := tenant.Client.Call(ctx, http.MethodPost, leader, "/mcp", request, &response); err != nil || response.Result.StructuredContent == nil {
			t.Fatalf("%s %s failed: %v", tool, arguments, err)
		}
		return string(response.Result.StructuredContent)
	}
	job := func(company, from, episode string) string {
		return `{"episode":"` + episode + `","relations":[{"from":"Ed","relationType":"works_at","to":"` + company + `","valid_from":"` + from + `","replaces":true}]}`
	}
	call("remember", `{"episode":"intro","speaker":"Mia","entities":[{"name":"Ed","entityType":"person","aliases":["Eddie"],"observations":["Plays the oboe"],"properties":{"city":"Lisbon"}}]}`)
	call("remember", `{"episode":"move","entities":[{"name":"Ed","properties":{"city":"Porto"}}]}`)
	call("remember", job("Acme", "2020", "first job"))
	call("remember", job("Globex", "2024", "second job"))
	call("add_observations", `{"observations":[{"entityName":"Ed","contents":["Keeps bees"]}]}`)
	graph := call("read_graph", `{}`)

	want := func(arguments, without string, with ...string) {
		t.Helper()
		var found struct{ Facts json.RawMessage }
		if err := json.Unmarshal([]byte(call("recall", arguments)), &found); err != nil {
			t.Fatal(err)
		}
		for _, part := range with {
			if got := string(found.Facts); !strings.Contains(got, part) || strings.Contains(got, without) {
				t.Errorf("recall %s: got %s, want %q without %q", arguments, got, part, without)
			}
		}
	}
	return func() {
		if got := call("read_graph", `{}`); got != graph {
			t.Errorf("read_graph: got %s, want as before %s", got, graph)
		}
		want(`{"query":"Eddie","history":true}`, "Initech", "oboe", `"intro"`, `"Mia"`, "Lisbon", "Porto", "Acme", "Globex", "bees")
		want(`{"query":"Where does Ed work?","as_of":"2023"}`, "Globex", "Acme")
		call("remember", job("Initech", "2022", "in between"))
		want(`{"query":"Where does Ed work?","as_of":"2023"}`, "Acme", "Initech")
		want(`{"query":"Where does Ed work?"}`, "Initech", "Globex")
	}
}
