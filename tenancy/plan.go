package tenancy

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/pelletier/go-toml/v2"

	"github.com/hivellm/nexus/api/apierror"
)

// PlanUnlimited is the plan of a tenant that is created through /admin without one.
const PlanUnlimited = "unlimited"

// plansText is the embedded table of plans.
//
//go:embed plans.toml
var plansText []byte

// plansTable is plansText, parsed once. It panics if the embedded table is invalid.
var plansTable = sync.OnceValue(func() []Plan {
	plans, err := parsePlans(plansText)
	if err != nil {
		panic(fmt.Sprintf("embedded plans.toml: %v", err))
	}
	return plans
})

// Plan is a named set of limits, none of them absent.
type Plan struct {
	Name   string
	Limits Limits
}

// Plans lists the embedded plans in the order of their file. The caller owns the slice. Never use plans in Apply: another
// version of the program may embed different ones.
func Plans() []Plan { return slices.Clone(plansTable()) }

// LookupPlan finds an embedded plan by name; the error is an [*UnknownPlanError].
func LookupPlan(name string) (Plan, error) {
	for _, plan := range plansTable() {
		if plan.Name == name {
			return plan, nil
		}
	}
	return Plan{}, &UnknownPlanError{Plan: clip(name)}
}

// ResolveLimits completes explicit limits with those of an embedded plan, PlanUnlimited if the name is "". It returns the plan's name
// and the complete limits.
func ResolveLimits(planName string, explicit Limits) (string, Limits, error) {
	plan, err := PlanTable{}.Resolve(planName, explicit)
	return plan.Name, plan.Limits, err
}

// UnknownPlanError means that there is no plan with the name.
type UnknownPlanError struct {
	// Plan is the given name, shortened if it is long.
	Plan string
	// known lists the plans; "" for the embedded ones.
	known string
}

// Error implements error.
func (e *UnknownPlanError) Error() string {
	return fmt.Sprintf("unknown plan %q: expected one of %s", e.Plan, cmp.Or(e.known, planNames(plansTable())))
}

// APIError implements apierror.Coded.
func (e *UnknownPlanError) APIError() *apierror.Error {
	return apierror.New(apierror.BadRequest, "%s", e.Error())
}

// parsePlans parses a table of plans: [[plan]] with a name and every limit, each a non-negative integer or "none". Missing,
// unknown and mistyped fields and repeated names are errors.
func parsePlans(text []byte) ([]Plan, error) {
	var file struct {
		Plan []map[string]any `toml:"plan"`
	}
	decoder := toml.NewDecoder(strings.NewReader(string(text))).DisallowUnknownFields()
	if err := decoder.Decode(&file); err != nil {
		return nil, fmt.Errorf("plans: %w", err)
	}
	plans := make([]Plan, 0, len(file.Plan))
	for _, fields := range file.Plan {
		plan, err := parsePlan(fields)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(plans, func(other Plan) bool { return other.Name == plan.Name }) {
			return nil, fmt.Errorf("plans: %q is defined twice", plan.Name)
		}
		plans = append(plans, plan)
	}
	return plans, nil
}

func parsePlan(fields map[string]any) (Plan, error) {
	name, ok := fields["name"].(string)
	if !ok || name == "" || len(name) > MaxPlanName || !printable(name) {
		return Plan{}, fmt.Errorf("plans: a plan has no valid name")
	}
	plan := Plan{Name: name}
	for _, field := range requiredLimits {
		limit, err := parsePlanLimit(fields[field.name])
		if err != nil {
			return Plan{}, fmt.Errorf("plans: %s: %s: %w", name, field.name, err)
		}
		*field.of(&plan.Limits) = limit
	}
	if len(fields) != len(requiredLimits)+1 {
		return Plan{}, fmt.Errorf("plans: %s: unknown field", name)
	}
	return plan, nil
}

func parsePlanLimit(value any) (Limit, error) {
	switch value := value.(type) {
	case int64:
		if value < 0 {
			return Limit{}, fmt.Errorf("%d is negative", value)
		}
		return LimitOf(uint64(value)), nil
	case string:
		if value == "none" {
			return NoLimit(), nil
		}
	case nil:
		return Limit{}, fmt.Errorf("missing")
	}
	return Limit{}, fmt.Errorf("%v is neither a non-negative integer nor \"none\"", value)
}
