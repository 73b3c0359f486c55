// Package survey collects the state of all members into a Status: roles, lag, disks, clocks and feature levels.
//
// Monitor.Status asks the members now. Monitor.Run does that every second or two and caches the result, which serves the
// checks that must not wait for the network: whether data may grow (R28), and whether this node's clock is off (R29).
//
// Invariants: a survey takes at most Timeout, and a member that does not answer is reported, not waited for. A cached Status
// is immutable. The package only observes; it changes neither leadership nor membership.
package survey
