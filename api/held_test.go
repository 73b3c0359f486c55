package api_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// connection is a client that holds transactions at one node.
type connection struct {
	*testing.T
	at  *apitest.Node
	key string
}

func (c connection) hold(spec transaction.TxSpec) *heldTx {
	c.Helper()
	held, err := c.at.Service.Transactions().Hold(c.Context(), apitest.Authenticate(c, c.at, c.key), spec)
	if err != nil {
		c.Fatalf("hold a transaction: %v", err)
	}
	return &heldTx{c, held}
}

// heldTx is a transaction that its connection holds.
type heldTx struct {
	connection
	held *transaction.HeldTx
}

func (h *heldTx) run(text string) (*answer, error) {
	ctx, cancel := patient()
	defer cancel()
	out := &answer{}
	var err error
	out.summary, err = h.held.Cypher(ctx, statement.Request{Query: text}, out)
	return out, err
}

func (h *heldTx) mustRun(text, want string) *answer {
	h.Helper()
	got, err := h.run(text)
	if err != nil || got.text() != want {
		h.Fatalf("%s: got %q and error %v, want %q", text, got.text(), err, want)
	}
	return got
}

func (h *heldTx) commit() (transaction.TxCommit, error) {
	ctx, cancel := patient()
	defer cancel()
	return h.held.Commit(ctx)
}

func (h *heldTx) mustCommit() transaction.TxCommit {
	h.Helper()
	done, err := h.commit()
	if err != nil {
		h.Fatalf("commit: %v", err)
	}
	return done
}

// version returns the stamp of a tenant's default database, which every entry in the log changes.
func version(t *testing.T, n *apitest.Node, key string) graph.VersionID {
	t.Helper()
	pinned, err := n.Machine.Pin(t.Context(), apitest.Authenticate(t, n, key).Tenant(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer pinned.Release()
	return pinned.Graph.Stamp()
}

func TestHeld(t *testing.T) {
	c := apitest.Start(t, 3)
	for name, test := range map[string]func(connection, *apitest.Cluster){
		"reads one version":          heldReads,
		"is behind":                  heldBehind,
		"reads, then writes":         heldWrites,
		"what it read has changed":   heldChanged,
		"its database is replaced":   heldReplaced,
		"only reads what changes":    heldOnlyReads,
		"follows its change stream":  heldFollows,
		"reads more than is kept":    heldReadsMuch,
		"refuses":                    heldRefusals,
		"needs only its statements'": heldFunctions,
		"is cut short":               heldCut,
		"waits too long":             heldIdle,
		"loses its key":              heldRevoked,
		"changes the schema":         heldSchema,
		"commits by itself":          heldApart,
	} {
		for _, place := range []string{"leader", "follower"} {
			t.Run(name+" at the "+place, func(t *testing.T) {
				at := c.Leader(t)
				if place == "follower" {
					at = c.Follower(t)
				}
				_, key := c.Tenant(t, t.Name())
				must(t, at, key, "CREATE (:Page {n: 1}), (:Page {n: 2}), (:Other {n: 0})")
				test(connection{t, at, key}, c)
			})
		}
	}
}

const pages = "MATCH (p:Page) RETURN count(p) AS c, sum(p.n) AS s"

func heldReads(c connection, cluster *apitest.Cluster) {
	for _, readOnly := range []bool{false, true} {
		h, first := c.holdReading(transaction.TxSpec{ReadOnly: readOnly}, c.at != cluster.Leader(c))
		must(c.T, c.at, c.key, "CREATE (:Page {n: 9})")
		second := h.mustRun(pages, "[2,3]")
		before := version(c.T, cluster.Leader(c), c.key)
		done := h.mustCommit()
		if got := version(c.T, cluster.Leader(c), c.key); got != before {
			c.Errorf("the commit made version %v of %v, want no new one", got, before)
		}
		if done.Bookmark == "" || first.summary.Bookmark != done.Bookmark || second.summary.Bookmark != done.Bookmark {
			c.Errorf("got bookmarks %q, %q and %q, want the same", first.summary.Bookmark, second.summary.Bookmark, done.Bookmark)
		}
		must(c.T, c.at, c.key, "MATCH (p:Page {n: 9}) DELETE p")
	}
}

// holdReading begins a transaction with a read. If here is set, it tries until this node was new enough to serve the read, and
// checks that the leader does not know the transaction.
func (c connection) holdReading(spec transaction.TxSpec, here bool) (h *heldTx, first *answer) {
	c.Helper()
	apitest.WaitFor(c, "a read on this node", func() bool {
		before := c.at.Figure("nexus_transactions_open")
		h = c.hold(spec)
		first = h.mustRun(pages, "[2,3]")
		if !here || c.at.Figure("nexus_transactions_open") > before {
			return true
		}
		h.mustCommit()
		return false
	})
	return h, first
}

// heldBehind: a node that is behind has the leader serve the transaction, which hears of its end although the client does not
// wait for that.
func heldBehind(c connection, cluster *apitest.Cluster) {
	leader := cluster.Leader(c)
	if c.at == leader {
		c.Skip("the leader is never behind")
	}
	release := c.at.Gate.Hold()
	defer release()
	must(c.T, leader, c.key, "CREATE (:Page {n: 3})")
	before := leader.Figure("nexus_transactions_open")
	for _, readOnly := range []bool{false, true} {
		h := c.hold(transaction.TxSpec{ReadOnly: readOnly})
		first := h.mustRun(pages, "[3,6]")
		if now := leader.Figure("nexus_transactions_open"); now == 0 {
			c.Error("the leader has no open transaction, want this one")
		}
		if done := h.mustCommit(); done.Bookmark == "" || done.Bookmark != first.summary.Bookmark {
			c.Errorf("got bookmarks %q and %q, want the same", first.summary.Bookmark, done.Bookmark)
		}
		apitest.WaitFor(c, "the leader to hear of the end", func() bool { return leader.Figure("nexus_transactions_open") <= before })
	}
}

func heldWrites(c connection, cluster *apitest.Cluster) {
	h := c.hold(transaction.TxSpec{})
	h.mustRun(pages, "[2,3]")
	h.mustRun("MATCH (p:Page) RETURN p.n AS n ORDER BY n", "[1][2]")
	must(c.T, c.at, c.key, "MATCH (o:Other) SET o.n = 5") // it did not read that
	h.mustRun("MATCH (p:Page {n: 2}) SET p.n = 20 RETURN p.n AS n", "[20]")
	h.mustRun(pages, "[2,21]")
	if got := must(c.T, c.at, c.key, pages).text(); got != "[2,3]" {
		c.Errorf("before the commit others see %s, want [2,3]", got)
	}
	done := h.mustCommit()
	got, err := ask(c.at, c.key, statement.Request{Query: pages, Bookmark: done.Bookmark})
	if err != nil || got.text() != "[2,21]" || done.Stats.PropertiesSet != 1 || done.Replayed {
		c.Errorf("after the commit %+v: got %s and error %v, want [2,21] and 1 property set", done, got.text(), err)
	}
	if _, err := h.commit(); code(err) != apierror.NotFound {
		c.Errorf("a second commit: got %v, want NOT_FOUND", err)
	}
	if err := h.held.Rollback(c.Context()); err != nil {
		c.Errorf("a rollback after the commit: %v", err)
	}
	undone := c.hold(transaction.TxSpec{})
	undone.mustRun("CREATE (:Page {n: 100})", "")
	if err := undone.held.Rollback(c.Context()); err != nil {
		c.Error(err)
	}
	if got := must(c.T, c.at, c.key, pages).text(); got != "[2,21]" {
		c.Errorf("after a rollback: got %s, want [2,21]", got)
	}
}

func heldChanged(c connection, cluster *apitest.Cluster) {
	early, late := c.hold(transaction.TxSpec{}), c.hold(transaction.TxSpec{})
	for _, h := range []*heldTx{early, late} {
		h.mustRun(pages, "[2,3]")
	}
	late.mustRun("CREATE (:Note)", "")
	must(c.T, c.at, c.key, "MATCH (p:Page {n: 2}) SET p.n = 3")
	_, err := early.run("CREATE (:Note)")
	if err == nil { // on the leader, the commit tells
		_, err = early.commit()
	}
	wantCode(c.T, "a write after another one's", err, apierror.Conflict)
	_, err = late.commit()
	wantCode(c.T, "a commit after another one's", err, apierror.Conflict)
	if got := must(c.T, c.at, c.key, "MATCH (n:Note) RETURN count(n) AS n").text(); got != "[0]" {
		c.Errorf("got %s notes, want none", got)
	}
}

func heldReplaced(c connection, cluster *apitest.Cluster) {
	for _, isolation := range []tenancy.Isolation{tenancy.Serializable, tenancy.ReadCommitted} {
		_, c.key = cluster.TenantWith(c.T, tenants.Spec{Name: c.Name() + isolation.String(), Settings: tenancy.Settings{Isolation: &isolation}})
		must(c.T, c.at, c.key, "CREATE DATABASE before AS COPY OF neo4j")
		must(c.T, c.at, c.key, "CREATE (:Page {n: 1})")
		h := c.hold(transaction.TxSpec{})
		h.mustRun(pages, "[1,1]")
		must(c.T, c.at, c.key, "CREATE OR REPLACE DATABASE neo4j AS COPY OF before")
		_, err := h.run("CREATE (:Page {n: 2})")
		wantCode(c.T, isolation.String(), err, apierror.Conflict)
	}
}

// Each of these reads would move the transaction to the leader.
func heldOnlyReads(c connection, _ *apitest.Cluster) {
	reader, writer := c.hold(transaction.TxSpec{}), c.hold(transaction.TxSpec{})
	for _, h := range []*heldTx{reader, writer} {
		h.mustRun(pages, "[2,3]")
	}
	must(c.T, c.at, c.key, "CREATE (:Page {n: 4})")
	for range 40 {
		reader.mustRun(pages, "[2,3]")
	}
	reader.mustCommit()
	writer.mustRun("MATCH (p:Page) WHERE rand() < 2 RETURN count(p) AS n", "[2]")
	must(c.T, c.at, c.key, "MATCH (p:Page {n: 4}) DELETE p")
	_, err := writer.run("CREATE (:Note)")
	wantCode(c.T, "a write after reads that the leader has not repeated", err, apierror.Conflict)
}

// The write of the counter moves the transaction to the version with the order.
func heldFollows(c connection, _ *apitest.Cluster) {
	must(c.T, c.at, c.key, "CREATE (:Counter {n: 0})")
	must(c.T, c.at, c.key, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
	const current = "CALL db.cdc.current()"
	before := must(c.T, c.at, c.key, current).text()
	h := c.hold(transaction.TxSpec{Locks: true})
	h.mustRun("CALL db.cdc.query("+strings.Trim(before, "[]")+") YIELD id RETURN count(id)", "[0]")
	must(c.T, c.at, c.key, "MATCH (c:Counter) SET c.n = 1 CREATE (:Order)")
	h.mustRun("MATCH (c:Counter) SET c.n = c.n + 1 RETURN c.n", "[2]")
	h.mustRun(current, before)
	h.mustCommit()
}

func heldReadsMuch(c connection, cluster *apitest.Cluster) {
	h := c.hold(transaction.TxSpec{})
	for range 40 {
		h.mustRun(pages, "[2,3]")
	}
	h.mustRun("MATCH (p:Page) WHERE rand() < 2 RETURN count(p) AS n", "[2]")
	h.mustRun("CREATE (:Page {n: 4})", "")
	h.mustCommit()
	if got := must(c.T, c.at, c.key, pages).text(); got != "[3,7]" {
		c.Errorf("got %s, want [3,7]", got)
	}
}

func heldRefusals(c connection, cluster *apitest.Cluster) {
	h := c.hold(transaction.TxSpec{ReadOnly: true})
	_, err := h.run("CREATE (:Page)")
	wantSaid(c.T, "a write in a transaction that reads", err, apierror.BadRequest, "does not accept statements that write")
	_, err = h.held.Cypher(c.Context(), statement.Request{Query: pages, Database: "elsewhere"}, &answer{})
	wantSaid(c.T, "another database", err, apierror.BadRequest, `the database "default"`)
	h.mustRun(pages, "[2,3]")
	h.mustCommit()
	h = c.hold(transaction.TxSpec{Database: "elsewhere"})
	_, err = h.run(pages)
	wantCode(c.T, "a database that is not there", err, apierror.NotFound)
	_, err = c.at.Service.Transactions().Hold(c.Context(), apitest.Authenticate(c, c.at, c.key), transaction.TxSpec{Bookmark: "none"})
	wantCode(c.T, "no bookmark", err, apierror.BookmarkInvalid)
}

func heldFunctions(c connection, cluster *apitest.Cluster) {
	leader := cluster.Leader(c)
	tenant := apitest.Authenticate(c, leader, c.key).Tenant().String()
	key := func(function string) string {
		c.Helper()
		allowed, err := tenancy.OnlyPermissions(function)
		if err != nil {
			c.Fatal(err)
		}
		made, err := leader.Service.Components().Keys.Create(c.Context(), cluster.Operator(c, leader), keys.Spec{Tenant: tenant, Name: "k", Permissions: allowed})
		if err != nil {
			c.Fatal(err)
		}
		return made.Text
	}
	reader := connection{c.T, c.at, key("cypher.read")}.hold(transaction.TxSpec{})
	reader.mustRun(pages, "[2,3]")
	_, err := reader.run("CREATE (:Page)")
	wantCode(c.T, "a write of a reader", err, apierror.FunctionNotAllowed)
	reader.mustCommit()
	writer := connection{c.T, c.at, key("cypher.write")}.hold(transaction.TxSpec{})
	writer.mustRun("CREATE (:Page {n: 1})", "")
	writer.mustCommit()
}

func heldSchema(c connection, cluster *apitest.Cluster) {
	h := c.hold(transaction.TxSpec{})
	if got := h.mustRun("CREATE INDEX FOR (p:Page) ON (p.n)", "").summary.Stats.IndexesAdded; got != 1 {
		c.Errorf("got %d indexes added, want 1", got)
	}
	h.mustRun("CREATE CONSTRAINT FOR (p:Page) REQUIRE p.id IS UNIQUE", "")
	_, err := h.run("CREATE (:Page)")
	wantSaid(c.T, "data after the schema", err, apierror.BadRequest, "has changed the schema")
	if got := must(c.T, c.at, c.key, "SHOW INDEXES").rows; len(got) != 0 {
		c.Errorf("before the commit there are indexes: %v", got)
	}
	if done := h.mustCommit(); done.Stats.IndexesAdded != 1 || done.Stats.ConstraintsAdded != 1 {
		c.Errorf("got %+v, want an index and a constraint", done.Stats)
	}
	if got := must(c.T, c.at, c.key, "SHOW INDEXES").rows; len(got) != 2 {
		c.Errorf("got indexes %v, want two", got)
	}
}

// first is a sink whose client needs one row.
type first struct{ answer }

func (f *first) Row(encoded []byte) error {
	if len(f.rows) == 1 {
		return &statement.EnoughError{Rows: 1}
	}
	return f.answer.Row(encoded)
}

func heldCut(c connection, cluster *apitest.Cluster) {
	for _, order := range []string{"p.n", "p.n + 0 * rand()"} { // the leader runs the second one
		h := c.hold(transaction.TxSpec{})
		cut := &first{}
		done, err := h.held.Cypher(c.Context(), statement.Request{Query: "MATCH (p:Page) RETURN p.n AS n ORDER BY " + order}, cut)
		if err != nil || cut.text() != "[1]" || done.Rows != 1 {
			c.Fatalf("got %s, %d rows and error %v, want the first row", cut.text(), done.Rows, err)
		}
		h.mustRun("MATCH (o:Other) SET o.n = o.n + 1 RETURN o.n > 0 AS x", "[true]")
		h.mustCommit()
	}
}

func heldIdle(c connection, cluster *apitest.Cluster) {
	for _, text := range []string{pages, "CREATE (:Page)"} {
		var h *heldTx
		var err error
		apitest.WaitFor(c, "a first statement that starts within the limit", func() bool {
			h = c.hold(transaction.TxSpec{Idle: time.Nanosecond})
			if _, err = h.run(text); err != nil {
				wantSaid(c.T, text, err, apierror.Conflict, "was idle for longer than 1ns")
			}
			return err == nil
		})
		apitest.WaitFor(c, "the transaction to expire", func() bool {
			_, err = h.run("MATCH (p:Page) RETURN count(p) AS n")
			return err != nil
		})
		wantSaid(c.T, text+" and a pause", err, apierror.Conflict, "was idle for longer than 1ns")
		if err := h.held.Rollback(c.Context()); err != nil {
			c.Errorf("its rollback: %v", err)
		}
	}
}

func heldRevoked(c connection, cluster *apitest.Cluster) {
	leader := cluster.Leader(c)
	made, err := leader.Service.Components().Keys.Create(c.Context(), cluster.Operator(c, leader), keys.Spec{
		Tenant: apitest.Authenticate(c, leader, c.key).Tenant().String(), Name: "k", Permissions: tenancy.EveryPermission(),
	})
	if err != nil {
		c.Fatal(err)
	}
	mine := connection{c.T, c.at, made.Text}
	reads, writes := mine.hold(transaction.TxSpec{}), mine.hold(transaction.TxSpec{})
	reads.mustRun(pages, "[2,3]")
	writes.mustRun("CREATE (:Page)", "")
	if _, err := leader.Service.Components().Keys.Revoke(c.Context(), cluster.Operator(c, leader), made.Record.ID); err != nil {
		c.Fatal(err)
	}
	apitest.WaitFor(c, "the key to be gone here", func() bool {
		_, err := c.at.Service.Authenticate(made.Text)
		return code(err) == apierror.InvalidToken
	})
	_, err = reads.run(pages)
	wantCode(c.T, "a statement of a revoked key", err, apierror.InvalidToken)
	_, err = writes.commit()
	wantCode(c.T, "a commit of a revoked key", err, apierror.InvalidToken)
	if got := must(c.T, c.at, c.key, pages).text(); got != "[2,3]" {
		c.Errorf("got %s, want [2,3]", got)
	}
}

func heldApart(c connection, cluster *apitest.Cluster) {
	const batches = "CALL apoc.periodic.iterate('UNWIND [1, 2, 3] AS i RETURN i', 'CREATE (:Page {n: 0})', {batchSize: 1}) YIELD batches RETURN batches"
	h := c.hold(transaction.TxSpec{})
	h.mustRun(batches, "[3]")
	if got := must(c.T, c.at, c.key, pages).text(); got != "[5,3]" {
		c.Errorf("before the commit: got %s, want [5,3]", got)
	}
	h.mustRun(pages, "[5,3]")
	h.mustRun("CREATE (:Page {n: 0})", "")
	if err := h.held.Rollback(c.Context()); err != nil {
		c.Fatal(err)
	}
	h = c.hold(transaction.TxSpec{})
	h.mustRun(pages, "[5,3]")
	_, err := h.run(batches)
	wantSaid(c.T, "batches after another statement", err, apierror.BadRequest, "must come before")
}

// TestHeld_OutcomeAfterItsLeaderFell: the commit is on a majority when the leader fails without an answer. The node that the
// client asked learns from its own machine that it was applied, and a commit that never got there was not.
func TestHeld_OutcomeAfterItsLeaderFell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		c := connection{t, s.follower, s.key}
		logged, lost := c.hold(transaction.TxSpec{}), c.hold(transaction.TxSpec{})
		logged.mustRun("CREATE (:Logged)", "")
		lost.mustRun("CREATE (:Lost)", "")
		release := s.leader.Gate.Hold()
		defer release()
		done := make(chan error, 1)
		go func() {
			_, err := logged.commit()
			done <- err
		}()
		apitest.WaitFor(t, "the commit on a majority", func() bool {
			got, err := ask(s.third, s.key, statement.Request{Query: "MATCH (n:Logged) RETURN count(n) AS n", Consistency: statement.Local})
			return err == nil && got.text() == "[1]"
		})
		s.Links.Isolate(s.leader.Name)
		defer s.Links.Heal(s.leader.Name)
		if err := <-done; err != nil {
			t.Errorf("a commit that was applied: %v", err)
		}
		_, err := lost.commit()
		wantSaid(t, "a commit after its leader fell", err, apierror.Conflict, "nothing was applied")
		if got := eventually(t, s.follower, s.key, "MATCH (n) WHERE n:Logged OR n:Lost RETURN labels(n) AS l").text(); !strings.Contains(got, "Logged") || strings.Contains(got, "Lost") {
			t.Errorf("got %s, want only what was committed", got)
		}
	})
}

// TestHeld_UnknownIsNotRetried: the leader cannot apply the commit in time.
func TestHeld_UnknownIsNotRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		for name, at := range map[string]*apitest.Node{"leader": s.leader, "follower": s.follower} {
			h := connection{t, at, s.key}.hold(transaction.TxSpec{})
			h.mustRun("CREATE (:Maybe)", "")
			releases := []func(){s.leader.Gate.Hold(), s.follower.Gate.Hold()}
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			_, err := h.held.Commit(ctx)
			cancel()
			for _, release := range releases {
				release()
			}
			wantCode(t, "a commit at the "+name, err, apierror.UnknownOutcome)
		}
	})
}
