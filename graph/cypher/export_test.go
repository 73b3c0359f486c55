package cypher

// Builtins are the built-in procedures.
var Builtins = builtins
