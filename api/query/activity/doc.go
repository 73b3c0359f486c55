// Package activity lists and terminates the queries and transactions in progress on all nodes of the cluster.
//
//	Monitor.List, Get, Kill       for operators: all queries, identified by a fingerprint in place of their text
//	Monitor.OfKey, Terminate      for SHOW and TERMINATE TRANSACTIONS: the work of the caller's own API key, with its text
//	Monitor.Watch, Recheck        cancel queries whose authorization has ended (R20)
//	Statistics                    the queries that have ended, by their shape: a database's with their text, or all tenants' without
//
// The monitor owns the key of the fingerprints and six peer methods. It reads the tables of api/txn/running and api/txn/tx, which have
// their own locks.
//
// Invariants: a query's text is only shown to the API key that sent it, and its shape only within its tenant. The leader authorizes that key itself before it lists
// or terminates anything for another node.
package activity
