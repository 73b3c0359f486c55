package gds

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// orientations is in the order of algorithm.Orientation.
var orientations = []string{"NATURAL", "REVERSE", "UNDIRECTED"}

// aggregation says what becomes of parallel relationships.
type aggregation int

const (
	aggregateDefault aggregation = iota
	aggregateNone
	aggregateSingle
	aggregateCount
	aggregateMin
	aggregateMax
	aggregateSum
)

var aggregations = []string{"DEFAULT", "NONE", "SINGLE", "COUNT", "MIN", "MAX", "SUM"}

// propertySpec says which stored property a projected one is.
type propertySpec struct {
	name, stored string
	otherwise    value.Value
	aggregation  aggregation
}

// partSpec says which stored label or type a projected one is.
type partSpec struct {
	name, stored string
	properties   []propertySpec
	orientation  algorithm.Orientation
	// merges says that parallel relationships become one.
	merges bool
}

// nativeSpec is the arguments of gds.graph.project.
type nativeSpec struct {
	labels, types []partSpec
	validate      bool
	// shown has the arguments with their defaults.
	shown map[string]value.Value
}

func readNativeSpec(c *fn.Context, nodes, relationships value.Value, o *options) (*nativeSpec, error) {
	o.threads("readConcurrency")
	s := &nativeSpec{validate: o.flag("validateRelationships"), shown: o.used}
	ofNodes := o.get("nodeProperties", fn.Any, value.Null)
	ofRelationships := o.get("relationshipProperties", fn.Any, value.Null)
	if err := o.check(); err != nil {
		return nil, err
	}
	var err error
	if s.labels, s.shown["nodeProjection"], err = readParts(c, "nodeProjection", "label", nodes, ofNodes); err != nil {
		return nil, err
	}
	s.types, s.shown["relationshipProjection"], err = readParts(c, "relationshipProjection", "type", relationships, ofRelationships)
	return s, err
}

// specBytes is the memory of reading one label, type or property.
const specBytes = 2048 + 2*maxName

// eachEntry reads a name, a map from names to their options, or a list of such. A name in place of options is the option short.
func eachEntry(c *fn.Context, what, short string, v value.Value, visit func(name string, o *options) error) error {
	var seen []string
	entry := func(key, given value.Value) error {
		name, err := nameOf("each part of "+what, key)
		switch {
		case err != nil:
			return err
		case slices.Contains(seen, name):
			return invalid("%s has %q twice", what, name)
		case len(seen) == maxNames:
			return invalid("%s has more than %d names", what, maxNames)
		case given.Kind() == value.KindString:
			given = mapOf(map[string]value.Value{short: given})
		}
		if err := c.Charge(specBytes); err != nil {
			return err
		}
		seen = append(seen, name)
		return visit(name, newOptions(name+" in "+what, given))
	}
	for _, item := range itemsOf(v) {
		err := c.Charge(0)
		if item.Kind() != value.KindMap {
			err = entry(item, value.Null)
		} else {
			for i := 0; i < item.Map().Len() && err == nil; i++ {
				key, given := item.Map().At(i)
				err = entry(value.String(key), given)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readParts reads the labels or the types. All get the properties in common.
func readParts(c *fn.Context, what, kind string, v, common value.Value) (parts []partSpec, _ value.Value, err error) {
	shown := map[string]value.Value{}
	err = eachEntry(c, what, kind, v, func(name string, o *options) error {
		part := partSpec{name: name, stored: cmp.Or(o.name(kind), name)}
		otherwise := aggregateDefault
		o.used[kind] = value.String(part.stored)
		if name == everything {
			part.name = unnamed
		}
		if kind == "type" {
			part.orientation, otherwise = algorithm.Orientation(o.choice("orientation", orientations...)), aggregation(o.choice("aggregation", aggregations...))
			o.flag("indexInverse") // an algorithm that needs the inverse makes it
		}
		properties := map[string]value.Value{}
		for _, list := range []value.Value{o.get("properties", fn.Any, value.Null), common} {
			o.keep(eachEntry(c, "the properties of "+name, "property", list, func(name string, o *options) error {
				if _, has := properties[name]; has {
					return invalid("%s has the property %q twice", part.name, name)
				}
				one := readProperty(name, o, kind == "type")
				one.aggregation = cmp.Or(one.aggregation, otherwise)
				part.properties, properties[name] = append(part.properties, one), o.inEffect()
				return o.check()
			}))
		}
		o.used["properties"] = mapOf(properties)
		o.keep(part.settleMerging(otherwise))
		parts, shown[part.name] = append(parts, part), o.inEffect()
		return o.check()
	})
	if err == nil && len(parts) == 0 {
		err = invalid("%s is empty: name at least one %s, or '*' for all", what, kind)
	}
	return parts, mapOf(shown), err
}

func readProperty(name string, o *options, ofRelationships bool) propertySpec {
	p := propertySpec{name: name, stored: cmp.Or(o.name("property"), name)}
	types := fn.Number | fn.List
	o.used["property"] = value.String(p.stored)
	if ofRelationships {
		p.aggregation = aggregation(o.choice("aggregation", aggregations...))
		types = fn.Number
	}
	p.otherwise = o.get("defaultValue", types, value.Null)
	return p
}

func (p *partSpec) settleMerging(ofType aggregation) error {
	p.merges = ofType > aggregateNone
	for i, one := range p.properties {
		if i > 0 && p.merges != (one.aggregation > aggregateNone) {
			return invalid("either all properties of %s have an aggregation, or none", p.name)
		}
		p.merges = one.aggregation > aggregateNone
		if one.stored == everything && one.aggregation != aggregateCount {
			return invalid("the property '*' needs the aggregation COUNT")
		}
	}
	return nil
}
