package tx

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// bench is a table with a graph that stands for the applied version, and ids that only the test uses.
type bench struct {
	t       *testing.T
	table   *Table
	sealer  *Sealer
	tenant  tenancy.ID
	held    bool
	applied *graph.Graph
	next    [2]uint64
	given   [][2]graph.Block // returned blocks
	stamp   uint64
}

func newBench(t *testing.T) *bench {
	t.Helper()
	sealer, err := NewSealer([]byte("secret"), "cluster")
	if err != nil {
		t.Fatal(err)
	}
	b := &bench{t: t, table: NewTable(), sealer: sealer, applied: graph.Empty(), next: [2]uint64{1000, 1000}}
	b.tenant = tenancy.IDFromNumber(1)
	b.table.Open(3)
	return b
}

// begin opens a transaction on the applied version.
func (b *bench) begin(spec Spec) *Transaction {
	b.t.Helper()
	id, err := b.sealer.Seal(b.tenant, ID{Node: "node", Term: 3, BegunMs: 5, Held: b.held})
	if err != nil {
		b.t.Fatal(err)
	}
	spec.ID, spec.Base, spec.Place.Tenant, spec.Now = id, b.applied, b.tenant, time.Now()
	if spec.Reserve == nil {
		spec.Reserve = func(_ context.Context, kind graph.EntityKind, count uint64) (graph.Block, error) {
			return b.reserve(kind, count), nil
		}
	}
	spec.GiveBack = func(unused [2]graph.Block) { b.given = append(b.given, unused) }
	one := New(spec)
	if err := b.table.Begin(one); err != nil {
		b.t.Fatal(err)
	}
	return one
}

func (b *bench) reserve(kind graph.EntityKind, count uint64) graph.Block {
	b.next[kind] += count
	return graph.Block{First: b.next[kind] - count, Count: count}
}

// take begins a step.
func (b *bench) take(one *Transaction) *Transaction {
	b.t.Helper()
	taken, err := b.table.Take(b.t.Context(), one.ID())
	if err != nil {
		b.t.Fatal(err)
	}
	return taken
}

// steps waits until the given number of steps of a transaction run or wait.
func (b *bench) steps(one *Transaction, count int) {
	for seen := 0; seen < count; runtime.Gosched() {
		b.table.mu.Lock()
		seen = one.steps
		b.table.mu.Unlock()
	}
}

type rows struct{ values []string }

func (*rows) Columns([]string) error { return nil }

func (r *rows) Row(_ *graph.Graph, row []value.Value) error {
	for _, v := range row {
		r.values = append(r.values, string(value.AppendJSON(nil, v)))
	}
	return nil
}

func (b *bench) run(one *Transaction, query string) string {
	b.t.Helper()
	prepared, err := cypher.Prepare(query)
	if err != nil {
		b.t.Fatal(err)
	}
	b.take(one)
	defer b.table.Release(one)
	out := &rows{}
	if _, err := one.Run(b.t.Context(), prepared, cypher.Options{}, out); err != nil {
		b.t.Fatalf("%s: %v", query, err)
	}
	return strings.Join(out.values, " ")
}

// apply runs a query as one write of its own.
func (b *bench) apply(query string) {
	b.t.Helper()
	prepared, err := cypher.Prepare(query)
	if err != nil {
		b.t.Fatal(err)
	}
	b.stamp++
	draft := graph.NewDraft(b.applied, graph.VersionID{Term: 3, Sequence: b.stamp}, graph.DraftLimits{})
	if _, err := cypher.Write(b.t.Context(), prepared, draft, cypher.Options{}, &rows{}); err != nil {
		b.t.Fatal(err)
	}
	b.applied = draft.Graph()
}

// commit does what a write queue does with a commit.
func (b *bench) commit(one *Transaction) error {
	b.t.Helper()
	b.take(one)
	job, err := b.table.Commit(one, 7)
	if err != nil {
		b.t.Fatal(err)
	}
	b.stamp++
	draft := graph.NewDraft(b.applied, graph.VersionID{Term: 3, Sequence: b.stamp}, graph.DraftLimits{})
	_, err = job.Draft(b.applied, draft)
	if err == nil {
		b.applied = draft.Graph()
	}
	b.table.End(one, End{Kind: Committed})
	return err
}

func (b *bench) read(query string) string {
	b.t.Helper()
	prepared, err := cypher.Prepare(query)
	if err != nil {
		b.t.Fatal(err)
	}
	out := &rows{}
	if _, err := cypher.Read(b.t.Context(), prepared, b.applied, cypher.Options{}, out); err != nil {
		b.t.Fatal(err)
	}
	return strings.Join(out.values, " ")
}

// TestCommit_BringsNamesNotNumbers: the number that a label has in the draft belongs to another one on the newest version.
func TestCommit_BringsNamesNotNumbers(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE (:Old)")
	one := b.begin(Spec{})
	b.run(one, "CREATE (:Alpha {mine: 1})")
	b.apply("CREATE (:Beta {theirs: 2})")
	if err := b.commit(one); err != nil {
		t.Fatal(err)
	}
	if got := b.read("MATCH (a:Alpha) RETURN count(a), sum(a.mine)"); got != "1 1" {
		t.Errorf("Alpha: got %s, want 1 1", got)
	}
	if got := b.read("MATCH (a:Beta) RETURN count(a), sum(a.theirs)"); got != "1 2" {
		t.Errorf("Beta: got %s, want 1 2", got)
	}
}

// TestCommit_AbsentReadsConflict: two transactions look for the same thing, do not find it, and create it.
func TestCommit_AbsentReadsConflict(t *testing.T) {
	for _, look := range []string{
		"MATCH (u:User {mail: 'x'}) RETURN count(u)",
		"MATCH (u:Ghost) RETURN count(u)",
		"MERGE (u:Ghost) RETURN count(u) - 1",
	} {
		b := newBench(t)
		b.apply("CREATE INDEX FOR (u:User) ON (u.mail)")
		b.apply("CREATE (:User {mail: 'y'})")
		one, two := b.begin(Spec{}), b.begin(Spec{})
		for _, each := range []*Transaction{one, two} {
			if got := b.run(each, look); got != "0" {
				t.Fatalf("%s: got %s, want 0", look, got)
			}
			b.run(each, "CREATE (:User {mail: 'x'}), (:Ghost)")
		}
		if err := b.commit(one); err != nil {
			t.Fatal(err)
		}
		if err := b.commit(two); !errors.Is(err, writequeue.ErrConflict) {
			t.Errorf("%s: the second commit: got %v, want ErrConflict", look, err)
		}
	}
}

// TestCommit_RangeReadsConflict: two transactions read the same range of values, with an index or without, and each adds
// something to it.
func TestCommit_RangeReadsConflict(t *testing.T) {
	for _, look := range []string{
		"MATCH (s:Shift {day: 7}) RETURN count(s)",
		"MATCH (s:Shift) WHERE s.day >= 7 AND s.day < 8 RETURN count(s)",
		"MATCH (s:Shift) WHERE s.day > 6 AND s.day < 8 RETURN s.who ORDER BY s.day LIMIT 5",
	} {
		rangeReads(t, look, "CREATE INDEX FOR (s:Shift) ON (s.day)")
		rangeReads(t, look, "CREATE INDEX FOR (o:Other) ON (o.day)")
	}
}

func rangeReads(t *testing.T, look, index string) {
	t.Helper()
	b := newBench(t)
	b.apply(index)
	b.apply("UNWIND range(1, 200) AS i CREATE (:Shift {day: i, who: 1})")
	one, two := b.begin(Spec{}), b.begin(Spec{})
	for _, each := range []*Transaction{one, two} {
		if got := b.run(each, look); got != "1" {
			t.Fatalf("%s: got %s, want 1", look, got)
		}
		b.run(each, "CREATE (:Shift {day: 7, who: 2})")
	}
	b.apply("CREATE (:Shift {day: 9, who: 3})") // outside the range
	if err := b.commit(one); err != nil {
		t.Fatalf("%s: %v", look, err)
	}
	if err := b.commit(two); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("%s: the second commit: got %v, want ErrConflict", look, err)
	}
}

// TestCommit_ApartWithoutAnIndex: transactions that look for different values of a property do not conflict, whatever they do.
func TestCommit_ApartWithoutAnIndex(t *testing.T) {
	statements := []string{
		"CREATE (:P {id: $id, n: 0})", "MATCH (p:P {id: $id}) SET p.n = p.n + 1", "MERGE (p:P {id: $id}) SET p.n = 7",
		"MATCH (p:P) WHERE p.id = $id DELETE p", "MATCH (p:P) WHERE p.id >= $id AND p.id < $id + 1 SET p.id = $id + 0.5",
		"UNWIND [$id, $id] AS i MATCH (p:P {id: i}) SET p.m = i",
	}
	for _, first := range statements {
		for _, second := range statements {
			b := newBench(t)
			b.apply("UNWIND range(1, 100) AS i CREATE (:P {id: i, n: 0})")
			one, two := b.begin(Spec{}), b.begin(Spec{})
			b.run(one, strings.ReplaceAll(first, "$id", "7"))
			b.run(two, strings.ReplaceAll(second, "$id", "70"))
			if err := errors.Join(b.commit(one), b.commit(two)); err != nil {
				t.Errorf("%s and %s, for two ids: %v", first, second, err)
			}
		}
	}
}

// TestCommit_IndexWalksConflict: each way of using an index is a read of everything that it could have found.
func TestCommit_IndexWalksConflict(t *testing.T) {
	for _, c := range []struct{ read, write string }{
		{"MATCH (p:P) RETURN p.x ORDER BY p.x LIMIT 1", "CREATE (:P {x: 1, n: 'm'})"},
		{"MATCH (p:P) RETURN p.n ORDER BY p.x DESC LIMIT 1", "CREATE (:P {n: 'it has no x'})"},
		{"MATCH (p:P) RETURN max(p.x)", "MATCH (p:P {x: 5}) SET p.x = 50"},
		{"MATCH (p:P) WHERE p.n STARTS WITH 'ab' RETURN p.x", "CREATE (:P {n: 'abé'})"},
		{"MATCH (p:P) WHERE p.a = 1 AND p.b > 3 RETURN p", "CREATE (:P {a: 1, b: 4})"},
		{"MATCH (p:P) WHERE p.a = 1 AND p.b IN [8, 9] RETURN p", "CREATE (:P {a: 1, b: 9})"},
		{"MATCH ()-[r:R {x: 7}]->() RETURN r", "CREATE ()-[:R {x: 7}]->()"},
		{"MATCH ()-[r:R]->() RETURN r.x ORDER BY r.x LIMIT 1", "CREATE ()-[:R {x: 0}]->()"},
	} {
		b := newBench(t)
		b.apply("CREATE INDEX FOR (p:P) ON (p.x)")
		b.apply("CREATE INDEX FOR (p:P) ON (p.n)")
		b.apply("CREATE INDEX FOR (p:P) ON (p.a, p.b)")
		b.apply("CREATE INDEX FOR ()-[r:R]-() ON (r.x)")
		b.apply("UNWIND [3, 4, 5] AS i CREATE (:P {x: i, n: 'ab' + i, a: 1, b: i - 2})-[:R {x: i}]->()")
		one, beside := b.begin(Spec{}), b.begin(Spec{})
		for _, tx := range []*Transaction{one, beside} {
			b.run(tx, c.read)
			b.run(tx, "CREATE (:Note {text: 'what was seen'})")
		}
		b.apply("CREATE (:Elsewhere {x: 1, n: 'ab', a: 1, b: 4})")
		if err := b.commit(beside); err != nil {
			t.Errorf("%s: an unrelated write caused %v", c.read, err)
		}
		b.apply(c.write)
		if err := b.commit(one); !errors.Is(err, writequeue.ErrConflict) {
			t.Errorf("%s, then %s: got %v, want ErrConflict", c.read, c.write, err)
		}
	}
}

// TestCommit_SchemaReadsConflict: a transaction that depended on the schema conflicts with a change of it.
func TestCommit_SchemaReadsConflict(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE (:User {mail: 'x'})")
	one := b.begin(Spec{})
	if got := b.run(one, "SHOW INDEXES"); got != "" {
		t.Fatalf("got indexes %s, want none", got)
	}
	b.run(one, "CREATE (:Note {text: 'there is no index'})")
	b.apply("CREATE INDEX FOR (u:User) ON (u.mail)")
	if err := b.commit(one); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("after a new index: got %v, want ErrConflict", err)
	}
}

// TestCommit_RefusalsAreReads: a statement that a constraint refused has read what was in its way.
func TestCommit_RefusalsAreReads(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE CONSTRAINT one FOR (u:Login) REQUIRE u.mail IS UNIQUE")
	b.apply("CREATE (:Login {mail: 'x'}), (:Hub {n: 1})-[:R]->(:End)")
	b.apply("CREATE CONSTRAINT must FOR (u:Named) REQUIRE u.name IS NOT NULL")
	b.apply("CREATE (:Draft {n: 1})")
	for statement, clears := range map[string]string{
		"MATCH (d:Draft) SET d:Named":   "MATCH (d:Draft) SET d.name = 'x'",
		"CREATE (:Login {mail: 'x'})":   "MATCH (u:Login {mail: 'x'}) DELETE u",
		"MATCH (h:Hub {n: 1}) DELETE h": "MATCH (:Hub)-[r:R]->() DELETE r",
	} {
		one := b.begin(Spec{})
		prepared, err := cypher.Prepare(statement)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := b.take(one).Run(t.Context(), prepared, cypher.Options{}, &rows{}); err == nil {
			t.Fatalf("%s succeeded, want it refused", statement)
		}
		b.table.Release(one)
		b.run(one, "CREATE (:Note {text: 'it was refused'})")
		b.apply(clears)
		if err := b.commit(one); !errors.Is(err, writequeue.ErrConflict) {
			t.Errorf("%s would succeed now: got %v, want ErrConflict", statement, err)
		}
	}
}

// TestCommit_KeepsExistence: two writes each respect a constraint, but not both together. The second one is refused.
func TestCommit_KeepsExistence(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE CONSTRAINT must FOR (u:Named) REQUIRE u.name IS NOT NULL")
	b.apply("CREATE (:Draft {n: 1, name: 'x'})")
	one := b.begin(Spec{})
	b.run(one, "MATCH (d:Draft {n: 1}) SET d:Named")
	b.apply("MATCH (d:Draft {n: 1}) REMOVE d.name")
	if err := b.commit(one); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("after the name was removed: got %v, want ErrConflict", err)
	}
	two := b.begin(Spec{})
	b.run(two, "CREATE (u:Named {name: 'y'})")
	b.run(two, "MATCH (u:Named) SET u.name = 'z'")
	if err := b.commit(two); err != nil {
		t.Errorf("without a violation: %v", err)
	}
}

// TestCommit_IgnoresThePlannersReads: the planner looks at counts, which other writes change.
func TestCommit_IgnoresThePlannersReads(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE INDEX FOR (r:Room) ON (r.id)")
	b.apply("UNWIND range(1, 200) AS i CREATE (:Room {id: i})")
	one := b.begin(Spec{})
	if got := b.run(one, "MATCH (r:Room {id: 7}) SET r.n = 1 RETURN r.id"); got != "7" {
		t.Fatalf("got %s, want 7", got)
	}
	b.apply("UNWIND range(1000, 2000) AS i CREATE (:Room {id: i})-[:NEXT]->(:Door)")
	if err := b.commit(one); err != nil {
		t.Errorf("nothing that was read has changed, but the commit failed: %v", err)
	}
}

func TestTable_Ends(t *testing.T) {
	b := newBench(t)
	open := make([]*Transaction, 0, MaxOpen)
	for range MaxOpen {
		open = append(open, b.begin(Spec{}))
	}
	if err := b.table.Begin(New(Spec{ID: open[0].ID(), Base: b.applied, Place: fsm.Place{Tenant: b.tenant}})); !errors.Is(err, ErrTooMany) {
		t.Errorf("one transaction too many: got %v, want ErrTooMany", err)
	}
	for i, one := range open[:3] {
		kind := []EndKind{RolledBack, Committed, Lost}[i]
		b.table.End(b.take(one), End{Kind: kind})
		if end, ok := b.table.Ended(one.ID()); !ok || end.Kind != kind {
			t.Errorf("got end %v (found %v), want %v", end, ok, kind)
		}
		if _, err := b.table.Take(t.Context(), one.ID()); !errors.Is(err, ErrGone) {
			t.Errorf("a step of an ended transaction: got %v, want ErrGone", err)
		}
	}
	running := b.take(open[4])
	waiting := make(chan error)
	go func() {
		_, err := b.table.Take(t.Context(), running.ID())
		waiting <- err
	}()
	b.steps(running, 2)
	b.table.Close()
	b.table.End(running, End{Kind: Committed})
	if err := <-waiting; !errors.Is(err, ErrGone) {
		t.Errorf("a step that waited at the end of the term: got %v, want ErrGone", err)
	}
	if end, ok := b.table.Ended(running.ID()); ok {
		t.Errorf("a transaction that ended after its term was recorded: %+v", end)
	}
	if b.table.Term() != 0 {
		t.Error("a closed table still has a term")
	}
	if err := b.table.Begin(New(Spec{ID: running.ID(), Base: b.applied})); !errors.Is(err, ErrGone) {
		t.Errorf("a transaction of an ended term: got %v, want ErrGone", err)
	}
	b.table.Open(3)
	kept := b.begin(Spec{})
	b.table.Open(3) // opening the same term again changes nothing
	b.table.End(b.take(kept), End{Kind: RolledBack})
	for range maxRemembered + 10 {
		b.table.End(b.take(b.begin(Spec{})), End{Kind: RolledBack})
	}
	if mine := b.table.tenants[b.tenant]; len(b.table.ended) != maxRemembered || len(mine.ended) != maxRemembered {
		t.Errorf("got %d and %d records, want the maximum", len(b.table.ended), len(mine.ended))
	}
}

func TestID_IsItsTenants(t *testing.T) {
	b := newBench(t)
	other := tenancy.IDFromNumber(2)
	elsewhere, err := NewSealer([]byte("secret"), "another")
	if err != nil {
		t.Fatal(err)
	}
	id, err := b.sealer.Seal(b.tenant, ID{Node: strings.Repeat("n", maxNodeID), Term: 7, BegunMs: 12345})
	if err != nil || len(id.Text) > command.MaxIdempotencyKey {
		t.Fatalf("got id %v with %d bytes and error %v, want one that fits an idempotency key", id, len(id.Text), err)
	}
	if got, err := b.sealer.Open(b.tenant, id.Text); err != nil || got != id {
		t.Errorf("got %+v and error %v, want the same id", got, err)
	}
	if again, _ := b.sealer.Seal(b.tenant, id); again.Text == id.Text || again.Request() == id.Request() {
		t.Error("two transactions have the same id")
	}
	for name, open := range map[string]func() (ID, error){
		"another tenant":  func() (ID, error) { return b.sealer.Open(other, id.Text) },
		"another cluster": func() (ID, error) { return elsewhere.Open(b.tenant, id.Text) },
		"cut short":       func() (ID, error) { return b.sealer.Open(b.tenant, id.Text[:len(id.Text)-2]) },
		"empty":           func() (ID, error) { return b.sealer.Open(b.tenant, "") },
		"prefix":          func() (ID, error) { return b.sealer.Open(b.tenant, idPrefix) },
	} {
		if got, err := open(); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s: got %+v and error %v, want ErrUnknown", name, got, err)
		}
	}
	if _, err := b.sealer.Seal(b.tenant, ID{Node: strings.Repeat("n", maxNodeID+1), Term: 7}); err == nil {
		t.Error("a node's id that is too long was accepted")
	}
	if err := fmt.Sprint(id.IdempotencyKey(9).ArrivedMs, id.IdempotencyKey(9).Last); err != "9 true" {
		t.Errorf("got arrival time and Last %s, want 9 true", err)
	}
}

// TestID_OfAHeldTransaction: the machine records nothing under it, and its text tells that it is held.
func TestID_OfAHeldTransaction(t *testing.T) {
	b := newBench(t)
	id, err := b.sealer.Seal(b.tenant, ID{Node: "node", Term: 7, Held: true})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := b.sealer.Open(b.tenant, id.Text); err != nil || got != id || got.IdempotencyKey(9) != nil {
		t.Errorf("got %+v, key %v and error %v, want the same id without a key", got, got.IdempotencyKey(9), err)
	}
}

// TestTransaction_ChangesDataOrTheSchema, and its schema commands are replayed like any change.
func TestTransaction_ChangesDataOrTheSchema(t *testing.T) {
	for name, c := range map[string]struct {
		statements []string
		want       error // of the last one
	}{
		"schema after data":           {[]string{"CREATE (:A)", "CREATE INDEX FOR (a:A) ON (a.x)"}, ErrSchemaAfterData},
		"data after the schema":       {[]string{"CREATE INDEX FOR (a:A) ON (a.x)", "CREATE (:A)"}, ErrDataAfterSchema},
		"schema after no change":      {[]string{"MATCH (a:None) SET a.x = 1", "CREATE INDEX FOR (a:A) ON (a.x)"}, nil},
		"data after no change":        {[]string{"DROP INDEX none IF EXISTS", "CREATE (:A)"}, nil},
		"several commands, and reads": {[]string{"CREATE INDEX one FOR (a:A) ON (a.x)", "MATCH (a:A) RETURN a", "SHOW INDEXES", "DROP INDEX one"}, nil},
	} {
		b := newBench(t)
		one := b.begin(Spec{})
		last := len(c.statements) - 1
		for _, statement := range c.statements[:last] {
			b.run(one, statement)
		}
		prepared, err := cypher.Prepare(c.statements[last])
		if err != nil {
			t.Fatal(err)
		}
		_, err = b.take(one).Run(t.Context(), prepared, cypher.Options{}, &rows{})
		b.table.Release(one)
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		if err := b.commit(one); err != nil {
			t.Errorf("%s: the commit: %v", name, err)
		}
	}
}

// TestCommit_SchemaCommandsTakeEffectTogether on the newest version, whose data they have not seen.
func TestCommit_SchemaCommandsTakeEffectTogether(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE (:User {mail: 'x'})")
	good, bad := b.begin(Spec{}), b.begin(Spec{})
	for _, one := range []*Transaction{good, bad} {
		b.run(one, "CREATE INDEX FOR (u:User) ON (u.name)")
		b.run(one, "CREATE CONSTRAINT one FOR (u:User) REQUIRE u.mail IS UNIQUE")
	}
	if got := b.read("SHOW INDEXES"); got != "" {
		t.Errorf("before the commit there are indexes: %s", got)
	}
	b.apply("CREATE (:User {mail: 'x'})")
	if err := b.commit(bad); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("a constraint that no longer holds: got %v, want ErrConflict", err)
	}
	b.apply("MATCH (u:User) SET u.mail = id(u)")
	if err := b.commit(good); err != nil {
		t.Fatal(err)
	}
	if got := b.applied.Schema().Indexes(); len(got) != 2 {
		t.Errorf("got indexes %v, want two", got)
	}
}
