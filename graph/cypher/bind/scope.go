package bind

import (
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// scope holds the names that are visible at one place, in the order of their declaration. Names are only ever appended,
// so callers of all can keep a prefix of the same list. This keeps the cost linear in the length of the query, however
// many names it has.
type scope struct {
	symbols []*Symbol
	parent  *scope
	// until hides the symbols of the parent from slot until-1 on; 0 hides none.
	until int
	// imported is the scope that a subquery with a list of names reads; its RETURN * leaves those names out.
	imported *scope
	// incoming says that the symbols are the columns before NEXT, whose names a conditional query may declare again.
	incoming bool
	// passes has their names, also for a query in braces that is a whole branch.
	passes []string

	// places maps a name to its newest symbol among the first indexed ones. It is built when there are more than
	// fewNames.
	places  map[string]*Symbol
	indexed int
	// shadowing is true if a name is declared twice, here or in an outer scope.
	shadowing bool
	// joined caches the last result of all for a scope with a parent: base names of the parent, then joins of this
	// scope.
	joined      []*Symbol
	base, joins int
}

// fewNames is how many names are searched one by one.
const fewNames = 8

func (s *scope) lookup(name string) *Symbol {
	until := 0
	for at := s; at != nil; at = at.parent {
		if symbol := at.own(name); symbol != nil {
			if until > 0 && symbol.Slot+1 >= until {
				return nil
			}
			return symbol
		}
		until = max(until, at.until)
	}
	return nil
}

// own finds the newest symbol of a name that was declared in this scope itself.
func (s *scope) own(name string) *Symbol {
	if len(s.symbols) > fewNames {
		if s.places == nil {
			s.places = make(map[string]*Symbol, 2*len(s.symbols))
		}
		for ; s.indexed < len(s.symbols); s.indexed++ {
			s.places[s.symbols[s.indexed].Name] = s.symbols[s.indexed]
		}
		return s.places[name]
	}
	for i := len(s.symbols) - 1; i >= 0; i-- {
		if s.symbols[i].Name == name {
			return s.symbols[i]
		}
	}
	return nil
}

// add makes a name visible. A symbol without a name is kept for its slot only.
func (s *scope) add(symbol *Symbol) {
	if symbol.Name != "" {
		switch known := s.lookup(symbol.Name); {
		case known == symbol && s.own(symbol.Name) == symbol:
			return // imported twice
		case known != nil:
			s.shadowing = true
		}
	}
	s.symbols = append(s.symbols, symbol)
}

// inner returns a scope nested in this one.
func (s *scope) inner() *scope { return &scope{parent: s} }

// before returns a nested scope that sees only what was declared before the given slot.
func (s *scope) before(slot int) *scope { return &scope{parent: s, until: slot + 1} }

// all returns all visible symbols, outermost first and without shadowed ones. The caller must not change the result.
func (s *scope) all() []*Symbol {
	if s == nil {
		return nil
	}
	base := s.parent.all()
	for s.until > 0 && len(base) > 0 && base[len(base)-1].Slot+1 >= s.until {
		base = base[:len(base)-1]
	}
	switch {
	case s.shadowing:
		return nearest(base, s.symbols)
	case len(base) == 0:
		return slices.Clip(s.symbols)
	case len(s.symbols) == 0:
		return slices.Clip(base)
	case s.base != len(base) || s.joined == nil:
		s.joined = slices.Clone(base)
		s.base = len(base)
		s.joins = 0
	}
	s.joined = append(s.joined, s.symbols[s.joins:]...)
	s.joins = len(s.symbols)
	return slices.Clip(s.joined)
}

// nearest concatenates two lists without the symbols that a later one of the same name shadows.
func nearest(outer, inner []*Symbol) []*Symbol {
	joined := slices.Concat(outer, inner)
	last := make(map[string]int, len(joined))
	for i, symbol := range joined {
		last[symbol.Name] = i
	}
	seen := joined[:0]
	for i, symbol := range joined {
		if symbol.Name == "" || last[symbol.Name] == i {
			seen = append(seen, symbol)
		}
	}
	return seen
}

// symbol returns a new symbol with a slot of its own.
func (b *binder) symbol(name string, t Type) *Symbol {
	b.work.Step()
	s := &Symbol{Name: name, Slot: b.query.Width, Type: t}
	b.query.Width++
	return s
}

// declare declares a variable in a scope and returns its symbol.
func (b *binder) declare(s *scope, v *ast.Variable, t Type) *Symbol {
	symbol := b.symbol(v.Name, t)
	symbol.declaration = v
	b.query.Refs[v] = symbol
	s.add(symbol)
	return symbol
}

// resolve returns the symbol that a name in an expression stands for, or nil. After rows were grouped, that may be a
// symbol that the projection has dropped: grouping.share then checks how it is used.
func (b *binder) resolve(s *scope, name string) *Symbol {
	symbol := s.lookup(name)
	for g := b.grouping; symbol == nil && g != nil; g = g.parent {
		if g.sorting {
			symbol = g.rows.lookup(name)
		}
	}
	return symbol
}

// use finds the symbol of a variable.
func (b *binder) use(s *scope, v *ast.Variable) (*Symbol, error) {
	symbol := b.resolve(s, v.Name)
	if symbol == nil {
		return nil, b.undefined(v)
	}
	b.query.Refs[v] = symbol
	return symbol, nil
}

// symbolAt returns the symbol of a bound variable, node pattern or relationship pattern; nil for any other node.
func (b *binder) symbolAt(n ast.Node) *Symbol {
	if v, ok := n.(*ast.Variable); ok {
		return b.query.Refs[v]
	}
	return b.query.Refs[ast.PatternVariable(n)]
}

func (b *binder) undefined(v *ast.Variable) error {
	err := b.fail(v, ast.SyntaxError, "UndefinedVariable", "variable `%s` is not defined", v.Name)
	return ast.WithCondition(err, apierror.NewCondition(apierror.ConditionUndefinedVariable, v.Name))
}

func (b *binder) alreadyBound(v *ast.Variable) error {
	return b.fail(v, ast.SyntaxError, "VariableAlreadyBound", "variable `%s` is already declared", v.Name)
}
