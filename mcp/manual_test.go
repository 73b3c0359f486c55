package mcp_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// blocks returns the blocks of code in a language from the memory's manual.
func blocks(t *testing.T, language string) (list []string) {
	page := strings.Join(linesOf(t, "../docs/MEMORY.md"), "\n")
	for _, found := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
		list = append(list, found[1])
	}
	return list
}

// scriptedModel answers like the APIs of Anthropic and OpenAI. It calls remember and recall with the given arguments, and
// then repeats the last message.
func scriptedModel(arguments []string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var asked struct{ Messages []json.RawMessage }
		offered := regexp.MustCompile(`"name":"(\w*recall)"`).FindSubmatch(body)
		if json.Unmarshal(body, &asked) != nil || offered == nil {
			http.Error(w, "recall is not among the tools", http.StatusBadRequest)
			return
		}
		last := quoted(string(asked.Messages[len(asked.Messages)-1]))
		block, message := `{"type":"text","text":`+last+`}`, `"content":`+last
		if turn := strings.Count(string(body), `"role":"assistant"`); turn < 2 {
			tool := strings.Replace(string(offered[1]), "recall", []string{"remember", "recall"}[turn], 1)
			block = fmt.Sprintf(`{"type":"tool_use","id":"c%d","name":%q,"input":%s}`, turn, tool, arguments[turn])
			message = fmt.Sprintf(`"content":null,"tool_calls":[{"id":"c%d","type":"function","function":{"name":%q,"arguments":%s}}]`, turn, tool, quoted(arguments[turn]))
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"id":"m%d","content":[%s],"choices":[{"index":0,"message":{"role":"assistant",%s}}]}`, len(body), block, message)
	}
}

func TestManual_Clients(t *testing.T) {
	folder := os.Getenv("NEXUS_MCP_CLIENTS")
	if folder == "" {
		t.Skip("run by make mcp-clients")
	}
	w := newWorld(t)
	examples := blocks(t, "json")
	model := httptest.NewServer(scriptedModel([]string{examples[0], examples[slices.IndexFunc(examples, func(e string) bool { return strings.Contains(e, `"query"`) })]}))
	defer model.Close()
	for _, program := range blocks(t, "js") {
		if err := os.WriteFile(filepath.Join(folder, strings.Fields(program)[1]), []byte(program), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"claude.mjs", "openai.mjs", "langgraph.mjs"} {
		_, key := w.tenant(name)
		node := exec.CommandContext(t.Context(), "node", filepath.Join(folder, name), "Hello")
		node.Env = []string{
			"NEXUS_ADDR=" + w.url, "NEXUS_API_KEY=" + key, "MODEL=scripted",
			"ANTHROPIC_BASE_URL=" + model.URL, "ANTHROPIC_API_KEY=none", "OPENAI_BASE_URL=" + model.URL, "OPENAI_API_KEY=none",
		}
		out, err := node.CombinedOutput()
		if t.Logf("%s: %s", name, out); err != nil || !strings.Contains(string(out), "Leads the migration of billing") {
			t.Errorf("%s did not recall the fact: %v", name, err)
		}
	}
}
