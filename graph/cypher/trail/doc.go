// Package trail searches the paths that match a sequence of repeated patterns.
//
// A walk: route.go describes the pattern, and reads it as an automaton whose states are paired with nodes; every.go lists
// all matches of one repeated pattern, depth first; frontier.go finds the shortest walks, from one end or from both;
// select.go keeps those that repeat no relationship and that the caller accepts; where these were too few, remaining.go
// lists all paths if there are not many, and otherwise longer.go searches those of each end, which corridor.go narrows.
//
// Invariants: each match is passed on once, and those between two nodes in the order of their lengths; nothing recurses
// along a path; all work and memory are reported to the Graph, whose error ends a search.
//
// It must not depend on queries, rows or how a repetition is matched.
package trail
