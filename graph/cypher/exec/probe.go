package exec

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// probe is a compiled plan.Probe.
type probe struct {
	plan.Probe
	start  stage
	checks pipeline
}

// probedRows is how many rows of a sample must pass to stand for many.
const probedRows = 16

func (c *compiler) probes() (list []probe) {
	for _, p := range c.plan.Probes {
		list = append(list, probe{p, c.stage(p.Start), c.pipeline(p.Checks)})
	}
	return list
}

// measure returns the facts that the probes of a program find. Without the query's parameters, as in EXPLAIN, they find none.
func (p *program) measure(ctx context.Context, g *graph.Graph, in *Inputs) (facts []plan.Fact, err error) {
	r, missing := newRun(ctx, p, g, nil, in)
	if missing != nil {
		return nil, nil
	}
	for i := range p.probes {
		before := r.charges()
		many, err := p.probes[i].findsMany(r)
		if err != nil && !r.recovers(err, before) {
			return nil, err
		}
		if many {
			facts = append(facts, p.probes[i].Fact)
		}
	}
	return facts, nil
}

// findsMany checks a sample of the candidates, until the answer is known.
func (o *probe) findsMany(r *run) (bool, error) {
	var candidates, rows uint64
	many, weight := &pipe{}, max(1, o.Rows/probedRows)
	checks := o.checks.open(tailFunc(func(*run) error {
		if rows += weight; rows >= o.Rows {
			return many
		}
		return nil
	}), many)
	r.seed = 0 // the same data give the same answer
	err := o.start(tailFunc(func(r *run) error {
		if candidates++; candidates > o.Candidates {
			return many
		}
		if r.random()%weight != 0 {
			return nil
		}
		return checks.push(r)
	}), many).push(r)
	return errors.Is(err, many), many.absorb(err)
}
