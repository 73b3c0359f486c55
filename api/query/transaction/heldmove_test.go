package transaction

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/writequeue"
)

func TestReplaySink_DetectsChangedResults(t *testing.T) {
	seen := statement.NewRowDigest()
	seen.Add([]byte("a"))
	seen.Add([]byte("b"))
	for _, c := range []struct {
		rows      string
		cut, same bool
	}{
		{"ab", false, true}, {"ba", false, false}, {"a", false, false}, {"abc", false, false},
		{"abc", true, true}, {"axc", true, false},
	} {
		sink := &replaySink{read: Read{Rows: seen.Rows, Hash: seen.Sum(), Cut: c.cut}, seen: statement.NewRowDigest()}
		var err error
		for i := 0; i < len(c.rows) && err == nil; i++ {
			err = sink.Row([]byte{c.rows[i]})
		}
		if same := !errors.Is(err, writequeue.ErrConflict) && sink.same(); same != c.same {
			t.Errorf("rows %q, cut %t: same = %t, want %t", c.rows, c.cut, same, c.same)
		}
	}
}

func TestReadPhase_BoundsTheRecordedReads(t *testing.T) {
	input := statement.Input{Request: statement.Request{Query: "RETURN 1"}}
	var none *readPhase
	if !none.hasRoom(input) {
		t.Error("a new transaction has no room for a read")
	}
	if (&readPhase{reads: make([]Read, maxReads)}).hasRoom(input) {
		t.Errorf("more than %d reads can be recorded", maxReads)
	}
	if (&readPhase{bytes: maxReadsBytes}).hasRoom(input) {
		t.Errorf("more than %d bytes can be recorded", maxReadsBytes)
	}
}
