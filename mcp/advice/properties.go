package advice

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// Constructors are the functions that make dates, times and durations of texts.
var Constructors = map[value.Kind]string{
	value.KindDate: "date", value.KindDateTime: "datetime", value.KindLocalDateTime: "localdatetime",
	value.KindTime: "time", value.KindLocalTime: "localtime", value.KindDuration: "duration",
}

// String names the owner in a note.
func (o owner) String() string {
	switch {
	case o.name != "":
		return ast.QuoteName(o.name)
	case o.relationship:
		return "relationships"
	}
	return "nodes"
}

func (r *review) ownerOf(p *ast.Property) (o owner, known bool) {
	if v, is := p.Target.(*ast.Variable); is {
		o, known = r.owners[v.Name]
	}
	return o, known
}

func (r *review) key(o owner, name string) {
	for range r.values(o, name) {
		return
	}
	if _, exists := r.g.PropertyKey(name); r.spend(0) && r.count(o) > 0 && (o.name != "" || !exists) {
		r.note("no property %s on %s%s; %s", ast.QuoteName(name), o, r.sampled(o), r.choices("keys", name, r.keys(o)))
	}
}

func (r *review) properties(o owner, properties ast.Expr) {
	if m, is := properties.(*ast.MapLiteral); is {
		for _, entry := range m.Entries {
			r.key(o, entry.Key.Text)
			r.compare(o, entry.Key.Text, ast.OpEqual, entry.Value)
		}
	}
}

func (r *review) comparison(operator ast.Operator, left, right ast.Expr) {
	if _, isNull := right.(*ast.NullLiteral); isNull && operator.Compares() {
		r.note("a comparison with null is never true: write x IS NULL or x IS NOT NULL")
	}
	if p, is := left.(*ast.Property); is && (operator.Compares() || operator >= ast.OpStartsWith && operator <= ast.OpContains) {
		if o, known := r.ownerOf(p); known {
			r.compare(o, p.Key.Text, operator, right)
		}
	}
}

// operand returns the kind of a simple expression, and its text if it is one. Null is for unknown.
func (r *review) operand(e ast.Expr) (value.Kind, string) {
	switch e := e.(type) {
	case *ast.StringLiteral:
		return value.KindString, e.Value
	case *ast.IntegerLiteral:
		return value.KindInt, ""
	case *ast.FloatLiteral:
		return value.KindFloat, ""
	case *ast.BooleanLiteral:
		return value.KindBool, ""
	case *ast.Parameter:
		v, _ := r.parameters.Lookup(e.Name)
		if v.Kind() == value.KindString {
			return v.Kind(), v.Str()
		}
		return v.Kind(), ""
	case *ast.Binary:
		if kind, _ := r.operand(e.Left); Constructors[kind] != "" && (e.Operator == ast.OpAdd || e.Operator == ast.OpSubtract) {
			return kind, ""
		}
	case *ast.FunctionCall:
		for kind, name := range Constructors {
			if strings.EqualFold(name, e.FullName()) {
				return kind, ""
			}
		}
	}
	return value.KindNull, ""
}

// compare notes that a property has values of another type than what it is compared with, or in another spelling.
func (r *review) compare(o owner, key string, operator ast.Operator, other ast.Expr) {
	kind, text := r.operand(other)
	if kind == value.KindNull {
		return
	}
	stored := value.KindNull
	for v := range r.values(o, key) {
		_, isNumber := v.Number()
		stored = v.Kind()
		if stored == kind || isNumber && (kind == value.KindInt || kind == value.KindFloat) {
			if text != "" && (operator == ast.OpEqual || !operator.Compares()) {
				r.spelling(o, key, operator, text)
			}
			return
		}
	}
	remedy := "use a value of that type"
	switch {
	case stored == value.KindNull:
		return
	case Constructors[stored] != "":
		remedy = "compare it with " + Constructors[stored] + "('…')"
	case stored == value.KindString && Constructors[kind] != "":
		remedy = "write " + Constructors[kind] + "(x." + ast.QuoteName(key) + "), or compare it with a text"
	case stored == value.KindList:
		remedy = "write value IN x." + ast.QuoteName(key)
	}
	r.note("%s on %s has the type %s%s, not %s: %s", ast.QuoteName(key), o, stored, r.sampled(o), kind, remedy)
}

// spelling notes values that are nearly the text. A sample would only show chance neighbours.
func (r *review) spelling(o owner, key string, operator ast.Operator, text string) {
	if r.count(o) > maxSample {
		return
	}
	var similar []string
	for v := range r.values(o, key) {
		switch {
		case v.Kind() != value.KindString:
		case v.Str() == text || operator != ast.OpEqual && strings.Contains(v.Str(), text):
			return
		case len(similar) < 3 && near(v.Str(), strings.Trim(text, "%")) && !slices.Contains(similar, v.Str()):
			similar = append(similar, v.Str())
		}
	}
	if len(similar) > 0 {
		r.note("no %s on %s matches %q, as letter case and accents count; similar: %q", ast.QuoteName(key), o, text, similar)
	}
}
