// Package scratch makes the tests that start hundreds of nodes or stores cheaper. Creating and deleting their small files on a disk
// takes a quarter of their time, and collecting the garbage of their small heaps a tenth.
package scratch

import (
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/hivellm/nexus/scripts/test/size"
)

// Prepare puts temporary directories into memory, if the system has room there, and collects garbage less often. Call it from init.
// TMPDIR and GOGC take precedence. The long sizes and benchmarks run unchanged: on the disk, and with the collector of the product.
func Prepare() {
	if unchanged() {
		return
	}
	if os.Getenv("GOGC") == "" && !size.RaceDetector { // the detector multiplies the heap already
		debug.SetGCPercent(400)
	}
	if dir := inMemory(); dir != "" && os.Getenv("TMPDIR") == "" {
		_ = os.Setenv("TMPDIR", dir) // it fails only for an invalid name
	}
}

// PrepareForVirtualTime is Prepare for a package whose nodes all run in virtual time. They mostly wait for each other, and waking
// a second thread takes a sixth of the time, so they get one.
func PrepareForVirtualTime() {
	Prepare()
	if !unchanged() {
		runtime.GOMAXPROCS(1)
	}
}

func unchanged() bool {
	return size.IsLong() || slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })
}
