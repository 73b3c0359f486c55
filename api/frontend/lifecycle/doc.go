// Package lifecycle admits, counts, times and audits the requests of all frontends: REST, Bolt and RPC call it, and an MCP
// message is a REST request.
//
//	Pipeline.Begin         starts the clock; the frontend then sets the principal and the permission, or rejects the credential
//	Request.Admit          Enter, then Rate; REST calls the two itself, before it reads the body
//	 ├ Request.Enter       permission 403 → audit log writable 503 → node not draining 503
//	 └ Request.Rate        the tenant's rate 429
//	Pipeline.CountTraffic  adds bytes to the tenant's usage
//	Request.Finish         updates the frontend's metrics and the tenant's recent load, and writes the audit record
//
// The monthly quota is not charged here: only the code that runs a request knows its cost (admission.Gate.Charge).
//
// To add a frontend: a constant in pipeline.go, its metrics in metrics.go and docs/reference/metrics.md, and a client in
// frontends_test.go, which runs the permission matrix over all of them.
//
// Invariants: a request is finished at most once, and has one audit record at most, unless its changes need more. No label of a metric identifies a tenant.
// Beginning and admitting a request allocate nothing here.
//
// It knows no wire format, and nothing of what a request does.
package lifecycle
