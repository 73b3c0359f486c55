// Package plantest makes all queries of a test binary run under the limits of the smallest plan, unless they set their own,
// and panic if their plan fails dataflow.Verify, or if their charged bytes go negative or are not all released at the end. A test
// file imports it for this effect.
package plantest

import "github.com/hivellm/nexus/graph/cypher/internal/dataflow"

// The limits of the plan "free" in tenancy/plans.toml, which graph/cypher must not import.
const (
	maxRows        = 10_000
	maxMemoryBytes = 64 << 20
)

func init() {
	dataflow.Audit = &dataflow.AuditSettings{
		MaxRows: maxRows, MaxMemoryBytes: maxMemoryBytes,
		Report: func(query, problem string) { panic(problem + " in the query: " + query[:min(len(query), 300)]) },
	}
}
