package graph_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/scripts/test/size"
)

// between finds the relationships between two nodes, as a pattern with both ends bound does.
func (l looks) between(from, to graph.NodeID) look {
	d, typ, all := l.direction(), l.typ(), l.r.IntN(2) == 0
	return look{fmt.Sprint("between ", from, to, d, typ, all), without((*graph.Graph).Type, typ), func(g *graph.Graph) (found string) {
		var types []graph.Type
		if !all {
			t, ok := g.Type(typ)
			if !ok {
				return ""
			}
			types = []graph.Type{t}
		}
		for e := g.Between(from, to, d, types).Expand(from, d, types); e.Next(); {
			if e.Other() == to {
				found += fmt.Sprint(e.Relationship(), " ")
			}
		}
		return found
	}}
}

// TestDraft_RebaseKeepsTheSerialRun moves a transaction to a later version before some of its statements, after an attempt that is
// taken back. Whenever its read set holds at the end, running all statements on the last version must give the same.
func TestDraft_RebaseKeepsTheSerialRun(t *testing.T) {
	rounds := size.Long(500, 1500)
	var moved, committed int
next:
	for seed := range uint64(rounds) {
		r := rand.New(rand.NewPCG(seed, 17))
		base, p := rebaseBase(t, r)
		newest := base
		write := func() {
			between := graph.NewDraft(newest, graph.VersionID{Term: 1, Sequence: newest.Stamp().Sequence + 1}, graph.DraftLimits{})
			run(t, p, between, 1)
			newest = between.Graph()
		}
		transaction := onto(base, 99)
		set := transaction.Track()
		var statements []uint64
		answers, moves := "", 0
		for range 2 + r.IntN(3) {
			set.Seal()
			if r.IntN(2) == 0 {
				saved := transaction.Savepoint()
				looks{r}.any().at(transaction.Graph())
				transaction.RollbackTo(saved)
				set.Forget()
				if write(); differenceBy(set.SealedDifference, base, newest) != "" {
					continue next
				}
				later, err := transaction.Rebase(newest, nil, nil)
				if err != nil {
					continue next
				}
				transaction, base, moves = later, newest, moves+1
			}
			statements = append(statements, r.Uint64())
			answers += play(transaction, statements[len(statements)-1:])
		}
		write()
		replayed, serial := onto(newest, 98), onto(newest, 98)
		if differenceBy(set.Difference, base, newest) != "" || replayed.Replay(transaction.Changes()) != nil {
			continue
		}
		if again := play(serial, statements); again != answers {
			t.Fatalf("seed %d: run again, the statements return\n%s\nbut in the transaction they returned\n%s", seed, again, answers)
		}
		if got, want := graphText(replayed.Graph()), graphText(serial.Graph()); got != want {
			t.Fatalf("seed %d: replayed\n%s\nrun again\n%s", seed, got, want)
		}
		committed, moved = committed+1, moved+min(moves, 1)
	}
	if moved < rounds/10 {
		t.Errorf("%d transactions were committed, %d of them after a move: too few", committed, moved)
	}
}

func TestReadSet_BetweenIgnoresOtherRelationships(t *testing.T) {
	first := onto(graph.Empty(), 1)
	var nodes [3]graph.NodeID
	for i := range nodes {
		nodes[i], _ = first.CreateNode(nil, nil)
	}
	base := first.Graph()
	for _, one := range []struct {
		from, to int
		differs  bool
	}{{0, 1, true}, {1, 0, false}, {0, 2, false}, {2, 1, false}} {
		reader, writer := onto(base, 2), graph.NewDraft(base, graph.VersionID{Term: 1, Sequence: 3}, graph.DraftLimits{})
		set := reader.Track()
		reader.Graph().Between(nodes[0], nodes[1], graph.Outgoing, nil).Degree(nodes[0], graph.Outgoing, nil)
		if _, err := writer.CreateRelationship("R", nodes[one.from], nodes[one.to], nil); err != nil {
			t.Fatal(err)
		}
		if got := differenceBy(set.Difference, base, writer.Graph()); (got != "") != one.differs {
			t.Errorf("a relationship from %d to %d: got the difference %q", one.from, one.to, got)
		}
	}
}
