// Package hosts gives each node of a test a host of its own: a network namespace and a small disk.
//
//	Enter     runs the test again in private network and mount namespaces, or skips it without root on Linux
//	Network   routes IP packets between the hosts' TUN devices, and drops or delays them in one direction
//	Mount     makes a disk; Fill takes all of its room
//
// Invariant: the machine's own network, mounts and clock are never changed, and no packet can leave. All that is made ends
// with the test's process. It must never know what runs on the hosts.
package hosts
