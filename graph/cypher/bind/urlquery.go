package bind

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// URLQuery returns the URLs of one LOAD CSV in its only column. It neither reads nor writes the graph.
type URLQuery struct {
	Query *Query
	// ReadsFiles means that the URLs come from the rows of another file.
	ReadsFiles bool
}

// maxURLQueries bounds the work for a query with very many LOAD CSV. The URLs of further ones count as unknown.
const maxURLQueries = 256

// URLQueries returns a query for each LOAD CSV whose URL follows from literals, parameters and other files. Each consists
// of the clauses that the URL depends on, so it may return a URL that the whole query never reaches.
func (q *Query) URLQueries() []URLQuery {
	if !q.LoadsFiles || q.Root == nil {
		return nil
	}
	s := slicer{query: q, known: map[int]bool{}}
	s.union(q.Root, nil)
	for _, e := range slices.SortedFunc(maps.Keys(q.Subqueries), func(a, b *ast.Subquery) int { return cmp.Compare(a.Start, b.Start) }) {
		s.union(q.Subqueries[e], nil)
	}
	return s.found
}

// slicer finds the values that can be computed without the graph.
type slicer struct {
	query *Query
	steps []step
	known map[int]bool // the slots that steps assign
	found []URLQuery
}

// step computes one symbol, or filters rows if out is nil.
type step struct {
	clause     Clause
	out        *Symbol
	reads      []int
	parameters []string
}

// union visits the parts of a query. filters are the steps whose conditions all of its rows have passed.
func (s *slicer) union(u *Union, filters []int) {
	for _, part := range u.Parts {
		own := slices.Clip(filters)
		for _, clause := range part.Clauses {
			switch c := clause.(type) {
			case *Unwind:
				s.add(c, c.List, c.Out)
			case *LoadCSV:
				if s.add(c, c.URL, c.Out) && len(s.found) < maxURLQueries {
					s.found = append(s.found, s.slice(c, own))
				}
			case *Project:
				for _, item := range c.Items {
					if !s.known[item.Out.Slot] { // else it is passed on
						s.add(&Project{Items: []Item{item}}, item.Expr, item.Out)
					}
				}
				if c.Where != nil && s.add(&Project{Where: c.Where}, c.Where, nil) {
					own = append(own, len(s.steps)-1)
				}
			case *CallSubquery:
				if c.Given == nil {
					s.union(c.Query, own)
				}
			}
		}
	}
}

// add adds a step if its expression needs only what is known.
func (s *slicer) add(clause Clause, e ast.Expr, out *Symbol) bool {
	made := step{clause: clause, out: out}
	ok := true
	ast.Walk(e, func(n ast.Node) bool {
		ok = ok && s.visit(n, e.Pos(), &made)
		return ok
	})
	if !ok {
		return false
	}
	s.steps = append(s.steps, made)
	if out != nil {
		s.known[out.Slot] = true
	}
	return true
}

// visit notes what a part of an expression reads, and reports whether that is known.
func (s *slicer) visit(n ast.Node, whole ast.Span, into *step) bool {
	if e, ok := n.(ast.Expr); ok && s.query.Repeated[e] != nil {
		return false
	}
	switch x := n.(type) {
	case *ast.Parameter:
		into.parameters = append(into.parameters, x.Name)
	case *ast.Variable:
		symbol := s.query.Refs[x]
		if symbol != nil && s.known[symbol.Slot] {
			into.reads = append(into.reads, symbol.Slot)
			return true
		}
		return symbol == nil || symbol.declaration != nil && whole.Start <= symbol.declaration.Start && symbol.declaration.End <= whole.End
	case *ast.FunctionCall:
		f, ok := library.Lookup(x.FullName())
		return ok && !f.Volatile && !f.Reads && !isPositionCall(x)
	}
	return !searches(n)
}

// slice returns the query for the URLs of the last step.
func (s *slicer) slice(load *LoadCSV, filters []int) URLQuery {
	last := s.steps[len(s.steps)-1]
	needed := map[int]bool{}
	taken := make([]bool, len(s.steps)-1)
	need := func(slots []int) {
		for _, slot := range slots {
			needed[slot] = true
		}
	}
	need(last.reads)
	for i := len(taken) - 1; i >= 0; i-- {
		taken[i] = s.steps[i].out != nil && needed[s.steps[i].out.Slot]
		if taken[i] {
			need(s.steps[i].reads)
		}
	}
	for _, i := range filters {
		taken[i] = !slices.ContainsFunc(s.steps[i].reads, func(slot int) bool { return !needed[slot] })
	}
	out := []*Symbol{{Name: "url", Slot: s.query.Width, Type: AnyType}}
	part := &Part{Columns: []string{"url"}, Out: out}
	parameters := slices.Clone(last.parameters)
	readsFiles := false
	for i, one := range s.steps[:len(taken)] {
		if _, loads := one.clause.(*LoadCSV); taken[i] {
			part.Clauses = append(part.Clauses, one.clause)
			parameters = append(parameters, one.parameters...)
			readsFiles = readsFiles || loads
		}
	}
	part.Clauses = append(part.Clauses, &Project{Items: []Item{{Expr: load.URL, Out: out[0]}}, Distinct: true, Out: out, Returns: true})
	slices.Sort(parameters)
	parameters = slices.Compact(parameters)
	return URLQuery{ReadsFiles: readsFiles, Query: &Query{
		Text: s.query.Text, Root: &Union{Parts: []*Part{part}, Out: out}, Width: s.query.Width + 1, Columns: part.Columns,
		Parameters: parameters, ParameterAt: make([]int, len(parameters)), Refs: s.query.Refs, Slots: s.query.Slots,
	}}
}
