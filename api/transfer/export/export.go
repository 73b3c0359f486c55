package export

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// Format is a file format. Its name is its files' extension too.
type Format struct {
	Name, MediaType string
	// begin returns an encoder, and the beginning of the file.
	begin func(*walk) (encoder, []byte, error)
}

// Formats is the table of formats; the first is the default.
var Formats = []Format{
	{"jsonl", "application/x-ndjson", beginJSONLines},
	{"csv", "text/csv", beginCSV},
	{"cypher", "application/x-cypher-query", beginScript},
	{"graphml", "application/graphml+xml", beginGraphML},
}

// encoder appends the text of a format.
type encoder interface {
	item(dst []byte, it *item) []byte
	// end gets a dst that ends with the last item, if there was one.
	end(dst []byte) []byte
}

// item is a node, a relationship, an index, a constraint, or a statement on a role, on the record of migrations, on expiry or on capture.
type item struct {
	kind           record.Kind
	id, start, end uint64
	names          []string // as in record.Record
	properties     *value.Map
}

// Export says what to write.
type Export struct {
	Format
	kinds map[record.Kind]bool
}

// state stands for the record of migrations and the mode of capture among the kinds of an export. Its items are of the kind record.Schema.
const state = record.Statement

var kindNames = map[string]record.Kind{"schema": record.Schema, "nodes": record.Node, "relationships": record.Relationship, "state": state}

// New reads the name of a format and a list such as "nodes,relationships"; "" is the default format, and everything.
func New(format, only string) (Export, error) {
	at := slices.IndexFunc(Formats, func(f Format) bool { return format == "" || f.Name == format })
	if at < 0 {
		return Export{}, apierror.New(apierror.BadRequest, "The format must be jsonl, csv, cypher or graphml, not %.40q", format)
	}
	e := Export{Formats[at], map[record.Kind]bool{}}
	for name := range strings.SplitSeq(cmp.Or(only, "schema,nodes,relationships,state"), ",") {
		kind, known := kindNames[name]
		if !known {
			return e, apierror.New(apierror.BadRequest, "An export holds schema, nodes, relationships and state, not %.40q", name)
		}
		e.kinds[kind] = true
	}
	if e.Name == "cypher" && e.kinds[record.Relationship] && !e.kinds[record.Node] {
		return e, apierror.New(apierror.BadRequest, "A script cannot create relationships without their nodes")
	}
	return e, nil
}

const (
	chunkBytes = 64 << 10
	paceEvery  = 128
)

// Write writes a version and returns the number of items. pace is called regularly with the memory that is needed; its
// error ends the export.
func (e Export) Write(ctx context.Context, out io.Writer, g *graph.Graph, pace func(memoryBytes int64) error) (items uint64, err error) {
	if err := pace(0); err != nil {
		return 0, err
	}
	names, err := namesBytes(g, pace)
	if err != nil {
		return 0, err
	}
	w := &walk{ctx: ctx, graph: g, kinds: e.kinds}
	w.pace = func(itemBytes int64) error { return pace(names + w.schemaBytes + itemBytes) }
	if err := w.pace(0); err != nil {
		return 0, err
	}
	format, text, err := e.begin(w)
	if err != nil {
		return 0, err
	}
	err = w.each(func(it *item) (err error) {
		if len(text) >= chunkBytes {
			if _, err = out.Write(text); err == nil {
				err = w.pace(w.reserved) // the writer may have given up the time slice
			}
			text = text[:0]
		}
		text = format.item(text, it)
		items++
		return err
	})
	if err == nil {
		_, err = out.Write(format.end(text))
	}
	return items, err
}

// walk visits what is exported.
type walk struct {
	ctx   context.Context
	graph *graph.Graph
	kinds map[record.Kind]bool
	pace  func(memoryBytes int64) error
	// reserved is the memory of the largest entity so far, whose text has grown the buffer.
	reserved int64
	// schemaBytes is the memory of the statements that create the indexes and constraints.
	schemaBytes int64
}

func (w *walk) each(visit func(*item) error) error {
	first, last, badState := w.state()
	schema, err := w.schema()
	schema = append(first, schema...)
	err = cmp.Or(badState, err)
	g := w.graph
	count := 0
	it := new(item)
	var decoded int64 // of the next item, if it is large
	raise := func(bytes int64) {
		w.reserved = max(w.reserved, bytes)
		err = w.pace(w.reserved)
	}
	next := func(found item) {
		*it, count = found, count+1
		if decoded > 0 {
			raise(decoded + textCopies*textBytes(value.MapOf(it.properties)))
		} else if it.kind == record.Schema {
			raise(textCopies * escapedBytes(it.names[0]))
		}
		decoded = 0
		if err == nil {
			err = visit(it)
		}
		if err == nil && count%paceEvery == 0 {
			err = w.pace(w.reserved)
		}
	}
	// reserve precedes the decoding of an entity.
	reserve := func(entity graph.EntityKind, id uint64) bool {
		decoded = int64(graph.DecodedBytes(g, entity, id))
		if decoded > 0 {
			raise(decoded)
		}
		return err == nil
	}
	for i := 0; err == nil && i < len(schema); i++ {
		next(schema[i])
	}
	nodes := g.Nodes()
	relationships := g.Relationships()
	for id, more := nodes.Next(); more && err == nil && w.kinds[record.Node]; id, more = nodes.Next() {
		if !reserve(graph.NodeEntity, uint64(id)) {
			break
		}
		next(item{kind: record.Node, id: uint64(id), names: graph.LabelsInOrder(g, id), properties: g.NodeProperties(id)})
	}
	for id, more := relationships.Next(); more && err == nil && w.kinds[record.Relationship]; id, more = relationships.Next() {
		if !reserve(graph.RelationshipEntity, uint64(id)) {
			break
		}
		r, _ := g.Relationship(id)
		next(item{record.Relationship, uint64(id), uint64(r.Start), uint64(r.End), []string{g.TypeName(r.Type)}, g.RelationshipProperties(id)})
	}
	if err == nil && last != nil {
		next(last[0])
	}
	return err
}

// state returns the items that carry the record of migrations and the mode of capture, before and after all others.
func (w *walk) state() (first, last []item, err error) {
	r, err := migration.RecordIn(graph.StateOf(w.graph))
	if err != nil || !w.kinds[state] {
		return nil, nil, err
	}
	itemsOf := func(statement string) []item {
		if statement == "" {
			return nil
		}
		return []item{{kind: record.Schema, names: []string{statement}}}
	}
	expect, set, err := r.Statements()
	if err != nil {
		return nil, nil, err
	}
	first = itemsOf(expect)
	if mode := w.graph.Meta().Capture.Mode; mode != graph.CaptureOff { // before the data, so that a refusal leaves none
		first = append(first, itemsOf(record.SetCapture+"('"+mode.String()+"', true)")...)
	}
	return first, itemsOf(set), nil
}

// schemaQueries give each definition once, with the first id that it takes: that of a constraint's index, if it has one.
var schemaQueries = []string{
	"SHOW INDEXES YIELD id, createStatement",
	"SHOW CONSTRAINTS YIELD id, createStatement, ownedIndex WHERE ownedIndex IS NULL",
}

func (w *walk) schema() ([]item, error) {
	if !w.kinds[record.Schema] {
		return nil, nil
	}
	w.schemaBytes = 0
	listed := &definitions{walk: w}
	for _, text := range schemaQueries {
		query, err := cypher.Prepare(text)
		if err == nil {
			_, err = cypher.Read(w.ctx, query, w.graph, cypher.Options{Pacer: listed}, listed)
		}
		if err != nil {
			return nil, fmt.Errorf("list the schema: %w", cmp.Or(listed.stopped, err))
		}
	}
	found := listed.items
	slices.SortFunc(found, func(a, b item) int { return cmp.Compare(a.id, b.id) })
	if w.graph.Meta().Expiry.Rules > 0 {
		found = slices.Insert(found, 0, item{kind: record.Schema, names: []string{record.PauseExpiry}})
	}
	roles, err := cypher.RoleScript(w.graph)
	for _, statement := range roles {
		found = append(found, item{kind: record.Schema, names: []string{statement}})
	}
	return found, err
}

// definitions collects the rows of schemaQueries, which run within the memory and the time slices of the export.
type definitions struct {
	walk  *walk
	items []item
	// queryBytes is what the running query holds.
	queryBytes int64
	// stopped is the export's reason to end, which the query would report as its time limit.
	stopped error
}

// statementCopies is how many times its size a statement takes while it is parsed and written again.
const statementCopies = 4

// Pace implements exec.Pacer.
func (d *definitions) Pace(_ uint64, memoryBytes int64) error {
	d.queryBytes, d.stopped = memoryBytes, d.walk.pace(memoryBytes)
	return d.stopped
}

// Over implements exec.Pacer. The export keeps its time slice.
func (*definitions) Over() {}

// Columns implements cypher.Sink.
func (*definitions) Columns([]string) error { return nil }

// Row implements cypher.Sink.
func (d *definitions) Row(_ *graph.Graph, row []value.Value) error {
	size := int64(len(row[1].Str()))
	if err := d.walk.pace(d.queryBytes + statementCopies*size); err != nil {
		return err
	}
	d.walk.schemaBytes += size
	query, err := parse.Parse(row[1].Str())
	if err != nil {
		return err
	}
	switch create := query.Statement.(type) {
	case *ast.CreateIndex:
		create.IfNotExists = true
	case *ast.CreateConstraint:
		create.IfNotExists = true
	}
	d.items = append(d.items, item{kind: record.Schema, id: uint64(row[0].Int()), names: []string{ast.String(query.Statement)}})
	return nil
}
