package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
)

func TestIndexes_MoreThanAThousandWork(t *testing.T) {
	c := apitest.Start(t, 1)
	at := c.Leader(t)
	_, key := c.Tenant(t, "ann")
	for i := range 1000 {
		must(t, at, key, fmt.Sprintf("CREATE INDEX FOR (n:A) ON (n.p%d)", i))
	}
	must(t, at, key, "CREATE INDEX IF NOT EXISTS FOR (n:A) ON (n.p1)")
	const another = "CREATE CONSTRAINT FOR (n:A) REQUIRE n.id IS UNIQUE"
	must(t, at, key, another)
	must(t, at, key, "CREATE (:A {id: 1, p900: 2})")
	at.Stop(t)
	at.Restart(t)
	apitest.Authenticate(t, c.Leader(t), key)
	if _, err := ask(at, key, statement.Request{Query: "CREATE (:A {id: 1})"}); !strings.Contains(fmt.Sprint(err), "already") {
		t.Errorf("a duplicate after a restart: got %v", err)
	}
	if got := must(t, at, key, "MATCH (n:A {p900: 2}) RETURN n.id").text(); got != "[1]" {
		t.Errorf("got %s, want the node", got)
	}
}
