package api_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
)

// In these scenarios a violation of a replication rule would do harm. scripts/test/planted/run lists the rule for each.

// scene is a cluster of three nodes with a tenant that all nodes know.
type scene struct {
	*apitest.Cluster
	leader, follower, third *apitest.Node
	key                     string
}

// newScene is for a bubble. In virtual time no deadline passes and no leader falls because the machine is busy.
func newScene(t *testing.T) *scene {
	return sceneOf(t, apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}}))
}

// newRealScene is for subtests, and for queries that compute until they are ended: a bubble's clock would wait for them.
func newRealScene(t *testing.T) *scene {
	t.Parallel()
	return sceneOf(t, apitest.Start(t, 3))
}

func sceneOf(t *testing.T, c *apitest.Cluster) *scene {
	s := &scene{Cluster: c}
	_, s.key = s.Tenant(t, "ann")
	s.leader = s.Leader(t)
	for _, n := range s.Nodes {
		apitest.Authenticate(t, n, s.key)
		switch {
		case n == s.leader:
		case s.follower == nil:
			s.follower = n
		default:
			s.third = n
		}
	}
	must(t, s.follower, s.key, "CREATE (:Warm)") // opens all connections
	return s
}

// asked is a write in progress.
type asked struct {
	done chan struct{}
	*answer
	err error
}

// start sends a request; the test does not end before the answer.
func (s *scene) start(t *testing.T, n *apitest.Node, request statement.Request) *asked {
	t.Helper()
	a := &asked{done: make(chan struct{})}
	t.Cleanup(func() { <-a.done })
	go func() {
		defer close(a.done)
		a.answer, a.err = ask(n, s.key, request)
	}()
	return a
}

// count returns what a strong read on a node counts, once there is a leader.
func (s *scene) count(t *testing.T, n *apitest.Node, label string) string {
	t.Helper()
	var got *answer
	apitest.WaitFor(t, "a strong read", func() bool {
		var err error
		got, err = ask(n, s.key, statement.Request{Query: "MATCH (n:" + label + ") RETURN count(n) AS n"})
		return err == nil
	})
	return got.text()
}

// large is the size of a parameter by which Links recognizes the entry.
const large = 200 << 10

// TestScenario_EntryOnAMajorityWhoseLeaderFell: the entry reaches a majority, but its leader never learns that, loses
// leadership, and its machine is behind. There is no idempotency key. The write is applied once, and the client must be told
// so.
func TestScenario_EntryOnAMajorityWhoseLeaderFell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		letter := s.Links.LoseAnswers(s.leader.Name, large)
		text := value.NewMap([]string{"text"}, []value.Value{value.String(strings.Repeat("x", large))})
		write := s.start(t, s.leader, statement.Request{Query: "CREATE (:Once {text: $text})", Parameters: text})
		select {
		case <-letter.Answered:
		case <-write.done:
			t.Fatalf("the write was answered before its entry reached a majority: %v", write.err)
		}
		s.Links.Isolate(s.leader.Name)
		apitest.WaitFor(t, "another leader", func() bool {
			return s.follower.Service.Ready().Leader || s.third.Service.Ready().Leader
		})
		s.Links.Heal(s.leader.Name)
		<-write.done
		if write.err != nil {
			t.Errorf("an applied write was answered with %v", write.err)
		}
		if got := s.count(t, s.follower, "Once"); got != "[1]" {
			t.Fatalf("the write was applied %s times, want once; its answer was %v", got, write.err)
		}
	})
}

// TestScenario_ForwardedWriteWhoseAnswerIsLost: the connection to the leader breaks while a forwarded write is in progress
// there. There is no idempotency key. The follower waits for its own machine and never sends the write again.
func TestScenario_ForwardedWriteWhoseAnswerIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		release := s.leader.Gate.Hold()
		defer release()
		write := s.start(t, s.follower, statement.Request{Query: "CREATE (:Once)"})
		apitest.WaitFor(t, "the write to be in the log", s.leader.Gate.Waiting)
		s.Links.Sever(s.follower.Name, s.leader.Name)
		release()
		<-write.done
		if write.err != nil {
			t.Errorf("an applied write was answered with %v", write.err)
		}
		if got := s.count(t, s.leader, "Once"); got != "[1]" {
			t.Fatalf("the write was applied %s times, want once", got)
		}
	})
}

// TestScenario_HolderAnswersByItsOwnMachine: a majority, including the follower that forwarded the write, has applied it,
// but the leader hangs. The follower answers from its machine: with all rows if they are few, otherwise that they are lost.
// It must not report an empty answer, nor a refused write as applied.
func TestScenario_HolderAnswersByItsOwnMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The leader's own commands take places in the log, which a hanging machine does not free.
		s := sceneOf(t, apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, DigestEvery: time.Hour, AuditHeadsEvery: time.Hour}))
		must(t, s.leader, s.key, "CREATE CONSTRAINT one FOR (u:User) REQUIRE u.mail IS UNIQUE")
		must(t, s.leader, s.key, "CREATE (:User {mail: 'a'})")
		many := "UNWIND range(1, 200) AS i CREATE (m:Many) RETURN '" + strings.Repeat("x", 100) + "' AS i"
		for _, one := range []struct {
			query, key    string
			columns, rows string
			created       uint64
			refused       apierror.Code
			kept          bool // only the fact that it was applied
		}{
			{query: "CREATE (:Once)", columns: "[]", created: 1},
			{query: "UNWIND range(1, 3) AS i CREATE (o:Few {i: i}) RETURN o.i AS i, 'x' AS x", columns: "[i x]", rows: `[1,"x"][2,"x"][3,"x"]`, created: 3},
			{query: "CREATE (o:None) WITH o WHERE o.i = 1 RETURN o.i AS i", columns: "[i]", created: 1},
			{query: "CREATE (o:Keyed) RETURN 7 AS x", key: "few", columns: "[x]", rows: "[7]", created: 1},
			{query: many, refused: apierror.AnswerLost, created: 200},
			{query: many, key: "many", columns: "[i]", created: 200, kept: true},
			{query: "CREATE (u:User {mail: 'a'}) RETURN u.mail AS m", key: "refused", refused: apierror.ConstraintViolation},
		} {
			release := s.leader.Gate.Hold()
			defer release()
			write := s.start(t, s.follower, statement.Request{Query: one.query, IdempotencyKey: one.key})
			select {
			case <-write.done:
			case <-time.After(apitest.Patience / 2):
				t.Fatalf("%s: the follower waits for a hanging leader, although its own machine has applied the write", one.query)
			}
			release()
			must(t, s.leader, s.key, "RETURN 1 AS x") // waits until its machine has caught up
			summary, refused := write.summary, new(apierror.Error)
			if errors.As(write.err, &refused) && refused.Applied != nil {
				summary.Stats, summary.Bookmark = cypher.Stats(refused.Applied.Stats), refused.Applied.Bookmark
			}
			if code(write.err) != one.refused || summary.Stats.NodesCreated != one.created || (summary.Bookmark == "") != (one.created == 0) {
				t.Errorf("%s: got %+v and error %v, want code %q and %d nodes created", one.query, summary, write.err, one.refused, one.created)
			}
			if write.err != nil {
				continue
			}
			if got := fmt.Sprint(write.columns); got != one.columns || write.text() != one.rows || summary.Node != s.follower.Name {
				t.Errorf("%s: %s answered with columns %s and rows %s", one.query, summary.Node, got, write.text())
			}
			if said := len(summary.Notifications) == 1; summary.Replayed != one.kept || said != one.kept {
				t.Errorf("%s: got replayed %v with notifications %+v", one.query, summary.Replayed, summary.Notifications)
			}
		}
		if got := must(t, s.leader, s.key, "MATCH (n) RETURN count(n) AS n").text(); got != "[408]" {
			t.Errorf("got %s nodes, want 408", got)
		}
	})
}

// TestScenario_AReplayWhoseLeaderFell: a write with an idempotency key was applied, its client sends it again through
// another node, and the leader fails before it answers. The answer comes from the key's record, and nothing is written
// again.
func TestScenario_AReplayWhoseLeaderFell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		text := value.NewMap([]string{"text"}, []value.Value{value.String(strings.Repeat("x", large))})
		request := statement.Request{Query: "CREATE (o:Once {text: $text}) RETURN 7 AS x", Parameters: text, IdempotencyKey: "once"}
		if _, err := ask(s.leader, s.key, request); err != nil {
			t.Fatal(err)
		}
		s.count(t, s.third, "Once") // or the follower, as the next leader, would send it the large entry and lose that answer too
		letter := s.Links.LoseAnswers(s.follower.Name, large)
		again := s.start(t, s.follower, request)
		select {
		case <-letter.Answered:
		case <-again.done:
			t.Fatalf("the request was answered before the leader failed: %v", again.err)
		}
		s.Links.Isolate(s.leader.Name)
		<-again.done
		if again.err != nil || !again.summary.Replayed || again.text() != "[7]" {
			t.Errorf("got %+v and error %v, want the replayed answer 7", again.answer, again.err)
		}
		if got := s.count(t, s.third, "Once"); got != "[1]" {
			t.Errorf("the write was applied %s times, want once", got)
		}
	})
}

// TestScenario_TheClientLeavesAWriteUnderWay: the outcome is still open when the client leaves. The write is not reported as
// failed, and it is applied.
func TestScenario_TheClientLeavesAWriteUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		p := apitest.Authenticate(t, s.follower, s.key)
		var releases []func()
		for _, n := range []*apitest.Node{s.leader, s.follower} {
			releases = append(releases, n.Gate.Hold())
			defer releases[len(releases)-1]()
		}
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		left := make(chan error, 1)
		go func() {
			_, err := s.follower.Service.Cypher(ctx, statement.Request{Principal: p, Query: "CREATE (:Once)"}, &answer{})
			left <- err
		}()
		apitest.WaitFor(t, "the write on a majority", func() bool {
			got, err := ask(s.third, s.key, statement.Request{Query: "MATCH (n:Once) RETURN count(n) AS n", Consistency: statement.Local})
			return err == nil && got.text() == "[1]"
		})
		leave()
		wantCode(t, "a write whose client left", <-left, apierror.UnknownOutcome)
		for _, release := range releases {
			release()
		}
		if got := s.count(t, s.leader, "Once"); got != "[1]" {
			t.Errorf("the write was applied %s times, want once", got)
		}
	})
}

// torn is a sink that cuts the connection to the leader at the first row.
type torn struct {
	answer
	cut func()
}

func (s *torn) Row(encoded []byte) error {
	if len(s.rows) == 0 {
		s.cut()
	}
	return s.answer.Row(encoded)
}

// TestScenario_RowsThatBreakOff: the connection to the leader breaks after some rows of a forwarded write were sent. The
// rest is lost, so the answer must end neither as complete, nor like that of a write that failed or has an unknown outcome.
func TestScenario_RowsThatBreakOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		p := apitest.Authenticate(t, s.follower, s.key)
		ctx, cancel := patient()
		defer cancel()
		const rows = 200
		sink := &torn{cut: func() { s.Links.Sever(s.follower.Name, s.leader.Name) }}
		_, err := s.follower.Service.Cypher(ctx, statement.Request{
			Principal: p, Query: "UNWIND range(1, 200) AS i CREATE (:Once) RETURN $text AS text",
			Parameters: value.NewMap([]string{"text"}, []value.Value{value.String(strings.Repeat("x", large/10))}),
		}, sink)
		wantCode(t, "an answer that broke off", err, apierror.AnswerLost)
		if len(sink.rows) == 0 || len(sink.rows) == rows {
			t.Errorf("%d of %d rows were sent, want some but not all", len(sink.rows), rows)
		}
		if got := s.count(t, s.third, "Once"); got != "[200]" {
			t.Errorf("got %s nodes, want 200", got)
		}
	})
}

// TestScenario_ForwardOfAnEarlierTermArrivesLate: a forwarded write was meant for a term that has ended, so its client got a
// 503. It arrives when the same node leads again in a later term, and must not be applied.
func TestScenario_ForwardOfAnEarlierTermArrivesLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		ctx, cancel := context.WithTimeout(t.Context(), apitest.Patience)
		defer cancel()
		term, leading := s.leader.Raft.Leadership()
		if !leading {
			t.Fatal("leadership moved by itself")
		}
		principal := apitest.Authenticate(t, s.follower, s.key)
		letter, err := peer.Marshal(&query.Hop{
			Term: term, ID: leader.NewRequestID(), KeyID: principal.KeyID(), AuthVersion: principal.AuthVersion(), Query: "CREATE (:Late)",
			Parameters: value.AppendEncoded(nil, value.MapOf(value.NewMap(nil, nil))), Consistency: statement.Strong,
		})
		if err != nil {
			t.Fatal(err)
		}
		s.lead(t, s.third)
		apitest.WaitFor(t, "the old leader to notice", func() bool { return !s.leader.Service.Ready().Leader })
		s.lead(t, s.leader)
		stream, err := s.follower.Raft.Stream(ctx, s.leader.Raft.Self().ID, query.MethodCypher, letter)
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Close()
		if frame, err := stream.Receive(); !errors.Is(err, peer.ErrNotTaken) {
			t.Errorf("a write for term %d, which has ended: got answer %q and error %v, want it not taken", term, frame, err)
		}
		if got := s.count(t, s.leader, "Late"); got != "[0]" {
			t.Fatalf("a refused write was applied %s times in a later term", got)
		}
	})
}

// lead moves leadership to a node.
func (s *scene) lead(t *testing.T, to *apitest.Node) {
	t.Helper()
	apitest.WaitFor(t, "leadership to move", func() bool {
		if to.Service.Ready().Leader {
			return true
		}
		ctx, cancel := context.WithTimeout(context.Background(), apitest.Patience)
		defer cancel()
		_ = s.Leader(t).Raft.TransferLeadership(ctx, to.Raft.Self().ID) // retried until it leads
		return to.Service.Ready().Leader
	})
}

// TestScenario_ALeaderThatStoodStill: after a pause the node does not know that another one leads, and its machine lacks
// what that one acknowledged. It must not answer from its outdated state, neither with a refusal nor with a success.
func TestScenario_ALeaderThatStoodStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		term, _ := s.leader.Raft.Leadership()
		p := apitest.Authenticate(t, s.leader, s.key)
		must(t, s.leader, s.key, "CREATE (:Counter {n: 0})")
		release := s.leader.Gate.Hold()
		defer release()
		apitest.WaitFor(t, "another leader", func() bool {
			_ = s.leader.Raft.TransferLeadership(t.Context(), s.follower.Raft.Self().ID) // retried until it leads
			return s.follower.Service.Ready().Leader && !s.leader.Service.Ready().Leader
		})
		must(t, s.follower, s.key, "MATCH (c:Counter) SET c.n = 1")
		if _, err := s.follower.Service.CreateDatabase(t.Context(), apitest.Authenticate(t, s.follower, s.key), "newer", nil); err != nil {
			t.Fatal(err)
		}
		leadStill(s.leader.Service, term)
		for what, ask := range map[string]func(context.Context) error{
			"a write that finds all": func(ctx context.Context) error {
				_, err := s.leader.Service.Cypher(ctx, statement.Request{Principal: p, Query: "MERGE (c:Counter) RETURN c.n"}, &answer{})
				return err
			},
			"a transaction": func(ctx context.Context) error {
				_, err := s.leader.Service.Transactions().Begin(ctx, p, transaction.TxSpec{})
				return err
			},
			"the end of a database": func(ctx context.Context) error { return s.leader.Service.DropDatabase(ctx, p, "newer", nil) },
		} {
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			wantCode(t, what, ask(ctx), apierror.NoLeader)
			cancel()
		}
	})
}
