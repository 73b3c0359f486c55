package regex

import (
	"fmt"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/internal/regexcost"
)

// maxGroups is the maximum number of groups of an expression that is searched for.
const maxGroups = 100

// Finder finds an expression in a text, as Java's Matcher.find does. It is safe for concurrent use.
type Finder struct {
	first *regexcost.Program // nil if the expression needs backtracking
	// next finds the next match in a text that begins with the character before the place to search from. So ^ and \b see
	// what is before that place.
	next *regexcost.Program
	back *backtracker // nil if those serve all texts
}

// Match is a match: its place in the text, in bytes, and its groups. Group 0 is the whole match.
type Match struct {
	Start, End int
	Groups     []Group
}

// Group is what a group of an expression matched, if it did.
type Group struct {
	Text  string
	Found bool
}

// compileFinder is CompileFinderWithin without a budget.
func compileFinder(expression string) (*Finder, error) { return CompileFinderWithin(expression, free) }

var errGroups = &SyntaxError{fmt.Errorf("more than %d groups", maxGroups)}

// groupBytes is the memory of a group's position, which the matcher may keep for each instruction.
const groupBytes = 16

// CompileFinderWithin compiles an expression, with errors and charges like CompileWithin.
func CompileFinderWithin(expression string, charge func(bytes int) error) (*Finder, error) {
	t, err := prepare(expression, false, charge)
	if err != nil {
		return nil, err
	}
	f := &Finder{}
	if !t.backtracks {
		if f.first, err = compileLinear(`(`+t.oneLine+`)`, charge); f.first != nil && err == nil {
			f, err = linearFinder(t.oneLine, f.first, charge)
		}
	}
	if err != nil || f.first != nil && t.oneLine == t.exact {
		return f, err
	}
	if f.back, err = compileBacktracker(t.exact, charge); err == nil && len(f.back.first.GetGroupNumbers()) > maxGroups {
		return nil, errGroups
	}
	return f, err
}

func linearFinder(expression string, first *regexcost.Program, charge func(int) error) (*Finder, error) {
	if first.NumSubexp() > maxGroups {
		return nil, errGroups
	}
	if err := charge(groupBytes * first.Size * first.NumSubexp()); err != nil {
		return nil, err
	}
	next, err := regexcost.Compile(`\A(?s:.)(?s:.*?)(`+expression+`)`, 2*maxSize, charge)
	return &Finder{first: first, next: next}, err
}

// Each is EachWithin for a caller that counts no memory.
func (f *Finder) Each(text string, check func() error, visit func(m Match) error) error {
	return f.EachWithin(text, func(int) error { return check() }, visit)
}

// EachWithin calls visit for each match, from left to right, until it or charge returns an error. charge is told of memory
// before it is taken, and is called with 0 regularly.
func (f *Finder) EachWithin(text string, charge func(bytes int) error, visit func(m Match) error) error {
	if f.back != nil && (f.first == nil || !isOneLine(text)) {
		return f.back.each(text, charge, visit)
	}
	for from := 0; from <= len(text); {
		if err := charge(0); err != nil {
			return err
		}
		expression, begin := f.first, 0
		if from > 0 {
			_, width := utf8.DecodeLastRuneInString(text[:from])
			expression = f.next
			begin = from - width
		}
		found, err := expression.Find(text[begin:], charge)
		if err != nil || found == nil {
			return err
		}
		m := Match{Start: begin + found[2], End: begin + found[3]}
		for i := 2; i < len(found); i += 2 {
			g := Group{Found: found[i] >= 0}
			if g.Found {
				g.Text = text[begin+found[i] : begin+found[i+1]]
			}
			m.Groups = append(m.Groups, g)
		}
		if err := visit(m); err != nil {
			return err
		}
		from = m.End
		if m.Start == m.End {
			_, width := utf8.DecodeRuneInString(text[from:])
			from += max(1, width)
		}
	}
	return nil
}
