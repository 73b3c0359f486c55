package audit

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/hivellm/nexus/raft/files"
)

// Report describes a chain that Verify found intact.
type Report struct {
	Files, Records uint64
	// First is the oldest sequence number that is kept. Above 1, earlier files were removed, by the log or by somebody.
	First uint64
	Head  Head
}

// BrokenError describes the first place at which a chain is broken.
type BrokenError struct {
	File string // base name
	Seq  uint64 // of the record that was expected there
	What string
}

// Error implements error.
func (e *BrokenError) Error() string {
	return fmt.Sprintf("audit chain broken in %s at record %d: %s", e.File, e.Seq, e.What)
}

// Verify checks the files of a node's log. The log must contain the known heads, which were kept elsewhere; if it ends
// before one, it was truncated. nodeID is the node that the log must belong to, "" for any. If the chain is broken, the
// error is a *BrokenError.
func Verify(dir, nodeID string, known ...Head) (Report, error) {
	list, err := segments(files.System{}, dir)
	if err != nil {
		return Report{}, err
	}
	v := verifier{known: map[uint64]string{}}
	for _, head := range known {
		v.known[head.Seq] = head.Hash
	}
	for i, s := range list {
		if err := v.segment(s, nodeID, i == 0, i == len(list)-1); err != nil {
			return v.report, err
		}
	}
	for _, head := range known {
		if head.Seq > v.report.Head.Seq {
			return v.report, &BrokenError{lastFile, v.report.Head.Seq + 1, fmt.Sprintf("the log ends here, although record %d was written", head.Seq)}
		}
	}
	return v.report, nil
}

// InheritedFrom returns the ids of the nodes whose records a log's directory has inherited, in order.
func InheritedFrom(dir string) (nodeIDs []string, err error) {
	entries, err := files.System{}.List(filepath.Join(dir, inheritedDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list inherited audit files: %w", err)
	}
	for _, entry := range entries {
		if entry.IsDir() {
			nodeIDs = append(nodeIDs, entry.Name())
		}
	}
	return nodeIDs, nil
}

// VerifyInherited is Verify for the records that a log's directory has inherited from a node. Unless the copy should be complete, it
// may end before the known heads: that node may have written more since, or have given the rest to another one.
func VerifyInherited(dir, nodeID string, complete bool, known ...Head) (Report, error) {
	report, err := Verify(filepath.Join(dir, inheritedDir, nodeID), nodeID, known...)
	if errors.Is(err, fs.ErrNotExist) && report.Files == 0 {
		err = &BrokenError{lastFile, 1, "all files are missing"}
	}
	broken, ok := errors.AsType[*BrokenError](err)
	switch {
	case !ok:
		return report, err
	case broken.File == lastFile && !complete:
		return report, nil
	}
	broken.File = fmt.Sprintf("%s of %s/%s", broken.File, inheritedDir, nodeID)
	return report, broken
}

// lastFile is the File of a BrokenError about records that are missing at the end.
const lastFile = "the last file"

// verifier holds the state of a check.
type verifier struct {
	report Report
	known  map[uint64]string
}

func (v *verifier) segment(s segment, nodeID string, first, last bool) error {
	name := filepath.Base(s.path)
	if first {
		v.report.First = s.first
		v.report.Head.Seq = s.first - 1
		if s.first == 1 && nodeID != "" {
			v.report.Head.Hash = genesis(nodeID)
		}
	}
	if want := v.report.Head.Seq + 1; s.first != want {
		return &BrokenError{name, want, fmt.Sprintf("the file begins with record %d, the ones before it are missing", s.first)}
	}
	v.report.Files++
	_, torn, err := s.lines(func(line []byte) error { return v.line(name, line) })
	next := v.report.Head.Seq + 1
	switch {
	case errors.Is(err, errBroken):
		return &BrokenError{name, next, "the line is too long"}
	case err == nil && torn > 0 && !last:
		return &BrokenError{name, next, "the file ends in the middle of a line"}
	}
	return err
}

func (v *verifier) line(name string, line []byte) error {
	want := v.report.Head.Seq + 1
	entry, err := parseLine(line)
	switch {
	case err != nil:
		return &BrokenError{name, want, "the line was changed"}
	case entry.Seq != want:
		return &BrokenError{name, want, fmt.Sprintf("found record %d instead", entry.Seq)}
	case v.report.Head.Hash != "" && entry.Prev != v.report.Head.Hash:
		return &BrokenError{name, want, "the record is not chained to the one before it"}
	}
	if hash, told := v.known[want]; told && hash != entry.Hash {
		return &BrokenError{name, want, "the record was replaced by another one"}
	}
	v.report.Records++
	v.report.Head = Head{entry.Seq, entry.Hash}
	return nil
}
