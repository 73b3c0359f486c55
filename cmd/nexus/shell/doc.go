// Package shell is nexus shell: it runs Cypher statements and commands from a terminal or a script.
//
//	Session      the database, parameters and transaction that statements run with; Batch runs a script
//	commands     the table of lines that begin with a colon
//	parameters   :param, whose expressions are computed here unless they need the database
//	Interact     the terminal: editing, history and Ctrl-C
//	complete     completion from the schema; highlight colours the same tokens
//
// Invariant: what a script has between :begin and :commit is applied whole or not at all.
//
// It never formats a result: that is the same as for nexus query.
package shell
