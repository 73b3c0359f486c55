package graph

// Sieve yields the entries of a text or point index.
//
// Deprecated: Use [EntryScan].
type Sieve = EntryScan
