package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// String returns the plan as text, with one operator per line in the direction of the rows. Inner plans are indented.
func (p *Plan) String() string {
	text, _ := p.Text(nil, func(int) error { return nil }) // only spend fails
	return text
}

// Spend is told the bytes that each operator adds to the text or the tree of a plan, and its error ends the work. Those can be far
// larger than the query, since operators repeat its names.
type Spend func(bytes int) error

// budget keeps the first error of a Spend.
type budget struct {
	spend Spend
	err   error
}

func (b *budget) add(bytes int) {
	if b.err == nil {
		b.err = b.spend(bytes)
	}
}

// Text is String with a note after each operator. note may be nil.
func (p *Plan) Text(note func(Op) string, spend Spend) (string, error) {
	w := &textWriter{plan: p, note: note, budget: budget{spend: spend}}
	w.union(p.Root, 0)
	return w.String(), w.err
}

type textWriter struct {
	strings.Builder
	budget
	plan *Plan
	note func(Op) string
}

func (w *textWriter) union(u *Union, depth int) {
	for i, part := range u.Parts {
		if u.Bound != nil && u.Bound.When != nil {
			w.indent(depth)
			w.WriteString("When " + cmp.Or(ast.String(u.Bound.When[i]), "true") + "\n")
		} else if i > 0 {
			w.indent(depth)
			w.WriteString(map[bool]string{true: "UnionAll\n", false: "Union\n"}[u.Bound.All])
		}
		w.pipeline(part, depth)
	}
}

func (w *textWriter) pipeline(p Pipeline, depth int) {
	for _, op := range p {
		if isRecheck(op) || w.err != nil {
			continue
		}
		before := w.Len()
		w.indent(depth)
		w.WriteString(op.line())
		if w.note != nil {
			w.WriteString(w.note(op))
		}
		w.WriteByte('\n')
		w.add(w.Len() - before)
		for _, u := range innerPlans(op) {
			w.union(u, depth+1)
		}
		for _, e := range expressions(op) {
			w.plan.eachNested(e, func(p Pipeline, u *Union) {
				if u == nil {
					w.pipeline(p, depth+1)
				} else {
					w.union(u, depth+1)
				}
			})
		}
	}
}

func (w *textWriter) indent(depth int) { w.WriteString(strings.Repeat("  ", depth)) }

func name(s *bind.Symbol) string {
	if s == nil {
		return "-"
	}
	if s.Name == "" {
		return fmt.Sprintf("_%d", s.Slot)
	}
	return s.Name
}

func texts(list []ast.Expr) string {
	parts := make([]string, len(list))
	for i, e := range list {
		parts[i] = ast.String(e)
	}
	return strings.Join(parts, ", ")
}

func items(list []bind.Item) string {
	parts := make([]string, len(list))
	for i, item := range list {
		parts[i] = name(item.Out) + " = " + ast.String(item.Expr)
	}
	return strings.Join(parts, ", ")
}

func symbols(list []*bind.Symbol) string {
	parts := make([]string, len(list))
	for i, s := range list {
		parts[i] = name(s)
	}
	return strings.Join(parts, ", ")
}

func (o *AllNodes) line() string  { return "AllNodes " + name(o.Node.Symbol) }
func (o *LabelScan) line() string { return "LabelScan " + name(o.Node.Symbol) + ":" + o.Label }

func (o *NameLabels) line() string {
	parts := make([]string, len(o.Labels))
	for i, label := range o.Labels {
		parts[i] = ast.String(label)
	}
	return "NameLabels " + strings.Join(parts, ", ")
}

func (o *DynamicScan) line() string {
	text := "DynamicScan " + name(o.Node.Symbol) + ":" + ast.String(o.Label)
	for i, key := range o.Keys {
		text += map[bool]string{true: " ", false: ", "}[i == 0] + key + " = " + ast.String(o.Values[i])
	}
	return text
}

func (o *IndexScan) line() string {
	text := o.word() + " " + name(o.symbol()) + ":" + o.Over + "(" + strings.Join(o.Keys, ", ") + ")"
	values := slices.Clone(o.Equal)
	if o.In != nil {
		values = append(values, o.In)
	}
	if o.StartsWith != nil {
		values = append(values, o.StartsWith)
	}
	if len(values) > 0 {
		text += " " + texts(values)
	}
	for b := o.From; b != nil; b = b.Also {
		text += map[bool]string{true: " >= ", false: " > "}[b.Inclusive] + ast.String(b.Value)
	}
	for b := o.To; b != nil; b = b.Also {
		text += map[bool]string{true: " <= ", false: " < "}[b.Inclusive] + ast.String(b.Value)
	}
	text += [...]string{Unordered: "", Ascending: " ascending", Descending: " descending"}[o.Order]
	if o.Nulls {
		text += " with nulls"
	}
	if o.IfComplete {
		text += " if complete"
	}
	for _, narrower := range o.Narrowers {
		text += " narrowed by" + strings.TrimPrefix(narrower.line(), narrower.word())
	}
	if o.Reaching != nil {
		text += " narrowed from " + o.Reaching[0].line()
	}
	for _, rival := range o.Rivals {
		text += " or" + strings.TrimPrefix(rival.line(), rival.word())
	}
	return text
}

// word returns the operator's name, which depends on the part of the index that it scans.
func (o *IndexScan) word() string {
	word := "IndexScan"
	switch {
	case o.In != nil:
		word = "IndexIn"
	case o.StartsWith != nil:
		word = "IndexPrefix"
	case o.From != nil || o.To != nil:
		word = "IndexRange"
	case len(o.Equal) > 0:
		word = "IndexSeek"
	}
	if o.Relationship != nil {
		return "Relationship" + word
	}
	return word
}

func (o *NodeByID) line() string {
	return "NodeByID " + name(o.Node.Symbol) + " " + ast.String(o.Value)
}

func (o *RelationshipByID) line() string {
	return "RelationshipByID " + name(o.Relationship.Symbol) + " " + ast.String(o.Value)
}

func (o *TypeScan) line() string {
	return "TypeScan " + name(o.Relationship.Symbol) + ":" + strings.Join(o.Types, "|")
}

func (o *CheckNode) line() string  { return "CheckNode " + name(o.Node.Symbol) }
func (o *NodeFilter) line() string { return "NodeFilter " + name(o.Node.Symbol) }
func (o *PropertyFilter) line() string {
	return "PropertyFilter " + name(o.Symbol) + "." + o.Test.Key + " = " + ast.String(o.Test.Value)
}

func (o *TakeRelationship) line() string {
	r := o.Relationship
	return "TakeRelationship (" + name(r.Left.Symbol) + ")-[" + name(r.Symbol) + "]-(" + name(r.Right.Symbol) + ")"
}

func (o *Expand) text(word string) string {
	if o.Into {
		word += "Into"
	}
	left, right := "-", "-"
	switch o.Direction {
	case graph.Outgoing:
		right = "->"
	case graph.Incoming:
		left = "<-"
	}
	types, step := "", o.Relationship
	if step.Body != nil {
		step = step.Body.Relationships[0]
	}
	if step.Types != nil {
		types = ":" + ast.String(step.Types)
	}
	length := ""
	if o.Relationship.Variable {
		length = fmt.Sprintf("*%d..", o.Relationship.Min)
		if o.Relationship.Max >= 0 {
			length += fmt.Sprint(o.Relationship.Max)
		}
	}
	return word + " (" + name(o.From.Symbol) + ")" + left + "[" + name(step.Symbol) + types + length + "]" + right +
		"(" + name(o.To.Symbol) + ")"
}

func (o *Expand) line() string       { return o.text("Expand") }
func (o *VarExpand) line() string    { return o.text("VarExpand") + o.Search.conditions() }
func (o *TakeList) line() string     { return o.text("TakeList") }
func (o *ShortestPath) line() string { return o.text("ShortestPath") + o.Judge.text() }
func (o *BuildPath) line() string    { return "BuildPath " + name(o.Path.Symbol) }
func (o *Filter) line() string       { return "Filter " + ast.String(o.Expr) }
func (o *Optional) line() string     { return "Optional " + symbols(o.Nulls) }
func (o *Unwind) line() string {
	return "Unwind " + ast.String(o.Clause.List) + " AS " + name(o.Clause.Out)
}
func (o *LoadCSV) line() string {
	return "LoadCSV " + ast.String(o.Clause.URL) + " AS " + name(o.Clause.Out)
}
func (o *Project) line() string {
	return map[bool]string{true: "LateProject ", false: "Project "}[o.late] + items(o.Items)
}

func (o *Aggregate) line() string {
	calls := make([]string, len(o.Aggregates))
	for i, a := range o.Aggregates {
		calls[i] = ast.String(a.Call)
	}
	return "Aggregate [" + items(o.Keys) + "] " + strings.Join(calls, ", ")
}

func (o *CountStore) line() string {
	if o.Relationships {
		return "CountStore relationships " + o.Type
	}
	return "CountStore nodes " + o.Label
}

func (o *ReadColumns) line() string {
	return "ReadColumns " + name(o.Scan.Node.Symbol) + ":" + o.Scan.Label
}
func (o *CountPaths) line() string  { return fmt.Sprint("CountPaths of length ", len(o.Hops)) }
func (o *CountDegree) line() string { return o.Expand.text("CountDegree") }

func (o *CountEnds) line() string {
	return fmt.Sprint("CountEnds from ", name(o.First.From.Symbol), " of length ", len(o.Hops))
}

func (o *Distinct) line() string { return "Distinct " + symbols(o.Out) }

func (o *Sort) line() string {
	keys := make([]string, len(o.Keys))
	for i, key := range o.Keys {
		keys[i] = ast.String(key.Expr)
		if key.Descending {
			keys[i] += " DESC"
		}
	}
	word := "Sort "
	if o.Limit != nil {
		word = "TopK "
	}
	return word + strings.Join(keys, ", ")
}

func (o *Skip) line() string    { return "Skip " + ast.String(o.Count) }
func (o *Limit) line() string   { return "Limit " + ast.String(o.Count) }
func (o *Create) line() string  { return "Create" }
func (o *Merge) line() string   { return "Merge" }
func (o *Update) line() string  { return "Update" }
func (o *Delete) line() string  { return "Delete" }
func (o *Foreach) line() string { return "Foreach " + name(o.Clause.Out) }
func (o *Call) line() string    { return "Call " + o.Clause.Name }
func (o *Given) line() string   { return "Given " + o.Clause.Name }
func (o *CallSubquery) line() string {
	if o.Clause.Transactions != nil {
		return "CallSubquery in transactions"
	}
	return "CallSubquery"
}
func (o *Show) line() string { return "Show " + o.Clause.Listing.Name }
