package types

// PlanRequest is the body of POST /admin/plans.
type PlanRequest struct {
	Name   string `json:"name"`
	From   string `json:"from,omitempty" doc:"The plan whose limits are copied, by default free."`
	Limits Limits `json:"limits,omitzero" doc:"Those that are given replace the copied ones."`
}

// PlanChange is the body of PATCH /admin/plans/{name}. Unset limits stay unchanged.
type PlanChange struct {
	Limits Limits `json:"limits"`
}

// TenantPlan is a named set of limits.
type TenantPlan struct {
	Name    string `json:"name"`
	Limits  Limits `json:"limits"`
	Default bool   `json:"default" doc:"One of the four default plans, which cannot be removed."`
	Tenants int    `json:"tenants"`
}

// UnknownPlan is a plan that tenants name, but that is not defined.
type UnknownPlan struct {
	Name    string `json:"name"`
	Tenants int    `json:"tenants"`
}

// PlanList is the response to GET /admin/plans. It counts the tenants of all cells.
type PlanList struct {
	Plans          []TenantPlan  `json:"plans"`
	UnknownPlans   []UnknownPlan `json:"unknown_plans,omitempty"`
	PendingTenants int           `json:"pending_tenants" doc:"The tenants that a change of their plan has yet to reach."`
	MissingCells   []string      `json:"missing_cells,omitempty" doc:"The cells that did not answer. Their tenants are not counted."`
}
