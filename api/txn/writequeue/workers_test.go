package writequeue

import (
	"sync"
	"testing"
	"testing/synctest"
)

func TestWorkers_AreReusedAndBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var owned sync.WaitGroup
		w := newWorkers(&owned)
		for range 100 {
			w.start(func() {})
			synctest.Wait()
		}
		if idle := w.idle.Load(); idle != 1 {
			t.Errorf("%d workers ran one job at a time, want 1", idle)
		}
		release := make(chan struct{})
		for range 2 * maxIdleWorkers {
			w.start(func() { <-release })
		}
		close(release)
		synctest.Wait()
		if idle := w.idle.Load(); idle != maxIdleWorkers {
			t.Errorf("%d workers are idle after a burst, want %d", idle, maxIdleWorkers)
		}
		w.close()
		owned.Wait()
	})
}
