package apoc

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func periodicProcedures() []*fn.Procedure {
	return []*fn.Procedure{{
		Name: "apoc.periodic.iterate", Writes: true, Commits: true, Call: iterate,
		Description: "runs the second query for the rows of the first one, in batches that are committed one by one. The columns of the first query are variables of the " +
			"second. `config` can have `batchSize` (10 000), `params`, `retries`, `failedParams` and `batchMode`: `'BATCH'`, `'BATCH_SINGLE'` or `'SINGLE'`. " +
			"A second query with its own `UNWIND $_batch AS …` runs once for each batch, and one with `$column AS …` once for each row",
		Params: []fn.Param{{Name: "cypherIterate", Types: fn.Text}, {Name: "cypherAction", Types: fn.Text}, {Name: "config", Types: fn.Map}}, Optional: 1,
		Columns: []string{
			"batches", "total", "timeTaken", "committedOperations", "failedOperations", "failedBatches", "retries", "errorMessages", "batch", "operations", "wasTerminated",
			"failedParams", "updateStatistics",
		},
	}, {
		Name: "apoc.periodic.commit", Writes: true, Commits: true, Call: commitRepeatedly,
		Description: "runs a query again and again, and commits each time, until it returns 0. It must have a `LIMIT`. It gets the last result as `$_count`, and the sum so far as `$_total`",
		Params:      []fn.Param{{Name: "statement", Types: fn.Text}, {Name: "params", Types: fn.Map}}, Optional: 1,
		Columns: []string{"updates", "executions", "runtime", "batches", "failedBatches", "batchErrors", "failedCommits", "commitErrors", "wasTerminated"},
	}, {
		Name: "apoc.periodic.truncate", Writes: true, Commits: true, Call: truncate, Params: []fn.Param{{Name: "config", Types: fn.Map}}, Optional: 1,
		Description: "deletes all relationships and nodes, in batches of `batchSize`. `dropSchema` is refused",
	}}
}

func truncate(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[0])}
	size := record("size", value.Int(min(max(s.number("batchSize", defaultBatch), 1), maxBatch)))
	if s.flag("dropSchema", false) {
		s.fail(unsupported("dropSchema", "call apoc.schema.assert({}, {}) afterwards"))
	}
	for _, pattern := range []string{"()-[e]->()", "(e)"} {
		for deleted := value.Int(1); s.err == nil && deleted.Int() > 0; {
			_, failed, err := c.Queries.Commit(func(c *fn.Context) (err error) {
				deleted, err = one(c, "MATCH "+pattern+" WITH e LIMIT $size DETACH DELETE e RETURN count(*)", size)
				return err
			})
			s.fail(err)
			if failed != "" {
				s.fail(invalid("a batch failed: %s", failed))
			}
		}
	}
	return s.err
}

// iteration is one call of apoc.periodic.iterate.
type iteration struct {
	context *fn.Context
	action  string
	params  *value.Map
	// size is how many rows a batch has. single runs the action for each row; otherwise it runs once for a batch, and with
	// unwound it sees the columns as variables.
	size                    int64
	single, unwound         bool
	retries, failedParams   int64
	text                    string // of the query for a batch; it depends on the columns
	rows                    []value.Value
	held                    int
	batches, total, retried int64
	failedRows              int64
	attempt                 int64 // of the current batch, from 0
	errors                  failures
	failed                  value.MapBuilder
	changes                 value.Value
}

// failures counts error messages.
type failures struct {
	messages []string
	counts   map[string]int64
	total    int64
}

// maxMessages is how many different messages are kept.
const maxMessages = 100

func (f *failures) add(message string) {
	f.total++
	if f.counts == nil {
		f.counts = map[string]int64{}
	}
	if f.counts[message] == 0 {
		if len(f.messages) == maxMessages {
			return
		}
		f.messages = append(f.messages, message)
	}
	f.counts[message]++
}

func (f *failures) value() value.Value {
	var b value.MapBuilder
	for _, message := range f.messages {
		b.Set(message, value.Int(f.counts[message]))
	}
	return value.MapOf(b.Map())
}

// defaultBatch is the size of a batch without batchSize, and maxBatch the maximum.
const defaultBatch, maxBatch = 10_000, 1 << 20

// noChanges is updateStatistics before the first commit.
var noChanges = record(
	"nodesCreated", value.Int(0), "nodesDeleted", value.Int(0), "relationshipsCreated", value.Int(0), "relationshipsDeleted", value.Int(0),
	"propertiesSet", value.Int(0), "labelsAdded", value.Int(0), "labelsRemoved", value.Int(0),
)

func iterate(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() || args[1].IsNull() {
		return invalid("both queries must be texts")
	}
	s := settings{m: mapOrEmpty(args[2])}
	i := &iteration{
		context: c, action: args[1].Str(), params: mapOrEmpty(s.get("params", fn.Map)), size: s.number("batchSize", defaultBatch), changes: noChanges,
		retries: s.number("retries", 0), failedParams: s.number("failedParams", -1),
	}
	switch mode := s.word("batchMode"); mode {
	case "":
		i.unwound = s.flag("iterateList", true)
		i.single = !i.unwound
	case "BATCH":
		i.unwound = true
	case "SINGLE":
		i.single = true
	case "BATCH_SINGLE":
	default:
		return invalid("batchMode must be 'BATCH', 'BATCH_SINGLE' or 'SINGLE', found %q", mode)
	}
	if s.number("concurrency", 1) < 1 {
		return invalid("concurrency parameter must be > 0")
	}
	if s.err != nil {
		return s.err
	}
	if i.size < 1 || i.size > maxBatch {
		return invalid("batchSize parameter must be > 0 and at most %d", maxBatch)
	}
	began := milliseconds(c)
	err := c.Queries.Run(args[0].Str(), i.params, i.add)
	if err == nil && len(i.rows) > 0 {
		if err = c.Charge(i.held); err == nil { // the end of the query has released what its rows were charged
			err = i.commit()
		}
	}
	if err != nil {
		return err
	}
	i.batches = max(i.batches, 1) // APOC counts an empty batch if there are no rows
	return yield(i.result((milliseconds(c) - began) / 1000))
}

// add keeps a row, and commits the batch when it is full.
func (i *iteration) add(columns []string, row []value.Value) error {
	if i.text == "" {
		if err := i.context.Charge(actionBytes * len(i.action)); err != nil {
			return err
		}
		i.text = i.prepare(columns)
	}
	var b value.MapBuilder
	bytes := grownBytes
	for at, column := range columns {
		b.Set(column, row[at])
		bytes += mapEntryBytes
		if !i.holds(column, row[at]) { // the first query lets go of it with its next row
			bytes += int(row[at].Spread())
		}
	}
	i.rows = append(i.rows, value.MapOf(b.Map()))
	i.held += bytes
	if err := i.context.Charge(bytes); err != nil || int64(len(i.rows)) < i.size {
		return err
	}
	return i.commit()
}

// holds reports whether the last row of the batch has the very same list or map in a column.
func (i *iteration) holds(column string, v value.Value) bool {
	if len(i.rows) == 0 {
		return false
	}
	switch last, _ := i.rows[len(i.rows)-1].Map().Lookup(column); {
	case last.Kind() != v.Kind():
		return false
	case v.Kind() == value.KindList:
		return len(v.List()) > 0 && len(v.List()) == len(last.List()) && &v.List()[0] == &last.List()[0]
	default:
		return v.Kind() == value.KindMap && v.Map() == last.Map()
	}
}

// What shows that an action takes its rows itself: a column as a parameter that gets a name, or the batch in an UNWIND.
var (
	namedParameter = regexp.MustCompile("(?i)\\$([\\pL\\pN_]+|`[^`]+`)\\s+AS\\s")
	unwindsBatch   = regexp.MustCompile(`(?i)UNWIND\s+\$_batch\s+AS\s`)
)

// cypherPrefix matches the version and the options with which a query may begin.
var cypherPrefix = regexp.MustCompile(`^(?i)\s*CYPHER\s+(\d+\s+)?(\w+\s*=\s*\w+\s+)*`)

const (
	// actionBytes is the estimated memory for searching one byte of an action.
	actionBytes = 32
	// withoutVariables goes before such an action, which declares names that are also those of its parameters.
	withoutVariables = "WITH null AS _none "
)

// prepare returns the query for a batch, or for a row.
func (i *iteration) prepare(columns []string) string {
	prefix := cypherPrefix.FindString(i.action)
	return prefix + i.clausesBefore(columns) + i.action[len(prefix):]
}

// clausesBefore returns the clauses that give the action its rows.
func (i *iteration) clausesBefore(columns []string) string {
	for _, found := range namedParameter.FindAllStringSubmatch(i.action, -1) {
		if slices.Contains(columns, strings.Trim(found[1], "`")) {
			if i.single {
				return ""
			}
			i.single = true
			return withoutVariables
		}
	}
	if !i.unwound || len(columns) == 0 {
		return ""
	}
	if unwindsBatch.MatchString(i.action) {
		return withoutVariables
	}
	names := make([]string, len(columns))
	for at, column := range columns {
		names[at] = "_row." + quoted(column) + " AS " + quoted(column)
	}
	return "UNWIND $_batch AS _row WITH " + strings.Join(names, ", ") + " "
}

// commit runs the action for the rows of the batch.
func (i *iteration) commit() error {
	i.attempt = 0
	changes, failed, err := i.context.Queries.Commit(i.write)
	for err == nil && failed != "" && i.attempt < i.retries {
		i.attempt++
		i.retried++
		changes, failed, err = i.context.Queries.Commit(i.write)
	}
	if err != nil {
		return err
	}
	i.batches++
	i.total += int64(len(i.rows))
	if failed == "" {
		i.changes = added(i.changes, changes)
	} else {
		i.errors.add(failed)
		i.context.Queries.GiveUp(failed)
		i.failedRows += int64(len(i.rows))
		if i.failedParams >= 0 && i.failed.Len() < maxMessages {
			i.failed.Set(strconv.FormatInt(i.batches-1, 10), value.List(slices.Clone(i.rows[:min(int64(len(i.rows)), i.failedParams+1)])))
		}
	}
	i.rows = nil
	held := i.held
	i.held = 0
	return i.context.Charge(-held)
}

func (i *iteration) write(c *fn.Context) error {
	nothing := func([]string, []value.Value) error { return nil }
	batch := func(count int) *value.Map {
		return merged(i.params, record("_batch", value.List(i.rows), "_count", value.Int(i.total+int64(count)), "_retry", value.Int(i.attempt)).Map())
	}
	if !i.single {
		return c.Queries.Run(i.text, batch(len(i.rows)), nothing)
	}
	for at, row := range i.rows {
		if err := c.Queries.Run(i.text, merged(batch(at), row.Map()), nothing); err != nil {
			return err
		}
	}
	return nil
}

// merged returns the entries of two maps. The second one wins.
func merged(first, second *value.Map) *value.Map {
	var b value.MapBuilder
	for _, m := range []*value.Map{first, second} {
		for i := range m.Len() {
			b.Set(m.At(i))
		}
	}
	return b.Map()
}

// added returns the sums of two maps of counts.
func added(a, b value.Value) value.Value {
	var sums value.MapBuilder
	for i := range b.Map().Len() {
		name, count := b.Map().At(i)
		before, _ := a.Map().Lookup(name)
		if !before.IsNull() {
			count = value.Int(before.Int() + count.Int())
		}
		sums.Set(name, count)
	}
	return value.MapOf(sums.Map())
}

func (i *iteration) result(took int64) []value.Value {
	failedBatches, errors := i.errors.total, i.errors.value()
	summary := func(total, failed int64) value.Value {
		return record("total", value.Int(total), "committed", value.Int(total-failed), "failed", value.Int(failed), "errors", errors)
	}
	return []value.Value{
		value.Int(i.batches), value.Int(i.total), value.Int(took), value.Int(i.total - i.failedRows), value.Int(i.failedRows), value.Int(failedBatches), value.Int(i.retried),
		errors, summary(i.batches, failedBatches), summary(i.total, i.failedRows), value.Bool(false), value.MapOf(i.failed.Map()), i.changes,
	}
}

func commitRepeatedly(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() || !strings.Contains(strings.ToUpper(args[0].Str()), "LIMIT") {
		return invalid("the statement sent to apoc.periodic.commit must contain a `limit`, and return 0 at the end")
	}
	var updates, executions, count int64
	var errors failures
	began := milliseconds(c)
	for {
		params := merged(record("_count", value.Int(count), "_total", value.Int(updates)).Map(), mapOrEmpty(args[1]))
		_, failed, err := c.Queries.Commit(func(c *fn.Context) error {
			count = 0
			return c.Queries.Run(args[0].Str(), params, func(_ []string, row []value.Value) error {
				n := itemAt(row, 0)
				if n.Kind() != value.KindInt {
					return invalid("the query must return how much it has changed, found %s", n.Kind())
				}
				count += n.Int()
				return nil
			})
		})
		if err != nil {
			return err
		}
		if failed != "" {
			errors.add(failed)
			c.Queries.GiveUp(failed)
			count = 0
		}
		updates += count
		if count <= 0 {
			break
		}
		executions++
	}
	return yield([]value.Value{
		value.Int(updates), value.Int(executions), value.Int((milliseconds(c) - began) / 1000), value.Int(executions + 1), value.Int(errors.total), errors.value(), value.Int(0), noEntries,
		value.Bool(false),
	})
}
