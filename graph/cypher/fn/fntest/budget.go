package fntest

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const (
	largeText  = 2 << 20
	largeItems = 1 << 18
	// hangs is far more than any function takes with arguments of these sizes, on any machine, unless its work grows
	// with the product of two of them.
	hangs = time.Minute
)

// Budgets checks that functions keep to their budget.
type Budgets struct {
	// OnePass holds the functions that handle a long text in one pass of the standard library, at about a nanosecond per
	// byte.
	OnePass map[string]bool
	// Walks holds the functions that may read all of an argument of a kind without charging for it.
	Walks map[string]value.Kind
	// Stride, if above 1, makes a quick check of every Stride-th function only.
	Stride int
}

// garbage is how many times the charged bytes a function may allocate, as parts that it drops at once are not charged.
const garbage = 4

// enough is a number of budget checks after which a call may end.
const enough = 1 << 13

// watched is a budget that records the bytes charged and the number of checks, and ends the call at check stopAt.
type watched struct{ charged, checks, stopAt int64 }

func (w *watched) Charge(bytes int64) error {
	w.charged += bytes
	w.checks++
	if w.checks >= w.stopAt {
		return errStopped
	}
	return nil
}

var errStopped = errors.New("the budget ended it")

// largest returns the most expensive values of each kind.
func largest(types fn.Types) (all []value.Value) {
	if types.Has(value.KindString) {
		all = append(all, value.String(strings.Repeat("x", largeText)), value.String(strings.Repeat("é", largeText/2)), value.String(strings.Repeat("1", largeText)),
			value.String(strings.Repeat(" ", largeText)), value.String("x"))
	}
	if types.Has(value.KindList) {
		numbers := make([]value.Value, largeItems)
		texts := make([]value.Value, largeItems)
		lists := make([]value.Value, largeItems)
		for i := range numbers {
			numbers[i] = value.Int(int64(i))
			texts[i] = value.String("y")
			lists[i] = value.List([]value.Value{value.Null})
		}
		all = append(all, value.List(numbers), value.List(texts), value.List(lists))
	}
	if types.Has(value.KindVector) {
		v, err := value.UnpackVector(value.Integer64, make([]byte, 8*value.MaxDimension))
		if err != nil {
			panic(err)
		}
		all = append(all, value.VectorOf(v))
	}
	if types.Has(value.KindMap) {
		names := make([]string, largeItems)
		values := make([]value.Value, largeItems)
		for i := range names {
			names[i] = fmt.Sprint("k", i)
		}
		all = append(all, value.MapOf(value.NewMap(names, values)))
	}
	if types.Has(value.KindInt) {
		all = append(all, value.Int(1<<20))
	}
	return all
}

// Check calls every function with the largest arguments it takes. Each must charge for what it
// allocates, check its budget while it works, and stop when the budget says so.
func (b Budgets) Check(t *testing.T, functions []*fn.Function) {
	t.Helper()
	byTypes := map[fn.Types][]value.Value{}
	for i := 0; i < len(functions); i += max(b.Stride, 1) {
		f := functions[i]
		var call func(args []value.Value)
		call = func(args []value.Value) {
			if len(args) >= f.MinArgs && len(args) > 0 {
				b.judge(t, f, args)
			}
			if len(args) < max(f.MaxArgs, f.MinArgs) {
				types := f.Param(len(args)).Types
				if byTypes[types] == nil {
					byTypes[types] = largest(types)
				}
				for i, next := range byTypes[types] {
					if len(args) > 1 && i%2 == 1 {
						continue // the later ones matter less, and all combinations would take long
					}
					call(append(args[:len(args):len(args)], next))
				}
			}
		}
		call(nil)
	}
}

func (b Budgets) judge(t *testing.T, f *fn.Function, args []value.Value) {
	t.Helper()
	w := &watched{stopAt: enough}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	result, err := within(t, f, args, w)
	runtime.ReadMemStats(&after)
	if took := int64(after.TotalAlloc - before.TotalAlloc); took > garbage*w.charged+1<<20 {
		t.Errorf("%s: allocates %d KiB but charges %d KiB", describe(f, args), took>>10, w.charged>>10)
	}
	worked := w.charged >= largeText && !b.OnePass[f.Name] || b.Walks[f.Name] == args[0].Kind() && result.Spread() < args[0].Spread()/2
	if err != nil || !worked {
		return
	}
	if w.checks < 16 {
		t.Errorf("%s: checks its budget only %d times, want at least 16", describe(f, args), w.checks)
		return
	}
	if _, err := within(t, f, args, &watched{stopAt: w.checks / 2}); !errors.Is(err, errStopped) {
		t.Errorf("%s: ignores the end of its budget: got the error %v, want %v", describe(f, args), err, errStopped)
	}
}

// within calls a function and fails the test if it hangs.
func within(t *testing.T, f *fn.Function, args []value.Value, w *watched) (result value.Value, err error) {
	t.Helper()
	c := NewContext()
	c.Graph = graph.Empty()
	c.Budget = w
	over := make(chan struct{})
	go func() {
		result, err = f.Eval(c, args)
		close(over)
	}()
	select {
	case <-over:
	case <-time.After(hangs):
		t.Fatalf("%s: still runs after %v", describe(f, args), hangs)
	}
	return result, err
}

func describe(f *fn.Function, args []value.Value) string {
	kinds := make([]string, len(args))
	for i, a := range args {
		kinds[i] = a.Kind().String()
		if a.Kind() == value.KindString {
			kinds[i] += fmt.Sprintf(" of %d %.1q", len(a.Str()), a.Str())
		}
	}
	return f.Name + "(" + strings.Join(kinds, ", ") + ")"
}
