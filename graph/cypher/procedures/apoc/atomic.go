package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// mustCount is the condition on a property that is added to. One that is missing counts as 0.
const mustCount = `WITH * WHERE apoc.util.validatePredicate(NOT oldValue IS :: INTEGER | FLOAT, 'the property %s is not a number', [property]) `

// amount keeps an integer property an integer, unless that would drop a fraction.
const amount = `CASE WHEN oldValue IS :: INTEGER NOT NULL AND toIntegerOrNull(number) = number THEN toInteger(number) ELSE number END`

// atomicProcedures change a property by its own value. No other write can come between reading and setting it.
func atomicProcedures() []*fn.Procedure {
	atomic := func(name, description, change string, by ...fn.Param) *fn.Procedure {
		params := append([]fn.Param{{Name: "container", Types: fn.Entity}, {Name: "propertyName", Types: fn.Text}}, by...)
		return &fn.Procedure{
			Name: name, Description: description, Params: append(params, fn.Param{Name: "times", Types: fn.Integer}), Optional: 1, Writes: true,
			Columns: []string{"container", "property", "oldValue", "newValue"},
			Query:   `WITH *, propertyName AS property, container[propertyName] AS oldValue ` + change + ` RETURN container, property, oldValue, container[property] AS newValue`,
		}
	}
	const set, list = `SET container[property] = `, `WITH *, coalesce(apoc.convert.toList(oldValue), []) AS list `
	number := fn.Param{Name: "number", Types: fn.Number}
	position := fn.Param{Name: "position", Types: fn.Integer}
	update := atomic("apoc.atomic.update", "sets a property to an expression, in which the node or relationship is `n`", "", fn.Param{Name: "operation", Types: fn.Text})
	update.Query = ""
	update.Call = atomicUpdate
	return []*fn.Procedure{
		atomic("apoc.atomic.add", "adds a number to a property", mustCount+set+`coalesce(oldValue, 0) + `+amount, number),
		atomic("apoc.atomic.subtract", "subtracts a number from a property", mustCount+set+`coalesce(oldValue, 0) - `+amount, number),
		atomic("apoc.atomic.concat", "adds a text to the end of a property", set+`coalesce(oldValue, '') + string`, fn.Param{Name: "string", Types: fn.Text}),
		atomic("apoc.atomic.insert", "inserts a value into a property, which becomes a list",
			list+`CALL apoc.util.validate(coalesce(position, -1) < 0, 'the position must be 0 or more', []) `+set+`list[..position] + [value] + list[position..]`, position, anyValue),
		atomic("apoc.atomic.remove", "removes an item from a property that is a list",
			list+`CALL apoc.util.validate(NOT 0 <= coalesce(position, -1) < size(list), 'Position %s is out of range for array of length %d', [position, size(list)]) `+
				set+`list[..position] + list[position + 1..]`, position),
		update,
	}
}

func atomicUpdate(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() || args[1].IsNull() || args[2].IsNull() {
		return invalid("container, propertyName and operation cannot be null")
	}
	property := "n." + quoted(args[1].Str())
	text := "WITH n, " + property + " AS old SET " + property + " = " + args[2].Str() + "\nRETURN old, " + property
	return c.Queries.Run(text, record("n", args[0]).Map(), func(_ []string, row []value.Value) error {
		if itemAt(row, 1).IsNull() {
			return invalid("the operation gives null for the property %s: use REMOVE to remove it, or coalesce() if it may be missing", args[1].Str())
		}
		return yield([]value.Value{args[0], args[1], itemAt(row, 0), itemAt(row, 1)})
	})
}
