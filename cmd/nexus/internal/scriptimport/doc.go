// Package scriptimport is nexus import for Cypher scripts that cannot be cut into steps: those with LOAD CSV, with
// statements that commit by themselves, with USE of another database, or with :param.
//
//	NeedsSession   tells such a script from a dump
//	Check          reads all statements, and finds the mistakes in their texts
//	Import.Run     runs them one by one in a session of the shell, and notes its progress in a Journal
//	Watch          notices that another client has replaced a database meanwhile
//
// Invariant: a statement that may have had an effect runs again only if the user says so.
package scriptimport
