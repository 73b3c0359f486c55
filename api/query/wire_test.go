package query

import (
	"testing"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
)

// The messages as the previous release has them.
type (
	hopBefore struct {
		Term                  uint64
		ID                    command.RequestID
		KeyID                 string
		AuthVersion           uint64
		Function              string
		ReadOnly              bool
		Query                 string
		Parameters            []byte
		Database              string
		Consistency           statement.Consistency
		TimeoutMs             int64
		IdempotencyKey, Route string
		ArrivedMs             int64
	}
	txHopBefore struct {
		Step        transaction.Step
		Term        uint64
		KeyID       string
		AuthVersion uint64
		ID          string
		Spec        transaction.TxSpec
		ArrivedMs   int64
		Query       string
		Parameters  []byte
		Database    string
		TimeoutMs   int64
	}
)

// TestWire_ThePreviousReleaseUnderstands: during an upgrade, nodes of both releases forward to each other.
func TestWire_ThePreviousReleaseUnderstands(t *testing.T) {
	hop, step := &Hop{Query: "q", ArrivedMs: 7}, &transaction.TxHop{Query: "q", TimeoutMs: 7}
	hop.More.Format, step.More.Format = answer.Bolt5, answer.Bolt5
	var oldHop hopBefore
	var oldStep txHopBefore
	var newHop Hop
	var newStep transaction.TxHop
	for _, one := range []struct {
		name           string
		sent, received any
	}{
		{"a query of this release", hop, &oldHop}, {"a step of this release", step, &oldStep},
		{"a query of the previous release", &hopBefore{Query: "q", ArrivedMs: 7}, &newHop},
		{"a step of the previous release", &txHopBefore{Query: "q", TimeoutMs: 7}, &newStep},
	} {
		encoded, err := peer.Marshal(one.sent)
		if err == nil {
			err = peer.Unmarshal(encoded, one.received)
		}
		if err != nil {
			t.Errorf("%s: %v", one.name, err)
		}
	}
	if oldHop.ArrivedMs != 7 || oldStep.TimeoutMs != 7 || newHop.ArrivedMs != 7 || newStep.TimeoutMs != 7 {
		t.Errorf("received %+v, %+v, %+v and %+v, want the last field of each to be 7", oldHop, oldStep, newHop, newStep)
	}
}
