//go:build system

package chaos

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestMemoryBound fills the budget with data. Then tenants come one after another, and each takes what it gets for projections and
// open transactions, and runs a large query. The process stays within the bound of docs/CLUSTER.md: with one budget below and one
// above that at which the memory for queries begins to grow.
func TestMemoryBound(t *testing.T) {
	cluster.NeedsLinux(t)
	for _, budget := range []uint64{64 << 20, 768 << 20} {
		t.Run(fmt.Sprint(budget>>20, "MiB"), func(t *testing.T) {
			queries := max(budget/2, 256<<20)
			c := cluster.New(t, cluster.Options{Nodes: 1, Env: []string{fmt.Sprint("NEXUS_MEMORY_BUDGET=", budget)}})
			m := &memoryUser{t, cluster.Within(t, 10*time.Minute), c, c.Nodes[0]}
			for data := m.tenant("data"); m.gauge("nexus_resident_bytes") < budget*3/4; {
				askWithRetry(t, m.ctx, data, m.node, cluster.Query{Text: writeTexts})
			}
			for i := range 5 {
				m.takeAll(m.tenant(fmt.Sprint("taker", i)))
				for m.gauge("nexus_queries_memory_bytes") > queries {
					pause(m.ctx)
				}
			}
			data, held, peak := m.gauge("nexus_resident_bytes"), m.gauge("nexus_queries_memory_bytes"), m.peak()
			t.Logf("data %d MiB, queries %d MiB, the process at most %d MiB", data>>20, held>>20, peak>>20)
			if data < budget*3/4 || held < queries*3/4 {
				t.Error("the test has not filled the node")
			}
			if bound := budget + queries + residencyBeyond; peak > bound {
				t.Errorf("the process took %d MiB, want at most %d", peak>>20, bound>>20)
			}
		})
	}
}

// writeTexts writes 4 MB.
const writeTexts = "WITH apoc.text.repeat('0123456789', 1600) AS text UNWIND range(1, 250) AS i CREATE ({text: text})"

type memoryUser struct {
	*testing.T
	ctx     context.Context
	cluster *cluster.Cluster
	node    *cluster.Node
}

func (m *memoryUser) check(err error) {
	if m.Helper(); err != nil {
		m.Fatal(err)
	}
}

func (m *memoryUser) tenant(name string) *cluster.Client {
	made, err := m.cluster.TenantOn(m.ctx, name, "unlimited", nil)
	m.check(err)
	return made.Client
}

// granted reports whether a statement has succeeded. It may only be refused for lack of memory.
func (m *memoryUser) granted(answer *cluster.Answer, _ cluster.Outcome, err error) bool {
	m.check(err)
	if p := answer.Problem; p != nil && p.Code != "OVERLOADED" && p.Code != "QUERY_LIMIT_EXCEEDED" {
		m.Fatal(answer.Err())
	}
	return answer.Problem == nil
}

func (m *memoryUser) takeAll(k *cluster.Client) {
	// Each projection has a list of 5 MB, and an option that was cut from 20 MB.
	const project = "WITH apoc.text.repeat('0123456789', 2000000) AS s, randomUUID() AS name RETURN gds.graph.project(name, 1, null, " +
		"{sourceNodeProperties: {p: range(1, 200000)}}, {jobId: left(s, 5)}).nodeCount"
	for range 8 {
		m.granted(k.Cypher(m.ctx, m.node, cluster.Query{Text: project}))
	}
	m.granted(k.Cypher(m.ctx, m.node, cluster.Query{Text: "UNWIND range(1, 1000) AS i RETURN size(collect(range(i, 100000)))"}))
	for more := true; more; {
		tx, answer, err := k.Begin(m.ctx, m.node, cluster.TxSpec{TimeoutMs: 300_000})
		more = m.granted(answer, 0, err) && m.granted(tx.Run(m.ctx, m.node, cluster.Query{Text: writeTexts}))
	}
}

// gauge returns a metric without labels.
func (m *memoryUser) gauge(name string) uint64 {
	request, err := http.NewRequestWithContext(m.ctx, http.MethodGet, m.node.URL()+"/metrics", nil)
	m.check(err)
	request.Header.Set("Authorization", "Bearer "+m.cluster.Operator)
	response, err := http.DefaultClient.Do(request)
	m.check(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	m.check(err)
	return m.numberAfter(text, "\n"+name+" ")
}

// peak returns the most memory that the process has had.
func (m *memoryUser) peak() uint64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.node.PID()))
	m.check(err)
	return m.numberAfter(status, "VmHWM:") << 10
}

func (m *memoryUser) numberAfter(text []byte, label string) uint64 {
	var number float64
	_, rest, _ := strings.Cut(string(text), label)
	if _, err := fmt.Sscan(rest, &number); err != nil {
		m.Fatalf("no number after %q in %.200s", label, text)
	}
	return uint64(number)
}
