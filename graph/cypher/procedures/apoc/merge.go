package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func mergeProcedures() []*fn.Procedure {
	node := fn.Procedure{
		Name: "apoc.merge.node", Description: "`MERGE` of a node with these labels and at least one identifying property. The other maps are added `ON CREATE` and `ON MATCH`",
		Params:   []fn.Param{{Name: "labels", Types: fn.List}, {Name: "identProps", Types: fn.Map}, {Name: "onCreateProps", Types: fn.Map}, {Name: "onMatchProps", Types: fn.Map}},
		Optional: 2, Columns: []string{"node"}, Writes: true, OnlyQueries: true, Call: mergeNode,
	}
	relationship := fn.Procedure{
		Name: "apoc.merge.relationship", Description: "`MERGE` of a relationship between two nodes, by its type and `identProps`. The other maps are added `ON CREATE` and `ON MATCH`",
		Params: []fn.Param{
			{Name: "startNode", Types: fn.Node}, {Name: "relType", Types: fn.Text}, {Name: "identProps", Types: fn.Map}, {Name: "onCreateProps", Types: fn.Map},
			{Name: "endNode", Types: fn.Node}, {Name: "onMatchProps", Types: fn.Map},
		},
		Optional: 1, Columns: []string{"rel"}, Writes: true, OnlyQueries: true, Call: mergeRelationship,
	}
	var all []*fn.Procedure
	for _, plain := range []*fn.Procedure{&node, &relationship} {
		counting := *plain
		counting.Name, counting.Description = plain.Name+"WithStats", "`"+plain.Name+"` with the counts of what it has changed"
		counting.Columns, counting.Call = []string{"stats", plain.Columns[0]}, withStats(plain)
		for _, p := range []*fn.Procedure{plain, &counting} {
			eager := *p
			eager.Name, eager.Description = p.Name+".eager", "the same as `"+p.Name+"`"
			all = append(all, p, &eager)
		}
	}
	return all
}

// withStats returns the code of a procedure that adds the counts of its changes to the rows of another.
func withStats(p *fn.Procedure) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		before := changesSoFar(c)
		merged := items{context: c}
		err := p.Call(c, args, func(row []value.Value) error { return merged.add(row[0]) })
		stats := changesSince(c, before)
		for i := 0; i < len(merged.list) && err == nil; i++ {
			err = yield([]value.Value{stats, merged.list[i]})
		}
		return err
	}
}

// quoted returns a name in backticks.
func quoted(name string) string { return ast.Backtick(name) }

func mergeNode(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if mapOrEmpty(args[1]).Len() == 0 {
		return invalid("you need to supply at least one identifying property for a merge: without any, every node with the labels would match")
	}
	pattern := c.NewTextBuilder()
	pattern.Add("MERGE (made")
	if !args[0].IsNull() {
		for _, label := range args[0].List() {
			if label.Kind() != value.KindString || label.Str() == "" {
				return invalid("labels must be texts that are not empty. For a node without labels, pass an empty list")
			}
			pattern.Add(":" + quoted(label.Str()))
			if pattern.Err() != nil {
				return pattern.Err()
			}
		}
	}
	return merge(c, pattern, ")", args[1], args[2], args[3], nil, yield)
}

func mergeRelationship(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[1].IsNull() || args[1].Str() == "" {
		return invalid("a relationship needs a type")
	}
	var ends value.MapBuilder
	ends.Set("from", args[0])
	ends.Set("to", args[4])
	pattern := c.NewTextBuilder()
	pattern.Add("MERGE (from)-[made:" + quoted(args[1].Str()))
	return merge(c, pattern, "]->(to)", args[2], args[3], args[5], &ends, yield)
}

// merge completes and runs a MERGE that ends before its properties. Its text depends only on names, so that many rows share one prepared query, which
// finds its matches by an index like any other.
func merge(c *fn.Context, text *fn.TextBuilder, after string, identity, onCreate, onMatch value.Value, given *value.MapBuilder, yield func([]value.Value) error) error {
	text.Add(" {")
	keys := mapOrEmpty(identity)
	for i := range keys.Len() {
		if i > 0 {
			text.Add(", ")
		}
		key, _ := keys.At(i)
		text.Add(quoted(key) + ": $identity." + quoted(key))
	}
	text.Add("}" + after)
	if given == nil {
		given = &value.MapBuilder{}
	}
	given.Set("identity", value.MapOf(keys))
	if mapOrEmpty(onCreate).Len() > 0 {
		text.Add(" ON CREATE SET made += $created")
		given.Set("created", onCreate)
	}
	if mapOrEmpty(onMatch).Len() > 0 {
		text.Add(" ON MATCH SET made += $matched")
		given.Set("matched", onMatch)
	}
	text.Add(" RETURN made")
	query, err := text.Text()
	if err != nil {
		return err
	}
	return c.Queries.Run(query, given.Map(), func(_ []string, row []value.Value) error { return yield(row) })
}
