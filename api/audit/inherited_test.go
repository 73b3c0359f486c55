package audit

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func openWithRecords(t *testing.T, id string, segments, records int) *Log {
	t.Helper()
	l, err := Open(Config{Dir: t.TempDir(), NodeID: id, Node: "name of " + id, SegmentBytes: 1 << 20, Segments: segments})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	for range records {
		if err := l.Append(Record{Time: time.Now(), Function: "cypher.read", Outcome: OK}); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func handOver(t *testing.T, from, to *Log, next uint64) uint64 {
	t.Helper()
	chain, err := from.Own()
	for err == nil && next <= chain.Last {
		var piece Piece
		if piece, _, err = chain.Piece(next); err == nil {
			next, err = to.Inherit(piece)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return next
}

func TestInherit_KeepsAChainThatVerifies(t *testing.T) {
	from, to := openWithRecords(t, "a", 64, 10_000), openWithRecords(t, "b", 64, 0)
	next := handOver(t, from, to, 0)
	for range 3 {
		if err := from.Append(Record{Time: time.Now(), Function: "audit.read", Outcome: OK}); err != nil {
			t.Fatal(err)
		}
		next = handOver(t, from, to, next)
	}
	handOver(t, from, to, 0) // a repetition changes nothing
	report, err := Verify(filepath.Join(to.config.Dir, inheritedDir, "a"), "a", from.Head())
	if err != nil || report.Records != 10_003 || report.Files > 3 {
		t.Errorf("got %+v, %v", report, err)
	}
	if page, err := to.Inherited()[0].Read(9_999, Filter{}, 100, 1); err != nil || len(page.Entries) != 5 || page.Entries[0].Seq != 9_999 {
		t.Errorf("got %d records, %v", len(page.Entries), err)
	}
}

func TestInherit_DisplacesTheOldestBeyondItsLimit(t *testing.T) {
	older, newer, to := openWithRecords(t, "a", 64, 9_000), openWithRecords(t, "b", 64, 3_000), openWithRecords(t, "c", 3, 0)
	handOver(t, older, to, 0)
	handOver(t, newer, to, 0)
	if kept := to.Inherited(); len(kept) != 2 || kept[0].First == 1 || kept[0].Last != 9_000 || kept[1].First != 1 || to.InheritedRoom() < 0 {
		t.Errorf("got %+v, with room for %d bytes", kept, to.InheritedRoom())
	}
	for _, id := range []string{"", "c", "..", "../x", "x/y"} {
		if _, err := to.Inherit(Piece{NodeID: id, First: 1, Lines: []byte("\n")}); err == nil {
			t.Errorf("a piece of the node %q was taken", id)
		}
	}
}

func TestVerifyInherited_FindsChanges(t *testing.T) {
	for name, test := range map[string]struct {
		edit func(lines [][]byte) [][]byte // nil deletes the directory
		// Whether the change is found in a copy that may be incomplete, and in one that may not.
		inPartial, inComplete bool
	}{
		"none":         {func(l [][]byte) [][]byte { return l }, false, false},
		"first line":   {func(l [][]byte) [][]byte { return l[1:] }, true, true},
		"swapped":      {func(l [][]byte) [][]byte { return slices.Concat(l[:1], l[2:3], l[1:2], l[3:]) }, true, true},
		"cut":          {func(l [][]byte) [][]byte { return l[:3] }, false, true},
		"no directory": {nil, false, true},
	} {
		from, to := openWithRecords(t, "a", 4, 5), openWithRecords(t, "b", 4, 0)
		handOver(t, from, to, 0)
		if ids, err := InheritedFrom(to.config.Dir); err != nil || !slices.Equal(ids, []string{"a"}) {
			t.Fatalf("inherited from %v, %v", ids, err)
		}
		path := to.Inherited()[0].files[0].path
		content, err := os.ReadFile(path)
		if test.edit == nil {
			err = os.RemoveAll(filepath.Dir(path))
		} else if err == nil {
			err = os.WriteFile(path, bytes.Join(test.edit(slices.Collect(bytes.Lines(content))), nil), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		for complete, want := range map[bool]bool{false: test.inPartial, true: test.inComplete} {
			_, err := VerifyInherited(to.config.Dir, "a", complete, from.Head())
			if _, broken := errors.AsType[*BrokenError](err); broken != want || !broken && err != nil {
				t.Errorf("%s, complete %v: got %v", name, complete, err)
			}
		}
	}
}

func TestVerifyCustody_TellsDeletedFromDisplaced(t *testing.T) {
	dir := t.TempDir()
	l := open(t, Config{Dir: dir, SegmentBytes: 4096, Segments: 1})
	for _, id := range []string{"displaced", "deleted"} {
		if _, err := l.Inherit(Piece{NodeID: id, First: 1, Lines: []byte(strings.Repeat("x", 3000) + "\n")}); err != nil {
			t.Fatal(err)
		}
	}
	if err := VerifyCustody(dir); err != nil || len(l.Inherited()) != 1 {
		t.Fatalf("got %v with %d chains", err, len(l.Inherited()))
	}
	if err := os.Truncate(l.Inherited()[0].files[0].path, 0); err != nil || VerifyCustody(dir) == nil {
		t.Errorf("the truncation went unnoticed (%v)", err)
	}
	if err := os.RemoveAll(l.dirOf("deleted")); err != nil || VerifyCustody(dir) == nil {
		t.Errorf("the deletion went unnoticed (%v)", err)
	}
}
