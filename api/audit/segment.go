package audit

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/raft/files"
)

const (
	segmentPrefix = "audit-"
	segmentSuffix = ".jsonl"
	segmentDigits = 20
)

// segment is one file, named after the sequence number of its first line.
type segment struct {
	first uint64
	path  string
	files files.System
	// sizeBytes is set by segments, and includes the unused space.
	sizeBytes int64
}

func segmentAt(system files.System, dir string, first uint64) segment {
	return segment{first: first, path: filepath.Join(dir, fmt.Sprintf("%s%0*d%s", segmentPrefix, segmentDigits, first, segmentSuffix)), files: system}
}

// segments lists the files of a directory in order. Files with other names are ignored.
func segments(system files.System, dir string) ([]segment, error) {
	entries, err := system.List(dir)
	if err != nil {
		return nil, fmt.Errorf("list audit files: %w", err)
	}
	var list []segment
	for _, entry := range entries {
		digits, prefixed := strings.CutPrefix(entry.Name(), segmentPrefix)
		digits, suffixed := strings.CutSuffix(digits, segmentSuffix)
		if !prefixed || !suffixed || len(digits) != segmentDigits {
			continue
		}
		first, err := strconv.ParseUint(digits, 10, 64)
		if err != nil {
			continue
		}
		s := segmentAt(system, dir, first)
		s.sizeBytes = entry.Size()
		list = append(list, s)
	}
	slices.SortFunc(list, func(a, b segment) int { return cmp.Compare(a.first, b.first) })
	return list, nil
}

// lines calls visit with each whole line of a segment, without its newline; the line is valid during the call only. The text
// ends at the first zero byte, where unused space begins. textBytes is the length of all whole lines, torn that of an
// incomplete one that a crash left. An error of visit stops the scan.
func (s segment) lines(visit func(line []byte) error) (textBytes int64, torn int, err error) {
	file, err := s.files.Open(s.path, os.O_RDONLY)
	if err != nil {
		return 0, 0, fmt.Errorf("open audit file: %w", err)
	}
	defer file.Close()
	reader := bufio.NewReaderSize(file, maxLine)
	for {
		line, err := reader.ReadSlice('\n')
		text, _, ended := bytes.Cut(line, []byte{0})
		switch {
		case ended, errors.Is(err, io.EOF):
			return textBytes, len(text), nil
		case errors.Is(err, bufio.ErrBufferFull):
			return textBytes, 0, fmt.Errorf("audit file %s: %w", filepath.Base(s.path), errBroken)
		case err != nil:
			return textBytes, 0, fmt.Errorf("read audit file: %w", err)
		}
		if err := visit(line[:len(line)-1]); err != nil {
			return textBytes, 0, err
		}
		textBytes += int64(len(line))
	}
}

// finished reports whether the file ends with its text, without unused space.
func (s segment) finished() (bool, error) {
	file, err := s.files.Open(s.path, os.O_RDONLY)
	if err != nil {
		return false, fmt.Errorf("open audit file: %w", err)
	}
	defer file.Close()
	var last [1]byte
	if s.sizeBytes == 0 {
		return true, nil
	}
	if _, err := file.ReadAt(last[:], s.sizeBytes-1); err != nil {
		return false, fmt.Errorf("read audit file: %w", err)
	}
	return last[0] != 0, nil
}
