package apitest

import (
	"sync/atomic"

	"github.com/hivellm/nexus/raft/reserve"
)

// Disk is the state that a node reports for its disk; unknown until it is set.
type Disk struct{ state atomic.Value }

// Set sets the state.
func (d *Disk) Set(state reserve.State) { d.state.Store(state) }

// State implements raft.Disk.
func (d *Disk) State() reserve.State {
	state, _ := d.state.Load().(reserve.State)
	return state
}

// Await implements raft.Disk.
func (*Disk) Await() bool { return false }
