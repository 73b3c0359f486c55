// Package bind does the semantic analysis: it resolves each name to a symbol and reports what is wrong with a query
// before it runs.
//
// A walk: bind.go is the entry point and joins the parts of a UNION; scope.go holds names; types.go what is known about
// a value's type at compile time; there is one file per clause, which produces its bound form (query.go); pattern.go
// binds patterns; expr.go checks expressions; projection.go splits a projection into grouping keys and items with
// aggregates; grouping.go binds what is computed after rows were grouped, and sharing.go makes it read what the projection
// has computed; subquery.go binds patterns and queries within expressions.
//
// Invariants: names are resolved first, and expressions are compared by their structure over symbols, never by their text;
// every symbol has a slot of its own in the single row of the whole query, so no two clauses write to the
// same slot; a bound query is immutable; errors are *ast.Error with openCypher's types and details.
//
// It must not depend on graphs, counts, the values of parameters or how a plan runs.
package bind
