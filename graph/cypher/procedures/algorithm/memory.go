package algorithm

import (
	"math"
	"math/bits"
	"unsafe"
)

// product multiplies sizes. It saturates, so that an absurd need is refused and does not wrap around to a small one.
func product(factors ...int) int {
	result := 1
	for _, f := range factors {
		hi, lo := bits.Mul64(uint64(result), uint64(f))
		result = int(lo)
		if hi != 0 || lo > math.MaxInt {
			result = math.MaxInt
		}
	}
	return result
}

// maxReservation is more than any machine has, and less than the size at which make panics.
const maxReservation = 1 << 46

// reserve charges the sum of sizes in bytes.
func reserve(r Runner, sizes ...int) error {
	var sum int64
	for _, size := range sizes {
		sum = min(sum+min(int64(size), maxReservation), maxReservation)
	}
	if err := r.Reserve(sum); err != nil {
		return err
	}
	if sum == maxReservation {
		return overflow("the memory that the algorithm needs")
	}
	return nil
}

// jobBytes is the memory of a job with the given number of tasks, whose workers each allocate scratch bytes at their first task.
func jobBytes(r Runner, tasks, scratch int) int {
	const perWorker = int(unsafe.Sizeof(meter{})) + 8
	// The allocator rounds each of a worker's arrays up to a page, which adds up over many workers.
	scratch += min(scratch/8, 64<<10)
	return min(product(min(r.Workers(), tasks), scratch), maxReservation) + r.Workers()*perWorker
}

// rounded is an upper bound of what the allocator uses for an object, for objects so many that its rounding matters.
func rounded(bytes int) int { return bytes + bytes/4 + 16 }

// grow makes room for one more element. It reserves each new array in full, since the old one is freed only later.
func grow[T any](r Runner, m *meter, values []T) ([]T, error) {
	if len(values) < cap(values) {
		return values, nil
	}
	var element T
	capacity := max(2*len(values), 8)
	if err := reserve(r, rounded(capacity*int(unsafe.Sizeof(element)))); err != nil {
		return nil, err
	}
	larger := make([]T, len(values), capacity)
	copyAll(m, larger, values)
	return larger, m.err
}
