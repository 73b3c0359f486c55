//go:build system

package upgrade

import (
	"context"
	"net/http"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const quotaLimit = 120

// quota is a tenant with a rate and a small monthly limit.
type quota struct {
	*cluster.Tenant
	admitted int
}

func newQuota(t *testing.T, ctx context.Context, c *cluster.Cluster, name string) *quota {
	t.Helper()
	k, err := c.Tenant(ctx, name, map[string]any{"requests_per_month": quotaLimit, "requests_per_second": 500, "burst": 30})
	if err != nil {
		t.Fatal(err)
	}
	return &quota{Tenant: k}
}

// send sends one request, and reports whether the month is used up.
func (q *quota) send(t *testing.T, ctx context.Context, n *cluster.Node) (exhausted bool) {
	t.Helper()
	answer, _, err := q.Cypher(ctx, n, cluster.Query{Text: "RETURN 1", Consistency: "local"})
	if err != nil {
		t.Fatalf("%s after %d requests: %v", q.Name, q.admitted, err)
	}
	q.admitted += int(answer.Cost.Requests)
	if p := answer.Problem; p != nil && p.Status != http.StatusTooManyRequests && p.Status != http.StatusServiceUnavailable {
		t.Fatalf("%s: %v", q.Name, answer.Err())
	}
	return answer.Problem != nil && answer.Problem.Code == "QUOTA_EXCEEDED"
}

// exhaust sends requests to the nodes in turn until one says that the month is used up. Exactly the limit must have been
// admitted by then.
func (q *quota) exhaust(t *testing.T, ctx context.Context, nodes []*cluster.Node) {
	t.Helper()
	err := cluster.Until(ctx, q.Name+" to be used up", func() (bool, error) {
		for before := -1; q.admitted > before; {
			before = q.admitted
			for _, n := range nodes {
				if q.send(t, ctx, n) {
					return true, nil
				}
			}
		}
		return false, nil
	})
	if err != nil || q.admitted != quotaLimit {
		t.Errorf("%s: %d requests were admitted (%v), want %d", q.Name, q.admitted, err, quotaLimit)
	}
}
