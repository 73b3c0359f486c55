package transaction

import (
	"time"

	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/cypher"
)

// TxSpec describes a new explicit transaction. Zero values select the defaults.
type TxSpec struct {
	// Database is the name that the client gave; "" = default.
	Database string
	// ReadOnly rejects statements that write.
	ReadOnly bool
	// Bookmark is only validated: a transaction begins with a strong read anyway.
	Bookmark string
	// Idle is how long the transaction may wait for its next step; 0 = 30 s, at most 300 s.
	Idle time.Duration
	// Locks makes its statements wait for other writers, instead of conflicting with them. Held transactions always do.
	Locks bool `msgpack:"-"`
	// Current makes a statement that writes run on the newest data, or else have a conflict. Held transactions always do.
	Current bool `msgpack:"-"`
	// Implicit marks a held transaction that no client can roll back, since it consists of the statements of one request.
	Implicit bool `msgpack:"-"`
}

// TxInfo identifies an open transaction.
type TxInfo struct {
	ID string
	// ExpiresAtMs is when it expires unless another step arrives, in Unix milliseconds.
	ExpiresAtMs int64
	// Locks means that it takes locks. It does not if they are turned off.
	Locks bool `msgpack:"-"`
}

func infoOf(begun *tx.Transaction) TxInfo {
	if begun == nil {
		return TxInfo{}
	}
	return TxInfo{ID: begun.ID().Text, ExpiresAtMs: time.Now().Add(begun.Idle()).UnixMilli(), Locks: begun.TakesLocks()}
}

// TxCommit is the result of a commit.
type TxCommit struct {
	Bookmark string
	Stats    cypher.Stats
	// Replayed means that the transaction had been committed before.
	Replayed bool
}

// txStart describes a transaction that begins on this node.
type txStart struct {
	TxSpec
	at   time.Time // for Cypher's transaction clock
	held bool      // it belongs to a client connection
	// readCommitted is the isolation of a held transaction, which its own node has chosen.
	readCommitted bool
}
