package simulation

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

const (
	// releaseTime is how long the Bolt transactions of a node may outlive it.
	releaseTime = 10 * time.Second
	// lossAfter is the time from the first request of a step to the loss of the follower.
	lossAfter = time.Second
)

// activity is what the holder of a lock does when its node is lost.
type activity int

const (
	idle activity = iota
	inStatement
	inCommit
)

// contest is the clients that want the lock of one guard.
type contest struct {
	guard model.Guard
	doing activity
	// racers begins with the holder. It and perhaps the next one are Bolt clients of the follower, and the rest are at other nodes.
	racers []racer
}

// loseHolders stops, kills or cuts off a follower whose Bolt clients hold locks at read committed, or wait for them. The clients of the
// other nodes must get those locks soon, and a transaction that was open must never commit.
func loseHolders(s step) {
	t, database := inDatabase(s, hasRoom(20), func(t *tenant) bool {
		return t.Plan.Rate == model.Pro.Rate && len(t.cell.hosts) >= 3 && t.movingTo == nil
	})
	how, contests := choose(s, "how", "terminate", "terminate", "kill", "power", "freeze", "cut"), make([]contest, choose(s, "locks", 1, 3))
	s.repair()
	s.must("tenant", "set", t.argument(), "--isolation", "read-committed")
	t.readCommitted = true
	for i := range contests {
		contests[i].guard = model.Guard{Key: s.firstKey() + i*model.GuardedKeys, Text: model.Text(s.Number, 8)}
		s.need(apply(s.world, t, database, contests[i].guard.Create(), true))
	}
	time.Sleep(spreadTime)
	follower := s.next(filter(t.cell.hosts, func(h *site.Host) bool {
		return !bytes.Contains(s.call(h, s.operator, "GET /ready", nil).Body, []byte(`"leader":true`))
	}))
	random, lostAt := s.Random(s.report.History.Seed, "transactions"), time.Now().Add(lossAfter)
	var running sync.WaitGroup
	for i, first := range random.Perm(3)[:len(contests)] {
		c := &contests[i]
		c.doing = activity(first)
		c.draw(s.world, random, follower, without(t.cell.hosts, follower), lostAt)
		for j := range c.racers {
			running.Go(func() { c.racers[j].run(s.site, t.Keys[0].Text, database) })
		}
	}
	time.Sleep(time.Until(lostAt))
	lose(s, follower, how)
	time.Sleep(time.Until(lostAt.Add(releaseTime)))
	s.repair()
	running.Wait()
	var races [][]racer
	for _, c := range contests {
		c.judge(s.world, t, how, lostAt)
		races = append(races, c.racers)
	}
	judgeRaces(s.world, t, database, races...)
}

func lose(s step, h *site.Host, how string) {
	s.logf("%s %s", how, h)
	switch how {
	case "freeze":
		h.Freeze(true)
		s.faults[how] = true
	case "cut":
		h.Partition(s.Number)
		s.faults[how] = true
	case "terminate":
		s.check(h.Terminate())
		s.faults["crash"] = true
	default:
		s.check(s.site.Crash(how == "power", h))
		s.faults["crash"] = true
	}
}

func (c *contest) draw(w *world, random *rand.Rand, follower *site.Host, others []*site.Host, lostAt time.Time) {
	newRacer := func(at *site.Host, bolt bool, after time.Duration) racer {
		steps := []model.Step{c.guard.DrawStep(random, 0)}
		return racer{Transaction: model.Transaction{Steps: steps}, at: at, bolt: bolt, pauses: []time.Duration{after, 0}}
	}
	holder := newRacer(follower, true, 0)
	holder.commitAt = lostAt.Add(releaseTime + time.Second) // a node that was only cut off is back by then
	switch c.doing {
	case inStatement:
		holder.Steps, holder.pauses = append(holder.Steps, c.guard.DrawStep(random, lossAfter/2)), []time.Duration{0, lossAfter * 6 / 10, 0}
	case inCommit: // the request has reached the follower, and may have got further
		holder.commitAt = lostAt.Add(-time.Duration(1+random.IntN(6))*w.latency - w.latency/2)
	}
	c.racers = []racer{holder}
	if random.IntN(2) == 0 {
		c.racers = append(c.racers, newRacer(follower, true, lossAfter/3))
	}
	for range 1 + random.IntN(2) {
		c.racers = append(c.racers, newRacer(w.next(others), random.IntN(2) == 0, lossAfter*time.Duration(1+random.IntN(8))/4))
	}
}

func (c *contest) judge(w *world, t *tenant, how string, lostAt time.Time) {
	holder := &c.racers[0]
	fail := func(check, problem string) {
		w.fail(check, "after %s of %s, %s. The transactions of %s:%s", how, holder.at, problem, t, story(c.racers))
	}
	switch {
	case len(holder.Results) == 0:
		fail("progress", "the first statement has no result")
	case c.doing != inCommit && holder.Committed:
		fail("locks", "a transaction that was open has committed")
	case how == "terminate" && (len(holder.Results) < len(holder.Steps) || c.doing == inCommit && !holder.Committed):
		fail("locks", "a running statement or commit was not answered")
	}
	holder.Unknown = holder.Unknown && c.doing == inCommit
	for _, r := range c.racers {
		switch {
		case r.at != holder.at && !r.Committed:
			fail("locks", "a transaction at another node fails")
		case r.at != holder.at && r.ended.Sub(lostAt) > releaseTime:
			fail("locks", "a transaction at another node ends only after "+r.ended.Sub(lostAt).String())
		case r.at == holder.at && !r.mayFollowLoss():
			fail("locks", "a transaction fails with an error that drivers do not retry")
		}
	}
}

// mayFollowLoss reports whether a Bolt client may get its error from a node that is lost. Drivers must retry it, unless the outcome
// is unknown.
func (r *racer) mayFollowLoss() bool {
	switch failure, answered := errors.AsType[*site.BoltFailure](r.err); {
	case !answered:
		return true
	case failure.Code == "Neo.DatabaseError.Transaction.TransactionCommitFailed":
		return len(r.Results) == len(r.Steps)
	default:
		return strings.HasPrefix(failure.Code, "Neo.TransientError.") || failure.Code == "Neo.ClientError.Cluster.NotALeader"
	}
}
