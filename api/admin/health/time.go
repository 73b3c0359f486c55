package health

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// timeToleranceMs is a difference between cluster time and the clocks that an election can leave.
	timeToleranceMs = 15_000
	remedyTime      = "correct the clocks; if they are right: nexus cluster repair-time --yes"
)

// timeFacts is what the asked node knows of the time.
type timeFacts struct {
	fsm.Time
	clocks raft.Clocks
	month  ledger.Period // of the tenants without a hub; 0 in a new cluster
}

func (m *Monitor) timeFacts(clocks raft.Clocks) timeFacts {
	t := timeFacts{Time: m.config.Machine.Time(), clocks: clocks}
	if cluster := m.config.Machine.Ledger().Cluster(); cluster != nil {
		t.month = cluster.Period
	}
	return t
}

// aheadMs returns how far the cluster's time, or a date that it has inherited, is ahead of the clocks.
func (t timeFacts) aheadMs() int64 {
	if t.SettledMs == 0 {
		return 0
	}
	if t.InheritedMs > t.clocks.NowMs {
		return max(t.SettledMs, t.InheritedMs) - t.clocks.NowMs
	}
	return t.SettledMs - t.clocks.NowMs
}

func checkTime(f *facts) Finding {
	t := f.time
	ahead := t.aheadMs()
	by := span(max(ahead, -ahead))
	now := time.UnixMilli(t.clocks.NowMs).UTC().Format(time.RFC3339)
	switch {
	case ahead > timeToleranceMs && !t.Trusted:
		return Failure.Because("log time is %s ahead of the clocks (%s)", by, now).Next("nexus upgrade finalize, then " + remedyTime)
	case !t.Trusted:
		return OK.Because("log time is not ahead of the clocks")
	case !t.clocks.Agreed:
		return Warning.Because("no majority of the voters shows the same time").Next("bring all voters back, and synchronize their clocks")
	case t.InheritedMs > t.clocks.NowMs+timeToleranceMs:
		return Failure.Because("log time was %s ahead of the clocks (%s) before the upgrade: grace periods and retention from then last too long", by, now).Next(remedyTime)
	case ahead > 0 && t.NeedsOperator(t.clocks.NowMs):
		return Failure.Because("cluster time is %s ahead of the clocks (%s), and does not go back by itself", by, now).Next(remedyTime)
	case ahead > timeToleranceMs:
		return Warning.Because("cluster time is %s ahead of the clocks (%s); it slows down if they stay behind for an hour", by, now).Next(remedyTime)
	case t.NeedsOperator(t.clocks.NowMs):
		return Warning.Because("the clocks (%s) are %s ahead of cluster time, which does not follow so far by itself", now, by).Next(remedyTime)
	case ahead < -timeToleranceMs && t.clocks.Stepped:
		return Warning.Because("the clocks have jumped by %s to %s; retention and months follow in %v", by, now, t.SettlesIn.Round(time.Second)).Next(remedyTime)
	case t.month > ledger.PeriodOf(t.clocks.NowMs).Next():
		return Warning.Because("a wrong time has begun the month %s: monthly limits are not renewed before it ends", t.month).
			Next("raise those limits, or export the tenants to a new cluster")
	case ahead < -timeToleranceMs:
		return OK.Because("by its clocks the cluster was off for %s; retention and months follow in %v", by, t.SettlesIn.Round(time.Second))
	}
	return OK.Because("cluster time agrees with the clocks")
}

// span formats a number of milliseconds, which may be too many for a time.Duration.
func span(ms int64) string {
	const dayMs = 24 * 60 * 60 * 1000
	if ms >= 2*dayMs {
		return fmt.Sprintf("%d days", (ms+dayMs/2)/dayMs)
	}
	return (time.Duration(ms) * time.Millisecond).Round(time.Second).String()
}
