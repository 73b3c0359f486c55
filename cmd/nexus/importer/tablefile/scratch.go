package tablefile

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"os"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/api/transfer/source"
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

// write appends bytes. They can be read after a flush.
func (s *Scratch) write(data []byte) error {
	s.size += int64(len(data))
	if s.size > s.limit {
		return s.tooLarge()
	}
	_, err := s.out.Write(data)
	return err
}

func (s *Scratch) tooLarge() error {
	return fmt.Errorf("it expands to more than %d MiB: divide it, or save it as CSV", s.limit>>20)
}

// keep copies a file, for random access.
func (s *Scratch) keep(in io.Reader) (*io.SectionReader, error) {
	size, err := io.Copy(s.out, io.LimitReader(in, s.limit-s.size+1))
	if err != nil {
		return nil, err
	}
	s.size += size
	if s.size > s.limit {
		return nil, s.tooLarge()
	}
	return io.NewSectionReader(s.file, s.size-size, size), s.out.Flush()
}

// The flags in the first byte of a cell. Its value and its text follow, if it has them.
const (
	hasValue byte = 1 << iota
	hasText
	isError
)

func appendCell(row []byte, cell source.Cell) []byte {
	flags := len(row)
	row = append(row, 0)
	if cell.Error {
		row[flags] |= isError
	}
	if !cell.Value.IsNull() {
		row[flags] |= hasValue
		row = value.AppendEncoded(row, cell.Value)
	}
	if cell.Text != "" {
		row[flags] |= hasText
		row = value.AppendEncoded(row, value.String(cell.Text))
	}
	return row
}

func decodeCell(row []byte) (cell source.Cell, rest []byte, err error) {
	flags, rest := row[0], row[1:]
	cell.Error = flags&isError != 0
	if flags&hasValue != 0 {
		cell.Value, rest, err = value.DecodeAliasing(rest)
	}
	if flags&hasText != 0 && err == nil {
		var text value.Value
		text, rest, err = value.DecodeAliasing(rest)
		if err == nil {
			cell.Text = text.Str()
		}
	}
	return cell, rest, err
}

// add writes a row: its line, its size, and its cells.
func (s *Scratch) add(line int, cells []source.Cell) error {
	row := s.encoded[:0]
	for _, cell := range cells {
		row = appendCell(row, cell)
		if len(row) > sheet.MaxRowBytes {
			return rowTooLarge(line)
		}
	}
	s.encoded = row
	if err := s.write(binary.AppendUvarint(binary.AppendUvarint(nil, uint64(line)), uint64(len(row)))); err != nil {
		return err
	}
	return s.write(row)
}

func rowTooLarge(line int) error {
	return fmt.Errorf("row %d has more than %d MiB", line, sheet.MaxRowBytes>>20)
}

// rowFunc takes a row. It may change the cells.
type rowFunc = func(line int, cells []source.Cell) error

// rows returns the reader of the rows that were added since the size was from.
func (s *Scratch) rows(from int64) (func(rowFunc) error, error) {
	file := s.file
	size := s.size - from
	return func(visit rowFunc) error {
		in := bufio.NewReaderSize(io.NewSectionReader(file, from, size), int(min(size, 64<<10)))
		var cells []source.Cell
		for {
			line, row, err := readRow(in)
			for cells = cells[:0]; err == nil && len(row) > 0; {
				var cell source.Cell
				cell, row, err = decodeCell(row)
				cells = append(cells, cell)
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
