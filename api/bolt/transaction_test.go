package bolt_test

import (
	"testing"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

type noRows struct{}

func (noRows) Columns([]string) error { return nil }
func (noRows) Row([]byte) error       { return nil }

func TestCommit_AfterTheTimeoutFailsOnlyIfItRollsBack(t *testing.T) {
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	for text, rolledBack := range map[string]bool{"CREATE ()": true, "CALL () { CREATE () } IN TRANSACTIONS": false} {
		held, err := n.Service.Transactions().Hold(w.context, apitest.Authenticate(t, n, w.key), transaction.TxSpec{})
		if err == nil {
			_, err = held.Cypher(w.context, statement.Request{Query: text}, noRows{})
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := bolt.CommitAfterTimeout(w.context, held); (err != nil) != rolledBack {
			t.Errorf("%s: got %v, want a failure = %v", text, err, rolledBack)
		}
	}
}

// The read has 10¹⁰ rows. With rand() it runs on the leader.
func TestDiscard_StopsAReadInATransaction(t *testing.T) {
	w := newWorld(t, 3)
	for _, n := range []*apitest.Node{w.cluster.Leader(t), w.cluster.Follower(t)} {
		for _, c := range []struct{ before, column string }{{"RETURN 1", "i"}, {"RETURN 1", "rand()"}, {"CREATE ()", "i"}} {
			tx := w.begin(w.session(w.driver("bolt", n), neo4j.SessionConfig{}), c.before)
			result, err := tx.Run(w.context, "UNWIND range(1, 100000) AS i UNWIND range(1, 100000) AS j RETURN "+c.column, nil)
			w.must(err)
			_, err = result.Consume(w.context)
			w.must(err)
			_, err = tx.Run(w.context, "CREATE ()", nil)
			w.must(err)
			w.must(tx.Commit(w.context))
		}
	}
}
