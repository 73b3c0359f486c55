package bench

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve starts a node with both frontends behind TLS, and returns a tenant's client and options for the shortest run.
func serve(t *testing.T) (*client.Client, Options) {
	c := apitest.StartWith(t, 1, apitest.Options{Settings: func(_ string, c *config.Config) {
		c.HTTP.TLSCertFile, c.HTTP.TLSKeyFile = c.Peer.CertFile, c.Peer.KeyFile
	}})
	n := c.Nodes[0]
	authority := filepath.Join(n.Dir, provision.FileAuthority)
	_, key := c.Tenant(t, "acme")
	cluster, err := client.New(client.Options{Addresses: []string{"https://" + n.HTTPAddress}, Key: tenancy.NewSecret(key), CAFile: authority})
	must(t, err)
	return cluster, Options{Workloads: WorkloadNames(), Size: Size{People: 100, Documents: 100, Dimensions: 8},
		Bolt: []string{n.BoltAddress}, Span: time.Nanosecond, Runs: 1, Clients: 1, Local: true, Note: t.Logf}
}

func TestRun_LeavesTheTenantAsItWas(t *testing.T) {
	t.Parallel()
	cluster, o := serve(t)
	_, err := cluster.Do(t.Context(), http.MethodPost, "/cypher", map[string]string{"query": "CREATE (:Person {id: 1000000000}), (:Item)"})
	must(t, err)
	databases := func() string {
		list, err := cluster.Do(t.Context(), http.MethodGet, "/databases", nil)
		must(t, err)
		return string(list)
	}
	before := databases()
	if results, err := Run(t.Context(), cluster, o); err != nil || len(results) != 2*len(o.Workloads) {
		t.Errorf("got %d results and %v, want each workload over both protocols", len(results), err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o.Note = func(string, ...any) { interrupt() }
	if _, err := Run(ctx, cluster, o); !errors.Is(err, context.Canceled) {
		t.Errorf("an interrupted run returned %v", err)
	}
	if after := databases(); after != before {
		t.Errorf("the databases are %s, want %s", after, before)
	}
}

// misled sends other statements than it is given.
type misled struct {
	load.Conn
	from, to string
}

func (m misled) Prepare(s load.Statement) (load.Request, error) {
	s.Text = strings.ReplaceAll(s.Text, m.from, m.to)
	return m.Conn.Prepare(s)
}

func TestMeasure_RefusesWrongAnswers(t *testing.T) {
	t.Parallel()
	cluster, o := serve(t)
	endpoints, err := cluster.Endpoints()
	must(t, err)
	d := &database{cluster: cluster, note: t.Logf}
	for _, c := range []struct{ workload, from, to string }{
		{"hop3", "DISTINCT", ""},
		{"group", "avg", "max"},
		{"create", "CREATE (:Item", "CREATE (:Lost"},
		{"update", "p.age + 1", "p.age"},
		{"vectors", "node.n", "node.n + 1"},
	} {
		w, err := NewWorkload(c.workload, o.Size)
		must(t, err)
		_, err = o.measure(t.Context(), d, w, door{"http", func(e load.Endpoint) (load.Conn, error) {
			conn, err := e.DialHTTP()
			return misled{conn, c.from, c.to}, err
		}, endpoints})
		if !errors.Is(err, ErrWrong) {
			t.Errorf("%s with %q for %q: got %v, want a wrong answer", c.workload, c.to, c.from, err)
		}
	}
}

// uncommitted leaves its transaction open.
type uncommitted struct{ load.Transactor }

func (uncommitted) Commit() error { return nil }

func TestManaged_WritesOnlyByItsCommit(t *testing.T) {
	t.Parallel()
	cluster, o := serve(t)
	endpoints, err := cluster.Endpoints()
	must(t, err)
	endpoint := endpoints[0]
	endpoint.Address = o.Bolt[0]
	dial := func() load.Transactor {
		conn, err := endpoint.DialBolt()
		must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn.(load.Transactor)
	}
	create := []load.Statement{{Text: "CREATE (:Item)"}}
	must(t, Send(t.Context(), load.Managed(dial(), true), append(create, create...)))
	must(t, Send(t.Context(), load.Managed(uncommitted{dial()}, true), create))
	if Send(t.Context(), load.Managed(dial(), false), create) == nil {
		t.Error("a transaction for reads accepted a write")
	}
	rows, err := load.Ask(t.Context(), load.Managed(dial(), false), load.Statement{Text: "MATCH (i:Item) RETURN count(i)"})
	if err != nil || same(rows, [][]string{{"2"}}) != 1 {
		t.Errorf("got %v, %v, want the 2 items that were committed", rows, err)
	}
}

func TestCheckBolt_SendsNoKeyToAnotherMachineUnasked(t *testing.T) {
	for _, c := range []struct {
		http    load.Endpoint
		bolt    string
		refused bool
	}{
		{load.Endpoint{Address: "127.0.0.1:1"}, "localhost:2", false},
		{load.Endpoint{Address: "127.0.0.1:1"}, "node.test:2", true},
		{load.Endpoint{Address: "127.0.0.1:1", TLS: &tls.Config{}}, "node.test:2", false},
		{load.Endpoint{Address: "node.test:1"}, "node.test:2", false},
	} {
		if err := (Options{Bolt: []string{c.bolt}}).checkBolt(c.http); (err != nil) != c.refused {
			t.Errorf("%s beside %s: %v", c.bolt, c.http.Address, err)
		}
	}
}
