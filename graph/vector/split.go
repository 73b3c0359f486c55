package vector

import (
	"cmp"
	"math"
	"slices"
)

const (
	// splitRounds is how often the centres of a split are moved to the middle of what is nearest to them.
	splitRounds = 4
	// minShare is the smallest part of a partition, as its reciprocal, that a split leaves on one side.
	minShare = 8
)

// lean says how much nearer a member is to the second centre than to the first: the difference of the squared distances.
type lean struct {
	by float64
	at int
}

func compareLeans(a, b lean) int { return cmp.Or(cmp.Compare(a.by, b.by), cmp.Compare(a.at, b.at)) }

// split divides a partition around two new centres. The larger part keeps the number.
func (r *root) split(number, size int, s *scratch) {
	old := r.partition(number)
	stay, leave := old.divide(r.centre(number, size), size, s)
	r.bytes -= memory(old.n, size)
	page := r.ownPage(number)
	page.partitions[number%pageSize] = &partition{token: r.token}
	page.setCentre(number%pageSize, old.middle(stay, size, s))
	r.bytes += memory(0, size)
	other := r.open(old.middle(leave, size, s))
	r.fill(number, old, stay, size)
	r.fill(other, old, leave, size)
	for _, l := range leave {
		r.places.Set(old.id(l.at), uint32(other), r.token)
	}
	r.rehome(number, size, s)
	r.rehome(other, size, s)
}

// fill copies members of another partition into an empty one that the token owns.
func (r *root) fill(number int, from *partition, members []lean, size int) {
	p := r.partition(number)
	centre := r.centre(number, size)
	for _, l := range members {
		p.add(from.id(l.at), from.member(l.at, size), centre)
	}
	r.bytes += memory(p.n, size) - memory(0, size)
}

// divide finds two centres among the members and returns the members that are nearer to each, more of them first.
func (p *partition) divide(centre member, size int, s *scratch) (more, less []lean) {
	leans := make([]lean, p.n)
	first := p.member(p.farthest(centre, size, s), size)
	second := p.member(p.farthest(first, size, s), size)
	p.lean(leans, first, second, size, s)
	for range splitRounds {
		sides := [2][]lean{}
		for _, l := range leans {
			side := l.at & 1
			if l.by != 0 {
				side = int(math.Float64bits(-l.by) >> 63)
			}
			sides[side] = append(sides[side], l)
		}
		if len(sides[0]) == 0 || len(sides[1]) == 0 {
			break
		}
		p.lean(leans, p.middle(sides[0], size, s), p.middle(sides[1], size, s), size, s)
	}
	slices.SortFunc(leans, compareLeans)
	half := boundary(leans)
	more, less = leans[:half], leans[half:]
	if len(more) < len(less) {
		more, less = less, more
	}
	return more, less
}

// boundary returns how many of the sorted members belong to the first centre. Those that lean to neither are shared.
func boundary(leans []lean) int {
	least := len(leans) / minShare
	from, _ := slices.BinarySearchFunc(leans, 0, func(l lean, _ int) int { return cmp.Compare(l.by, 0) })
	to := from
	for to < len(leans) && leans[to].by == 0 {
		to++
	}
	half := max(from, min(to, len(leans)/2))
	return max(least, min(len(leans)-least, half))
}

// distances calls do with each member's squared distance from a vector, less that vector's own squared length.
func (p *partition) distances(from member, size int, s *scratch, do func(i int, distance float64)) {
	widen(s.wide, from.row)
	scale := 2 * float64(from.scale.float())
	for at, b := range p.blocks {
		for g, rows := range b.rows {
			first := at*slots + g*group
			if first >= p.n {
				return
			}
			dots(s.products[:group], s.wide, rows)
			for i, product := range s.products[:min(group, p.n-first)] {
				c := b.code(g*group + i)
				do(first+i, c.square()-scale*float64(c.scale.float())*float64(product))
			}
		}
	}
}

// farthest returns the member that is farthest from a vector, the first of equal ones.
func (p *partition) farthest(from member, size int, s *scratch) int {
	best, most := 0, math.Inf(-1)
	p.distances(from, size, s, func(i int, distance float64) {
		if distance > most {
			best, most = i, distance
		}
	})
	return best
}

// lean sets how much each member leans to the second centre.
func (p *partition) lean(leans []lean, first, second member, size int, s *scratch) {
	own := first.square() - second.square()
	p.distances(first, size, s, func(i int, distance float64) { leans[i] = lean{distance + own, i} })
	p.distances(second, size, s, func(i int, distance float64) { leans[i].by -= distance })
}

// middle returns the mean of some members as a row.
func (p *partition) middle(members []lean, size int, s *scratch) member {
	p.mean(members, size, s)
	m := member{row: make([]int8, size)}
	m.code = encode(m.row, s.vector)
	return m
}

// mean makes the mean of some members the vector of the working memory.
func (p *partition) mean(members []lean, size int, s *scratch) {
	clear(s.vector)
	for _, l := range members {
		m := p.member(l.at, size)
		accumulate(s.vector, m.row, m.scale.float())
	}
	share := 1 / float32(len(members))
	for i, f := range s.vector {
		s.vector[i] = float32(f * share)
	}
}
