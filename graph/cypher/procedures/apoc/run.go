package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func queryFunctions() []*fn.Function {
	statement := need("statement", fn.Text)
	params := fill("params", fn.Map, noEntries)
	return []*fn.Function{
		volatile(reads(define("apoc.cypher.runFirstColumnSingle", "the first value of the first column of a reading query", fn.Any, firstValue, statement, params))),
		volatile(reads(define("apoc.cypher.runFirstColumnMany", "the first column of a reading query as a list", fn.List, firstColumn, statement, params))),
	}
}

var noEntries = value.MapOf(nil)

// noQueries is the error where a query cannot run inside another one.
func noQueries() error { return invalid("queries cannot run here") }

func firstColumn(c *fn.Context, args []value.Value) (value.Value, error) {
	if c.Queries == nil {
		return value.Null, noQueries()
	}
	out := items{context: c}
	err := c.Queries.Run(args[0].Str(), args[1].Map(), func(_ []string, row []value.Value) error {
		v := itemAt(row, 0)
		if err := c.Charge(int(v.Spread())); err != nil { // the inner query lets go of it with its next row
			return err
		}
		return out.add(v)
	})
	return out.value(), err
}

// errEnough ends an inner query early.
type errEnough struct{}

func (errEnough) Error() string { return "enough rows" }

func firstValue(c *fn.Context, args []value.Value) (value.Value, error) {
	if c.Queries == nil {
		return value.Null, noQueries()
	}
	first := value.Null
	err := c.Queries.Run(args[0].Str(), args[1].Map(), func(_ []string, row []value.Value) error {
		first = itemAt(row, 0)
		return errEnough{}
	})
	if err == (errEnough{}) {
		err = nil
	}
	return first, err
}

func queryProcedures() []*fn.Procedure {
	run := []fn.Param{{Name: "statement", Types: fn.Text}, {Name: "params", Types: fn.Map}}
	when := []fn.Param{{Name: "condition", Types: fn.Boolean}, {Name: "ifQuery", Types: fn.Text}, {Name: "elseQuery", Types: fn.Text}, {Name: "params", Types: fn.Map}}
	choose := []fn.Param{{Name: "conditionals", Types: fn.List}, {Name: "elseQuery", Types: fn.Text}, {Name: "params", Types: fn.Map}}
	return []*fn.Procedure{
		{
			Name: "apoc.cypher.run", Description: "runs a reading query. Each row is a map. The parameters are also variables",
			Params: run, Columns: []string{"value"}, Volatile: true, Call: runText,
		}, {
			Name: "apoc.cypher.doIt", Description: "runs a reading or writing query. Each row is a map. The parameters are also variables",
			Params: run, Columns: []string{"value"}, Writes: true, Call: runText,
		}, {
			Name: "apoc.cypher.runWrite", Description: "the same as `apoc.cypher.doIt`",
			Params: run, Columns: []string{"value"}, Writes: true, Call: runText,
		}, {
			Name: "apoc.when", Description: "runs one of two reading queries. Without the second one, a false condition gives an empty map",
			Params: when, Optional: 2, Columns: []string{"value"}, Volatile: true, Call: runWhen,
		}, {
			Name: "apoc.do.when", Description: "runs one of two queries, as `apoc.when` does, but the query may write",
			Params: when, Optional: 2, Columns: []string{"value"}, Writes: true, Call: runWhen,
		}, {
			Name: "apoc.case", Description: "runs the reading query after the first condition that is true, from a list such as `[a > 1, 'RETURN 1', a > 0, 'RETURN 2']`",
			Params: choose, Optional: 2, Columns: []string{"value"}, Volatile: true, Call: runCase,
		}, {
			Name: "apoc.do.case", Description: "runs the query after the first condition that is true, as `apoc.case` does, but the query may write",
			Params: choose, Optional: 2, Columns: []string{"value"}, Writes: true, Call: runCase,
		},
	}
}

// runText runs a query and passes on each row as a map.
func runText(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() {
		return invalid("the query is null")
	}
	return c.Queries.Run(args[0].Str(), mapOrEmpty(args[1]), func(columns []string, row []value.Value) error {
		out := entries{context: c}
		for i, column := range columns {
			if err := out.set(column, row[i]); err != nil {
				return err
			}
		}
		return yield([]value.Value{out.value()})
	})
}

// runChosen runs a query that a condition has chosen. No query gives one empty row.
func runChosen(c *fn.Context, text, params value.Value, yield func([]value.Value) error) error {
	if text.IsNull() || text.Str() == "" {
		return yield([]value.Value{noEntries})
	}
	return runText(c, []value.Value{text, params}, yield)
}

func errNullCondition() error {
	return invalid("a condition cannot be null: write coalesce(condition, false) if the other query is to run")
}

func runWhen(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	text := args[2]
	if args[0].IsNull() {
		return errNullCondition()
	} else if args[0].Bool() {
		text = args[1]
	}
	return runChosen(c, text, args[3], yield)
}

func runCase(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() {
		return invalid("conditionals cannot be null")
	}
	pairs := args[0].List()
	if len(pairs)%2 != 0 {
		return invalid("conditionals must be a list of conditions and queries in turn, found %d items", len(pairs))
	}
	for i := 0; i < len(pairs); i += 2 {
		condition := pairs[i]
		text := pairs[i+1]
		if !condition.IsNull() && condition.Kind() != value.KindBool || text.Kind() != value.KindString {
			return invalid("conditionals must be a list of conditions and queries in turn, found %s and %s", condition.Kind(), text.Kind())
		}
		if condition.IsNull() {
			return errNullCondition()
		} else if condition.Bool() {
			return runChosen(c, text, args[2], yield)
		}
	}
	return runChosen(c, args[1], args[2], yield)
}

func mapOrEmpty(v value.Value) *value.Map {
	if v.IsNull() {
		return nil
	}
	return v.Map()
}
