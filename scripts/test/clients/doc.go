// Package clients runs programs from npm against a follower of a cluster of real processes: the package @hivehub/nexus-sdk
// in both of its modes, and a client that is generated from /openapi.json. `make clients` installs them and runs the test.
package clients
