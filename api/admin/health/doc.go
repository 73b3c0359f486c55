// Package health tells an operator how the cluster is, and what to do about it.
//
//	Summarize          the status in one sentence, with the next step
//	Monitor.Diagnose   the doctor: asks every node for its examination, then runs the table of checks
//	Monitor.Collect    the same facts as metrics
//	Monitor.Watch      logs changes of the cluster's condition
//	Probe              the address for balancers, which needs no key
//	Top                ranks tenants by their load, size or usage
//
// A new check is a row in checks.go and one in docs/HEALTH.md. A new metric is a line in metrics.go and one in
// docs/reference/metrics.md.
//
// Invariants: all of it works without a leader; nothing here goes through the log. It must never know what a tenant stores.
package health
