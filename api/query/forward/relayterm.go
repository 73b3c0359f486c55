package forward

import (
	"context"
	"time"

	"github.com/hivellm/nexus/fsm"
)

// WhileTermLasts returns the context for a call to the leader of a term. It ends ResponseGrace after this node has applied a later
// term, since a leader that hangs closes no connection, unless abandon then returns false. The caller must call release.
func WhileTermLasts(ctx context.Context, machine *fsm.StateMachine, term uint64, abandon func() bool) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(ResponseGrace/4, func() { // most responses arrive sooner, and need no goroutine
		for ended := false; ; ended = machine.AppliedTerm() > term {
			wait := ResponseGrace / 4
			if ended {
				wait = ResponseGrace
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
			}
			if ended {
				if abandon() {
					cancel()
				}
				return
			}
		}
	})
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}
