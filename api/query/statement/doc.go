// Package statement turns a request into a Run: a statement that is parsed, authorized, limited and admitted to execution.
// Auto-commit queries, statements of explicit transactions and import steps all start here.
//
//	Request, Summary, Sink   the client's side of a statement; api/query exports them
//	Input                    a Request with the fields that only nodes set
//	Preparer                 owns the plan cache; Prepare makes a Run from an Input
//	Run                      one execution on one node, with its limits and its entry among the running queries
//	RowSink                  encodes result rows for a Sink
//
// Invariants: the tenant comes from the principal and nothing else. The permission is that of the plan, unless the frontend
// names one (LAW 5). A Run holds an execution slot until End is called. A Run belongs to one request and has no lock.
//
// The package does not execute statements or forward them.
package statement
