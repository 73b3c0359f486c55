package raft

import (
	"context"
	"fmt"
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"
)

const (
	// clockBound is how far a leader's clock may be off the voters' median (R29).
	clockBound = 2 * time.Second
	// clockCheckEvery is the number of maintenance rounds from one comparison of clocks to the next.
	clockCheckEvery = 3
)

// clockWatch compares this node's clock with the voters' while it leads. Only the maintenance goroutine uses it.
type clockWatch struct {
	rounds int
	reason string // of the last comparison
}

// check returns why this node's clock makes it unfit to lead, or "".
func (w *clockWatch) check(n *Node) string {
	if w.rounds++; w.rounds%clockCheckEvery != 1 {
		return w.reason
	}
	w.reason = ""
	if off := offMedian(n.clockOffsets()); off > clockBound {
		w.reason = fmt.Sprintf("this node's clock is %v off the voters' median", off.Round(time.Millisecond))
	}
	return w.reason
}

// clockOffsets returns how far the clock of each voter that answers is ahead of this node's, this node included. It
// returns none if asking took too long for a useful estimate.
func (n *Node) clockOffsets() []time.Duration {
	servers := slices.DeleteFunc(slices.Clone(n.servers()), func(s hraft.Server) bool { return s.Suffrage != hraft.Voter })
	offsets := make([]time.Duration, 0, len(servers))
	asked := time.Now()
	answers := n.askStatuses(n.ctx, servers)
	if time.Since(asked) > clockBound/2 {
		return nil
	}
	for _, answer := range answers {
		if answer != nil && answer.ClockMs != 0 {
			offsets = append(offsets, answer.clockOffset)
		}
	}
	return offsets
}

// offMedian is how far zero, this node's own clock, lies outside the median of offsets. For an even number the median
// is the whole range between the two middle ones: of two nodes, neither can tell which one is wrong.
func offMedian(offsets []time.Duration) time.Duration {
	if len(offsets) == 0 {
		return 0
	}
	slices.Sort(offsets)
	low, high := offsets[(len(offsets)-1)/2], offsets[len(offsets)/2]
	return max(0, low, -high)
}

// clockWasOff reports whether this node's clock was off the voters' median at the last survey. It asks nobody, so that an
// election does not wait for a dead node.
func (n *Node) clockWasOff() bool {
	var offsets []time.Duration
	for _, m := range n.Surveyed().Members {
		if m.Voter && m.State == StateAlive {
			offsets = append(offsets, m.ClockOffset)
		}
	}
	return offMedian(offsets) > clockBound
}

// ClockOff reports whether this node's clock would make it give leadership away, by the last survey.
func (n *Node) ClockOff() bool { return n.clockWasOff() }

// unfit returns why this node should not lead: the configured reason, or its clock.
func (n *Node) unfit(clocks *clockWatch) string {
	if n.config.Unfit != nil {
		if reason := n.config.Unfit(); reason != "" {
			return reason
		}
	}
	return clocks.check(n)
}

// checkFitness transfers leadership while there is a reason not to lead (R29).
func (n *Node) checkFitness(clocks *clockWatch) {
	if _, elected := n.elected(); !elected {
		*clocks = clockWatch{}
		return
	}
	reason := n.unfit(clocks)
	if reason == "" {
		return
	}
	n.config.Logger.Warn("giving leadership away", "reason", reason)
	ctx, cancel := context.WithTimeout(n.ctx, n.config.scale(heartbeatTimeout)*2)
	defer cancel()
	if err := n.giveLeadership(ctx, ""); err != nil {
		n.config.Logger.Warn("could not give leadership away", "error", err.Error())
	}
}
