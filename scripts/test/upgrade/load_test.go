//go:build system

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// retryWindow is how long a request may be retried, from node to node, until it succeeds.
	retryWindow = 10 * time.Second
	// queryTimeoutMs is the timeout of one attempt.
	queryTimeoutMs = 5_000
	// loadPause limits the load, so that the nodes have enough CPU time.
	loadPause = 4 * time.Millisecond
)

// load is clients that write, read and run transactions through all nodes and check each response. Safe for concurrent
// use.
type load struct {
	c *cluster.Cluster
	k *cluster.Tenant

	writers     []*writer
	end         context.CancelFunc
	group       errgroup.Group
	broken      atomic.Pointer[error] // the first failure
	answered    atomic.Int64
	again       atomic.Int64 // attempts beyond the first
	longest     atomic.Int64 // from the first attempt to the response, in nanoseconds
	lastUnknown atomic.Value // the text of the last error that left an outcome unknown
}

// writer creates its own nodes, numbered from 0.
type writer struct {
	number int
	write  func(*load, context.Context, *writer, int) (cluster.Outcome, error)
	// begun and done count writes; those in between are in flight, or their outcome is unknown.
	begun, done atomic.Int64
	unknown     map[int]bool // by number of the write; read after the writer has ended
}

// writeKinds are the ways to write, each with the same number of writers.
var writeKinds = []func(*load, context.Context, *writer, int) (cluster.Outcome, error){(*load).count, (*load).create, (*load).transact}

// startLoad creates a tenant and starts its clients: the writers, and a reader for each.
func startLoad(t *testing.T, ctx context.Context, c *cluster.Cluster, name string) *load {
	t.Helper()
	k, err := c.Tenant(ctx, name, nil)
	if err != nil {
		t.Fatal(err)
	}
	l := &load{c: c, k: k}
	writers := cluster.Size(1, 4) * len(writeKinds)
	for i, text := range []string{
		"CREATE CONSTRAINT one_counter FOR (c:Counter) REQUIRE c.writer IS UNIQUE",
		"CREATE INDEX written_by FOR (w:Written) ON (w.writer)",
		"UNWIND range(0, $writers - 1) AS w CREATE (:Counter {writer: w, n: 0}), (:Account {writer: w, side: 1, n: 0}), (:Account {writer: w, side: 2, n: 0})",
	} {
		q := cluster.Query{Text: text, Parameters: map[string]any{"writers": writers}, Key: fmt.Sprint("begin-", i)}
		ask(t, ctx, k, c.Nodes[0], q)
	}
	working, end := context.WithCancel(ctx)
	l.end = end
	t.Cleanup(end)
	for number := range writers {
		w := &writer{number: number, write: writeKinds[number%len(writeKinds)], unknown: map[int]bool{}}
		l.writers = append(l.writers, w)
		l.work(working, func(turn int) error { return l.next(ctx, w, turn) })
		l.work(working, func(turn int) error { return l.look(ctx, w, turn) })
	}
	return l
}

// work runs one client's requests, one after another, until the load ends; the last one is completed.
func (l *load) work(working context.Context, run func(turn int) error) {
	l.group.Go(func() error {
		for turn := 0; working.Err() == nil; turn++ {
			if err := run(turn); err != nil {
				l.broken.CompareAndSwap(nil, &err)
				return err
			}
			pause(working)
		}
		return nil
	})
}

func pause(ctx context.Context) {
	select {
	case <-time.After(loadPause):
	case <-ctx.Done():
	}
}

// next creates a writer's next node.
func (l *load) next(ctx context.Context, w *writer, sequence int) error {
	w.begun.Add(1)
	outcome, err := w.write(l, ctx, w, sequence)
	switch {
	case err != nil:
		return fmt.Errorf("writer %d, write %d: %w", w.number, sequence, err)
	case outcome == cluster.Done:
		w.done.Add(1)
	default:
		w.unknown[sequence] = true
	}
	return nil
}

// count increments a counter and creates the node in one request with a key, and retries it until it succeeds. The
// response shows whether it was applied twice.
func (l *load) count(ctx context.Context, w *writer, sequence int) (cluster.Outcome, error) {
	answer, outcome, err := l.ask(ctx, w.number+sequence, true, cluster.Query{
		Text:       "MATCH (c:Counter {writer: $writer}) SET c.n = c.n + 1, c.last = $sequence CREATE (w:Written {writer: $writer, sequence: $sequence}) RETURN c.n, w.sequence",
		Parameters: map[string]any{"writer": w.number, "sequence": sequence},
		Key:        fmt.Sprintf("count-%d-%d", w.number, sequence),
	})
	if err != nil {
		return outcome, err
	}
	return outcome, rowIs(answer, sequence+1, sequence)
}

// create creates the node without a key. It is not retried if its outcome is unknown.
func (l *load) create(ctx context.Context, w *writer, sequence int) (cluster.Outcome, error) {
	answer, outcome, err := l.ask(ctx, w.number+sequence, false, cluster.Query{
		Text:       "CREATE (w:Written {writer: $writer, sequence: $sequence}) RETURN w.writer, w.sequence",
		Parameters: map[string]any{"writer": w.number, "sequence": sequence},
	})
	if err != nil || outcome != cluster.Done {
		return outcome, err
	}
	return outcome, rowIs(answer, w.number, sequence)
}

// look runs strong reads: all acknowledged writes must be there, and none that was not begun; transfers must not change
// the total.
func (l *load) look(ctx context.Context, w *writer, turn int) error {
	if turn%2 == 1 {
		answer, _, err := l.ask(ctx, w.number+turn, true, cluster.Query{Text: "MATCH (a:Account) RETURN sum(a.n)"})
		if err != nil {
			return err
		}
		return rowIs(answer, 0)
	}
	before := w.done.Load()
	answer, _, err := l.ask(ctx, w.number+turn, true, cluster.Query{
		Text: "MATCH (w:Written {writer: $writer}) RETURN count(w)", Parameters: map[string]any{"writer": w.number},
	})
	if err != nil {
		return err
	}
	found, err := answer.Int()
	if begun := w.begun.Load(); err == nil && (found < before || found > begun) {
		err = fmt.Errorf("%s: got %d writes of writer %d, want at least the %d acknowledged and at most the %d begun", answer.Node, found, w.number, before, begun)
	}
	return err
}

// ask sends a request to one node after another until it succeeds. repeats says that it may be retried if its outcome
// is unknown. Only responses that say that the cluster is unavailable are accepted, for retryWindow.
func (l *load) ask(ctx context.Context, turn int, repeats bool, q cluster.Query) (*cluster.Answer, cluster.Outcome, error) {
	q.TimeoutMs = queryTimeoutMs
	began := time.Now()
	for attempt := 0; ; attempt++ {
		n := l.c.Nodes[(turn+attempt)%len(l.c.Nodes)]
		answer, outcome, err := l.k.Cypher(ctx, n, q)
		if err == nil {
			err = answer.Err()
		}
		switch {
		case outcome == cluster.Done:
			l.note(began, attempt)
			return answer, outcome, nil
		case !retryable(answer):
			return nil, outcome, fmt.Errorf("%s: %s: %w", n.Name, q.Text, err)
		case outcome == cluster.Unknown && !repeats:
			l.lastUnknown.Store(err.Error())
			return nil, outcome, nil
		case time.Since(began) > retryWindow || ctx.Err() != nil:
			return nil, outcome, fmt.Errorf("%s: no success within %v, last error: %w", q.Text, retryWindow, err)
		}
		pause(ctx)
	}
}

func (l *load) note(began time.Time, again int) {
	l.answered.Add(1)
	l.again.Add(int64(again))
	for took := int64(time.Since(began)); ; {
		longest := l.longest.Load()
		if took <= longest || l.longest.CompareAndSwap(longest, took) {
			return
		}
	}
}

// askWithRetry sends a request to one node until it succeeds, for retryWindow. Only responses that say that the cluster
// is unavailable are accepted. A write needs a key.
func askWithRetry(ctx context.Context, k *cluster.Tenant, n *cluster.Node, q cluster.Query) (answer *cluster.Answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, retryWindow)
	defer cancel()
	var last error
	err = cluster.Until(ctx, fmt.Sprintf("%s to answer %.100s", n.Name, q.Text), func() (bool, error) {
		got, outcome, err := k.Cypher(ctx, n, q)
		if answer = got; err == nil {
			last = got.Err()
		}
		if !retryable(got) {
			return false, last
		}
		return outcome == cluster.Done, nil
	})
	if err != nil {
		return nil, fmt.Errorf("%w (last error: %v)", err, last)
	}
	return answer, nil
}

// ask is askWithRetry for tests that cannot go on without success.
func ask(t *testing.T, ctx context.Context, k *cluster.Tenant, n *cluster.Node, q cluster.Query) *cluster.Answer {
	t.Helper()
	answer, err := askWithRetry(ctx, k, n, q)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// retryable reports whether there was no response, or one that asks for a retry.
func retryable(a *cluster.Answer) bool {
	return a == nil || a.Problem == nil || a.Problem.Status == 503 || a.Problem.Code == "UNKNOWN_OUTCOME"
}

// rowIs checks that there is one row with the given integers.
func rowIs(answer *cluster.Answer, want ...int) error {
	rows, err := answer.Rows()
	if err != nil {
		return err
	}
	if len(rows) != 1 || fmt.Sprint(rows[0]) != fmt.Sprint(want) {
		return fmt.Errorf("%s: got rows %v, want one row %v", answer.Node, rows, want)
	}
	return nil
}

// awaitProgress waits until more requests have succeeded.
func (l *load) awaitProgress(t *testing.T, ctx context.Context) {
	t.Helper()
	until := l.answered.Load() + int64(cluster.Size(200, 5_000))
	err := cluster.Until(ctx, "requests to succeed", func() (bool, error) {
		if err := l.broken.Load(); err != nil {
			return false, *err
		}
		return l.answered.Load() >= until, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// finish ends the load and looks for every write on every node.
func (l *load) finish(t *testing.T, ctx context.Context) {
	t.Helper()
	l.end()
	if err := l.group.Wait(); err != nil {
		t.Fatal(err)
	}
	unknown := 0
	for _, w := range l.writers {
		unknown += len(w.unknown)
	}
	t.Logf("%s: %d requests succeeded with %d retries, the longest took %v; %d writes of unknown outcome (last error: %v)",
		l.k.Name, l.answered.Load(), l.again.Load(), time.Duration(l.longest.Load()).Round(time.Millisecond), unknown, l.lastUnknown.Load())
	if _, err := l.c.Agree(ctx); err != nil {
		t.Fatal(err)
	}
	for _, n := range l.c.Nodes {
		if err := l.verify(ctx, n); err != nil {
			t.Errorf("%s: %v", n.Name, err)
		}
	}
}

func (l *load) verify(ctx context.Context, n *cluster.Node) error {
	answer, err := askWithRetry(ctx, l.k, n, cluster.Query{Text: "MATCH (w:Written) RETURN w.writer, w.sequence, count(*)", Consistency: "local"})
	if err != nil {
		return err
	}
	rows, err := answer.Rows()
	if err != nil {
		return err
	}
	found := map[string]string{}
	for _, row := range rows {
		found[fmt.Sprint(row[:2])] = fmt.Sprint(row[2])
	}
	var errs []error
	for _, w := range l.writers {
		for sequence := range int(w.begun.Load()) {
			name := fmt.Sprint([]int{w.number, sequence})
			if times := found[name]; times != "1" && !(times == "" && w.unknown[sequence]) {
				errs = append(errs, fmt.Errorf("write %s: found %q times, want 1 (outcome unknown: %v)", name, times, w.unknown[sequence]))
			}
			delete(found, name)
		}
	}
	if len(found) > 0 {
		errs = append(errs, fmt.Errorf("found %d writes that no client sent", len(found)))
	}
	return errors.Join(errs[:min(len(errs), 5)]...)
}
