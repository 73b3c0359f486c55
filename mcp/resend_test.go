package mcp_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestRemember_ResendingChangesNothing sends a conversation as programs do, and expects each turn once and in order.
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
			turn := object{"speaker": []string{"user", "doctor"}[i%2], "text": fmt.Sprint("Question ", i)}
			if i%2 == 0 || ids { // real repetitions
				turn["text"] = rapid.SampledFrom([]string{"Yes", "No"}).Draw(t, "text")
			}
			if ids {
				turn["id"] = fmt.Sprint("m", i)
			}
			if times == "message" {
				turn["said_at"] = fmt.Sprintf("2024-01-%02d", 1+i)
			}
			turns, want = append(turns, turn), append(want, turn["text"].(string))
		}
		for stored := 0; stored < len(turns); {
			from, to := rapid.IntRange(0, stored).Draw(t, "from"), rapid.IntRange(stored+1, len(turns)).Draw(t, "to")
			if !episode {
				from = min(from, max(0, stored-1)) // only a known id joins two calls
			}
			if !ids && times != "message" && from > 0 && (from == stored-1 || to-from == 1) {
				from = max(0, stored-2) // one turn may be a repetition
			}
			arguments := object{"messages": turns[from:to]}
			if episode {
				arguments["episode"] = "intake"
			}
			if times == "call" {
				arguments["said_at"] = fmt.Sprintf("2024-01-%02d", to)
			}
			for range rapid.IntRange(1, 2).Draw(t, "attempts") {
				call("remember", arguments)
			}
			stored = to
		}
		check := func(when string) {
			var got []string
			for _, row := range w.cypher(w.keyA, "MATCH (e:ScopedEntity) WITH e ORDER BY id(e) DESC LIMIT 1 "+
				"MATCH (f:ScopedFact {memory_scope: e.memory_scope}) RETURN f.text ORDER BY f.memory_turn")["rows"].([]any) {
				got = append(got, row.([]any)[0].(string))
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s: got %q, want %q", when, got, want)
			}
		}
		check("at the end")
		if len(turns) > 2 && !ids && times != "call" {
			call("forget", object{"facts": []string{"Question 1"}})
			call("remember", object{"episode": "intake", "messages": turns})
			check("with a turn that was erased and sent again")
		}
	})
}
