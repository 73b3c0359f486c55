// Package plan decides how to run a bound query.
//
// make.go turns clauses into a pipeline of operators (op.go). rewrites.go lists the rewrites in their order, and each can be switched off. For MATCH:
//
//  1. normalform.go gives conditions one shape, with the help of the parameters (parameters.go), and labeltests.go moves labels
//     into the pattern. normalize.go makes one query graph of consecutive clauses, and moves conditions into it.
//  2. match.go plans it in the order of its text. start.go chooses how a node is found: by index.go, typedindex.go, union.go, or a
//     scan that hashjoin.go may replace. filter.go checks each condition as early as possible, path.go builds the paths that
//     they read, and recheck.go keeps their errors where they are written.
//  3. joinorder.go searches for a cheaper order, which may begin with a semi-join (semijoin.go) and end by counting branches
//     (branches.go, pairs.go, nestedcounts.go). cost.go prices its steps, cardinality.go estimates their rows from statistics.go, and risk.go rejects
//     an order that would cost much if they were wrong. degrees.go has the run measure nodes with keys. orderedstart.go may begin at the index of a later ORDER BY (wanted.go).
//  4. The next projection (project.go) may prune variable-length searches (prune.go), read an index in order (sorted.go), drop
//     rows that LIMIT will not need (cutoff.go), compute its items late (late.go), or add a shortcut (shortcut.go).
//
// scangroups.go replaces a whole scan of which only labels and types are read.
// filled.go corrects the statistics for what the statement itself writes. prefilter.go lets a vector search begin with its conditions.
// advice.go names missing indexes.
// search.go moves the conditions that elements.go recognizes into searches for paths.
// hint.go follows USING; repeat.go plans quantified paths and selected.go path selectors; text.go and tree.go show plans; basis.go
// lets another node make the same plan, and reuse.go a cache find it. docs/specs/planner.md has the conditions of each rewrite.
//
// Invariants: a plan refers to labels, types and keys by name and never contains ids or data, so it is correct, if
// perhaps slow, on every graph; conditions that an index answers are checked again on the row; without any rule, the
// result is the same; a moved condition may drop a row, but never raises an error.
//
// It must not depend on property values, rows or how an operator runs.
//
// # Shortcuts
//
// Four rules let an aggregation do without rows. Each puts a shortcut before the operators that it stands for, and EXPLAIN
// shows both. Those operators run where the shortcut does not apply or would not pay. The rows and their order are the same
// either way, down to the last bit of a sum of floats. If several expressions would fail, either error may be reported.
// Package graph describes the columns and the counts that the shortcuts use.
//
//   - The rule "columns" gives [ReadColumns] to a query or subquery that begins by scanning a label of at least 64 nodes,
//     filters and aggregates: MATCH (p:Person) WHERE p.age > 30 RETURN p.city, avg(p.age). It also gives [SkipWorse] to a
//     scan of at least 4,096 nodes before a TopK. That scan begins with the best numbers in the first sort key, and leaves out
//     the nodes whose number is worse than the last row that is kept.
//   - The rule "path-count" gives [CountPaths] to one that begins by counting a chain of one to three hops with only
//     labels, types and directions: MATCH (:Person)-[:KNOWS]->()-[:KNOWS]->(c) RETURN count(c). The run uses rows instead
//     if it would visit more than 16 nodes for each candidate of the pattern's rarest part.
//   - The rule "degree-count" gives [CountDegree] to a pattern whose last hop is only counted: MATCH (p:Person {id:
//     $id})-->(f)-->() RETURN f, count(*).
//   - The rule "end-count" gives [CountEnds] to a pattern if only the distinct ends of its last one to three hops are
//     counted: MATCH (p:Person {id: $id})-->()-->(q) RETURN count(DISTINCT q).
//
// No shortcut is taken under PROFILE, which counts each operator's rows, or in a query with a volatile function such as
// rand(). Nor is one taken in an explicit transaction that may write, so that its read set stays as narrow as its rows. A
// shortcut's tables count towards the query's memory limit, and it does without a table that would take more than a quarter
// of what is left.
package plan
