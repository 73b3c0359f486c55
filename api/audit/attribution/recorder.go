package attribution

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
)

// What records show in the place of a permission, for changes that no request has asked for.
const (
	ByHub     = "hivehub.change"
	ByCluster = "cluster.change"
)

// followFor is how long the outcome of an abandoned command is awaited. The table of watches bounds their number.
const followFor = time.Minute

// Recorder attributes the changes of the commands that this node proposes. It is safe for concurrent use.
type Recorder struct {
	record func(audit.Record)

	mu        sync.Mutex
	abandoned []abandoned // guarded by mu
}

// abandoned is a command whose proposer has stopped waiting.
type abandoned struct {
	cause   *Cause
	command command.Command
	watch   *fsm.Watch
	until   time.Time
}

// NewRecorder returns a Recorder that writes its own records with record, which sets their time.
func NewRecorder(record func(audit.Record)) *Recorder { return &Recorder{record: record} }

// Applied attributes the changes of a command. cause may be nil.
func (r *Recorder) Applied(cause *Cause, c command.Command, result fsm.Result) {
	if result.Changes == nil {
		return
	}
	changes := describe(result.Changes)
	unasked := Origin{Function: ByCluster}
	switch c.(type) {
	case *command.HubChange, *command.HubPoll, *command.HubUpdate:
		unasked.Function = ByHub
	case *command.MoveTenant, *command.BeginArrival, *command.AddArrivingRecords, *command.SealArrival: // they create and delete a tenant in one cell only
		unasked.Action = "moveTenant"
	}
	r.attribute(cause, unasked, changes)
}

// Add attributes changes that have been described already.
func (r *Recorder) Add(cause *Cause, changes []Change) {
	r.attribute(cause, Origin{Function: ByCluster}, changes)
}

// attribute writes a record for each tenant and action, unless the request's own record will have the changes.
func (r *Recorder) attribute(cause *Cause, origin Origin, changes []Change) {
	if len(changes) == 0 || cause.collect(changes) {
		return
	}
	if cause != nil {
		origin = cause.Origin
	}
	key := func(c Change) [2]string { return [2]string{c.TenantID, cmp.Or(origin.Action, c.Action)} }
	for _, group := range groupBy(changes, key) {
		first := group[0]
		r.record(audit.Record{
			TenantID: first.TenantID, KeyID: origin.KeyID, RequestID: origin.RequestID, Function: origin.Function, Outcome: audit.OK,
			Action: cmp.Or(origin.Action, first.Action), Object: first.ID, Changes: fieldsIn(group), Rows: -1,
		})
	}
}

// Follow takes over the watch of a command that may yet be applied, so that a client cannot hide a change by disconnecting.
func (r *Recorder) Follow(cause *Cause, c command.Command, watch *fsm.Watch) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.abandoned = append(r.abandoned, abandoned{cause: cause, command: c, watch: watch, until: time.Now().Add(followFor)})
}

// Sweep attributes the changes of the followed commands that have been applied. It must be called periodically.
func (r *Recorder) Sweep() {
	var ended []abandoned
	r.mu.Lock()
	r.abandoned = slices.DeleteFunc(r.abandoned, func(a abandoned) bool {
		select {
		case <-a.watch.Done():
			ended = append(ended, a)
			return true
		default:
		}
		expired := time.Now().After(a.until)
		if expired {
			a.watch.Cancel()
		}
		return expired
	})
	r.mu.Unlock()
	for _, a := range ended {
		r.Applied(a.cause, a.command, a.watch.Outcome().Result)
	}
}
