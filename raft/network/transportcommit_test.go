package network

import (
	"testing"

	hraft "github.com/hashicorp/raft"
)

func TestLearnCommit_CoversOnlyWhatTheSameLeaderHasSent(t *testing.T) {
	transport := Transport{commits: commitRelay{received: func(uint64) {}}}
	receive := func(term, previous, entries, commit uint64) {
		request := &hraft.AppendEntriesRequest{Term: term, PrevLogEntry: previous, PrevLogTerm: term, LeaderCommitIndex: commit}
		for i := range entries {
			request.Entries = append(request.Entries, &hraft.Log{Index: previous + 1 + i, Term: term})
		}
		transport.commits.note(hraft.RPC{Command: request})
	}
	expect := func(when string, previous, commit uint64) {
		t.Helper()
		var got hraft.AppendEntriesRequest
		if request, due := transport.commits.due(); due {
			got = *request.Command.(*hraft.AppendEntriesRequest)
		}
		if got.PrevLogEntry != previous || got.LeaderCommitIndex != commit || got.Entries != nil {
			t.Errorf("%s: got %+v, want the commit index %d after the entry %d", when, got, commit, previous)
		}
	}
	transport.LearnCommit(3, 4)
	expect("before any append", 0, 0)
	receive(3, 4, 2, 4)
	expect("the append has told it", 0, 0)
	transport.LearnCommit(3, 5)
	expect("a part of the append", 6, 5)
	expect("a second time", 0, 0)
	transport.LearnCommit(3, 9)
	expect("beyond the append", 6, 6)
	receive(3, 6, 1, 6)
	expect("the entry arrives later", 7, 7)
	receive(3, 7, 5, 9)
	transport.LearnCommit(4, 12)
	expect("a later leader may have replaced the entries", 0, 0)
	transport.LearnCommit(3, 12)
	expect("a late answer of the earlier leader", 0, 0)
	receive(4, 9, 1, 9)
	expect("the later leader's first entry", 10, 10)
}
