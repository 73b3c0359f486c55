package virtual

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

// moveSteps are the steps that a source logs, after each of which a fault can come.
var moveSteps = []string{"begun", "copied", "fenced", "sealed", "departed", "activated"}

// moveFault hits nodes of one cell at a step of a move.
type moveFault struct {
	step string
	cell string // source, target or home
	who  string // leader, follower or all
	kill bool
}

func (f moveFault) String() string {
	return fmt.Sprintf("%s of the %s %s when %s", f.who, f.cell, map[bool]string{true: "killed", false: "cut off"}[f.kill], f.step)
}

func moveFaults() (list []moveFault) {
	for _, step := range moveSteps {
		for _, cell := range []string{"source", "target", "home"} {
			for _, who := range []string{"leader", "follower", "all"} {
				list = append(list, moveFault{step, cell, who, false}, moveFault{step, cell, who, true})
			}
		}
	}
	return list
}

// TestCells_MovesUnderFaults moves a tenant of the hub back and forth under clients at all nodes of three cells. At one step of each
// move, nodes of the source, the target or the home are killed or cut off. With NEXUS_FULL=1 all 108 combinations run.
func TestCells_MovesUnderFaults(t *testing.T) {
	random, faults := seed.Rand(t), moveFaults()
	random.Shuffle(len(faults), func(i, k int) { faults[i], faults[k] = faults[k], faults[i] })
	runMoveFaults(t, random, 0, faults[:cluster.Size(size.Long(2, 8), len(faults))])
}

// TestCells_Fencing has the faults in which a mistake in the fencing would show.
func TestCells_Fencing(t *testing.T) {
	runMoveFaults(t, seed.Rand(t), cellStaleness, size.Some([]moveFault{{"copied", "source", "follower", false}, {"sealed", "source", "leader", true}, {"departed", "source", "all", true}}, 1))
}

func runMoveFaults(t *testing.T, random *rand.Rand, shortest time.Duration, faults []moveFault) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 3)
		s.addCell("east")
		s.addCell("west")
		u := s.register("mover", "unlimited")
		if s.settle(u.tenant) != s.cells[1] {
			s.move(u.tenant, s.cells[1])
		}
		s.cells[0].must(t, u.key, "CREATE (:Counter {value: 0})")
		w, rolledBack := &counting{service: s, user: u, charged: 1}, 0
		for _, fault := range faults {
			source := s.settle(u.tenant)
			target := s.cells[3-slices.Index(s.cells, source)]
			w.run(random, source, func() { s.moveUnder(fault, u.tenant, source, target, shortest+randomDuration(random, 3*cellStaleness)) })
			if s.settle(u.tenant) != target {
				rolledBack++
			}
			if w.judge(); t.Failed() {
				t.Fatalf("%s, from %s to %s", fault, source.name, target.name)
			}
		}
		time.Sleep(time.Minute)
		billed := int64(s.hub.Billed(u.id))
		if billed < w.charged || billed > w.charged+w.unanswered {
			t.Errorf("billed %d requests, want %d to %d", billed, w.charged, w.charged+w.unanswered)
		}
		t.Logf("%d moves, %d of them given up; %d writes; %d requests charged, %d unanswered, %d billed", len(faults), rolledBack, w.written, w.charged, w.unanswered, billed)
	})
}

// moveUnder moves a tenant with a fault that lasts for a time, and returns when the move has ended either way.
func (s *service) moveUnder(f moveFault, tenant string, source, target *cell, lasts time.Duration) {
	c := map[string]*cell{"source": source, "target": target, "home": s.cells[0]}[f.cell]
	leader := c.leader(s.t)
	victims := map[string][]int{"leader": {leader}, "follower": {(leader + 1) % 3}, "all": {0, 1, 2}}[f.who]
	hit := make(chan struct{})
	s.steps.armed.Store(&armedStep{f.step, func() {
		for _, at := range victims {
			c.Links.Isolate(c.Nodes[at].Name)
		}
		close(hit)
	}})
	go s.operate(source, http.MethodPost, "/admin/tenants/"+tenant+"/move", map[string]string{"to": target.name}) // the fault may take the answer
	select {
	case <-hit:
	case <-time.After(time.Minute):
		s.t.Errorf("%s: the move did not get there: %+v", f, s.whereabouts(tenant))
		return
	}
	for _, at := range victims {
		if f.kill {
			c.kill(s.t, at)
		}
	}
	time.Sleep(lasts)
	for _, at := range victims {
		if c.Links.Heal(c.Nodes[at].Name); f.kill {
			c.restart(s.t, at)
		}
	}
	s.settle(tenant)
}

// counting has clients that add to a counter and read it.
type counting struct {
	*service
	user  *customer
	clock atomic.Int64 // orders events that have the same virtual time

	mu                  sync.Mutex // guards all below
	history             []porcupine.Operation
	before, written     int64 // additions before this history, and with it
	charged, unanswered int64
	// served is the first time at which the target had answered, and stale lists requests that the source ran although they
	// began later.
	served int64
	stale  []string
}

// run has two clients at each node while something happens: one of the counter, and one whose reads need no leader.
func (w *counting) run(random *rand.Rand, source *cell, meanwhile func()) {
	w.history, w.before, w.served = nil, w.written, 0
	var done atomic.Bool
	var clients sync.WaitGroup
	for _, c := range w.cells {
		for at := range c.Nodes {
			for _, client := range []func(*rand.Rand, *cell, *cell, int){w.count, w.probe} {
				own := newRandom(random)
				clients.Go(func() {
					for !done.Load() {
						client(own, source, c, at)
						time.Sleep(randomDuration(own, 600*time.Millisecond))
					}
				})
			}
		}
	}
	time.Sleep(300 * time.Millisecond)
	meanwhile()
	done.Store(true)
	clients.Wait()
}

func (w *counting) ask(source, c *cell, at int, query map[string]any, header ...string) (r result, ok bool) {
	began := w.clock.Add(1)
	got := c.send(at, w.user.key, http.MethodPost, "/cypher", query, header...)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case got.charged:
		w.charged++
	case got.status == 0, got.status >= 500, got.code == apierror.UnknownOutcome:
		w.unanswered++ // the owner may have charged what the node in between has lost
	}
	if !got.ok() {
		if got.status != 0 && got.status < 500 && got.status != http.StatusTooManyRequests && got.code != apierror.UnknownOutcome {
			w.t.Errorf("%s at %s: %s", query["query"], c.Nodes[at].Name, got)
		}
		return r, false
	}
	if err := json.Unmarshal(got.body, &r); err != nil {
		w.t.Error(err)
	}
	if !source.has(r.Node) && w.served == 0 {
		w.served = w.clock.Add(1)
	} else if source.has(r.Node) && w.served != 0 && began > w.served {
		w.stale = append(w.stale, r.Node)
	}
	return r, true
}

func (w *counting) probe(_ *rand.Rand, source, c *cell, at int) {
	w.ask(source, c, at, map[string]any{"query": "RETURN 1", "consistency": "local"})
}

// count reads the counter or adds to it. An addition is sent again, anywhere, until it is answered.
func (w *counting) count(random *rand.Rand, source, c *cell, at int) {
	op := porcupine.Operation{Input: random.IntN(2) == 0, Output: int64(-1), Call: w.clock.Add(1)}
	var r result
	var ok bool
	if !op.Input.(bool) {
		if r, ok = w.ask(source, c, at, map[string]any{"query": "MATCH (c:Counter) RETURN c.value"}); !ok {
			return
		}
	}
	for began := time.Now(); !ok; {
		r, ok = w.ask(source, c, at, map[string]any{"query": "MATCH (c:Counter) SET c.value = c.value + 1 RETURN c.value"}, "Idempotency-Key", fmt.Sprint("add-", op.Call))
		if !ok && time.Since(began) > 5*time.Minute {
			w.t.Errorf("an addition was not answered for %v", time.Since(began))
			return
		} else if !ok {
			time.Sleep(200 * time.Millisecond)
			c, at = w.cells[random.IntN(len(w.cells))], random.IntN(len(c.Nodes))
		}
	}
	if len(r.Rows) == 1 {
		op.Output = r.Rows[0][0]
	} else if !r.Replayed {
		w.t.Errorf("got %d counters, want one", len(r.Rows))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if op.Return = w.clock.Add(1); op.Input.(bool) {
		w.written++
	}
	w.history = append(w.history, op)
}

func (w *counting) judge() {
	counter := porcupine.Model{Init: func() any { return w.before }, Step: func(state, adds, saw any) (bool, any) {
		if adds.(bool) {
			state = state.(int64) + 1
		}
		return saw == state || saw == int64(-1), state
	}}
	if !porcupine.CheckOperations(counter, w.history) {
		w.t.Errorf("a history of %d operations is not linearizable", len(w.history))
	}
	if len(w.stale) > 0 {
		w.t.Errorf("the source's nodes %v served after the target", w.stale)
	}
	for _, c := range w.cells {
		if got := c.must(w.t, w.user.key, "MATCH (c:Counter) RETURN c.value").Rows[0][0]; got != w.written {
			w.t.Errorf("through %s the counter is %d after %d additions", c.name, got, w.written)
		}
		w.charged++
	}
}
