package graph

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// The limits of one database. The index of a constraint counts as an index.
const maxIndexes, maxConstraints = 10_000, 10_000

// LimitIndexes and LimitConstraints are the Limit of a *LimitError about the size of the schema.
const LimitIndexes, LimitConstraints = "indexes in a database", "constraints in a database"

// schemaChecker decides whether a version can take a new index or constraint.
type schemaChecker struct{ *Graph }

func (g *Graph) schemaChecker() schemaChecker { return schemaChecker{g} }

// checkIndex returns an error for a definition that is malformed or already exists.
func (g schemaChecker) checkIndex(d *IndexDefinition) error {
	if err := g.checkDefinition(d); err != nil {
		return err
	}
	uses := &g.schema.defined().indexUses
	similar := uses.of(kindName(LookupIndex))
	if d.Kind != LookupIndex {
		similar = g.Schema().usersOf(uses, d.Entity, d.LabelsOrTypes[0])
	}
	for _, i := range similar {
		have := &g.schema.at(i).definition
		if have.Kind == d.Kind && have.Entity == d.Entity && slices.Equal(have.LabelsOrTypes, d.LabelsOrTypes) && slices.Equal(have.Properties, d.Properties) {
			return &AlreadyExistsError{What: have.what(), Name: have.Name, SameSchema: true, SameName: have.Name == d.Name}
		}
	}
	return cmp.Or(g.checkName(d.Name), g.checkRoom(true, d.OwningConstraint != ""))
}

// what returns "constraint" if a constraint owns the index, otherwise "index".
func (d *IndexDefinition) what() string {
	if d.OwningConstraint != "" {
		return "constraint"
	}
	return "index"
}

// checkConstraint is checkIndex for a constraint.
func (g schemaChecker) checkConstraint(d *ConstraintDefinition) error {
	if d.Kind.ownsIndex() {
		index := d.index()
		return g.checkIndex(&index)
	}
	return g.checkExists(d)
}

// checkExists checks a constraint without an index. There may also be an index, or a constraint of another kind, for
// the same properties.
func (g schemaChecker) checkExists(d *ConstraintDefinition) error {
	index := d.index()
	if err := g.checkDefinition(&index); err != nil {
		return err
	}
	if !d.PropertyType.fits(d.Kind) {
		return malformed("the property type of constraint `%s`", d.Name)
	}
	if len(d.Properties) > 1 && d.Kind == Typed {
		return &UnsupportedError{Feature: "a type constraint over several properties (make one for each)"}
	}
	if len(d.Properties) > 1 {
		return &UnsupportedError{Feature: "an existence constraint over several properties (make one for each)"}
	}
	for have := range requiringConstraints(g.Graph, d.Entity, d.LabelOrType) {
		if have.Kind == d.Kind && slices.Equal(have.Properties, d.Properties) {
			if have.PropertyType != d.PropertyType {
				return &UnsupportedError{Feature: "a second type for a property (drop the constraint `" + have.Name + "` first)"}
			}
			return &AlreadyExistsError{What: "constraint", Name: have.Name, SameSchema: true, SameName: have.Name == d.Name}
		}
	}
	return cmp.Or(g.checkName(d.Name), g.checkRoom(false, true))
}

// takes reports whether an index of this kind can have so many labels or types, and properties.
func (k IndexKind) takes(over, properties int) bool {
	switch k {
	case LookupIndex:
		return over == 0 && properties == 0
	case TextIndex, PointIndex:
		return over == 1 && properties == 1
	}
	return k <= FulltextIndex && over > 0 && properties > 0
}

// holds reports whether stored settings fit an index of this kind. A range index is stored with settings only as an expiry rule.
func (k IndexKind) holds(settings *value.Map) bool {
	_, allowed := expiryPeriod(settingOf(settings, ExpirySetting))
	return k != RangeIndex || allowed == ""
}

func (g schemaChecker) checkDefinition(d *IndexDefinition) error {
	if d.Name == "" || !d.Kind.takes(len(d.LabelsOrTypes), len(d.Properties)) || slices.Contains(d.LabelsOrTypes, "") || slices.Contains(d.Properties, "") {
		return malformed("an index or constraint without a name, label or property")
	}
	return nil
}

// checkRoom checks the limits for another index, another constraint, or both.
func (g schemaChecker) checkRoom(index, constraint bool) error {
	switch {
	case index && g.schema.len() >= maxIndexes:
		return &LimitError{Limit: LimitIndexes, Max: maxIndexes, Found: maxIndexes + 1}
	case constraint && len(g.schema.defined().constraints.items) >= maxConstraints:
		return &LimitError{Limit: LimitConstraints, Max: maxConstraints, Found: maxConstraints + 1}
	}
	return nil
}

// checkName returns an error if an index or constraint already has the name.
func (g schemaChecker) checkName(name string) error {
	if i := g.schema.index(name); i >= 0 {
		return &AlreadyExistsError{What: g.schema.at(i).definition.what(), Name: name}
	}
	if g.schema.constraint(name) != nil {
		return &AlreadyExistsError{What: "constraint", Name: name}
	}
	return nil
}
