package network

import (
	"sync"

	hraft "github.com/hashicorp/raft"
)

// hashicorp/raft tells a follower of a commit only with the next append, which an idle leader sends after 50 to 100 ms. A read
// index is the leader's commit index, so a follower that has one need not wait: the transport hands its own instance the empty
// append that the leader would send next.
//
// That append is one that the leader of its term could have sent. It repeats the header of the last real one, and names that one's
// last entry as its predecessor, which the instance checks as usual. Its commit index is no higher than that entry, and is one that
// the leader of the same term has reported. The term matters: after an append of entry 7 in term 3, a commit index of 7 from term 4
// may mean another entry 7.
//
// The read index may overtake the entries that it covers. It is then delivered after each of their appends.

// commitRelay holds the commit index that this follower has learned from read indexes.
type commitRelay struct {
	learned  chan struct{} // signalled when index has risen
	received func(index uint64)

	mu          sync.Mutex
	term, index uint64 // guarded by mu

	// next is the empty append that follows the last one that was passed on. Only the goroutine that passes requests uses it.
	next hraft.AppendEntriesRequest
}

// LearnCommit tells the instance that the leader of a term has committed its log up to an index. It does not block.
func (t *Transport) LearnCommit(term, index uint64) {
	c := &t.commits
	c.mu.Lock()
	defer c.mu.Unlock()
	if term < c.term || term == c.term && index <= c.index {
		return
	}
	c.term, c.index = term, index
	select {
	case c.learned <- struct{}{}:
	default: // already signalled
	}
}

// note records a request that is about to be passed on.
func (c *commitRelay) note(request hraft.RPC) {
	last, isAppend := request.Command.(*hraft.AppendEntriesRequest)
	if !isAppend { // a snapshot may replace the log
		c.next = hraft.AppendEntriesRequest{}
		return
	}
	c.next = *last
	if n := len(last.Entries); n > 0 {
		c.next.Entries, c.next.PrevLogEntry, c.next.PrevLogTerm = nil, last.Entries[n-1].Index, last.Entries[n-1].Term
		c.received(c.next.PrevLogEntry)
	}
}

// due returns the append that tells the instance of a higher commit index, if there is one.
func (c *commitRelay) due() (hraft.RPC, bool) {
	c.mu.Lock()
	term := c.term
	index := min(c.index, c.next.PrevLogEntry)
	c.mu.Unlock()
	if term != c.next.Term || index <= c.next.LeaderCommitIndex {
		return hraft.RPC{}, false
	}
	c.next.LeaderCommitIndex = index
	return hraft.RPC{Command: new(c.next), RespChan: make(chan hraft.RPCResponse, 1)}, true
}
