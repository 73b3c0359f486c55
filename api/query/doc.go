// Package query runs Cypher for authenticated principals. Engine executes auto-commit queries itself:
//
//	Engine.Cypher   prepare → charge → read or write (cypher.go)
//	 ├ read.go      consistency level (strong, bookmark, local) → an immutable version → rows
//	 ├ write.go     runs in the database's write queue on the leader
//	 ├ batches.go   CALL { … } IN TRANSACTIONS: the query runs on the leader, and each batch is one write in the write queue
//	 └ forward.go   sends a write, or a read that this node cannot serve, to the leader; serve.go receives it
//
// Its subdirectories have further components, none of which imports this package:
//
//	transaction   explicit transactions (Engine.Transactions)
//	bulk          imports and exports (Engine.Transfers)
//	migrate       lists of migrations (Engine.Migrations)
//	activity      listing and killing queries on all nodes (Engine.Activity)
//	statement     the plan cache; parsing, authorization, limits and admission of any statement
//	databases     creating, copying and dropping databases
//	changes       reading change streams
//	expirer       deleting expired data
//	views         the views of data roles
//	idempotency   idempotency keys
//	loadcsv       the files of LOAD CSV
//	forward       encodings and timeouts shared by all forwarded calls
//
// To add a field to a query, extend statement.Request, the frontend that reads it (api/rest/cypher.go), and, if the leader needs
// it, HopMore in forward.go, which nodes of the previous release ignore.
//
// Invariants: a request's tenant comes from its principal and nothing else. A write that may have been applied is never reported
// as failed. The leader authorizes every forwarded request again.
//
// The package implements no client protocol: it knows a frontend only by the row format that it requests. It never accesses the
// store directly.
package query
