package exec

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// Plans caches the programs of a query for all databases that run it. The zero Plans is empty. It is safe for concurrent use.
//
// Thousands of tenants send one text, each with other statistics, and most of them get the same operators. So a database's entry
// is only the values of the facts that planning has read there, and points to a program that it shares with all entries whose plans
// came out equal. A run gets exactly the plan that planning on its own graph would give, whoever ran the query before.
type Plans struct {
	// last is the program that was planned last, unless its basis had facts. It spares a run on the same data all reading of facts.
	last atomic.Pointer[lastProgram]
	size atomic.Pointer[plansSize]
	// planning is a time.Duration.
	planning atomic.Int64

	mu sync.Mutex // guards changes of groups and size
	// groups is replaced on each change. The newest group is first.
	groups atomic.Pointer[[]*planGroup]
}

// A query that reaches one of these bounds forgets its oldest groups. Entries of statistics that no database has any more leave only then.
const maxGroups, maxPrograms, maxEntryBytes = 32, 1024, 8 << 20

// planGroup holds the plans that have read the same facts.
type planGroup struct {
	// reader is any of those plans.
	reader *plan.Plan

	mu       sync.RWMutex // guards the fields below; acquired after Plans.mu
	byFacts  map[string]*program
	programs []*program
	size     plansSize
}

// lastProgram is a program with the digest of the graph for which it was made, since equal data has equal digests. unbuilt
// identifies the indexes that this node has not finished building.
type lastProgram struct {
	digest  graph.Digest
	unbuilt uint64
	basis   *plan.Basis
	program *program
}

// program returns the program for a run. A basis with facts is one that another node has planned with. used, unless it is nil,
// receives the basis of the run, and heldBytes is the memory of the run around it. What the planner reads does not affect the result,
// so it is not part of a transaction's read set.
func (p *Plans) program(ctx context.Context, q *bind.Query, g *graph.Graph, basis plan.Basis, in *Inputs, used *plan.Basis, heldBytes int64) (_ *program, err error) {
	defer bind.CatchStop(&err)
	pace := planning{ctx, in.Pacer, heldBytes}
	g = g.Untracked()
	basis.Settings = nil
	own := p.cached(q, g, basis, used, pace)
	if len(own.switches) > 0 {
		if basis.Settings, err = own.settings(ctx, g, in); err != nil {
			return nil, err
		}
		own = p.cached(q, g, basis, used, pace)
	}
	if len(basis.Facts) > 0 || len(own.probes) == 0 {
		return own, nil
	}
	basis.Facts, err = own.measure(ctx, g, in)
	if len(basis.Facts) == 0 {
		return own, err
	}
	return p.cached(q, g, basis, used, pace), nil
}

// planning is what a checkpoint of the planner needs. Only a run that has to plan makes a function of it.
type planning struct {
	ctx       context.Context
	pacer     Pacer
	heldBytes int64
}

func (p planning) checkpoint() error { return Checkpoint(p.ctx, p.pacer, p.heldBytes) }

// Checkpoint lets a pacer, which may be nil, interrupt work that precedes a run. Its error is a *LimitError.
func Checkpoint(ctx context.Context, pacer Pacer, heldBytes int64) error {
	err := context.Cause(ctx)
	if err == nil && pacer != nil {
		err = pacer.Pace(0, heldBytes)
	}
	if err != nil {
		return &LimitError{Limit: "time", Cause: err}
	}
	return nil
}

// cached returns a cached or a new program: always the one that planning on this graph would give.
func (p *Plans) cached(q *bind.Query, g *graph.Graph, basis plan.Basis, used *plan.Basis, work planning) *program {
	digest, unbuilt := g.Meta().Digest, g.Schema().UnbuiltMark()
	last := p.last.Load()
	if last == nil || len(basis.Facts) > 0 || last.digest != digest || last.unbuilt != unbuilt || !last.basis.SameButForFacts(&basis) {
		if found := p.find(g, basis, used); found != nil {
			return found
		}
		began := time.Now()
		pace := work.checkpoint
		made := plan.MakePaced(q, g, basis, pace)
		last = (&lastProgram{digest, unbuilt, made.Basis(), p.keep(q, made, pace)})
		if len(basis.Facts) == 0 {
			p.last.Store(last)
		}
		p.planning.Add(int64(time.Since(began)))
	}
	if used != nil {
		*used = *last.basis
	}
	return last.program
}

// TakePlanningTime returns the time that planning has taken since the last call.
func (p *Plans) TakePlanningTime() time.Duration {
	if p.planning.Load() == 0 { // which keeps the cache line shared
		return 0
	}
	return time.Duration(p.planning.Swap(0))
}

// find returns the program for the facts of a graph, or nil.
func (p *Plans) find(g *graph.Graph, basis plan.Basis, used *plan.Basis) *program {
	var buffer [256]byte
	for _, group := range p.list() {
		if !group.reader.Basis().SameButForFacts(&basis) {
			continue
		}
		var read *[]plan.Fact
		if used != nil {
			*used, read = basis, &used.Facts
			used.Facts = nil
		}
		key := group.reader.AppendFactsOf(buffer[:0], g, basis.Facts, read)
		group.mu.RLock()
		found := group.byFacts[string(key)]
		group.mu.RUnlock()
		if found != nil {
			return found
		}
	}
	return nil
}

func (p *Plans) list() []*planGroup {
	if groups := p.groups.Load(); groups != nil {
		return *groups
	}
	return nil
}

// keep returns the program of a new plan, and caches it for the plan's facts.
func (p *Plans) keep(q *bind.Query, made *plan.Plan, pace func() error) *program {
	group := p.groupOf(made)
	compiled := group.equal(made)
	if compiled == nil {
		compiled = compile(q, made, pace)
	}
	group.add(string(made.AppendFacts(nil)), compiled)
	p.trim()
	return compiled
}

func (p *Plans) groupOf(made *plan.Plan) *planGroup {
	p.mu.Lock()
	defer p.mu.Unlock()
	groups := p.list()
	if at := slices.IndexFunc(groups, func(g *planGroup) bool { return g.reader.HasFactsOf(made) }); at >= 0 {
		return groups[at]
	}
	groups = append([]*planGroup{{reader: made, byFacts: map[string]*program{}}}, groups...)
	p.groups.Store(&groups)
	return groups[0]
}

// maxCompared is with how many of a group's newest programs a new plan is compared.
const maxCompared = 8

// equal returns a program whose plan runs like the given one, or nil.
func (g *planGroup) equal(made *plan.Plan) *program {
	g.mu.RLock()
	newest := g.programs[max(0, len(g.programs)-maxCompared):]
	g.mu.RUnlock()
	for _, one := range newest {
		if one.plan.RunsLike(made) {
			return one
		}
	}
	return nil
}

func (g *planGroup) add(key string, compiled *program) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.byFacts[key] != nil { // another run has planned at the same time
		return
	}
	g.byFacts[key] = compiled
	g.size.entryBytes += entryOverheadBytes + int64(len(key))
	if !slices.Contains(g.programs, compiled) {
		g.programs = append(g.programs, compiled)
		g.size.programs++
		g.size.regexBytes += int64(compiled.regexBytes)
	}
}

// trim keeps the newest groups that fit the bounds, and brings the size up to date.
func (p *Plans) trim() {
	p.mu.Lock()
	defer p.mu.Unlock()
	var total plansSize
	groups := p.list()
	for i, group := range groups {
		group.mu.RLock()
		with := total.plus(group.size)
		group.mu.RUnlock()
		if i == maxGroups || with.programs > maxPrograms || with.entryBytes > maxEntryBytes {
			p.groups.Store(new(slices.Clone(groups[:i])))
			break
		}
		total = with
	}
	p.size.Store(&total)
}
