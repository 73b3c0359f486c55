package audit

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/hivellm/nexus/raft/files"
)

// Nothing in an inherited chain shows that all its files, or the first ones, were deleted, or its end cut off. So the heir notes in its
// own chain where each inherited one begins and ends: after it has stored a piece, and before it removes files.

// functionInherit marks such a record. Its object is the chain's node, and its rows the number of the first record, or 0 for none.
const functionInherit = "audit.inherit"

// functionInheritEnd marks a record whose rows are the number of the chain's last record.
const functionInheritEnd = "audit.inherit_end"

func (l *Log) noteEnd(nodeID string, last uint64) error {
	return l.Append(Record{Time: time.Now(), Function: functionInheritEnd, Outcome: OK, Object: nodeID, Rows: int64(last)})
}

func (l *Log) noteCustody(nodeID string, first uint64) error {
	return l.Append(Record{Time: time.Now(), Function: functionInherit, Outcome: OK, Object: nodeID, Rows: int64(first)})
}

// VerifyCustody returns a *BrokenError if a directory lacks the beginning or the end of a chain that its own records say it has inherited.
func VerifyCustody(dir string) error {
	lasts, err := custodyIn(dir, functionInheritEnd)
	if err != nil {
		return err
	}
	firsts, err := custodyIn(dir, functionInherit)
	if err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(firsts)) {
		kept, err := segments(files.System{}, filepath.Join(dir, inheritedDir, id))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if first := firsts[id]; first > 0 && (len(kept) == 0 || kept[0].first > first) {
			return &BrokenError{inheritedDir + "/" + id, first, "the file is missing, and this node has not removed it"}
		}
		if firsts[id] == 0 {
			continue
		}
		final := kept[len(kept)-1]
		next := final.first
		if _, _, err := final.lines(func([]byte) error { next++; return nil }); err != nil {
			return err
		}
		if next <= lasts[id] {
			return &BrokenError{inheritedDir + "/" + id, next, "the record is missing, and this node has not removed it"}
		}
	}
	return nil
}

// custodyIn returns the last note with a function about each inherited chain.
func custodyIn(dir, function string) (map[string]uint64, error) {
	own, err := segments(files.System{}, dir)
	notes := map[string]uint64{}
	marker := appendText(nil, "function", function)
	for i := 0; i < len(own) && err == nil; i++ {
		_, _, err = own[i].lines(func(line []byte) error {
			if !bytes.Contains(line, marker) {
				return nil
			}
			entry, err := parseLine(line)
			notes[entry.Object] = uint64(entry.Rows)
			return err
		})
	}
	return notes, err
}
