package mcp_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestRemember_ResendingChangesNothing sends a conversation as programs do, and expects each turn once and in order,
// and none that was forgotten.
func TestRemember_ResendingChangesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	scopes := w.freshScopes()
	seed.Check(t, func(t *rapid.T) {
		call := scopes(t)
		ids, times := rapid.Bool().Draw(t, "ids"), rapid.SampledFrom([]string{"none", "message", "call"}).Draw(t, "times")
		episode := !ids || rapid.Bool().Draw(t, "episode")
		var turns []object
		var want []string
		for i := range rapid.IntRange(1, 8).Draw(t, "turns") {
			turn := object{"speaker": []string{"user", "doctor"}[i%2], "text": rapid.SampledFrom([]string{"Yes", "No"}).Draw(t, "text")}
			if ids {
				turn["id"] = fmt.Sprint("m", i)
			}
			if times == "message" {
				turn["said_at"] = fmt.Sprintf("2024-01-%02d", 1+i)
			}
			if times == "message" && !ids { // the speakers' clocks differ
				turn["said_at"] = fmt.Sprintf("2024-01-%02d", rapid.IntRange(1, 9).Draw(t, "day"))
			}
			turns, want = append(turns, turn), append(want, turn["text"].(string))
		}
		for stored := 0; stored < len(turns); {
			from, to := rapid.IntRange(0, stored).Draw(t, "from"), rapid.IntRange(stored+1, len(turns)).Draw(t, "to")
			if !episode {
				from = min(from, max(0, stored-1)) // only a known id joins two calls
			}
			arguments := object{"messages": turns[from:to]}
			if episode {
				arguments["episode"] = "intake"
			}
			if !ids {
				arguments["position"] = from
			}
			if times == "call" {
				arguments["said_at"] = fmt.Sprintf("2024-01-%02d", to)
			}
			for range rapid.IntRange(1, 2).Draw(t, "attempts") {
				call("remember", arguments)
			}
			stored = to
		}
		stored := func(expression string) (got []string) {
			for _, row := range w.cypher(w.keyA, "MATCH (e:ScopedEntity) WITH e ORDER BY id(e) DESC LIMIT 1 "+
				"MATCH (f:ScopedFact {memory_scope: e.memory_scope}) RETURN "+expression+" ORDER BY f.memory_turn")["rows"].([]any) {
				got = append(got, row.([]any)[0].(string))
			}
			return got
		}
		check := func(when string) {
			if got := stored("f.text"); !slices.Equal(got, want) {
				t.Fatalf("%s: got %q, want %q", when, got, want)
			}
		}
		check("at the end")
		arguments, skipped := object{"messages": turns}, 0
		if episode {
			arguments["episode"] = "intake"
		}
		if !ids {
			arguments["position"] = 0
		}
		for range rapid.IntRange(1, len(turns)).Draw(t, "forgotten") {
			at := rapid.IntRange(0, len(want)-1).Draw(t, "turn")
			call("forget", object{"facts": []any{stored("'f' + id(f)")[at]}})
			want, skipped = slices.Delete(want, at, at+1), skipped+1
			if answer := call("remember", arguments); !strings.Contains(answer.text, fmt.Sprintf(`"forgotten_skipped":%d`, skipped)) {
				t.Fatalf("with %d forgotten turns: got %s", skipped, answer.text)
			}
			check("after a forgotten turn was sent again")
		}
	})
}

func TestForget_LeavesTombstonesAtAFullQuota(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id, key := w.tenant("full")
	var turns []object
	for i := range 100 {
		turns = append(turns, object{"id": fmt.Sprint(i), "speaker": "Al", "text": fmt.Sprint("Turn ", i)})
	}
	transcript := string(must(json.Marshal(object{"messages": turns})))
	w.call(key, "remember", transcript)
	w.must(200, "PATCH", "/admin/tenants/"+id, w.operator, `{"limits":{"max_nodes":1,"max_storage_bytes":1}}`)
	if got := w.call(key, "forget", `{"facts":["Turn 7"]}`); got.failed {
		t.Fatalf("forget: got %s", got.raw)
	}
	if got := w.call(key, "remember", transcript); !strings.Contains(got.text, `"forgotten_skipped":1`) {
		t.Errorf("the transcript again: got %s", got.raw)
	}
}
