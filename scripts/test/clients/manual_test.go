//go:build system

package clients

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

var (
	example      = regexp.MustCompile("```(python|js)\n([^`]*)```\n\n```text\n([^`]*)```")
	interpreters = map[string][]string{"python": {"python", "-"}, "js": {"node", "--input-type=module"}}
)

// runExamples runs the programs of a page that are followed by their output. Only the address is replaced.
func runExamples(ctx context.Context, t *testing.T, page, dir, address, key string) {
	text, err := os.ReadFile("../../../docs/" + page)
	examples := example.FindAllStringSubmatch(string(text), -1)
	if len(examples) == 0 {
		t.Fatalf("%s has no examples (%v)", page, err)
	}
	for _, e := range examples {
		interpreter := interpreters[e[1]]
		command := exec.CommandContext(ctx, interpreter[0], interpreter[1:]...)
		command.Dir, command.Env = dir, append(os.Environ(), "NEXUS_API_KEY="+key)
		command.Stdin = strings.NewReader(strings.ReplaceAll(e[2], "127.0.0.1:15478", address))
		if out, err := command.CombinedOutput(); err != nil || string(out) != e[3] {
			t.Errorf("%s\nprints %q (%v), want %q", e[2], out, err, e[3])
		}
	}
}

// The example of CHANGES.md runs after each write, and must leave a file for each order.
func TestManual_CopyOfOrders(t *testing.T) {
	c, ctx, dir := cluster.New(t, cluster.Options{Nodes: 1}), cluster.Within(t, time.Minute), t.TempDir()
	page, readErr := os.ReadFile("../../../docs/CHANGES.md")
	shop, err := c.TenantOn(ctx, "shop", "pro", nil)
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	program := regexp.MustCompile("```python\n([^`]*)```").FindSubmatch(page)[1]
	const behind = "ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment" // after it, the example must fail
	for _, step := range []struct{ write, orders string }{
		{"CREATE (:Order {n: 1}), (:Order {n: 2}), (:Other)", ""},
		{"ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", `{"n": 1}{"n": 2}`},
		{"MATCH (a {n: 1}), (b {n: 2}) SET a.n = 3 REMOVE b:Order CREATE (:Order {n: 4})", `{"n": 3}{"n": 4}`},
		{"MATCH (a {n: 3}) DELETE a", `{"n": 4}`},
		{"ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'", `{"n": 4}`},
		{"MATCH (a {n: 4}) SET a.m = 5", `{"m": 5, "n": 4}`},
		{"CREATE OR REPLACE DATABASE neo4j AS COPY OF empty", ""},
		{behind, ""},
	} {
		cluster.Ask(t, ctx, shop.Client, c.Nodes[0], cluster.Query{Text: "CREATE DATABASE empty IF NOT EXISTS OPTIONS {txLogEnrichment: 'FULL'}"})
		cluster.Ask(t, ctx, shop.Client, c.Nodes[0], cluster.Query{Text: step.write})
		command := exec.CommandContext(ctx, "python3", "-c", strings.ReplaceAll(string(program), "127.0.0.1:15474", c.Nodes[0].HTTP))
		command.Dir, command.Env = dir, append(os.Environ(), "no_proxy=127.0.0.1", "OPERATOR_KEY="+c.Operator, `TENANT_KEYS={"`+shop.ID+`": "`+shop.Key()+`"}`)
		out, err := command.CombinedOutput()
		files, _ := filepath.Glob(filepath.Join(dir, "orders/*/*/*.json"))
		orders := ""
		for _, file := range files {
			content, _ := os.ReadFile(file)
			orders += string(content)
		}
		if (err != nil) != (step.write == behind) || orders != step.orders {
			t.Fatalf("after %s, the copy has %s, want %s (%v)\n%s", step.write, orders, step.orders, err, out)
		}
	}
}
