// Package txnumber gives open transactions numbers, for Neo4j's HTTP interfaces: their clients parse the id of a transaction
// as an integer of 32 bits, which cannot hold a sealed tx.ID.
//
//	Directory.Register  tells the leader, which holds the transaction, its options, and returns its number
//	Directory.Resume    asks the leader for the transaction of a number, and restarts its idle timer
//	table               the leader's numbers
//
// Invariants: a number can be guessed, so it is valid only for the API key that registered it. It ends with its transaction.
// The table has at most twice as many entries as transactions were open at once, and minSweep more.
//
// It runs no statement, and ends no transaction.
package txnumber
