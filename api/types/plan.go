package types

// PlanRequest is the body of POST /admin/plans.
type PlanRequest struct {
	Name   string `json:"name" doc:"The plan's name."`
	From   string `json:"from,omitempty" doc:"The plan whose limits are copied, by default free."`
	Limits Limits `json:"limits,omitzero" doc:"Those that are given replace the copied ones."`
}

// PlanChange is the body of PATCH /admin/plans/{name}. Unset limits stay unchanged.
type PlanChange struct {
	Limits Limits `json:"limits" doc:"The limits to change. The others stay as they are."`
}

// TenantPlan is a named set of limits.
type TenantPlan struct {
	Name    string `json:"name" doc:"The plan's name."`
	Limits  Limits `json:"limits" doc:"The limits of its tenants, unless they have overrides."`
	Default bool   `json:"default" doc:"One of the four default plans, which cannot be removed."`
	Tenants int    `json:"tenants" doc:"The number of tenants that have this plan."`
}

// UnknownPlan is a plan that tenants name, but that is not defined.
type UnknownPlan struct {
	Name    string `json:"name" doc:"The plan's name."`
	Tenants int    `json:"tenants" doc:"The number of tenants that have this plan."`
}

// PlanList is the response to GET /admin/plans. It counts the tenants of all cells.
type PlanList struct {
	Plans          []TenantPlan  `json:"plans" doc:"The default plans and the operator's own."`
	UnknownPlans   []UnknownPlan `json:"unknown_plans,omitempty" doc:"Plans that tenants name, but that are not defined."`
	PendingTenants int           `json:"pending_tenants" doc:"The tenants that a change of their plan has yet to reach."`
	MissingCells   []string      `json:"missing_cells,omitempty" doc:"The cells that did not answer. Their tenants are not counted."`
}
