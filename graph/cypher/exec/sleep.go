package exec

import (
	"time"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

const (
	// maxWriteSleep is how long one write, or one batch, may sleep in all. The other writes to its database wait meanwhile.
	maxWriteSleep = time.Second
	// sleepSlice is the time between two checkpoints of a sleeping run.
	sleepSlice = 100 * time.Millisecond
)

// Sleep implements fn.Sleeper.
func (r *run) Sleep(d time.Duration) error {
	if r.draft != nil && r.inputs.writes {
		if d > maxWriteSleep-r.slept {
			return &fn.Error{
				Type: ast.SemanticError, Detail: "UnsupportedFeature",
				Message: "a query that writes can sleep for at most 1000 ms, since other writes wait for it: sleep in a query that only reads",
			}
		}
		r.slept += d
	}
	for began, left := time.Now(), d; left > 0; left = d - time.Since(began) {
		r.rest()
		timer := time.NewTimer(min(left, sleepSlice))
		select {
		case <-timer.C:
		case <-r.done:
			timer.Stop()
		}
		if err := r.checkpoint(); err != nil {
			return err
		}
	}
	return nil
}
