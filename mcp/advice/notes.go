package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// Bounds of the notes for one query.
const (
	maxNotes     = 6
	maxNoteBytes = 600
	maxListed    = 12
	// maxSample is how many nodes of a label, or relationships of a type, are looked at.
	maxSample = 1000
	// maxVisits bounds all such looks together. A name or value that is read counts once more for each visitBytes.
	maxVisits, visitBytes = 50_000, 256
)

// owner is the label or type of a variable; without a name, any.
type owner struct {
	name         string
	relationship bool
}

// review compares a query with a graph.
type review struct {
	g          graph.Reserving
	parameters *value.Map
	owners     map[string]owner
	pace       func(heldBytes int64) error
	visits     int
	notes      []string
}

// Notes returns the reasons why a query may have found nothing. It calls pace between its looks, and ends early after an error.
func Notes(g *graph.Graph, query string, parameters *value.Map, pace func(heldBytes int64) error) []string {
	if len(query) > maxQueryBytes {
		return nil
	}
	tree, err := parse.Parse(query)
	if err != nil {
		return nil
	}
	r := &review{parameters: parameters, pace: pace, owners: map[string]owner{}}
	r.g = graph.Reserving{Graph: g, Reserve: r.reserve}
	ast.Walk(tree, r.visit)
	return r.notes
}

func (r *review) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.Create, *ast.Merge, *ast.Set, *ast.Remove:
		return false
	case *ast.PathPattern:
		r.path(n)
	case *ast.Property:
		if o, known := r.ownerOf(n); known {
			r.key(o, n.Key.Text)
		}
	case *ast.Binary:
		r.comparison(n.Operator, n.Left, n.Right)
		r.comparison(n.Operator, n.Right, n.Left)
	}
	return len(r.notes) < maxNotes && r.visits < maxVisits
}

// spend counts a look at so many bytes, and reports whether there are looks left.
func (r *review) spend(bytes int) bool {
	if r.visits < maxVisits && r.pace(0) == nil {
		r.visits += 1 + bytes/visitBytes
	} else {
		r.visits = maxVisits
	}
	return r.visits < maxVisits
}

// reserve precedes the decoding of large properties. It uses up the looks if too few are left for them.
func (r *review) reserve(bytes int) bool {
	if r.visits+bytes/visitBytes >= maxVisits || r.pace(int64(bytes)) != nil {
		r.visits = maxVisits
	}
	return r.visits < maxVisits
}

// note adds a note, unless the looks are used up: what was not looked at would seem to be missing.
func (r *review) note(format string, arguments ...any) {
	text := fmt.Sprintf(format, arguments...)
	text = strings.ToValidUTF8(text[:min(len(text), maxNoteBytes)], "")
	if r.visits < maxVisits && len(r.notes) < maxNotes && !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

func namesIn(e ast.LabelExpr) (names []ast.Name, all bool) {
	if names, all = ast.Conjunction(e); !all {
		names, _ = ast.Disjunction(e)
	}
	return names, all
}

// declare returns the owner of a pattern's element, and remembers it for its variable.
func (r *review) declare(v *ast.Variable, labels ast.LabelExpr, relationship bool) owner {
	o := owner{relationship: relationship}
	if names, all := namesIn(labels); all && len(names) > 0 && r.count(owner{names[0].Text, relationship}) > 0 {
		o.name = names[0].Text
	}
	if v == nil {
		return o
	}
	if _, known := r.owners[v.Name]; !known || labels != nil {
		r.owners[v.Name] = o
	}
	return r.owners[v.Name]
}

func (r *review) path(p *ast.PathPattern) {
	labels := make([]string, len(p.Nodes))
	for i, n := range p.Nodes {
		names, _ := namesIn(n.Labels)
		for _, name := range names {
			if r.spend(0) && r.count(owner{name: name.Text}) == 0 {
				r.note("no label %s; %s", ast.QuoteName(name.Text), r.choices("labels", name.Text, r.used(r.g.LabelNames(), false)))
			}
		}
		o := r.declare(n.Variable, n.Labels, false)
		labels[i] = o.name
		r.properties(o, n.Properties)
	}
	for i, link := range p.Relationships {
		from := labels[i]
		to := labels[i+1]
		if link.Direction == ast.DirectionLeft {
			from, to = to, from
		}
		r.relationship(link, from, to)
		r.properties(r.declare(link.Variable, link.Types, true), link.Properties)
	}
}

func (r *review) relationship(link *ast.RelationshipPattern, from, to string) {
	names, _ := namesIn(link.Types)
	if link.Types == nil && from != "" && to != "" {
		names = []ast.Name{{}}
	}
	for _, name := range names {
		o := owner{name.Text, true}
		switch {
		case !r.spend(0):
		case o.name != "" && r.count(o) == 0:
			r.note("no type %s; %s", ast.QuoteName(o.name), r.ways(from, o.name, to))
		case link.Length != nil && (r.connects(from, o, "") || link.Direction == ast.DirectionBoth), r.connects(from, o, to):
		case !r.connects(to, o, from):
			r.note("no %s%s; %s", pattern(from, o.name, to), r.sampled(o), r.ways(from, o.name, to))
		case link.Direction != ast.DirectionBoth:
			r.note("wrong direction: the graph has %s, not %s%s", pattern(to, o.name, from), pattern(from, o.name, to), r.sampled(o))
		}
	}
}

func pattern(from, by, to string) string {
	named := func(name string) string {
		if name == "" {
			return ""
		}
		return ":" + ast.QuoteName(name)
	}
	return "(" + named(from) + ")-[" + named(by) + "]->(" + named(to) + ")"
}

// ways tells how two labels are connected; failing that, what else they are connected with.
func (r *review) ways(from, wanted, to string) string {
	var direct, others []string
	for _, w := range slices.Concat(r.around(from), r.around(to)) {
		if !r.spend(len(w.From) + len(w.Type) + len(w.To)) {
			break
		}
		text := fmt.Sprintf("%s connects to %s by %s", ast.QuoteName(w.From), ast.QuoteName(w.To), ast.QuoteName(w.Type))
		list := &others
		if w.From == from && w.To == to || w.From == to && w.To == from || near(w.Type, wanted) {
			list = &direct
		}
		if !slices.Contains(*list, text) && len(*list) < maxListed {
			*list = append(*list, text)
		}
	}
	switch {
	case len(direct) > 0:
		return strings.Join(direct, "; ")
	case len(others) > 0:
		return strings.Join(others, "; ")
	}
	return r.choices("types", wanted, r.used(r.g.TypeNames(), true))
}

// near reports whether one name may have been written for the other.
func near(a, b string) bool {
	if len(a) > maxNoteBytes || len(b) > maxNoteBytes || a == "" || b == "" {
		return false
	}
	a = strings.ReplaceAll(fulltext.Fold(a), "_", "")
	b = strings.ReplaceAll(fulltext.Fold(b), "_", "")
	shorter := min(len(a), len(b))
	return a == b || shorter > 2 && (strings.Contains(a, b) || strings.Contains(b, a) || fulltext.Within(a, b, min(2, (shorter+2)/4)))
}

// choices lists names, those near the wanted one first.
func (r *review) choices(what, wanted string, names []string) string {
	var best, rest []string
	for _, name := range names {
		if !r.spend(len(name)) {
			break
		} else if near(name, wanted) {
			best = append(best, ast.QuoteName(name))
		} else {
			rest = append(rest, ast.QuoteName(name))
		}
	}
	all := append(best, rest...)
	if len(all) == 0 {
		return "there are no " + what
	}
	if len(all) > maxListed {
		all = append(all[:maxListed], "…")
	}
	return "the " + what + " are " + strings.Join(all, ", ")
}
