// Package client adapts the Go client, api/client, to the command line. Programs should use that package instead.
//
// It adds what is specific to commands: options from flags, a short retry policy, hints that name flags, exit codes, and
// the relay of the web console. Failover and the rules for retrying a request are those of api/client.
//
//	New         a client for some addresses and a key, which is never printed
//	Client.API  the typed methods; pass their errors through Adapt
//	Client.Do   one request and its undecoded response, for commands that print it
//
// It must never depend on what a command prints.
package client
