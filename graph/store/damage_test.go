package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func namesIn(t testing.TB, fs vfs.FS, dir string) []string {
	t.Helper()
	names, err := Files{fs}.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func fileOn(t testing.TB, fs vfs.FS, path string) []byte {
	t.Helper()
	file, err := fs.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := io.ReadAll(file)
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return raw
}

func writeOn(t testing.TB, fs vfs.FS, path string, raw []byte) {
	t.Helper()
	file, err := Files{fs}.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = file.Write(raw)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		t.Fatal(err)
	}
}

// flipOn writes a file with one changed byte.
func flipOn(t testing.TB, fs vfs.FS, path string, raw []byte, at int) {
	t.Helper()
	changed := bytes.Clone(raw)
	changed[at] ^= 0x41
	writeOn(t, fs, path, changed)
}

// offsets returns the bytes of a file to change: both ends, where headers and footers are, and some in between.
func offsets(size int) (list []int) {
	if size == 0 {
		return nil
	}
	for at := range min(size, 3) {
		list = append(list, at)
	}
	for part := 1; part < 12; part++ {
		list = append(list, part*size/12)
	}
	for back := 1; back <= min(size, 64); back += 9 {
		list = append(list, size-back)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// filled creates a store with several tables on several levels, and closes it.
func filled(t testing.TB, fs vfs.FS, dir string) {
	t.Helper()
	s := openOn(t, fs, dir)
	for index := uint64(1); index <= 12; index++ {
		b := s.NewBatch()
		for j := range uint64(120) {
			b.Space(id(index%3+1), 0).Set(Node, appendID(nil, j*index), fmt.Appendf(nil, "%d of %d, and some more text", j, index))
		}
		b.Space(id(3), 0).Delete(Node, appendID(nil, index))
		if index == 7 {
			b.DropTenant(id(2))
		}
		if err := errors.Join(b.Commit(index, 1), s.Flush()); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// everything reads the position and every record.
func everything(s *Store) (string, error) {
	var out bytes.Buffer
	index, term := s.Applied()
	fmt.Fprintln(&out, index, term)
	note := func(suffix, value []byte) error {
		fmt.Fprintf(&out, "%x=%s\n", suffix, value)
		return nil
	}
	for n := range uint64(4) {
		if err := s.Space(id(n+1), 0).Scan(Node, nil, note); err != nil {
			return "", err
		}
	}
	return out.String(), nil
}

// TestStore_AFlippedByteAnywhere changes single bytes of every file of a closed store. Either the store reports damage,
// when it is opened or read, or it contains what was written, at least up to some entry.
func TestStore_AFlippedByteAnywhere(t *testing.T) {
	fs := vfs.NewMem()
	filled(t, fs, "/whole")
	s := openOn(t, fs, "/whole")
	want, err := everything(s)
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	found := map[string]int{}
	for _, name := range namesIn(t, fs, "/whole") {
		raw := fileOn(t, fs, "/whole/"+name)
		for _, at := range offsets(len(raw)) {
			if _, err := vfs.Clone(fs, fs, "/whole", "/hurt"); err != nil {
				t.Fatal(err)
			}
			flipOn(t, fs, "/hurt/"+name, raw, at)
			got, err := look(t, fs, "/hurt")
			switch {
			case errors.Is(err, ErrCorrupt):
				found[filepath.Ext(name)]++
			case err != nil:
				t.Errorf("%s, byte %d of %d: error %v, want ErrCorrupt or none", name, at, len(raw), err)
			case got != want:
				t.Errorf("%s, byte %d of %d: the records changed without an error", name, at, len(raw))
			}
			if err := fs.RemoveAll("/hurt"); err != nil {
				t.Fatal(err)
			}
		}
	}
	if found[".sst"] == 0 || found[""] == 0 {
		t.Errorf("outcomes by kind of file %v: want damage in tables, and files without any", found)
	}
}

// look opens a store, reads everything and closes it.
func look(t testing.TB, fs vfs.FS, dir string) (string, error) {
	t.Helper()
	s, err := Open(dir, Options{CacheBytes: 1 << 20, MemTableBytes: 128 << 10}.WithFS(fs))
	if err != nil {
		return "", err
	}
	got, err := everything(s)
	if closed := s.Close(); closed != nil {
		t.Logf("close: %v", closed)
	}
	return got, err
}

// TestStore_CompactionFindsDamage: the store reports the damage and still accepts writes, however many runs wait to be
// merged. It makes no checkpoint, which would be damaged too.
func TestStore_CompactionFindsDamage(t *testing.T) {
	fs := vfs.NewMem()
	filled(t, fs, "/s")
	hurtRecords(t, fs, "/s")
	s := openOn(t, fs, "/s")
	write := func() {
		index, _ := s.Applied()
		b := s.NewBatch()
		b.Space(id(1), 0).Set(Node, appendID(nil, index*7919%5000), make([]byte, 2000))
		if err := errors.Join(b.Commit(index+1, 1), s.Flush()); err != nil {
			t.Fatal(err)
		}
	}
	for s.Damage() == nil {
		write()
	}
	for range 4 * stopSublevels {
		write()
	}
	if _, _, err := s.Checkpoint("/copy"); !errors.Is(err, ErrCorrupt) {
		t.Errorf("checkpoint of a damaged store: error %v, want ErrCorrupt", err)
	}
	t.Logf("runs that wait: %d", dbOf(s).Metrics().Levels[0].Sublevels)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestFiles_CheckTableFindsEveryFlippedByte: a table is checked with it before it is sent to other nodes.
func TestFiles_CheckTableFindsEveryFlippedByte(t *testing.T) {
	fs := vfs.NewMem()
	filled(t, fs, "/s")
	for _, name := range namesIn(t, fs, "/s") {
		if !IsTable(name) {
			continue
		}
		raw, path := fileOn(t, fs, "/s/"+name), "/s/"+name
		if err := (Files{fs}).CheckTable(path); err != nil {
			t.Fatal(err)
		}
		for _, at := range offsets(len(raw)) {
			flipOn(t, fs, path, raw, at)
			if err := (Files{fs}).CheckTable(path); !errors.Is(err, ErrCorrupt) {
				t.Errorf("%s, byte %d of %d: error %v, want ErrCorrupt", name, at, len(raw), err)
			}
		}
	}
}

// hurtRecords changes a byte so that the store opens but some of its records are unreadable.
func hurtRecords(t testing.TB, fs vfs.FS, dir string) {
	t.Helper()
	for _, name := range namesIn(t, fs, dir) {
		path := dir + "/" + name
		raw := fileOn(t, fs, path)
		for _, at := range offsets(len(raw)) {
			if !IsTable(name) {
				continue
			}
			trial := fmt.Sprintf("/trial-%s-%d", name, at) // an open store may compact its tables
			if _, err := vfs.Clone(fs, fs, dir, trial); err != nil {
				t.Fatal(err)
			}
			flipOn(t, fs, trial+"/"+name, raw, at)
			if s, err := Open(trial, Options{}.WithFS(fs)); err == nil {
				_, err = everything(s)
				if closed := s.Close(); closed != nil {
					t.Fatal(closed)
				}
				if errors.Is(err, ErrCorrupt) {
					flipOn(t, fs, path, raw, at)
					return
				}
			}
		}
	}
	t.Fatal("found no byte that damages only records")
}
