package algorithm

import "sort"

const (
	// stride is the number of units that a meter collects before it calls Step.
	stride = 8192
	// grain is the number of nodes and edges in one task of a parallel pass over a graph.
	grain = 1 << 13
)

// meter batches the reports of one goroutine, so that an inner loop can count single edges.
//
// Its error is sticky: after Step has failed, spend and next end every loop at once. A function that has only such loops may
// therefore leave its output incomplete and return nothing; its caller checks err before it relies on the output.
type meter struct {
	worker  Worker
	pending int
	err     error
	_       [88]byte // keeps the meters of two workers in different cache lines
}

func newMeter(w Worker) *meter { return &meter{worker: w} }

// spend counts work, and reports whether the run must end.
func (m *meter) spend(units int) bool {
	m.pending += units
	return m.pending >= stride && m.report()
}

//go:noinline
func (m *meter) report() bool {
	if m.err == nil {
		m.err = m.worker.Step(m.pending)
	}
	if m.err != nil {
		m.pending = stride
		return true
	}
	m.pending = 0
	return false
}

// fail ends the run with an error, unless it has already failed.
func (m *meter) fail(err error) {
	if m.err == nil {
		m.err, m.pending = err, stride
	}
}

// flush reports the remaining work, and returns the error that ends the run, if any.
func (m *meter) flush() error {
	m.report()
	return m.err
}

// finish returns the result of a run, unless the run has failed.
func finish[T any](m *meter, result T) (T, error) {
	if err := m.flush(); err != nil {
		var zero T
		return zero, err
	}
	return result, nil
}

// span is a range of indexes that is visited in pieces; the current piece is from lo up to hi.
type span struct{ lo, hi, end int }

func between(from, to int) span { return span{from, from, to} }

func whole(n int) span { return span{end: n} }

// next advances to the next piece of a span and counts it, for loops too tight to count each element.
// It returns false at the end of the span or of the run.
func (m *meter) next(s *span) bool {
	s.lo = s.hi
	s.hi = min(s.end, s.hi+stride)
	return !m.spend(s.hi-s.lo+1) && s.lo < s.hi
}

func fill[T any](m *meter, values []T, value T) {
	for s := whole(len(values)); m.next(&s); {
		piece := values[s.lo:s.hi]
		for i := range piece {
			piece[i] = value
		}
	}
}

func copyAll[T any](m *meter, to, from []T) {
	for s := whole(len(from)); m.next(&s); {
		copy(to[s.lo:s.hi], from[s.lo:s.hi])
	}
}

// identity sets each element to its index.
func identity(m *meter, values []uint32) {
	for s := whole(len(values)); m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			values[i] = uint32(i)
		}
	}
}

// prefixSums replaces each element by the sum of those before it.
func prefixSums(m *meter, values []uint32) {
	var sum uint32
	for s := whole(len(values)); m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			values[i], sum = sum, sum+values[i]
		}
	}
}

// job is a function that runs in parallel with a meter for each worker. It can be run many times without allocating.
type job struct {
	runner Runner
	work   func(w Worker, worker, task int) error
}

func newJob(r Runner, work func(m *meter, worker, task int) error) job {
	meters := make([]meter, r.Workers())
	return job{r, func(w Worker, worker, task int) error {
		m := &meters[worker]
		m.worker = w
		// After an error the worker's scratch space is in no defined state, and the runner may still hand it tasks.
		if m.err == nil {
			if err := work(m, worker, task); err != nil {
				m.fail(err)
			}
		}
		return m.flush()
	}}
}

func (j job) run(tasks int) error { return j.runner.Parallel(tasks, j.work) }

// blocks returns the number of blocks: ranges of nodes with about equal work, which depend on the graph alone.
func (g *Graph) blocks() int { return (g.Nodes() + len(g.Targets) + grain - 1) / grain }

// block returns the nodes of a block, from first up to end.
func (g *Graph) block(i int) (first, end uint32) {
	start := func(i int) uint32 {
		return uint32(sort.Search(g.Nodes(), func(u int) bool { return int(g.Offsets[u])+u >= i*grain }))
	}
	return start(i), start(i + 1)
}
