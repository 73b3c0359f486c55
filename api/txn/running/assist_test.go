package running

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestAssist_HoldsAProcessorLikeItsQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable(Config{Processors: 1})
		own, other := begin(t, table, 1), begin(t, table, 2)
		defer own.End()
		defer other.End()
		const step = 100 * time.Microsecond
		until := time.Now().Add(time.Second)
		var assisted, ran time.Duration
		var both sync.WaitGroup
		both.Go(func() {
			pace, over := own.Assist()
			defer over()
			for ; time.Now().Before(until) && pace() == nil; assisted += step {
				time.Sleep(step)
			}
		})
		err := busy(other, until, &ran)
		other.Over()
		if both.Wait(); err != nil || min(assisted, ran) < 400*time.Millisecond || assisted+ran > 1100*time.Millisecond {
			t.Errorf("in a second, the assistant ran for %v and another tenant for %v (%v), want half each", assisted, ran, err)
		}
	})
}
