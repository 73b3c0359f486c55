package virtual

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// cellStaleness is auth.max_staleness in the tests of cells.
const cellStaleness = 3 * time.Second

// service is cells on one hub. The first is the home.
type service struct {
	t     *testing.T
	hub   *apitest.Hub
	cells []*cell
	steps stepHook
}

type cell struct {
	*apitest.Cluster
	name      string
	endpoints []atomic.Pointer[endpoint] // nil while a node is down
}

// newService starts a home with a number of nodes. Its hub is read every second.
func newService(t *testing.T, nodes int, adjust ...func(*apitest.Options)) *service {
	delays := seed.Fixed()
	network := &apitest.Network{Delay: func() time.Duration { return randomDuration(delays, time.Millisecond) }}
	s := &service{t: t, hub: apitest.StartHubOn(t, network)}
	options := apitest.Options{
		Network: network, MaxStaleness: cellStaleness, Logger: slog.New(&s.steps), Unaudited: true,
		Control: s.hub.Settings(func(c *control.Settings) { c.Poll, c.UsageEvery = time.Second, 2*time.Second }),
	}
	for _, change := range adjust {
		change(&options)
	}
	s.add("home", apitest.StartWith(t, nodes, options))
	return s
}

// addCell adds a cell like the home, and returns when all cells know it.
func (s *service) addCell(name string, labels ...string) *cell {
	defer time.Sleep(2 * time.Second)
	return s.add(name, s.cells[0].AddCell(s.t, len(s.cells[0].Nodes), name, labels...))
}

func (s *service) add(name string, cluster *apitest.Cluster) *cell {
	c := &cell{Cluster: cluster, name: name, endpoints: make([]atomic.Pointer[endpoint], len(cluster.Nodes))}
	for at := range c.Nodes {
		c.open(s.t, at)
		s.t.Cleanup(func() { c.close(at) })
	}
	s.cells = append(s.cells, c)
	return c
}

func (c *cell) open(t *testing.T, at int) {
	d := newEndpoint(t, c.Nodes[at])
	c.endpoints[at].Store(d)
}

func (c *cell) close(at int) {
	if d := c.endpoints[at].Swap(nil); d != nil {
		synctest.Wait()
		d.close()
		_ = d.server.Shutdown(d.life) // it closes the connections
		synctest.Wait()
	}
}

func (c *cell) kill(t *testing.T, at int) {
	c.close(at)
	c.Kill(t, c.Nodes[at])
}

// restart starts killed nodes together.
func (c *cell) restart(t *testing.T, positions ...int) {
	for _, at := range positions {
		c.Nodes[at].Reopen()
		c.open(t, at)
	}
}

func (c *cell) leader(t *testing.T) (at int) {
	for leader := c.Leader(t); c.Nodes[at] != leader; {
		at++
	}
	return at
}

func (c *cell) has(node string) bool {
	for _, n := range c.Nodes {
		if n.Name == node {
			return true
		}
	}
	return false
}

// response is the answer to a request.
type response struct {
	status  int // 0 if the node was down, or died meanwhile
	code    apierror.Code
	charged bool
	body    []byte
	header  http.Header
}

func (r response) String() string { return fmt.Sprintf("%d %s", r.status, r.body) }

func (r response) ok() bool { return r.status/100 == 2 }

func (r response) into(t *testing.T, out any) {
	t.Helper()
	if err := json.Unmarshal(r.body, out); err != nil || !r.ok() {
		t.Fatalf("got %s (%v)", r, err)
	}
}

// send sends a request to a node. header has names and values.
func (c *cell) send(at int, key, method, path string, in any, header ...string) (r response) {
	d := c.endpoints[at].Load()
	if d == nil {
		return r
	}
	d.asking.Add(1)
	defer d.asking.Done()
	var body []byte
	if in != nil {
		body, _ = json.Marshal(in)
	}
	ctx, cancel := context.WithTimeout(d.life, 30*time.Second)
	defer cancel()
	request := httptest.NewRequestWithContext(ctx, method, path, bytes.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+key)
	request.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		request.Header.Set(header[i], header[i+1])
	}
	got := httptest.NewRecorder()
	if d.ServeHTTP(got, request); ctx.Err() != nil {
		return r
	}
	var problem struct{ Code apierror.Code }
	_ = json.Unmarshal(got.Body.Bytes(), &problem) // only problems have a code
	var requests, writes int
	_, _ = fmt.Sscanf(got.Header().Get("X-Nexus-Cost"), "requests=%d, writes=%d", &requests, &writes) // others are free
	return response{got.Code, problem.Code, requests > 0, got.Body.Bytes(), got.Header()}
}

// result is a part of the answer to a query.
type result struct {
	Rows     [][]int64
	Node     string
	Bookmark string
	Replayed bool
}

func (c *cell) query(at int, key, text string, header ...string) response {
	return c.send(at, key, http.MethodPost, "/cypher", map[string]any{"query": text}, header...)
}

// must runs a query that has to succeed.
func (c *cell) must(t *testing.T, key, text string, header ...string) (r result) {
	t.Helper()
	c.query(len(c.Nodes)-1, key, text, header...).into(t, &r)
	return r
}

// operate sends an operator's request, with the home's key.
func (s *service) operate(via *cell, method, path string, in any, header ...string) response {
	return via.send(len(via.Nodes)-1, s.cells[0].OperatorKey, method, path, in, header...)
}

// customer is a user of the hub, with its tenant.
type customer struct{ id, token, keyID, key, tenant string }

// register returns when the user's key works.
func (s *service) register(name, plan string) *customer {
	s.t.Helper()
	u := &customer{}
	synctest.Wait() // the plan may decide the cell
	u.id, u.token = s.hub.User(name+"@example.org", plan)
	u.keyID, u.key = s.hub.Key(u.token, "")
	time.Sleep(3 * time.Second)
	var list types.TenantList
	if s.operate(s.cells[0], http.MethodGet, "/admin/tenants?name="+u.id, nil).into(s.t, &list); len(list.Tenants) != 1 {
		s.t.Fatalf("user %s has the tenants %v, want one", name, list.Tenants)
	}
	u.tenant = list.Tenants[0].ID
	return u
}

// whereabouts returns a tenant's cell and move.
func (s *service) whereabouts(tenant string) (m types.Move) {
	s.t.Helper()
	s.operate(s.cells[0], http.MethodGet, "/admin/tenants/"+tenant+"/move", nil).into(s.t, &m)
	return m
}

func (s *service) beginMove(tenant string, to *cell) {
	s.t.Helper()
	s.operate(s.cells[0], http.MethodPost, "/admin/tenants/"+tenant+"/move", types.MoveRequest{To: to.name}).into(s.t, new(types.Move))
}

// settle waits until no cell has a move to finish, and returns the one that owns a tenant.
func (s *service) settle(tenant string) (owner *cell) {
	s.t.Helper()
	for began, quiet := time.Now(), 0; quiet < 2; time.Sleep(100 * time.Millisecond) {
		quiet++
		for _, c := range s.cells {
			for _, n := range c.Nodes {
				if moving := n.Machine.Registry().Cells().Moving(); len(moving) > 0 || !n.Service.Ready().Ready {
					if quiet = 0; time.Since(began) > 3*time.Minute {
						s.t.Fatalf("%s of %s is not ready, or still moves %v", n.Name, c.name, moving)
					}
				}
			}
		}
	}
	for _, c := range s.cells {
		for account := range c.Leader(s.t).Machine.Registry().AllTenants() {
			if account.ID.String() == tenant && owner != nil {
				s.t.Fatalf("%s is in %s and in %s", tenant, owner.name, c.name)
			} else if account.ID.String() == tenant {
				owner = c
			}
		}
	}
	if owner == nil {
		s.t.Fatalf("no cell has %s", tenant)
	}
	return owner
}

func (s *service) move(tenant string, to *cell) {
	s.t.Helper()
	if s.beginMove(tenant, to); s.settle(tenant) != to {
		s.t.Fatalf("the move to %s ended as %+v", to.name, s.whereabouts(tenant))
	}
}

// stepHook is a log handler that calls a function, once, while a source's leader logs a step of a move.
type stepHook struct {
	armed atomic.Pointer[armedStep]
}

type armedStep struct {
	step string
	do   func()
}

var verboseCells = os.Getenv("NEXUS_LOG") != ""

func (h *stepHook) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }
func (h *stepHook) WithAttrs([]slog.Attr) slog.Handler               { return h }
func (h *stepHook) WithGroup(string) slog.Handler                    { return h }

func (h *stepHook) Handle(ctx context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		if armed := h.armed.Load(); armed != nil && a.Key == "step" && a.Value.String() == armed.step && h.armed.CompareAndSwap(armed, nil) {
			armed.do()
		}
		return true
	})
	if verboseCells {
		return slog.Default().Handler().Handle(ctx, r)
	}
	return nil
}
