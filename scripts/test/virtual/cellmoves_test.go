package virtual

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

// pauseAt calls begin, and returns when a move has reached a step. The move goes on after resume.
func (s *service) pauseAt(step string, begin func()) (resume func()) {
	reached, resumed := make(chan struct{}), make(chan struct{})
	s.steps.armed.Store(&armedStep{step, func() { close(reached); <-resumed }})
	resume = sync.OnceFunc(func() { close(resumed) })
	s.t.Cleanup(resume)
	begin()
	select {
	case <-reached:
	case <-time.After(time.Minute):
		s.t.Fatalf("no move has reached the step %q", step)
	}
	return resume
}

func TestCells_ASealedCopySurvivesTheLossOfItsSource(t *testing.T) {
	for step, want := range map[string]apierror.Code{"copied": apierror.NotReady, "sealed": ""} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			shop, key := s.tenantIn(home, "shop", "eu")
			home.must(t, key.Key, "CREATE ()")
			s.pauseAt(step, func() { s.beginMove(shop.ID, home) })
			home.Links.Isolate(east.Nodes[0].Name)
			s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
			time.Sleep(untilSilent)
			got := home.query(0, key.Key, "MATCH (n) RETURN count(n)")
			if expect(t, "after the step "+step, got, want); want == "" && !strings.Contains(got.String(), "[[1]]") {
				t.Errorf("got %s, want the tenant's node", got)
			}
		})
	}
}

func TestCells_AMoveCarriesALargeWriteAndAnIdempotencyKeyThereAndBack(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		once := func() bool { return home.must(t, key.Key, "CREATE (:Once)", "Idempotency-Key", "k").Replayed }
		once()
		resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, east) })
		home.must(t, key.Key, "UNWIND range(1, 60) AS i CREATE ({text: apoc.text.repeat('x', 100000) + i})")
		if resume(); s.settle(shop.ID) != east || home.must(t, key.Key, "MATCH (n) RETURN count(n)").Rows[0][0] != 61 {
			t.Fatalf("the move has not carried the write: %+v", s.whereabouts(shop.ID))
		}
		if s.move(shop.ID, home); !once() {
			t.Error("the write ran again after two moves")
		}
	})
}

func TestCells_AMoveToACellThatIsRemovedRollsBack(t *testing.T) {
	for _, step := range []string{"begun", "copied"} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			shop, key := s.tenantIn(home, "shop", "home")
			home.must(t, key.Key, "CREATE ()")
			resume := s.pauseAt(step, func() { s.beginMove(shop.ID, east) })
			home.Links.Isolate(east.Nodes[0].Name)
			s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
			resume()
			s.cells = s.cells[:1]
			if s.settle(shop.ID) != home || home.must(t, key.Key, "MATCH (n) RETURN count(n)").Rows[0][0] != 1 || s.whereabouts(shop.ID).Failure == "" {
				t.Errorf("after the step %s: got %+v, want the tenant at the home with a reason", step, s.whereabouts(shop.ID))
			}
		})
	}
}

func TestCells_AMoveNoticesChangedDatabases(t *testing.T) {
	for statement, want := range map[string]apierror.Code{"DROP DATABASE old": apierror.NotFound, "CREATE DATABASE new": ""} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			shop, key := s.tenantIn(home, "shop", "home")
			home.must(t, key.Key, "CREATE DATABASE old")
			resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, east) })
			home.must(t, key.Key, statement)
			if resume(); s.settle(shop.ID) != east {
				t.Fatalf("%s: the move ended as %+v", statement, s.whereabouts(shop.ID))
			}
			expect(t, statement, east.query(0, key.Key, "USE "+strings.Fields(statement)[2]+" RETURN 1"), want)
		})
	}
}
