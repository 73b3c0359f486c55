// Package algorithm has the graph algorithms behind the gds procedures. It works on arrays, and knows nothing of Cypher.
//
// Invariants: every loop reports its work to a Worker, which may delay or end the run; an algorithm reserves all its memory before
// it begins; and its result depends only on the graph, the options and the seed, not on the number of workers or their timing.
package algorithm
