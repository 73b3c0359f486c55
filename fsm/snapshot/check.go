package snapshot

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strconv"

	"github.com/hivellm/nexus/graph/store"
)

// A snapshot's tables are hard links to the store's own files, so damage on the disk affects both. Each file is
// therefore read and checked before it is sent or restored.

// checkFile verifies a file: a table by its own checksums, any other file by sums.
func checkFile(files store.Files, path string, sums map[string]uint32) error {
	name := files.Base(path)
	if store.IsTable(name) {
		if err := files.CheckTable(path); err != nil {
			return damaged(name, err)
		}
		return nil
	}
	want, known := sums[name]
	if !known {
		return nil
	}
	got, err := sumOf(files, path)
	if err == nil && got != want {
		err = ErrCorrupt
	}
	if err != nil {
		return damaged(name, err)
	}
	return nil
}

// DamagedFile names a file of a snapshot whose content is not what was written.
type DamagedFile struct {
	Name string
	Err  error
}

func damaged(name string, err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		err = fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	if !errors.Is(err, ErrCorrupt) {
		return fmt.Errorf("check the snapshot's file %s: %w", name, err)
	}
	return &DamagedFile{name, err}
}

// Error implements error.
func (d *DamagedFile) Error() string { return fmt.Sprintf("snapshot file %s: %v", d.Name, d.Err) }

// Unwrap returns the cause, which wraps ErrCorrupt.
func (d *DamagedFile) Unwrap() error { return d.Err }

// sumsOf returns the checksums of the files that are not tables.
func sumsOf(files store.Files, dir string, list []FileInfo) (map[string]uint32, error) {
	sums := map[string]uint32{}
	for _, info := range list {
		if store.IsTable(info.Name) {
			continue
		}
		sum, err := sumOf(files, files.Join(dir, info.Name))
		if err != nil {
			return nil, err
		}
		sums[info.Name] = sum
	}
	return sums, nil
}

func sumOf(files store.Files, path string) (uint32, error) {
	file, err := files.Open(path)
	if err != nil {
		return 0, err
	}
	sum := crc32.New(castagnoli)
	_, err = io.Copy(sum, file)
	return sum.Sum32(), errors.Join(err, file.Close())
}

// sumField is the last field of a meta file, a checksum of the preceding bytes. The previous release ignores it.
const sumField = `,"Sum":"`

func encodeMeta(m *meta) ([]byte, error) {
	raw, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	body := raw[:len(raw)-1] // without the last brace
	return fmt.Appendf(nil, `%s%s%08x"}`, body, sumField, crc32.Checksum(body, castagnoli)), nil
}

// decodeMeta decodes the result of encodeMeta, or of the previous release, which wrote no checksum and no Sums.
func decodeMeta(raw []byte) (m meta, err error) {
	if err := json.Unmarshal(raw, &m); err != nil {
		return m, corrupt("%v", err)
	}
	at := bytes.LastIndex(raw, []byte(sumField))
	if at < 0 {
		if m.Sums != nil {
			return m, corrupt("its checksum is missing")
		}
		return m, nil
	}
	written, err := strconv.ParseUint(string(bytes.TrimSuffix(raw[at+len(sumField):], []byte(`"}`))), 16, 32)
	if err != nil || uint32(written) != crc32.Checksum(raw[:at], castagnoli) {
		return m, corrupt("its checksum is wrong")
	}
	return m, nil
}
