//go:build race

package size

// RaceDetector reports whether the binary was built with -race.
const RaceDetector = true
