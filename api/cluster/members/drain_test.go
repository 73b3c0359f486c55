package members

import (
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/raft/survey"
)

func TestDrain_SaysWhatHoldsIt(t *testing.T) {
	m, status := survey.Member{ID: "a", Name: "n1", Voter: true}, survey.Status{Leader: "b"}
	bearable, not := survey.Loss{Voters: 2, Answering: 2}, survey.Loss{Voters: 2, Answering: 1, Silent: []string{"n3"}}
	learner := m
	learner.Voter = false
	for _, one := range []struct {
		member survey.Member
		status survey.Status
		work   Work
		silent bool
		left   survey.Loss
		says   string
	}{
		{m, survey.Status{}, Work{}, false, bearable, "no leader"}, {m, status, Work{}, true, bearable, "does not answer"}, {m, status, Work{}, false, bearable, "not received the drain request"},
		{m, status, Work{Draining: true, Transactions: 2, Requests: 3}, false, bearable, "2 transactions"}, {m, status, Work{Draining: true, Requests: 3}, false, bearable, "3 requests"},
		{m, survey.Status{Leader: "a"}, Work{Draining: true}, false, bearable, "leadership"}, {m, status, Work{Draining: true}, false, not, "n3 does not"},
		{m, status, Work{Draining: true}, false, bearable, "demoted"}, {learner, status, Work{Draining: true}, false, bearable, "removed"},
	} {
		if got := heldBy(one.member, one.status, one.work, !one.silent, one.left); !strings.Contains(got, one.says) {
			t.Errorf("got %q, want it to contain %q", got, one.says)
		}
	}
	for says, left := range map[string]survey.Loss{
		"would leave no voter": {}, "of the 4 voters that remain 3 must answer, and 2 do (n3, n4 do not)": {Voters: 4, Answering: 2, Silent: []string{"n3", "n4"}},
	} {
		if got := quorumRefusal(m, left, "Draining"); got.Code != apierror.Conflict || !strings.Contains(got.Detail, says) || got.Hint == "" {
			t.Errorf("got %+v (hint %q), want a CONFLICT with a hint that contains %q", got, got.Hint, says)
		}
	}
}

// TestMembers_RefusesAnAmbiguousName: several nodes may have the same name, but ids are unique.
func TestMembers_RefusesAnAmbiguousName(t *testing.T) {
	status := survey.Status{Members: []survey.Member{{ID: "a", Name: "n1"}, {ID: "b", Name: "n1"}}}
	var refused *apierror.Error
	if _, err := findMember(status, "n1"); !errors.As(err, &refused) || refused.Code != apierror.Conflict || !strings.Contains(refused.Detail, "node's id") {
		t.Errorf("by a name that two nodes have: got %v, want a CONFLICT that recommends the id", err)
	}
	if m, err := findMember(status, "b"); err != nil || m.ID != "b" {
		t.Errorf("by id: got %+v and error %v, want node b", m, err)
	}
}
