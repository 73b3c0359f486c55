// Package turnover has the patterns of writes by which tests age an index. Ids rise and are never reused, as in a database.
package turnover

import "math/rand/v2"

// Times is how many entries a pattern writes for each that it leaves, unless its name has another number.
const Times = 100

// Pattern is a history of writes.
type Pattern struct {
	Name string
	// Run leaves n entries. set adds an entry with new contents, or replaces one.
	Run func(n uint64, set, remove func(id uint64))
}

// Patterns has all histories. Each gives the same writes in every run.
var Patterns = []Pattern{
	{"queue", queue}, {"random", atRandom}, {"overwritten", overwrite},
	{"1_of_32", thinOut(32, 1)}, {"1_of_100", thinOut(Times, 1)}, {"1_of_3", thinOut(3, 1)},
	{"far_apart", thinOut(2, 50_000)}, // the ids between belonged to entities outside the index
}

func queue(n uint64, set, remove func(uint64)) {
	for id := range Times * n {
		if set(id); id >= n {
			remove(id - n)
		}
	}
}

func atRandom(n uint64, set, remove func(uint64)) {
	random, live := rand.New(rand.NewPCG(1, 1)), make([]uint64, n)
	for id := range Times * n {
		at := id
		if id >= n {
			at = random.Uint64N(n)
			remove(live[at])
		}
		live[at] = id
		set(id)
	}
}

func overwrite(n uint64, set, _ func(uint64)) {
	for i := range Times * n {
		set(i % n)
	}
}

// thinOut adds all entries, with ids that are step apart, and then removes all but one of every few.
func thinOut(few, step uint64) func(uint64, func(uint64), func(uint64)) {
	return func(n uint64, set, remove func(uint64)) {
		for i := range few * n {
			set(i * step)
		}
		for i := range few * n {
			if i%few != 0 {
				remove(i * step)
			}
		}
	}
}
