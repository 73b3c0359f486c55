package mcp

import (
	"bytes"
	"encoding/json"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/query/statement"
)

// Limits of a result.
const (
	defaultRows = 100
	maxRows     = 1000
	// maxAnswerBytes limits the JSON of the rows. A language model reads far less at once.
	maxAnswerBytes = 256 << 10
	// maxColumnBytes limits the names of the columns, which escapes can make six times as long.
	maxColumnBytes = 32 << 10
)

// rowSink keeps the first rows of a query, within its limits. When there are more, a query that only reads is stopped;
// one that writes runs to its end, and its other rows are dropped.
type rowSink struct {
	limit      int
	stopsEarly bool
	columns    []string
	rows       []json.RawMessage
	bytes      int
	truncated  bool
	unnamed    bool // the columns' names are too long, and the result has neither columns nor rows
	// embeddings says that nodes and relationships keep theirs. omitted says that one has lost some.
	embeddings, omitted bool
}

// Columns implements query.Sink.
func (r *rowSink) Columns(names []string) error {
	size := 0
	for _, name := range names {
		size += len(name) + len(`"",`)
	}
	if size > maxColumnBytes {
		r.truncated = true
		r.unnamed = true
		return nil
	}
	r.columns = names
	return nil
}

// Row implements query.Sink.
func (r *rowSink) Row(encoded []byte) error {
	r.truncated = r.truncated || len(r.rows) >= r.limit
	if !r.embeddings && !r.truncated {
		if shorter, omitted := withoutEmbeddings(encoded); omitted {
			encoded = shorter
			r.omitted = true
		}
	}
	escaped := encoded
	if !r.truncated && r.bytes+len(encoded) <= maxAnswerBytes { // escapes only add, and take long
		escaped = escapeJSON(encoded)
	}
	if r.truncated || r.bytes+len(escaped) > maxAnswerBytes {
		r.truncated = true
		if r.stopsEarly {
			return &statement.EnoughError{Rows: uint64(len(r.rows))}
		}
		return nil
	}
	r.bytes += len(escaped)
	r.rows = append(r.rows, bytes.Clone(escaped))
	return nil
}

// queryResult is the result of a query.
type queryResult struct {
	rowSink
	summary statement.Summary
	notes   []string
}

// queryEnd holds the fields that every result of a query ends with.
type queryEnd struct {
	Truncated bool              `json:"truncated"`
	More      string            `json:"more,omitempty"`
	Stats     map[string]uint64 `json:"stats,omitempty"`
}

const (
	moreByPage   = "the result has more rows: raise limit (at most 1000), page with ORDER BY, SKIP and LIMIT, or narrow the query"
	moreOfWrite  = "the write was applied completely, but only some of its rows are returned"
	moreTooLarge = "the first row is too large to return: return fewer properties, or only part of the value"
	moreUnnamed  = "the names of the columns are too long to return: give them short ones with AS. A write was applied nevertheless"
)

// summaryFields describes truncation and changes.
func (a *queryResult) summaryFields() queryEnd {
	e := queryEnd{Truncated: a.truncated}
	switch {
	case !a.truncated:
	case a.unnamed:
		e.More = moreUnnamed
	case len(a.rows) == 0 && a.limit > 0:
		e.More = moreTooLarge
	case a.stopsEarly:
		e.More = moreByPage
	default:
		e.More = moreOfWrite
	}
	for _, field := range api.StatFields {
		if n := field.Of(&a.summary.Stats); n > 0 {
			if e.Stats == nil {
				e.Stats = map[string]uint64{}
			}
			e.Stats[field.Name] = n
		}
	}
	return e
}

// cells decodes the values of each row.
func (a *queryResult) cells() ([][]json.RawMessage, error) {
	list := make([][]json.RawMessage, len(a.rows))
	for i, row := range a.rows {
		if err := json.Unmarshal(row, &list[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// first decodes the first value of each row.
func (a *queryResult) first() ([]json.RawMessage, error) {
	cells, err := a.cells()
	if err != nil {
		return nil, err
	}
	list := make([]json.RawMessage, 0, len(cells))
	for _, row := range cells {
		list = append(list, row[0])
	}
	return list, nil
}
