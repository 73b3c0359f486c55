package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/fulltext"
)

// CreateIndex creates an index. Without a name it gets one derived from its definition. The result includes id,
// name and state. The storage size of the entries is computed now; the entries themselves are built later (Build).
func (d *Draft) CreateIndex(definition IndexDefinition) (IndexDefinition, error) {
	return d.copyIndex(withAnalyzerVersion(definition, fulltext.NewestVersion))
}

// CreateFormerIndex is CreateIndex with the analysers of the previous release, for a cluster in which a node may run that.
func CreateFormerIndex(d *Draft, definition IndexDefinition) (IndexDefinition, error) {
	return d.copyIndex(withAnalyzerVersion(definition, fulltext.NewestVersion-1))
}

func withAnalyzerVersion(definition IndexDefinition, newest int64) IndexDefinition {
	definition.analyzerVersion = 0
	if definition.Kind == FulltextIndex {
		definition.analyzerVersion = fulltext.VersionOf(wordOf(definition.Settings, settingAnalyzer), newest)
	}
	return definition
}

// copyIndex is CreateIndex with the version of the analysers that the definition has.
func (d *Draft) copyIndex(definition IndexDefinition) (IndexDefinition, error) {
	if err := definition.settle(); err != nil {
		return IndexDefinition{}, err
	}
	if definition.Name == "" {
		definition.Name = generatedName(indexWords[definition.Kind], definition.Entity, definition.LabelsOrTypes, definition.Properties)
	}
	if err := checkNameBytes(definition.Name, definition.LabelsOrTypes, definition.Properties); err != nil {
		return IndexDefinition{}, err
	}
	if err := d.m.g.Schema().readExisting(d.m.g.schemaChecker().checkIndex(&definition)); err != nil {
		return IndexDefinition{}, err
	}
	create := createUnbuilt
	if definition.isRule() {
		create = createRule
	}
	if err := create(d, &definition); err != nil {
		return IndexDefinition{}, err
	}
	d.m.locking.lockDefinition(&definition)
	x := d.m.g.schema.at(d.m.g.schema.index(definition.Name))
	definition = x.definition
	definition.State, definition.Percent = x.state()
	return definition, nil
}

// createUnbuilt is the end of copyIndex for an index whose entries are built later.
func createUnbuilt(d *Draft, definition *IndexDefinition) error {
	bytes := uint64(0)
	if x, known := d.m.g.Schema().indexOver(*definition); known || x.searched != nil { // a range index needs all of them
		err := d.m.eachIn(x, func(_ uint64, properties fields) error {
			bytes += x.entryBytes(properties)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return d.defineIndex(definition, bytes)
}

// CreateConstraint creates a constraint and, if it needs one, its index, which is built now. If the data violates the
// constraint, the error is a *UniqueViolation that names the first pair, or a *MissingPropertyError that names the
// first entity without a property.
func (d *Draft) CreateConstraint(definition ConstraintDefinition) (ConstraintDefinition, error) {
	if definition.Name == "" {
		definition.Name = generatedName(constraintWords[definition.Kind], definition.Entity, []string{definition.LabelOrType}, definition.Properties)
	}
	if err := checkNameBytes(definition.Name, []string{definition.LabelOrType}, definition.Properties); err != nil {
		return ConstraintDefinition{}, err
	}
	if err := d.m.g.Schema().readExisting(d.m.g.schemaChecker().checkConstraint(&definition)); err != nil {
		return ConstraintDefinition{}, err
	}
	d.m.locking.lockConstrained(definition.Entity, definition.LabelOrType) // before the check, which a holder may be about to satisfy
	if err := d.m.validate(&definition); err != nil {
		return ConstraintDefinition{}, err
	}
	index := definition.index()
	var built *Index
	if definition.Kind.ownsIndex() {
		var err error
		if built, err = d.buildOwned(index); err != nil {
			return ConstraintDefinition{}, err
		}
	}
	if err := d.define(opCreateConstraint, &definition, &index, built.storageBytes()); err != nil {
		return ConstraintDefinition{}, err
	}
	d.m.locking.lockDefinition(&index)
	s := &d.m.g.schema
	if built != nil {
		s.complete(s.index(index.Name), built, d.m.g.token)
		d.m.cost.built(built.builtBytes())
	}
	return *s.constraint(definition.Name), nil
}

// checkNameBytes checks the length of the names in a definition. Apply does not check it, because everything in the log
// must be applied.
func checkNameBytes(name string, over, properties []string) error {
	for _, one := range slices.Concat([]string{name}, over, properties) {
		if len(one) > MaxNameBytes {
			return &LimitError{Limit: LimitNameBytes, Max: MaxNameBytes, Found: uint64(len(one))}
		}
	}
	return nil
}

// indexWords are the prefixes of generated names, by kind.
var indexWords = [...]string{"index", "vector", "fulltext", "text", "point", "lookup"}

// constraintWords are the prefixes of generated names, by kind: constraints of different kinds may cover the same
// properties.
var constraintWords = [...]string{"constraint", "existence", "key", "type"}

// buildOwned builds the index of a constraint or a rule, separately from the version.
func (d *Draft) buildOwned(index IndexDefinition) (*Index, error) {
	built, known := d.m.g.Schema().indexOver(index)
	if !known {
		return built, nil
	}
	return built, d.m.fill(built, d.m.g.token)
}

// storageBytes returns the storage size of the entries, or 0 for nil.
func (x *Index) storageBytes() uint64 {
	if x == nil {
		return 0
	}
	return x.bytes
}

// defineIndex records the creation of an index.
func (d *Draft) defineIndex(x *IndexDefinition, bytes uint64) error {
	if x.Kind == RangeIndex && !x.isRule() {
		return d.define(opCreateIndex, &ConstraintDefinition{}, x, bytes)
	}
	strings := len(d.table.strings)
	o := d.begin(opCreateSearch, 0)
	o.entity = x.Entity
	o.bytes = bytes
	o.search = searchOp{kind: x.Kind, over: len(x.LabelsOrTypes), settings: x.storedSettings()}
	d.nameLabels([]string{x.Name})
	d.nameLabels(x.LabelsOrTypes)
	d.nameLabels(x.Properties)
	_, err := d.run(o, strings)
	return err
}

func (d *Draft) define(code byte, c *ConstraintDefinition, x *IndexDefinition, bytes uint64) error {
	strings := len(d.table.strings)
	o := d.begin(code, 0)
	o.constraint = c.Kind
	o.allowed = c.PropertyType
	o.entity = x.Entity
	o.bytes = bytes
	d.nameLabels([]string{x.Name, x.LabelsOrTypes[0]})
	d.nameLabels(x.Properties)
	_, err := d.run(o, strings)
	return err
}

// ChangesSchema reports whether a draft has created or dropped an index or a constraint.
func ChangesSchema(d *Draft) bool { return d.m.g.meta.SchemaVersion != d.origin.meta.SchemaVersion }

// DropIndex drops an index. If a constraint owns it, the error is an *OwnedIndexError.
func (d *Draft) DropIndex(name string) error { return d.drop(opDropIndex, name, name) }

// DropConstraint drops a constraint and, if it has one, its index.
func (d *Draft) DropConstraint(name string) error {
	index := ""
	if c := d.m.g.schema.constraint(name); c != nil {
		if err := checkNoRuleNeeds(d.m.g, c); err != nil {
			return err
		}
		index = c.OwnedIndex
	}
	return d.drop(opDropConstraint, name, index)
}

func (d *Draft) drop(code byte, name, index string) error {
	strings := len(d.table.strings)
	o := d.begin(code, 0)
	if i := d.m.g.schema.index(index); i >= 0 {
		o.bytes = d.m.g.schema.at(i).bytes
	}
	d.nameLabels([]string{name})
	d.m.g.Schema().readDefinition(name)
	_, err := d.run(o, strings)
	if err == nil {
		d.m.locking.lockDefinition(&IndexDefinition{Name: name})
	}
	return err
}

// defines reports whether an operation changes the schema.
func (o *op) defines() bool { return o.code >= opCreateIndex && o.code <= opCreateSearch }

// redefine repeats a schema operation of other changes on this draft. The size of the entries is computed again.
func (d *Draft) redefine(o *op, strings []string) error {
	name := strings[o.names[0]]
	switch o.code {
	case opDropIndex:
		return d.DropIndex(name)
	case opDropConstraint:
		return d.DropConstraint(name)
	}
	definition := o.index(strings)
	if o.code != opCreateConstraint {
		_, err := d.copyIndex(definition)
		return err
	}
	_, err := d.CreateConstraint(ConstraintDefinition{
		Name: name, Kind: o.constraint, Entity: o.entity, LabelOrType: definition.LabelsOrTypes[0], Properties: definition.Properties, PropertyType: o.allowed,
	})
	return err
}
