package apitest

import (
	"sync"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm"
)

// ApplyGate pauses a node's state machine: while it is held, the log is replicated but no entry is applied.
type ApplyGate struct {
	mu      sync.Mutex
	held    chan struct{} // guarded by mu; not nil while held
	waiting int           // guarded by mu: number of batches blocked by the gate
}

// Hold closes the gate until release is called.
func (g *ApplyGate) Hold() (release func()) {
	held := make(chan struct{})
	g.mu.Lock()
	defer g.mu.Unlock()
	g.held = held
	return sync.OnceFunc(func() {
		g.mu.Lock()
		if g.held == held {
			g.held = nil
		}
		g.mu.Unlock()
		close(held)
	})
}

// Waiting reports whether the gate is blocking a batch of entries.
func (g *ApplyGate) Waiting() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.waiting > 0
}

func (g *ApplyGate) pass() {
	g.mu.Lock()
	held := g.held
	if held == nil {
		g.mu.Unlock()
		return
	}
	g.waiting++
	g.mu.Unlock()
	<-held
	g.mu.Lock()
	g.waiting--
	g.mu.Unlock()
}

// GatedMachine wraps a state machine so that Raft's calls of Apply wait at an ApplyGate.
type GatedMachine struct {
	*fsm.StateMachine
	Gate *ApplyGate
}

// Apply implements hraft.FSM.
func (m *GatedMachine) Apply(entry *hraft.Log) any {
	m.Gate.pass()
	return m.StateMachine.Apply(entry)
}

// ApplyBatch implements hraft.BatchingFSM.
func (m *GatedMachine) ApplyBatch(entries []*hraft.Log) []any {
	m.Gate.pass()
	return m.StateMachine.ApplyBatch(entries)
}
