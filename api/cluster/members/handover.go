package members

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/raft/survey"
)

const (
	// compareEvery is how often the leader compares the members' settings. It does so after compareSoon at the start of its
	// term, and while another member has the hub that it lacks.
	compareEvery = 10 * time.Second
	compareSoon  = time.Second
	// If leadership returns after a handover, the next one waits. The pause grows fourfold from leastPause to longestPause,
	// and starts again after twice that time without a handover.
	leastPause   = 5 * time.Second
	longestPause = 10 * time.Minute
)

// settingsWatch is what a node remembers of its comparisons, across terms.
type settingsWatch struct {
	differing atomic.Int64

	mu         sync.Mutex // held while WatchSettings runs, so that terms do not overlap; guards the rest
	logged     []string
	handedOver time.Time
	pause      time.Duration
}

// DifferingSettings returns how many settings differed at the last comparison; 0 unless this node leads.
func (g *Group) DifferingSettings() int64 { return g.watch.differing.Load() }

// WatchSettings compares the members' settings until the context ends, which must happen when this node's term ends. Only
// the leader talks to the hub, so a leader without it hands over to a voter that has it.
func (g *Group) WatchSettings(ctx context.Context) {
	w := &g.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.differing.Store(0)
	for next := time.NewTimer(compareSoon); ; {
		select {
		case <-ctx.Done():
			return
		case <-next.C:
		}
		members := g.config.Node.Surveyed().Members
		if g.config.Hub == nil { // the survey may be older than the last election
			members = g.config.Node.Members(ctx)
		}
		list := g.SettingsOf(ctx, members)
		g.recordDifferences(Differences(list))
		if g.config.Hub != nil || !slices.ContainsFunc(list, func(s NodeSettings) bool { return s.Hub }) {
			next.Reset(compareEvery)
			continue
		}
		g.handOver(ctx, g.successors(members, list))
		next.Reset(compareSoon)
	}
}

func (g *Group) recordDifferences(differences []string) {
	w := &g.watch
	w.differing.Store(int64(len(differences)))
	if len(differences) > 0 && !slices.Equal(differences, w.logged) {
		g.config.Logger.Warn("settings differ between nodes", "differences", strings.Join(differences, "; "))
	}
	w.logged = differences
}

// successors returns the voters that have the hub and would keep leadership.
func (g *Group) successors(members []survey.Member, list []NodeSettings) []survey.Member {
	return slices.DeleteFunc(slices.Clone(members), func(m survey.Member) bool {
		return !m.Voter || !m.Healthy() || m.Disk.Short() || g.leaving(m.ID) ||
			!slices.ContainsFunc(list, func(s NodeSettings) bool { return s.ID == m.ID && s.Hub && !s.Unfit })
	})
}

// handOver transfers leadership to the first successor that takes it, unless the last attempt is too recent.
func (g *Group) handOver(ctx context.Context, successors []survey.Member) {
	if len(successors) == 0 || !g.watch.allowHandover(time.Now()) {
		return
	}
	for _, m := range successors {
		g.config.Logger.Warn("transferring leadership: this node has no hivehub.url", "to", m.Title())
		attempt, cancel := context.WithTimeout(ctx, steerTimeout)
		err := g.config.Node.TransferLeadership(attempt, m.ID)
		cancel()
		if err == nil || ctx.Err() != nil {
			return
		}
		g.config.Logger.Warn("leadership transfer failed", "to", m.Title(), "error", err)
	}
}

// allowHandover reports whether the pause is over, and then begins the next one.
func (w *settingsWatch) allowHandover(now time.Time) bool {
	since := now.Sub(w.handedOver)
	if since < w.pause {
		return false
	}
	if since > 2*longestPause {
		w.pause = 0
	}
	w.handedOver = now
	w.pause = min(max(4*w.pause, leastPause), longestPause)
	return true
}
