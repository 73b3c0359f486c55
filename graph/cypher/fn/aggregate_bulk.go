package fn

import (
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// Bulk adds many rows at a time to the states of one aggregate, with the results of adding them one by one in their order. It
// serves count, sum, avg, min and max without distinct. It is not safe for concurrent use.
type Bulk struct {
	// One of these has a state for each group.
	counts   []*countRows
	sums     []*sum
	averages []*average
	extremes []*extreme
	argument [1]value.Value
}

// CountRows adds n rows to a state of count without distinct.
func CountRows(state Accumulator, n int64) { unguarded(state).(*countRows).n += n }

// CountNodes adds rows with nodes to a state of count with distinct.
func CountNodes(state Accumulator, nodes []value.NodeID) {
	g := state.(*guard)
	g.state.(*countRows).n += g.seen.addNodes(nodes)
}

// AddAgain adds the argument of a state's last row up to n more times, and returns how often it did. The result equals Add's, to the
// last bit of a float, so it adds floats one by one, and at most maxFloats. It serves sum and avg without distinct.
func AddAgain(state Accumulator, v value.Value, n, maxFloats uint64) uint64 {
	s, sums := unguarded(state).(*sum)
	a, averages := unguarded(state).(*average)
	x, isNumber := v.Number()
	switch {
	case !sums && !averages:
	case v.IsNull():
		return n
	case !isNumber:
	case sums && s.total.Kind() == value.KindInt:
		n = timesWithin(s.total.Int(), v.Int(), n)
		s.total = value.Int(s.total.Int() + v.Int()*int64(n))
		return n
	case sums:
		total := s.total.Float()
		for range min(n, maxFloats) {
			total += x
		}
		s.total = value.Float(total)
		return min(n, maxFloats)
	case uint64(a.n)+n > math.MaxInt64/2: // the number of rows must stay far from an overflow
	case !a.inexact:
		n = timesWithin(a.integers, v.Int(), n)
		a.integers += v.Int() * int64(n)
		a.n += int64(n)
		return n
	default:
		for range min(n, maxFloats) {
			a.addFloat(x)
			a.n++
		}
		return min(n, maxFloats)
	}
	return 0
}

// timesWithin returns how often, up to n times, x can be added to a total without an overflow.
func timesWithin(total, x int64, n uint64) uint64 {
	switch {
	case x > 0:
		return min(n, (math.MaxInt64-uint64(total))/uint64(x))
	case x < 0:
		return min(n, (uint64(total)+1<<63)/-uint64(x))
	}
	return n
}

func unguarded(state Accumulator) Accumulator {
	if g, ok := state.(*guard); ok && g.seen == nil {
		return g.state
	}
	return state
}

// Append adds the state of the next group.
func (b *Bulk) Append(state Accumulator) {
	switch s := unguarded(state).(type) {
	case *countRows:
		b.counts = append(b.counts, s)
	case *sum:
		b.sums = append(b.sums, s)
	case *average:
		b.averages = append(b.averages, s)
	case *extreme:
		b.extremes = append(b.extremes, s)
	}
}

// Counts reports whether the states take Count.
func (b *Bulk) Counts() bool { return b.counts != nil }

// Adds reports whether the states take AddIntegers and AddFloats.
func (b *Bulk) Adds() bool { return b.sums != nil || b.averages != nil || b.extremes != nil }

// Count adds a row to each of the groups.
func (b *Bulk) Count(groups []int32) {
	if len(b.counts) == 1 {
		b.counts[0].n += int64(len(groups))
		return
	}
	for _, group := range groups {
		b.counts[group].n++
	}
}

// AddIntegers adds numbers[rows[i]] to groups[i], for each i.
func (b *Bulk) AddIntegers(groups []int32, rows []uint16, numbers []int64) error {
	for {
		var i int
		switch {
		case b.sums != nil:
			i = sumIntegers(b.sums, groups, rows, numbers)
		case b.averages != nil:
			i = averageIntegers(b.averages, groups, rows, numbers)
		default:
			i = extremeIntegers(b.extremes, groups, rows, numbers)
		}
		if i == len(rows) {
			return nil
		}
		if err := b.add(groups[i], value.Int(numbers[rows[i]])); err != nil {
			return err
		}
		groups = groups[i+1:]
		rows = rows[i+1:]
	}
}

// AddFloats is AddIntegers for floats.
func (b *Bulk) AddFloats(groups []int32, rows []uint16, numbers []float64) error {
	for i, row := range rows {
		x, group := numbers[row], groups[i]
		switch {
		case b.sums != nil && b.sums[group].total.Kind() == value.KindFloat:
			b.sums[group].total = value.Float(b.sums[group].total.Float() + x)
		case b.averages != nil && b.averages[group].inexact:
			b.averages[group].n++
			b.averages[group].addFloat(x)
		case b.extremes != nil && b.extremes[group].best.Kind() == value.KindFloat && stays(b.extremes[group].best.Float(), x, b.extremes[group].sign):
		default:
			if err := b.add(group, value.Float(x)); err != nil {
				return err
			}
		}
	}
	return nil
}

// add leaves a row to its state: the first of a group, one of another kind, an overflow, a new extreme float.
func (b *Bulk) add(group int32, v value.Value) error {
	b.argument[0] = v
	switch {
	case b.sums != nil:
		return b.sums[group].Add(b.argument[:])
	case b.averages != nil:
		return b.averages[group].Add(b.argument[:])
	}
	return b.extremes[group].Add(b.argument[:])
}

// sumIntegers, like the two below, takes rows until one needs add, and returns how many it took.
func sumIntegers(states []*sum, groups []int32, rows []uint16, numbers []int64) int {
	for i, row := range rows {
		s, x := states[groups[i]], numbers[row]
		if s.total.Kind() != value.KindInt || overflows(s.total.Int(), x) {
			return i
		}
		s.total = value.Int(s.total.Int() + x)
	}
	return len(rows)
}

func averageIntegers(states []*average, groups []int32, rows []uint16, numbers []int64) int {
	for i, row := range rows {
		a, x := states[groups[i]], numbers[row]
		if a.inexact || !a.duration.IsNull() || overflows(a.integers, x) {
			return i
		}
		a.n++
		a.integers += x
	}
	return len(rows)
}

func extremeIntegers(states []*extreme, groups []int32, rows []uint16, numbers []int64) int {
	for i, row := range rows {
		e, x := states[groups[i]], numbers[row]
		if e.best.Kind() != value.KindInt {
			return i
		}
		if !stays(e.best.Int(), x, e.sign) {
			e.best = value.Int(x)
		}
	}
	return len(rows)
}

func overflows(a, b int64) bool { return (a^(a+b))&(b^(a+b)) < 0 }

// stays reports whether best is certainly still the extreme after x. With NaN it is not certain.
func stays[N int64 | float64](best, x N, sign int) bool {
	if sign > 0 {
		return best >= x
	}
	return best <= x
}
