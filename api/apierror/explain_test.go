package apierror_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// Errors that take a full node, a slow disk or a race to provoke. Each needs its own code, and a retryable one says
// when to retry.
func TestExplain_CodesOfRareErrors(t *testing.T) {
	for _, c := range []struct {
		err  error
		want apierror.Code
	}{
		{running.ErrFull, apierror.Overloaded}, {running.ErrMemory, apierror.Overloaded}, {meter.ErrFull, apierror.Overloaded}, {fsm.ErrMemoryFull, apierror.Overloaded},
		{fsm.ErrIdempotencyFull, apierror.Overloaded}, {graph.ErrBuilding, apierror.Overloaded}, {writequeue.ErrReserved, apierror.Overloaded}, {writequeue.ErrQueueFull, apierror.Overloaded},
		{tx.ErrTooMany, apierror.Overloaded}, {tx.ErrBusy, apierror.Overloaded}, {meter.ErrNoUnits, apierror.RateLimitExceeded}, {meter.ErrRate, apierror.RateLimitExceeded},
		{&fsm.IndexError{}, apierror.DatabaseUnavailable}, {&fsm.TooBigError{}, apierror.DatabaseUnavailable}, {&fsm.TooBigError{Growth: true}, apierror.Overloaded},
		{&graph.LimitError{}, apierror.QueryLimitExceeded}, {&tx.LimitError{}, apierror.QueryLimitExceeded}, {context.Canceled, apierror.QueryLimitExceeded},
		{context.DeadlineExceeded, apierror.QueryLimitExceeded}, {writequeue.ErrExpired, apierror.QueryLimitExceeded}, {&cypher.LimitError{Limit: "memory", Value: 1}, apierror.QueryLimitExceeded},
		{&tenancy.PermissionNameError{Name: "no.such"}, apierror.BadRequest}, {&tenancy.PermissionNameError{Name: "backup", Known: true}, apierror.BadRequest},
		{&tenancy.DatabaseNameError{Name: "No"}, apierror.BadRequest}, {&tenancy.UnknownPlanError{Plan: "golden"}, apierror.BadRequest},
		{&cypher.Error{Type: cypher.SyntaxError, Detail: cypher.DetailAlreadyExists}, apierror.AlreadyExists},
	} {
		got := apierror.Of(c.err)
		if got == nil || got.Code != c.want {
			t.Errorf("%v is explained as %v, want code %s", c.err, got, c.want)
			continue
		}
		if status := got.Traits().Status; (status == 429 || status == 503) && got.RetryAfter() == 0 {
			t.Errorf("%v: %s has no RetryAfter", c.err, got.Code)
		}
	}
	if got := apierror.Code("NO_SUCH").Traits(); got != apierror.Internal.Traits() {
		t.Errorf("an unknown code has traits %+v, want those of INTERNAL", got)
	}
}

// Internal errors may contain file names and data of other tenants.
func TestExplain_InternalErrorsAreLoggedNotShown(t *testing.T) {
	var log strings.Builder
	x := apierror.NewExplainer(slog.New(slog.NewTextHandler(&log, nil)))
	const secret = "read /data/n1: torn page"
	shown := x.Explain(errors.New(secret))
	if shown.Code != apierror.Internal || strings.Contains(shown.Error()+shown.Hint, "page") || !strings.Contains(log.String(), secret) {
		t.Errorf("the client sees %q and the log %q, want %q in the log only", shown, log.String(), secret)
	}
}
