package migrate

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// defaultBatchSize is that of IN TRANSACTIONS without OF.
	defaultBatchSize = 1000
	// maxBatchSize bounds the parameter that has the ids of a batch.
	maxBatchSize = 100_000
	// idBytes is the memory of an id in a list that grows.
	idBytes = 16
)

// batched is a checked statement with CALL { … } IN TRANSACTIONS.
type batched struct {
	*migration.Batches
	size int
	// parameters is a hash of those that it uses, but for the size.
	parameters string
	// begun says that this call has taken the statement up, and skipped are the ids that it leaves out, in ascending order.
	begun   bool
	skipped []int64
}

func (c *call) checkBatches(tree *ast.Query, parameters []string) (*batched, error) {
	batches, unfit := migration.BatchesOf(tree)
	if unfit != nil {
		return nil, unfit
	}
	size := value.Null
	switch given := batches.Size.(type) {
	case nil:
		size = value.Int(defaultBatchSize)
	case *ast.IntegerLiteral:
		size = value.Int(given.Value)
	case *ast.Parameter:
		if usesOf(given.Name, tree) == 1 {
			parameters = slices.DeleteFunc(slices.Clone(parameters), func(name string) bool { return name == given.Name })
		}
		size, _ = c.Parameters.Lookup(given.Name)
	}
	if size.Kind() != value.KindInt || size.Int() < 1 || size.Int() > maxBatchSize {
		return nil, apierror.New(apierror.BadRequest, "In a migration, OF … ROWS takes a number or a parameter from 1 to %d", maxBatchSize)
	}
	values := sha256.New()
	for _, name := range parameters {
		v, _ := c.Parameters.Lookup(name)
		values.Write(value.AppendEncoded(nil, v))
	}
	return &batched{Batches: batches, size: int(size.Int()), parameters: hex.EncodeToString(values.Sum(nil)[:8])}, c.config.Machine.Features().CheckBatchedMigrations()
}

func usesOf(parameter string, tree *ast.Query) (uses int) {
	ast.Walk(tree.Statement, func(n ast.Node) bool {
		if p, ok := n.(*ast.Parameter); ok && p.Name == parameter {
			uses++
		}
		return true
	})
	return uses
}

// writeBatches commits the batches that a statement lacks. It leaves the step that ends the statement to its caller.
func (c *call) writeBatches(ctx context.Context, work *migration.Work, b *batched) (stats cypher.Stats, err error) {
	if err := work.CheckParameters(b.parameters); err != nil {
		return stats, err
	}
	ids, done, err := c.idsOf(ctx, work, b)
	if err == nil && work.Cursor != nil && !b.begun {
		b.skipped, err = c.decideUnmatched(ctx, work, b, ids[done:])
	}
	for b.begun = err == nil; err == nil && done < len(ids); {
		from := done
		done = min(from+b.size, len(ids))
		var step *migration.Step
		step, err = work.Batch(b.parameters, ids, done, c.Load.Pace)
		c.Load.Yield()
		if err != nil {
			break
		}
		var summary statement.Summary
		if summary, err = c.writeBatch(ctx, b, without(ids[from:done], b.skipped), step); err == nil {
			work.Advance(step)
			stats.Add(summary.Stats)
		} else if apierror.CodeOf(err) == apierror.QueryLimitExceeded && done-from > 1 { // the rows may be heavier in this database
			b.size = (done - from) / 2
			done, err = from, nil
		}
	}
	return stats, err
}

// idsOf returns the ids of a statement's rows in ascending order, and how many of them are done.
func (c *call) idsOf(ctx context.Context, work *migration.Work, b *batched) (ids []int64, done int, err error) {
	if work.Cursor == nil {
		ids, err = c.listIDs(ctx, c.input(b.List, nil), 0)
		return ids, 0, err
	}
	if err := c.reserveIDs(work.Cursor.Total); err != nil {
		return nil, 0, err
	}
	stopped := c.Load.RunUninterrupted(func() { ids, err = work.IDs() })
	return ids, work.Cursor.Done, cmp.Or(stopped, err)
}

// listIDs returns the ids that a query lists, in ascending order. The call holds so many others meanwhile.
func (c *call) listIDs(ctx context.Context, in statement.Input, held int) ([]int64, error) {
	found := &idSink{call: c, held: held}
	if _, err := c.runPart(ctx, in, found); err != nil {
		return nil, err
	}
	return found.ids, c.Load.RunUninterrupted(func() { slices.Sort(found.ids) })
}

// decideUnmatched returns the remaining ids that a resumed statement must leave out. If one of them no longer matches, an earlier batch
// may have caused that, or somebody may have taken the row out since. Only the script's author can say which.
func (c *call) decideUnmatched(ctx context.Context, work *migration.Work, b *batched, remaining []int64) (skipped []int64, err error) {
	if work.Script.Unmatched == migration.ChangeUnmatched {
		return nil, nil
	}
	held := work.Cursor.Total + len(remaining)
	matching, err := c.listIDs(ctx, c.input(b.List, nil), held)
	if err != nil {
		return nil, err
	}
	skipped = without(remaining, matching)
	if work.Script.Unmatched == migration.SkipUnmatched {
		return skipped, nil
	}
	for some := range slices.Chunk(skipped, maxBatchSize) {
		if existing, err := c.listIDs(ctx, c.inputWith(b.Existing, some), held); err != nil {
			return nil, err
		} else if len(existing) > 0 {
			return nil, &migration.Error{
				Kind: migration.Changed, Script: work.Script.Name,
				Message: fmt.Sprintf("the statement has stopped between its batches, and some of its remaining rows no longer match, such as that with the id %d", existing[0]),
				Hint:    "begin the script with the line // nexus:unmatched skip to leave them alone, or // nexus:unmatched change if its own batches have caused that",
			}
		}
	}
	return nil, nil
}

// without returns the ids that are not among some ascending others.
func without(ids, others []int64) []int64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int64) bool {
		_, found := slices.BinarySearch(others, id)
		return found
	})
}

// inputWith returns a query for a list of ids.
func (c *call) inputWith(query string, ids []int64) statement.Input {
	values := make([]value.Value, len(ids))
	for i, id := range ids {
		values[i] = value.Int(id)
	}
	return c.input(query, map[string]value.Value{migration.ParameterIDs: value.List(values)})
}

// reserveIDs reserves the memory of all ids that the call holds at once.
func (c *call) reserveIDs(count int) error {
	more := max(0, count-c.reservedIDs)
	c.reservedIDs += more
	return c.Load.Grow(int64(more) * idBytes)
}

func (c *call) writeBatch(ctx context.Context, b *batched, ids []int64, step *migration.Step) (statement.Summary, error) {
	if err := c.admit(ctx); err != nil {
		return statement.Summary{}, err
	}
	in := c.inputWith(b.Write, ids)
	in.Migration = step
	c.batches++
	summary, err := c.runPart(ctx, in, &rows{call: c})
	c.warn(summary)
	return summary, err
}

// runPart runs one of the queries of a statement. A position in it would mean nothing to the statement's author.
func (c *call) runPart(ctx context.Context, in statement.Input, sink statement.Sink) (statement.Summary, error) {
	summary, err := c.config.Query(ctx, in, sink)
	if err == nil {
		return summary, nil
	}
	explained := *c.config.Gate.Explain(err)
	explained.Detail = explained.Reason()
	explained.Position = nil
	return summary, &explained
}

// idSink collects the rows of Batches.List.
type idSink struct {
	call *call
	held int
	ids  []int64
}

// Columns implements statement.Sink.
func (*idSink) Columns([]string) error { return nil }

// Row implements statement.Sink.
func (s *idSink) Row(encoded []byte) error {
	var row [1][]int64
	if err := s.call.reserveIDs(s.held + len(s.ids) + bytes.Count(encoded, []byte(",")) + 1); err != nil {
		return err
	}
	if err := json.Unmarshal(encoded, &row); err != nil {
		return fmt.Errorf("read the ids of a statement: %w", err)
	}
	s.ids = append(s.ids, row[0]...)
	return nil
}
