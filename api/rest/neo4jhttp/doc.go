// Package neo4jhttp answers the requests of Neo4j's two HTTP interfaces, the transactional HTTP API and the Query API, once
// package rest has admitted them (docs/NEO4J.md).
//
//	Exchange.Serve      reads a request, runs its statements and writes the response (exchange.go)
//	 ├ dialect          what differs between the two: transactional.go, query.go, with typed parameters in typed.go
//	 ├ transaction.go   begins, resumes, commits and rolls back; api/query/transaction has the numbers of open transactions
//	 ├ output           buffers the response, and streams a large one; package answer has encoded the rows
//	 └ failure.go       errors, with the codes of api/frontend/neostatus
//	shapes.go           the bodies, for encoding/json and /openapi.json
//	discovery.go        what GET / tells Neo4j's clients, and the URLs in responses
//
// Invariants: each statement counts against the rate, is charged and has an audit record, as if it were a request of its own.
// A statement that fails ends its transaction. A code that clients retry is never sent for a request that has left changes. A
// response that is cut off is not valid JSON.
//
// It knows no rule of permissions or quotas, and keeps nothing between requests.
package neo4jhttp
