// Package benchtest lets scripts/bench run the benchmark of `nexus bench --tenants`, whose package is internal. Like the other
// test helpers, it is no stable API, and no product code imports it.
package benchtest

import "github.com/hivellm/nexus/cmd/nexus/internal/tenantbench"

// The types are documented in package tenantbench.
type (
	Access    = tenantbench.Access
	GroupSpec = tenantbench.GroupSpec
	Options   = tenantbench.Options
	Result    = tenantbench.Result
)

// The ways to choose a tenant.
const Uniform, Zipf = tenantbench.Uniform, tenantbench.Zipf

// The functions of package tenantbench.
var Run, Workloads = tenantbench.Run, tenantbench.Workloads
