// Package bubble runs tests in the virtual time of testing/synctest, safely under the race detector.
//
// In Go 1.26 all timers of a bubble share one context of the race detector, but a timer that is due already fires on the
// thread that sets or reads it. Two threads that do so at once corrupt the detector, and the test binary crashes
// (golang/go#78156 has the symptom). A timer fires without preemption, so one thread at a time is enough to prevent it.
// The detector judges by the order of synchronisation, not by what ran at once, and still finds races.
package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/scripts/test/size"
)

// narrowed is held while GOMAXPROCS is 1, so that parallel tests do not restore it under each other.
var narrowed sync.Mutex

// Test is synctest.Test. Under the race detector the whole process runs on one thread meanwhile.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if size.RaceDetector {
		narrowed.Lock()
		defer narrowed.Unlock()
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	synctest.Test(t, test)
}
