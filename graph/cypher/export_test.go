package cypher

// AskWith runs a statement, and returns its rows as text.
var AskWith = askWith

// Builtins are the built-in procedures.
var Builtins = builtins

// Bytes returns what the cache counts.
func (c *Cache) Bytes() int64 { return c.bytes }
