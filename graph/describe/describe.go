package describe

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
)

// Bounds of a description: of one label or type, and of the whole.
const (
	// SampleSize is how many entities of each label or type are sampled.
	SampleSize = 1000
	// maxSampled bounds the whole sample; if there are many labels and types, they share it.
	maxSampled = 100_000
	// maxDescribed bounds the labels, types and patterns in a description; the most frequent ones are chosen.
	maxDescribed = 200
	// maxDescribedKeys bounds the property keys listed for one label or type.
	maxDescribedKeys = 100
	// maxPatternLabels bounds how many labels of a node are used in patterns.
	maxPatternLabels = 8
	// maxDescribedName bounds the names in a description, in bytes: longer ones do not belong in a model's prompt.
	maxDescribedName = 512
	// maxDescribedBytes bounds the names of all properties, and separately those in all indexes and constraints.
	maxDescribedBytes = 512 << 10
)

// Description summarizes a database for somebody who is about to write a query.
type Description struct {
	Labels, RelationshipTypes []Name
	Patterns                  []Pattern
	Indexes                   []graph.IndexDefinition
	Constraints               []graph.ConstraintDefinition
	// Partial reports that some labels, types, properties, patterns, indexes or constraints were left out.
	Partial bool
	bytes   int // see maxDescribedBytes
}

// Name is a label or relationship type: its exact count, and the properties found in a sample of Sampled entities.
type Name struct {
	NameCount
	Sampled    uint64
	Properties []Property
}

// Property is a property of the sampled entities: how many have it, and the types of its values.
type Property struct {
	Name  string
	Kinds []string
	Count uint64
}

// Pattern is a pair of labels that sampled relationships of a type connect; "" stands for a node without labels.
type Pattern struct {
	From, Type, To string
	Count          uint64
}

// Graph samples a version of a graph. It calls pause now and then; the only errors are those of pause.
func Graph(g *graph.Graph, pause func() error) (Description, error) {
	var d Description
	labels := d.frequent(Labels(g))
	types := d.frequent(RelationshipTypes(g))
	share := shareOf(len(labels) + len(types))
	for _, counted := range labels {
		properties := propertySample{g: g, kind: kindName, pause: pause}
		for id := range someNodes(g, counted.Name, share) {
			if err := properties.node(id); err != nil {
				return Description{}, err
			}
		}
		d.Labels = append(d.Labels, d.described(counted, &properties))
	}
	patterns := map[Pattern]uint64{}
	for _, counted := range types {
		properties := propertySample{g: g, kind: kindName, pause: pause}
		for id := range someRelationships(g, counted.Name, share) {
			d.notePatterns(g, patterns, id, counted.Name)
			if err := properties.relationship(id); err != nil {
				return Description{}, err
			}
		}
		d.RelationshipTypes = append(d.RelationshipTypes, d.described(counted, &properties))
	}
	d.bytes = 0
	d.Indexes = slices.DeleteFunc(g.Schema().Indexes(), func(x graph.IndexDefinition) bool {
		return !d.takes(x.Name) || !d.takes(x.LabelsOrTypes...) || !d.takes(x.Properties...)
	})
	d.Constraints = slices.DeleteFunc(g.Schema().Constraints(), func(c graph.ConstraintDefinition) bool {
		return !d.takes(c.Name, c.LabelOrType) || !d.takes(c.Properties...)
	})
	d.Patterns = d.orderedPatterns(patterns)
	return d, nil
}

// frequent returns the most frequent names.
func (d *Description) frequent(counts []NameCount) []NameCount {
	kept := slices.DeleteFunc(slices.Clone(counts), func(c NameCount) bool { return !d.fits(c.Name) })
	slices.SortStableFunc(kept, func(a, b NameCount) int { return cmp.Compare(b.Count, a.Count) })
	if len(kept) > maxDescribed {
		d.Partial = true
		kept = kept[:maxDescribed]
	}
	return kept
}

// fits reports whether a name is short enough for a description.
func (d *Description) fits(name string) bool {
	if len(name) > maxDescribedName {
		d.Partial = true
		return false
	}
	return true
}

// takes is fits for names that count towards maxDescribedBytes.
func (d *Description) takes(names ...string) bool {
	for _, name := range names {
		if !d.fits(name) {
			return false
		}
		d.bytes += len(name)
		if d.bytes > maxDescribedBytes {
			d.Partial = true
			return false
		}
	}
	return true
}

func (d *Description) described(counted NameCount, s *propertySample) Name {
	out := Name{NameCount: counted, Sampled: s.entities, Properties: make([]Property, 0, len(s.keys))}
	for _, p := range s.keys {
		if d.fits(p.Name) {
			slices.Sort(p.Kinds)
			out.Properties = append(out.Properties, *p)
		}
	}
	slices.SortFunc(out.Properties, func(a, b Property) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Name, b.Name))
	})
	if len(out.Properties) > maxDescribedKeys {
		d.Partial = true
		out.Properties = out.Properties[:maxDescribedKeys]
	}
	out.Properties = slices.DeleteFunc(out.Properties, func(p Property) bool { return !d.takes(p.Name) })
	return out
}

// notePatterns counts a relationship for each pair of a label of its start and a label of its end.
func (d *Description) notePatterns(g *graph.Graph, patterns map[Pattern]uint64, id graph.RelationshipID, name string) {
	r, _ := g.Relationship(id)
	for _, from := range labelsOrNone(g, r.Start) {
		for _, to := range labelsOrNone(g, r.End) {
			p := Pattern{From: from, Type: name, To: to}
			if _, known := patterns[p]; !known && (len(patterns) >= maxDescribed || !d.fits(from) || !d.fits(to)) {
				d.Partial = true
				continue
			}
			patterns[p]++
		}
	}
}

func labelsOrNone(g *graph.Graph, id graph.NodeID) []string {
	if labels := g.LabelStrings(id); len(labels) > 0 {
		return labels[:min(len(labels), maxPatternLabels)]
	}
	return []string{""}
}

func (d *Description) orderedPatterns(counts map[Pattern]uint64) []Pattern {
	list := make([]Pattern, 0, len(counts))
	for p, n := range counts {
		p.Count = n
		list = append(list, p)
	}
	slices.SortFunc(list, func(a, b Pattern) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Type, b.Type), strings.Compare(a.From, b.From), strings.Compare(a.To, b.To))
	})
	return list
}
