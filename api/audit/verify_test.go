package audit

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/hivellm/nexus/raft/files"
)

// tampered creates a chain of three files and applies a change to it.
func tampered(t *testing.T, change func(t *testing.T, dir string, list []segment)) (dir string, head Head) {
	t.Helper()
	dir = t.TempDir()
	head = fill(t, Config{Dir: dir, SegmentBytes: 3000}, 30)
	list, err := segments(files.System{}, dir)
	if err != nil || len(list) < 3 {
		t.Fatalf("got %d files and error %v, want at least 3 files", len(list), err)
	}
	change(t, dir, list)
	return dir, head
}

func edit(t *testing.T, s segment, change func(lines [][]byte) [][]byte) {
	t.Helper()
	data, err := os.ReadFile(s.path)
	if err != nil {
		t.Fatal(err)
	}
	lines := change(bytes.SplitAfter(data, []byte{'\n'}))
	if err := os.WriteFile(s.path, bytes.Join(lines, nil), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestVerify_FindsWhatWasDone(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(t *testing.T, dir string, list []segment)
		head   bool // found only with a head that was kept elsewhere
	}{
		{name: "an edit", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[1], func(lines [][]byte) [][]byte {
				lines[2] = bytes.Replace(lines[2], []byte(`"key_id":"k"`), []byte(`"key_id":"j"`), 1)
				return lines
			})
		}},
		{name: "an edit with its own hash made anew", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[1], func(lines [][]byte) [][]byte {
				entry, err := parseLine(bytes.TrimSpace(lines[2]))
				if err != nil {
					t.Fatal(err)
				}
				entry.KeyID = "j"
				line, _ := sealedLine(&entry.Record, entry.Node, entry.Seq, entry.Prev)
				lines[2] = append(line, '\n')
				return lines
			})
		}},
		{name: "a time that is none, sealed", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[1], func(lines [][]byte) [][]byte {
				body := lines[2][:len(lines[2])-1-sealBytes]
				body = bytes.Replace(body, []byte(`"time":"1970`), []byte(`"time":"then`), 1)
				lines[2] = fmt.Appendf(nil, "%s%s%x%s\n", body, hashKey, sha256.Sum256(body), lineEnd)
				return lines
			})
		}},
		{name: "a line longer than any", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[1], func(lines [][]byte) [][]byte {
				lines[2] = append(bytes.Repeat([]byte{' '}, maxLine), lines[2]...)
				return lines
			})
		}},
		{name: "a text behind an earlier file's last line", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[0], func(lines [][]byte) [][]byte { return append(lines, []byte("{")) })
		}},
		{name: "a deletion", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[0], func(lines [][]byte) [][]byte { return append(lines[:2:2], lines[3:]...) })
		}},
		{name: "a swap", change: func(t *testing.T, _ string, list []segment) {
			edit(t, list[0], func(lines [][]byte) [][]byte {
				lines[2], lines[3] = lines[3], lines[2]
				return lines
			})
		}},
		{name: "a file gone from the middle", change: func(t *testing.T, _ string, list []segment) {
			if err := os.Remove(list[1].path); err != nil {
				t.Fatal(err)
			}
		}},
		{name: "another node's chain", change: func(t *testing.T, dir string, _ []segment) {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
			l, err := Open(Config{Dir: dir, NodeID: "id-2", Node: "n1"})
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(l.Append(record(1)), l.Close()); err != nil {
				t.Fatal(err)
			}
		}},
		{name: "a truncation", head: true, change: func(t *testing.T, _ string, list []segment) {
			last := list[len(list)-1]
			if err := os.Remove(last.path); err != nil {
				t.Fatal(err)
			}
			edit(t, list[len(list)-2], func(lines [][]byte) [][]byte { return lines[:len(lines)-2] })
		}},
		{name: "a chain made anew from the middle on", head: true, change: func(t *testing.T, dir string, list []segment) {
			for _, s := range list[2:] {
				if err := os.Remove(s.path); err != nil {
					t.Fatal(err)
				}
			}
			fill(t, Config{Dir: dir, SegmentBytes: 3000}, 30)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, head := tampered(t, c.change)
			_, err := Verify(dir, "id-1")
			if broken := (*BrokenError)(nil); errors.As(err, &broken) == c.head {
				t.Errorf("without a known head: got %v, want a BrokenError: %t", err, !c.head)
			}
			_, err = Verify(dir, "id-1", head)
			if broken := (*BrokenError)(nil); !errors.As(err, &broken) {
				t.Errorf("with a known head: got %v, want a BrokenError", err)
			}
		})
	}
}

// TestVerify_SaysWhere: the error names the file and the record.
func TestVerify_SaysWhere(t *testing.T) {
	dir, _ := tampered(t, func(t *testing.T, _ string, list []segment) {
		edit(t, list[0], func(lines [][]byte) [][]byte { return append(lines[:2:2], lines[3:]...) })
	})
	_, err := Verify(dir, "id-1")
	const want = "audit chain broken in audit-00000000000000000001.jsonl at record 3: found record 4 instead"
	if got := fmt.Sprint(err); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if _, err := Verify(filepath.Join(dir, "elsewhere"), "id-1"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: got %v, want ErrNotExist", err)
	}
}

func FuzzVerify(f *testing.F) {
	line, _ := sealedLine(&Record{Function: "f", Outcome: OK}, "n1", 1, genesis("id-1"))
	f.Add(append(line, '\n'))
	f.Add([]byte(fmt.Sprintf("{%0*d%s}\n", 10, 0, hashKey)))
	f.Fuzz(func(t *testing.T, data []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(segmentAt(files.System{}, dir, 1).path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		report, err := Verify(dir, "id-1")
		text, _, _ := bytes.Cut(data, []byte{0}) // unused space follows
		if err == nil && report.Records != uint64(bytes.Count(text, []byte{'\n'})) {
			t.Fatalf("%d records were verified in %d lines", report.Records, bytes.Count(text, []byte{'\n'}))
		}
	})
}
