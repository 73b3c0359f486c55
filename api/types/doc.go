// Package types defines the request and response bodies of Nexus's HTTP interface (docs/HTTP.md).
//
// The server (api/rest), the Go client (api/client) and the command line all use these types, and /openapi.json is
// generated from them. The name of a type is the name of its OpenAPI schema, and these struct tags describe a field:
//
//	json   its name; a field without omitempty or omitzero is required, and may be null if it is a pointer
//	doc    its description, which every field needs; "make reference" writes it into docs/reference
//	enum   its allowed values
//	range  the least and greatest value of an integer in a request
//
// Timestamps are RFC 3339 strings in UTC; nil means "none" or "never". Later releases may add fields, so use keyed
// struct literals.
//
// The package must import only the standard library.
package types
