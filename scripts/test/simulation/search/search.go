package search

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
)

// Options configure a search.
type Options struct {
	// Actions and Draws are those of package simulation, which this package does not import: its tests would link a whole node.
	Actions []string
	Draws   func(seed uint64, actions []string) bool

	FirstSeed uint64
	Duration  time.Duration
	Workers   int
	// With names actions. Seeds that do not draw them all are left out.
	With []string
	// Shorten is the time for shortening the first failure of each kind.
	Shorten time.Duration
	// Dir gets a directory for each failure.
	Dir string
	Out io.Writer
}

type search struct {
	Options
	mu          sync.Mutex // guards all below and Out
	next        uint64
	runs, steps int
	skipped     int
	running     time.Duration
	stoppedDays float64
	met         map[[2]string]bool
	failures    map[string]int // by kind
	failed      int
}

// Search runs one seed after another. It fails if a run does.
func Search(o Options) error {
	for _, name := range o.With {
		if !slices.Contains(o.Actions, name) {
			return fmt.Errorf("there is no action %q", name)
		}
	}
	s := &search{Options: o, next: o.FirstSeed, met: map[[2]string]bool{}, failures: map[string]int{}}
	var workers sync.WaitGroup
	deadline, errs := time.Now().Add(o.Duration), make([]error, o.Workers)
	for i := range errs {
		workers.Go(func() {
			for errs[i] == nil && time.Now().Before(deadline) {
				errs[i] = s.runNext()
			}
		})
	}
	workers.Wait()
	actions := len(s.Actions)
	fmt.Fprintf(o.Out, "\n%d seeds from %d: %d steps and %d that did not apply, %.1f hours with running nodes and %.0f days without; %d of %d ordered pairs of actions met\n",
		s.runs, o.FirstSeed, s.steps, s.skipped, s.running.Hours(), s.stoppedDays, len(s.met), actions*actions)
	if s.failed > 0 {
		errs = append(errs, fmt.Errorf("%d runs failed; their steps and logs are in %s", s.failed, o.Dir))
	}
	return errors.Join(errs...)
}

func (s *search) runNext() error {
	s.mu.Lock()
	seed := s.next
	s.next++
	s.mu.Unlock()
	if !s.Draws(seed, s.With) {
		return nil
	}
	dir := filepath.Join(s.Dir, fmt.Sprint(seed))
	r, err := Run(history.History{Seed: seed}, dir)
	if err != nil {
		return err
	}
	if first := s.count(r); r.Failure == "" {
		return os.RemoveAll(dir)
	} else if !first || s.Shorten == 0 {
		return nil
	}
	r, err = Shorten(r, dir, s.Shorten)
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.Out, "\n# %s\n%s\n", r.Failure, r.History)
	return err
}

// count adds a run to the totals, and reports whether it is the first failure of its kind.
func (s *search) count(r history.Report) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs++
	s.skipped += len(r.Skipped)
	drawn := slices.DeleteFunc(slices.Clone(r.Completed), func(name string) bool { return !slices.Contains(s.Actions, name) })
	s.steps, s.running, s.stoppedDays = s.steps+len(drawn), s.running+r.Running, s.stoppedDays+r.Stopped.Hours()/24
	for i, earlier := range drawn {
		for _, later := range drawn[i+1:] {
			s.met[[2]string{earlier, later}] = true
		}
	}
	if r.Failure == "" {
		return false
	}
	s.failed++
	fmt.Fprintf(s.Out, "seed %d, %d steps, FAILED: %s\n", r.History.Seed, len(r.History.Steps), r.Failure)
	s.failures[kindOf(r)]++
	return s.failures[kindOf(r)] == 1
}
