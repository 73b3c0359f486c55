package api_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/tenancy"
)

// restorer restores one tenant in place through a node, as the command line does.
type restorer struct {
	t       *testing.T
	cluster *apitest.Cluster
	via     *apitest.Node
	tenant  tenancy.ID
	key     string
}

func newRestorer(t *testing.T, c *apitest.Cluster) restorer {
	account, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	return restorer{t, c, c.Leader(t), account.ID, key}
}

// version returns the current version of the tenant's default database, as a backup would have it.
func (r restorer) version() *graph.Graph {
	r.t.Helper()
	m := r.cluster.Leader(r.t).Machine
	database, _ := m.Registry().Database(r.tenant, "")
	pinned, err := m.Pin(r.t.Context(), r.tenant, database.Number)
	if err != nil {
		r.t.Fatal(err)
	}
	defer pinned.Release()
	return pinned.Graph
}

// prepare copies a version into a prepared database of each name.
func (r restorer) prepare(source *graph.Graph, names ...string) (restores.ID, error) {
	ctx, operator, meta := r.t.Context(), r.cluster.Operator(r.t, r.via), source.Meta()
	plan := restores.Plan{Tenant: r.tenant.String()}
	for _, name := range names {
		size := command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes}
		plan.Databases = append(plan.Databases, command.RestoreDatabase{Name: name, Digest: meta.Digest, Size: size})
	}
	info, err := r.via.Service.Components().Restores.Prepare(ctx, operator, plan)
	id := restores.ID{Tenant: plan.Tenant, Set: info.Set.ID}
	for _, name := range names {
		for pieces := graph.NewCopy(source, graph.DraftLimits{}, nil); err == nil && pieces.Made().Digest != meta.Digest; {
			piece := restores.ImportPiece{Before: pieces.Made().Digest}
			if piece.Changes, err = pieces.Next(); err == nil {
				piece.After = pieces.Made().Digest
				_, err = r.via.Service.Components().Restores.Fill(ctx, operator, restores.Piece{Restore: id, Database: name, Piece: &piece})
			}
		}
	}
	return id, err
}

func (r restorer) mustPrepare(source *graph.Graph, names ...string) restores.ID {
	r.t.Helper()
	id, err := r.prepare(source, names...)
	if err != nil {
		r.t.Fatal(err)
	}
	return id
}

// swap swaps a set in, and returns the replaced one.
func (r restorer) swap(id restores.ID) restores.ID {
	r.t.Helper()
	info, err := r.via.Service.Components().Restores.Swap(r.t.Context(), r.cluster.Operator(r.t, r.via), restores.Swap{Restore: id, Keep: time.Hour})
	if err != nil {
		r.t.Fatal(err)
	}
	return restores.ID{Tenant: id.Tenant, Set: info.Set.ID}
}

func (r restorer) want(n *apitest.Node, text, want string) {
	r.t.Helper()
	if got := must(r.t, n, r.key, text).text(); got != want {
		r.t.Errorf("%s on %s: got %s, want %s", text, n.Name, got, want)
	}
}

const countP = "MATCH (p:P) RETURN count(p)"

// TestRestoreInPlace_UnderReadersAndWriters: no request fails, a reader sees one state in all databases, and every
// acknowledged write is in exactly one of the two states.
func TestRestoreInPlace_UnderReadersAndWriters(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestorer(t, c)
	r.via = c.Follower(t)
	must(t, r.via, r.key, "UNWIND range(1, 1200) AS i CREATE (:P {i: i})")
	backup := r.version()
	must(t, r.via, r.key, "MATCH (p:P) WHERE p.i > 50 DELETE p")
	must(t, r.via, r.key, "CREATE DATABASE second")
	var over atomic.Bool
	var swaps, wrote, reads atomic.Int64 // swaps is odd while one is in progress
	var clients sync.WaitGroup
	stop := func() {
		over.Store(true)
		clients.Wait()
	}
	defer stop()
	for _, n := range c.Nodes {
		clients.Go(func() {
			for !over.Load() {
				if _, err := ask(n, r.key, statement.Request{Query: "CREATE (:W)"}); err != nil {
					t.Errorf("a write on %s: %v", n.Name, err)
					return
				}
				wrote.Add(1)
			}
		})
		clients.Go(func() {
			for !over.Load() {
				before := swaps.Load()
				first, err1 := ask(n, r.key, statement.Request{Query: countP})
				second, err2 := ask(n, r.key, statement.Request{Query: countP, Database: "second"})
				if err := errors.Join(err1, err2); err != nil {
					t.Errorf("a read on %s: %v", n.Name, err)
					return
				}
				got, states, after := first.text()+second.text(), [2]string{"[50][0]", "[1200][1200]"}, swaps.Load()
				from, to := states[before/2%2], states[(before/2+1)%2]
				across := first.text() == from[:strings.Index(from, "]")+1] && strings.HasSuffix(to, second.text())
				if got != from && (before == after && before%2 == 0 || after-before <= 1 && got != to && !across) {
					t.Errorf("%s read %s between steps %d and %d", n.Name, got, before, after)
				}
				reads.Add(1)
			}
		})
	}
	next := r.mustPrepare(backup, "default", "second")
	for range 6 {
		seen := reads.Load()
		apitest.WaitFor(t, "reads", func() bool { return reads.Load() > seen+6 || t.Failed() })
		swaps.Add(1)
		next = r.swap(next)
		swaps.Add(1)
	}
	stop()
	const countW = "MATCH (w:W) RETURN count(w)"
	var inOld int64
	if _, err := fmt.Sscanf(must(t, r.via, r.key, countW).text(), "[%d]", &inOld); err != nil {
		t.Fatal(err)
	}
	r.swap(next)
	r.want(r.via, countW, fmt.Sprintf("[%d]", wrote.Load()-inOld))
	equalDigests(t, c)
}

func TestRestoreInPlace_AWaitingReadSeesTheSwap(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestorer(t, c)
	must(t, r.via, r.key, "CREATE (:P), (:P)")
	id := r.mustPrepare(r.version(), "default")
	must(t, r.via, r.key, "MATCH (p:P) DELETE p")
	follower := c.Follower(t)
	r.want(follower, countP, "[0]")
	release := follower.Gate.Hold()
	r.swap(id)
	request := statement.Request{Query: countP, Bookmark: must(t, r.via, r.key, countP).summary.Bookmark}
	var got *answer
	var err error
	var reader sync.WaitGroup
	reader.Go(func() { got, err = ask(follower, r.key, request) })
	apitest.WaitFor(t, "the read to wait for its bookmark", func() bool {
		list, _, _ := r.via.Service.Activity().List(t.Context(), c.Operator(t, r.via))
		return len(list) == 1
	})
	release()
	if reader.Wait(); err != nil || got.text() != "[2]" {
		t.Fatalf("got %v and error %v, want the two restored nodes", got, err)
	}
}

func TestRestoreInPlace_OpenWork(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestorer(t, c)
	n := r.via
	for _, text := range []string{
		"CREATE CONSTRAINT FOR (p:P) REQUIRE p.i IS UNIQUE",
		"CREATE FULLTEXT INDEX words FOR (p:P) ON EACH [p.text]",
		"CREATE VECTOR INDEX near FOR (p:P) ON p.v OPTIONS {indexConfig: {`vector.dimensions`: 2}}",
		"CREATE (:P {i: 1, text: 'red fox', v: [1.0, 0.0]}), (:P {i: 2, text: 'blue whale', v: [0.0, 1.0]})",
	} {
		must(t, n, r.key, text)
	}
	id := r.mustPrepare(r.version(), "default")
	must(t, n, r.key, "DROP INDEX words")
	once := statement.Request{Query: "CREATE (p:P {i: 3}) RETURN id(p)", IdempotencyKey: "once"}
	if _, err := ask(n, r.key, once); err != nil {
		t.Fatal(err)
	}
	reader, writer, late := mustBegin(t, c, r.key, transaction.TxSpec{}), mustBegin(t, c, r.key, transaction.TxSpec{}), mustBegin(t, c, r.key, transaction.TxSpec{})
	writer.mustRun(t, "MATCH (p:P {i: 1}) SET p.x = 1", "")
	importStep := func(number uint32) error {
		transfer := bulk.Transfer{Principal: apitest.Authenticate(t, n, r.key), IdempotencyKey: "import"}
		_, err := n.Service.Transfers().ImportStep(t.Context(), transfer, step.Step{Number: number, Data: new(step.Builder).Data(nil)})
		return err
	}
	if err := importStep(0); err != nil {
		t.Fatal(err)
	}
	r.swap(id)

	reader.mustRun(t, countP, "[3]")
	reader.mustCommit(t)
	_, err := writer.commit()
	wantCode(t, "a commit", err, apierror.Conflict)
	_, err = late.run("CREATE (:P)")
	wantCode(t, "a write in an older transaction", err, apierror.Conflict)
	wantSaid(t, "a step of an older import", importStep(1), apierror.BadRequest, "replaced or restored")
	_, err = ask(n, r.key, once)
	wantSaid(t, "the retry of a write that the swap has undone", err, apierror.IdempotencyMismatch, "replaced or restored")
	r.want(n, countP, "[2]")
	r.want(n, "CALL db.index.fulltext.queryNodes('words', 'whale') YIELD node RETURN node.i", "[2]")
	r.want(n, "CALL db.index.vector.queryNodes('near', 1, [0.9, 0.1]) YIELD node RETURN node.i", "[1]")
	r.want(n, "SHOW DATABASES YIELD name, default WHERE name <> 'system' RETURN default", "[true]")
	mustBegin(t, c, r.key, transaction.TxSpec{}).mustRun(t, "CREATE (n) RETURN id(n)", "[3]")
	_, err = ask(n, r.key, statement.Request{Query: "CREATE (:P {i: 1})"})
	wantCode(t, "a duplicate", err, apierror.ConstraintViolation)
}

func TestRestoreInPlace_RespectsTheMemoryBudget(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestorer(t, c)
	must(t, r.via, r.key, "UNWIND range(1, 5000) AS i CREATE (:P {i: i})")
	backup := r.version()
	again(t, r.via, backup.MemoryBytes()*3/2)
	c.Leader(t)
	r.want(r.via, countP, "[5000]")
	_, err := r.prepare(backup, "default")
	wantSaid(t, "a second copy", err, apierror.StorageQuotaExceeded, "memory.budget")
	r.want(r.via, countP, "[5000]")
}

func TestRestoreInPlace_RespectsTheDiskReserve(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestorer(t, c)
	must(t, r.via, r.key, "CREATE (:P)")
	backup := r.version()
	must(t, r.via, r.key, "CREATE (:P)")
	replaced := r.swap(r.mustPrepare(backup, "default"))
	r.via.SetDisk(t, reserve.Low)
	apitest.WaitFor(t, "the short disk to be noticed", func() bool { return r.via.Raft.CheckDisks() != nil })
	_, err := r.prepare(backup, "default")
	wantSaid(t, "a restore", err, apierror.Overloaded, "disk")
	r.swap(replaced)
	r.want(r.via, countP, "[2]")
}
