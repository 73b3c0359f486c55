// Package openapi writes an OpenAPI 3.1 document from routes and the Go types of their bodies.
//
// A walk:
//
//	Describe   an Operation: its id and summary, then Query, Header, Takes, Returns
//	API.JSON   the document; each named struct becomes a component, each error code a value of its status's response
//
// A struct is described as encoding/json writes it. A field with omitempty or omitzero is optional; any other is required,
// and may be null if it is a pointer. The tags doc and enum add a description and the allowed values. A type that encodes
// itself must have a schema in API.Custom.
//
// It must never know handlers, principals or the service.
package openapi
