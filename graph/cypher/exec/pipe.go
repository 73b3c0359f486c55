package exec

import "github.com/hivellm/nexus/graph/value"

// operator processes rows: push is called for each one, with the current row of the run, and finish once at the end.
type operator interface {
	push(r *run) error
	finish(r *run) error
}

// pipe is one execution of a pipeline. It is also the error with which LIMIT ends it early.
type pipe struct {
	// aggregate is the one that was opened last. Stages are opened from the end, so a shortcut finds the one that it feeds.
	aggregate *aggregate
	sorted    *sorted // likewise
	// weight is what the current row stands for; zero for itself alone.
	weight matches
}

// Error implements error. It is never shown.
func (p *pipe) Error() string { return "enough rows" }

// stage returns an operator for one execution.
type stage func(next operator, p *pipe) operator

// pipeline is a compiled pipeline.
type pipeline []stage

// open connects the stages to a tail.
func (l pipeline) open(tail operator, p *pipe) operator {
	op := tail
	for i := len(l) - 1; i >= 0; i-- {
		op = l[i](op, p)
	}
	return op
}

// run passes the current row through the pipeline to the tail.
func (l pipeline) run(r *run, tail operator) error {
	p, alone := &pipe{}, r.alone
	defer func() { r.alone = alone }()
	r.alone = true
	return p.drive(r, l.open(tail, p))
}

// drive pushes the current row, then finishes.
func (p *pipe) drive(r *run, op operator) error {
	if err := p.absorb(op.push(r)); err != nil {
		return err
	}
	return p.absorb(op.finish(r))
}

// absorb drops the error that ends this pipeline early.
func (p *pipe) absorb(err error) error {
	if err == error(p) {
		return nil
	}
	return err
}

// through is embedded by operators that only forward finish.
type through struct{ next operator }

func (t *through) finish(r *run) error { return t.next.finish(r) }

func (t *through) following() operator { return t.next }

// tailFunc is a tail that calls a function for each row.
type tailFunc func(r *run) error

func (t tailFunc) push(r *run) error { return t(r) }
func (tailFunc) finish(*run) error   { return nil }

// union is one or more compiled pipelines with the same columns.
type union struct {
	parts    []pipeline
	from     [][]int // per part, the slots of its columns
	to       []int
	distinct bool
	optional bool
	// when has a condition for each part if only the first that applies runs.
	when []func(r *run) (bool, error)
}

// run passes the rows of all parts to the tail, with their columns in the slots `to`.
func (u *union) run(r *run, tail operator) error {
	if !u.optional {
		return u.runParts(r, tail)
	}
	found := false
	err := u.runParts(r, tailFunc(func(r *run) error {
		found = true
		return tail.push(r)
	}))
	if err == nil && !found {
		for _, slot := range u.to {
			r.row[slot] = value.Null
		}
		err = tail.push(r)
	}
	if err != nil {
		return err
	}
	return tail.finish(r)
}

// chosen returns the range of the parts that run.
func (u *union) chosen(r *run) (first, end int, err error) {
	for i, holds := range u.when {
		if ok, err := holds(r); ok || err != nil {
			return i, i + 1, err
		}
	}
	return len(u.when), len(u.parts), nil
}

func (u *union) runParts(r *run, tail operator) error {
	first, end, err := u.chosen(r)
	if err != nil {
		return err
	}
	if len(u.parts) == 1 && first == 0 {
		return u.parts[0].run(r, tail)
	}
	var seen *rowSet
	if u.distinct {
		seen = newRowSet(len(u.to))
		defer seen.release(r)
	}
	for i, part := range u.parts[first:end] {
		from := u.from[first+i]
		join := tailFunc(func(r *run) error {
			for j, slot := range u.to {
				r.row[slot] = r.row[from[j]]
			}
			if seen != nil {
				fresh, err := seen.add(r, u.to)
				if err != nil || !fresh {
					return err
				}
			}
			return tail.push(r)
		})
		if err := part.run(r, join); err != nil {
			return err
		}
	}
	return tail.finish(r)
}
