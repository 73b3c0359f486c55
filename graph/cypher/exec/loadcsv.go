package exec

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"path"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Files gives LOAD CSV its files.
type Files interface {
	// Open returns the text of a file in UTF-8, the same each time. Reading it never waits for a network. Open itself may,
	// and holds no processor meanwhile; writing tells it that the run has a draft, for which other writes may be waiting. Its
	// error ends the run unchanged.
	Open(ctx context.Context, url string, writing bool) (io.Reader, error)
}

// openFileBytes is the memory of the buffers for decoding and parsing a file.
const openFileBytes = 96 << 10

// loadCSV returns a row for each record of a file.
type loadCSV struct {
	through
	url    eval
	clause *bind.LoadCSV
}

func (c *compiler) loadCSV(o *plan.LoadCSV) stage {
	address := c.expr(o.Clause.URL)
	return func(next operator, _ *pipe) operator { return &loadCSV{through{next}, address, o.Clause} }
}

func (o *loadCSV) push(r *run) error {
	address, err := o.url(r)
	switch {
	case err != nil:
		return err
	case address.Kind() != value.KindString:
		return fail(o.clause.URL, ast.TypeError, "InvalidArgumentType", "the URL of LOAD CSV must be STRING, found %s", address.Kind())
	case r.inputs.Files == nil:
		return fail(o.clause.URL, ast.SemanticError, "UnsupportedFeature",
			"LOAD CSV cannot run here: send it as a query of its own, or run its script by itself with nexus import or nexus shell")
	}
	r.rest()
	text, err := r.inputs.Files.Open(r.ctx, address.Str(), r.draft != nil)
	if err != nil {
		return err
	}
	if err := r.checkpoint(); err != nil {
		return err
	}
	defer func(before int64) { r.built = before }(r.built)
	if err := r.Charge(openFileBytes); err != nil {
		return err
	}
	name := fileName(address.Str())
	err = o.read(r, newCSVReader(text, o.clause.Terminator, r.Charge), name)
	if wrong, ok := errors.AsType[*csvError](err); ok {
		failed := fail(o.clause.URL, ast.SemanticError, "InvalidCSV", "cannot read %s, %s", name, wrong)
		return ast.WithCondition(failed, apierror.NewCondition(apierror.ConditionFileFailed))
	}
	return err
}

func (o *loadCSV) read(r *run, records *csvReader, name string) error {
	var columns *header
	base := r.built
	for number := int64(1); ; number++ {
		r.built = base
		fields, err := records.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case o.clause.Headers && columns == nil:
			if err := r.Charge(int64(len(fields)) * headerColumnBytes); err != nil {
				return err
			}
			columns = newHeader(fields)
			base = r.built
			continue
		case o.clause.Headers:
			if err := r.Charge(int64(len(columns.keys)) * valueBytes); err != nil {
				return err
			}
			if problem := columns.loses(fields); problem != "" {
				return &csvError{Line: records.Line(), Problem: problem}
			}
			r.row[o.clause.Out.Slot] = columns.row(fields)
		default:
			r.row[o.clause.Out.Slot] = value.List(slices.Clone(fields))
		}
		if o.clause.Line != nil {
			r.row[o.clause.Line.Slot], r.row[o.clause.File.Slot] = value.Int(number), value.String(name)
		}
		if err := o.next.push(r); err != nil {
			return err
		}
	}
}

// fileName returns what file() does: the path of a file URL, or the last part of another's. It never has credentials.
func fileName(address string) string {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return "the file"
	case u.Scheme == "file":
		return u.Path + u.Opaque
	}
	return path.Base("/" + u.Path)
}

// headerColumnBytes is the memory of a column of a header while that is built.
const headerColumnBytes = 96

// header makes maps of records. Of columns with the same name the last one counts; one without a name has the key "".
type header struct {
	keys   []string // sorted, and shared by all maps
	fields []int    // for each key
	// taken has, for each column, the field that its name stands for: its own, or that of a later column of the same name.
	taken []int
}

func newHeader(names []value.Value) *header {
	last := make(map[string]int, len(names))
	for i, name := range names {
		last[columnName(name)] = i
	}
	h := &header{keys: slices.Sorted(maps.Keys(last))}
	for _, name := range names {
		h.taken = append(h.taken, last[columnName(name)])
	}
	for _, key := range h.keys {
		h.fields = append(h.fields, last[key])
	}
	return h
}

func columnName(field value.Value) string {
	if field.IsNull() {
		return ""
	}
	return field.Str()
}

func (h *header) row(fields []value.Value) value.Value {
	values := make([]value.Value, len(h.keys))
	for i, field := range h.fields {
		if field < len(fields) {
			values[i] = fields[field]
		}
	}
	return value.MapOf(value.SortedMap(h.keys, values))
}

// loses says which value of a record its row would lack, or returns "".
func (h *header) loses(fields []value.Value) string {
	if len(fields) > len(h.taken) { // also if the surplus is empty: the row may be shifted, and lack its last value
		return fmt.Sprintf("the row has %d fields, but the header has %d. Put a value with the field terminator in quotes, or read the file without WITH HEADERS", len(fields), len(h.taken))
	}
	for i, field := range fields {
		switch {
		case h.taken[i] == i, field.IsNull() || field.Str() == "":
		case h.taken[i] >= len(fields) || !value.Equivalent(field, fields[h.taken[i]]):
			return fmt.Sprintf("the fields %d and %d differ, but the header gives them one name. Rename a column, or read the file without WITH HEADERS", i+1, h.taken[i]+1)
		}
	}
	return ""
}
