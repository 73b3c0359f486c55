package api_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	encoding "github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Each scenario is an interleaving that loses or duplicates data if one rule of replication is broken. scripts/test/planted/run
// lists the rule for each.

// rig is a test cluster with a second set of write queues on its leader, separate from those that the service uses.
type rig struct {
	t           *testing.T
	c           *apitest.Cluster
	node        *apitest.Node
	writeQueues *writequeue.Set
	term        uint64
}

func newRig(t *testing.T) *rig { return newRigOf(t, 1) }

// newRigOf returns a rig on a cluster with the given number of nodes.
func newRigOf(t *testing.T, nodes int) *rig {
	t.Parallel()
	r := &rig{t: t, c: apitest.StartWith(t, nodes, apitest.Options{})}
	apitest.WaitFor(t, "a leader that stays", func() (leading bool) {
		r.node = r.c.Leader(t)
		r.term, leading = r.node.Raft.Leadership()
		return leading
	})
	r.writeQueues = writequeue.New(writequeue.Config{Machine: r.node.Machine, Node: r.node.Raft, NowMs: nowMs})
	r.writeQueues.Open(r.term)
	t.Cleanup(func() {
		r.writeQueues.Close()
		r.writeQueues.Wait()
	})
	return r
}

func nowMs() int64 { return time.Now().UnixMilli() }

// place creates a tenant and returns its default database.
func (r *rig) place(name string) fsm.Place {
	r.t.Helper()
	account, _ := r.c.Tenant(r.t, name)
	return fsm.Place{Tenant: account.ID}
}

// limitNodes sets the node quota of a database's tenant.
func (r *rig) limitNodes(p fsm.Place, most uint64) {
	r.t.Helper()
	limits := tenancy.Limits{MaxNodes: tenancy.LimitOf(most)}
	change := tenants.Change{ID: p.Tenant.String(), Limits: &limits}
	if _, err := r.node.Service.Components().Tenants.Update(r.t.Context(), r.c.Operator(r.t, r.node), change); err != nil {
		r.t.Fatal(err)
	}
}

// database creates another database for the same tenant.
func (r *rig) database(p fsm.Place, name string) tenancy.DatabaseID {
	r.t.Helper()
	cmd := &command.CreateDatabase{Header: command.Header{Term: r.term, TimeMs: nowMs()}, Tenant: p.Tenant, Name: name}
	encoded, err := command.Encode(cmd)
	if err != nil {
		r.t.Fatal(err)
	}
	outcome := r.node.Raft.Propose(r.t.Context(), encoded, r.term).Wait(r.t.Context())
	made, ok := outcome.Result.(fsm.Result)
	if !ok || made.Err != nil {
		r.t.Fatalf("make a database: %+v", outcome)
	}
	return made.Value.(*fsm.Database).Number
}

// writeQueueWrite is a job together with its result.
type writeQueueWrite struct {
	*writequeue.Job
	// computed receives a value each time the job encodes a row.
	computed chan struct{}
	done     chan struct{}
	result   writequeue.Result
	err      error
}

// job prepares a query, with an idempotency key if one is given.
func (r *rig) job(query, key string) *writeQueueWrite {
	r.t.Helper()
	prepared, err := cypher.Prepare(query)
	if err != nil {
		r.t.Fatalf("%s: %v", query, err)
	}
	w := &writeQueueWrite{Job: &writequeue.Job{Query: prepared}, computed: make(chan struct{}, 100), done: make(chan struct{})}
	rand.Read(w.Request[:])
	w.Encode = func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error) {
		w.computed <- struct{}{}
		return encoding.AppendRow(dst, g, row)
	}
	if key != "" {
		w.Idempotency = &command.IdempotencyKey{Key: key, Hash: [32]byte{byte(len(query))}, ArrivedMs: nowMs(), Last: true}
	}
	return w
}

// start runs a job in the background. The test waits for it before it ends.
func (r *rig) start(p fsm.Place, w *writeQueueWrite) *writeQueueWrite {
	r.t.Cleanup(func() { <-w.done })
	go func() {
		defer close(w.done)
		// The deadline only guards against a hang. A large write can take a minute with -race on a busy machine.
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
		defer cancel()
		w.result, w.err = r.writeQueues.Run(ctx, r.term, p, w.Job)
	}()
	return w
}

// must runs a query and fails the test on an error.
func (r *rig) must(p fsm.Place, query string) *writeQueueWrite {
	r.t.Helper()
	w := r.start(p, r.job(query, ""))
	<-w.done
	if w.err != nil {
		r.t.Fatalf("%s: %v", query, w.err)
	}
	return w
}

// hold blocks the state machine and starts one write, so that a batch is in flight and later writes to the database
// queue up. The caller must call release.
func (r *rig) hold(p fsm.Place, query string) (first *writeQueueWrite, release func()) {
	r.t.Helper()
	release = r.node.Gate.Hold()
	first = r.start(p, r.job(query, ""))
	apitest.WaitFor(r.t, "the first batch to be in flight", r.node.Gate.Waiting)
	return first, release
}

// queued waits briefly until the write queue has the given number of writes.
func (r *rig) queued(p fsm.Place, count int) {
	until := time.Now().Add(100 * time.Millisecond)
	for tick := time.NewTicker(time.Millisecond); r.writeQueues.Queued(p) < count && time.Now().Before(until); <-tick.C {
	}
}

// rows returns the result's rows as a client would receive them.
func (w *writeQueueWrite) rows() string { return string(bytes.Join(w.result.Rows, nil)) }

// How many writes may wait in a write queue, and how many one batch may have.
const maxQueue, maxBatch = 4096, 1024
