package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// asserted is an index or constraint that apoc.schema.assert is asked for.
type asserted struct {
	label string
	keys  []string
	// composite is true if the keys were given as a list. As a constraint, that is a node key.
	composite bool
}

// maxAsserted is how many indexes, and how many constraints, one call can ask for: each may read all nodes of its label.
const maxAsserted = 100

// assertedOf reads a map from labels to lists of keys, of which each may be a list itself.
func assertedOf(c *fn.Context, given value.Value) ([]asserted, error) {
	var all []asserted
	m := mapOrEmpty(given)
	for i := range m.Len() {
		label, list := m.At(i)
		if list.Kind() != value.KindList {
			return nil, invalid("the label %q needs a list of property keys, found %s", label, list.Kind())
		}
		for _, item := range list.List() {
			if len(all) == maxAsserted {
				return nil, invalid("one call can assert at most %d indexes and as many constraints", maxAsserted)
			}
			one := asserted{label: label, composite: item.Kind() == value.KindList}
			keys := []value.Value{item}
			if one.composite {
				keys = item.List()
			}
			if len(keys) == 0 || len(keys) > maxAsserted || label == "" {
				return nil, invalid("an index or constraint needs a label and from 1 to %d property keys", maxAsserted)
			}
			for _, key := range keys {
				if key.Kind() != value.KindString || key.Str() == "" || slices.Contains(one.keys, key.Str()) {
					return nil, invalid("the property keys of an index or constraint must be different strings that are not empty")
				}
				one.keys = append(one.keys, key.Str())
			}
			all = append(all, one)
		}
	}
	return all, c.Charge(len(all) * mapEntryBytes)
}

// assertion is one call of apoc.schema.assert.
type assertion struct {
	context      *fn.Context
	dropExisting bool
	yield        func([]value.Value) error
}

// assertSchema drops before it creates, so that an index can replace a constraint on the same keys, and the reverse.
func assertSchema(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if err := c.CheckSchemaAccess(); err != nil {
		return err
	}
	indexes, err := assertedOf(c, args[0])
	if err != nil {
		return err
	}
	constraints, err := assertedOf(c, args[1])
	if err != nil {
		return err
	}
	a := assertion{context: c, dropExisting: args[2].IsNull() || args[2].Bool(), yield: yield}
	for _, x := range c.Indexes() {
		if x.Kind == graph.LookupIndex || x.Kind == graph.VectorIndex || x.OwningConstraint != "" || len(x.LabelsOrTypes) != 1 {
			continue
		}
		if err := a.existing(&indexes, x.LabelsOrTypes[0], x.Properties, false, func() error { return c.Schema.DropIndex(x.Name) }); err != nil {
			return err
		}
	}
	for _, x := range c.Constraints() {
		if err := a.existing(&constraints, x.LabelOrType, x.Properties, x.OwnedIndex != "", func() error { return c.Schema.DropConstraint(x.Name) }); err != nil {
			return err
		}
	}
	return a.create(indexes, constraints)
}

// existing keeps an index or constraint that is wanted, and takes it off the list. It may drop any other.
func (a *assertion) existing(wanted *[]asserted, label string, keys []string, unique bool, drop func() error) error {
	before := len(*wanted)
	*wanted = slices.DeleteFunc(*wanted, func(one asserted) bool { return one.label == label && slices.Equal(one.keys, keys) })
	if len(*wanted) < before || !a.dropExisting {
		return a.report(label, keys, unique, "KEPT")
	}
	if err := drop(); err != nil {
		return err
	}
	return a.report(label, keys, unique, "DROPPED")
}

func (a *assertion) create(indexes, constraints []asserted) error {
	for _, x := range indexes {
		err := a.context.Schema.CreateIndex(graph.IndexDefinition{Kind: graph.RangeIndex, Entity: graph.NodeEntity, LabelsOrTypes: []string{x.label}, Properties: x.keys})
		if err == nil {
			err = a.report(x.label, x.keys, false, "CREATED")
		}
		if err != nil {
			return err
		}
	}
	for _, x := range constraints {
		definition := graph.ConstraintDefinition{Kind: graph.Unique, Entity: graph.NodeEntity, LabelOrType: x.label, Properties: x.keys}
		if x.composite {
			definition.Kind = graph.Key
		}
		err := a.context.Schema.CreateConstraint(definition)
		if err == nil {
			err = a.report(x.label, x.keys, true, "CREATED")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *assertion) report(label string, keys []string, unique bool, action string) error {
	key := value.Null
	if len(keys) == 1 {
		key = value.String(keys[0])
	}
	return a.yield([]value.Value{value.String(label), key, texts(keys), value.Bool(unique), value.String(action)})
}
