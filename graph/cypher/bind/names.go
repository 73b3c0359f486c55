package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// NameKind says what a name of the database stands for.
type NameKind uint8

// The kinds of name.
const (
	LabelName NameKind = iota
	TypeName
	KeyName
)

// NameUse is a label, relationship type or property key in a query, with one of its places in the text.
type NameUse struct {
	Kind NameKind
	Name *ast.Name
}

// maxNames bounds Query.Names, and usualNames is what most queries need.
const maxNames, usualNames = 128, 8

func (b *binder) noteName(kind NameKind, name *ast.Name) {
	names := b.query.Names
	if b.inProcedure || len(names) == maxNames || slices.ContainsFunc(names, func(u NameUse) bool { return u.Kind == kind && u.Name.Text == name.Text }) {
		return
	}
	if names == nil {
		names = make([]NameUse, 0, usualNames)
	}
	b.query.Names = append(names, NameUse{kind, name})
}

func (b *binder) noteLabels(kind NameKind, e ast.LabelExpr) {
	var terms []ast.LabelExpr
	switch x := e.(type) {
	case *ast.LabelName:
		b.noteName(kind, &x.Name)
	case *ast.LabelNot:
		b.noteLabels(kind, x.Term)
	case *ast.LabelAnd:
		terms = x.Terms
	case *ast.LabelOr:
		terms = x.Terms
	}
	for _, term := range terms {
		b.noteLabels(kind, term)
	}
}

// noteElement notes the names in the pattern of a node or relationship.
func (b *binder) noteElement(kind NameKind, labels ast.LabelExpr, properties ast.Expr) {
	b.noteLabels(kind, labels)
	if m, ok := properties.(*ast.MapLiteral); ok {
		for i := range m.Entries {
			b.noteName(KeyName, &m.Entries[i].Key)
		}
	}
}

// noteLabelTest notes the names of a test if the type of its target says whether they are labels or types.
func (b *binder) noteLabelTest(x *ast.LabelTest, target Type) {
	switch target.Kinds {
	case fn.Node:
		b.noteLabels(LabelName, x.Labels)
	case fn.Relationship:
		b.noteLabels(TypeName, x.Labels)
	}
}
