package exec

import (
	"fmt"

	"github.com/hivellm/nexus/graph/cypher/internal/dataflow"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// auditLimits gives a run without limits those of the tests' plan.
func (in *Inputs) auditLimits() {
	if dataflow.Audit != nil && in.MaxRows == 0 && in.MaxMemoryBytes == 0 {
		in.MaxRows = dataflow.Audit.MaxRows
		in.MaxMemoryBytes = dataflow.Audit.MaxMemoryBytes
	}
}

// auditNegative reports that more was released than had been charged.
func (r *run) auditNegative() {
	if dataflow.Audit != nil {
		dataflow.Audit.Report(r.program.text, fmt.Sprintf("the charged bytes are negative (%d held, %d built)", r.memory, r.built))
	}
}

// auditEnd reports bytes that a successful run still holds, beyond those of the queries around it. What expressions have
// built needs no release: it ends with the row.
func (r *run) auditEnd(outer int64) {
	if dataflow.Audit != nil && r.memory != outer {
		dataflow.Audit.Report(r.program.text, fmt.Sprintf("%d bytes are still held at the end", r.memory-outer))
	}
}

// auditPlan reports a plan that may read a slot before it is written.
func auditPlan(p *plan.Plan) {
	if dataflow.Audit == nil {
		return
	}
	if err := dataflow.Verify(p); err != nil {
		dataflow.Audit.Report(p.Query.Text, err.Error())
	}
}
