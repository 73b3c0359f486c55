//go:build system

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	answerWriters = 12
	// answerProgress is the number of successful responses between two faults.
	answerProgress = 100
	// largeRows and largeText make a result that is too large to be kept in the log.
	largeRows, largeText = 40, 1_000
)

// response is a complete response: the columns, rows and stats that a successful write must return.
type response struct {
	columns, rows string
	stats         map[string]int
}

// expectedWrite is a write with the response it must get, whatever state the cluster is in.
type expectedWrite struct {
	cluster.Query
	response
	// refused is the error code that it must get, "" if it must succeed.
	refused string
	// large says that its rows may be lost with the node that computed them.
	large bool
}

// answers counts the responses by kind. Safe for concurrent use.
type answers struct{ succeeded, refused, withoutRows, unknown, unanswered atomic.Int64 }

// checkAnswers kills, pauses and replaces leaders while writers return what they wrote, through all nodes, and compares
// every successful response with the expected rows, columns and stats. None may be stale or incomplete.
func checkAnswers(t *testing.T, c *cluster.Cluster) {
	times := cluster.Size(1, 20)
	ctx := cluster.Within(t, time.Duration(3*times)*20*time.Second+time.Minute)
	k := tenant(t, ctx, c, "answers")
	cluster.Ask(t, ctx, k.Client, c.Nodes[0], cluster.Query{Text: "CREATE CONSTRAINT one FOR (u:Taken) REQUIRE u.name IS UNIQUE"})
	cluster.Ask(t, ctx, k.Client, c.Nodes[0], cluster.Query{Text: "CREATE (:Taken {name: 'x'})"})
	writing, stop := context.WithCancel(ctx)
	defer stop()
	var count answers
	var group errgroup.Group
	broken := make(chan error, answerWriters)
	for i := range answerWriters {
		group.Go(func() error {
			w := answeredWriter{c: c, k: k.Client, number: i, count: &count}
			err := w.write(ctx, writing)
			if err != nil {
				broken <- err
			}
			return err
		})
	}
	n := &nemesis{c: c, random: seed.Rand(t), faults: &tally{}}
	for round := range 3 * times {
		if err := disturbLeader(ctx, n, round); err != nil {
			t.Error(err)
			break
		}
		before := count.succeeded.Load()
		if err := cluster.Until(ctx, "successful responses after a fault", func() (bool, error) {
			select {
			case err := <-broken:
				return false, err
			default:
				return count.succeeded.Load() >= before+answerProgress, nil
			}
		}); err != nil {
			t.Error(err)
			break
		}
	}
	stop()
	if err := group.Wait(); err != nil {
		t.Error(err)
	}
	t.Logf("%s: %d succeeded, %d refused as expected, %d applied but their rows were lost, %d unavailable or of unknown outcome, %d without a response",
		n.faults.text(), count.succeeded.Load(), count.refused.Load(), count.withoutRows.Load(), count.unknown.Load(), count.unanswered.Load())
	if err := n.awaitReady(ctx); err != nil {
		t.Error(err)
	}
	agree(t, c, k.ID)
}

// disturbLeader injects one of three faults in turn into the leader.
func disturbLeader(ctx context.Context, n *nemesis, round int) error {
	if err := n.awaitReady(ctx); err != nil {
		return err
	}
	leader, err := n.c.Leader(ctx)
	if err != nil {
		return err
	}
	switch round % 3 {
	case 0:
		n.faults.add("leader killed")
		return n.killed(ctx, leader)
	case 1:
		n.faults.add("leader paused")
		return n.paused(ctx, 1_000, 2_500, leader)
	}
	n.faults.add("leadership transferred")
	for _, to := range n.c.Nodes {
		if to != leader {
			return n.transferred(ctx, leader, to)
		}
	}
	return nil
}

// answeredWriter sends one write after another, each to the next node, and knows the expected response. It has its own
// counter, which only grows.
type answeredWriter struct {
	c      *cluster.Cluster
	k      *cluster.Client
	number int
	count  *answers
	// acknowledged is the last value of the counter that was acknowledged, requested the last one that was sent.
	acknowledged, requested int
}

func (w *answeredWriter) write(ctx, writing context.Context) error {
	for sequence := 1; writing.Err() == nil; sequence++ {
		p := w.next(sequence)
		node := w.c.Nodes[(w.number+sequence)%len(w.c.Nodes)]
		answer, _, err := w.k.Cypher(ctx, node, p.Query)
		if err != nil {
			w.count.unanswered.Add(1)
			pause(ctx)
			continue
		}
		if err := w.judge(p, answer); err != nil {
			return fmt.Errorf("writer %d, write %d, %s: %.100s: %w", w.number, sequence, node.Name, p.Text, err)
		}
	}
	return nil
}

// next returns the next write. The counter is set through one node and read through the next, which may have been
// paused in between, by a query that could write but finds nothing to do.
func (w *answeredWriter) next(sequence int) expectedWrite {
	parameters := map[string]any{"w": w.number, "s": sequence, "text": strings.Repeat("x", largeText)}
	ask := func(text string) cluster.Query {
		return cluster.Query{Text: text, Parameters: parameters, TimeoutMs: writeTimeoutMs}
	}
	switch sequence % 8 {
	case 0:
		return expectedWrite{Query: ask("CREATE (:Silent {w: $w, s: $s})"), response: response{"[]", "[]", map[string]int{"nodes_created": 1, "labels_added": 1, "properties_set": 2}}}
	case 1:
		rows, all := largeRows, make([]string, largeRows)
		for i := range all {
			all[i] = fmt.Sprintf("[%d %s]", i+1, parameters["text"])
		}
		return expectedWrite{large: true, Query: ask(fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Large {w: $w}) RETURN i, $text AS text", rows)),
			response: response{"[i text]", fmt.Sprint(all), map[string]int{"nodes_created": rows, "labels_added": rows, "properties_set": rows}}}
	case 2:
		q := ask("CREATE (u:Taken {name: 'x'}) RETURN u.name AS name")
		q.Key = fmt.Sprintf("taken-%d-%d", w.number, sequence)
		return expectedWrite{Query: q, refused: "CONSTRAINT_VIOLATION"}
	case 3, 5:
		w.requested = sequence
		return expectedWrite{Query: ask("MERGE (c:Counter {w: $w}) SET c.n = $s RETURN c.n AS n"), response: response{columns: "[n]", rows: fmt.Sprintf("[[%d]]", sequence)}}
	case 4, 6:
		return expectedWrite{Query: ask("MERGE (c:Counter {w: $w}) WITH c.n AS n UNWIND range(1, 20000) AS i WITH n, count(i) AS k RETURN n"), response: response{columns: "[n]"}}
	}
	return expectedWrite{Query: ask("CREATE (a:Told {w: $w, s: $s}) RETURN a.w AS w, a.s AS s"),
		response: response{"[w s]", fmt.Sprintf("[[%d %d]]", w.number, sequence), map[string]int{"nodes_created": 1, "labels_added": 1, "properties_set": 2}}}
}

// judge compares a response with the expected one. Responses that say that the cluster is unavailable are accepted.
func (w *answeredWriter) judge(p expectedWrite, answer *cluster.Answer) error {
	switch problem := answer.Problem; {
	case problem == nil:
	case problem.Code == p.refused:
		w.count.refused.Add(1)
		return nil
	case problem.Code == "ANSWER_LOST" && p.large:
		w.count.withoutRows.Add(1)
		return p.checkStats(answer.Body)
	case problem.Code == "ANSWER_LOST":
		return violation("rows that fit into the log are lost: %s", answer.Body)
	default:
		w.count.unknown.Add(1)
		return unexpected(answer)
	}
	if p.refused != "" {
		return violation("got %[2]s, want the error %[1]s", p.refused, answer.Body)
	}
	var columns []string
	if err := json.Unmarshal(answer.Columns, &columns); err != nil {
		return fmt.Errorf("columns %s: %w", answer.Columns, err)
	}
	rows, err := answer.Rows()
	if err != nil {
		return err
	}
	w.count.succeeded.Add(1)
	switch got := fmt.Sprint(rows); {
	case fmt.Sprint(columns) != p.columns:
		return violation("got columns %v, want %s: %.300s", columns, p.columns, answer.Body)
	case p.rows == "":
		return w.checkCounter(answer)
	case got != p.rows:
		return violation("got rows %.200s, want %.200s", got, p.rows)
	case p.stats == nil:
		w.acknowledged = w.requested
		return nil
	}
	return p.checkStats(answer.Body)
}

// checkCounter checks that the counter is not below the value that was acknowledged before the request.
func (w *answeredWriter) checkCounter(answer *cluster.Answer) error {
	if w.acknowledged == 0 { // it may not exist yet
		return nil
	}
	n, err := answer.Int()
	if err == nil && (int(n) < w.acknowledged || int(n) > w.requested) {
		return violation("the counter is %d, want %d to %d: a write that was acknowledged before is missing", n, w.acknowledged, w.requested)
	}
	return err
}

// checkStats compares the stats. Zeros count as absent.
func (p expectedWrite) checkStats(body []byte) error {
	var said struct{ Stats map[string]int }
	if err := json.Unmarshal(body, &said); err != nil {
		return fmt.Errorf("stats of %.200s: %w", body, err)
	}
	maps.DeleteFunc(said.Stats, func(_ string, figure int) bool { return figure == 0 })
	if !maps.Equal(said.Stats, p.stats) {
		return violation("got stats %v, want %v", said.Stats, p.stats)
	}
	return nil
}
