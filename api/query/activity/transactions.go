package activity

import (
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodTransactions is the peer method that lists or terminates the queries and transactions of an API key on the leader.
const methodTransactions = "api.transactions"

// transactionsRequest is the request of methodTransactions. If Terminate is empty, it asks for the list.
type transactionsRequest struct {
	KeyID       string
	AuthVersion uint64
	Terminate   []string
}

type transactionsResponse struct {
	Shown []listedQuery
	Ended []string
}

// listedQuery is the wire form of a fn.RunningQuery.
type listedQuery struct {
	ID, Database, Text   string
	StartedNs, ElapsedNs int64
	Waiting              bool
	MemoryBytes          int64
	Metadata             []byte // canonical
	Locks                *fn.Locks
}

// OfKey implements SHOW TRANSACTIONS. It returns the queries and transactions of p's API key on this node and on the leader,
// and the replacements of its databases. The User of each is left empty.
func (m *Monitor) OfKey(ctx context.Context, p tenancy.Principal) []fn.RunningQuery {
	list := append(m.localOfKey(p.KeyID()), m.replacementsOfOthers(p)...)
	for _, q := range m.askLeader(ctx, p, nil).Shown {
		list = append(list, fn.RunningQuery{
			ID: q.ID, Database: q.Database, Text: q.Text, Started: time.Unix(0, q.StartedNs), Elapsed: time.Duration(q.ElapsedNs),
			Waiting: q.Waiting, MemoryBytes: q.MemoryBytes, Metadata: forward.DecodeMetadata(q.Metadata), Locks: q.Locks,
		})
	}
	return list
}

// localOfKey returns the queries of an API key on this node, and its idle transactions that hold locks.
func (m *Monitor) localOfKey(keyID string) (list []fn.RunningQuery) {
	transactions := m.txs.LockingOf(keyID)
	now := time.Now()
	for _, q := range m.running.OfKey(keyID) {
		shown := fn.RunningQuery{
			ID: m.queryID(q.Number), Database: databases.DisplayName(q.Database), Text: q.Text, Started: q.Started, Elapsed: now.Sub(q.Started),
			Waiting: q.State != running.Running, MemoryBytes: q.MemoryBytes, Metadata: q.Metadata,
		}
		if i := slices.IndexFunc(transactions, func(l tx.Locking) bool { return l.Query == q.Number }); i >= 0 {
			shown.Locks = m.describeLocks(transactions[i].Status)
			transactions = slices.Delete(transactions, i, i+1)
		} else if q.Blocked != nil {
			shown.Locks = m.describeLocks(q.Blocked.Status())
		}
		list = append(list, shown)
	}
	slices.SortFunc(transactions, func(a, b tx.Locking) int { return a.Began.Compare(b.Began) })
	for _, l := range transactions {
		if l.Held > 0 {
			list = append(list, fn.RunningQuery{
				Database: databases.DisplayName(l.Database), Started: l.Began, Elapsed: now.Sub(l.Began), MemoryBytes: int64(l.Bytes), Metadata: l.Metadata,
				Locks: m.describeLocks(l.Status),
			})
		}
	}
	return list
}

// replacementsOfOthers returns the queries of other keys that will discard what p writes to a database. Their text stays private.
func (m *Monitor) replacementsOfOthers(p tenancy.Principal) (list []fn.RunningQuery) {
	for _, q := range m.running.Replacements(p.Tenant()) {
		if q.KeyID == p.KeyID() || p.Restricted() || p.Binding().CheckDatabase(q.Database) != nil {
			continue
		}
		name := databases.DisplayName(q.Database)
		list = append(list, fn.RunningQuery{
			ID: m.queryID(q.Number), Database: name, Text: "CREATE OR REPLACE DATABASE `" + name + "` AS COPY OF … (by another key)",
			Started: q.Started, Elapsed: time.Since(q.Started),
		})
	}
	return list
}

func (m *Monitor) describeLocks(s lock.Status) *fn.Locks {
	shown := &fn.Locks{Transaction: m.queryID(s.Number), Held: s.Held, Awaited: s.Awaited}
	for _, number := range s.BlockedBy {
		shown.BlockedBy = append(shown.BlockedBy, m.queryID(number))
	}
	return shown
}

// askLeader calls methodTransactions on the leader. The response is empty if this node leads, if no leader is known, if the
// leader does not reply in time, or if its release predates the method.
func (m *Monitor) askLeader(ctx context.Context, p tenancy.Principal, terminate []string) (answer transactionsResponse) {
	to, known := m.node.Leader()
	if !known || to.ID == m.node.Self().ID {
		return answer
	}
	ctx, cancel := context.WithTimeout(ctx, members.AskPatience)
	defer cancel()
	encoded, err := peer.Marshal(&transactionsRequest{p.KeyID(), p.AuthVersion(), terminate})
	if err == nil {
		encoded, err = m.node.Call(ctx, to.ID, methodTransactions, encoded)
	}
	if err != nil || peer.Unmarshal(encoded, &answer) != nil {
		return transactionsResponse{}
	}
	return answer
}

// maxListedBytes bounds the total size of the query texts in a response, and separately that of their metadata, so that the
// response fits into one frame.
const maxListedBytes = peer.MaxFrameBytes / 4

func (m *Monitor) serveTransactions(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var request transactionsRequest
	if err := peer.Unmarshal(encoded, &request); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for transactions: %v", err)
	}
	p, err := m.gate.Forwarded(ctx, request.KeyID, request.AuthVersion)
	if err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "the key is not authorized: %v", err)
	}
	var answer transactionsResponse
	if len(request.Terminate) > 0 {
		answer.Ended = m.terminateLocal(p.KeyID(), request.Terminate)
		return peer.Marshal(&answer)
	}
	list := append(m.localOfKey(p.KeyID()), m.replacementsOfOthers(p)...)
	for _, q := range list {
		shown := listedQuery{
			ID: q.ID, Database: q.Database, Text: truncate(q.Text, maxListedBytes/len(list)), StartedNs: q.Started.UnixNano(), ElapsedNs: int64(q.Elapsed),
			Waiting: q.Waiting, MemoryBytes: q.MemoryBytes, Locks: q.Locks,
		}
		if metadata := forward.EncodeMetadata(q.Metadata); len(metadata) <= maxListedBytes/len(list) {
			shown.Metadata = metadata
		}
		answer.Shown = append(answer.Shown, shown)
	}
	return peer.Marshal(&answer)
}

// truncate cuts text at the first character boundary at or after limit bytes, and marks the cut.
func truncate(text string, limit int) string {
	for at := range text {
		if at >= limit {
			return text[:at] + "…"
		}
	}
	return text
}
