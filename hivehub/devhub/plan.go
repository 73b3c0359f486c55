package devhub

import (
	"github.com/hivellm/nexus/tenancy"
)

const (
	bytesPerMB = 1_048_576
	// defaultPlan is the plan of a new user.
	defaultPlan = "free"
)

// planLimits returns a plan's limits with the contract's names. Those of any but the default plans are left to the cluster.
func planLimits(name string) overrides {
	plan, err := tenancy.LookupPlan(name)
	if err != nil {
		return overrides{}
	}
	limits := plan.Limits
	return overrides{
		MaxNodes: limits.MaxNodes, MaxRelationships: limits.MaxRelationships, MaxGraphStorageMB: inMB(limits.MaxStorageBytes),
		RequestsPerSecond: limits.RequestsPerSecond, Burst: limits.Burst, RequestsPerMonth: limits.RequestsPerMonth,
		WritesPerMonth: limits.WritesPerMonth, MaxDatabases: limits.MaxDatabases, MaxQueryMs: limits.MaxQueryMs,
		MaxResultRows: limits.MaxResultRows, MaxQueryMemoryBytes: limits.MaxQueryMemoryBytes,
	}
}

// inMB converts bytes to megabytes, rounded down so that the limit is never above the plan's.
func inMB(limit tenancy.Limit) tenancy.Limit {
	if n, isNumber := limit.Number(); isNumber {
		return tenancy.LimitOf(n / bytesPerMB)
	}
	return limit
}
