package virtual

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/bubble"
)

func TestCatchUp_WaitsForRoomForOneCopyOfTheSnapshot(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		l := startLagging(t, 160) // 2.5 MiB
		var free atomic.Uint64
		free.Store(1 << 20)
		l.late.FreeBytes = free.Load
		l.late.Reopen()
		time.Sleep(20 * time.Second)
		l.wantReported(l.Leader(t), "MiB more disk space to receive a snapshot")
		if l.installs()+l.logs.Count("failed to copy snapshot") > 0 || l.late.Reserve.SpareBytes() >= 0 {
			t.Fatalf("a transfer began without room, or %d bytes count as spare", l.late.Reserve.SpareBytes())
		}

		receiving := func() bool { return len(succeeded(l.late.Machine.Reclaimer().CheckpointsInUse())) > 0 }
		free.Store(3 << 20)
		apitest.WaitFor(t, "a transfer", receiving)
		free.Store(1 << 20)
		apitest.WaitFor(t, "its files to be removed", func() bool { return !receiving() })
		if l.logs.Count("failed to copy snapshot", "disk lacks") != 1 {
			t.Fatal("the transfer went on after its room had gone")
		}

		free.Store(3 << 20)
		apitest.WaitFor(t, "another transfer", receiving)
		apitest.WaitFor(t, "the snapshot", func() bool { return l.installs() == 1 })
		l.wantEqual()
		if l.late.Reserve.SpareBytes() < 2<<20 {
			t.Error("the claim outlasts the transfer")
		}
	})
}
