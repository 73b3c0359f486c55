package api_test

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// TestService_CutOffFromTheOthers: a node without a leader refuses whatever needs one, within the time that a request waits
// for a leader. Later it stops authorizing. When it is back, it continues.
func TestService_CutOffFromTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, MaxStaleness: 2 * time.Second})
		_, key := c.Tenant(t, "ann")
		n := c.Follower(t)
		s, ann, op := n.Service, apitest.Authenticate(t, n, key), c.Operator(t, n)
		for _, other := range c.Nodes {
			apitest.Authenticate(t, other, key)
		}
		held := mustBegin(t, c, key, transaction.TxSpec{})
		held.mustRun(t, "CREATE (:Held)", "")
		c.Links.Isolate(n.Name)
		apitest.WaitFor(t, "no leader known", func() bool { _, known := n.Raft.Leader(); return !known })
		cypher := func(text string) func(context.Context) error {
			return func(ctx context.Context) error {
				_, err := s.Cypher(ctx, statement.Request{Principal: ann, Query: text, Route: "POST /cypher", ArrivedMs: time.Now().UnixMilli()}, &answer{})
				return err
			}
		}
		var all sync.WaitGroup
		for what, call := range map[string]func(context.Context) error{
			"a strong read": cypher("MATCH (n) RETURN count(n)"), "a write": cypher("CREATE (:A)"),
			"a transaction": func(ctx context.Context) error {
				_, err := s.Transactions().Begin(ctx, ann, transaction.TxSpec{})
				return err
			},
			"a database": func(ctx context.Context) error { _, err := s.CreateDatabase(ctx, ann, "more", nil); return err },
			"a transaction's statement": func(ctx context.Context) error {
				_, err := s.Transactions().Cypher(ctx, held.id, statement.Request{Principal: ann, Query: "CREATE (:A)"}, &answer{})
				return err
			},
			"a transaction's commit": func(ctx context.Context) error {
				_, err := s.Transactions().Commit(ctx, ann, held.id, time.Now().UnixMilli())
				return err
			},
			"a transaction's rollback": func(ctx context.Context) error { return s.Transactions().Rollback(ctx, ann, held.id) },
			"who has less time": func(ctx context.Context) error {
				hurried, cancel := context.WithTimeout(ctx, 20*time.Millisecond)
				defer cancel()
				_, err := s.Components().Tenants.Create(hurried, op, tenants.Spec{Name: "x"})
				return err
			},
			"the schema":  func(ctx context.Context) error { _, err := s.Schema(ctx, ann, ""); return err },
			"usage":       func(ctx context.Context) error { _, err := s.Components().Tenants.OwnUsage(ctx, ann); return err },
			"the tenants": func(ctx context.Context) error { _, err := s.Components().Tenants.List(ctx, op); return err },
			"a new tenant": func(ctx context.Context) error {
				_, err := s.Components().Tenants.Create(ctx, op, tenants.Spec{Name: "x"})
				return err
			},
		} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), apitest.Patience)
				defer cancel()
				began := time.Now()
				if err := call(ctx); code(err) != apierror.NoLeader {
					t.Errorf("%s: got %v, want NO_LEADER", what, err)
				}
				if took := time.Since(began); took > 15*time.Second {
					t.Errorf("%s was answered after %s, want at most 15s", what, took)
				}
			})
		}
		all.Wait()
		elsewhere := c.Leader(t).Raft.Self().ID + ".1"
		wantCode(t, "the end of a text elsewhere", s.Activity().Kill(t.Context(), op, elsewhere), apierror.NotReady)
		apitest.WaitFor(t, "no more authorizing", func() bool { _, err := s.Authenticate(key); return code(err) == apierror.AuthStale })
		unheard, _, err := tenancy.GenerateKey(tenancy.KeyLive, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		for credential, want := range map[string]apierror.Code{ // a key that it may not know yet is not called invalid
			unheard.Reveal(): apierror.AuthStale, "no key": apierror.InvalidToken, "": apierror.AuthenticationRequired,
		} {
			_, err := s.Authenticate(credential)
			wantCode(t, "a credential at a node that is behind", err, want)
		}
		if ready := s.Ready(); ready.Ready || ready.Reason == "" {
			t.Errorf("got %+v, want a node that is not ready, with a reason", ready)
		}
		c.Links.Heal(n.Name)
		apitest.Authenticate(t, n, key)
		must(t, n, key, "CREATE (:A)")
		if got := must(t, c.Leader(t), key, "MATCH (n) RETURN count(n)").text(); got != "[1]" {
			t.Errorf("got %s nodes, want 1: a refused write was applied later", got)
		}
	})
}

// TestService_AFollowerWhoseMachineHangs: the follower hears from its leader but applies nothing. It gets no new traffic,
// the leader serves its strong reads, and writes that it has not seen are not reported as failed.
func TestService_AFollowerWhoseMachineHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScene(t)
		s, p, op := c.follower.Service, apitest.Authenticate(t, c.follower, c.key), c.Operator(t, c.follower)
		release := c.follower.Gate.Hold()
		defer release()
		made := must(t, c.leader, c.key, "UNWIND range(1, 3) AS i CREATE (:N {i: i})")
		ctx, cancel := patient()
		defer cancel()
		const read = "MATCH (n:N) RETURN n.i AS i"
		served := &answer{}
		if summary, err := s.Cypher(ctx, statement.Request{Principal: p, Query: read}, served); err != nil || len(served.rows) != 3 || summary.Node == c.follower.Name {
			t.Errorf("a strong read: got %+v with rows %s and error %v, want 3 rows from another node", summary, served.text(), err)
		}
		if summary, err := s.Cypher(ctx, statement.Request{Principal: p, Query: read}, &sated{most: 2}); err != nil || summary.Rows != 2 {
			t.Errorf("a strong read of two rows: got %+v and error %v, want 2 rows", summary, err)
		}
		const fails = "MATCH (n:N) RETURN 1 / (n.i - n.i) AS x"
		_, there := ask(c.leader, c.key, statement.Request{Query: fails})
		_, err := s.Cypher(ctx, statement.Request{Principal: p, Query: fails}, &answer{})
		if there == nil || err == nil || err.Error() != there.Error() {
			t.Errorf("a read that fails: got %v, want %v as on the leader", err, there)
		}
		_, err = s.Cypher(ctx, statement.Request{Principal: p, Query: read, Bookmark: made.summary.Bookmark, Timeout: 50 * time.Millisecond}, &answer{})
		wantCode(t, "a read at a bookmark", err, apierror.Stale)
		hurried, end := context.WithTimeout(ctx, time.Second)
		defer end()
		_, err = s.Components().Tenants.Create(hurried, op, tenants.Spec{Name: "bob"})
		wantCode(t, "a tenant that was made elsewhere", err, apierror.UnknownOutcome)
		if _, err := c.leader.Service.CreateDatabase(ctx, apitest.Authenticate(t, c.leader, c.key), "newer", nil); err != nil {
			t.Fatal(err)
		}
		moment, over := context.WithTimeout(ctx, 50*time.Millisecond)
		defer over()
		_, err = s.Cypher(moment, statement.Request{Principal: p, Query: read, Database: "newer"}, &answer{})
		wantCode(t, "a database that was made elsewhere", err, apierror.Stale)
		apitest.WaitFor(t, "the word that it is behind", func() bool { return strings.Contains(s.Ready().Reason, "behind the leader") })
		release()
		_, err = s.Components().Tenants.Create(ctx, op, tenants.Spec{Name: "bob"})
		wantCode(t, "the tenant again", err, apierror.AlreadyExists)
		if _, err := ask(c.follower, c.key, statement.Request{Query: read, Database: "newer"}); err != nil {
			t.Errorf("the new database is still unknown: %v", err)
		}
	})
}

// A read that the leader serves for a follower ends when its client leaves.
func TestService_AForwardedReadEndsWithItsClient(t *testing.T) {
	c := newRealScene(t)
	s, p := c.follower.Service, apitest.Authenticate(t, c.follower, c.key)
	defer c.follower.Gate.Hold()()
	must(t, c.leader, c.key, "CREATE (:Unseen)")
	leaving, leave := context.WithCancel(t.Context())
	defer leave()
	left := make(chan error, 1)
	go func() {
		_, err := s.Cypher(leaving, statement.Request{Principal: p, Query: endless + counted}, &answer{})
		left <- err
	}()
	listed(t, c.Cluster, c.leader, 1)
	leave()
	if err := <-left; err == nil {
		t.Error("a query succeeded although its client had left")
	}
	listed(t, c.Cluster, c.leader, 0) // it has ended on the leader
}

// TestService_AHangingFollowerReadsFromANewLeader: it has not applied the beginning of the new term.
func TestService_AHangingFollowerReadsFromANewLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newScene(t)
		must(t, c.leader, c.key, "CREATE (:N)")
		p := apitest.Authenticate(t, c.follower, c.key)
		release := c.follower.Gate.Hold()
		defer release()
		c.lead(t, c.third)
		ctx, cancel := patient()
		defer cancel()
		served := &answer{}
		summary, err := c.follower.Service.Cypher(ctx, statement.Request{Principal: p, Query: "MATCH (n:N) RETURN count(n) AS n"}, served)
		if err != nil || served.text() != "[1]" || summary.Node != c.third.Name {
			t.Errorf("got %s from %s and error %v, want [1] from %s", served.text(), summary.Node, err, c.third.Name)
		}
	})
}

// sated is a sink that accepts no more than most rows.
type sated struct{ rows, most uint64 }

func (s *sated) Columns([]string) error { return nil }

func (s *sated) Row([]byte) error {
	if s.rows++; s.rows == s.most {
		return &statement.EnoughError{Rows: s.rows}
	}
	return nil
}

// deaf is a sink whose client is gone when the answer comes, at the columns or at the first row.
type deaf struct{ columns error }

func (d deaf) Columns([]string) error { return d.columns }

func (d deaf) Row([]byte) error { return errors.New("nobody reads") }

// TestCypher_AppliesAWriteWhoseAnswerIsNotRead: the write was in the log before its first row was sent.
func TestCypher_AppliesAWriteWhoseAnswerIsNotRead(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	_, key := c.Tenant(t, "ann")
	n := c.Nodes[0]
	p := apitest.Authenticate(t, n, key)
	for _, client := range []deaf{{errors.New("nobody reads")}, {}} {
		if _, err := n.Service.Cypher(t.Context(), statement.Request{Principal: p, Query: "CREATE (:A) RETURN 1 AS x"}, client); err == nil {
			t.Error("a query succeeded although its client was gone")
		}
	}
	if got := must(t, n, key, "MATCH (n) RETURN count(n) AS n").text(); got != "[2]" {
		t.Errorf("got %s nodes, want 2", got)
	}
}

// TestService_StopsWithoutAMajority: the last leader has a write in its log that no majority can confirm. The node must stop
// anyway, before the others are back, and the client must not be told that the write failed.
func TestService_StopsWithoutAMajority(t *testing.T) {
	for what, stop := range map[string]func(*api.Service){
		"at its end": (*api.Service).Close, "while requests are under way": func(s *api.Service) { s.AbandonWritesWithoutLeader(context.Background()) },
	} {
		t.Run(what, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newScene(t)
				s.Links.Isolate(s.leader.Name)
				write := s.start(t, s.leader, statement.Request{Query: "CREATE (:Last)"})
				apitest.WaitFor(t, "the leader to step down", func() bool { return !s.leader.Service.Ready().Leader })
				stopped := make(chan struct{})
				go func() {
					defer close(stopped)
					stop(s.leader.Service)
					<-write.done
				}()
				select {
				case <-stopped:
				case <-time.After(apitest.Patience / 2): // earlier than the write's own deadline
					s.Links.Heal(s.leader.Name)
					t.Fatal("the node does not stop without a majority")
				}
				if got := code(write.err); got != apierror.UnknownOutcome && got != apierror.NoLeader { // NoLeader if the machine was too slow to accept it
					t.Errorf("a write with an open outcome: got %v, want UNKNOWN_OUTCOME or NO_LEADER", write.err)
				}
			})
		})
	}
}

// TestService_AnswersWritesThatNoLeaderCanSettle: a write without a time limit must not wait for the end of a partition.
func TestService_AnswersWritesThatNoLeaderCanSettle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		p := apitest.Authenticate(t, s.leader, s.key)
		write := func(ctx context.Context, n *apitest.Node) error {
			_, err := n.Service.Cypher(ctx, statement.Request{Principal: p, Query: "CREATE (:A)"}, &answer{})
			return err
		}
		if err := write(t.Context(), s.leader); err != nil {
			t.Fatal(err)
		}
		s.Links.Isolate(s.leader.Name)
		ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
		defer cancel()
		if wantCode(t, "a write in the log of a former leader", write(ctx, s.leader), apierror.UnknownOutcome); ctx.Err() != nil {
			t.Error("the write ended only when its client gave up")
		}
		s.Links.Heal(s.leader.Name)
		if got := s.count(t, s.leader, "A"); got != "[1]" {
			t.Errorf("got %s nodes, want 1", got)
		}
		if err := write(t.Context(), s.leader); err != nil {
			t.Errorf("a write after the partition: %v", err)
		}
	})
}
