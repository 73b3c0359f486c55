package apoc

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// exportFormat is one of the formats of apoc.export.
type exportFormat struct {
	name string
	// graph writes nodes and relationships. rows writes the result of a query; nil to write its entities as a graph.
	graph func(e *export, s *selection) error
	rows  func(e *export, q *exportQuery) error
	// refused are the flags that would change the result and are not supported.
	refused []string
}

var (
	progressColumns = []string{"file", "source", "format", "nodes", "relationships", "properties", "time", "rows", "batchSize", "batches", "done", "data"}
	cypherColumns   = []string{
		"file", "batches", "source", "format", "nodes", "relationships", "properties", "time", "rows", "batchSize",
		"cypherStatements", "nodeStatements", "relationshipStatements", "schemaStatements", "cleanupStatements",
	}
)

// exportSource is what a procedure exports: its first parameters, and the code that reads them.
type exportSource struct {
	name, what string
	params     []fn.Param
	write      func(e *export, args []value.Value) error
}

func exportProcedures() []*fn.Procedure {
	sources := []exportSource{
		{"all", "the database", nil, func(e *export, _ []value.Value) error { return e.graph("database", wholeGraph(e.context)) }},
		{"data", "nodes and relationships", []fn.Param{{Name: "nodes", Types: fn.List}, {Name: "rels", Types: fn.List}}, exportData},
		{"graph", "a map's `nodes` and `relationships`", []fn.Param{{Name: "graph", Types: fn.Map}}, exportGraphMap},
		{"query", "the result of a reading query", []fn.Param{{Name: "statement", Types: fn.Text}}, exportResult},
	}
	script := &exportFormat{"cypher", writeCypher, nil, nil}
	all := []*fn.Procedure{script.procedure(exportSource{"schema", "the indexes and constraints", nil, exportSchema})}
	for _, f := range []*exportFormat{
		{"json", writeJSONGraph, writeJSONRows, nil}, {"csv", writeCSVGraph, writeCSVRows, []string{"bulkImport", "useTypes"}}, script,
	} {
		for _, source := range sources {
			all = append(all, f.procedure(source))
		}
	}
	return all
}

func (f *exportFormat) procedure(source exportSource) *fn.Procedure {
	p := &fn.Procedure{
		Name: "apoc.export." + f.name + "." + source.name, Description: source.what + " as text in the result. No file is written: pass `null` as the file",
		Params:  append(slices.Clone(source.params), fn.Param{Name: "file", Types: fn.Text}, fn.Param{Name: "config", Types: fn.Map}),
		Columns: progressColumns, Optional: 1, Volatile: true,
	}
	if f.rows == nil {
		p.Columns = cypherColumns
		p.Optional = 2
	}
	p.Call = func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		e := &export{format: f, columns: p.Columns, context: c, yield: yield, scratch: newAccount(c), batch: newAccount(c), began: milliseconds(c)}
		if err := e.configure(args[len(args)-2], args[len(args)-1]); err != nil {
			return err
		}
		e.begin(when(f.rows == nil, "cypherStatements", "data"))
		if err := source.write(e, args); err != nil {
			return err
		}
		return e.emit(true)
	}
	return p
}

// export is a running export. It yields a row for each batch; the texts of all rows together are the document.
type export struct {
	format  *exportFormat
	columns []string
	context *fn.Context
	config  settings
	yield   func([]value.Value) error
	// scratch pays for reading one entity or row, and batch for the text that has not been yielded.
	scratch, batch *account
	// text is being written, for a column. texts holds it and those of other columns.
	text   *fn.TextBuilder
	column string
	texts  map[string]*fn.TextBuilder
	// streams is false if the whole document is one row.
	streams bool
	// compression is the configuration that makes bytes of each text, or null.
	compression value.Value

	source                           string
	began, batchSize, batches        int64
	nodes, relationships, properties int64
	// rows counts the entities or rows that were written, and pending those of them that have not been yielded.
	rows, pending int64
}

const defaultExportBatch = 20000

func (e *export) configure(file, config value.Value) error {
	e.config = settings{m: mapOrEmpty(config)}
	s := &e.config
	e.streams = s.flag("stream", false) || s.flag("streamStatements", false)
	if textOrEmpty(file) != "" {
		return unsupported("an export to a file", "pass null as the file and {stream: true}, and write the text in your program")
	}
	if word := s.word("compression"); word != "" && word != "NONE" {
		e.compression = record("compression", value.String(word), "charset", s.get("charset", fn.Text))
	}
	for _, name := range e.format.refused {
		if s.flag(name, false) {
			return unsupported("the option "+name, "leave it out")
		}
	}
	e.batchSize = s.number("batchSize", defaultExportBatch)
	switch e.batchSize {
	case 0:
		return invalid("batchSize cannot be 0")
	case -1:
		e.batchSize = math.MaxInt32
	}
	return s.err
}

func unsupported(what, instead string) error {
	return &fn.Error{Type: "SemanticError", Detail: "UnsupportedFeature", Message: what + " is not supported: " + instead}
}

// choice returns a setting that must be one of some words, in any case. The first one is the default.
func (s *settings) choice(name string, words ...string) string {
	given := s.word(name)
	for _, word := range words {
		if given == "" || strings.EqualFold(given, word) {
			return word
		}
	}
	s.fail(unsupported("this value of "+name, "use "+strings.Join(words, ", ")))
	return words[0]
}

func milliseconds(c *fn.Context) int64 {
	if c.Clock.Realtime == nil {
		return 0
	}
	now := c.Clock.Realtime()
	return now.EpochSeconds*1000 + int64(now.Nano)/1e6
}

// begin directs what is written to a column.
func (e *export) begin(column string) {
	if e.texts == nil {
		e.texts = map[string]*fn.TextBuilder{}
	}
	if e.texts[column] == nil {
		e.texts[column] = e.batch.NewTextBuilder()
	}
	e.text = e.texts[column]
	e.column = column
}

// add appends to the text. An error is reported by the next call of wrote or emit.
func (e *export) add(parts ...string) {
	for _, part := range parts {
		e.text.Add(part)
	}
}

// wrote ends an entity or a row.
func (e *export) wrote() error {
	e.rows++
	e.pending++
	return cmp.Or(e.text.Err(), e.scratch.release())
}

// flush yields the text if a batch is full.
func (e *export) flush() error {
	if e.pending < e.batchSize || !e.streams {
		return nil
	}
	return e.emit(false)
}

// next is wrote and flush.
func (e *export) next() error {
	if err := e.wrote(); err != nil {
		return err
	}
	return e.flush()
}

func (e *export) emit(done bool) (err error) {
	e.batches++
	fields := record(
		"source", value.String(e.source), "format", value.String(e.format.name), "nodes", value.Int(e.nodes), "relationships", value.Int(e.relationships),
		"properties", value.Int(e.properties), "time", value.Int(milliseconds(e.context)-e.began), "rows", value.Int(e.rows),
		"batchSize", value.Int(e.batchSize), "batches", value.Int(e.batches), "done", value.Bool(done),
	).Map()
	row := make([]value.Value, len(e.columns))
	for i, column := range e.columns {
		row[i], _ = fields.Lookup(column)
		if e.texts[column] == nil {
			continue
		}
		if row[i], err = e.texts[column].Value(); err == nil && !e.compression.IsNull() {
			row[i], err = compress(&e.batch.Context, []value.Value{row[i], e.compression})
		}
		if err != nil {
			return err
		}
	}
	if err := e.yield(row); err != nil {
		return err
	}
	e.pending, e.texts = 0, nil
	e.begin(e.column)
	return e.batch.release()
}

// count counts a node or relationship, and returns its properties.
func (e *export) count(entity value.Value) (*value.Map, error) {
	properties, err := fn.PropertiesOf(&e.scratch.Context, entity)
	if entity.Kind() == value.KindNode {
		e.nodes++
	} else {
		e.relationships++
	}
	e.properties += int64(properties.Len())
	return properties, err
}

func (e *export) graph(source string, s *selection) error {
	e.source = s.describe(source)
	return e.format.graph(e, s)
}
