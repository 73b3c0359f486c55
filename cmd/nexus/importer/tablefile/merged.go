package tablefile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/source"
)

// area is a merged cell. Lines count from 1 and columns from 0; the bounds are part of it.
type area struct{ top, bottom, left, right int }

func parseArea(text string) (area, error) {
	first, last, _ := strings.Cut(text, ":")
	left, top, err := parseReference(first)
	right, bottom, other := parseReference(cmp.Or(last, first))
	return area{min(top, bottom), max(top, bottom), min(left, right), max(left, right)}, cmp.Or(err, other)
}

// withMerged returns a reader in whose rows each part of a merged cell has its value. A file lists those cells after its rows.
func withMerged(read func(rowFunc) error, areas []area, width int) (func(rowFunc) error, error) {
	slices.SortFunc(areas, func(a, b area) int {
		return cmp.Or(cmp.Compare(a.top, b.top), cmp.Compare(a.left, b.left))
	})
	areas = slices.DeleteFunc(slices.Compact(areas), func(a area) bool { return a.left >= width })
	covered := make([]int, width) // down to which line
	for _, a := range areas {
		for column := a.left; column <= min(a.right, width-1); column++ {
			if covered[column] >= a.top {
				return nil, fmt.Errorf("it is damaged: merged cells overlap in %s%d", columnName(column), a.top)
			}
			covered[column] = a.bottom
		}
	}
	return func(visit rowFunc) error {
		f := &filler{waiting: areas, row: make([]source.Cell, width)}
		return read(func(line int, cells []source.Cell) error { return visit(line, f.fill(line, cells)) })
	}, nil
}

// filler follows the merged cells down a sheet.
type filler struct {
	waiting []area
	open    []mergedCell
	row     []source.Cell
}

type mergedCell struct {
	area
	cell source.Cell
}

func (f *filler) fill(line int, cells []source.Cell) []source.Cell {
	clear(f.row[copy(f.row, cells):])
	for ; len(f.waiting) > 0 && f.waiting[0].top <= line; f.waiting = f.waiting[1:] {
		if a := f.waiting[0]; a.top == line && !f.row[a.left].Value.IsNull() {
			f.open = append(f.open, mergedCell{a, f.row[a.left]})
		}
	}
	f.open = slices.DeleteFunc(f.open, func(m mergedCell) bool { return m.bottom < line })
	for _, m := range f.open {
		for column := m.left; column <= min(m.right, len(f.row)-1); column++ {
			f.row[column] = m.cell
			f.row[column].FromAbove = line > m.top
			f.row[column].FromLeft = column > m.left
		}
	}
	return f.row
}
