package gds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// These procedures read what a projection holds, such as the outcomes of the mode mutate.

var (
	someProperties = fn.Param{Name: "nodeProperties", Types: fn.Text | fn.List}
	someLabels     = fn.Param{Name: "nodeLabels", Types: fn.Text | fn.List}
	someTypes      = fn.Param{Name: "relationshipTypes", Types: fn.Text | fn.List}
)

var contentProcedures = []*fn.Procedure{{
	Name: "gds.graph.nodeProperty.stream", Description: "a property of the nodes of a projection", Optional: 2, Call: streamNodes(false),
	Params: []fn.Param{graphName, {Name: "nodeProperties", Types: fn.Text}, someLabels, configuration}, Columns: []string{"nodeId", "propertyValue", "nodeLabels"},
}, {
	Name: "gds.graph.nodeProperties.stream", Description: "several properties of the nodes of a projection", Optional: 2, Call: streamNodes(true),
	Params: []fn.Param{graphName, someProperties, someLabels, configuration}, Columns: []string{"nodeId", "nodeProperty", "propertyValue", "nodeLabels"},
}, {
	Name: "gds.graph.nodeProperties.write", Description: "writes properties of the nodes of a projection to the database", Optional: 2, Writes: true, Call: writeNodes,
	Params:  []fn.Param{graphName, {Name: "nodeProperties", Types: fn.Text | fn.List | fn.Map}, someLabels, configuration},
	Columns: strings.Fields("writeMillis graphName nodeProperties propertiesWritten configuration"),
}, {
	Name: "gds.graph.relationships.stream", Description: "the relationships of a projection", Optional: 2,
	Params: []fn.Param{graphName, someTypes, configuration}, Columns: []string{"sourceNodeId", "targetNodeId", "relationshipType"},
	Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		return streamRelationships(c, args[0], "", args[1], args[2], yield)
	},
}, {
	Name: "gds.graph.relationshipProperty.stream", Description: "the relationships of a projection, with a property", Optional: 2,
	Params:  []fn.Param{graphName, {Name: "relationshipProperty", Types: fn.Text}, someTypes, configuration},
	Columns: []string{"sourceNodeId", "targetNodeId", "relationshipType", "propertyValue"},
	Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		key, err := nameOf("relationshipProperty", args[1])
		if err != nil {
			return err
		}
		return streamRelationships(c, args[0], key, args[2], args[3], yield)
	},
}}

// chosen returns the view for labels and types that are arguments; null stands for all.
func chosen(c *fn.Context, name, labels, types value.Value, o *options) (*view, error) {
	r := newRunner(c, o.threads("concurrency"))
	names := [2][]string{{everything}, {everything}}
	errs := [2]error{}
	for i, given := range []value.Value{labels, types} {
		if !given.IsNull() {
			names[i], errs[i] = namesOf([]string{"nodeLabels", "relationshipTypes"}[i], given)
		}
	}
	p, err := find(c, name)
	if err := cmp.Or(o.check(), errs[0], errs[1], err); err != nil {
		return nil, err
	}
	return newView(r, p, names[0], names[1])
}

// properties returns some properties by the numbers that nodes have in the view.
func (v *view) properties(given value.Value) ([]property, error) {
	names, err := namesOf("nodeProperties", given)
	all := make([]property, len(names))
	for i := 0; i < len(names) && err == nil; i++ {
		all[i].name = names[i]
		all[i].column, err = v.of.property(names[i])
		at := all[i].at
		all[i].at = func(u uint32) value.Value { return at(v.outer(u)) }
		err = cmp.Or(err, v.Reserve(all[i].rowBytes))
	}
	return all, err
}

// renamed is properties for a list that can also have maps from their names to new ones.
func (v *view) renamed(given value.Value) (all []property, err error) {
	if !slices.ContainsFunc(itemsOf(given), func(item value.Value) bool { return item.Kind() == value.KindMap }) {
		return v.properties(given)
	}
	err = eachEntry(v.Context, "nodeProperties", "name", given, func(name string, o *options) error {
		one, err := v.properties(value.String(name))
		all = append(all, property{cmp.Or(o.name("name"), name), one[0].column})
		return cmp.Or(err, o.check())
	})
	return all, err
}

func (v *view) labelsOf(u uint32) value.Value {
	var names []value.Value
	for _, l := range v.of.labels {
		if l.name != unnamed && l.members.has(v.outer(u)) {
			names = append(names, value.String(l.name))
		}
	}
	return value.List(names)
}

// streamNodes returns the nodes with a label that has all the properties.
func streamNodes(several bool) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		o := newOptions("the configuration", args[3])
		listsLabels := o.flag("listNodeLabels")
		v, err := chosen(c, args[0], args[2], value.Null, o)
		if err != nil {
			return err
		}
		properties, err := v.properties(args[1])
		if err != nil {
			return err
		}
		having := slices.DeleteFunc(slices.Clone(v.of.labels), func(l label) bool {
			return slices.ContainsFunc(properties, func(p property) bool { return !slices.Contains(l.properties, p.name) })
		})
		var row []value.Value
		return v.each(len(v.ids), 1+len(v.of.labels), func(u uint32) (err error) {
			if !slices.ContainsFunc(having, func(l label) bool { return l.members.has(v.outer(u)) }) {
				return nil
			}
			labels := value.List(nil)
			if listsLabels {
				labels = v.labelsOf(u)
			}
			for i := 0; i < len(properties) && err == nil; i++ {
				row = append(row[:0], v.id(u))
				if several {
					row = append(row, value.String(properties[i].name))
				}
				row = append(row, properties[i].at(u), labels)
				err = cmp.Or(v.Step(properties[i].units()), yield(row))
			}
			return err
		})
	}
}

func writeNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	o := newOptions("gds.graph.nodeProperties.write", args[3])
	o.writing()
	v, err := chosen(c, args[0], args[2], value.Null, o)
	if err != nil {
		return err
	}
	properties, err := v.renamed(args[1])
	began, total := v.nowMs(), 0
	for i, written := 0, 0; i < len(properties) && err == nil; i++ {
		written, err = (&nodeValues{stored: properties[i].column}).write(v, properties[i].name)
		total += written
	}
	if err != nil {
		return err
	}
	names := listOf(properties, func(p property) value.Value { return value.String(p.name) })
	return yield([]value.Value{value.Int(v.nowMs() - began), args[0], names, integer(total), o.inEffect()})
}

// streamRelationships has a column for the property key, unless that is "". With a key it leaves out the types that lack it.
func streamRelationships(c *fn.Context, name value.Value, key string, types, configuration value.Value, yield func([]value.Value) error) error {
	v, err := chosen(c, name, value.Null, types, newOptions("the configuration", configuration))
	if err != nil {
		return err
	}
	all := slices.DeleteFunc(slices.Clone(v.types), func(s *relationships) bool { return key != "" && !slices.Contains(s.keys, key) })
	if key != "" && len(all) == 0 {
		return invalid("these relationships have no property %q in the projection", key)
	}
	var row []value.Value
	for i := 0; i < len(all) && err == nil; i++ {
		s := all[i]
		k := slices.Index(all[i].keys, key)
		err = v.each(len(v.ids), 1, func(u uint32) (err error) {
			for at := s.graph.Offsets[u]; at < s.graph.Offsets[u+1] && err == nil; at++ {
				row = append(row[:0], v.id(u), v.id(s.graph.Targets[at]), value.String(s.name))
				if k >= 0 {
					row = append(row, value.Float(s.values[k][at]))
				}
				err = yield(row)
			}
			return err
		})
	}
	return err
}
