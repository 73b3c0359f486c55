package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// maxNamed is how many plans a finding names.
const maxNamed = 20

// planFacts are the plans that do not have the effect which an operator may expect.
type planFacts struct {
	// undefined counts the tenants of each plan that is not defined.
	undefined map[string]int
}

func planFactsOf(registry *fsm.Registry) planFacts {
	f := planFacts{undefined: map[string]int{}}
	for _, account := range registry.Tenants() {
		if _, err := registry.Plans().Lookup(account.Plan); err != nil && account.Status != tenancy.StatusDeleted {
			f.undefined[account.Plan]++
		}
	}
	return f
}

func checkPlans(f *facts) Finding {
	var plans []string
	for _, name := range slices.Sorted(maps.Keys(f.plans.undefined)) {
		plans = append(plans, fmt.Sprintf("%s (%s)", name, plural(f.plans.undefined[name], "tenant")))
	}
	if len(plans) == 0 {
		return OK.Because("every tenant's plan is defined")
	}
	return Warning.Because("not defined, so that no change of a plan reaches their tenants: %s", someOf(plans)).Next("nexus plan create NAME --from PLAN")
}

func someOf(names []string) string {
	if len(names) <= maxNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
}
