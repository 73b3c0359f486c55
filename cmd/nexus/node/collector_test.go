package node

import (
	"testing"

	"github.com/hivellm/nexus/fsm"
)

func TestGarbagePercent_FollowsTheLoadOfASmallHeap(t *testing.T) {
	for _, c := range []struct {
		latelyMiB, liveMiB uint64
		want               int
	}{{0, 0, 100}, {1, 16, 100}, {64, 16, 400}, {4096, 16, 800}, {4096, 0, 3200}, {4096, 1024, 100}} {
		if got := garbagePercent(c.latelyMiB<<20, c.liveMiB<<20, 2); got != c.want {
			t.Errorf("%d MiB allocated beside %d MiB: %d %%, want %d", c.latelyMiB, c.liveMiB, got, c.want)
		}
	}
}

func TestSizes_FollowTheMachine(t *testing.T) {
	if got := garbagePercent(4<<30, 16<<20, 32); got != 6400 {
		t.Errorf("32 processors give garbage %d %% of 16 MiB", got)
	}
	for _, c := range []struct {
		processors, compactions            int
		budgetMiB, reserveMiB, memTableMiB uint64
	}{{2, 1, 65536, 1024, 16}, {16, 4, 65536, 1024, 64}, {256, 8, 65536, 1024, 128}, {64, 8, 2048, 1024, 32}, {64, 8, 65536, 16, 16}} {
		if got := sizedStore(fsm.StoreOptions{}, c.processors, c.budgetMiB<<20, c.reserveMiB<<20); got.Compactions != c.compactions || got.MemTableBytes != c.memTableMiB<<20 {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
