package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// maxNamed is how many plans or tenants a finding names.
const maxNamed = 20

// planFacts are the limits that do not have the effect which an operator may expect.
type planFacts struct {
	// undefined counts the tenants of each plan that is not defined.
	undefined map[string]int
	// unlimited names the tenants whose rate limits nothing at this feature level.
	unlimited []string
}

func planFactsOf(registry *fsm.Registry) planFacts {
	f := planFacts{undefined: map[string]int{}}
	for _, account := range registry.Tenants() {
		if _, err := registry.Plans().Lookup(account.Plan); err != nil && account.Status != tenancy.StatusDeleted {
			f.undefined[account.Plan]++
		}
		if account.EnforcedLimits().LacksBurst() {
			f.unlimited = append(f.unlimited, account.Name)
		}
	}
	return f
}

func checkPlans(f *facts) Finding {
	var faults, remedies, plans []string
	for _, name := range slices.Sorted(maps.Keys(f.plans.undefined)) {
		plans = append(plans, fmt.Sprintf("%s (%s)", name, plural(f.plans.undefined[name], "tenant")))
	}
	if len(plans) > 0 {
		faults = append(faults, "not defined, so that no change of a plan reaches their tenants: "+someOf(plans))
		remedies = append(remedies, "nexus plan create NAME --from PLAN")
	}
	if len(f.plans.unlimited) > 0 {
		faults = append(faults, "a rate without a burst limits nothing until feature level 22, and then gets twice the rate as its burst: "+someOf(f.plans.unlimited))
		remedies = append(remedies, "nexus tenant set NAME --burst N, or --requests-per-second none")
	}
	if len(faults) == 0 {
		return OK.Because("every tenant's plan is defined")
	}
	return Warning.Because("%s", strings.Join(faults, "; ")).Next(strings.Join(remedies, "; "))
}

func someOf(names []string) string {
	if len(names) <= maxNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
}
