package dataflow

// This file lets tests check plans and the accounting of memory, without a change to each call. Nothing but package
// plantest sets it, so it is off in the product.

// AuditSettings say how runs are checked.
type AuditSettings struct {
	// MaxRows and MaxMemoryBytes are the limits of the runs that have none of their own.
	MaxRows, MaxMemoryBytes uint64
	// Report is called when the plan or the account of a query is wrong.
	Report func(query, problem string)
}

// Audit is nil unless runs are checked. It is set before the first query runs, and never changes afterwards.
var Audit *AuditSettings
