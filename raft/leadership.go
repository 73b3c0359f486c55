package raft

import (
	"context"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// Leadership says whether this node leads, and in which term.
type Leadership struct {
	Term    uint64
	Leading bool
}

// leadership is the state that watchers were told last.
type leadership struct {
	mu      sync.Mutex
	current Leadership    // guarded by mu
	changed chan struct{} // guarded by mu; closed and replaced at each change
}

const (
	// leadershipPoll is how often leadership is checked without a signal, since signals may be lost.
	leadershipPoll = 250 * time.Millisecond
	// termStartPause is the wait before TermStart is proposed again.
	termStartPause = 50 * time.Millisecond
)

// Leadership reports whether this node leads now: the library is the leader, this node's own machine has applied the
// TermStart of the current term (R1), and the cluster has been created.
func (n *Node) Leadership() (term uint64, leading bool) {
	term, elected := n.elected()
	if !elected || !n.opened(term) {
		return term, false
	}
	return term, n.config.ClusterInit == nil || n.machine.ClusterID() != ""
}

// elected returns the current term and whether the library leads it. State and term cannot be read together, so the
// term must be the same before and after.
func (n *Node) elected() (term uint64, leader bool) {
	instance := n.raft()
	term = instance.CurrentTerm()
	return term, instance.State() == hraft.Leader && instance.CurrentTerm() == term
}

// opened reports whether the machine has applied the TermStart of the term.
func (n *Node) opened(term uint64) bool {
	return n.machine.AppliedTerm() == term
}

// WatchLeadership sends the current state, and the newest one after each change, until ctx or the node ends; then it
// closes the channel. A slow reader may miss states in between but never the last one.
func (n *Node) WatchLeadership(ctx context.Context) <-chan Leadership {
	states := make(chan Leadership)
	if n.ctx.Err() != nil {
		close(states)
		return states
	}
	n.run(func() {
		defer close(states)
		for {
			state, changed := n.leadership.state()
			select {
			case states <- state:
			case <-ctx.Done():
				return
			case <-n.ctx.Done():
				return
			case <-changed:
				continue
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			case <-n.ctx.Done():
				return
			}
		}
	})
	return states
}

func (l *leadership) state() (Leadership, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.current, l.changed
}

func (l *leadership) publish(state Leadership) (changed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if state == l.current {
		return false
	}
	l.current = state
	close(l.changed)
	l.changed = make(chan struct{})
	return true
}

// leadershipLoop starts terms and informs watchers.
func (n *Node) leadershipLoop() {
	poll := time.NewTicker(leadershipPoll)
	defer poll.Stop()
	for {
		n.publishLeadership()
		if term, elected := n.elected(); elected {
			if !n.openTerm(term) && !n.pause(termStartPause) {
				return
			}
			n.publishLeadership()
		}
		select {
		case <-n.notify:
		case <-poll.C:
		case <-n.ctx.Done():
			return
		}
	}
}

func (n *Node) publishLeadership() {
	term, leading := n.Leadership()
	if n.leadership.publish(Leadership{Term: term, Leading: leading}) && leading {
		n.config.Logger.Info("leading", "term", term)
	}
}

// openTerm proposes the commands that start a term, if they are not applied yet. It returns false if it must be called
// again.
func (n *Node) openTerm(term uint64) bool {
	if !n.opened(term) {
		if n.clockWasOff() { // until it has handed over, each of its commands would move log time, which never goes back
			return false
		}
		n.proposeSystem(n.config.TermStart(term))
		if n.machine.AppliedTerm() != term {
			return false
		}
	}
	if n.config.ClusterInit != nil && n.machine.ClusterID() == "" {
		n.proposeSystem(n.config.ClusterInit(term, n.commonLevel()))
		return n.machine.ClusterID() != ""
	}
	return true
}

// proposeSystem proposes one of the node's own commands and waits for the result or until the node closes. It ignores
// the result, since the machine shows it.
func (n *Node) proposeSystem(command []byte) {
	entry := n.config.Pack([][]byte{command})
	n.checkTransferStuck(n.await(n.raft().Apply(entry, enqueueTimeout)))
}

// await waits for a future of the library, which may never complete if its instance is shut down.
func (n *Node) await(future hraft.Future) error {
	known := make(chan error, 1)
	go func() { known <- future.Error() }()
	select {
	case err := <-known:
		return err
	case <-n.ctx.Done():
		return context.Cause(n.ctx)
	}
}
