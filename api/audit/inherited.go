package audit

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
)

// A node that leaves hands its chain over to another one, which keeps it in inherited/<node id>/ with the same lines, so that the
// hashes still hold. Together the inherited chains take at most the log's allowance; beyond it their oldest files go.

const (
	inheritedDir = "inherited"
	// smallFile is the size below which an inherited file is written again with the next piece.
	smallFile = 256 << 10
)

// ErrNoRoom means that the disk has no room for a piece.
var ErrNoRoom = errors.New("the disk has no room for more audit records")

// inherited holds the chains of other nodes.
type inherited struct {
	changing chan struct{}                    // has an element while they change
	chains   atomic.Pointer[map[string]Chain] // by node id; replaced as a whole
}

// Inherited returns the chains that other nodes have handed over, by their ids.
func (l *Log) Inherited() []Chain {
	return slices.SortedFunc(maps.Values(*l.inherited.chains.Load()), func(a, b Chain) int { return strings.Compare(a.NodeID, b.NodeID) })
}

// InheritedRoom returns how many more bytes the node can inherit without displacing any.
func (l *Log) InheritedRoom() int64 {
	room := l.inheritedLimit() - sizeOf(*l.inherited.chains.Load())
	if l.config.Disk != nil {
		room = min(room, int64(l.config.Disk.RoomBytes()))
	}
	return room
}

func (l *Log) inheritedLimit() int64 {
	if l.config.MaxBytes == 0 {
		return l.config.SegmentBytes * int64(l.config.Segments)
	}
	return l.config.allowance()
}

func sizeOf(chains map[string]Chain) (sizeBytes int64) {
	for _, c := range chains {
		for _, s := range c.files {
			sizeBytes += s.sizeBytes
		}
	}
	return sizeBytes
}

// loadInherited leaves out a chain that cannot be read. Readers then name it as lost.
func (l *Log) loadInherited() error {
	chains := map[string]Chain{}
	l.inherited.changing = make(chan struct{}, 1)
	l.inherited.chains.Store(&chains)
	entries, err := l.config.Files.List(filepath.Join(l.config.Dir, inheritedDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list inherited audit files: %w", err)
	}
	for _, entry := range entries {
		if c, err := l.readInherited(entry.Name()); err != nil {
			l.config.Logger.Error("the inherited audit records of a node cannot be read", "node", entry.Name(), "error", err)
		} else if c.Last > 0 {
			chains[c.NodeID] = c
		}
	}
	return nil
}

func (l *Log) dirOf(nodeID string) string { return filepath.Join(l.config.Dir, inheritedDir, nodeID) }

func (l *Log) readInherited(nodeID string) (c Chain, err error) {
	c.NodeID = nodeID
	if c.files, err = segments(l.config.Files, l.dirOf(nodeID)); err != nil || len(c.files) == 0 {
		return c, err
	}
	last := c.files[len(c.files)-1]
	c.Last = last.first - 1
	var final []byte
	_, _, err = last.lines(func(line []byte) error { c.Last, final = c.Last+1, append(final[:0], line...); return nil })
	if entry, err := parseLine(final); err == nil && entry.Seq == c.Last { // Verify reports the others
		c.LastHash = entry.Hash
	}
	c.describe()
	return c, err
}

// Inherit stores a piece durably, and returns the sequence number that should follow. A piece that begins before that is ignored. One
// that begins after it replaces the earlier ones, since a chain has no holes.
func (l *Log) Inherit(p Piece) (next uint64, err error) {
	if p.NodeID == "" || p.NodeID == l.config.NodeID || !filepath.IsLocal(p.NodeID) || strings.ContainsAny(p.NodeID, `/\.`) || p.First == 0 || !bytes.HasSuffix(p.Lines, []byte("\n")) {
		return 0, errors.New("the piece of an audit log is malformed")
	}
	l.inherited.changing <- struct{}{}
	defer func() { <-l.inherited.changing }()
	chains := maps.Clone(*l.inherited.chains.Load())
	old := chains[p.NodeID]
	if p.First <= old.Last {
		return old.Last + 1, nil
	}
	if l.config.Disk != nil && l.config.Disk.RoomBytes() < uint64(len(p.Lines)) {
		return 0, ErrNoRoom
	}
	defer l.inherited.chains.Store(&chains)
	begins := old.Last == 0 || p.First > old.Last+1
	if begins && old.Last > 0 {
		if err := l.noteCustody(p.NodeID, 0); err != nil {
			return 0, err
		}
	}
	if err := l.store(old, p); err != nil {
		return 0, fmt.Errorf("store inherited audit records: %w", err)
	}
	if chains[p.NodeID], err = l.readInherited(p.NodeID); err != nil {
		return 0, err
	}
	if begins {
		err = l.noteCustody(p.NodeID, p.First)
	}
	next = chains[p.NodeID].Last + 1
	return next, errors.Join(err, l.noteEnd(p.NodeID, next-1), l.displace(chains, p.NodeID))
}

func (l *Log) store(old Chain, p Piece) error {
	system, dir := l.config.Files, l.dirOf(p.NodeID)
	if old.Last == 0 || p.First > old.Last+1 {
		if err := errors.Join(system.RemoveAll(dir), system.MkdirAll(dir), system.SyncDirectory(filepath.Dir(dir)), system.SyncDirectory(l.config.Dir)); err != nil {
			return err
		}
	} else if last := old.files[len(old.files)-1]; last.sizeBytes < smallFile {
		before, err := system.ReadFile(last.path)
		if err != nil {
			return err
		}
		p.First = last.first
		p.Lines = append(before, p.Lines...)
	}
	return system.Replace(segmentAt(system, dir, p.First).path, p.Lines, 0o600)
}

// displace removes the oldest files beyond the limit. The chain that is arriving keeps its last one, which says where to go on.
func (l *Log) displace(chains map[string]Chain, arriving string) error {
	for sizeOf(chains) > l.inheritedLimit() {
		var oldest Chain
		for _, c := range chains {
			if (c.NodeID != arriving || len(c.files) > 1) && (oldest.NodeID == "" || c.Oldest.Before(oldest.Oldest)) {
				oldest = c
			}
		}
		switch len(oldest.files) {
		case 0:
			return nil
		case 1:
			if err := l.noteCustody(oldest.NodeID, 0); err != nil {
				return err
			}
			delete(chains, oldest.NodeID)
			if err := l.config.Files.RemoveAll(l.dirOf(oldest.NodeID)); err != nil {
				return err
			}
		default:
			if err := l.noteCustody(oldest.NodeID, oldest.files[1].first); err != nil {
				return err
			}
			if err := l.config.Files.Remove(oldest.files[0].path); err != nil {
				return err
			}
			oldest.files = oldest.files[1:]
			oldest.describe()
			chains[oldest.NodeID] = oldest
		}
	}
	return nil
}
