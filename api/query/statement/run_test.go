package statement

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

func TestEndCause_OnTheWayToTheLeader(t *testing.T) {
	dropped := apierror.New(apierror.NotFound, "The database was dropped")
	for name, c := range map[string]struct{ cause, err, want error }{
		"dropped before a leader took it": {dropped, leader.ErrNone, dropped},
		"dropped after a leader took it":  {dropped, leader.ErrUnknownOutcome, leader.ErrUnknownOutcome},
		"no leader within its time limit": {&apierror.TimeLimitError{}, leader.ErrNone, leader.ErrNone},
		"no leader before the deadline":   {context.DeadlineExceeded, leader.ErrNone, leader.ErrNone},
	} {
		ctx, end := context.WithCancelCause(t.Context())
		end(c.cause)
		if got := new(Run).EndCause(ctx, c.err); !errors.Is(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestSetLimits_CapsTheTimeout(t *testing.T) {
	started := time.Unix(1000, 0)
	for _, c := range []struct {
		asked, want   time.Duration
		limit         string
		notifications int
	}{
		{0, time.Second, apierror.LimitQueryMs, 0},
		{time.Millisecond, time.Millisecond, apierror.LimitTimeout, 0},
		{time.Minute, time.Second, apierror.LimitQueryMs, 1},
	} {
		query, err := cypher.Prepare("RETURN 1")
		if err != nil {
			t.Fatal(err)
		}
		r := &Run{Input: Input{Request: Request{Timeout: c.asked}}, Query: query, Started: started}
		got := r.setLimits(tenancy.Limits{MaxQueryMs: tenancy.LimitOf(1000)}).Ends.Sub(started)
		if got != c.want || r.limit.Name != c.limit || len(r.Notifications) != c.notifications {
			t.Errorf("timeout %v: got %v by %s with %d notifications, want %+v", c.asked, got, r.limit.Name, len(r.Notifications), c)
		}
	}
}
