// Package client is the Go client for Nexus's HTTP interface. docs/CLIENTS.md is its guide.
//
//	c, err := client.New(client.Config{Endpoints: []string{"127.0.0.1:15474"}, APIKey: key})
//	...
//	result, err := c.Query(ctx, "MATCH (p:Person {name: $name}) RETURN p", client.Params{"name": "Ada"})
//
// [Client.Query] and [Client.Stream] run one query as a transaction of its own. [Client.ExecuteWrite] runs a function in
// a transaction and retries it on conflicts; [Client.Begin] leaves that to the caller. [Client.Admin] has the operator's
// routes, and [Client.Do] reaches any other. Request and response bodies are defined in package api/types.
//
// # Failover and retries
//
// Every node serves every request. The client stays with one endpoint until it fails, then tries the others in order,
// and backs off when all have failed. Retries end after [Config.MaxRetryTime] or with the context.
//
// # Errors
//
// An [*UnknownOutcomeError] means that a write may or may not have been applied. Check for it first, or use [ErrorCode],
// because it wraps the error that ended the retries. Otherwise an [*Error] is the server's response, and an
// [*UnreachableError] means that no endpoint responded.
//
// # Invariants
//
//   - A request that may have been executed is sent again only if that cannot apply it twice: it has no effect, has an
//     idempotency key, or is a commit.
//   - Once an attempt may have been executed, the call returns an [*UnknownOutcomeError] unless a later response settles
//     the outcome.
//   - Every body or row that is held in memory is bounded.
//   - The API key is sent only in a header and appears in no error.
//
// The package must import only the standard library and api/types.
package client
