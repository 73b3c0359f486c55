package apoc

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// everydayProcedures are small ones of many subjects.
func everydayProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		{
			Name: "apoc.text.phoneticDelta", Description: "the Soundex codes of two words, and in how many places they are equal",
			Params: []fn.Param{{Name: "text1", Types: fn.Text}, {Name: "text2", Types: fn.Text}}, Columns: []string{"phonetic1", "phonetic2", "delta"},
			Query: `WITH apoc.text.phonetic(apoc.text.replace(text1, '\\W', '')) AS phonetic1, apoc.text.phonetic(apoc.text.replace(text2, '\\W', '')) AS phonetic2
				RETURN phonetic1, phonetic2, size([i IN range(0, 3) WHERE i < size(phonetic1) AND substring(phonetic1, i, 1) = substring(phonetic2, i, 1)]) AS delta`,
		}, {
			Name: "apoc.coll.partition", Description: "the list cut into lists of this size, each in a row", Params: []fn.Param{valueList, {Name: "batchSize", Types: fn.Integer}},
			Columns: []string{"value"}, Query: `UNWIND apoc.coll.partition(values, batchSize) AS value RETURN value`,
		}, {
			Name: "apoc.coll.zipToRows", Description: "pairs of the items at the same positions of two lists, each in a row",
			Params: []fn.Param{{Name: "list1", Types: fn.List}, {Name: "list2", Types: fn.List}}, Columns: []string{"value"},
			Query: `UNWIND range(0, size(list1) - 1) AS i RETURN [list1[i], list2[i]] AS value`,
		}, {
			Name: "apoc.nodes.delete", Description: "deletes nodes with their relationships, and returns how many", Writes: true,
			Params: []fn.Param{manyNodes, {Name: "batchSize", Types: fn.Integer}}, Optional: 1, Columns: []string{"value"},
			Query: `CALL apoc.nodes.get(nodes) YIELD node WITH DISTINCT node DETACH DELETE node RETURN count(*) AS value`,
		}, {
			Name: "apoc.nodes.link", Description: "connects each node of a list with the next one; with `{avoidDuplicates: true}`, unless that type connects them already", Writes: true,
			Params: []fn.Param{{Name: "nodes", Types: fn.List}, {Name: "type", Types: fn.Text}, {Name: "config", Types: fn.Map}}, Optional: 1,
			Query: `UNWIND range(0, size(nodes) - 2) AS i WITH nodes[i] AS a, nodes[i + 1] AS b, type, coalesce(toBoolean(config.avoidDuplicates), false) AS avoid
				CALL (a, b, type, avoid) { FILTER NOT (avoid AND EXISTS { (a)-[:$(type)]-(b) }) CREATE (a)-[:$(type)]->(b) }`,
		}, {
			Name: "apoc.coll.pairWithOffset", Description: "each item with the one `offset` places further on, or `null`, each in a row",
			Params: []fn.Param{{Name: "coll", Types: fn.List}, {Name: "offset", Types: fn.Integer}}, Columns: []string{"value"},
			Query: `UNWIND apoc.coll.pairWithOffset(coll, offset) AS value RETURN value`,
		}, {
			Name: "apoc.help", Description: "the functions and procedures whose names contain a text; with `+` at its end, also their descriptions", Params: []fn.Param{{Name: "proc", Types: fn.Text}},
			Columns: []string{"type", "name", "text", "signature", "roles", "writes", "core", "isDeprecated"}, Call: help,
		},
	}
}

func help(_ *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	search, inText := strings.CutSuffix(strings.ToLower(textOrEmpty(args[0])), "+")
	tell := func(kind, name, text, signature string, writes bool) error {
		if !strings.Contains(strings.ToLower(name), search) && !(inText && strings.Contains(strings.ToLower(text), search)) {
			return nil
		}
		return yield([]value.Value{value.String(kind), value.String(name), value.String(text), value.String(signature), empty, value.Bool(writes), value.Bool(true), value.Bool(false)})
	}
	for _, p := range Procedures() {
		if err := tell("procedure", p.Name, p.Description, p.Signature(), p.Writes); err != nil {
			return err
		}
	}
	for _, f := range Functions() {
		if err := tell("function", f.Name, f.Description, f.Signature(), false); err != nil {
			return err
		}
	}
	return nil
}

func everydayFunctions() []*fn.Function {
	return []*fn.Function{
		reads(define("apoc.diff.nodes", "the properties of two nodes as a map of `leftOnly`, `rightOnly`, `inCommon` and `different`", fn.Map, diffNodes,
			need("leftNode", holder), need("rightNode", holder))),
		reads(define("apoc.map.fromNodes", "a map from the value of a property to the node that has it", fn.Map, mapFromNodes, must("label", fn.Text), must("property", fn.Text))),
	}
}

func diffNodes(c *fn.Context, args []value.Value) (value.Value, error) {
	left, err := fn.PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	right, err := fn.PropertiesOf(c, args[1])
	if err != nil {
		return value.Null, err
	}
	leftOnly := entries{context: c}
	rightOnly := entries{context: c}
	inCommon := entries{context: c}
	different := entries{context: c}
	for i := range left.Len() {
		key, v := left.At(i)
		other, both := right.Lookup(key)
		switch {
		case !both:
			err = leftOnly.set(key, v)
		case value.Equivalent(v, other):
			err = inCommon.set(key, v)
		default:
			err = different.set(key, record("left", v, "right", other))
		}
		if err != nil {
			return value.Null, err
		}
	}
	for i := range right.Len() {
		key, v := right.At(i)
		if _, both := left.Lookup(key); !both {
			if err := rightOnly.set(key, v); err != nil {
				return value.Null, err
			}
		}
	}
	return record("leftOnly", leftOnly.value(), "rightOnly", rightOnly.value(), "inCommon", inCommon.value(), "different", different.value()), nil
}

func mapFromNodes(c *fn.Context, args []value.Value) (value.Value, error) {
	if c.Queries == nil { // it must not read nodes where a query could not
		return value.Null, noQueries()
	}
	out := entries{context: c}
	const nodes = `MATCH (n:$(label)) WHERE n[property] IS NOT NULL RETURN n[property] AS v, n`
	err := c.Queries.Run(nodes, record("label", args[0], "property", args[1]).Map(), func(_ []string, row []value.Value) error {
		name, err := textOf(c, row[0])
		if err != nil {
			return err
		}
		return out.set(name, row[1])
	})
	return out.value(), err
}
