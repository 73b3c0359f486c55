package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

func TestDeprecated_StillAdmitAndDescribe(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	_, key := c.Tenant(t, "ann")
	s, p := n.Service, apitest.Authenticate(t, n, key)
	leave, err := s.Admit(t.Context(), p, tenancy.FunctionByPlan)
	if err != nil {
		t.Fatal(err)
	}
	leave()
	s.Count(p, admission.Traffic{BytesIn: 1})
	_, rateErr := s.Rate(t.Context(), p)
	if _, lookErr := s.Look(t.Context(), p); rateErr != nil || lookErr != nil {
		t.Errorf("Rate: %v, Look: %v, want both to admit", rateErr, lookErr)
	}
	if _, err = s.Admit(t.Context(), p, tenancy.FunctionTenantWrite); err == nil {
		t.Fatal("a tenant was admitted to an operator's permission")
	}
	if outcome, code := api.OutcomeOf(s.Explain(err)); outcome != audit.Denied || code != string(refusal.FunctionNotAllowed) {
		t.Errorf("got %s %s, want denied FUNCTION_NOT_ALLOWED", outcome, code)
	}
	if got, want := api.Denial(key), (audit.Record{Function: "authenticate", KeyID: p.KeyID(), Rows: -1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
