package exec

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// measure is what PROFILE counts for an operator: the rows it passed on, its accesses to the graph and its own time.
type measure struct {
	rows, hits uint64
	spent      time.Duration
}

// counter follows an operator and counts the rows that it passes on.
type counter struct {
	through
	place int
}

func (o *counter) push(r *run) error {
	r.counts[o.place].rows++
	return o.next.push(r)
}

// entrance precedes an operator and attributes time and accesses to the graph to it until it returns.
type entrance struct {
	operator
	place int
}

func (o *entrance) push(r *run) error {
	before := r.current
	began := time.Now()
	r.current = o.place
	err := o.operator.push(r)
	r.returnTo(before, time.Since(began))
	return err
}

func (o *entrance) finish(r *run) error {
	before := r.current
	began := time.Now()
	r.current = o.place
	err := o.operator.finish(r)
	r.returnTo(before, time.Since(began))
	return err
}

// returnTo moves the time of a call from the calling operator to the current one, and makes the caller current again.
func (r *run) returnTo(caller int, took time.Duration) {
	r.counts[r.current].spent += took
	r.counts[caller].spent -= took
	r.current = caller
}

// counted adds the counters to a stage.
func (c *compiler) counted(op plan.Op, s stage) stage {
	place, known := c.program.profile[op]
	if !known {
		place = len(c.program.profile)
		c.program.profile[op] = place
	}
	return func(next operator, p *pipe) operator { return &entrance{s(&counter{through{next}, place}, p), place} }
}

// hit counts an access to the graph for PROFILE.
func (r *run) hit() {
	if r.counts != nil {
		r.counts[r.current].hits++
	}
}

// visit counts an access to the graph and steps.
func (r *run) visit() error {
	r.hit()
	return r.step()
}

// countHit makes each evaluation of an expression count as an access to the graph. Without PROFILE it returns the
// expression itself.
func (c *compiler) countHit(e eval) eval {
	if c.program.profile == nil {
		return e
	}
	return func(r *run) (value.Value, error) {
		r.hit()
		return e(r)
	}
}

// countLabelHit is countHit for a label test.
func (c *compiler) countLabelHit(test labelTest) labelTest {
	if c.program.profile == nil {
		return test
	}
	return func(r *run, id graph.NodeID) bool {
		r.hit()
		return test(r, id)
	}
}

// profiled returns the plan with each operator's counts, as text and as a tree.
func (r *run) profiled() (string, *plan.Node, error) {
	of := func(op plan.Op) measure {
		if place, ok := r.program.profile[op]; ok {
			return r.counts[place]
		}
		return measure{}
	}
	spend := planSpending(r.ctx, r.inputs)
	text, err := r.program.plan.Text(func(op plan.Op) string {
		m := of(op)
		return fmt.Sprintf(" (rows: %d, hits: %d)", m.rows, m.hits)
	}, spend)
	if err != nil {
		return "", nil, err
	}
	tree, err := r.program.plan.Tree(r.fn.Before, func(op plan.Op) (rows, hits uint64, spent time.Duration) {
		m := of(op)
		return m.rows, m.hits, m.spent
	}, spend)
	return text, tree, err
}
