package apoc

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

// labelledEnd is a label at the start, or at the end, of the relationships of a type.
type labelledEnd struct {
	label graph.Label
	typ   graph.Type
	start bool
}

// countEnds counts all relationships by their type and the labels at each end.
func countEnds(c *fn.Context) (map[labelledEnd]int64, error) {
	counts := map[labelledEnd]int64{}
	all := c.Graph.Relationships()
	var labels []graph.Label
	for id, ok := all.Next(); ok; id, ok = all.Next() {
		r, _ := c.Graph.Relationship(id)
		for i, node := range [...]graph.NodeID{r.Start, r.End} {
			labels = c.Graph.NodeLabels(node, labels[:0])
			if err := c.Charge(0); err != nil {
				return nil, err
			}
			for _, label := range labels {
				end := labelledEnd{label, r.Type, i == 0}
				if counts[end] == 0 {
					if err := c.Charge(2 * seenBytes); err != nil {
						return nil, err
					}
				}
				counts[end]++
			}
		}
	}
	return counts, nil
}

// survey returns the labels and patterns of the graph. The configuration can name the labels and types to include or exclude.
func survey(c *fn.Context, config value.Value) (*describe.Description, error) {
	g := c.Graph
	labels, types, err := metaFilters(c, config)
	if err != nil {
		return nil, err
	}
	d := &describe.Description{Indexes: g.Schema().Indexes(), Constraints: g.Schema().Constraints()}
	for _, label := range describe.Labels(g) {
		if label.Count > 0 && !labels.leavesOut(label.Name) {
			d.Labels = append(d.Labels, describe.Name{NameCount: label})
		}
	}
	slices.SortFunc(d.Labels, func(a, b describe.Name) int { return strings.Compare(a.Name, b.Name) })
	if err := c.Charge(profileBytes * len(d.Labels)); err != nil {
		return nil, err
	}
	found, err := findPatterns(c)
	for _, p := range found {
		if err := c.Charge(0); err != nil {
			return nil, err
		}
		if !labels.leavesOut(p.From) && !types.leavesOut(p.Type) && !labels.leavesOut(p.To) {
			d.Patterns = append(d.Patterns, p)
		}
	}
	return d, err
}

// findPatterns returns each combination of a label, a type and a label that a relationship has.
func findPatterns(c *fn.Context) (found []describe.Pattern, err error) {
	g := c.Graph
	seen := map[[2]labelledEnd]bool{}
	var starts, ends []graph.Label
	err = wholeGraph(c).relationships.each(func(v value.Value) error {
		r, _ := g.Relationship(v.RelationshipID())
		starts, ends = g.NodeLabels(r.Start, starts[:0]), g.NodeLabels(r.End, ends[:0])
		for i := range len(starts) * len(ends) {
			from := starts[i/len(ends)]
			to := ends[i%len(ends)]
			key := [2]labelledEnd{{from, r.Type, true}, {to, r.Type, false}}
			if err := c.Charge(when(seen[key], 0, profileBytes)); err != nil {
				return err
			}
			if !seen[key] {
				seen[key], found = true, append(found, describe.Pattern{From: g.LabelName(from), Type: g.TypeName(r.Type), To: g.LabelName(to)})
			}
		}
		return c.Charge(0)
	})
	return found, err
}

func metaGraph(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s, err := survey(c, args[0])
	if err != nil {
		return err
	}
	ends, err := countEnds(c)
	if err != nil {
		return err
	}
	return fn.YieldSchemaGraph(c, s, func(p describe.Pattern) *value.Map {
		typ, _ := c.Graph.Type(p.Type)
		from, _ := c.Graph.Label(p.From)
		to, _ := c.Graph.Label(p.To)
		return record(
			"type", value.String(p.Type), "count", value.Int(int64(c.Graph.TypeCount(typ))),
			"out", value.Int(ends[labelledEnd{from, typ, true}]), "in", value.Int(ends[labelledEnd{to, typ, false}]),
		).Map()
	}, yield)
}

// statsColumns are the columns of apoc.meta.stats. The last one holds all others but relTypesCount.
var statsColumns = []string{"labelCount", "relTypeCount", "propertyKeyCount", "nodeCount", "relCount", "labels", "relTypes", "relTypesCount", "stats"}

func metaStats(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
	unused := func(n describe.NameCount) bool { return n.Count == 0 }
	labels := slices.DeleteFunc(describe.Labels(c.Graph), unused)
	types := slices.DeleteFunc(describe.RelationshipTypes(c.Graph), unused)
	byLabel := entries{context: c}
	byType := entries{context: c}
	byPattern := entries{context: c}
	for _, one := range []struct {
		into          *entries
		names         []describe.NameCount
		before, after string
	}{{&byLabel, labels, "", ""}, {&byType, types, "", ""}, {&byPattern, types, "()-[:", "]->()"}} {
		for _, n := range one.names {
			if err := one.into.set(one.before+n.Name+one.after, value.Int(int64(n.Count))); err != nil {
				return err
			}
		}
	}
	if c.Yields(slices.Index(statsColumns, "relTypes")) || c.Yields(len(statsColumns)-1) { // only these need a scan
		if err := addPatternCounts(c, &byPattern); err != nil {
			return err
		}
	}
	meta := c.Graph.Meta()
	row := []value.Value{
		value.Int(int64(len(labels))), value.Int(int64(len(types))), value.Int(int64(len(c.PropertyKeyNames()))),
		value.Int(int64(meta.Nodes)), value.Int(int64(meta.Relationships)), byLabel.value(), byPattern.value(), byType.value(),
	}
	return yield(append(row, value.MapOf(value.NewMap(slices.Clone(statsColumns[:len(row)-1]), slices.Clone(row[:len(row)-1])))))
}

func addPatternCounts(c *fn.Context, into *entries) error {
	ends, err := countEnds(c)
	if err != nil {
		return err
	}
	for end, count := range ends {
		label := c.Graph.LabelName(end.label)
		typ := c.Graph.TypeName(end.typ)
		if err := c.Charge(len(label) + len(typ) + textBytes); err != nil {
			return err
		}
		before := "()-[:" + typ
		after := "]->(:" + label + ")"
		if end.start {
			before = "(:" + label + ")-[:" + typ
			after = "]->()"
		}
		if err := into.set(before+after, value.Int(count)); err != nil {
			return err
		}
	}
	return nil
}
