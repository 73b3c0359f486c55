package audit

import (
	"errors"
	"fmt"
	"path/filepath"
)

// resume finds the end of the chain and opens the log there.
func (l *Log) resume() error {
	if err := l.config.Files.MkdirAll(l.config.Dir); err != nil {
		return fmt.Errorf("create the audit directory: %w", err)
	}
	kept, err := segments(l.config.Files, l.config.Dir)
	if err != nil {
		return err
	}
	l.head = linkOf(Head{Hash: genesis(l.config.NodeID)})
	if len(kept) == 0 {
		if l.file, err = l.createFile(segmentAt(l.config.Files, l.config.Dir, 1)); err != nil {
			return err
		}
		return errors.Join(l.prune(), l.config.Files.SyncDirectory(l.config.Dir))
	}
	textBytes, torn := int64(0), 0
	for i := len(kept) - 1; i >= 0 && l.head.seq == 0; i-- { // the last file may still be empty
		text, cut, err := l.lastLine(kept[i])
		if err != nil {
			return err
		}
		if i == len(kept)-1 {
			textBytes, torn = text, cut
		}
	}
	if err := trim(kept[:len(kept)-1]); err != nil {
		return err
	}
	if torn > 0 {
		l.config.Logger.Warn("removed an incomplete line at the end of the audit log", "bytes", torn)
	}
	// Before the last file gets its space again, which a short disk may not have otherwise.
	if err := l.prune(); err != nil {
		return err
	}
	l.file, err = reopenMapped(kept[len(kept)-1], textBytes, max(l.config.SegmentBytes, textBytes)+l.marginBytes)
	return err
}

// lastLine sets the head to the last whole line of a segment, if there is one.
func (l *Log) lastLine(s segment) (textBytes int64, torn int, err error) {
	var line []byte
	textBytes, torn, err = s.lines(func(found []byte) error {
		line = append(line[:0], found...)
		return nil
	})
	if err != nil || len(line) == 0 {
		return textBytes, torn, err
	}
	entry, err := parseLine(line)
	if err != nil {
		return 0, 0, fmt.Errorf("the last line of %s: %w; move the audit directory away, as evidence, and the node starts a new chain", filepath.Base(s.path), err)
	}
	l.head = linkOf(Head{entry.Seq, entry.Hash})
	return textBytes, torn, nil
}

// trim cuts the unused space off full files that a killed process did not finish.
func trim(ended []segment) error {
	for _, s := range ended {
		if finished, err := s.finished(); err != nil {
			return err
		} else if finished {
			continue
		}
		textBytes, _, err := s.lines(func([]byte) error { return nil })
		if err == nil {
			err = s.files.Truncate(s.path, textBytes)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
