//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// errViolation says that the product broke a guarantee, as opposed to a scenario that could not run.
var errViolation = errors.New("a guarantee is broken")

func violation(format string, values ...any) error {
	return fmt.Errorf("%w: %s", errViolation, fmt.Sprintf(format, values...))
}

// scenario is a sequence of events in which certain bugs show.
type scenario struct {
	name string
	// shape describes it in one sentence.
	shape string
	play  func(ctx context.Context, s *scenarioRun) error
}

// scenarioRun is one run of a scenario.
type scenarioRun struct {
	c      *cluster.Cluster
	k      *cluster.Tenant
	random *rand.Rand
	logf   func(string, ...any)
	name   string // unique on this cluster
}

var scenarios = []scenario{
	{"KeyOfNothing", "a keyed write finds nothing to change; another client creates what it looks for; the write is retried with its key", keyOfNothing},
	{"KeyAnswered", "a keyed write that would fail the second time is retried after its response", keyAnswered},
	{"KeyInFlight", "two requests with the same key wait at the same time; the second run would fail", keyInFlight},
	{"ConstraintAmongWrites", "a unique constraint is created while clients create duplicates", constraintAmongWrites},
	{"LanesApart", "single creates alongside a long write of another tenant, and in another database", writeQueuesApart},
	{"AllRestarted", "two tenants write the same ids and change what they wrote; all nodes stop and start from their stored data", allRestarted},
	{"LeaderStalled", "the followers are paused until the leader steps down, with writes in flight that commit later", leaderStalled},
	{"LeaderKilled", "the leader is killed under writes without keys through its followers", leaderKilled},
	{"BatchLost", "a leader's last entries reach no follower and another node takes over; a MERGE had matched a node that is lost", batchLost},
	{"Transactions", "transactions in three databases through all nodes while leaders are killed, paused and replaced; they must be strictly serializable", transactions},
}

// checkScenarios runs every scenario: none may find a violation.
func checkScenarios(t *testing.T, c *cluster.Cluster) {
	random := seed.Rand(t)
	for _, s := range scenarios {
		if s.name == "LanesApart" {
			continue // the check Write queues does the same, and measures it
		}
		t.Run(s.name, func(t *testing.T) {
			if err := runScenario(cluster.Within(t, 2*time.Minute), t, c, s, random, 0); err != nil {
				t.Error(err)
			}
		})
	}
}

// runScenario runs a scenario with its own tenant. A node that ends by itself is a violation in every scenario.
func runScenario(ctx context.Context, t testing.TB, c *cluster.Cluster, s scenario, random *rand.Rand, attempt int) error {
	name := fmt.Sprintf("%s-%d", s.name, attempt)
	k, err := c.Tenant(ctx, name, nil)
	if err != nil {
		return err
	}
	err = s.play(ctx, &scenarioRun{c: c, k: k, random: random, logf: t.Logf, name: name})
	if died := c.Died(); died != nil {
		return violation("%v; result of the scenario: %v", died, err)
	}
	return err
}

// anyNode returns a random node.
func (s *scenarioRun) anyNode() *cluster.Node { return s.c.Nodes[s.random.IntN(len(s.c.Nodes))] }

// ask runs a query that must succeed.
func (s *scenarioRun) ask(ctx context.Context, n *cluster.Node, text string, parameters map[string]any) (*cluster.Answer, error) {
	return runQuery(ctx, s.k.Client, n, cluster.Query{Text: text, Parameters: parameters})
}

// count runs a query that returns one integer.
func (s *scenarioRun) count(ctx context.Context, n *cluster.Node, text string) (int64, error) {
	answer, err := s.ask(ctx, n, text, nil)
	if err != nil {
		return 0, err
	}
	return answer.Int()
}

// leaderAndFollowers waits for a leader and returns it and the other nodes.
func (s *scenarioRun) leaderAndFollowers(ctx context.Context) (leader *cluster.Node, followers []*cluster.Node, err error) {
	leader, err = s.c.Leader(ctx)
	for _, n := range s.c.Nodes {
		if n != leader {
			followers = append(followers, n)
		}
	}
	return leader, followers, err
}

// sleep waits for a time that is part of a scenario.
func sleep(ctx context.Context, span time.Duration) error {
	timer := time.NewTimer(span)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func all(nodes []*cluster.Node, do func(*cluster.Node) error) error {
	var errs []error
	for _, n := range nodes {
		errs = append(errs, do(n))
	}
	return errors.Join(errs...)
}

func keyOfNothing(ctx context.Context, s *scenarioRun) error {
	q := cluster.Query{Text: "MATCH (:Flag) CREATE (:Effect)", Key: s.name}
	if _, err := runQuery(ctx, s.k.Client, s.anyNode(), q); err != nil {
		return err
	}
	if _, err := s.ask(ctx, s.anyNode(), "CREATE (:Flag)", nil); err != nil {
		return err
	}
	again, err := runQuery(ctx, s.k.Client, s.anyNode(), q)
	if err != nil {
		return err
	}
	effects, err := s.count(ctx, s.anyNode(), "MATCH (e:Effect) RETURN count(e)")
	switch {
	case err != nil:
		return err
	case effects != 0:
		return violation("a retry of an acknowledged write had an effect: found %d nodes, want 0", effects)
	case !again.Replayed:
		return violation("the second response is not marked as replayed: %s", again.Body)
	}
	return nil
}

// onceOnly is a write that fails if it is run twice on the same node of the graph.
const onceOnly = "MATCH (o:Once {i: $i}) SET o.n = o.n - 1 RETURN 10 / o.n"

func keyAnswered(ctx context.Context, s *scenarioRun) error {
	if _, err := s.ask(ctx, s.anyNode(), "CREATE (:Once {i: 0, n: 2})", nil); err != nil {
		return err
	}
	q := cluster.Query{Text: onceOnly, Parameters: map[string]any{"i": 0}, Key: s.name}
	first, err := runQuery(ctx, s.k.Client, s.anyNode(), q)
	if err != nil {
		return err
	}
	for range 3 {
		again, _, err := s.k.Cypher(ctx, s.anyNode(), q)
		switch {
		case err != nil:
			return err
		case again.Problem != nil && again.Problem.Status == 503:
			return again.Err()
		case again.Problem != nil:
			return violation("a retry with the same key: got %v, want the first response %s", again.Err(), first.Body)
		case !again.Replayed || string(again.RawRows) != string(first.RawRows):
			return violation("a retry with the same key: got %s, want the first response %s, marked as replayed", again.Body, first.Body)
		}
	}
	return nil
}

func keyInFlight(ctx context.Context, s *scenarioRun) error {
	for i := range cluster.Size(2, 5) {
		leader, followers, err := s.leaderAndFollowers(ctx)
		if err != nil {
			return err
		}
		if _, err := s.ask(ctx, leader, "CREATE (:Once {i: $i, n: 2})", map[string]any{"i": i}); err != nil {
			return err
		}
		if err := all(followers, (*cluster.Node).Pause); err != nil {
			return err
		}
		blocked := background(ctx, s.k.Client, leader, cluster.Query{Text: "CREATE (:Blocker)"})
		err = sleep(ctx, 40*time.Millisecond)
		q := cluster.Query{Text: onceOnly, Parameters: map[string]any{"i": i}, Key: fmt.Sprintf("%s-%d", s.name, i)}
		one, two := background(ctx, s.k.Client, leader, q), background(ctx, s.k.Client, leader, q)
		err = errors.Join(err, sleep(ctx, 60*time.Millisecond), all(followers, (*cluster.Node).Resume))
		first, second := <-one, <-two
		<-blocked
		if err != nil {
			return err
		}
		for _, r := range []reply{first, second} {
			if p := r.answer; r.err == nil && p.Problem != nil && p.Problem.Status != 503 && !p.Problem.Open() {
				return violation("one of two requests with the same key fails: %v", p.Err())
			}
		}
		if n, err := s.count(ctx, leader, fmt.Sprintf("MATCH (o:Once {i: %d}) RETURN o.n", i)); err != nil || n < 1 {
			return errors.Join(err, violation("a write with a key was applied twice"))
		}
	}
	return nil
}

// reply is the result of a request in the background.
type reply struct {
	answer  *cluster.Answer
	outcome cluster.Outcome
	err     error
}

func background(ctx context.Context, k *cluster.Client, n *cluster.Node, q cluster.Query) <-chan reply {
	done := make(chan reply, 1)
	go func() {
		answer, outcome, err := k.Cypher(ctx, n, q)
		done <- reply{answer, outcome, err}
	}()
	return done
}

func constraintAmongWrites(ctx context.Context, s *scenarioRun) error {
	const clients = 8
	for round := range cluster.Size(3, 10) {
		label := fmt.Sprintf("Only%d", round)
		creating, stop := context.WithCancel(ctx)
		done := make(chan error, 1)
		go func() {
			done <- parallel(creating, clients, func(creating context.Context, client int) error {
				for i := 0; creating.Err() == nil; i++ { // duplicates are allowed until the constraint exists
					answer, _, err := s.k.Cypher(ctx, s.c.Nodes[client%len(s.c.Nodes)], cluster.Query{
						Text: fmt.Sprintf("MERGE (:%s {k: $client}) CREATE (:Other)", label), Parameters: map[string]any{"client": client},
					})
					if err == nil && answer.Problem != nil && answer.Problem.Status == 400 {
						return answer.Err()
					}
					_, _, _ = s.k.Cypher(ctx, s.c.Nodes[i%len(s.c.Nodes)], cluster.Query{
						Text: fmt.Sprintf("CREATE (:%s {k: $k})", label), Parameters: map[string]any{"k": 100 + i},
					})
				}
				return nil
			})
		}()
		err := sleep(ctx, time.Duration(5+s.random.IntN(40))*time.Millisecond)
		answer, _, asked := s.k.Cypher(ctx, s.anyNode(), cluster.Query{
			Text: fmt.Sprintf("CREATE CONSTRAINT only_%d FOR (n:%s) REQUIRE n.k IS UNIQUE", round, label)})
		err = errors.Join(err, asked, sleep(ctx, 30*time.Millisecond))
		stop()
		if err := errors.Join(err, <-done); err != nil {
			return err
		}
		if answer.Problem != nil {
			continue // refused, as there were duplicates already
		}
		doubles, err := s.count(ctx, s.anyNode(), fmt.Sprintf("MATCH (n:%s) WITH n.k AS k, count(*) AS c WHERE c > 1 RETURN count(k)", label))
		if err != nil {
			return err
		}
		if doubles > 0 {
			return violation("a unique constraint is online, but %d values have duplicates", doubles)
		}
	}
	return nil
}

func writeQueuesApart(ctx context.Context, s *scenarioRun) error {
	return writeQueues(ctx, s.logf, s.c, s.name, 2*time.Second)
}
