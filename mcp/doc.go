// Package mcp serves a tenant's graph as tools over the Model Context Protocol.
//
// A walk:
//
//	Handler.Serve    handles one HTTP request through the SDK; there are no sessions. api/rest has authenticated and admitted
//	                 it, and counts, times and audits it by Caller.Report (api/frontend/lifecycle)
//	gate             hides the tools that the key may not call; a profile shortens the list further
//	table            the tools, one row each: permission, description, hints, arguments, result, implementation
//	arguments        parses arguments and checks them against the row's fields
//	Service.Cypher   runs nearly every tool as one query, with the tool's function, charged and audited as usual
//	memory           the agents' memory: it reads through Service.View, and writes with one query
//	advice           hints for refused queries, notes for empty results
//	result           formats rows and errors: limited in size, with control characters escaped
//
// An example: an agent calls read_cypher with a query that deletes. The key has that tool's permission, so the call becomes a statement
// that may only read. Its plan writes, so it is refused before it runs, and the agent gets the error as the tool's result.
//
// Invariants: only tools in the table are served. A query counts as reading by its plan, not its text. Descriptions are
// constants without tenants' data. A key sees and calls exactly the tools of its permissions.
//
// It must never bypass the exported methods of api.Service.
package mcp
