package meter

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	filePrefix = "spending-"
	// maxOldFiles is the maximum number of spending files of earlier processes that may be waiting to be settled.
	maxOldFiles = 256
)

// periodCounts is the usage that an earlier process counted for one tenant and billing period.
type periodCounts struct {
	period ledger.Period
	drawn  ledger.Units
	spent  ledger.Totals
}

// oldFile is the content of a spending file that an earlier process of this node left behind.
type oldFile struct {
	incarnation uint64
	path        string
	// trusted means that the file's counters are complete. Otherwise the process's unreported usage is unknown.
	trusted bool
	// granted means that the process may have been granted quota for tenants that have no slot in the file.
	granted bool
	spent   map[tenancy.ID][]periodCounts
}

// counts returns the usage that the file records for a tenant and billing period, or zero if it has none.
func (p oldFile) counts(id tenancy.ID, period ledger.Period) periodCounts {
	for _, counts := range p.spent[id] {
		if counts.period == period {
			return counts
		}
	}
	return periodCounts{}
}

// readOldFiles reads the spending files of earlier processes, sorted by incarnation. A file that is incomplete, or may
// have lost data in a power failure, is kept but not trusted: the quota that its process held counts as used and is
// never billed (R30). A file of another node or cluster is an error.
func readOldFiles(system files.System, dir string, self header, logger *slog.Logger) ([]oldFile, error) {
	entries, err := system.List(dir)
	if err != nil {
		return nil, fmt.Errorf("read the spending files: %w", err)
	}
	var list []oldFile
	for _, e := range entries {
		suffix, found := strings.CutPrefix(e.Name(), filePrefix)
		incarnation, err := strconv.ParseUint(suffix, 10, 63)
		if !found || err != nil || incarnation == 0 {
			return nil, fmt.Errorf("%s is not a spending file: remove it from this directory", filepath.Join(dir, e.Name()))
		}
		p, err := readFile(system, filepath.Join(dir, e.Name()), incarnation, self)
		switch {
		case errors.Is(err, errTorn):
			logger.Warn("spending file is incomplete, counting all units granted to it as spent", "file", p.path, "reason", err)
		case err != nil:
			return nil, err
		case !p.trusted:
			logger.Warn("spending file may have lost counts in a power loss or on a failing disk, counting all units granted to it as spent", "file", p.path)
		}
		if p.trusted && len(p.spent) == 0 && !p.granted { // the process held no quota and has no usage to report
			if err := system.Remove(p.path); err != nil {
				return nil, fmt.Errorf("remove an empty spending file: %w", err)
			}
			continue
		}
		list = append(list, p)
	}
	if len(list) > maxOldFiles {
		return nil, fmt.Errorf("%d spending files in %s wait to be settled, at most %d are allowed: let the node run longer between restarts, so that it can report them", len(list), dir, maxOldFiles)
	}
	slices.SortFunc(list, func(a, b oldFile) int { return cmp.Compare(a.incarnation, b.incarnation) })
	return list, nil
}

func readFile(system files.System, path string, incarnation uint64, self header) (oldFile, error) {
	p := oldFile{incarnation: incarnation, path: path}
	raw, err := system.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("read a spending file: %w", err)
	}
	h, err := decodeHeader(raw[:min(len(raw), cleanOffset)])
	if err != nil {
		return p, err
	}
	if h.node != self.node || h.cluster != self.cluster {
		return p, fmt.Errorf("%s is the spending file of node %s of cluster %s, not of this node %s: the directory belongs to another node", path, h.node, h.cluster, self.node)
	}
	if h.incarnation != incarnation || len(raw) < headerBytes || (len(raw)-headerBytes)%segmentBytes != 0 {
		return p, errTorn
	}
	clean := bytes.Equal(raw[cleanOffset:cleanOffset+16], cleanMark(incarnation))
	if !clean && (h.boot == "" || h.boot != self.boot) {
		return p, nil
	}
	if !clean {
		if synced, err := syncedToDisk(system, path); err != nil || !synced {
			return p, err
		}
	}
	p.granted = raw[grantedOffset] != 0
	return p, p.read(raw[headerBytes:])
}

// read extracts the usage counters from a file's segments. If any slot is damaged, the whole file is untrusted.
func (p *oldFile) read(raw []byte) error {
	p.spent = map[tenancy.ID][]periodCounts{}
	for ; len(raw) >= slotBytes; raw = raw[slotBytes:] {
		var s slot
		s.decode(raw)
		if s.tenant.Load() == 0 {
			continue
		}
		if !s.intact(p.incarnation) {
			p.spent = nil
			return fmt.Errorf("%w: a slot is incomplete", errTorn)
		}
		id := tenancy.IDFromNumber(s.tenant.Load())
		p.spent[id] = append(p.spent[id], periodCounts{ledger.Period(s.period.Load()), s.drawn(), s.spent()})
	}
	p.trusted = true
	return nil
}

// decode fills a slot from its bytes in a spending file.
func (s *slot) decode(raw []byte) {
	word := func(i int) uint64 { return binary.NativeEndian.Uint64(raw[8*i:]) }
	s.tenant.Store(word(0))
	s.period.Store(word(1))
	s.checksum.Store(word(2))
	s.drawnRequests.Store(word(3))
	s.drawnWrites.Store(word(4))
	s.requests.Store(word(5))
	s.writes.Store(word(6))
	s.reads.Store(word(7))
	s.rowsOut.Store(word(8))
	s.bytesIn.Store(word(9))
	s.bytesOut.Store(word(10))
	s.computeUs.Store(word(11))
}
