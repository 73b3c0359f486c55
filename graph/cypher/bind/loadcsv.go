package bind

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// LoadCSV is LOAD CSV.
type LoadCSV struct {
	URL        ast.Expr
	Headers    bool
	Terminator rune
	Out        *Symbol
	// Line and File hold what linenumber() and file() return. They have no names, and are nil if the query calls neither.
	Line, File *Symbol
}

func (*LoadCSV) clause() {}

func (b *binder) loadCSV(c *ast.LoadCSV, s *scope) (Clause, error) {
	t, err := b.expr(c.URL, s)
	if err != nil {
		return nil, err
	}
	if err := b.requireType(c.URL, t, fn.Text, "the URL of LOAD CSV"); err != nil {
		return nil, err
	}
	if s.lookup(c.Variable.Name) != nil {
		return nil, b.alreadyBound(c.Variable)
	}
	row := listOf(kinds(fn.Text))
	if c.Headers {
		row = kinds(fn.Map)
	}
	load := &LoadCSV{URL: c.URL, Headers: c.Headers, Terminator: []rune(c.Terminator + ",")[0], Out: b.declare(s, c.Variable, row)}
	load.Out.plain = true
	if b.asksPosition {
		load.Line, load.File = b.symbol("", kinds(fn.Integer)), b.symbol("", kinds(fn.Text))
		s.add(load.Line)
		s.add(load.File)
		b.loading = load
	}
	b.query.LoadsFiles = true
	return load, nil
}

// isPositionCall reports whether a call is one of linenumber() or file().
func isPositionCall(x *ast.FunctionCall) bool {
	return len(x.Namespace) == 0 && (strings.EqualFold(x.Name.Text, "linenumber") || strings.EqualFold(x.Name.Text, "file"))
}

// bindPosition makes linenumber() and file() read the slots of the last LOAD CSV. Without one, and beside an aggregate,
// the functions themselves are called, which return null.
func (b *binder) bindPosition(x *ast.FunctionCall) {
	switch {
	case b.loading == nil || !isPositionCall(x):
	case b.grouping != nil && b.grouping.project.Aggregating && !b.inAggregate:
	case strings.EqualFold(x.Name.Text, "file"):
		b.query.Slots[x] = b.loading.File.Slot
	default:
		b.query.Slots[x] = b.loading.Line.Slot
	}
}

// scopeAfter returns the scope after a projection. A row keeps its position in the file through a WITH that does not aggregate.
func (b *binder) scopeAfter(p *Project) *scope {
	switch {
	case b.loading == b.enclosing.loading:
	case p.Aggregating || p.Returns:
		b.loading = b.enclosing.loading
	default:
		p.Kept = []*Symbol{b.loading.Line, b.loading.File}
		return &scope{symbols: slices.Concat(p.Out, p.Kept)}
	}
	return &scope{symbols: p.Out}
}

var mentionsLoad = regexp.MustCompile(`(?i)\bLOAD\s+CSV\s+(WITH|FROM)\b`)

// noteInnerLoads notes the literal arguments of a procedure that may be queries with LOAD CSV, as in apoc.periodic.iterate.
func (b *binder) noteInnerLoads(c *ast.Call) {
	for _, arg := range c.Args {
		if text, ok := arg.(*ast.StringLiteral); ok && len(c.Namespace) > 0 && c.Namespace[0].Text == "apoc" && mentionsLoad.MatchString(text.Value) {
			b.query.InnerLoads = append(b.query.InnerLoads, text.Value)
			b.query.LoadsFiles = true
		}
	}
}

var periodicCommitIgnored = Warning{
	"PERIODIC_COMMIT_IGNORED", "The query runs in one transaction",
	"USING PERIODIC COMMIT makes batches only if nothing but writes follows the first write. For a large file, use CALL { … } IN TRANSACTIONS",
}
