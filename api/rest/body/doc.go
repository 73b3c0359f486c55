// Package body reads JSON request bodies, strictly and without reflection.
//
// A walk:
//
//	Read        reads a body of bounded size
//	Text        decodes it by its byte order mark, and otherwise checks that it is UTF-8
//	Parse       bytes → Object: one JSON object without duplicate keys, nested at most 200 deep, with nothing after it
//	Object.Text, Object.Integer, …   typed fields; the first fault is kept
//	Object.End  returns the first fault, or reports an unknown field
//
// Invariants: a body that is too large is rejected before it is parsed; unknown fields and wrong types are errors. Faults
// never contain a value from the body.
//
// It must never know routes, principals or the service.
package body
