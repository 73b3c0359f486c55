package fulltext

// meter passes on what a search takes, and remembers the error that ends it.
type meter struct {
	charge func(bytes int) error
	err    error
	polls  int
	steps  int
}

// pollEvery is how many blocks are read between two calls of charge.
const pollEvery = 64

// take charges for bytes and reports whether the search may go on.
func (m *meter) take(bytes int) bool {
	if m.err == nil && m.charge != nil {
		m.err = m.charge(bytes)
	}
	return m.err == nil
}

// poll reports whether the search may go on. It is called for each block, or for as much work.
func (m *meter) poll() bool {
	m.polls++
	if m.polls%pollEvery == 0 {
		return m.take(0)
	}
	return m.err == nil
}

// stepsPerCharge is how many steps, a few nanoseconds each, lie between two calls of charge.
const stepsPerCharge = 1 << 14

// spend counts steps of work whose amount depends on the query, and reports whether the search may go on.
func (m *meter) spend(steps int) bool {
	m.steps += steps
	if m.steps >= stepsPerCharge {
		m.steps = 0
		return m.take(0)
	}
	return m.err == nil
}
