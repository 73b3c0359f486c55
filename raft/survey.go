package raft

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/raft/reserve"
)

// How often a node asks all members for their state. The leader decides by the answers; others only report them.
const (
	leaderSurveyEvery   = time.Second
	followerSurveyEvery = 2 * time.Second
)

// Disk is the disk of the data directory: a *reserve.Reserve, or a test's.
type Disk interface {
	State() reserve.State
	// Await waits for room, and returns false if the node stops first.
	Await() bool
}

// unwatchedDisk is the disk of a node without a reserve.
type unwatchedDisk struct{}

func (unwatchedDisk) State() reserve.State { return "" }
func (unwatchedDisk) Await() bool          { return false }

// DiskError refuses growth because a voter is short of disk space (R28).
type DiskError struct{ Node string }

// Error implements error.
func (e *DiskError) Error() string {
	return fmt.Sprintf("node %s is short of disk space: writes that add data are refused until it has room; reads and deletes go on", e.Node)
}

// Surveyed returns the status of a few seconds ago without asking anybody. The caller must not change it.
func (n *Node) Surveyed() Status {
	if last := n.surveyed.Load(); last != nil {
		return *last
	}
	return Status{}
}

// DiskState returns the state of this node's disk.
func (n *Node) DiskState() reserve.State { return n.config.Disk.State() }

// CheckDisks returns a *DiskError while data must not grow. A voter that does not answer holds nothing up.
func (n *Node) CheckDisks() error {
	if n.config.Disk.State().Short() {
		return &DiskError{n.config.Name}
	}
	members := n.Surveyed().Members
	for i := range members {
		if m := &members[i]; m.Voter && m.Disk.Short() && m.ID != n.config.NodeID {
			return &DiskError{m.Title()}
		}
	}
	return nil
}

// surveyLoop is apart from maintenance, which waits for snapshots and so for a full disk.
func (n *Node) surveyLoop() {
	for {
		status := n.Status(n.ctx)
		n.surveyed.Store(&status)
		pause := followerSurveyEvery
		switch status.Leader {
		case n.config.NodeID:
			n.measureFollowers(status)
			n.leaveFullDisk(status)
			pause = leaderSurveyEvery
		case "":
			pause = leaderSurveyEvery
		}
		if !n.pause(pause) {
			return
		}
	}
}

// leaveFullDisk gives leadership to a voter with room if this node has none: its machine may be waiting for the disk.
func (n *Node) leaveFullDisk(status Status) {
	if n.config.Disk.State() != reserve.Full {
		return
	}
	i := slices.IndexFunc(status.Members, func(m Member) bool { return m.Role == RoleVoter && m.Healthy() })
	if i < 0 {
		return
	}
	n.config.Logger.Warn("giving leadership away", "reason", "this node's disk is full")
	ctx, cancel := context.WithTimeout(n.ctx, n.config.scale(heartbeatTimeout)*2)
	defer cancel()
	if err := n.giveLeadership(ctx, status.Members[i].ID); err != nil {
		n.config.Logger.Warn("could not give leadership away", "error", err.Error())
	}
}

// addProgress adds what the leader says of the members, if it has answered, and finds those that take no log.
func (n *Node) addProgress(members []Member, answers []*selfStatus) {
	var leader selfStatus
	for _, answer := range answers {
		if answer != nil && answer.Followers != nil && answer.Term > leader.Term {
			leader = *answer
		}
	}
	for i := range members {
		m := &members[i]
		m.Stalled = m.Disk == reserve.Full
		if progress, known := leader.Followers[m.ID]; known {
			m.Progress = &progress
			m.Stalled = m.Stalled || progress.Silence > max(stallAfter, n.config.scale(stallAfter))
		}
	}
}
