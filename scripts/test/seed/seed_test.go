package seed

import (
	"flag"
	"os"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestCheck_DrawsTheSameCasesAgain(t *testing.T) {
	var runs [2][]uint64
	for i := range runs {
		Check(t, func(r *rapid.T) { runs[i] = append(runs[i], rapid.Uint64().Draw(r, "n")) })
	}
	if len(runs[0]) == 0 || !slices.Equal(runs[0], runs[1]) {
		t.Errorf("with %s=%q and -rapid.seed=%s, two runs drew\n%v and\n%v", Env, os.Getenv(Env), flag.Lookup("rapid.seed").Value, runs[0], runs[1])
	}
}

func TestRand_FollowsTheVariable(t *testing.T) {
	first := func(value string) uint64 {
		t.Setenv(Env, value)
		return Rand(t).Uint64()
	}
	if unset, zero, other := first(""), first("0"), first("7"); unset != zero || other == zero {
		t.Errorf("got %d without a seed, %d with 0 and %d with 7, want only the first two equal", unset, zero, other)
	}
}
