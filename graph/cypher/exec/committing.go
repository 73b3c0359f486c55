package exec

import (
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// committingCall is CALL of a procedure that commits by itself. Each call sees what the earlier ones have committed, and the
// rows are held back until the last one has ended, so that the next clauses see all of it.
type committingCall struct {
	call *procedureCall
	next operator
	pipe *pipe
	kept buffer
}

func (c *compiler) committingCall(o *plan.Call) stage {
	args := c.arguments(&o.Clause.Arguments)
	live := c.liveness().After(o, o.Clause.Live)
	return func(next operator, p *pipe) operator {
		made := &committingCall{next: next, pipe: p, kept: buffer{slots: live}}
		made.call = &procedureCall{through: through{tailFunc(made.kept.add)}, arguments: args, clause: o.Clause}
		return made
	}
}

func (o *committingCall) push(r *run) error {
	defer r.readFrom(r.graph()) // the clauses before it go on with their version
	r.readCommitted()
	return o.call.push(r)
}

func (o *committingCall) finish(r *run) error {
	r.readCommitted()
	return o.kept.replay(r, o.next, o.pipe)
}

// readCommitted switches to a version that contains all that the query has committed.
func (r *run) readCommitted() {
	if r.committed != nil {
		r.readFrom(r.committed)
	}
}
