package api_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// drafting returns a job that writes to the draft directly, as the commit of a transaction does.
func (r *rig) drafting(change func(*graph.Draft) error) *writeQueueWrite {
	w := r.job("RETURN 1", "")
	w.Query = nil
	w.Draft = func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		return cypher.Summary{}, change(draft)
	}
	return w
}

// encoding returns a write job with a custom row encoder.
func (r *rig) encoding(encode func() ([]byte, error)) *writeQueueWrite {
	w := r.job("CREATE (n:Wrong) RETURN 1 AS x", "")
	w.Encode = func([]byte, *graph.Graph, []value.Value) ([]byte, error) { return encode() }
	return w
}

// TestLanes_WhatFailsIsNobodyElses: a write that panics or exceeds a limit has no effect, its caller gets the reason,
// and later writes are not affected.
func TestLanes_WhatFailsIsNobodyElses(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	r.must(p, "CREATE CONSTRAINT must FOR (u:Named) REQUIRE u.name IS NOT NULL")
	text := value.String(strings.Repeat("x", 1<<20-100))
	narrow := r.encoding(func() ([]byte, error) { return make([]byte, 2000), nil })
	narrow.Options.Limits.MaxMemoryBytes = 1000
	for _, c := range []struct {
		name string
		*writeQueueWrite
		want any // errors.As
		text string
	}{
		{"a row that cannot be encoded", r.encoding(func() ([]byte, error) { return nil, errors.New("no such form") }), nil, "no such form"},
		{"a bug while it runs", r.encoding(func() ([]byte, error) { panic("a bug") }), nil, "panic: a bug"},
		{"rows beyond its memory", narrow, new(*cypher.LimitError), ""},
		{"a bug of a transaction", r.drafting(func(*graph.Draft) error { panic("a bug") }), nil, "panic: a bug"},
		{"a transaction against a constraint", r.drafting(func(d *graph.Draft) error {
			_, err := d.CreateNode([]string{"Named"}, nil)
			return err
		}), new(*graph.MissingPropertyError), ""},
		{"a node that no command holds", r.drafting(func(d *graph.Draft) error {
			_, err := d.CreateNode(nil, value.NewMap([]string{"a", "b", "c", "d", "e"}, []value.Value{text, text, text, text, text}))
			return err
		}), new(*graph.LimitError), ""},
	} {
		<-r.start(p, c.writeQueueWrite).done
		if c.err == nil || c.want != nil && !errors.As(c.err, c.want) || !strings.Contains(c.err.Error(), c.text) {
			t.Errorf("%s: %v", c.name, c.err)
		}
	}
	if got := r.must(p, "MATCH (n) WITH count(n) AS n CREATE (:Last) RETURN n").rows(); got != "[0]" {
		t.Errorf("%s nodes were made", got)
	}
}

// TestLanes_AKeyInUse: a second write with the idempotency key of a running one waits for it, at most until its own
// deadline. Reusing a key for a different request is rejected, both by the write queue and by Replay.
func TestLanes_AKeyInUse(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	release := r.node.Gate.Hold()
	defer release()
	first := r.start(p, r.job("CREATE (:One)", "key"))
	apitest.WaitFor(t, "the first to be in flight", r.node.Gate.Waiting)
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.writeQueues.Run(over, r.term, p, r.job("CREATE (:One)", "key").Job); !errors.Is(err, leader.ErrUnknownOutcome) {
		t.Errorf("a retry that cannot wait: %v", err)
	}
	release()
	if <-first.done; first.err != nil {
		t.Fatal(first.err)
	}
	other := r.start(p, r.job("CREATE (:Another)", "key"))
	if <-other.done; !errors.Is(other.err, fsm.ErrIdempotencyMismatch) {
		t.Errorf("another write under the key: %v", other.err)
	}
	if _, found, err := writequeue.Replay(r.node.Machine, p, other.Idempotency); !found || !errors.Is(err, fsm.ErrIdempotencyMismatch) {
		t.Errorf("asked for afterwards: %v, %v", found, err)
	}
}

// TestLanes_WhatMustRunAgainEndsWithTheTerm: a write must be executed again because of a conflict, but the term has
// ended. It has no effect here, and may be retried on the new leader.
func TestLanes_WhatMustRunAgainEndsWithTheTerm(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	others := writequeue.New(writequeue.Config{Machine: r.node.Machine, Node: r.node.Raft, NowMs: nowMs})
	others.Open(r.term)
	defer func() {
		others.Close()
		others.Wait()
	}()
	release := r.node.Gate.Hold()
	defer release()
	ahead := make(chan error, 1)
	go func() {
		_, err := others.Run(context.Background(), r.term, p, r.job("CREATE (:Ahead)", "").Job)
		ahead <- err
	}()
	apitest.WaitFor(t, "the other to be in flight", r.node.Gate.Waiting)
	behind := r.start(p, r.job("CREATE (:Behind) RETURN 1 AS x", ""))
	<-behind.computed
	r.writeQueues.Close()
	release()
	if err := <-ahead; err != nil {
		t.Errorf("who came first: %v", err)
	}
	if <-behind.done; !errors.Is(behind.err, leader.ErrNotTaken) {
		t.Errorf("who lost its place: %v", behind.err)
	}
	if _, err := r.writeQueues.Reserve(t.Context(), r.term, p, graph.NodeEntity, 8); !errors.Is(err, leader.ErrNotTaken) {
		t.Errorf("ids after the end of the term: %v", err)
	}
}

// TestLanes_EveryWriteIsAnsweredWhenItsDatabaseGoes: a database is dropped while more than one batch of writes is
// queued. Every one of them gets an error.
func TestLanes_EveryWriteIsAnsweredWhenItsDatabaseGoes(t *testing.T) {
	const count = 2*maxBatch + 2
	r := newRig(t)
	p := r.place("ann")
	p.Database = r.database(p, "doomed")
	first, release := r.hold(p, "CREATE (:Hub)")
	defer release()
	drop, err := command.Encode(&command.DropDatabase{Header: command.Header{Term: r.term, TimeMs: nowMs()}, Tenant: p.Tenant, Database: p.Database})
	if err != nil {
		t.Fatal(err)
	}
	r.node.Raft.Propose(t.Context(), drop, r.term)
	answers := make(chan error, count)
	for range count {
		w := r.job("CREATE (:Waits)", "")
		go func() {
			_, err := r.writeQueues.Run(context.Background(), r.term, p, w.Job)
			answers <- err
		}()
	}
	apitest.WaitFor(t, "all to wait", func() bool { return r.writeQueues.Queued(p) == count })
	release()
	<-first.done
	apitest.WaitFor(t, "all answers", func() bool { return len(answers) == count })
	for range count {
		if err := <-answers; !errors.Is(err, fsm.ErrDatabaseUnknown) {
			t.Fatalf("a write of a database that is gone: %v", err)
		}
	}
}

// TestLanes_NothingIsAnsweredFromThePast: a new leader has acknowledged a write that this node has not applied. A job
// of the old term that changes nothing, or fails, must not be answered from this node's stale state.
func TestLanes_NothingIsAnsweredFromThePast(t *testing.T) {
	r := newRigOf(t, 3)
	account, key := r.c.Tenant(t, "ann")
	p := fsm.Place{Tenant: account.ID}
	r.must(p, "CREATE CONSTRAINT one FOR (c:Counter) REQUIRE c.id IS UNIQUE")
	r.must(p, "CREATE (:Counter {id: 1, n: 0})")
	release := r.node.Gate.Hold()
	defer release()
	next := r.c.Follower(t)
	apitest.WaitFor(t, "leadership to move", func() bool {
		_ = r.node.Raft.TransferLeadership(t.Context(), next.Raft.Self().ID) // retried until the node is the leader
		return next.Service.Ready().Leader
	})
	request := statement.Request{Principal: apitest.Authenticate(t, next, key), Query: "MATCH (c:Counter) SET c.n = 1, c.id = 2"}
	if _, err := next.Service.Cypher(t.Context(), request, nothing{}); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the old leader to hear of the new one", func() bool {
		_, err := r.node.Raft.ReadIndex(t.Context())
		return err == nil
	})
	for _, query := range []string{"MERGE (c:Counter {id: 1}) RETURN c.n", "MATCH (c:Counter) CREATE (:Counter {id: c.id})"} {
		late := r.start(p, r.job(query, ""))
		if <-late.done; !errors.Is(late.err, leader.ErrNotTaken) {
			t.Errorf("%s: answered %s, %v", query, late.rows(), late.err)
		}
	}
}

// nothing is a sink that discards results.
type nothing struct{}

func (nothing) Columns([]string) error { return nil }

func (nothing) Row([]byte) error { return errors.New("a row") }
