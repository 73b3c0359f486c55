// Package fulltext is the full-text index of one database version: it finds entities by the words of their texts.
//
// Overview: New returns an empty Index for an analyser and named fields. Move adds, changes and removes entities. ParseQuery
// reads a query in Lucene's classic syntax, and Search returns the entities that match, ranked by BM25. A Builder fills an
// empty index with many entities at once.
//
// An analyser turns a text into words (analyzer.go). Each field has a dictionary of its words (dictionary.go), and each word a
// list of postings (list.go): the entities that have it, how often, where, and how long their text is.
//
// Invariants: a version never changes once another token writes; what an index holds follows from the texts of its entities
// alone, never from the order of the writes; equal searches return equal hits, in the same order and with the same scores.
// Memory and search time follow the entities that are there, not those that were, nor the distances of their ids.
//
// The package must never know graphs, schemas, tenants, clocks or files.
package fulltext
