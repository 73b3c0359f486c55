package query

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/fsm"
)

// TestOutcome_WhatIsNotKnownIsNeverCalledFailed (R10), for a forwarded write.
func TestOutcome_WhatIsNotKnownIsNeverCalledFailed(t *testing.T) {
	for _, one := range []struct {
		outcome fsm.WatchOutcome
		want    error
	}{
		{fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Err: fsm.ErrDatabaseUnknown}}, fsm.ErrDatabaseUnknown},
		{fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Err: fsm.ErrConflict}}, fsm.ErrConflict},
		{fsm.WatchOutcome{Kind: fsm.OutcomeLaterTerm}, leader.ErrNotTaken},
		{fsm.WatchOutcome{Kind: fsm.OutcomeSnapshot}, leader.ErrUnknownOutcome},
		{fsm.WatchOutcome{Kind: fsm.OutcomeClosed}, leader.ErrUnknownOutcome},
		{fsm.WatchOutcome{Kind: fsm.OutcomeDamaged}, leader.ErrUnknownOutcome},
	} {
		if _, err := (&Engine{}).deliverOutcome(&statement.Run{}, one.outcome, nil); !errors.Is(err, one.want) {
			t.Errorf("%+v: got %v, want %v", one.outcome, err, one.want)
		}
	}
}

// TestRemote_RejectsMalformedMessages: a malformed response or request is an error, never an empty value.
func TestRemote_RejectsMalformedMessages(t *testing.T) {
	if _, err := decodeSummary([]byte{0xc1}); err == nil {
		t.Error("a malformed summary was accepted")
	}
	var refused *apierror.Error
	if _, err := (&Hop{Function: "no.such"}).permission(); !errors.As(err, &refused) || refused.Code != apierror.NotFound {
		t.Errorf("an unknown permission: got %v, want NOT_FOUND", err)
	}
}
