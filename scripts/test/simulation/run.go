package simulation

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// lastStep is the number of the check that ends every run.
const lastStep = 9999

// Options say what to run.
type Options struct {
	// History has the seed, and the steps unless they are to be drawn.
	History history.History
	// Dir is an empty directory, for the nodes' data and the files of package history.
	Dir string
}

// Run runs one history, up to its first failure. It must be called in a synctest bubble, unless the history is on the clock.
// An error is one of the host.
func Run(o Options) (history.Report, error) {
	log, err := os.Create(filepath.Join(o.Dir, history.LogFile))
	if err != nil {
		return history.Report{}, err
	}
	w := &world{options: o, log: log, site: site.New(log), onTheClock: o.History.OnTheClock()}
	w.report.History.Seed = o.History.Seed
	w.runSteps()
	w.report.Running, w.report.Seen = time.Since(w.began)-w.report.Stopped, w.site.Seen()
	err = w.report.Save(o.Dir)
	w.crashes.Wait()
	if w.site.Close(); !w.onTheClock {
		w.site.AwaitGoroutines()
	}
	return w.report, errors.Join(err, w.hub.close(), log.Close(), os.RemoveAll(w.path("")))
}

// failure and inapplicable are the panics that end a step.
type (
	failure      string
	inapplicable struct{}
)

func (w *world) runSteps() {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case failure:
			w.report.Failure = string(cause)
			w.logf("FAILED %s", cause)
		default:
			panic(cause)
		}
	}()
	steps := w.options.History.Steps
	if len(steps) == 0 {
		steps = draw(w.options.History.Seed)
	}
	if steps[0].Action != "start" {
		w.fail("history", "the first step must be start")
	}
	for _, s := range steps {
		w.runStep(s)
	}
	if steps[len(steps)-1].Action != "end" {
		w.runStep(history.Step{Number: lastStep, Action: "end"})
	}
}

// runStep runs and records a step. One that does not apply is recorded only if it has done something.
func (w *world) runStep(s history.Step) {
	at := slices.IndexFunc(actions, func(a action) bool { return a.name == s.Action })
	if at < 0 {
		w.fail("history", "there is no action %q", s.Action)
	}
	s.Choices = maps.Collect(maps.All(s.Choices))
	before, began := w.report.History.Steps, time.Now()
	w.report.History.Steps = append(before, s)
	w.check(w.report.Save(w.options.Dir))
	w.logf("STEP %s", s)
	if slices.Contains(streamEnders, s.Action) { // the step may compare before and after it ends a stream
		w.ending = true
		defer func() { w.ending, w.streamEnds = false, w.streamEnds+1 }()
	}
	defer func() {
		switch cause := recover().(type) {
		case nil:
			w.report.Completed = append(w.report.Completed, s.Action)
		case inapplicable:
			w.report.Skipped = append(w.report.Skipped, s.String())
			if w.logf("DOES NOT APPLY %s", s); time.Since(began) == 0 {
				w.report.History.Steps = before
			}
		default:
			panic(cause)
		}
	}()
	running := step{w, s}
	actions[at].run(running)
}

// step is an action that runs.
type step struct {
	*world
	history.Step
}

// need leaves the step out unless a condition holds.
func (step) need(condition bool) {
	if !condition {
		panic(inapplicable{})
	}
}

// name returns a name for what the step creates.
func (s step) name(prefix string) string { return prefix + strconv.Itoa(s.Number) }

// firstKey is the lowest key of the items that the step creates.
func (s step) firstKey() int { return 1000 * s.Number }

func (s step) flag(name string) bool { return choose(s, name, false, true) }

// choose makes a choice that the history records. Without options the step is left out.
func choose[T any](s step, name string, options ...T) T {
	chosen, ok := history.Choose(s.report.History.Seed, s.Step, name, options)
	s.need(ok)
	return chosen
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !keep(one) })
}

func without[T comparable](all []T, one T) []T {
	return filter(all, func(other T) bool { return other != one })
}
