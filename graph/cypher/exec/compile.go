package exec

import (
	"fmt"
	"sync"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/internal/dataflow"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// compiler compiles a plan to a program.
type compiler struct {
	// readsRecurring is true within the arguments of an aggregate (recurring.go).
	readsRecurring bool
	query          *bind.Query
	plan           *plan.Plan
	program        *program
	work           bind.Checkpoints
	// computations counts the expressions so far that are more than a value.
	computations int
	// names maps names to their indexes in the program's tables.
	names map[nameOf]int
	// linear is true if the stages so far pass a single row on unchanged.
	linear bool
	// following are the operators after the one whose stage is being made. A nested pipeline replaces them.
	following plan.Pipeline
	// remaining is the operator whose stage is being made, and those after it.
	remaining plan.Pipeline
	// bodyEnds has the last operators of the pipelines that were given to writingBody.
	bodyEnds map[plan.Op]bool
	// liveness analyzes the plan when it is first called.
	liveness func() dataflow.Liveness
	// moved has the moved conditions in the form that raises their errors.
	moved map[plan.Op]condition
	// regexBytes is the memory of the regular expressions that were compiled for the program, held or not.
	regexBytes int
}

// nameOf is a name in one of the program's tables.
type nameOf struct {
	table *[]string
	name  string
}

func compile(q *bind.Query, p *plan.Plan, pace func() error) *program {
	c := &compiler{work: bind.Checkpoints{Pace: pace}, query: q, plan: p, names: map[nameOf]int{}, program: &program{
		text: q.Text, columns: q.Columns, writes: q.Writes, deletes: q.Deletes, params: q.Parameters, paramAt: q.ParameterAt, plan: p,
	}}
	auditPlan(p)
	c.liveness = sync.OnceValue(func() dataflow.Liveness { return dataflow.Analyze(p) })
	c.program.width = q.Width
	if q.Mode == ast.ModeProfile {
		c.program.profile = map[plan.Op]int{}
	}
	c.program.root, c.program.probes, c.program.switches = c.union(p.Root), c.probes(), c.switches()
	for _, out := range p.Root.Bound.Out {
		c.program.out = append(c.program.out, out.Slot)
	}
	c.work.Pace = nil // the program outlives this run
	return c.program
}

func slots(symbols []*bind.Symbol) []int {
	list := make([]int, len(symbols))
	for i, symbol := range symbols {
		list[i] = symbol.Slot
	}
	return list
}

// token returns the index of a name in one of the program's tables, and adds it if it is new.
func (c *compiler) token(table *[]string, name string) int {
	at, known := c.names[nameOf{table, name}]
	if !known {
		at = len(*table)
		*table = append(*table, name)
		c.names[nameOf{table, name}] = at
	}
	return at
}

func (c *compiler) key(name string) int   { return c.token(&c.program.keys, name) }
func (c *compiler) label(name string) int { return c.token(&c.program.labels, name) }
func (c *compiler) typ(name string) int   { return c.token(&c.program.types, name) }

func (c *compiler) union(u *plan.Union) *union {
	out := &union{distinct: !u.Bound.All, optional: u.Bound.Optional}
	for _, e := range u.Bound.When {
		if e == nil {
			e = &ast.BooleanLiteral{Value: true}
		}
		out.when = append(out.when, c.condition(e))
	}
	for i, part := range u.Parts {
		out.parts = append(out.parts, c.pipeline(part))
		out.from = append(out.from, slots(u.Bound.Parts[i].Out))
	}
	out.to = slots(u.Bound.Out)
	return out
}

func (c *compiler) pipeline(p plan.Pipeline) pipeline {
	var l pipeline
	linear, remaining := c.linear, c.remaining
	defer func() { c.linear, c.remaining = linear, remaining }()
	c.linear = true // a pipeline starts with the current row only
	if guard := c.unlessAllSkipped(p); guard != nil {
		l = append(l, guard)
	}
	for i, op := range p {
		c.following = p[i+1:]
		c.remaining = p[i:]
		s := c.stage(op)
		c.linear = c.linear && passesAlone(op)
		if _, hidden := op.(*plan.Recheck); c.program.profile != nil && !hidden { // its hits go to the operator before it
			s = c.counted(op, s)
		}
		l = append(l, s)
	}
	return l
}

func (c *compiler) stage(op plan.Op) stage {
	c.work.Step()
	switch o := op.(type) {
	case *plan.AllNodes:
		return c.allNodes(o)
	case *plan.TypeScan:
		return c.typeScan(o)
	case *plan.RelationshipByID:
		return c.relationshipByID(o)
	case *plan.NodeByID:
		return c.nodeByID(o)
	case *plan.LabelScan:
		if o.Hashed {
			return c.mergeScan(o)
		}
		return c.labelScan(o)
	case *plan.NameLabels:
		return c.nameLabels(o)
	case *plan.DynamicScan:
		return c.dynamicScan(o)
	case *plan.IndexScan:
		return c.indexScan(o)
	case *plan.TypedIndexScan:
		return c.typedIndexScan(o)
	case *plan.CheckNode:
		return c.checkNode(o)
	case *plan.NodeFilter, *plan.PropertyFilter, *plan.Filter:
		return check(c.test(op))
	case *plan.Recheck:
		return c.recheck(o)
	case *plan.HashJoin:
		return c.hashJoin(o)
	case *plan.DistinctNodes:
		return c.distinctNodes(o)
	case *plan.Choose:
		return c.choose(o)
	case *plan.PrunedExpand:
		return c.prunedExpand(o)
	case *plan.CountBranches:
		return c.countBranches(o)
	case *plan.ScanGroups:
		return c.scanGroups(o)
	case *plan.TakeRelationship:
		return c.takeRelationship(o)
	case *plan.Expand:
		return c.expand(o)
	case *plan.VarExpand:
		return c.varExpand(o)
	case *plan.Repeat:
		return c.repeat(o)
	case *plan.ListGroups:
		return c.listGroups(o)
	case *plan.CheckRepetitions:
		return c.checkRepetitions(o)
	case *plan.SelectPaths:
		return c.selectPaths(o)
	case *plan.TakeList:
		return c.takeList(o)
	case *plan.ShortestPath:
		return c.shortestPath(o)
	case *plan.BuildPath:
		return c.buildPath(o.Path)
	case *plan.CountStore:
		return c.countStore(o)
	default:
		return c.clauseStage(op)
	}
}

func (c *compiler) clauseStage(op plan.Op) stage {
	switch o := op.(type) {
	case *plan.Optional:
		return c.optional(o)
	case *plan.Unwind:
		return c.unwind(o)
	case *plan.LoadCSV:
		return c.loadCSV(o)
	case *plan.Project:
		return c.project(o)
	case *plan.Aggregate:
		return c.aggregate(o)
	case *plan.ReadColumns:
		return c.readColumns(o)
	case *plan.SkipWorse:
		return c.skipWorse(o)
	case *plan.Cutoff:
		return c.cutoff(o)
	case *plan.CountPaths:
		return c.countPaths(o)
	case *plan.CountDegree:
		return c.countDegree(o)
	case *plan.CountEnds:
		return c.countEnds(o)
	case *plan.Distinct:
		return c.distinct(o)
	case *plan.Sort:
		return c.sort(o)
	case *plan.Skip:
		return c.skip(o)
	case *plan.Limit:
		return c.limit(o)
	case *plan.Create:
		return c.create(o)
	case *plan.Merge:
		return c.merge(o)
	case *plan.Update:
		return c.update(o)
	case *plan.Delete:
		return c.delete(o)
	case *plan.Foreach:
		return c.foreach(o)
	case *plan.Call:
		return c.call(o)
	case *plan.Given:
		return c.given(o)
	case *plan.CallSubquery:
		return c.callSubquery(o)
	case *plan.Show:
		return c.show(o)
	}
	panic(fmt.Sprintf("exec: no stage for %T", op))
}
