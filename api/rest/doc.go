// Package rest is the HTTP interface of api.Service.
//
// A walk:
//
//	routes             the only table {method, path, permission, handler, doc}; nothing else is served (LAW 5)
//	(package types)    the bodies of requests and responses, shared with the Go client and the command line
//	referenceOf        /openapi.json, from that table; the tests hold each request and response against it
//	Server.admit       X-Request-Id → authenticate 401 → freshness 503 → tenant 403, before routing
//	 (echo's router)   404, 405
//	Server.serve       permission 403 → body size 413 → rate 429 → parameters 400 → the handler: body format 400 → the service
//	strict.go          refuses the parameters, headers and bodies that a route does not have
//	retry.go           honours Idempotency-Key on every route
//	…Handlers          a type for each subject, in the file of its name: tenants, keys, restores, cells, plans, cluster, …
//	lifecycle.go       what api/frontend/lifecycle, which admits, counts and audits the request, is told about it
//	json, ndjson       the result of a query; rows are copied as the service encoded them
//	neo4j.go           Neo4j's HTTP interfaces under /db, which package internal/neo4jhttp answers
//	problem            errors as application/problem+json; statuses come from package apierror
//
// Invariants: no path is answered without a valid key, not even an unknown one; an incomplete JSON response always ends with a
// closed connection; an NDJSON response ends with a summary or an error, or is cut off; all input is bounded.
//
// It must never decide about permissions, evaluate queries, or know the packages below the service.
package rest
