// Package apierror defines the errors that clients see: one Error type, whose codes stand in one table. Every package may import it, and
// gives its own errors their code.
//
//	New                  an error with a code and a text, for one occasion
//	Sentinel, Define     an error to compare with errors.Is
//	Coded                an error type with data, which has the method APIError
//	Explainer.Explain    turns any error into an Error; an unknown one becomes INTERNAL and is logged
//	Code.Traits          HTTP status, whether to retry, exit code, title
//
// To add a code, add a constant and a row in code.go, and a row in docs/reference/errors.md.
//
// Invariants: a code means the same over HTTP, MCP and on the command line. An Error never contains user data, except what the
// caller sent.
package apierror
