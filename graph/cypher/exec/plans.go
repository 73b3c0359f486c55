package exec

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// Plans caches the most recently used programs of a query. The zero Plans is empty. It is safe for concurrent use.
type Plans struct{ kept atomic.Pointer[[]kept] }

// maxKept is how many programs of a query are cached, for use with different graphs and settings.
const maxKept = 8

// kept is a program with the digest of the graph for which it was made, since equal data has equal digests. unbuilt
// identifies the indexes that this node has not finished building.
type kept struct {
	digest  graph.Digest
	unbuilt uint64
	// basis has no facts but those that probes have found.
	basis   plan.Basis
	program *program
}

// program returns the program for a run. A basis with facts is one that another node has planned with; a new program for it is
// not cached. What the planner reads does not affect the result, so it is not part of a transaction's read set.
func (p *Plans) program(ctx context.Context, q *bind.Query, g *graph.Graph, basis plan.Basis, in *Inputs) (_ *program, err error) {
	g = g.Untracked()
	given := basis.Facts
	basis.Facts, basis.Settings = nil, nil
	own := p.cached(q, g, basis)
	if len(own.switches) > 0 {
		if basis.Settings, err = own.settings(ctx, g, in); err != nil {
			return nil, err
		}
		own = p.cached(q, g, basis)
	}
	basis.Facts = given
	switch {
	case len(basis.Facts) > 0 && !own.plan.Follows(g, basis):
		return compile(q, plan.MakeFrom(q, g, basis)), nil
	case len(basis.Facts) > 0 || len(own.probes) == 0:
		return own, nil
	}
	if basis.Facts, err = own.measure(ctx, g, in); len(basis.Facts) == 0 {
		return own, err
	}
	return p.cached(q, g, basis), nil
}

// cached returns a cached or a new program: always the one that planning on this graph would give.
func (p *Plans) cached(q *bind.Query, g *graph.Graph, basis plan.Basis) *program {
	digest, unbuilt := g.Meta().Digest, g.UnbuiltMark()
	var before []kept
	if list := p.kept.Load(); list != nil {
		before = *list
	}
	for i := range before {
		if k := &before[i]; k.has(basis) && (k.digest == digest && k.unbuilt == unbuilt || k.program.plan.Follows(g, basis)) {
			return k.program
		}
	}
	made := kept{digest: digest, unbuilt: unbuilt, basis: basis, program: compile(q, plan.MakeFrom(q, g, basis))}
	list := append([]kept{made}, before[:min(len(before), maxKept-1)]...)
	p.kept.Store(&list)
	return made.program
}

func (k *kept) has(basis plan.Basis) bool {
	return k.basis.SameButForFacts(&basis) &&
		slices.EqualFunc(k.basis.Facts, basis.Facts, func(a, b plan.Fact) bool { return a.Name == b.Name })
}
