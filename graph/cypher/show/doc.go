// Package show holds what the SHOW commands list.
//
// A walk: listing.go has the type Listing, which bind looks up by the words after SHOW, and the table of all of them. A
// listing is made from a table of columns, where each has its name, whether a command without YIELD returns it, and its
// value: schema.go for indexes and constraints, library.go for functions and procedures, server.go for what fn.Server
// knows. The columns and their order are those of Neo4j 5. A column without a value is always null: Nexus has no such fact.
//
// To add a listing: its columns, a line in the table, its last word in parse/show.go, and docs/reference/show.md, which a test
// compares.
//
// It must not depend on syntax, plans, tenants or wire formats.
package show
