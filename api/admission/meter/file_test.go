package meter

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

func ownHeader() header { return header{incarnation: 7, node: "n1", cluster: "c", boot: "boot"} }

// writeTestFile creates a spending file with the usage of one tenant, and leaves it unclosed, as a killed process
// would.
func writeTestFile(t *testing.T, dir string) *file {
	t.Helper()
	return writeTestFileOn(t, files.System{}, dir)
}

func writeTestFileOn(t *testing.T, system files.System, dir string) *file {
	t.Helper()
	f, err := create(system, filepath.Join(dir, filePrefix+"7"), ownHeader())
	if err != nil {
		t.Fatal(err)
	}
	s, err := f.allocate()
	if err != nil {
		t.Fatal(err)
	}
	s.assign(tenancy.IDFromNumber(3), 202611, 7)
	s.count(true, ledger.Units{Requests: 1, Writes: 1})
	s.count(false, ledger.Units{Requests: 1})
	s.bytesOut.Add(100)
	s.computeUs.Add(1999)
	return f
}

func read(dir string, self header) ([]oldFile, error) {
	return readOldFiles(files.System{}, dir, self, slog.New(slog.DiscardHandler))
}

func TestFile_KillLosesNothing(t *testing.T) {
	if size := unsafe.Sizeof(slot{}); size != slotBytes {
		t.Fatalf("a slot has %d bytes, want %d", size, slotBytes)
	}
	dir := t.TempDir()
	f := writeTestFile(t, dir)
	list, err := read(dir, ownHeader())
	counts := func(p oldFile) periodCounts { return p.counts(tenancy.IDFromNumber(3), 202611) }
	want := ledger.Totals{Requests: 2, Writes: 1, Reads: 1, BytesOut: 100, ComputeMs: 1}
	if err != nil || len(list) != 1 || !list[0].trusted || counts(list[0]).spent != want || counts(list[0]).drawn != (ledger.Units{Requests: 2, Writes: 1}) {
		t.Fatalf("got %+v and error %v, want one trusted file with exactly what was counted", list, err)
	}
	if err := f.close(); err != nil {
		t.Fatal(err)
	}
	other := ownHeader()
	other.boot = "another"
	if list, err := read(dir, other); err != nil || len(list) != 1 || !list[0].trusted || counts(list[0]).spent != want {
		t.Fatalf("after another boot: got %+v and error %v, want the closed file trusted", list, err)
	}
}

// If closing a spending file fails, the file must not be marked as cleanly closed.
func TestFile_AFailedCloseIsNotClean(t *testing.T) {
	dir := t.TempDir()
	f := writeTestFile(t, dir)
	if err := f.handle.Close(); err != nil {
		t.Fatal(err)
	}
	if err := f.close(); err == nil || !strings.Contains(err.Error(), f.path) {
		t.Errorf("got %v from close, want an error that names the file", err)
	}
	other := ownHeader()
	other.boot = "another"
	if list, err := read(dir, other); err != nil || len(list) != 1 || list[0].trusted {
		t.Errorf("after another boot: got %+v and error %v, want one file that is not trusted", list, err)
	}
}

// failsOnce returns a file system whose first sync after arm fails and whose later ones succeed, as after losing data.
func failsOnce() (system files.System, arm func()) {
	armed := false
	return system.With(func(call files.Call, run func() error) error {
		if armed && call.Op == files.Sync {
			armed = false
			return unix.EIO
		}
		return run()
	}), func() { armed = true }
}

// After a failed sync, a spending file must stay untrusted, in this process and in the next.
func TestFile_AFailedSyncIsFinal(t *testing.T) {
	for name, end := range map[string]func(f *file, system files.System, dir string) error{
		"at its end": func(f *file, _ files.System, _ string) error { return f.close() },
		"after a kill": func(_ *file, system files.System, dir string) error {
			list, err := readOldFiles(system, dir, ownHeader(), slog.New(slog.DiscardHandler))
			if err != nil || len(list) != 1 || list[0].trusted {
				t.Errorf("got %+v and error %v, want one file that is not trusted", list, err)
			}
			return unix.EIO
		},
	} {
		dir := t.TempDir()
		system, arm := failsOnce()
		f := writeTestFileOn(t, system, dir)
		arm()
		if err := end(f, system, dir); !errors.Is(err, unix.EIO) {
			t.Errorf("%s: got %v, want EIO", name, err)
		}
		if list, err := read(dir, ownHeader()); err != nil || len(list) != 1 || list[0].trusted || list[0].spent != nil {
			t.Errorf("%s: the next process got %+v and error %v, want one file that is not trusted", name, list, err)
		}
	}
}

func TestFile_APowerLossIsNotTrusted(t *testing.T) {
	for _, boot := range []string{"another", ""} {
		dir := t.TempDir()
		writeTestFile(t, dir)
		self := ownHeader()
		self.boot = boot
		list, err := read(dir, self)
		if err != nil || len(list) != 1 || list[0].trusted || list[0].spent != nil {
			t.Errorf("boot %q: got %+v and error %v, want one file that is not trusted", boot, list, err)
		}
	}
}

func TestFile_TornOrForeign(t *testing.T) {
	for _, one := range []struct {
		name    string
		spoil   func(raw []byte) []byte
		refused string
	}{
		{"empty", func([]byte) []byte { return nil }, ""},
		{"header cut", func(raw []byte) []byte { return raw[:20] }, ""},
		{"header cut in a name", func(raw []byte) []byte { return raw[:30] }, ""},
		{"header changed", func(raw []byte) []byte { raw[18]++; return raw }, ""},
		{"other bytes", func(raw []byte) []byte { raw[0]++; return raw }, ""},
		{"a segment cut", func(raw []byte) []byte { return raw[:len(raw)-9] }, ""},
		{"a name torn", func(raw []byte) []byte { raw[headerBytes+8]++; return raw }, ""},
		{"another number", func(raw []byte) []byte { copy(raw, header{8, "n1", "c", "boot"}.encode()); return raw }, ""},
		{"another node", func(raw []byte) []byte { copy(raw, header{7, "n2", "c", "boot"}.encode()); return raw }, "belongs to another node"},
		{"another cluster", func(raw []byte) []byte { copy(raw, header{7, "n1", "d", "boot"}.encode()); return raw }, "belongs to another node"},
	} {
		dir := t.TempDir()
		f := writeTestFile(t, dir)
		raw, err := os.ReadFile(f.path)
		if err == nil {
			err = os.WriteFile(f.path, one.spoil(raw), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		list, err := read(dir, ownHeader())
		switch {
		case one.refused != "" && (err == nil || !strings.Contains(err.Error(), one.refused)):
			t.Errorf("%s: got error %v, want %q", one.name, err, one.refused)
		case one.refused == "" && (err != nil || len(list) != 1 || list[0].trusted || list[0].incarnation != 7):
			t.Errorf("%s: got %+v and error %v, want one file that is not trusted", one.name, list, err)
		}
	}
}

func TestFile_RejectsUnexpectedFiles(t *testing.T) {
	for _, name := range []string{"notes.txt", filePrefix + "x", filePrefix + "0"} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := read(dir, ownHeader()); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v, want an error with the file's name", name, err)
		}
	}
	if _, err := read(filepath.Join(t.TempDir(), "gone"), ownHeader()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: got %v, want ErrNotExist", err)
	}
	dir := t.TempDir()
	for i := range maxOldFiles + 1 {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(filePrefix, i+1)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := read(dir, ownHeader()); err == nil || !strings.Contains(err.Error(), "wait to be settled") {
		t.Errorf("too many files: got %v, want an error", err)
	}
	long := ownHeader()
	long.node = strings.Repeat("n", maxIDBytes+1)
	if _, err := create(files.System{}, filepath.Join(dir, "x"), long); err == nil {
		t.Error("a file was created with an id that is too long")
	}
	if _, err := create(files.System{}, filepath.Join(dir, filePrefix+"1"), ownHeader()); err == nil {
		t.Error("an existing file was overwritten")
	}
}

// The spending file of a process that counted no usage is deleted, so that a node that repeatedly fails to start does
// not accumulate files.
func TestFile_UnusedFilesAreRemoved(t *testing.T) {
	dir := t.TempDir()
	if _, err := create(files.System{}, filepath.Join(dir, filePrefix+"7"), ownHeader()); err != nil {
		t.Fatal(err)
	}
	list, err := read(dir, ownHeader())
	left, _ := os.ReadDir(dir)
	if err != nil || len(list) != 0 || len(left) != 0 {
		t.Fatalf("got %+v, %d files and error %v, want none", list, len(left), err)
	}
}

func TestFile_IsFullAtItsBound(t *testing.T) {
	f, err := create(files.System{}, filepath.Join(t.TempDir(), filePrefix+"7"), ownHeader())
	if err != nil {
		t.Fatal(err)
	}
	var last *slot
	f.segmentLimit = 70 // enough segments for more than 65,536 slots
	for i := range f.segmentLimit * segmentSlots {
		if last, err = f.allocate(); err != nil {
			t.Fatalf("slot %d: %v", i, err)
		}
		last.assign(tenancy.IDFromNumber(uint64(i+1)), 202611, 7)
	}
	if _, err := f.allocate(); !errors.Is(err, ErrFull) {
		t.Fatalf("beyond the last slot: got %v, want ErrFull", err)
	}
	f.release(last)
	if again, err := f.allocate(); again != last || err != nil || again.tenant.Load() != 0 {
		t.Fatal("a returned slot was not cleared, or not reused")
	}
	if err := f.close(); err != nil {
		t.Fatal(err)
	}
}

func FuzzDecodeHeader(f *testing.F) {
	f.Add(ownHeader().encode())
	f.Add([]byte(magic))
	long := ownHeader()
	long.node = strings.Repeat("n", 255)
	f.Add(long.encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if h, err := decodeHeader(raw); err == nil && string(h.encode()) != string(raw[:len(h.encode())]) {
			t.Fatalf("decoded as %+v, which encodes differently", h)
		}
	})
}

// If a spending file is damaged, the quota that its process held must count against the limit but must not be billed.
func TestFile_UnknownIsEnforcedAndNotBilled(t *testing.T) {
	r := newRig(t, 1, monthly(1, 1000))
	defer r.close()
	n, id := r.nodes[0], tenancy.IDFromNumber(1)
	for range 5 {
		if err := n.request(id, false); err != nil {
			t.Fatal(err)
		}
	}
	n.kill()
	path := n.file.path
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	raw[20]++
	if err := os.WriteFile(path, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	granted := r.view().Book(id).Months[0].Committed().Requests
	n.open()
	awaitReal(t, func() bool { return n.Stats().Past == 0 })
	month := r.view().Book(id).Months[0]
	if month.Committed().Requests < granted || month.Lost.Requests == 0 || month.Totals.Requests > 5 {
		t.Errorf("%d units were granted: got %+v, want all committed, some lost, and at most 5 billed", granted, month)
	}
}
