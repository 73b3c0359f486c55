package tenancy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MaxPlans bounds the plans of a service.
const MaxPlans = 256

// PlanTable is the replicated list of a service's plans. It is immutable, and zero until an operator changes a plan: then the
// embedded plans apply. Names compare without their case.
type PlanTable struct {
	// Revision rises with each change. Between cells, the table with the higher one wins.
	Revision uint64
	// Stored has all plans, the default ones too, unless the table is zero.
	Stored []Plan
}

// All returns the plans. The caller owns the slice. Like Lookup and Resolve, it must not be used in Apply.
func (t PlanTable) All() []Plan {
	if t.Revision == 0 {
		return Plans()
	}
	return slices.Clone(t.Stored)
}

// Lookup finds a plan; the error is an [*UnknownPlanError].
func (t PlanTable) Lookup(name string) (Plan, error) {
	plans := t.Stored
	if t.Revision == 0 {
		plans = plansTable()
	}
	if at := indexOfPlan(plans, name); at >= 0 {
		return plans[at], nil
	}
	return Plan{}, &UnknownPlanError{Plan: clip(name), known: planNames(plans)}
}

// Resolve completes explicit limits with those of a plan, PlanUnlimited if the name is "".
func (t PlanTable) Resolve(name string, explicit Limits) (Plan, error) {
	plan, err := t.Lookup(cmp.Or(name, PlanUnlimited))
	if err == nil {
		plan.Limits = explicit.Over(plan.Limits)
	}
	return plan, err
}

// LimitsOf returns the limits that an account should have: its own if the table does not store its plan.
func (t PlanTable) LimitsOf(account *Account) Limits {
	if at := indexOfPlan(t.Stored, account.Plan); at >= 0 {
		return account.Explicit.Over(t.Stored[at].Limits)
	}
	return account.Limits
}

// Check returns an error if a name is invalid or repeated, or a limit is absent.
func (t PlanTable) Check() error {
	if len(t.Stored) > MaxPlans {
		return fmt.Errorf("a service has at most %d plans", MaxPlans)
	}
	for i, plan := range t.Stored {
		if err := CheckPlanName(plan.Name); err != nil {
			return err
		}
		switch name := plan.Name; {
		case indexOfPlan(t.Stored, name) != i:
			return fmt.Errorf("plan %q is defined twice", name)
		case !plan.Limits.Resolved():
			return fmt.Errorf("plan %q lacks a limit", name)
		}
	}
	return nil
}

// CheckPlanName returns an error if name cannot be given to a plan. Names appear in paths and in lists of settings.
func CheckPlanName(name string) error {
	if strings.Trim(name, ".") == "" || len(name) > MaxPlanName || !printable(name) || name != strings.TrimSpace(name) || strings.ContainsAny(name, "/,=") {
		return fmt.Errorf(`%q is not a valid plan name: expected 1 to %d bytes of printable text without "/", "," and "=", or spaces around it`, clip(name), MaxPlanName)
	}
	return nil
}

func indexOfPlan(plans []Plan, name string) int {
	for i := range plans {
		if strings.EqualFold(plans[i].Name, name) {
			return i
		}
	}
	return -1
}

func planNames(plans []Plan) string {
	names := make([]string, len(plans))
	for i := range plans {
		names[i] = plans[i].Name
	}
	return strings.Join(names, ", ")
}

// DerivedKeys returns the plan's limit on derived keys. The default plans leave that out, because earlier releases read their
// tenants' accounts. Apply decides by their numbers, which therefore change only with a feature level.
func (p Plan) DerivedKeys() Limit {
	byDefault := uint64(MaxDerivedKeys)
	switch p.Name {
	case "pro":
		byDefault = 10_000
	case "enterprise", PlanUnlimited:
		byDefault = 100_000
	}
	return p.Limits.MaxDerivedKeys.Or(LimitOf(byDefault))
}
