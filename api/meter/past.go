package meter

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	fileName = "spending-"
	// maxPast bounds the unsettled files of earlier processes.
	maxPast = 256
)

// pastCounts is what an earlier process spent of a tenant's period.
type pastCounts struct {
	period ledger.Period
	drawn  ledger.Units
	spent  ledger.Totals
}

// past is what an earlier process of this node left behind.
type past struct {
	incarnation uint64
	path        string
	// trusted means that spent is complete; otherwise it is unknown what the process spent.
	trusted bool
	// granted means that it may have been granted units for which it has no slot.
	granted bool
	spent   map[tenancy.ID][]pastCounts
}

// counts returns what was spent of a tenant's period.
func (p past) counts(id tenancy.ID, period ledger.Period) pastCounts {
	for _, counts := range p.spent[id] {
		if counts.period == period {
			return counts
		}
	}
	return pastCounts{}
}

// readPast reads the files of earlier processes, ordered by incarnation. One that is incomplete, or that a power loss may
// have changed, is kept but not trusted: what it hides counts as spent and is never billed (R30). A file of another node or
// cluster is an error.
func readPast(dir string, own header, sync syncer, logger *slog.Logger) ([]past, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("read the spending files: %w", err)
	}
	var list []past
	for _, e := range entries {
		text, found := strings.CutPrefix(e.Name(), fileName)
		incarnation, err := strconv.ParseUint(text, 10, 63)
		if !found || err != nil || incarnation == 0 {
			return nil, fmt.Errorf("%s is not a spending file: remove it from this directory", filepath.Join(dir, e.Name()))
		}
		p, err := readFile(filepath.Join(dir, e.Name()), incarnation, own, sync)
		switch {
		case errors.Is(err, errTorn):
			logger.Warn("spending file is incomplete, counting all units granted to it as spent", "file", p.path, "reason", err)
		case err != nil:
			return nil, err
		case !p.trusted:
			logger.Warn("spending file may have lost counts in a power loss or on a failing disk, counting all units granted to it as spent", "file", p.path)
		}
		if p.trusted && len(p.spent) == 0 && !p.granted { // there was no lease, and nothing is to settle
			if err := os.Remove(p.path); err != nil {
				return nil, fmt.Errorf("remove an empty spending file: %w", err)
			}
			continue
		}
		list = append(list, p)
	}
	if len(list) > maxPast {
		return nil, fmt.Errorf("%d spending files in %s wait to be settled, at most %d are allowed: let the node run longer between restarts, so that it can report them", len(list), dir, maxPast)
	}
	slices.SortFunc(list, func(a, b past) int { return cmp.Compare(a.incarnation, b.incarnation) })
	return list, nil
}

func readFile(path string, incarnation uint64, own header, sync syncer) (past, error) {
	p := past{incarnation: incarnation, path: path}
	raw, err := os.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("read a spending file: %w", err)
	}
	h, err := decodeHeader(raw[:min(len(raw), cleanAt)])
	if err != nil {
		return p, err
	}
	if h.node != own.node || h.cluster != own.cluster {
		return p, fmt.Errorf("%s is the spending file of node %s of cluster %s, not of this node %s: the directory belongs to another node", path, h.node, h.cluster, own.node)
	}
	if h.incarnation != incarnation || len(raw) < headerBytes || (len(raw)-headerBytes)%segmentBytes != 0 {
		return p, errTorn
	}
	clean := bytes.Equal(raw[cleanAt:cleanAt+16], cleanMark(incarnation))
	if !clean && (h.boot == "" || h.boot != own.boot) {
		return p, nil
	}
	if !clean {
		if whole, err := syncedToDisk(path, sync); err != nil || !whole {
			return p, err
		}
	}
	p.granted = raw[grantedAt] != 0
	return p, p.read(raw[headerBytes:])
}

// read extracts the counts from a file's segments. If one slot is damaged, nothing in the file is trusted.
func (p *past) read(raw []byte) error {
	p.spent = map[tenancy.ID][]pastCounts{}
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
		p.spent[id] = append(p.spent[id], pastCounts{ledger.Period(s.period.Load()), s.drawn(), s.spent()})
	}
	p.trusted = true
	return nil
}

// decode reads a slot as it is stored in a file.
func (s *slot) decode(raw []byte) {
	word := func(i int) uint64 { return binary.NativeEndian.Uint64(raw[8*i:]) }
	s.tenant.Store(word(0))
	s.period.Store(word(1))
	s.check.Store(word(2))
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
