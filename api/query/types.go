package query

import (
	"github.com/hivellm/nexus/api/internal/staging"
	"github.com/hivellm/nexus/api/query/internal/activity"
	"github.com/hivellm/nexus/api/query/internal/bulk"
	"github.com/hivellm/nexus/api/query/internal/loadcsv"
	"github.com/hivellm/nexus/api/query/internal/statement"
	"github.com/hivellm/nexus/api/query/internal/transaction"
)

// The components of an Engine.
type (
	// Transactions runs explicit transactions: Begin, Cypher, Commit and Rollback by id, or Hold for one connection.
	Transactions = transaction.Coordinator
	// Transfers runs imports and exports: CheckImport, ImportStep, Ingest and Export.
	Transfers = bulk.Transfers
	// Activity shows and cancels the queries in progress on all nodes: List, Get and Kill.
	Activity = activity.Monitor
)

// A query and its result.
type (
	// Request is one Cypher query of an authenticated principal. Zero values select the defaults.
	Request = statement.Request
	// Consistency is how recent the data of a read must be.
	Consistency = statement.Consistency
	// Summary describes a query that has succeeded. It follows the rows.
	Summary = statement.Summary
	// Sink receives the columns and then the encoded rows of a result. An error from it ends the query.
	Sink = statement.Sink
	// DirectSink is a Sink whose rows are encoded directly into its own buffer.
	DirectSink = statement.DirectSink
	// EnoughError is returned by a Sink that needs no more rows. A read-only query then ends successfully.
	EnoughError = statement.EnoughError
	// RunningQuery describes a query in progress, without its text.
	RunningQuery = activity.RunningQuery
)

// The levels of consistency; docs/HTTP.md describes them.
const (
	Strong     = statement.Strong
	AtBookmark = statement.AtBookmark
	Local      = statement.Local
)

// Explicit transactions.
type (
	// TxSpec describes a new transaction. Zero values select the defaults.
	TxSpec = transaction.TxSpec
	// TxInfo identifies an open transaction.
	TxInfo = transaction.TxInfo
	// TxCommit is the result of a commit.
	TxCommit = transaction.TxCommit
	// HeldTx is a transaction that belongs to one client connection, which must end it.
	HeldTx = transaction.HeldTx
)

// The peer protocol of transactions.
type (
	// TxHop is a forwarded step of a transaction.
	TxHop = transaction.TxHop
	// TxHopMore holds the fields of a TxHop that the previous release does not know.
	TxHopMore = transaction.TxHopMore
	// Step is the kind of a TxHop.
	Step = transaction.Step
	// Read records a statement that a held transaction ran before it moved to the leader.
	Read = transaction.Read
)

// MethodTx is the peer method that carries a TxHop.
const MethodTx = transaction.MethodTx

// The kinds of steps.
const (
	StepBegin     = transaction.StepBegin
	StepStatement = transaction.StepStatement
	StepCommit    = transaction.StepCommit
	StepRollback  = transaction.StepRollback
	StepFirst     = transaction.StepFirst
)

// Imports and exports.
type (
	// Transfer identifies the caller and the target of an import or an export.
	Transfer = bulk.Transfer
	// Ingestion describes an import whose files are parsed by this node and not by the client.
	Ingestion = bulk.Ingestion
)

// The files of LOAD CSV.
type (
	// FileSettings say what a node may read for LOAD CSV. With the zero value it accepts only uploads.
	FileSettings = staging.Settings
	// Uploads iterates over the files that a client sends with its statement, and returns io.EOF after the last one.
	Uploads = loadcsv.Uploads
	// FileOrigin identifies the files of a forwarded statement on the node that received them.
	FileOrigin = loadcsv.Origin
)

// The defaults of FileSettings.
const (
	DefaultFileBytes   = staging.DefaultMaxBytes
	DefaultFileTimeout = staging.DefaultTimeout
)

// CheckFileHost returns an error if text is not a valid entry of FileSettings.Hosts.
func CheckFileHost(text string) error { return staging.CheckHost(text) }
