package apoc

import (
	"regexp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func scriptProcedures() []*fn.Procedure {
	params := []fn.Param{{Name: "statement", Types: fn.Text}, {Name: "params", Types: fn.Map}, {Name: "config", Types: fn.Map}}
	columns := []string{"row", "result"}
	return []*fn.Procedure{{
		Name: "apoc.cypher.runMany", Params: params, Optional: 1, Columns: columns, Writes: true, Call: runMany,
		Description: "runs queries that end with a semicolon at the end of a line, all in one transaction. After the rows of each comes the row -1 with its counts, " +
			"unless `statistics` is false",
	}, {
		Name: "apoc.cypher.runManyReadOnly", Description: "`apoc.cypher.runMany` for queries that only read", Params: params, Optional: 1, Columns: columns, Volatile: true, Call: runMany,
	}}
}

// shellCommands matches what a script for a shell has around its transactions.
var shellCommands = regexp.MustCompile(`(?i)^(\s*:?\b(begin|commit)\b)+`)

func runMany(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[2])}
	statistics := s.flag("statistics", true)
	if args[0].IsNull() {
		s.fail(invalid("the query is null"))
	}
	for rest := textOrEmpty(args[0]); rest != "" && s.err == nil; {
		var text string
		text, rest = cutStatement(rest)
		text = text[len(shellCommands.FindString(text[:min(len(text), maxShown)])):]
		if strings.TrimSpace(text) == "" {
			s.fail(c.Charge(0))
			continue
		}
		rows := int64(0)
		before := changesSoFar(c)
		began := milliseconds(c)
		s.fail(runText(c, []value.Value{value.String(text), args[1]}, func(row []value.Value) error {
			rows++
			return yield([]value.Value{value.Int(rows - 1), row[0]})
		}))
		if statistics && s.err == nil {
			s.fail(yield([]value.Value{value.Int(-1), changesSince(c, before, "rows", value.Int(rows), "time", value.Int((milliseconds(c)-began)/1000))}))
		}
	}
	return s.err
}

// cutStatement splits a script at the first semicolon that ends a line.
func cutStatement(script string) (statement, rest string) {
	end := 0
	for line := range strings.Lines(script) {
		if body, ends := strings.CutSuffix(strings.TrimRight(line, "\r\n"), ";"); ends {
			return script[:end+len(body)], script[end+len(line):]
		}
		end += len(line)
	}
	return script, ""
}

// changeCounter is a fn.Queries that tells what its statement has changed so far, with the keys of noChanges.
type changeCounter interface{ Changes() value.Value }

func changesSoFar(c *fn.Context) *value.Map {
	if counter, ok := c.Queries.(changeCounter); ok {
		return counter.Changes().Map()
	}
	panic("graph/cypher/procedures/apoc: the queries of a procedure do not count their changes")
}

// changesSince returns the counts of changes as APOC names them, with more keys and values.
func changesSince(c *fn.Context, before *value.Map, more ...any) value.Value {
	now := changesSoFar(c)
	for i := range now.Len() {
		key, count := now.At(i)
		earlier, _ := before.Lookup(key)
		more = append(more, key, value.Int(count.Int()-earlier.Int()))
	}
	for _, key := range []string{"constraintsAdded", "constraintsRemoved", "indexesAdded", "indexesRemoved"} {
		more = append(more, key, value.Int(0))
	}
	return record(more...)
}
