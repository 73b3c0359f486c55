package bubble

import (
	"runtime"
	"sync"
	"testing"
	"time"
)

// With synctest.Test and the race detector, this crashes in most runs.
func TestTest_DueTimersOfManyGoroutines(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	Test(t, func(t *testing.T) {
		began := time.Now()
		var firing sync.WaitGroup
		for range 8 {
			firing.Go(func() {
				for range 50_000 {
					<-time.After(0)
				}
				time.Sleep(time.Hour)
			})
		}
		firing.Wait()
		if passed := time.Since(began); passed != time.Hour {
			t.Errorf("%s passed in the bubble, want an hour", passed)
		}
	})
	if after := runtime.GOMAXPROCS(0); after != before {
		t.Errorf("GOMAXPROCS is %d after the bubble, want %d as before", after, before)
	}
}
