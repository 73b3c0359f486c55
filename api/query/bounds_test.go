package query

import (
	"context"
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
)

func TestEndCause_OnTheWayToTheLeader(t *testing.T) {
	dropped := refusal.New(refusal.NotFound, "The database was dropped")
	for name, c := range map[string]struct{ cause, err, want error }{
		"dropped before a leader took it": {dropped, leader.ErrNone, dropped},
		"dropped after a leader took it":  {dropped, leader.ErrUnknownOutcome, leader.ErrUnknownOutcome},
		"no leader within its time limit": {&refusal.TimeLimitError{}, leader.ErrNone, leader.ErrNone},
		"no leader before the deadline":   {context.DeadlineExceeded, leader.ErrNone, leader.ErrNone},
	} {
		ctx, end := context.WithCancelCause(t.Context())
		end(c.cause)
		if got := new(run).endCause(ctx, c.err); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
