// Package seed is the source of randomness for tests. Every run draws the same cases unless NEXUS_SEED asks for others, so a
// test that passes in CI passes for everybody. ".ci/long models" runs the tests that use this package with new seeds.
package seed

import (
	"flag"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/size"
)

// Env is the environment variable with the seed: a number below 2^63, by default 0.
const Env = "NEXUS_SEED"

// Value returns the seed. It logs one that is not the default, so that a failure can be repeated.
func Value(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv(Env)
	if text == "" {
		return 0
	}
	value, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		t.Fatalf("%s: %v", Env, err)
	}
	t.Logf("%s=%d", Env, value)
	return value
}

// Rand returns a new generator with the seed. It is safe for concurrent use.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	return rand.New(&lockedSource{source: rand.NewPCG(Value(t), 0)})
}

// Fixed is Rand for what is not worth a run with other seeds, such as the jitter of a network.
func Fixed() *rand.Rand { return rand.New(&lockedSource{source: rand.NewPCG(0, 0)}) }

type lockedSource struct {
	mu     sync.Mutex // guards source
	source rand.Source
}

func (s *lockedSource) Uint64() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.source.Uint64()
}

var seedRapid sync.Once

// Check is rapid.Check with the seed. The flag -rapid.seed, which rapid prints with a failure, takes precedence.
// With the default seed it draws a fifth of rapid's 100 cases, unless the test runs in its long size or -rapid.checks is given.
func Check(t testing.TB, property func(*rapid.T)) {
	t.Helper()
	value := Value(t)
	seedRapid.Do(func() {
		defaults := map[string]uint64{"rapid.seed": value + 1} // rapid takes 0 for a random seed
		if value == 0 && !testing.Short() {                    // with -short, rapid takes a fifth by itself
			defaults["rapid.checks"] = size.Long[uint64](20, 100)
		}
		flag.Visit(func(given *flag.Flag) { delete(defaults, given.Name) })
		for name, number := range defaults {
			if err := flag.Set(name, strconv.FormatUint(number, 10)); err != nil {
				t.Fatal(err)
			}
		}
	})
	rapid.Check(t, property)
}
