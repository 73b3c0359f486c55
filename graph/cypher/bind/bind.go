package bind

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

type binder struct {
	text       string
	query      *Query
	procedures fn.Procedures
	parameters []string
	firstAt    map[string]int
	work       Checkpoints
	// collect receives the aggregates of the projection being bound; nil where none are allowed.
	collect *[]Aggregate
	// grouping is the projection whose aggregating items or sort keys are being bound; nil outside of them.
	grouping *grouping
	// enclosing describes the query around the clauses that are being bound.
	enclosing enclosing
	// shows is true after SHOW, showsGraph if a listing needs the graph, and showsServer if one is not about the schema.
	// listsTransactions is the last one that is about transactions, or nil.
	shows, showsGraph, showsServer bool
	listsTransactions              *ast.Show
	// inAggregate is true in the arguments of an aggregate.
	inAggregate bool
	// inProcedure is true in the query of a procedure, which is not the user's text.
	inProcedure bool
	// rowByRow is true in FOREACH and MERGE, whose items run for one row after another in Neo4j too.
	rowByRow bool
	// apart is a call whose rows have a graph of their own; nil if there is none.
	apart *ast.Call
	// defining is the last call of a procedure that changes the schema; nil if there is none.
	defining *ast.Call
	// projectionTexts holds the variables in the query that look like `m{.a}`.
	projectionTexts map[string]bool
	// asksPosition is true if the query calls linenumber() or file(); loading is then the LOAD CSV that they refer to, or nil.
	asksPosition bool
	loading      *LoadCSV
	// shared maps the slot of a variable that is passed on to that of its source; aliases are the symbols that may have one.
	shared  map[int]int
	aliases []*Symbol
}

// enclosing is what a sequence of clauses has from the query around it.
type enclosing struct {
	passed *passedColumns // nil outside of a conditional query
	// slots is the first slot of the clauses. Symbols with lower ones keep their values while the clauses run.
	slots int
	// scope holds the names that no WITH can drop; nil if there are none.
	scope *scope
	// loading is the LOAD CSV before the subquery; nil if there is none.
	loading *LoadCSV
}

// Bind checks a syntax tree and resolves its names. Procedures may be nil. The query sees variables with the names in
// given. Errors are *ast.Error.
func Bind(tree *ast.Query, procedures fn.Procedures, given ...string) (*Query, error) {
	return Paced(tree, procedures, nil, given...)
}

// symbolBytes estimates the memory of a symbol, with its entries in scopes and projections. The number of symbols does not follow from
// the length of the text, because each WITH * declares all of them again.
const symbolBytes = 320

// Paced is Bind with a checkpoint, which may be nil. That is told the memory of the symbols so far, and its error ends the work.
func Paced(tree *ast.Query, procedures fn.Procedures, pace func(bytes int64) error, given ...string) (_ *Query, err error) {
	defer CatchStop(&err)
	b := &binder{
		text: tree.Text, procedures: procedures, firstAt: map[string]int{},
		query: &Query{
			Text: tree.Text, Cypher25: tree.Cypher25, Mode: tree.Mode, Use: tree.Use, Refs: map[*ast.Variable]*Symbol{}, Slots: map[ast.Expr]int{},
			Patterns: map[ast.Expr]*PatternUse{}, Subqueries: map[*ast.Subquery]*Union{}, Dynamic: map[*ast.LabelDynamic]int{},
		},
	}
	if pace != nil {
		b.work.Pace = func() error { return pace(int64(b.query.Width+len(b.aliases)) * symbolBytes) }
	}
	b.gather(tree)
	root, ok := tree.Statement.(*ast.RegularQuery)
	if !ok {
		return b.schema(tree)
	}
	outer := &scope{}
	for _, name := range given {
		b.query.Given = append(b.query.Given, b.symbol(name, AnyType))
		outer.add(b.query.Given[len(b.query.Given)-1])
		b.query.Deletes = true // what is given may have been deleted before
	}
	union, err := b.union(root, outer, placeTop)
	if err != nil {
		return nil, err
	}
	if err := b.checkTransactions(union); err != nil {
		return nil, err
	}
	if b.shows {
		if err := b.checkShows(root); err != nil {
			return nil, err
		}
	}
	if b.defining != nil {
		if err := b.calls().checkDefining(root); err != nil {
			return nil, err
		}
	}
	if b.query.InTransactions {
		b.markEager(root.Parts[0], union.Parts[0])
	}
	if b.apart != nil && b.query.ReadsGraph {
		return nil, b.unsupported(b.apart, b.apart.FullName()+" beside clauses that read the graph", "use a query of its own")
	}
	b.query.Apart = b.apart != nil
	b.query.ReadsGraph = b.query.ReadsGraph || b.query.Apart
	b.query.Root = union
	b.shareSlots()
	b.setParameters()
	b.query.Columns = union.Parts[0].Columns
	b.query.Updates = b.query.Writes
	if tree.Mode == ast.ModeExplain {
		b.query.Explained = b.query.Columns
		b.query.Columns = slices.Clone(ExplainColumns)
		b.query.Writes = false
		b.query.InTransactions = false
		b.query.LoadsFiles = false
	}
	if tree.Unbatched {
		b.query.Warnings.Add(periodicCommitIgnored)
	}
	return b.query, nil
}

// gather collects the names of all parameters, notes whether the query deletes, and completes some aggregates.
func (b *binder) gather(root ast.Node) {
	ast.Walk(root, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Parameter:
			b.parameter(x)
		case *ast.Variable:
			b.projections().noteProjectionText(x)
		case *ast.Delete:
			b.query.Deletes = true
		case *ast.PathPattern:
			b.query.ReadsGraph = true
		case *ast.FunctionCall:
			collects(x)
			b.asksPosition = b.asksPosition || isPositionCall(x)
		case *ast.Call:
			b.noteInnerLoads(x)
		case *ast.RelationshipPattern:
			b.noteElement(TypeName, x.Types, x.Properties)
		case *ast.NodePattern:
			b.noteElement(LabelName, x.Labels, x.Properties)
			if p, ok := x.Properties.(*ast.Parameter); ok {
				b.parameter(p)
			}
		}
		return true
	})
	slices.Sort(b.parameters)
	b.parameters = slices.Compact(b.parameters)
}

// setParameters notes the parameters once all are known.
func (b *binder) setParameters() {
	b.query.Parameters = b.parameters
	b.query.ParameterAt = make([]int, len(b.parameters))
	for i, name := range b.parameters {
		b.query.ParameterAt[i] = b.firstAt[name]
	}
}

func (b *binder) parameter(p *ast.Parameter) {
	b.parameters = append(b.parameters, p.Name)
	if at, seen := b.firstAt[p.Name]; !seen || p.Start < at {
		b.firstAt[p.Name] = p.Start
	}
}

func (b *binder) schema(tree *ast.Query) (*Query, error) {
	var err error
	switch s := tree.Statement.(type) {
	case *ast.CreateIndex:
		err = b.exprs(&scope{}, s.Options)
	case *ast.CreateConstraint:
		err = b.exprs(&scope{}, s.Options)
	case *ast.CreateDatabase, *ast.AlterDatabase, *ast.DropDatabase:
		if tree.Mode != ast.ModeRun {
			err = b.unsupported(tree, "EXPLAIN and PROFILE of a database command", "")
		}
	}
	if err != nil {
		return nil, err
	}
	if len(b.query.Patterns)+len(b.query.Subqueries) > 0 {
		return nil, b.unsupported(tree, "a pattern or subquery in OPTIONS", "")
	}
	if tree.Mode == ast.ModeExplain {
		b.query.Columns = slices.Clone(ExplainColumns)
	}
	b.query.Schema = tree.Statement
	b.setParameters()
	b.query.Writes = tree.Mode != ast.ModeExplain
	b.query.Updates = true
	b.query.ReadsGraph = true
	return b.query, nil
}

// ExplainColumns are the columns of EXPLAIN.
var ExplainColumns = []string{"plan"}

func (b *binder) fail(at ast.Node, typ, detail, format string, args ...any) error {
	e := ast.NewError(b.text, at.Pos().Start, detail, fmt.Sprintf(format, args...))
	e.Type = typ
	if typ == ast.TypeError {
		e.Condition = apierror.NewCondition(apierror.ConditionTypeMismatch)
	}
	return e
}

func (b *binder) unsupported(at ast.Node, feature, hint string) error {
	e := ast.NewError(b.text, at.Pos().Start, "UnsupportedFeature", feature+" is not supported")
	e.Type = ast.SemanticError
	e.Hint = hint
	return e
}

// Limits of a query in addition to those of its text. maxWidth is the number of slots in a row, maxPattern the number
// of nodes in one MATCH: the planner compares each with all others to find where to start.
const (
	maxWidth   = 1 << 18
	maxPattern = 1000
)

// place is where a query occurs.
type place uint8

const (
	placeTop        place = iota
	placeExpression       // EXISTS { }, COUNT { } or COLLECT { }: read-only
	placeCall             // CALL { }
	placeScoped           // CALL (names) { }
)

// union binds all parts of a query, each starting with the given scope.
func (b *binder) union(root *ast.RegularQuery, outer *scope, at place) (*Union, error) {
	u := &Union{All: root.All, When: root.When}
	for _, condition := range root.When {
		seen := outer
		if at == placeCall {
			seen = &scope{}
		}
		if err := b.predicate(condition, seen); err != nil {
			return nil, err
		}
	}
	for _, single := range root.Parts {
		part, err := b.part(single, outer, at)
		if err != nil {
			return nil, err
		}
		u.Parts = append(u.Parts, part)
		if !part.reorder(u.Parts[0].Columns) {
			if u.When != nil {
				return nil, b.fail(single, ast.SyntaxError, "DifferentColumnsInUnion", "all branches of WHEN must return the same columns")
			}
			return nil, b.fail(single, ast.SyntaxError, "DifferentColumnsInUnion", "all parts of a UNION must return the same columns")
		}
	}
	u.Out = u.Parts[0].Out
	if len(u.Parts) > 1 {
		u.Out = nil
		for i, first := range u.Parts[0].Out {
			t := first.Type
			for _, part := range u.Parts[1:] {
				t = join(t, part.Out[i].Type)
			}
			u.Out = append(u.Out, b.symbol(first.Name, t))
		}
	}
	return u, nil
}

// reorder puts the columns in the given order; it returns false if they are not the same columns.
func (p *Part) reorder(columns []string) bool {
	if slices.Equal(p.Columns, columns) {
		return true
	}
	if len(p.Columns) != len(columns) {
		return false
	}
	out := make([]*Symbol, len(columns))
	for i, name := range columns {
		at := slices.Index(p.Columns, name)
		if at < 0 {
			return false
		}
		out[i] = p.Out[at]
	}
	p.Columns, p.Out = columns, out
	return true
}

func (b *binder) part(single *ast.SingleQuery, outer *scope, at place) (*Part, error) {
	part := &Part{}
	s := outer.inner()
	clauses := single.Clauses
	defer func(before enclosing, loading *LoadCSV) { b.enclosing, b.loading = before, loading }(b.enclosing, b.loading)
	b.enclosing = enclosing{slots: b.query.Width, loading: b.loading}
	if at == placeExpression || at == placeScoped {
		b.enclosing.scope = outer
	}
	switch at {
	case placeCall:
		var err error
		if s, clauses, err = b.callSubqueries().imports(clauses, outer); err != nil {
			return nil, err
		}
	case placeScoped:
		s.imported = outer
	}
	if outer.passes != nil {
		b.enclosing.passed = &passedColumns{outer.passes, outer.passes}
	}
	for i, clause := range clauses {
		if c, ok := clause.(*ast.CallSubquery); ok && c.Transactions != nil && at != placeTop {
			return nil, b.fail(c.Transactions, ast.SyntaxError, "InvalidClauseComposition", "CALL { … } IN TRANSACTIONS cannot be used in another subquery")
		}
		if c, ok := clause.(*ast.CallSubquery); ok && c.Braced && len(clauses) == 1 {
			s.passes = outer.passes
			return b.callSubqueries().braced(c, s, at)
		}
		bound, next, err := b.clauseAt(part, clauses, i, s, at)
		if err != nil && at == placeCall && clause == single.Clauses[0] {
			return nil, b.callSubqueries().explainImport(err, clause, outer)
		}
		if err != nil {
			return nil, err
		}
		if c, ok := bound.(*Call); ok && c.Commits && at != placeTop {
			return nil, b.fail(clause, ast.SyntaxError, "InvalidClauseComposition", "%s cannot be used in a subquery", c.Name)
		}
		if b.query.Width > maxWidth {
			return nil, b.fail(clause, ast.SyntaxError, "LimitExceeded", "the query has more than %d variables and intermediate values: WITH * carries all of them along each time", maxWidth)
		}
		if writes(bound) {
			part.Writes = true
			b.query.Writes = true
		}
		if part.Writes && at == placeExpression {
			return nil, b.fail(clause, ast.SyntaxError, "InvalidClauseComposition", "a subquery expression cannot write")
		}
		if bound != nil {
			part.Clauses = append(part.Clauses, bound)
		}
		if i == len(clauses)-1 {
			b.columns(part, bound)
		}
		with, isWith := clause.(*ast.With)
		returned, isReturn := clause.(*ast.Return)
		if p, ok := bound.(*Project); ok && (isReturn && !returned.Star || isWith && !with.Star) {
			b.enclosing.passed.narrow(p)
		}
		s = next
		if p, ok := bound.(*Project); ok && (at == placeExpression || at == placeScoped) {
			b.checkShadows(p, outer)
			s = &scope{symbols: s.symbols, parent: outer}
			if at == placeScoped {
				s.imported = outer
			}
		}
	}
	return part, nil
}

// columns sets the columns that a part returns.
func (b *binder) columns(part *Part, last Clause) {
	switch c := last.(type) {
	case *Project:
		if c.Returns {
			part.Out = c.Out
		}
	case *Call:
		part.Out = c.Out
	case *CallSubquery:
		part.Out = c.Yields
	case *Show:
		part.Out = c.Yield.Out
	}
	for _, symbol := range part.Out {
		part.Columns = append(part.Columns, symbol.Name)
	}
}

func writes(clause Clause) bool {
	switch c := clause.(type) {
	case *Create, *Merge, *Update, *Delete, *Foreach:
		return true
	case *CallSubquery:
		return c.Writes
	}
	return false
}

func (u *Union) writes() bool {
	return slices.ContainsFunc(u.Parts, func(part *Part) bool { return part.Writes })
}

func (b *binder) clause(clause ast.Clause, s *scope) (Clause, *scope, error) {
	b.work.Step()
	var bound Clause
	var err error
	switch c := clause.(type) {
	case *ast.Match:
		bound, err = b.match(c, s)
	case *ast.Unwind:
		bound, err = b.unwind(c, s)
	case *ast.LoadCSV:
		bound, err = b.loadCSV(c, s)
	case *ast.With:
		return b.projections().with(c, s)
	case *ast.Return:
		return b.projections().returns(c, s)
	case *ast.Create:
		bound, err = b.updates().create(c, s)
	case *ast.Merge:
		bound, err = b.updates().merge(c, s)
	case *ast.Set:
		bound, err = b.updates().set(c, s)
	case *ast.Remove:
		bound, err = b.updates().remove(c, s)
	case *ast.Delete:
		bound, err = b.updates().delete(c, s)
	case *ast.Foreach:
		bound, err = b.updates().foreach(c, s)
	case *ast.Call:
		if bound, err = b.calls().call(c, s); err == nil && c.Optional {
			bound = b.calls().optionalCall(bound, s)
		}
	case *ast.Finish:
	case *ast.CallSubquery:
		bound, err = b.callSubqueries().callSubquery(c, s)
	case *ast.Show:
		return b.show(c, s)
	default:
		err = b.unsupported(clause, fmt.Sprintf("%T", clause), "")
	}
	return bound, s, err
}
