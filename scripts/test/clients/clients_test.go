//go:build system

package clients

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

func TestClients(t *testing.T) {
	installed := os.Getenv("NEXUS_CLIENTS")
	if installed == "" {
		t.Skip("SKIPPED: needs packages from npm; run make clients")
	}
	c, ctx, dir := cluster.New(t, cluster.Options{}), cluster.Within(t, 10*time.Minute), t.TempDir()
	follower := c.Nodes[0]
	if c.Leads(ctx, follower) {
		follower = c.Nodes[1]
	}
	var reference json.RawMessage
	if err := c.Client(c.Operator).Call(ctx, "GET", follower, "/openapi.json", nil, &reference); err != nil {
		t.Fatal(err)
	}
	modules := filepath.Join(installed, "node_modules")
	err := errors.Join(os.CopyFS(dir, os.DirFS("testdata")), os.Symlink(modules, filepath.Join(dir, "node_modules")),
		os.WriteFile(filepath.Join(dir, "openapi.json"), reference, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	for _, program := range []struct{ name, plan, script string }{
		{"SDK/binary", "unlimited", "node sdk.mjs nexus"},
		{"SDK/HTTP", "unlimited", "node sdk.mjs http"},
		{"Generated", "unlimited", `validate-api openapi.json && openapi-typescript openapi.json -o nexus.d.mts &&
			tsc --strict --skipLibCheck --module nodenext --target es2022 generated.mts && node generated.mjs`},
		{"Driver/JavaScript", "pro", "node driver.mjs"},
		{"Driver/Python", "pro", "python driver.py"},
		{"LangChain", "pro", "LANGSMITH_TRACING=false LANGCHAIN_TRACING_V2=false node langchain.mjs"},
		{"GraphQL", "pro", "node graphql.mjs"},
		{"GraphQL/subscriptions", "pro", "node subscriptions.mjs"},
	} {
		t.Run(program.name, func(t *testing.T) {
			tenant, err := c.TenantOn(ctx, program.name, program.plan, nil)
			if err != nil {
				t.Fatal(err)
			}
			command := exec.CommandContext(ctx, "sh", "-c", program.script)
			command.Dir = dir
			command.Env = append(os.Environ(), "PATH="+filepath.Join(modules, ".bin")+":"+os.Getenv("PATH"), "no_proxy=127.0.0.1",
				"NEXUS_ADDR="+follower.HTTP, "NEXUS_BOLT=bolt://"+follower.Bolt(), "NEXUS_API_KEY="+tenant.Key(), "NEXUS_OPERATOR_KEY="+c.Operator)
			out, err := command.CombinedOutput()
			if t.Logf("%s", out); err != nil {
				t.Error(err)
			}
		})
	}
	for _, page := range []string{"NEO4J.md", "TRANSACTIONS.md"} {
		t.Run(page, func(t *testing.T) {
			tenant, err := c.TenantOn(ctx, page, "pro", nil)
			if err != nil {
				t.Fatal(err)
			}
			runExamples(ctx, t, page, dir, follower.Bolt(), tenant.Key())
		})
	}
	t.Run("Driver/Go", func(t *testing.T) {
		tenant, err := c.TenantOn(ctx, "go", "pro", nil)
		if err != nil {
			t.Fatal(err)
		}
		useGoDriver(ctx, t, follower.Bolt(), tenant.Key())
	})
	if c.Leads(ctx, follower) {
		t.Error("the node that was asked has become the leader")
	}
}
