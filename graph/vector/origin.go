package vector

import "slices"

// shift makes the middle of most vectors the origin, and the rows of the only partition relative to it. It happens once, when
// there are enough vectors to tell what they have in common, because coding a row again adds another rounding error. last is
// the vector that was added last, which is also that of the working memory.
func (r *root) shift(number int, last member, s *scratch) {
	old := r.partition(number)
	size := len(last.row)
	// Vectors that have much in common also share the rounding error of their rows, which is that of the last one.
	accumulate(s.vector, last.row, -last.scale.float())
	r.origin = slices.Clone(s.vector)
	most, _ := old.divide(r.centre(number, size), size, s)
	old.mean(most, size, s)
	for i, f := range s.vector {
		r.origin[i] += f
	}
	page := r.ownPage(number)
	page.setCentre(number%pageSize, r.relative(page.centre(number%pageSize, size), s))
	centre := page.centre(number%pageSize, size)
	shifted := &partition{token: r.token}
	for i := range old.n {
		shifted.add(old.id(i), r.relative(old.member(i, size), s), centre)
	}
	page.partitions[number%pageSize] = shifted
}

// relative returns a vector relative to the origin. The row is in the working memory.
func (r *root) relative(m member, s *scratch) member {
	clear(s.vector)
	accumulate(s.vector, m.row, m.scale.float())
	for i, f := range r.origin {
		s.vector[i] -= f
	}
	shifted := member{row: s.row}
	shifted.code = encode(shifted.row, s.vector)
	shifted.error = shortAbove(shifted.error.float() + m.error.float())
	return shifted
}
