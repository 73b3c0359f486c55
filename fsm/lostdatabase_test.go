package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/storetest"
	"github.com/hivellm/nexus/tenancy"
)

// newTorn returns a pair of machines, of which the second has an unreadable record.
func newTorn(t *testing.T) *pair {
	t.Helper()
	p := newPair(t)
	if err := p.sick.Close(); err != nil {
		t.Fatal(err)
	}
	tear(t, p, p.fs, "/node")
	p.sick = openMachine(t, p.fs)
	t.Cleanup(func() { _ = p.sick.Close() })
	return p
}

// tear truncates the stored record of the node that the test marked for corruption.
func tear(t *testing.T, p *pair, fs vfs.FS, dir string) {
	t.Helper()
	changed, err := storetest.Change(dir, fs, func(key store.DecodedKey, record []byte) []byte {
		if key.Tenant != p.tenant || key.Kind != store.Node || !bytes.Contains(record, []byte(unsound)) {
			return nil
		}
		return record[:len(record)-1]
	})
	if err != nil || changed != 1 {
		t.Fatalf("%d records were torn: %v", changed, err)
	}
}

// rename changes a property of the 100th node. Applying that to a cold database must read the node's record.
func rename(text string) func(*graph.Draft) {
	return func(d *graph.Draft) {
		if _, err := d.SetNodeProperty(100, "text", value.String(text)); err != nil {
			panic(err)
		}
	}
}

// TestScenario_ATornRecordStopsItsDatabaseAlone: a write needs a record that is unreadable on this node. The node and
// its other database keep working, and the write is not reported as failed. The database is reported as damaged in
// digest comparisons, also after a restart, until another node's store repairs it.
func TestScenario_ATornRecordStopsItsDatabaseAlone(t *testing.T) {
	p := newTorn(t)
	write := p.write(p.tenant, 0, rename("first"))
	write.Size = nil // as the first release wrote it
	watch, through := p.sick.Watches().Add(write.Header.Request, p.term), p.sick.Watches().AddForwarded(write.Header.Request, p.term)
	p.both(write)
	for _, w := range []*Watch{watch, through} {
		select {
		case <-w.Done():
		default:
			t.Fatal("nobody is told of the write")
		}
		if got := w.Outcome(); got.Kind != OutcomeDamaged {
			t.Fatalf("the write's outcome is %+v", got)
		}
	}
	select {
	case <-p.sick.Integrity().Damaged():
	default:
		t.Fatal("nobody is told of the damage")
	}
	p.both(p.write(p.other, 0, rename("other")))
	p.both(p.write(p.tenant, 0, rename("second"))) // made on a version that this node does not have
	if p.sick.Applied() != p.m.Applied() {
		t.Fatalf("it is at %d, the other at %d", p.sick.Applied(), p.m.Applied())
	}
	checkLost(t, p)
	if err := p.sick.Close(); err != nil {
		t.Fatal(err)
	}
	p.sick = openMachine(t, p.fs)
	checkLost(t, p)
	if err := p.sick.Recovery().Adopt(t.Context(), bytes.NewReader(p.snapshotBytes()), []Place{{p.tenant, 0}}, p.entries); err != nil {
		t.Fatal(err)
	}
	p.both(p.write(p.tenant, 0, rename("third")))
	same(t, p.m, p.sick)
	if p.sick.Lost() {
		t.Error("it says that it passed writes over, and has another store")
	}
}

// TestLost_TheTenantsOtherDatabasesStayTheSame: a tenant's databases share its quotas, so quota decisions must not
// depend on whether this node can read one of them. The outcomes of writes to the damaged database are still known.
func TestLost_TheTenantsOtherDatabasesStayTheSame(t *testing.T) {
	p := newTorn(t)
	p.both(&command.CreateDatabase{Header: p.header(), Tenant: p.tenant, Name: "whole"})
	most := tenancy.LimitOf(205)
	p.both(&command.ChangeTenant{Header: p.header(), Tenant: p.tenant, Limits: &tenancy.Limits{MaxNodes: most}})
	apply := func(what string, c *command.GraphWrite, refused bool) {
		t.Helper()
		healthy := p.apply(c)[0]
		sick := p.sick.Apply(p.log[len(p.log)-1]).([]any)[0].(Result)
		if fmt.Sprint(healthy) != fmt.Sprint(sick) || (healthy.Err != nil) != refused {
			t.Errorf("%s:\n%+v\n%+v", what, healthy, sick)
		}
	}
	var made []graph.NodeID
	bare := func(d *graph.Draft) {
		rename("x")(d)
		for range 5 {
			id, err := d.CreateNode([]string{"Bare"}, nil)
			if err != nil {
				panic(err)
			}
			made = append(made, id)
		}
	}
	apply("5 nodes into the lost database", p.write(p.tenant, 0, bare), false)
	apply("1 node into the whole one, over the quota", p.write(p.tenant, 1, create(1, 0)), true)
	if err := p.sick.Close(); err != nil {
		t.Fatal(err)
	}
	p.sick = openMachine(t, p.fs)
	apply("after a restart the 5 nodes are deleted", p.write(p.tenant, 0, func(d *graph.Draft) {
		for _, id := range made {
			if err := d.DeleteNode(id); err != nil {
				panic(err)
			}
		}
	}), false)
	apply("3 nodes into the whole one", p.write(p.tenant, 1, create(3, 0)), false)
	checkLost(t, p)
	here, err := p.m.Graph(p.tenant, 1)
	there, err2 := p.sick.Graph(p.tenant, 1)
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	if here.Meta() != there.Meta() {
		t.Errorf("the whole database is %+v on the healthy node and %+v on the other", here.Meta(), there.Meta())
	}
}

// checkLost checks that one database is reported as damaged and the other is intact.
func checkLost(t *testing.T, p *pair) {
	t.Helper()
	if _, err := p.sick.Graph(p.tenant, 0); !errors.Is(err, ErrDamaged) {
		t.Errorf("the damaged database: %v", err)
	}
	if _, err := p.sick.Graph(p.other, 0); err != nil {
		t.Errorf("the other database: %v", err)
	}
	index, votes := p.mark()
	own, _ := p.m.Integrity().Votes(index)
	if p.damaged(votes) != 1 || votes[0].Whole || votes[0].Digest == own[0].Digest || votes[1] != own[1] {
		t.Errorf("at the mark:\n%+v\n%+v", votes, own)
	}
}

// TestAdopt_RefusesATornStore: a replacement store with an unreadable record is rejected, even if the database being
// repaired is intact in it.
func TestAdopt_RefusesATornStore(t *testing.T) {
	p := newTorn(t)
	source, err := p.sick.Recovery().Stream()
	if err != nil {
		t.Fatal(err)
	}
	p.both(p.write(p.tenant, 0, rename("since")))
	evictAll(p.m)
	if err := p.m.Recovery().Adopt(t.Context(), source, []Place{{p.other, 0}}, p.entries); err == nil {
		t.Fatal("a torn store was taken")
	}
	if err := source.Close(); err != nil {
		t.Error(err)
	}
	if g, err := p.m.Graph(p.tenant, 0); err != nil || g.Meta().Nodes != 200 {
		t.Errorf("after it: %v", err)
	}
}

// TestAdopt_ATwinKeepsNothing: the temporary machine of a repair evicts its databases after each batch.
func TestAdopt_ATwinKeepsNothing(t *testing.T) {
	p := newPair(t)
	snapshot := p.snapshotBytes()
	third := p.rig.tenant("initech")
	p.must(p.write(third, 0, texts))
	dir, err := p.m.live.Next()
	if err != nil {
		t.Fatal(err)
	}
	fresh, st, err := p.m.Recovery().build(bytes.NewReader(snapshot), dir)
	if err != nil {
		t.Fatal(err)
	}
	twin := p.m.Recovery().shadow(fresh, st)
	defer twin.Close()
	if err := twin.Recovery().replay(t.Context(), p.m.Applied(), p.entries); err != nil {
		t.Fatal(err)
	}
	if twin.Applied() != p.m.Applied() || twin.Residency().ResidentBytes() != 0 || twin.Residency().Resident(third, 0) {
		t.Errorf("at index %d of %d the twin has %d bytes in memory", twin.Applied(), p.m.Applied(), twin.Residency().ResidentBytes())
	}
}
