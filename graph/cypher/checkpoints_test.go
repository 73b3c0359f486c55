package cypher

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
)

// stopAt is a Pacer whose checkpoint fails after some calls.
type stopAt struct{ left int }

var errStopped = errors.New("stopped")

func (s *stopAt) Pace(uint64, int64) error {
	if s.left--; s.left < 0 {
		return errStopped
	}
	return nil
}

func (*stopAt) Over() {}

func TestCheckpoints_StopTheBinderAndThePlanner(t *testing.T) {
	text := "EXPLAIN MATCH (n) RETURN [" + strings.Repeat("n.a, ", 5000) + "1] AS list"
	cache, pacer := NewCache(1<<30), &stopAt{3}
	if _, err := cache.PreparePaced(text, func(int64) error { return pacer.Pace(0, 0) }); !errors.Is(err, errStopped) || cache.Len() > 0 {
		t.Errorf("binding: got %v, and %d cached queries", err, cache.Len())
	}
	if _, _, err := askWith(t, graph.Empty(), text, Options{Pacer: &stopAt{3}}); !errors.Is(err, errStopped) {
		t.Errorf("planning: got %v", err)
	}
	for _, text := range []string{"RETURN 1 AS a ORDER BY " + strings.Repeat("a, ", 256) + "a", "CREATE FULLTEXT INDEX FOR (n:A) ON EACH [" + strings.Repeat("n.a, ", 256) + "n.a]"} {
		if _, err := Prepare(text); err == nil || !strings.Contains(err.Error(), "more than 256") {
			t.Errorf("%.30s: got %v", text, err)
		}
	}
}

func TestCheckpoints_LieBetweenTheOperatorsOfOneRow(t *testing.T) {
	text := "WITH [1] AS l, [2] AS m RETURN [" + strings.Repeat("l<m,", 900) + "1] AS list" // too short for checkpoints in the planner
	if _, _, err := askWith(t, graph.Empty(), text, Options{Pacer: &stopAt{2}}); !errors.Is(err, errStopped) {
		t.Errorf("got %v", err)
	}
}

func TestCheckpoints_AreReachedByShortQueriesToo(t *testing.T) {
	var text strings.Builder
	for i := range 300 {
		fmt.Fprintf(&text, "WITH *, 1 AS a%d ", i)
	}
	var most int64
	calls := 0
	if _, err := PreparePaced("WITH 1 AS a "+text.String()+"RETURN a", func(bytes int64) error {
		most, calls = max(most, bytes), calls+1
		return nil
	}); err != nil || most < 8<<20 || calls < 300 {
		t.Errorf("45 000 symbols: %d checkpoints were told of %d bytes, %v", calls, most, err)
	}
	if _, _, err := askWith(t, graph.Empty(), "EXPLAIN MATCH ()"+strings.Repeat("--()", 500)+" RETURN 1", Options{Pacer: &stopAt{3}}); !errors.Is(err, errStopped) {
		t.Errorf("planning a chain: got %v", err)
	}
}

func TestExplain_EndsAtTheMemoryLimit(t *testing.T) {
	long := "WITH 1 AS " + strings.Repeat("a", 16000)
	for _, text := range []string{
		"EXPLAIN " + long + strings.Repeat(" WITH DISTINCT *", 1000) + " RETURN 1", "PROFILE " + long + strings.Repeat(" WITH DISTINCT *", 1000) + " RETURN 1",
		"EXPLAIN " + long + strings.Repeat(" CALL () { FINISH }", 1000) + " RETURN 1",
	} {
		_, _, err := askWith(t, graph.Empty(), text, Options{Limits: Limits{MaxMemoryBytes: 16 << 20}})
		if limit, ok := errors.AsType[*LimitError](err); !ok || limit.Limit != "memory" {
			t.Errorf("…%s: got %v, want the limit of memory", text[len(text)-40:], err)
		}
	}
}
