package logstore

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"
)

func entryOf(index, term uint64, sizeBytes int) *hraft.Log {
	return &hraft.Log{Index: index, Term: term, Type: hraft.LogCommand, AppendedAt: time.Unix(1_800_000_000, int64(index)),
		Data: bytes.Repeat([]byte{byte(index), byte(term), 'x'}, sizeBytes/3+1)}
}

func entries(from, to, term uint64, sizeBytes int) (made []*hraft.Log) {
	for index := from; index <= to; index++ {
		made = append(made, entryOf(index, term, sizeBytes))
	}
	return made
}

// must fails the test on an error.
func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// holds checks the content of a store.
func holds(t *testing.T, store Store, want []*hraft.Log, term uint64) {
	t.Helper()
	first, errFirst := store.FirstIndex()
	last, errLast := store.LastIndex()
	must(t, errFirst, errLast)
	if first != want[0].Index || last != want[len(want)-1].Index {
		t.Fatalf("the log holds entries %d to %d, want %d to %d", first, last, want[0].Index, want[len(want)-1].Index)
	}
	for _, entry := range want {
		var got hraft.Log
		if err := store.GetLog(entry.Index, &got); err != nil || !same(&got, entry) {
			t.Fatalf("entry %d: got %+v, %v; want %+v", entry.Index, got, err, entry)
		}
	}
	if got, err := store.GetUint64([]byte("CurrentTerm")); err != nil || got != term {
		t.Fatalf("term %d, %v; want %d", got, err, term)
	}
}

func same(a, b *hraft.Log) bool {
	return a.AppendedAt.Equal(b.AppendedAt) && reflect.DeepEqual(
		[]any{a.Index, a.Term, a.Type, a.Data, len(a.Extensions)}, []any{b.Index, b.Term, b.Type, b.Data, len(b.Extensions)})
}
