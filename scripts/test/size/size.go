// Package size chooses how much work a test does.
//
// The race detector makes a test five to ten times slower, and finds in a short run what it finds in a long one through the
// same code. So a test whose size matters runs small under the detector and with -short, and in its normal size otherwise.
package size

import (
	"os"
	"testing"
)

// Of returns small under the race detector and with -short, and normal otherwise. Call it from a running test.
func Of[T any](small, normal T) T {
	if RaceDetector || testing.Short() {
		return small
	}
	return normal
}

// EnvLong set to "1" gives the tests that call Long their normal size. So does NEXUS_FULL=1.
const EnvLong = "NEXUS_LONG"

// IsLong reports whether the long sizes were asked for.
func IsLong() bool { return os.Getenv(EnvLong) == "1" || os.Getenv("NEXUS_FULL") == "1" }

// Long is Of for a test that takes many seconds: "go test ./..." runs it small too, and ".ci/long models" in its normal size.
func Long[T any](small, normal T) T {
	if !IsLong() {
		return small
	}
	return Of(small, normal)
}

// Some returns the cases at the given positions, and all of them in the long size. It is for a table whose cases each start a cluster.
func Some[T any](cases []T, positions ...int) []T {
	few := make([]T, len(positions))
	for i, at := range positions {
		few[i] = cases[at]
	}
	return Long(few, cases)
}
