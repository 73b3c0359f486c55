// Package querystats counts the queries that have run on this node, by database and shape, for the last one to two hours.
//
// A shape's figures are kept in two generations. When an hour ends, the older one is dropped. Hours count from the table's
// creation on the monotonic clock, so a change of the node's time has no effect.
//
// Memory is bounded for each tenant and for the node. To make room, a shape is folded into its database's row "other", which has
// the zero shape. So the sum of a database's rows stays right. For example, a tenant's 101st shape displaces the one of its 100
// that has taken the least processor time; and in a full table, any new shape displaces that of the tenant which holds the most.
//
// Invariants: counting a known shape allocates nothing. A row refers to no request, graph or value. Rows are lost only if the
// table holds nothing but rows "other", which takes over 100 000 active databases.
//
// Nothing here is replicated, stored or billed, and the package checks no permission.
package querystats
