package api_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/tenancy"
)

// TestService_RefusesEveryRequestWhenTheMonthIsUsedUp: every request with a cost is refused with the same quota, and free
// ones still work.
func TestService_RefusesEveryRequestWhenTheMonthIsUsedUp(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	account, key := c.Tenant(t, "ann")
	n := c.Nodes[0]
	s, ctx, ann := n.Service, t.Context(), apitest.Authenticate(t, n, key)
	begun, err := s.Transactions().Begin(ctx, ann, transaction.TxSpec{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.CreateDatabase(ctx, ann, "held", nil); err != nil {
		t.Fatal(err)
	}
	limits := tenancy.Limits{RequestsPerMonth: tenancy.LimitOf(1)}
	if _, err := s.Components().Tenants.Update(ctx, c.Operator(t, n), tenants.Change{ID: account.ID.String(), Limits: &limits}); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the month used up", func() bool {
		_, err := ask(n, key, statement.Request{Query: "RETURN 1 AS x"})
		return code(err) == apierror.QuotaExceeded
	})
	second := func(_ any, err error) error { return err }
	request := statement.Request{Principal: ann, Query: "RETURN 1 AS x", Route: "POST /tx/{id}", ArrivedMs: time.Now().UnixMilli()}
	for what, err := range map[string]error{
		"a statement": second(s.Transactions().Cypher(ctx, begun.ID, request, &answer{})), "a database": second(s.CreateDatabase(ctx, ann, "more", nil)),
		"a database dropped": s.DropDatabase(ctx, ann, "held", nil), "a tool": second(s.Tools().ToolSchema(ctx, ann, "", nil)),
	} {
		var refused *apierror.Error
		if !errors.As(err, &refused) || refused.Code != apierror.QuotaExceeded || refused.Quota != "requests_per_month" || refused.Limit != 1 || refused.RetryAfter() == 0 {
			t.Errorf("%s: got %v, want QUOTA_EXCEEDED for requests_per_month with limit 1", what, err)
		}
	}
	if err := s.Transactions().Rollback(ctx, ann, begun.ID); err != nil {
		t.Errorf("a rollback is free, but was refused: %v", err)
	}
	if _, err := s.Stats(ctx, ann, ""); err != nil {
		t.Errorf("statistics are free, but were refused: %v", err)
	}
	if looked := n.Figure("nexus_hub_events_total"); looked >= 0 {
		t.Error("there are hub metrics without a hub")
	}
}

// TestService_ANodeThatIsGrantedNoMore: the leader's machine hangs, so the node runs out of units before the month's limit
// is reached. The refusal must say that the request may be sent again, and contain the quota's numbers.
func TestService_ANodeThatIsGrantedNoMore(t *testing.T) {
	for quota, limits := range map[string]tenancy.Limits{
		"requests_per_month": {RequestsPerMonth: tenancy.LimitOf(100_000)}, "writes_per_month": {WritesPerMonth: tenancy.LimitOf(100_000), RequestsPerMonth: tenancy.NoLimit()},
	} {
		t.Run(quota, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newScene(t)
				p := apitest.Authenticate(t, s.follower, s.key)
				_, err := s.leader.Service.Components().Tenants.Update(t.Context(), s.Operator(t, s.leader), tenants.Change{ID: p.Tenant().String(), Limits: &limits})
				if err != nil {
					t.Fatal(err)
				}
				request := s.follower.Service.Pipeline().Begin(lifecycle.HTTP, "")
				request.Principal = p
				apitest.WaitFor(t, "the limit heeded", func() bool { standing, _ := request.Rate(t.Context()); return standing.Terms != nil })
				release := s.leader.Gate.Hold()
				defer release()
				charge := charger(s.follower.Service)
				for spent := 0; err == nil && spent < 100_000; spent++ {
					err = charge(t.Context(), p, true)
				}
				var refused *apierror.Error
				if !errors.As(err, &refused) || refused.Code != apierror.RateLimitExceeded || refused.Quota != quota || refused.Limit != 100_000 ||
					refused.Used >= refused.Limit || refused.ResetsAtMs == 0 || refused.RetryAfter() == 0 {
					t.Fatalf("got %+v, want a retryable refusal with the quota's numbers", err)
				}
				release()
				apitest.WaitFor(t, "more granted", func() bool { return charge(t.Context(), p, true) == nil })
			})
		})
	}
}
