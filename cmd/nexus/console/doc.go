// Package console serves the web console on a loopback address and relays its requests to one cluster.
//
// A one-time link opens a session (session.go). The browser keeps the session's token and sends it in a header; API keys
// stay in this process, and the page names them by id. Requests under /api/ go to the cluster with the named key
// (proxy.go). When the page drops a request, the connection to the node is closed, which ends a running query.
// Dropped files are read here, as nexus import reads them, and travel as steps (import.go).
//
// The page's source is in _web, where the Go tools do not look. "make console" builds it into dist, which is committed
// and embedded; "make console-check" compares the two and drives the page in Chromium.
//
// The package uses the public HTTP interface only, and must never decide what a key may do: the cluster does.
package console
