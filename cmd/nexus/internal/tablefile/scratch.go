package tablefile

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"os"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Scratch holds decoded rows. Its file belongs to the caller, and must stay open while the tables are read.
type Scratch struct {
	out     *bufio.Writer
	file    *os.File
	size    int64
	limit   int64
	encoded []byte
}

// NewScratch returns a Scratch that writes at most limit bytes to an empty file.
func NewScratch(file *os.File, limit int64) *Scratch {
	return &Scratch{out: bufio.NewWriter(file), file: file, limit: limit}
}

// add writes a row: its line, its size, and its cells.
func (s *Scratch) add(line int, cells []value.Value) error {
	row := s.encoded[:0]
	for _, cell := range cells {
		row = value.AppendEncoded(row, cell)
	}
	head := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(line)), uint64(len(row)))
	switch s.encoded, s.size = row, s.size+int64(len(head)+len(row)); {
	case len(row) > sheet.MaxRowBytes:
		return fmt.Errorf("row %d has more than %d MiB", line, sheet.MaxRowBytes>>20)
	case s.size > s.limit:
		return fmt.Errorf("it expands to more than %d MiB: divide it, or save it as CSV", s.limit>>20)
	}
	s.out.Write(head) // Flush returns the error
	s.out.Write(row)
	return nil
}

// rows returns the reader of the rows that were added since the size was from. adjust may change each cell.
func (s *Scratch) rows(from int64, adjust func(column int, v value.Value) value.Value) (func(func(int, []value.Value) error) error, error) {
	size := s.size - from
	return func(visit func(int, []value.Value) error) error {
		in := bufio.NewReaderSize(io.NewSectionReader(s.file, from, size), 64<<10)
		var cells []value.Value
		for {
			line, row, err := readRow(in)
			for cells = cells[:0]; err == nil && len(row) > 0; {
				var cell value.Value
				cell, row, err = value.DecodeAliasing(row)
				cells = append(cells, adjust(len(cells), cell))
			}
			if err == nil {
				err = visit(line, cells)
			}
			if err != nil {
				return err
			}
		}
	}, s.out.Flush()
}

// readRow returns io.EOF after the last row.
func readRow(in *bufio.Reader) (int, []byte, error) {
	line, err := binary.ReadUvarint(in)
	if err != nil {
		return 0, nil, err
	}
	size, err := binary.ReadUvarint(in)
	if err != nil {
		return 0, nil, err
	}
	row := make([]byte, size)
	_, err = io.ReadFull(in, row)
	return int(line), row, err
}

// recovered turns the panic of a library about a damaged file into an error.
func recovered(err *error) {
	if thrown := recover(); thrown != nil {
		*err = fmt.Errorf("it is damaged: %v", thrown)
	}
}
