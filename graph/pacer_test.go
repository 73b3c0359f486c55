package graph_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

var errStop = errors.New("stop")

func stop() error { return errStop }

// withTextIndex returns an empty graph with a full-text index of Doc.text.
func withTextIndex() *graph.Graph {
	d := nextDraft(graph.Empty(), graph.DraftLimits{})
	must(d.CreateIndex(graph.IndexDefinition{Kind: graph.FulltextIndex, LabelsOrTypes: []string{"Doc"}, Properties: []string{"text"}}))
	return d.Graph()
}

// writeLongText creates one node whose text takes many pauses to index.
func writeLongText(d *graph.Draft) *graph.Draft {
	var text strings.Builder
	for i := range 20_000 {
		fmt.Fprint(&text, "word", i, " ")
	}
	must(d.CreateNode([]string{"Doc"}, value.NewMap([]string{"text"}, []value.Value{value.String(text.String())})))
	return d
}

func newTransaction(base *graph.Graph) *graph.Draft {
	d := graph.NewDraft(base, base.Stamp(), graph.DraftLimits{})
	d.AllowRebase()
	d.UseIDs(1000, 0)
	return d
}

// All work that indexes a text again must pause within that text.
func TestPause_StopsWorkWithinOneText(t *testing.T) {
	base := withTextIndex()
	written := writeLongText(nextDraft(base, graph.DraftLimits{})).Graph()
	target := nextDraft(graph.Empty(), graph.DraftLimits{})
	target.OnLongWork(stop)
	if err := target.ReplayCopy(must(graph.NewCopy(written, graph.DraftLimits{}, nil).Next())); !errors.Is(err, errStop) {
		t.Errorf("the replay of a copy: got %v", err)
	}
	var role graph.Role
	role.Add(graph.Privilege{Action: graph.GrantMatch, Entity: graph.NodeEntity})
	paces, reserved := 0, uint64(0)
	_, err := graph.NewView(written, role, func(bytes uint64) error {
		paces, reserved = paces+1, max(reserved, bytes)
		return nil
	})
	if err != nil || paces < 10 || reserved < 1<<20 {
		t.Errorf("a view: got %v after %d pauses and a reservation of %d bytes", err, paces, reserved)
	}
	paces = 0
	_, err = graph.NewView(written, role, func(uint64) error {
		if paces++; paces == 3 {
			return errStop
		}
		return nil
	})
	if !errors.Is(err, errStop) {
		t.Errorf("a view whose index was interrupted: got %v", err)
	}
	later := nextDraft(base, graph.DraftLimits{})
	must(later.CreateIndex(graph.IndexDefinition{LabelsOrTypes: []string{"Other"}, Properties: []string{"k"}}))
	if _, err := writeLongText(newTransaction(base)).Rebase(later.Graph(), stop, nil); !errors.Is(err, errStop) {
		t.Errorf("a replay: got %v", err)
	}
}

func TestPause_StopsACopyWithinOnePiece(t *testing.T) {
	source := nextDraft(graph.Empty(), graph.DraftLimits{})
	for range 20_000 {
		must(source.CreateNode(nil, nil))
	}
	if _, err := graph.NewCopy(source.Graph(), graph.DraftLimits{}, stop).Next(); !errors.Is(err, errStop) {
		t.Errorf("got %v", err)
	}
}

// Each transaction would keep its own index entries for the text, which nobody accounts for.
func TestRebase_AbsorbsNoMoreThanItsOwnSize(t *testing.T) {
	base := withTextIndex()
	later := writeLongText(nextDraft(base, graph.DraftLimits{})).Graph()
	transaction := newTransaction(base)
	for range 400 {
		must(transaction.CreateNode(nil, nil))
	}
	if moved := must(transaction.Rebase(later, nil, nil)); moved == transaction || moved.Graph().Meta().Nodes != 401 {
		t.Errorf("absorbed: %v, with %d nodes", moved == transaction, moved.Graph().Meta().Nodes)
	}
}

type anyLocks struct{}

func (anyLocks) Want(graph.LockKey) {}

func TestPause_StopsAComparison(t *testing.T) {
	first := nextDraft(graph.Empty(), graph.DraftLimits{})
	id := must(first.CreateNode(nil, textOfSize(500_000)))
	base := first.Graph()
	other := nextDraft(base, graph.DraftLimits{})
	must(other.CreateNode(nil, nil))

	transaction := graph.NewDraft(base, base.Stamp(), graph.DraftLimits{})
	reads := transaction.Track()
	transaction.AllowRebase()
	transaction.ReportLocks(anyLocks{})
	must(transaction.SetNodeProperty(id, "k", value.Int(1)))
	if about, err := reads.Difference(base, other.Graph(), stop); about != "" || !errors.Is(err, errStop) {
		t.Errorf("the read set: got %q and %v", about, err)
	}
	if outdated, err := transaction.Outdated(other.Graph(), stop); outdated || !errors.Is(err, errStop) {
		t.Errorf("the locked writes: got %v and %v", outdated, err)
	}
}
