package query_test

import (
	"testing"

	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/fsm/command"
)

func TestIdempotencyKey_IgnoresOnlySkip(t *testing.T) {
	keyOf := func(s step.Step) command.IdempotencyKey {
		request := statement.Request{IdempotencyKey: "k", Parameters: bulk.StepParameters(s, bulk.Transfer{})}
		return *bulk.IdempotencyKey(&statement.Run{Input: statement.Input{Request: request}}, 0)
	}
	want := keyOf(step.Step{Data: []byte("a"), Number: 1}).Hash
	if keyOf(step.Step{Data: []byte("a"), Number: 1, Skip: true}).Hash != want {
		t.Error("Skip changes the hash, so a stopped import cannot be resumed with it")
	}
	if keyOf(step.Step{Data: []byte("b"), Number: 1}).Hash == want || keyOf(step.Step{Data: []byte("a"), Number: 2}).Hash == want {
		t.Error("different steps have the same hash")
	}
	if key := bulk.IdempotencyKey(&statement.Run{}, 0); key != nil {
		t.Errorf("a request without a key: got %+v, want nil", key)
	}
}
