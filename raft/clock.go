package raft

import (
	"time"

	"github.com/hivellm/nexus/raft/survey"
)

// Clocks is the time by the clocks of a majority of the voters.
type Clocks = survey.Clocks

// Timekeeper connects a node with the replicated time (R29).
type Timekeeper interface {
	// Pack is Config.Pack with the node's monotonic clock and the majority's Unix time, which is 0 without a majority.
	Pack(commands [][]byte, monotonicMs, clockMs int64) []byte
	// EarliestMs returns a Unix time that is known to have passed, or 0.
	EarliestMs() int64
}

// NowMs returns the time for commands and the expiry of keys, in Unix milliseconds: that of Clocks, unless they have gone back.
func (n *Node) NowMs() int64 {
	now := n.monitor.Clocks().NowMs
	if n.config.Time != nil {
		if earliest := n.config.Time.EarliestMs(); earliest > now+survey.MaxClockSkew.Milliseconds() {
			return earliest
		}
	}
	return now
}

// Clocks goes by the last survey, and asks no node.
func (n *Node) Clocks() Clocks { return n.monitor.Clocks() }

// CompareClocks asks the members first, which takes at most half a second.
func (n *Node) CompareClocks() Clocks {
	n.monitor.CompareClocks()
	return n.Clocks()
}

// ClockOff reports whether, at the last survey, this node's clock differed so much from the voters' that it must not lead (R29).
func (n *Node) ClockOff() bool { return n.monitor.ClockOff() }

// pack encodes commands as one log entry.
func (n *Node) pack(commands [][]byte) []byte {
	if n.config.Time == nil {
		return n.config.Pack(commands)
	}
	clocks := n.Clocks()
	if !clocks.Agreed {
		clocks.NowMs = 0
	}
	return n.config.Time.Pack(commands, time.Since(n.created).Milliseconds(), clocks.NowMs)
}
