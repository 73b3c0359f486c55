// Package top ranks tenants for operators, by recent load, size, monthly usage or share of their limits.
//
//	view.go     GET /admin/top: collects the recent counters of all nodes and joins them with the registry and the ledger
//	rank.go     the orders, and the selection of a page
//	cursor.go   the position after a page
//	metrics.go  GET /metrics/tenants: this node's busiest tenants
//
// To add an order: a row in rank.go and a line in docs/reference/top.md.
//
// Invariants: a ranking loads no tenant and reads no disk. A cursor holds all state of a listing, so any node serves any page.
//
// It changes nothing, and knows no frontend.
package top
