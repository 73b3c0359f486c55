package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/fsm/command"
)

// No quota counts what an idempotency record holds beside its rows, so that must be small.
func TestIdempotency_RecordsNoLongPlanOrError(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	account, key := c.Tenant(t, "records")
	var names, values []string
	for i := range 20 {
		name := fmt.Sprint("p", i, strings.Repeat("x", 4000))
		names, values = append(names, "n."+name), append(values, name+": 1")
	}
	create := "CREATE (:A {" + strings.Join(values, ", ") + "})"
	must(t, n, key, "CREATE CONSTRAINT FOR (n:A) REQUIRE ("+strings.Join(names, ", ")+") IS UNIQUE")
	must(t, n, key, create)
	for name, text := range map[string]string{"violation": create, "plan": "PROFILE MATCH (n:None) WHERE n.a = '" + strings.Repeat("y", 80_000) + "' DELETE n"} {
		if _, err := ask(n, key, statement.Request{Query: text, IdempotencyKey: name}); (err != nil) != (name == "violation") {
			t.Fatalf("%s: got the error %v", name, err)
		}
		record, found := n.Machine.PartRecord(account.ID, &command.IdempotencyKey{Key: name, Last: true})
		if !found {
			t.Fatalf("%s: there is no record", name)
		}
		if size := len(record.Stats) + len(record.Refusal); size > 5<<10 {
			t.Errorf("%s: the record has %d bytes", name, size)
		}
	}
}
