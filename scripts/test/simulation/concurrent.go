package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// racer is a client that runs one transaction beside others. It touches nothing of the world but the site.
type racer struct {
	model.Transaction
	at     *site.Host
	bolt   bool
	pauses []time.Duration // before each step, and before the commit
	// commitAt is the earliest time for the commit, or zero.
	commitAt time.Time

	sent  int // steps
	err   error
	ended time.Time
}

// session is a transaction through one of the interfaces.
type session interface {
	Begin(database string) error
	Run(query string) (int, error)
	Commit() error
	Close()
}

// runConcurrently runs rounds of transactions of one tenant at once, over Bolt and HTTP and at all nodes. What they return and
// leave must be that of a serial order. At read committed that holds only under a lock, so there each first locks a guard.
func runConcurrently(s step) {
	t, database := inDatabase(s, hasRoom(8), func(t *tenant) bool {
		return t.Plan.Rate == model.Pro.Rate && (!s.mayReadCommitted(t) || hasRoom(32)(t))
	})
	rounds, text := choose(s, "rounds", 2, 6), model.Text(s.Number, 8)
	guard, guarded := model.Guard{Key: s.firstKey() + model.GuardedKeys, Text: text}, s.mayReadCommitted(t)
	if !apply(s.world, t, database, model.Create(s.firstKey(), 3, text), true) || guarded && !apply(s.world, t, database, guard.Create(), true) {
		return
	}
	random := s.Random(s.report.History.Seed, "transactions")
	for ; rounds > 0 && t.certain(); rounds-- {
		racers := make([]racer, 2+random.IntN(3))
		for i := range racers {
			r := &racers[i]
			r.at, r.bolt = s.next(s.hosts()), random.IntN(2) == 0
			for range 1 + random.IntN(3) {
				r.Steps = append(r.Steps, model.DrawStep(random, s.firstKey(), text))
			}
			if guarded { // others commit during its pause
				r.Steps[0] = guard.DrawStep(random, time.Duration(random.IntN(30))*s.latency)
			}
			for range len(r.Steps) + 1 {
				r.pauses = append(r.pauses, time.Duration(random.IntN(10))*s.latency)
			}
		}
		var running sync.WaitGroup
		for i := range racers {
			running.Go(func() { racers[i].run(s.site, t.Keys[0].Text, database) })
		}
		running.Wait()
		for _, r := range racers {
			r.judgeError(s.world, t)
		}
		judgeRaces(s.world, t, database, racers)
		time.Sleep(25 * time.Second / time.Duration(t.Plan.Rate)) // for the rate
	}
}

func (r *racer) run(on *site.Site, key, database string) {
	defer func() { r.ended = time.Now() }()
	var tx session = &httpSession{site: on, address: r.at.Address(), key: key}
	if r.bolt {
		if tx, r.err = on.DialBolt(r.at.BoltAddress(), key); r.err != nil {
			return
		}
	}
	defer tx.Close()
	if r.err = tx.Begin(database); r.err != nil {
		return
	}
	for i, step := range r.Steps {
		time.Sleep(r.pauses[i])
		r.sent++
		result, err := tx.Run(step.Query)
		if r.err = err; err != nil {
			return
		}
		r.Results = append(r.Results, result)
	}
	time.Sleep(max(r.pauses[len(r.Steps)], time.Until(r.commitAt)))
	r.err = tx.Commit()
	r.Committed, r.Unknown = r.err == nil, r.err != nil && !isConflict(r.err)
}

// isConflict reports whether an error says that nothing was applied, and that the transaction can be run again.
func isConflict(err error) bool {
	if failure, ok := errors.AsType[*site.BoltFailure](err); ok {
		return strings.HasPrefix(failure.Code, "Neo.TransientError.Transaction.")
	}
	failure, ok := errors.AsType[httpFailure](err)
	return ok && failure.is(types.CodeConflict)
}

// judgeError checks that only faults let a transaction fail other than by a conflict. So no statement runs until its time limit.
func (r *racer) judgeError(w *world, t *tenant) {
	switch {
	case r.err == nil:
	case !isConflict(r.err) && !mayAbort(w, t):
		w.fail("progress", "a transaction of %s at %s fails: %v", t, r.at, r.err)
	case r.sent == 0:
	case r.bolt:
		noteIfNodeLost(w, t)
	default:
		noteIfLeftOpen(w, t, false)
	}
}

func story(racers []racer) string {
	var story strings.Builder
	for _, r := range racers {
		fmt.Fprintf(&story, "\n  at %s, Bolt %v: %v, %v:", r.at, r.bolt, r.Results, r.err)
		for _, step := range r.Steps[:r.sent] {
			fmt.Fprintf(&story, " %s;", step.Query)
		}
	}
	return story.String()
}

// judgeRaces checks that a serial order explains each race. Different races must share no data.
func judgeRaces(w *world, t *tenant, database string, races ...[]racer) {
	outcomes := []model.Content{t.Content}
	for _, racers := range races {
		var seen []model.Transaction
		for _, r := range racers {
			for i, step := range r.Steps[:r.sent] {
				cost := oneRead
				if step.Writes {
					cost = oneWrite
				}
				t.meter.Count(cost, i < len(r.Results))
			}
			seen = append(seen, r.Transaction)
		}
		w.logf("transactions of %s:%s", t, story(racers))
		var next []model.Content
		for _, before := range outcomes {
			next = append(next, model.SerialOutcomes(before, database, seen)...)
		}
		if outcomes = next; len(outcomes) == 0 {
			w.fail("serializable", "no serial order explains the transactions of %s:%s", t, story(racers))
		}
	}
	if t.Content, t.Possible = outcomes[0], outcomes[1:]; !w.disturbed() {
		compare(w, "serializable", t, w.next(w.hosts()))
	}
}

// httpSession is a transaction through /tx.
type httpSession struct {
	site               *site.Site
	address, key, path string
}

type httpFailure struct{ outcome }

func (f httpFailure) Error() string { return f.String() }

func (h *httpSession) call(route string, body, into any) error {
	r := h.site.Call(h.address, h.key, route, body)
	if !r.OK() {
		return httpFailure{outcome{Response: r}}
	}
	if r.Status == http.StatusNoContent || into == nil {
		return nil
	}
	return json.Unmarshal(r.Body, into)
}

func (h *httpSession) Begin(database string) error {
	var begun types.Transaction
	err := h.call("POST /tx", object{"database": database}, &begun)
	if err == nil {
		h.path = "/tx/" + begun.ID
	}
	return err
}

func (h *httpSession) Run(query string) (int, error) {
	var answer struct{ Rows [][]int }
	if err := h.call("POST "+h.path, object{"query": query}, &answer); err != nil || len(answer.Rows) != 1 {
		return 0, cmp.Or(err, fmt.Errorf("%s returns %v, want one integer", query, answer.Rows))
	}
	return answer.Rows[0][0], nil
}

func (h *httpSession) Commit() error {
	defer func() { h.path = "" }()
	return h.call("POST "+h.path+"/commit", nil, nil)
}

func (h *httpSession) Close() {
	if h.path != "" {
		_ = h.call("DELETE "+h.path, nil, nil) // a statement that has failed may have ended it
	}
}
