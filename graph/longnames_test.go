package graph_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/graph"
)

// longLabels returns labels of 16 KB each, of which a record has only the ids.
func longLabels(count int) (labels []string) {
	for i := range count {
		labels = append(labels, fmt.Sprint(i, strings.Repeat("x", 16_000)))
	}
	return labels
}

func TestDraft_HashesLongNamesAsItGoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // no time passes, so that only the names count
		d, labels, unsettled := nextDraft(graph.Empty(), graph.DraftLimits{}), longLabels(100), 0
		for range 50 {
			before := d.Peek().Meta().Digest
			checked[graph.NodeID](t)(d.CreateNode(labels, nil))
			if unsettled++; d.Peek().Meta().Digest != before {
				unsettled = 1
			}
			if unsettled > 25 {
				t.Fatalf("%d nodes with 1.6 MB of names each wait for one step", unsettled)
			}
		}
	})
}

func TestView_PausesBetweenLongNames(t *testing.T) {
	d, labels := nextDraft(graph.Empty(), graph.DraftLimits{}), longLabels(100)
	for range 60 {
		checked[graph.NodeID](t)(d.CreateNode(labels, nil))
	}
	calls := 0
	must(graph.NewView(d.Graph(), roleOf(grantAll(graph.NodeEntity)), func(uint64) error { calls++; return nil }))
	if calls < 4 {
		t.Errorf("96 MB of names were hashed with %d checkpoints", calls)
	}
}

func TestCapture_ReservesLongNamesBeforeItWritesThem(t *testing.T) {
	d := nextDraft(newCapturing(t, graph.CaptureFull).g, graph.DraftLimits{})
	checked[graph.NodeID](t)(d.CreateNode(longLabels(200), nil))
	d.Graph()
	d.SetReserver(&refusingReserver{})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err := graph.CaptureChanges(d, func() (graph.EventOrigin, uint64) { return graph.EventOrigin{}, 1 << 30 })
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, errors.ErrUnsupported) || allocated > 3<<20 {
		t.Errorf("got %v after allocating %d bytes", err, allocated)
	}
}
