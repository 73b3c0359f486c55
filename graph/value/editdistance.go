package value

import "math"

// This file counts the edits that turn one string into another. An edit inserts, deletes or replaces a character,
// or swaps two adjacent characters (optimal string alignment).

// EditDistance returns the distance between a and b, or any number above limit if the distance is above limit. It also returns how
// many pairs of bytes it compared. It allocates only if b has more than 64 bytes.
func EditDistance(a, b []byte, limit int) (distance, compared int) {
	width := len(b) + 1
	cells := make([]int32, 3*(64+1))
	if 3*width > len(cells) {
		cells = make([]int32, 3*width)
	}
	row := cells
	above := cells[width:]
	twoAbove := cells[2*width:]
	for j := range width {
		row[j] = int32(j)
	}
	for i := 1; i <= len(a); i++ {
		row, above, twoAbove = twoAbove, row, above
		if least := FillEditRow(row, above, twoAbove, a[:i], b, 0); least > limit {
			return least, i * len(b)
		}
	}
	return int(row[len(b)]), len(a) * len(b)
}

// FillEditRow computes a row of the table of distances, for callers that lay out the table themselves. It sets row[j] to the
// distance between a, which is not empty, and b[:j], for j from first to len(b), and returns the least value that it set.
// row[first-1] must be set already. above and twoAbove are the rows for a without its last one and two characters. If
// twoAbove is nil, a swap counts as two edits (Levenshtein distance).
func FillEditRow[C byte | rune](row, above, twoAbove []int32, a, b []C, first int) int {
	n := len(a)
	least := int32(math.MaxInt32)
	if first == 0 {
		row[0] = int32(n)
		least = int32(n)
		first = 1
	}
	last := a[n-1]
	left := row[first-1]
	swaps := twoAbove != nil && n > 1
	for j := first; j <= len(b); j++ {
		edits := above[j-1]
		if last != b[j-1] {
			if swaps && j > 1 && last == b[j-2] && a[n-2] == b[j-1] {
				edits = min(edits, twoAbove[j-2])
			}
			edits = 1 + min(edits, above[j], left)
		}
		row[j] = edits
		left = edits
		least = min(least, edits)
	}
	return int(least)
}
