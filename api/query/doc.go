// Package query runs Cypher for admitted principals.
//
//	Engine.Cypher      prepare → charge → read or write
//	 ├ prepare         parses, authorizes what the plan needs, finds the database, sets limits, waits for a place
//	 ├ read            consistency (strong, bookmark, local) → an immutable version → rows
//	 ├ write           the leader's lane: here, or one hop away in the term that it is meant for (forward.go, serve.go)
//	 ├ batches.go      CALL { … } IN TRANSACTIONS: many writes in the lane, while the query runs on the leader
//	 └ files.go        LOAD CSV: the node that was asked copies the files to its disk, the leader copies them from there
//	Engine.BeginTx     … TxCypher, CommitTx, RollbackTx: each step runs on the node that holds the transaction; a commit joins
//	                   the lane's next batch, and its outcome comes from the machine (R14)
//	Engine.Ingest      files → steps, each a write like any other (step.go); Export writes a version as a file
//	Engine.KillQuery   ends a query on any node; RunningQueries lists them
//
// To add a field to a query, extend Request, the door that reads it (api/rest/cypher.go), and, if the leader needs it,
// HopMore in forward.go, which nodes of the previous release ignore.
//
// Invariants: a request's tenant comes from its principal and nothing else. A write that may have been applied is never
// answered as one that failed. Nothing runs that the leader did not authorize itself.
//
// It knows nothing of HTTP, MCP or Bolt, and never touches the store's bytes.
package query
