package fsm

import "github.com/hivellm/nexus/fsm/internal/watch"

type (
	// Watches is the table of requests that wait for the outcome of their command on this node (R10).
	Watches = watch.Table
	// Watch waits for the outcome of one request. It must be cancelled when it is no longer needed.
	Watch = watch.Watch
	// WatchOutcome is the result of a watch.
	WatchOutcome = watch.Outcome
	// OutcomeKind is how a watch ended.
	OutcomeKind = watch.OutcomeKind
)

// How a watch can end.
const (
	// OutcomeApplied: the machine has applied or refused the command. Result.Err tells which.
	OutcomeApplied = watch.OutcomeApplied
	// OutcomeLaterTerm: a later term began without the command, so it had no effect and never will.
	OutcomeLaterTerm = watch.OutcomeLaterTerm
	// OutcomeSnapshot: a snapshot replaced entries that may have contained the command. The outcome is unknown.
	OutcomeSnapshot = watch.OutcomeSnapshot
	// OutcomeClosed: the machine was closed, has too many watches, or has long had no leader. The outcome is unknown.
	OutcomeClosed = watch.OutcomeClosed
	// OutcomeDamaged: this node skipped the command, because its copy of the database is damaged. The outcome is
	// unknown.
	OutcomeDamaged = watch.OutcomeDamaged
)

// eventSink receives the command results and term changes of each committed batch.
type eventSink interface{ Notify([]watch.Event) }

// Watches returns the table of requests that wait for their commands.
func (m *Machine) Watches() *Watches { return m.watches }
