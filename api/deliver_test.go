package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	queries "github.com/hivellm/nexus/api/txn/running"
)

// noMemory is the sink of a frontend that may not buffer another row.
type noMemory struct{ answer }

func (*noMemory) Row([]byte) error { return queries.ErrMemory }

func TestWrite_IsNotRetryableOnceApplied(t *testing.T) {
	c := apitest.Start(t, 3)
	_, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		request := statement.Request{Principal: apitest.Authenticate(t, n, key), Query: "CREATE (n:Once) RETURN n"}
		_, err := n.Service.Cypher(t.Context(), request, &noMemory{})
		wantCode(t, "at "+n.Name, err, apierror.AnswerLost)
	}
}
