// Package benchtest lets scripts/bench run the benchmark of `nexus bench --tenants`, whose package is internal. Like the other
// test helpers, it is no stable API, and no product code imports it.
package benchtest

import "github.com/hivellm/nexus/cmd/nexus/internal/tenantbench"

// The types are documented in package tenantbench.
type (
	Access     = tenantbench.Access
	Driver     = tenantbench.Driver
	Group      = tenantbench.Group
	GroupSpec  = tenantbench.GroupSpec
	Options    = tenantbench.Options
	Population = tenantbench.Population
	Result     = tenantbench.Result
	Tally      = tenantbench.Tally
	Workload   = tenantbench.Workload
)

// The ways to choose a tenant.
const Uniform, Zipf = tenantbench.Uniform, tenantbench.Zipf

// The functions of package tenantbench.
var NewPopulation, Run, Workloads = tenantbench.NewPopulation, tenantbench.Run, tenantbench.Workloads
