package apoc

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func statisticsProcedures() []*fn.Procedure {
	return []*fn.Procedure{{
		Name: "apoc.stats.degrees", Description: "the distribution of all nodes' degrees, for each part of a pattern such as `'KNOWS|OWNS>'`, or for each type with `'*'`",
		Params: []fn.Param{{Name: "relTypes", Types: fn.Text}}, Optional: 1, Call: degrees,
		Columns: []string{"type", "direction", "total", "p50", "p75", "p90", "p95", "p99", "p999", "max", "min", "mean"},
	}, {
		Name: "apoc.math.regr", Description: "the linear regression through the origin of one property on another, over the nodes of a label",
		Params:  []fn.Param{{Name: "label", Types: fn.Text}, {Name: "propertyY", Types: fn.Text}, {Name: "propertyX", Types: fn.Text}},
		Columns: []string{"r2", "avgX", "avgY", "slope"},
		Query: `MATCH (n:$(label)) WITH 1.0 * n[propertyX] AS x, 1.0 * n[propertyY] AS y WHERE x + y IS NOT NULL
			WITH coalesce(avg(x), NaN) AS avgX, coalesce(avg(y), NaN) AS avgY, CASE WHEN count(*) < 2 THEN NaN ELSE sum(x * x) END AS xx, sum(x * y) AS xy, sum(y * y) AS yy
			RETURN xy * xy / (xx * yy) AS r2, avgX, avgY, xy / xx AS slope`,
	}, {
		Name: "apoc.spatial.sortByDistance", Description: "paths by their length in kilometres, from the `latitude` and `longitude` of their nodes",
		Params: []fn.Param{{Name: "paths", Types: fn.List}}, Columns: []string{"path", "distance"},
		// APOC takes a degree for 60 times 1.1515 miles.
		Query: `UNWIND paths AS path WITH path, nodes(path) AS stops
			CALL apoc.util.validate(any(n IN stops WHERE n.latitude IS NULL OR n.longitude IS NULL), 'each node must have a latitude and a longitude', [])
			RETURN path, reduce(sum = 0.0, i IN range(1, length(path)) | sum + 60 * 1.1515 * 1.609344 * degrees(2 * asin(sqrt(
				haversin(radians(stops[i].latitude - stops[i - 1].latitude)) +
				cos(radians(stops[i].latitude)) * cos(radians(stops[i - 1].latitude)) * haversin(radians(stops[i].longitude - stops[i - 1].longitude)))))) AS distance
			ORDER BY distance`,
	}}
}

var directionNames = map[graph.Direction]string{graph.Both: "BOTH", graph.Outgoing: "OUTGOING", graph.Incoming: "INCOMING"}

func degrees(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	steps := parseSteps(textOrEmpty(args[0]))
	if textOrEmpty(args[0]) == "*" {
		steps = nil
		for _, name := range c.TypeNames() {
			steps = append(steps, step{typ: name, direction: graph.Outgoing}, step{typ: name, direction: graph.Incoming})
		}
	}
	for _, s := range steps {
		var row []value.Value
		err := briefly(c, func() (err error) {
			row, err = degreeDistribution(c, s)
			return err
		})
		if err == nil {
			err = yield(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func degreeDistribution(c *fn.Context, s step) ([]value.Value, error) {
	g := c.Graph
	wanted := follows(g, []step{s})
	total := g.Meta().Relationships
	if s.typ != "" {
		total = 0
		if t, ok := g.Type(s.typ); ok {
			total = g.TypeCount(t)
		}
	}
	nodes := 0.0
	sum := 0.0
	byDegree := map[int64]float64{}
	err := wholeGraph(c).nodes.each(func(node value.Value) error {
		degree := degreeOf(g, node.NodeID(), wanted)
		nodes++
		sum += float64(degree)
		byDegree[degree]++
		return c.Charge(when(byDegree[degree] == 1, entryBytes, 0))
	})
	ordered := slices.Sorted(maps.Keys(byDegree))
	row := []value.Value{when(s.typ == "", value.Null, value.String(s.typ)), value.String(directionNames[s.direction]), value.Int(int64(total))}
	for _, permille := range []float64{500, 750, 900, 950, 990, 999, 1000, 0} {
		found, below := int64(0), 0.0
		for i := 0; i < len(ordered) && below < max(1, math.Ceil(permille*nodes/1000)); i++ {
			found = ordered[i]
			below += byDegree[ordered[i]]
		}
		row = append(row, value.Int(found))
	}
	return append(row, value.Float(sum/max(1, nodes))), err
}

// countNodes counts the nodes of each label, or those among them that have a relationship of the configuration's includeRels.
func countNodes(c *fn.Context, args []value.Value) (value.Value, error) {
	if c.Queries == nil { // it must not read nodes where a query could not
		return value.Null, noQueries()
	}
	g := c.Graph
	patterns, err := named(c, args[1], []string{"includeRels", "rels"})
	if err != nil {
		return value.Null, err
	}
	var steps []step
	for _, e := range patterns.entries {
		if e.item.Kind() == value.KindString {
			if err := c.Worked(e.item); err != nil {
				return value.Null, err
			}
			steps = append(steps, parseStep(e.item.Str()))
		}
	}
	labels := args[0].List()
	wanted := follows(g, steps)
	seen := map[graph.NodeID]bool{}
	if len(labels) == 0 {
		labels = texts(g.LabelNames()).List()
	}
	count := uint64(0)
	for _, name := range labels {
		if err := cmp.Or(c.Charge(0), c.Worked(name)); err != nil {
			return value.Null, err
		}
		if name.Kind() != value.KindString {
			continue
		}
		label, known := g.Label(strings.TrimSpace(name.Str()))
		if known && steps == nil {
			count += g.LabelCount(label)
		} else if known {
			all := g.NodesWithLabel(label)
			for id, ok := all.Next(); ok && err == nil; id, ok = all.Next() {
				counts := !seen[id] && degreeOf(g, id, wanted) > 0
				err = c.Charge(when(counts, seenBytes, 0))
				if counts {
					seen[id] = true
				}
			}
		}
	}
	return value.Int(int64(count) + int64(len(seen))), err
}
