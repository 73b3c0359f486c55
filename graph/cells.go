package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
	"github.com/hivellm/nexus/graph/value"
)

// Cells holds one property of the rows of a segment, side by side. It is immutable and shares no memory with a version.
type Cells struct {
	// Codes, in a column AsCodes, has equal codes for identical values and different ones for all others, such as 1 and 1.0.
	// That holds across all cells of one Column. Codes is nil if the values are too many or too long.
	Codes []uint16
	// MaxCode is at least the highest of Codes.
	MaxCode uint16

	// Integers or Floats, in a column AsNumbers, is set if all values are of that kind.
	Integers []int64
	Floats   []float64
	// Missing, in a column AsNumbers, marks the rows without the property. It is nil if there are none.
	Missing []bool

	edition segmentEdition // of the segment that they were made from
}

// cellsEntryBytes is the memory of an entry in a column's map of cells.
const cellsEntryBytes = 32

func (c *Cells) memory() uint64 {
	if c == nil {
		return 0
	}
	return cellsEntryBytes + inmemory.HeapSizeFor[Cells]() + inmemory.HeapSize(uint64(len(c.Missing))) +
		inmemory.HeapSize(uint64(2*len(c.Codes)+8*len(c.Integers)+8*len(c.Floats)))
}

// numberCells returns the cells AsNumbers of encoded values.
func numberCells(values [][]byte) *Cells {
	c := &Cells{Integers: numbers(values, value.KindInt, value.Value.Int)}
	if c.Integers == nil {
		c.Floats = numbers(values, value.KindFloat, value.Value.Float)
	}
	if slices.ContainsFunc(values, func(raw []byte) bool { return raw == nil }) {
		c.Missing = make([]bool, len(values))
		for row, raw := range values {
			c.Missing[row] = raw == nil
		}
	}
	return c
}

// maxNumberBytes is the length of the longest encoded number.
const maxNumberBytes = 9

// numbers decodes values of one kind, with 0 for a missing one. It returns nil if one is of another kind.
func numbers[N int64 | float64](values [][]byte, kind value.Kind, of func(value.Value) N) []N {
	var list [SegmentSize]N
	for row, raw := range values {
		if len(raw) > maxNumberBytes {
			return nil
		}
		if v := decodeProperty(raw); v.Kind() == kind {
			list[row] = of(v)
		} else if raw != nil {
			return nil
		}
	}
	return slices.Clone(list[:len(values)])
}

// Limits of a dictionary. Codes only pay where values repeat, so a label has one for every nodesPerCode of its nodes.
const (
	minCodes, maxCodes = 32, 4096
	nodesPerCode       = 4
	maxCodedBytes      = 128
	codeEntryBytes     = 48 // memory of an entry without its value
)

// dictionary interns the encoded values of a column. It only grows.
type dictionary struct {
	codes map[string]uint16
	bytes uint64
	full  bool // a value has found no room
}

// cells returns the cells AsCodes of encoded values, of a label with so many nodes.
func (d *dictionary) cells(values [][]byte, nodes uint64) *Cells {
	most := int(min(max(nodes/nodesPerCode, minCodes), maxCodes))
	codes := make([]uint16, len(values))
	for row, raw := range values {
		if len(raw) > maxCodedBytes {
			return &Cells{}
		}
		code, known := d.codes[string(raw)]
		if !known {
			if len(d.codes) >= most {
				d.full = true
				return &Cells{}
			}
			code = uint16(len(d.codes))
			d.codes[string(raw)] = code
			d.bytes += codeEntryBytes + inmemory.HeapSize(uint64(len(raw)))
		}
		codes[row] = code
	}
	return &Cells{Codes: codes, MaxCode: uint16(len(d.codes) - 1)}
}
