package bolt

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query"
)

type noRows struct{}

func (noRows) Columns([]string) error { return nil }
func (noRows) Row([]byte) error       { return nil }

func TestCommit_AfterTheTimeoutFailsOnlyIfItRollsBack(t *testing.T) {
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	for text, rolledBack := range map[string]bool{"CREATE ()": true, "CALL () { CREATE () } IN TRANSACTIONS": false} {
		held, err := n.Service.Transactions().Hold(w.context, apitest.Authenticate(t, n, w.key), query.TxSpec{})
		if err == nil {
			_, err = held.Cypher(w.context, query.Request{Query: text}, noRows{})
		}
		if err != nil {
			t.Fatal(err)
		}
		s := &session{context: w.context, out: &outbox{}, in: newInbox(nil, nil, nil, 0), tx: &transaction{held: held, ends: time.Now().Add(-time.Second)}}
		s.looking.Store(true) // there is no connection to watch
		if err := s.commit(nil); (err != nil) != rolledBack {
			t.Errorf("%s: got %v, want a failure = %v", text, err, rolledBack)
		}
		s.endTx()
	}
}
