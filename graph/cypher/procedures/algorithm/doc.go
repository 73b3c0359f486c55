// Package algorithm has the graph algorithms behind the gds procedures. It works on arrays, and knows nothing of Cypher.
//
// Each algorithm takes a Runner, a Graph and complete, valid options: nodes in them are nodes of the graph, and slices with a
// value for each node have that length. Only the data is checked here. Definitions follow the manual of Neo4j's Graph Data
// Science library (GDS). Centralities other than degree, triangles, similarity, KNN and FastRP run in parallel; the others are sequential.
//
// Invariants: every loop reports its work to a Worker, which may delay or end the run; an algorithm reserves all its memory before
// it begins; and its result depends only on the graph, the options and the seed, not on the number of workers or their timing.
// What grows with the output (Yen's candidates, similar pairs, levels of communities) is reserved before each growth.
//
// A product that is then added is wrapped in a conversion such as float64(a*b), which keeps the compiler from fusing the two
// operations on some processors and not on others.
package algorithm
