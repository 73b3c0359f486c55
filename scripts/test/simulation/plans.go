package simulation

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// ownPlan is the name of the plan that the operator defines: pro, with another limit on nodes. Its tenants do not override that.
const ownPlan = "own"

// definePlan creates, changes or removes the operator's plan.
func definePlan(s step) {
	if s.ownNodes != 0 && s.flag("remove") {
		removePlan(s)
		return
	}
	nodes := choose(s, "nodes", 10, 50, 5000)
	if s.ownNodes == 0 {
		s.at().doneIf(apierror.ExitConflict).must("plan", "create", ownPlan, "--from", "pro", "--max-nodes", strconv.Itoa(nodes))
	} else {
		s.must("plan", "set", ownPlan, "--max-nodes", strconv.Itoa(nodes))
	}
	s.ownNodes = nodes
	for _, t := range s.tenants {
		if t.Plan.Name == ownPlan && (t.Status != model.Deleted || t.user != "") {
			t.Plan, t.announced = s.current(t.Plan), true
		}
	}
}

func removePlan(s step) {
	s.repair()
	if !slices.ContainsFunc(decode[types.TenantList](s.world, s.must("tenant", "ls")).Tenants, func(t types.Tenant) bool { return t.Plan == ownPlan }) {
		s.must("plan", "rm", ownPlan)
		s.ownNodes = 0
	} else if result := s.at().try("plan", "rm", ownPlan); result.Exit != apierror.ExitConflict {
		s.fail("command", "a plan has tenants, and its removal gives %s", result)
	}
}

// takePlan gives a tenant the operator's plan, and ends its override.
func takePlan(s step) {
	s.need(s.ownNodes != 0)
	t := s.working(func(t *tenant) bool { return t.user == "" })
	s.repair()
	checkPlans(s.world)
	s.must("tenant", "set", t.argument(), "--plan", ownPlan, "--max-nodes", "plan")
	t.Plan = model.Pro
	t.Plan.Name, t.Plan.Nodes = ownPlan, s.ownNodes
	awaitAccount(s.world, t)
}

// current returns the limits that a tenant from an earlier time has now. It keeps those of a plan that is gone.
func (w *world) current(plan model.Plan) model.Plan {
	if plan.Name == ownPlan && w.ownNodes != 0 {
		plan.Nodes = w.ownNodes
	}
	return plan
}

// checkPlans compares the plans of every cell with the model. There must be no faults. Listing spreads a cell's plans to the
// others, so the home comes last.
func checkPlans(w *world) {
	for _, c := range slices.Backward(w.cells) {
		w.eventually("plans", 2*spreadTime, func() string {
			list, nodes := decode[types.PlanList](w, w.at(c.hosts...).must("plan", "ls")), uint64(0)
			for _, plan := range list.Plans {
				if plan.Name == ownPlan {
					nodes, _ = plan.Limits.MaxNodes.Number()
				}
			}
			if nodes != uint64(w.ownNodes) || list.PendingTenants > 0 {
				return fmt.Sprintf("the operator's plan has %d nodes in %s, and %d tenants wait; want %d and none", nodes, c, list.PendingTenants, w.ownNodes)
			}
			return ""
		})
	}
}
