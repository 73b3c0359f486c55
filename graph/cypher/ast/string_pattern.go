package ast

func (p *printer) patternExpr(x *PatternExpr) {
	if x.Pattern.Shortest != ShortestNone {
		p.path(x.Pattern)
		return
	}
	p.write("exists(")
	p.path(x.Pattern)
	p.write(")")
}

func (p *printer) paths(paths []*PathPattern) {
	for i, path := range paths {
		p.comma(i)
		p.path(path)
	}
}

func (p *printer) path(path *PathPattern) {
	if path.Variable != nil {
		p.variable(path.Variable)
		p.write(" = ")
	}
	if path.Selector != nil {
		p.write("SHORTEST ")
		p.expr(path.Selector.Count)
		p.write(" ")
	}
	if path.Mode != "" {
		p.write(string(path.Mode), " ")
	}
	if path.Selector != nil && path.Selector.Groups {
		p.write("GROUPS ")
	}
	switch path.Shortest {
	case ShortestOne:
		p.write("shortestPath(")
	case ShortestAll:
		p.write("allShortestPaths(")
	}
	p.elements(path, path.Where != nil)
	if path.Shortest != ShortestNone {
		p.write(")")
	}
}

func (p *printer) elements(path *PathPattern, parentheses bool) {
	if parentheses {
		p.write("(")
	}
	for i, node := range path.Nodes {
		p.nodePattern(node)
		if i < len(path.Relationships) {
			p.relationship(path.Relationships[i])
		}
	}
	if parentheses {
		p.where(path.Where)
		p.write(")")
	}
}

// String returns the selector as it is written.
func (s *Selector) String() string {
	if s.Groups {
		return "SHORTEST " + String(s.Count) + " GROUPS"
	}
	return "SHORTEST " + String(s.Count)
}

func (p *printer) quantified(r *RelationshipPattern) {
	p.write(" ")
	p.elements(r.Repeated, true)
	p.write("{")
	writeInt(&p.Builder, *r.Length.Min)
	p.write(",")
	if r.Length.Max != nil {
		writeInt(&p.Builder, *r.Length.Max)
	}
	p.write("} ")
}

func (p *printer) hint(h *Hint) {
	p.write("USING ")
	if h.Index != nil {
		p.write(h.Index.String(), " ")
	}
	p.write([...]string{HintIndex: "INDEX ", HintSeek: "INDEX SEEK ", HintScan: "SCAN ", HintJoin: "JOIN ON "}[h.Kind])
	for i, v := range h.Variables {
		p.comma(i)
		p.variable(v)
	}
	if h.Kind != HintJoin {
		p.write(":", QuoteName(h.Over.Text))
	}
	if len(h.Properties) == 0 {
		return
	}
	p.write("(")
	for i, key := range h.Properties {
		p.comma(i)
		p.write(QuoteName(key.Text))
	}
	p.write(")")
}

func (p *printer) nodePattern(n *NodePattern) {
	p.write("(")
	p.inside(n.Variable, n.Labels, nil, n.Properties, n.Where)
	p.write(")")
}

func (p *printer) relationship(r *RelationshipPattern) {
	if r.Repeated != nil {
		p.quantified(r)
		return
	}
	if r.Direction == DirectionLeft {
		p.write("<")
	}
	p.write("-")
	if r.Variable != nil || r.Types != nil || r.Length != nil || r.Properties != nil || r.Where != nil {
		p.write("[")
		p.inside(r.Variable, r.Types, r.Length, r.Properties, r.Where)
		p.write("]")
	}
	p.write("-")
	if r.Direction == DirectionRight {
		p.write(">")
	}
}

// inside writes what nodes and relationships have in common between their brackets.
func (p *printer) inside(variable *Variable, labels LabelExpr, length *Length, properties, where Expr) {
	space := ""
	if variable != nil {
		p.variable(variable)
		space = " "
	}
	if labels != nil {
		p.write(":")
		p.labels(labels, false)
		space = " "
	}
	if length != nil {
		p.length(length)
		space = " "
	}
	if properties != nil {
		p.write(space)
		p.expr(properties)
		space = " "
	}
	if where != nil {
		p.write(space, "WHERE ")
		p.expr(where)
	}
}

func (p *printer) length(l *Length) {
	p.write("*")
	if l.Min != nil {
		writeInt(&p.Builder, *l.Min)
	}
	if l.Min != nil && l.Max != nil && *l.Min == *l.Max {
		return
	}
	if l.Min != nil || l.Max != nil {
		p.write("..")
	}
	if l.Max != nil {
		writeInt(&p.Builder, *l.Max)
	}
}

// labels writes a label expression; nested puts parentheses around two or more terms.
func (p *printer) labels(e LabelExpr, nested bool) {
	switch l := e.(type) {
	case *LabelName:
		p.write(QuoteName(l.Text))
	case *LabelAny:
		p.write("%")
	case *LabelDynamic:
		p.write(map[bool]string{true: "$any(", false: "$("}[l.Any])
		p.expr(l.Value)
		p.write(")")
	case *LabelNot:
		p.write("!")
		p.labels(l.Term, true)
	case *LabelAnd:
		p.terms(l.Terms, "&", nested)
	case *LabelOr:
		p.terms(l.Terms, "|", nested)
	}
}

func (p *printer) terms(terms []LabelExpr, operator string, nested bool) {
	if nested {
		p.write("(")
	}
	for i, term := range terms {
		if i > 0 {
			p.write(operator)
		}
		p.labels(term, true)
	}
	if nested {
		p.write(")")
	}
}
