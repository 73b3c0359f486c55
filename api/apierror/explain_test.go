package apierror

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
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
		want Code
	}{
		{running.ErrFull, Overloaded}, {running.ErrMemory, Overloaded}, {meter.ErrFull, Overloaded}, {fsm.ErrMemoryFull, Overloaded},
		{fsm.ErrIdempotencyFull, Overloaded}, {graph.ErrBuilding, Overloaded}, {lane.ErrReserved, Overloaded}, {lane.ErrQueueFull, Overloaded},
		{tx.ErrTooMany, Overloaded}, {tx.ErrBusy, Overloaded}, {meter.ErrNoUnits, RateLimitExceeded}, {meter.ErrRate, RateLimitExceeded},
		{&fsm.IndexError{}, DatabaseUnavailable}, {&fsm.TooBigError{}, DatabaseUnavailable}, {&fsm.TooBigError{Growth: true}, Overloaded},
		{&graph.LimitError{}, QueryLimitExceeded}, {&tx.LimitError{}, QueryLimitExceeded}, {context.Canceled, QueryLimitExceeded},
		{context.DeadlineExceeded, QueryLimitExceeded}, {lane.ErrExpired, QueryLimitExceeded}, {&cypher.LimitError{Limit: "memory", Value: 1}, QueryLimitExceeded},
		{&tenancy.FunctionNameError{Name: "no.such"}, BadRequest}, {&tenancy.FunctionNameError{Name: "backup", Known: true}, BadRequest},
		{&tenancy.DatabaseNameError{Name: "No"}, BadRequest}, {&tenancy.UnknownPlanError{Plan: "golden"}, BadRequest},
		{&cypher.Error{Type: cypher.SyntaxError, Detail: cypher.DetailAlreadyExists}, AlreadyExists},
	} {
		got := explainTyped(c.err)
		if got == nil || got.Code != c.want {
			t.Errorf("%v is explained as %v, want code %s", c.err, got, c.want)
			continue
		}
		if status := got.Traits().Status; (status == 429 || status == 503) && got.RetryAfter() == 0 {
			t.Errorf("%v: %s has no RetryAfter", c.err, got.Code)
		}
	}
	if got := Code("NO_SUCH").Traits(); got != Internal.Traits() {
		t.Errorf("an unknown code has traits %+v, want those of INTERNAL", got)
	}
}

// Internal errors may contain file names and data of other tenants.
func TestExplain_InternalErrorsAreLoggedNotShown(t *testing.T) {
	var log strings.Builder
	x := NewExplainer(slog.New(slog.NewTextHandler(&log, nil)))
	const secret = "read /data/n1: torn page"
	shown := x.Explain(errors.New(secret))
	if shown.Code != Internal || strings.Contains(shown.Error()+shown.Hint, "page") || !strings.Contains(log.String(), secret) {
		t.Errorf("the client sees %q and the log %q, want %q in the log only", shown, log.String(), secret)
	}
}
