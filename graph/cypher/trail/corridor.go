package trail

import "slices"

// maxDetour is by how much a path may be longer than the shortest walk to be searched in a corridor. Each length begins
// anew, which does not pay where paths are rare.
const maxDetour = 3

// longer offers the paths beyond the shortest walks.
func (p *partition) longer() error {
	if err := p.detours(); err != nil || !p.open() {
		return err
	}
	return p.deviate(p.Route)
}

// open reports whether longer paths than those offered are wanted and possible.
func (p *partition) open() bool { return p.found < p.Count && p.offered < p.Route.longest }

// detours offers the paths that are a little longer than the shortest walks. One search from both ends finds the corridor
// of each length: the few states on walks that are no longer. The many searches of deviate then stay inside it.
func (p *partition) detours() error {
	near, far := p.Route.facing(taken{})
	defer near.close()
	defer far.close()
	if err := near.begin(state{node: p.From}, nil, p.to); err != nil {
		return err
	}
	for last := p.offered + maxDetour; p.open() && p.offered < last; p.offered++ {
		for near.radius+far.radius <= p.offered {
			if err := near.smaller().grow(); err != nil {
				return err
			}
		}
		if max(near.radius, far.radius) == endless { // an end reaches nothing more, so no search can stray
			return nil
		}
		if err := p.inCorridor(near, p.offered+1); err != nil {
			return err
		}
	}
	return nil
}

// inCorridor offers the paths of a length, which the radii of a search and its other must add up to.
func (p *partition) inCorridor(near *frontier, length int) error {
	before := p.Route.frontier(true, taken{})
	after := p.Route.frontier(false, taken{})
	defer before.close()
	defer after.close()
	if err := before.retrace(near, length); err != nil {
		return err
	}
	if err := after.retrace(near.other, length); err != nil {
		return err
	}
	narrow := *p.Route
	narrow.longest = length
	narrow.admits = func(s state, _ int) bool { return before.marks[s] != nil || after.marks[s] != nil }
	return p.deviate(&narrow)
}

// retrace goes back through a search from where it met its other, and marks the states on walks up to a length.
func (f *frontier) retrace(search *frontier, length int) error {
	f.admits = func(s state, distance int) bool {
		m := search.marks[s]
		return m != nil && m.distance+distance <= length
	}
	for _, s := range slices.Concat(search.met, search.other.met) {
		if err := f.reach(search.other.marks[s], Move{to: s}); err != nil {
			return err
		}
	}
	for f.advance(); f.radius < endless; {
		if err := f.grow(); err != nil {
			return err
		}
	}
	return nil
}
