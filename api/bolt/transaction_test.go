package bolt_test

import (
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/bolt"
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
		if err := bolt.CommitAfterTimeout(w.context, held); (err != nil) != rolledBack {
			t.Errorf("%s: got %v, want a failure = %v", text, err, rolledBack)
		}
	}
}
