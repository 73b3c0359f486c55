package transaction

import (
	"testing"

	"github.com/hivellm/nexus/api/txn/tx"
)

func TestTable_ForgetsEndedTransactionsOnly(t *testing.T) {
	numbers := table{isOpen: func(id tx.ID) bool { return id.Text == "open" }, entries: map[name]entry{}}
	open := numbers.add("key", entry{id: tx.ID{Text: "open"}})
	for range 100 * minSweep {
		if numbers.add("key", entry{}) <= 0 || len(numbers.entries) > 2+minSweep {
			t.Fatalf("%d entries for one open transaction, or a number that is not positive", len(numbers.entries))
		}
	}
	if _, found := numbers.find(name{"key", open}); !found {
		t.Error("the open transaction is forgotten")
	}
	if _, found := numbers.find(name{"another key", open}); found {
		t.Error("another key finds the transaction")
	}
}
