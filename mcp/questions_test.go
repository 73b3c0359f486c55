//go:build !race

package mcp_test

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/scripts/test/size"
)

// TestRecall_VagueQuestions asks model-labelled questions. The right entity must be among the first five that are named.
// It asks one at a time, and the race detector would take minutes; .ci/run has a step without it.
func TestRecall_VagueQuestions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	files, _ := filepath.Glob("testdata/questions/*.txt")
	asked, found := 0, map[string]int{"recall": 0, "search_nodes": 0}
	for _, file := range size.Some(files, 0, 4, 8) {
		_, key := w.cluster.Tenant(t, strings.TrimSuffix(filepath.Base(file), ".txt"))
		var entities, relations []any
		var questions [][]string
		for _, line := range linesOf(t, file)[1:] {
			switch cells := strings.Split(line, "|"); cells[0] {
			case "?":
				questions = append(questions, cells[1:])
			case ">":
				relations = append(relations, map[string]any{"from": cells[1], "relationType": cells[2], "to": cells[3]})
			default:
				entities = append(entities, map[string]any{"name": cells[0], "entityType": cells[1], "observations": cells[2:]})
			}
		}
		lesson, err := json.Marshal(map[string]any{"entities": entities, "relations": relations})
		if err != nil {
			t.Fatal(err)
		}
		w.works(key, "remember", string(lesson))
		asked += len(questions)
		for tool := range found {
			for _, q := range questions {
				if names := firstNames(t, w.works(key, tool, `{"query":`+quoted(q[0])+`}`)); slices.Contains(names, q[1]) {
					found[tool]++
				} else {
					t.Logf("%s %q: got %q, want %s", tool, q[0], names, q[1])
				}
			}
		}
	}
	for tool, n := range found {
		if t.Logf("%s: %d of %d", tool, n, asked); n == 0 || n*100 < asked*95 {
			t.Errorf("%s: fewer than 95 %% were found", tool)
		}
	}
}

func firstNames(t *testing.T, c called) (names []string) {
	add := func(name string) {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	answer := decoded[memory.Recalled](t, c)
	for _, f := range answer.Facts {
		add(f.Entity)
		add(f.To)
	}
	for _, e := range answer.Entities {
		add(e.Name)
	}
	return mcp.UpTo(names, 5)
}
