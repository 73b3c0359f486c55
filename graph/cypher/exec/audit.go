package exec

import (
	"fmt"

	"github.com/hivellm/nexus/graph/cypher/internal/audit"
	"github.com/hivellm/nexus/graph/cypher/internal/dataflow"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// auditLimits gives a run without limits those of the tests' plan.
func (in *Inputs) auditLimits() {
	if audit.Active != nil && in.MaxRows == 0 && in.MaxMemoryBytes == 0 {
		in.MaxRows, in.MaxMemoryBytes = audit.Active.MaxRows, audit.Active.MaxMemoryBytes
	}
}

// auditNegative reports that more was released than had been charged.
func (r *run) auditNegative() {
	if audit.Active != nil {
		audit.Active.Report(r.program.text, fmt.Sprintf("the charged bytes are negative (%d held, %d built)", r.memory, r.built))
	}
}

// auditEnd reports bytes that a successful run still holds, beyond those of the queries around it. What expressions have
// built needs no release: it ends with the row.
func (r *run) auditEnd(outer int64) {
	if audit.Active != nil && r.memory != outer {
		audit.Active.Report(r.program.text, fmt.Sprintf("%d bytes are still held at the end", r.memory-outer))
	}
}

// auditPlan reports a plan that may read a slot before it is written.
func auditPlan(p *plan.Plan) {
	if audit.Active == nil {
		return
	}
	if err := dataflow.Verify(p); err != nil {
		audit.Active.Report(p.Query.Text, err.Error())
	}
}
