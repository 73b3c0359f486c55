package query

import (
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/raft/peer"
)

// methodTransactions lists or terminates the queries and transactions of a key on the leader.
const methodTransactions = "api.transactions"

// transactionsRequest asks for the list, or to terminate if it has ids.
type transactionsRequest struct {
	KeyID       string
	AuthVersion uint64
	Terminate   []string
}

type transactionsAnswer struct {
	Shown []shownQuery
	Ended []string
}

// shownQuery is the wire form of a fn.RunningQuery.
type shownQuery struct {
	ID, Database, Text   string
	StartedNs, ElapsedNs int64
	Waiting              bool
	MemoryBytes          int64
	Metadata             []byte // canonical
	Locks                *fn.Locks
}

// Running implements fn.Server.
func (t *told) Running() []fn.RunningQuery {
	list := t.engine.runningOf(t.principal.KeyID())
	for _, q := range t.askLeader(nil).Shown {
		list = append(list, fn.RunningQuery{
			ID: q.ID, Database: q.Database, Text: q.Text, Started: time.Unix(0, q.StartedNs), Elapsed: time.Duration(q.ElapsedNs),
			Waiting: q.Waiting, MemoryBytes: q.MemoryBytes, Metadata: decodeMetadata(q.Metadata), Locks: q.Locks,
		})
	}
	user := t.User()
	for i := range list {
		list[i].User = user
	}
	return list
}

// runningOf returns the queries of a key on this node, and its transactions that hold locks between two statements.
func (e *Engine) runningOf(keyID string) (list []fn.RunningQuery) {
	transactions, now := e.txs.LockingOf(keyID), time.Now()
	for _, q := range e.running.OfKey(keyID) {
		shown := fn.RunningQuery{
			ID: e.queryID(q.Number), Database: shownName(q.Database), Text: q.Text, Started: q.Started, Elapsed: now.Sub(q.Started),
			Waiting: q.State != running.Running, MemoryBytes: q.MemoryBytes, Metadata: q.Metadata,
		}
		if i := slices.IndexFunc(transactions, func(l tx.Locking) bool { return l.Query == q.Number }); i >= 0 {
			shown.Locks = e.shownLocks(transactions[i].Status)
			transactions = slices.Delete(transactions, i, i+1)
		} else if q.Blocked != nil {
			shown.Locks = e.shownLocks(q.Blocked.Status())
		}
		list = append(list, shown)
	}
	slices.SortFunc(transactions, func(a, b tx.Locking) int { return a.Began.Compare(b.Began) })
	for _, l := range transactions {
		if l.Held > 0 {
			list = append(list, fn.RunningQuery{
				Database: shownName(l.Database), Started: l.Began, Elapsed: now.Sub(l.Began), MemoryBytes: int64(l.Bytes), Metadata: l.Metadata,
				Locks: e.shownLocks(l.Status),
			})
		}
	}
	return list
}

func (e *Engine) shownLocks(s lock.Status) *fn.Locks {
	shown := &fn.Locks{Transaction: e.queryID(s.Number), Held: s.Held, Awaited: s.Awaited}
	for _, number := range s.BlockedBy {
		shown.BlockedBy = append(shown.BlockedBy, e.queryID(number))
	}
	return shown
}

// terminateHere ends those transactions and queries of a key on this node that have one of the ids, and returns their ids.
func (e *Engine) terminateHere(keyID string, ids []string) (ended []string) {
	chosen := func(number uint64) bool { return slices.Contains(ids, e.queryID(number)) }
	stop := func(query uint64) { e.running.Kill(query, running.ErrTerminated) }
	numbers := e.txs.Terminate(keyID, chosen, stop, running.ErrTerminated)
	for _, q := range e.running.OfKey(keyID) {
		if chosen(q.Number) && !slices.Contains(numbers, q.Number) && e.running.Kill(q.Number, running.ErrTerminated) {
			numbers = append(numbers, q.Number)
		}
	}
	for _, number := range numbers {
		ended = append(ended, e.queryID(number))
	}
	return ended
}

// askLeader asks another node that leads. The answer is empty if there is none, if it does not reply in time, or if it is of a release
// without locks.
func (t *told) askLeader(terminate []string) (answer transactionsAnswer) {
	e := t.engine
	to, known := e.node.Leader()
	if !known || to.ID == e.node.Self().ID {
		return answer
	}
	ctx, cancel := context.WithTimeout(t.ctx, members.AskPatience)
	defer cancel()
	encoded, err := wire.Marshal(&transactionsRequest{t.principal.KeyID(), t.principal.AuthVersion(), terminate})
	if err == nil {
		encoded, err = e.node.Call(ctx, to.ID, methodTransactions, encoded)
	}
	if err != nil || wire.Unmarshal(encoded, &answer) != nil {
		return transactionsAnswer{}
	}
	return answer
}

// maxShownBytes bounds the texts of all queries that the leader tells of, and also their metadata, so that the list fits into an answer.
const maxShownBytes = peer.MaxFrameBytes / 4

func (e *Engine) serveTransactions(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var request transactionsRequest
	if err := wire.Unmarshal(encoded, &request); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for transactions: %v", err)
	}
	p, err := e.gate.Forwarded(ctx, request.KeyID, request.AuthVersion)
	if err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "the key is not authorized: %v", err)
	}
	var answer transactionsAnswer
	if len(request.Terminate) > 0 {
		answer.Ended = e.terminateHere(p.KeyID(), request.Terminate)
		return wire.Marshal(&answer)
	}
	list := e.runningOf(p.KeyID())
	for _, q := range list {
		shown := shownQuery{
			ID: q.ID, Database: q.Database, Text: shortened(q.Text, maxShownBytes/len(list)), StartedNs: q.Started.UnixNano(), ElapsedNs: int64(q.Elapsed),
			Waiting: q.Waiting, MemoryBytes: q.MemoryBytes, Locks: q.Locks,
		}
		if metadata := encodeMetadata(q.Metadata); len(metadata) <= maxShownBytes/len(list) {
			shown.Metadata = metadata
		}
		answer.Shown = append(answer.Shown, shown)
	}
	return wire.Marshal(&answer)
}

// shortened cuts a text to about some bytes, and marks the cut.
func shortened(text string, most int) string {
	for at := range text {
		if at >= most {
			return text[:at] + "…"
		}
	}
	return text
}
