// Package overload checks that overload slows a tenant down, and does nothing else. Three shipped nodes run in virtual time, near
// each other or 80 ms apart. Tenants on the plan free send a drawn mixture over Bolt, HTTP, MCP and RPC at 1 to 100 times their
// rate, while others leak connections and upload slowly, and strangers leave requests unfinished.
//
// The laws:
//   - Useful work reaches the rate, never exceeds it, and does not fall as the load rises. No node's sessions starve.
//   - A request fails only for the rate. What is billed is what has run, without the waits.
//   - The database has exactly the acknowledged writes.
//   - The audit log accounts for every refusal, in few lines.
//   - A neighbour and the operator get no error.
//   - Memory and connections stay within their bounds.
//
// Beside the written mixtures, `go test` draws one. `.ci/long models` draws six, and runs all at higher loads too.
package overload
