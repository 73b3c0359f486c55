package node

import "testing"

func TestGarbagePercent_FollowsTheLoadOfASmallHeap(t *testing.T) {
	for _, c := range []struct {
		latelyMiB, liveMiB uint64
		want               int
	}{{0, 0, 100}, {1, 16, 100}, {64, 16, 400}, {4096, 16, 800}, {4096, 0, 3200}, {4096, 1024, 100}} {
		if got := garbagePercent(c.latelyMiB<<20, c.liveMiB<<20); got != c.want {
			t.Errorf("%d MiB allocated beside %d MiB: %d %%, want %d", c.latelyMiB, c.liveMiB, got, c.want)
		}
	}
}
