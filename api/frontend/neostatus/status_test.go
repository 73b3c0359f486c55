package neostatus

import (
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/apierror"
)

// Drivers must repeat a transaction exactly when that can help and does no harm.
func TestFailureCodes_AreRetriedAsRefusalsAre(t *testing.T) {
	for code, name := range failureCodes {
		retried := neo4j.IsRetryable(&neo4j.Neo4jError{Code: name})
		if want := code.Traits().Retryable; retried != want {
			t.Errorf("%s becomes %s: drivers retry it: %v, want %v", code, name, retried, want)
		}
	}
	for _, code := range apierror.Codes() {
		if _, ok := failureCodes[code]; !ok {
			t.Errorf("%s has no code of Neo4j", code)
		}
	}
}

func TestStatuses_AreNotRetried(t *testing.T) {
	for of, s := range statuses {
		if retried := neo4j.IsRetryable(&neo4j.Neo4jError{Code: s.code}); retried != (of == condition(apierror.ConditionDeadlock)) {
			t.Errorf("%v: drivers retry %s: %v", of, s.code, retried)
		}
	}
}

func TestTranslate_KeepsWhatWasCommitted(t *testing.T) {
	e := apierror.New(apierror.ConstraintViolation, "node 1 still has 2 relationships")
	e.More.Condition = apierror.NewCondition(apierror.ConditionConnectedNode, "1")
	if got := Translate(e.AfterBatches(3)).Message; !strings.Contains(got, "node<1>") || !strings.Contains(got, "3 batches") {
		t.Errorf("got %q", got)
	}
	e.More.Condition = apierror.NewCondition("OfALaterRelease")
	if got := Translate(e); got.Code != failureCodes[e.Code] || got.Message != e.Detail {
		t.Errorf("an unknown condition: got %v", got)
	}
}
