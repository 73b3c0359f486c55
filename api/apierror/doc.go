// Package apierror defines the errors that clients see: one Error type whose codes stand in one table.
//
//	New(code, text)       an error with a code of its own
//	Explainer.Explain     turns an error of a lower package into an Error; an unknown one becomes INTERNAL and is logged
//	Code.Traits           HTTP status, whether to retry, exit code, title
//
// To add a code: a constant and a row in code.go, a row in explain.go if an error of a lower package maps to it, and a row in
// docs/reference/errors.md.
//
// Invariants: a code means the same over HTTP, MCP and on the command line. An Error never contains user data, except what the
// caller sent.
package apierror
