//go:build system

package chaos

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	// billingMonth is the monthly limit, that of the plan pro. It determines how many requests a node may admit by
	// itself, which a power loss hides.
	billingMonth = 10_000_000
	// billingPart is the number of responses between two faults.
	billingPart = 300
	// billingPatience limits the wait until the hub has received all reports.
	billingPatience = 30 * time.Second
)

// hubFaults are the hub's faults in turn; each is a body of POST /dev/faults.
var hubFaults = []map[string]any{
	{"latency_ms": 300},
	{"error_rate": 0.5},
	{"drop": 0.5},
	{"duplicate": true},
	{"reorder": true},
	{"latency_ms": 50, "error_rate": 0.2, "drop": 0.3, "duplicate": 0.5, "reorder": 0.5},
	{"status": 503},
}

// TestHubBilling compares what the hub would bill with what clients were charged by the header X-Nexus-Cost of every
// response, while the hub and the nodes fail.
func TestHubBilling(t *testing.T) {
	c := cluster.New(t, cluster.Options{Hub: true, Env: []string{"NEXUS_HIVEHUB_POLL=1s", "NEXUS_HIVEHUB_USAGE_EVERY=1s"}})
	b := &billing{c: c, random: seed.Rand(t)}
	ctx := cluster.Within(t, 5*time.Minute)
	var err error
	if b.user, err = c.Hub.Register(ctx, "bill", "enterprise"); err != nil {
		t.Fatal(err)
	}
	limits := map[string]any{"requests_per_second": nil, "burst": nil, "requests_per_month": billingMonth}
	if err := b.user.Change(ctx, map[string]any{"quota": limits}); err != nil {
		t.Fatal(err)
	}
	if _, b.k, err = b.user.Key(ctx); err != nil {
		t.Fatal(err)
	}
	strikes := cluster.Size(3, 21)
	t.Run("Kills", func(t *testing.T) {
		b.run(t, ctx, strikes, b.kill)
		if b.last.Usage.Unknown != 0 {
			t.Errorf("%d requests are unknown, want 0 without a power loss", b.last.Usage.Unknown)
		}
	})
	t.Run("Pauses", func(t *testing.T) {
		if s := b.run(t, ctx, strikes, b.pause); s.unanswered != 0 {
			t.Errorf("%d requests had no response, want 0 as no node was killed", s.unanswered)
		}
	})
	t.Run("PowerLoss", func(t *testing.T) { b.checkPowerLoss(t, ctx) })
}

// billing is a user whose requests are counted by the clients and by the hub.
type billing struct {
	c      *cluster.Cluster
	user   *cluster.User
	k      *cluster.Client
	random *rand.Rand
	last   usage // the last usage that the nodes settled and reported to the hub
}

// charges is what clients know of their costs.
type charges struct {
	mu         sync.Mutex
	cost       cluster.Cost // guarded by mu; of all responses
	unanswered uint64       // guarded by mu; each may have cost a request and a write
}

func (s *charges) requests() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cost.Requests
}

// ask sends one request, which may stay without a response.
func (s *charges) ask(ctx context.Context, k *cluster.Client, n *cluster.Node, write bool) {
	q := cluster.Query{Text: "RETURN 1", Consistency: "local"}
	if write {
		q = cluster.Query{Text: "CREATE (:Billed)"}
	}
	answer, outcome, err := k.Cypher(ctx, n, q)
	s.mu.Lock()
	switch {
	case err == nil:
		s.cost.Requests += answer.Cost.Requests
		s.cost.Writes += answer.Cost.Writes
	case outcome != cluster.Refused:
		s.unanswered++
	}
	s.mu.Unlock()
	if err != nil || answer.Problem != nil {
		pauseFor(ctx, 20*time.Millisecond)
	}
}

// load has clients of every node send requests until stop, which waits for the last responses.
func (s *charges) load(ctx context.Context, c *cluster.Cluster, k *cluster.Client) (stop func()) {
	const clients = 12
	enough := make(chan struct{})
	var group sync.WaitGroup
	for client := range clients {
		group.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				select {
				case <-enough:
					return
				default:
					s.ask(ctx, k, c.Nodes[client%len(c.Nodes)], i%4 == 0)
				}
			}
		})
	}
	return func() {
		close(enough)
		group.Wait()
	}
}

// checkBilled compares what was billed between two readings with what clients know.
func (s *charges) checkBilled(t *testing.T, before, after usage) {
	t.Helper()
	requests, writes := after.Usage.Requests-before.Usage.Requests, after.Usage.Writes-before.Usage.Writes
	t.Logf("clients were charged %d requests and %d writes, %d requests had no response; billed: %d and %d",
		s.cost.Requests, s.cost.Writes, s.unanswered, requests, writes)
	if requests < s.cost.Requests || requests > s.cost.Requests+s.unanswered || writes < s.cost.Writes || writes > s.cost.Writes+s.unanswered {
		t.Errorf("the bill differs from the clients' charges by %d requests and %d writes", int64(requests-s.cost.Requests), int64(writes-s.cost.Writes))
	}
}

// run sends requests while the hub has one fault after another, each together with a fault of the nodes, and checks the
// bill.
func (b *billing) run(t *testing.T, ctx context.Context, strikes int, strike func(ctx context.Context, round int) error) *charges {
	t.Helper()
	before, s := b.last, &charges{}
	stop := s.load(ctx, b.c, b.k)
	for round := range strikes {
		reached := s.requests() + billingPart
		err := errors.Join(b.c.Hub.Faults(ctx, hubFaults[round%len(hubFaults)]), strike(ctx, round),
			cluster.Until(ctx, "requests between faults", func() (bool, error) { return s.requests() >= reached, nil }))
		if err != nil {
			t.Fatal(err)
		}
	}
	stop()
	b.settle(t, ctx)
	s.checkBilled(t, before, b.last)
	return s
}

// settle waits, without faults, until all nodes report the same usage and the hub would bill exactly that.
func (b *billing) settle(t *testing.T, ctx context.Context) {
	t.Helper()
	if err := b.c.Hub.Faults(ctx, nil); err != nil {
		t.Fatal(err)
	}
	u := settledMonth(t, ctx, b.c, b.k)
	ctx, cancel := context.WithTimeout(ctx, billingPatience)
	defer cancel()
	var billed cluster.Cost
	err := cluster.Until(ctx, "the hub to receive all reports", func() (bool, error) {
		var err error
		billed, err = b.user.Billed(ctx)
		return billed == cluster.Cost{Requests: u.Usage.Requests, Writes: u.Usage.Writes}, err
	})
	if err != nil {
		t.Fatalf("%v: the hub would bill %+v, want %+v as settled by the nodes", err, billed, u.Usage)
	}
	b.last = u
}

// kill restarts a process after SIGKILL: the leader, the hub, or any node.
func (b *billing) kill(ctx context.Context, round int) error {
	if round%3 == 1 {
		return errors.Join(b.c.Hub.Kill(), b.c.Hub.Begin(ctx))
	}
	return killOne(ctx, b.c, b.random, round%3 == 0)
}

// pause stops the leader or any node for longer than an election takes; the hub is killed in between.
func (b *billing) pause(ctx context.Context, round int) error {
	if round%3 == 1 {
		return errors.Join(b.c.Hub.Kill(), b.c.Hub.Begin(ctx))
	}
	n := b.c.Nodes[b.random.IntN(len(b.c.Nodes))]
	if round%3 == 0 {
		leader, err := b.c.Leader(ctx)
		if err != nil {
			return err
		}
		n = leader
	}
	if err := n.Pause(); err != nil {
		return err
	}
	pauseFor(ctx, 2*time.Second)
	return errors.Join(n.Resume(), b.c.Ready(ctx))
}

// checkPowerLoss kills nodes and removes or truncates the file in which they counted. Requests that only that file knew
// are never billed, but count towards the limit.
func (b *billing) checkPowerLoss(t *testing.T, ctx context.Context) {
	before, s := b.last, &charges{}
	stop := s.load(ctx, b.c, b.k)
	losses := cluster.Size(2, 6)
	for round := range losses {
		reached := s.requests() + billingPart
		_ = cluster.Until(ctx, "requests before a power loss", func() (bool, error) { return s.requests() >= reached, ctx.Err() })
		if err := b.losePower(ctx, b.c.Nodes[round%len(b.c.Nodes)], round%2 == 0); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	b.settle(t, ctx)
	after := b.last
	billed, enforced := after.Usage.Requests-before.Usage.Requests, after.Period.Requests-before.Period.Requests
	t.Logf("%d power losses: clients were charged %d requests, %d requests had no response; %d are billed, %d more count towards the limit",
		losses, s.cost.Requests, s.unanswered, billed, enforced-billed)
	if billed > s.cost.Requests+s.unanswered || enforced < s.cost.Requests {
		t.Errorf("%d requests are billed, want at most %d; %d count towards the limit, want at least %d", billed, s.cost.Requests+s.unanswered, enforced, s.cost.Requests)
	}
	if after.Usage.Unknown == before.Usage.Unknown {
		t.Errorf("0 requests are unknown after %d power losses, want some", losses)
	}
	b.checkEnforced(t, ctx)
}

// losePower kills a node, removes or truncates the newest file in which it counted, and starts it again.
func (b *billing) losePower(ctx context.Context, n *cluster.Node, whole bool) error {
	if err := n.Kill(); err != nil {
		return err
	}
	files, err := filepath.Glob(filepath.Join(n.Dir, "spending", "spending-*"))
	if err != nil || len(files) == 0 {
		return errors.Join(err, errors.New(n.Name+" has no spending file"))
	}
	newest := files[len(files)-1] // Glob sorts, and they are numbered by time
	if whole {
		err = os.Remove(newest)
	} else {
		err = tear(newest)
	}
	return errors.Join(err, n.Start(), b.c.Ready(ctx))
}

func tear(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	return os.Truncate(path, info.Size()/2)
}

// checkEnforced lowers the monthly limit to the counted usage: every node must refuse, though less is billed. Lost units count for up
// to a hundredth of a lowered limit.
func (b *billing) checkEnforced(t *testing.T, ctx context.Context) {
	t.Helper()
	limit := min(b.last.Period.Requests, b.last.Usage.Requests+b.last.Usage.Requests/100)
	lower := func() error {
		return b.user.Change(ctx, map[string]any{"quota": map[string]any{"requests_per_month": limit}})
	}
	checkTakesEffect(t, ctx, b.c, "the limit lowered to the usage", lower, &b.k, "RETURN 1", "QUOTA_EXCEEDED", billingPatience)
	if b.settle(t, ctx); b.last.Usage.Requests >= limit {
		t.Errorf("%d requests are billed, want less than the limit of %d, towards which unknown requests count", b.last.Usage.Requests, limit)
	}
}
