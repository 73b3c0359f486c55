// Package leaks is the goroutine leak check for test packages that start gossip.
//
// memberlist does not wait for its probes when it shuts down: direct and indirect pings end by their own timeouts. The check
// waits for that, and ignores no goroutine because of it.
package leaks
