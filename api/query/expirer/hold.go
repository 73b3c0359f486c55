package expirer

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// NowMs returns the Unix time by which data expires. Node.NowMs would not do: it keeps a believed jump after the clocks are corrected.
func NowMs(machine *fsm.StateMachine, node *raft.Node) int64 {
	return min(machine.Time().SettledMs, node.Clocks().NowMs)
}

// lag returns how far the time by which data expires is behind the clocks.
func lag(machine *fsm.StateMachine, node *raft.Node) time.Duration {
	return time.Duration(node.Clocks().NowMs-NowMs(machine, node)) * time.Millisecond
}

// Hold says why the cluster deletes nothing for a tenant now, or later than the clocks say; otherwise "". paused says that only an
// operator ends that.
func Hold(machine *fsm.StateMachine, node *raft.Node, tenant tenancy.ID) (reason string, paused bool) {
	if cause := machine.Expiries().ClusterPause(); cause != fsm.ClusterRuns {
		return fmt.Sprintf("Expiry is paused in the whole cluster, because %s: an operator ends that with nexus cluster expiry resume", cause), true
	}
	if isMoving(machine, tenant) {
		return "The tenant is moving to another cell", false
	}
	if behind := lag(machine, node); behind > time.Minute {
		return fmt.Sprintf("The cluster's time is %v behind its clocks, as after an outage, and has not followed them yet", behind.Round(time.Second)), false
	}
	return "", false
}

func isMoving(machine *fsm.StateMachine, tenant tenancy.ID) bool {
	residence, _ := machine.Registry().Residence(tenant)
	return residence.Phase == tenancy.PhaseLeaving || residence.Phase == tenancy.PhaseFenced
}

// Figures describe the expiry of a cluster.
type Figures struct {
	// Databases counts those with rules, and Paused has those with a pause of their own.
	Databases int
	Paused    []fsm.Place
	Cluster   fsm.ClusterPause
	// Oldest is the database that has been due for the longest time without a pause of its own, Overdue. That is 0 if none is due.
	Oldest  fsm.Place
	Overdue time.Duration
}

// Figures is Measure on this node.
func (e *Expirer) Figures() Figures { return Measure(e.config.Machine, e.config.Node) }

// Measure returns the figures as a node has applied them. It loads nothing.
func Measure(machine *fsm.StateMachine, node *raft.Node) Figures {
	x := machine.Expiries()
	nowMs := NowMs(machine, node)
	f := Figures{Databases: x.Count(), Paused: x.Paused(), Cluster: x.ClusterPause()}
	if due := x.Due(nowMs); len(due) > 0 {
		const maxOverdueMs = 100 * 366 * 24 * 60 * 60 * 1000 // fits a time.Duration
		f.Oldest = due[0].Place
		f.Overdue = time.Duration(min(nowMs-due[0].DueMs, maxOverdueMs)) * time.Millisecond
	}
	return f
}
