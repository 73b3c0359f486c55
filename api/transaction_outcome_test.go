package api_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph/value"
)

// commitWithin commits on a node, with a time limit.
func commitWithin(n *apitest.Node, key, id string, most time.Duration) (transaction.TxCommit, error) {
	p, err := n.Service.Authenticate(key)
	if err != nil {
		return transaction.TxCommit{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), most)
	defer cancel()
	return n.Service.Transactions().Commit(ctx, p, id, time.Now().UnixMilli())
}

// TestTransactions_BehindAMachineThatHangs: the leader's machine applies nothing for a while, so its write queue waits. A commit
// that is in the log is never reported as failed. One that did not begin is undone, and its transaction stays open.
func TestTransactions_BehindAMachineThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		logged, queued := mustBegin(t, s.Cluster, s.key, transaction.TxSpec{}), mustBegin(t, s.Cluster, s.key, transaction.TxSpec{})
		logged.mustRun(t, "CREATE (:Logged)", "")
		queued.mustRun(t, "CREATE (:Queued)", "")
		release := s.leader.Gate.Hold()
		defer release()
		p := apitest.Authenticate(t, s.leader, s.key)
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		left := make(chan error, 1)
		go func() {
			_, err := s.leader.Service.Transactions().Commit(ctx, p, logged.id, time.Now().UnixMilli())
			left <- err
		}()
		apitest.WaitFor(t, "the commit on a majority", func() bool {
			got, err := ask(s.third, s.key, statement.Request{Query: "MATCH (n:Logged) RETURN count(n) AS n", Consistency: statement.Local})
			return err == nil && got.text() == "[1]"
		})
		leave()
		wantCode(t, "a commit whose client left", <-left, apierror.UnknownOutcome)
		_, err := commitWithin(s.leader, s.key, queued.id, 50*time.Millisecond)
		wantCode(t, "a commit that waits behind it", err, apierror.QueryLimitExceeded)
		apitest.WaitFor(t, "the first one again, still unknown", func() bool { // or there was no time left to ask
			_, err := commitWithin(s.leader, s.key, logged.id, 50*time.Millisecond)
			return code(err) == apierror.UnknownOutcome
		})
		wantSaid(t, "a rollback of what may be done", s.leader.Service.Transactions().Rollback(t.Context(), p, logged.id), apierror.NotFound, "commit has begun")
		release()
		if done := logged.mustCommit(t); !done.Replayed || done.Stats.NodesCreated != 1 {
			t.Errorf("the first commit: got %+v, want a replay with 1 node created", done)
		}
		queued.mustRun(t, "MATCH (q:Queued) RETURN count(q) AS n", "[1]")
		if done := queued.mustCommit(t); done.Replayed {
			t.Errorf("the waiting commit: got %+v, want no replay", done)
		}
		if got := must(t, s.third, s.key, "MATCH (n) WHERE n:Logged OR n:Queued RETURN count(n) AS n").text(); got != "[2]" {
			t.Errorf("got %s nodes, want 2", got)
		}
	})
}

// TestTransactions_AtALeaderThatFell: a leader that was cut off cannot know the outcome of its transactions, and reports it
// as unknown. When it is back, it knows.
func TestTransactions_AtALeaderThatFell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		done, open := mustBegin(t, s.Cluster, s.key, transaction.TxSpec{}), mustBegin(t, s.Cluster, s.key, transaction.TxSpec{})
		done.mustRun(t, "CREATE (:Done)", "")
		done.mustCommit(t)
		open.mustRun(t, "CREATE (:Open)", "")
		caught := mustBegin(t, s.Cluster, s.key, transaction.TxSpec{})
		caught.mustRun(t, "CREATE (:Open)", "")
		p := apitest.Authenticate(t, s.leader, s.key)
		commitLater := func(id string) <-chan error {
			answered := make(chan error, 1)
			go func() {
				_, err := commitWithin(s.leader, s.key, id, apitest.Patience)
				answered <- err
			}()
			return answered
		}
		s.Links.Isolate(s.leader.Name)
		caughtEnds := commitLater(caught.id) // the node still believes that it leads
		apitest.WaitFor(t, "its transactions given up", func() bool { return figure(s.leader, "nexus_transactions_open") == 0 })
		const hurry = 50 * time.Millisecond
		for what, id := range map[string]string{"one that was done": done.id, "one that was open": open.id} {
			_, err := commitWithin(s.leader, s.key, id, hurry)
			wantCode(t, "a commit of "+what, err, apierror.UnknownOutcome)
		}
		ctx, cancel := context.WithTimeout(t.Context(), hurry)
		defer cancel()
		_, err := s.leader.Service.Transactions().Cypher(ctx, open.id, statement.Request{Principal: p, Query: "RETURN 1 AS x"}, &answer{})
		wantCode(t, "a statement", err, apierror.NoLeader)
		openEnds := commitLater(open.id)
		apitest.WaitFor(t, "another leader", func() bool { // otherwise it may lead again and complete what is in its log
			return s.follower.Service.Ready().Leader || s.third.Service.Ready().Leader
		})
		s.Links.Heal(s.leader.Name)
		wantSaid(t, "a commit of the open one", <-openEnds, apierror.Conflict, "nothing was applied")
		wantSaid(t, "a commit that began when it was cut off", <-caughtEnds, apierror.Conflict, "nothing was applied")
		if again, err := commitWithin(s.leader, s.key, done.id, apitest.Patience); err != nil || !again.Replayed {
			t.Errorf("a repeated commit: got %+v and error %v, want a replay", again, err)
		}
		if got := s.count(t, s.leader, "Open"); got != "[0]" {
			t.Errorf("got %s nodes from a lost transaction, want 0", got)
		}
	})
}

// figure returns one of a node's metrics by name, -1 if there is none.
func figure(n *apitest.Node, name string) float64 { return figureOf(n, name, "") }

// figureOf returns a metric with a label value.
func figureOf(n *apitest.Node, name, of string) float64 {
	for _, f := range n.Service.Metrics().Figures() {
		if f.Name == name && f.Of == of {
			return f.Value
		}
	}
	return -1
}

// TestTransactions_StatementWhoseAnswerIsLost: the transaction may or may not contain the statement, which matters if it
// writes.
func TestTransactions_StatementWhoseAnswerIsLost(t *testing.T) {
	for text, want := range map[string]apierror.Code{"CREATE (:A {text: $text})": apierror.UnknownOutcome, "RETURN size($text) AS n": apierror.NoLeader} {
		t.Run(text, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newScene(t)
				open := mustBegin(t, s.Cluster, s.key, transaction.TxSpec{})
				request := statement.Request{
					Principal: apitest.Authenticate(t, s.follower, s.key), Query: text,
					Parameters: value.NewMap([]string{"text"}, []value.Value{value.String(strings.Repeat("x", large))}),
				}
				letter := s.Links.LoseAnswers(s.follower.Name, large)
				lost := make(chan error, 1)
				go func() {
					ctx, cancel := patient()
					defer cancel()
					_, err := s.follower.Service.Transactions().Cypher(ctx, open.id, request, &answer{})
					lost <- err
				}()
				<-letter.Answered
				s.Links.Sever(s.follower.Name, s.leader.Name)
				wantCode(t, text, <-lost, want)
			})
		})
	}
}
