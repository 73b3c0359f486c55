package exec

import (
	"context"
	"math"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// probe is a compiled plan.Probe.
type probe struct {
	plan.Probe
	start  stage
	checks pipeline
	// types are those of Degree.
	types typeChoice
	// The rest is that of Page.
	window *sorting
	rival  stage
}

// probedRows is how many rows of a sample must pass to stand for many.
const probedRows = 16

func (c *compiler) probes() (list []probe) {
	for _, p := range c.plan.Probes {
		o := probe{Probe: p, start: c.stage(p.Start), checks: c.pipeline(p.Checks)}
		if page := p.Page; page != nil {
			o.window = &sorting{limit: c.expr(page.Limit), limAt: page.Limit}
			if page.Rival != nil {
				o.rival = c.stage(page.Rival)
			}
		}
		if p.Degree != nil {
			o.types = c.typeChoice(p.Degree.Relationship.Types)
		}
		list = append(list, o)
	}
	return list
}

// measure returns the facts that the probes of a program find. Without the query's parameters, as in EXPLAIN, they find none.
func (p *program) measure(ctx context.Context, g *graph.Graph, in *Inputs) (facts []plan.Fact, err error) {
	r, missing := newRun(ctx, p, g, nil, in)
	if missing != nil {
		return nil, nil
	}
	var degrees []plan.Fact
	for i := range p.probes {
		o, before := &p.probes[i], r.charges()
		var many bool
		if fact := o.Fact; o.Degree == nil {
			many, err = o.holds(r)
		} else if fact.Number, err = o.degree(r); err == nil {
			degrees = append(degrees, fact)
		}
		if err != nil && !r.recovers(err, before) {
			return nil, err
		}
		if many {
			facts = append(facts, o.Fact)
		}
	}
	return append(facts, plan.DegreeFacts(degrees)...), nil
}

// degree returns the mean degree of the first nodes that the start finds.
func (o *probe) degree(r *run) (uint64, error) {
	types, any := o.types.types(r, nil)
	if !any {
		return 0, nil
	}
	var candidates, nodes, sum uint64
	done := &pipe{}
	checking := o.checks.open(tailFunc(func(r *run) error {
		nodes, sum = nodes+1, sum+r.graph().Degree(r.row[o.Degree.Node.Symbol.Slot].NodeID(), o.Degree.Direction, types)
		return nil
	}), done)
	err := o.start(tailFunc(func(r *run) error {
		candidates++
		if candidates > o.Candidates {
			return done
		}
		return checking.push(r)
	}), done).push(r)
	return sum / max(nodes, 1), done.absorb(err)
}

// holds answers the question of a probe.
func (o *probe) holds(r *run) (bool, error) {
	if o.Page == nil {
		enough, exceeded, err := sample(r, o.start, o.checks, o.Rows, o.Candidates)
		return enough || exceeded, err
	}
	page := sorted{shared: o.window}
	if err := page.evaluateLimit(r); err != nil || page.most < 0 {
		return false, err
	}
	forPage := func(each float64) uint64 { return uint64(min(each*float64(max(page.most, 1)), 1<<60)) }
	if least := forPage(o.Page.RivalCandidates); least > 0 {
		if _, exceeded, err := sample(r, o.rival, nil, math.MaxUint64, least); !exceeded {
			return false, err
		}
	}
	enough, _, err := sample(r, o.start, o.checks, uint64(page.most), min(o.Candidates, forPage(o.Page.Candidates)))
	return enough, err
}

// sample checks some of the candidates of a start, until they stand for enough rows or have exceeded their bound.
func sample(r *run, start stage, checks pipeline, wanted, most uint64) (enough, exceeded bool, err error) {
	var candidates, rows uint64
	done := &pipe{}
	weight := max(1, wanted/probedRows)
	checking := checks.open(tailFunc(func(*run) error {
		rows += weight
		if rows >= wanted {
			enough = true
			return done
		}
		return nil
	}), done)
	r.seed = 0 // the same data give the same answer
	err = start(tailFunc(func(r *run) error {
		candidates++
		if candidates > most {
			return done
		}
		if r.random()%weight != 0 {
			return nil
		}
		return checking.push(r)
	}), done).push(r)
	return enough, candidates > most, done.absorb(err)
}
