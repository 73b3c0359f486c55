package leadership

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
)

// Leadership says whether this node leads, and in which term.
type Leadership struct {
	Term    uint64
	Leading bool
}

const (
	// pollInterval is how often leadership is checked without a signal, since signals may be lost.
	pollInterval = 250 * time.Millisecond
	// termStartPause is the wait before TermStart is proposed again.
	termStartPause = 50 * time.Millisecond
)

// TrackerConfig holds the settings of a Tracker. The fields are documented in raft.Config.
type TrackerConfig struct {
	Pack        func(commands [][]byte) []byte
	TermStart   func(term uint64) []byte
	ClusterInit func(term uint64, level uint32) []byte
	Logger      *slog.Logger
}

// TermMachine is the part of the replicated state that shows whether a term is open.
type TermMachine interface {
	AppliedTerm() uint64
	ClusterID() string
}

// Tracker opens terms and reports leadership. It is safe for concurrent use.
type Tracker struct {
	config  TrackerConfig
	life    *protocol.Lifetime
	machine TermMachine
	engine  *engine.Engine
	monitor *survey.Monitor

	published published
}

// NewTracker returns a tracker. The caller must run Run.
func NewTracker(config TrackerConfig, life *protocol.Lifetime, machine TermMachine, engine *engine.Engine, monitor *survey.Monitor) *Tracker {
	return &Tracker{
		config: config, life: life, machine: machine, engine: engine, monitor: monitor,
		published: published{changed: make(chan struct{})},
	}
}

// Leadership reports whether this node leads now: Raft has elected it, its own state machine has applied the TermStart of the
// current term (R1), and the cluster has been created.
func (t *Tracker) Leadership() (term uint64, leading bool) {
	term, elected := t.engine.Elected()
	if !elected || !t.opened(term) {
		return term, false
	}
	return term, t.config.ClusterInit == nil || t.machine.ClusterID() != ""
}

// opened reports whether the machine has applied the TermStart of the term.
func (t *Tracker) opened(term uint64) bool {
	return t.machine.AppliedTerm() == term
}

// Run opens each term that this node wins and notifies the watchers, until the node stops.
func (t *Tracker) Run() {
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for {
		t.publish()
		if term, elected := t.engine.Elected(); elected {
			if !t.openTerm(term) && !t.life.Pause(termStartPause) {
				return
			}
			t.publish()
		}
		select {
		case <-t.engine.LeadershipSignals():
		case <-poll.C:
		case <-t.life.Context().Done():
			return
		}
	}
}

func (t *Tracker) publish() {
	term, leading := t.Leadership()
	if t.published.set(Leadership{Term: term, Leading: leading}) && leading {
		t.config.Logger.Info("became the leader", "term", term)
	}
}

// openTerm proposes the commands that start a term, if they are not applied yet. It returns false if it must be called
// again.
func (t *Tracker) openTerm(term uint64) bool {
	if !t.opened(term) {
		if t.monitor.ClockOff() { // it is about to hand over
			return false
		}
		if !t.monitor.Clocks().Agreed { // as after an outage, which the term's first entry should account for
			t.monitor.CompareClocks()
		}
		t.proposeSystem(t.config.TermStart(term))
		if t.machine.AppliedTerm() != term {
			return false
		}
	}
	if t.config.ClusterInit != nil && t.machine.ClusterID() == "" {
		t.proposeSystem(t.config.ClusterInit(term, t.monitor.CommonLevel()))
		return t.machine.ClusterID() != ""
	}
	return true
}

// proposeSystem proposes one of the node's own commands, and waits for the result or until the node stops. The caller checks the
// state machine for success.
func (t *Tracker) proposeSystem(command []byte) {
	entry := t.config.Pack([][]byte{command})
	t.engine.ObserveApply(t.life.Await(t.engine.Raft().Apply(entry, protocol.EnqueueTimeout)))
}

// Watch sends the current state, and the newest one after each change, until ctx ends or the node stops. Then it closes the
// channel. A slow reader may miss intermediate states, but never the last one.
func (t *Tracker) Watch(ctx context.Context) <-chan Leadership {
	states := make(chan Leadership)
	if t.life.Context().Err() != nil {
		close(states)
		return states
	}
	t.life.Go(func() {
		defer close(states)
		for {
			state, changed := t.published.get()
			select {
			case states <- state:
			case <-ctx.Done():
				return
			case <-t.life.Context().Done():
				return
			case <-changed:
				continue
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			case <-t.life.Context().Done():
				return
			}
		}
	})
	return states
}

// published is the state that was last announced to watchers.
type published struct {
	mu      sync.Mutex
	current Leadership    // guarded by mu
	changed chan struct{} // guarded by mu; closed and replaced at each change
}

func (p *published) get() (Leadership, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.current, p.changed
}

func (p *published) set(state Leadership) (changed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if state == p.current {
		return false
	}
	p.current = state
	close(p.changed)
	p.changed = make(chan struct{})
	return true
}
