package ledger

import "math/bits"

// maxCount is the largest value of a usage counter. Sums saturate at it instead of overflowing.
const maxCount = uint64(1)<<63 - 1

// Units is an amount of monthly quota, which has two kinds: requests and writes.
type Units struct {
	// Requests counts request units, Writes write units. A write costs one of each.
	Requests, Writes uint64
}

// plus returns the sum of each kind of unit, saturating at maxCount.
func (u Units) plus(v Units) Units {
	return Units{plus(u.Requests, v.Requests), plus(u.Writes, v.Writes)}
}

// minus returns the difference of each kind of unit, or 0 where it would be negative.
func (u Units) minus(v Units) Units {
	return Units{minus(u.Requests, v.Requests), minus(u.Writes, v.Writes)}
}

// max returns the larger count of each kind of unit.
func (u Units) max(v Units) Units {
	return Units{max(u.Requests, v.Requests), max(u.Writes, v.Writes)}
}

func (u Units) min(v Units) Units {
	return Units{min(u.Requests, v.Requests), min(u.Writes, v.Writes)}
}

// Totals are the usage counters that a tenant is billed for. They only increase.
type Totals struct {
	// Requests and Writes count the units spent, whether or not the tenant has a limit on them.
	Requests, Writes uint64
	// Reads counts the read-only requests.
	Reads uint64
	// RowsOut counts the rows returned to clients.
	RowsOut uint64
	// BytesIn and BytesOut count the bytes of request and response bodies.
	BytesIn, BytesOut uint64
	// ComputeMs is the time spent executing queries, in milliseconds.
	ComputeMs uint64
}

// Units returns the two counters that monthly limits apply to: requests and writes.
func (t Totals) Units() Units { return Units{t.Requests, t.Writes} }

func (t Totals) plus(v Totals) Totals { return t.with(v, plus) }

// Minus returns the difference of each counter, or 0 where it would be negative.
func (t Totals) Minus(v Totals) Totals { return t.minus(v) }

// Plus returns the sum of each counter.
func (t Totals) Plus(v Totals) Totals { return t.plus(v) }

func (t Totals) minus(v Totals) Totals { return t.with(v, minus) }

func (t Totals) max(v Totals) Totals { return t.with(v, func(a, b uint64) uint64 { return max(a, b) }) }

func (t Totals) with(v Totals, f func(a, b uint64) uint64) Totals {
	return Totals{
		Requests: f(t.Requests, v.Requests), Writes: f(t.Writes, v.Writes), Reads: f(t.Reads, v.Reads), RowsOut: f(t.RowsOut, v.RowsOut),
		BytesIn: f(t.BytesIn, v.BytesIn), BytesOut: f(t.BytesOut, v.BytesOut), ComputeMs: f(t.ComputeMs, v.ComputeMs),
	}
}

func plus(a, b uint64) uint64 {
	if a > maxCount || b > maxCount-a {
		return maxCount
	}
	return a + b
}

func minus(a, b uint64) uint64 {
	if a < b {
		return 0
	}
	return a - b
}

// mulDiv returns whole × n / of, rounded down and without overflow. n is capped at of.
func mulDiv(whole, n, of uint64) uint64 {
	if of == 0 {
		return 0
	}
	high, low := bits.Mul64(whole, min(n, of))
	quotient, _ := bits.Div64(high, low, of)
	return quotient
}
