package types

import (
	"fmt"
	"slices"
)

// Result is the outcome of a health check.
type Result string

// The results, from best to worst.
const (
	ResultOK      Result = "ok"
	ResultWarning Result = "warning"
	ResultFailure Result = "failure"
)

// Finding is the outcome of one check, for a node or for the cluster.
type Finding struct {
	Check  string `json:"check" doc:"The name of the check, such as quorum or disks."`
	Node   string `json:"node,omitempty" doc:"The node that it concerns. Absent for the whole cluster."`
	Result Result `json:"result" enum:"ok,warning,failure" doc:"The outcome of the check."`
	Why    string `json:"why" doc:"What was found."`
	Remedy string `json:"remedy,omitempty" doc:"What an operator should do."`
}

// Diagnosis is the response to GET /cluster/doctor.
type Diagnosis struct {
	Result   Result    `json:"result" enum:"ok,warning,failure" doc:"The worst result among the findings."`
	Findings []Finding `json:"findings" doc:"The outcome of each check."`
	Pending  bool      `json:"pending" doc:"A node is still verifying its data: repeat the request."`
}

// Add adds a finding.
func (d *Diagnosis) Add(check, node string, f Finding) {
	f.Check, f.Node = check, node
	d.Findings = append(d.Findings, f)
	if order := []Result{ResultOK, ResultWarning, ResultFailure}; slices.Index(order, f.Result) > slices.Index(order, d.Result) {
		d.Result = f.Result
	}
}

// Because returns a finding with the result.
func (r Result) Because(format string, args ...any) Finding {
	return Finding{Result: r, Why: fmt.Sprintf(format, args...)}
}

// Next returns the finding with a remedy.
func (f Finding) Next(remedy string) Finding {
	f.Remedy = remedy
	return f
}
