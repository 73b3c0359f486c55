package ledger

import "math/bits"

// Storage tracks the peak and mean size of a tenant's data during a billing period. The size is sampled at each tick
// that mentions the tenant and at the end of the period, and is assumed to be constant from one sample to the next.
type Storage struct {
	// PeakBytes is the largest size sampled.
	PeakBytes uint64
	// LastBytes is the size at the latest sample, and LastMs that sample's log time in Unix milliseconds.
	LastBytes uint64
	LastMs    int64
	// SinceMs is the time of the first sample, or 0 if there is none.
	SinceMs int64
	// high and low form a 128-bit integral of size over time, in byte-milliseconds.
	high, low uint64
}

// withSample returns s with a new size sample added. A time before the last sample is treated as the time of the last
// sample.
func (s Storage) withSample(bytes uint64, atMs int64) Storage {
	atMs = max(atMs, 1)
	if s.SinceMs == 0 {
		return Storage{PeakBytes: bytes, LastBytes: bytes, LastMs: atMs, SinceMs: atMs}
	}
	s = s.extendedTo(atMs)
	s.PeakBytes = max(s.PeakBytes, bytes)
	s.LastBytes = bytes
	return s
}

// extendedTo extends the integral of size over time up to atMs, assuming that the size has not changed since the last
// sample.
func (s Storage) extendedTo(atMs int64) Storage {
	if s.SinceMs == 0 || atMs <= s.LastMs {
		return s
	}
	high, low := bits.Mul64(s.LastBytes, uint64(atMs-s.LastMs))
	var carry uint64
	s.low, carry = bits.Add64(s.low, low, 0)
	s.high, _ = bits.Add64(s.high, high, carry)
	s.LastMs = atMs
	return s
}

// MeanBytes returns the time-weighted mean size from the first sample until atMs, a log time in Unix milliseconds.
func (s Storage) MeanBytes(atMs int64) uint64 {
	s = s.extendedTo(atMs)
	span := uint64(s.LastMs - s.SinceMs)
	if s.SinceMs == 0 || span == 0 {
		return s.LastBytes
	}
	if s.high >= span {
		return s.PeakBytes // unreachable: the mean is never above the peak
	}
	mean, _ := bits.Div64(s.high, s.low, span)
	return mean
}
