package operation

import (
	"context"
	"testing"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// TestOperation_RefusesWhatItCannotDecode: a malformed request or result is never taken for an empty one.
func TestOperation_RefusesWhatItCannotDecode(t *testing.T) {
	table := &Table{rows: map[string]row{}}
	Add(table, "test", tenancy.PermissionClusterWrite, func(context.Context, tenancy.Principal, string) (string, uint64, error) {
		t.Error("the operation ran with a malformed request")
		return "", 0, nil
	})
	if _, err := table.rows["test"].run(t.Context(), tenancy.Principal{}, []byte{0xc1}); err == nil {
		t.Error("a malformed request was accepted")
	}
	if _, _, err := Made[fsm.Database](fsm.Result{Index: 7, Value: &tenancy.Account{}}, nil); err == nil {
		t.Error("an account was accepted as a database")
	}
}
