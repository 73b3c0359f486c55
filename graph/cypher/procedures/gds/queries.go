package gds

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

var nodeQuery, relationshipQuery = fn.Param{Name: "nodeQuery", Types: fn.Text}, fn.Param{Name: "relationshipQuery", Types: fn.Text}

// projectQueries is gds.graph.project.cypher.
func projectQueries(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	name, err := nameOf("graphName", args[0])
	if err = cmp.Or(err, checkFree(c, name)); err != nil {
		return err
	}
	r := newRunner(c, 1)
	began := r.nowMs()
	p, err := fromQueries(r, args[1], args[2], projectionOptions("gds.graph.project.cypher", args[3]))
	if err == nil {
		err = add(c, name, p)
	}
	if err != nil {
		return err
	}
	return yield([]value.Value{args[1], args[2], args[0], integer(len(p.ids)), integer(p.edges()), value.Int(r.nowMs() - began)})
}

// queryProjector makes a projection from the rows of a query for nodes and of one for relationships.
type queryProjector struct {
	rowProjector
	r          *runner
	parameters *value.Map
	validate   bool
}

func fromQueries(r *runner, nodes, relationships value.Value, o *options) (*projection, error) {
	o.threads("readConcurrency")
	b := &queryProjector{
		rowProjector: rowProjector{numbers: map[uint64]uint32{}, options: o}, r: r,
		parameters: o.parameters(), validate: o.get("validateRelationships", fn.Boolean, value.Bool(true)).Bool(),
	}
	if err := o.check(); err != nil {
		return nil, err
	}
	if err := b.read("nodeQuery", nodes, []string{"id", "labels"}, b.node); err != nil {
		return nil, err
	}
	if len(b.ids) == 0 {
		return nil, invalid("nodeQuery returned no nodes")
	}
	if err := b.read("relationshipQuery", relationships, []string{"source", "target", "type"}, b.relationship); err != nil {
		return nil, err
	}
	return b.build(r)
}

// parameters returns the option of that name. The configuration does not show it, since a projection would then keep its data.
func (o *options) parameters() *value.Map {
	given := o.get("parameters", fn.Map, value.Null)
	o.used["parameters"] = value.Null
	return entriesOf(given)
}

// parameterQueries is fn.Queries with parameters that are not variables too.
type parameterQueries interface {
	RunWith(text string, parameters, variables *value.Map, row func(columns []string, row []value.Value) error) error
}

// read runs a query, and visits each row's reserved columns, of which the last may be missing, and the others as a map.
func (b *queryProjector) read(what string, text value.Value, reserved []string, visit func(fields []value.Value, properties value.Value) error) error {
	queries, ok := b.r.Queries.(parameterQueries)
	if !ok || text.IsNull() {
		return invalid("%s is null, or no query can run here", what)
	}
	b.options.used[what] = text
	before := b.bytes
	fields := make([]value.Value, len(reserved))
	err := queries.RunWith(text.Str(), b.parameters, nil, func(columns []string, row []value.Value) error {
		for _, name := range reserved[:len(reserved)-1] {
			if !slices.Contains(columns, name) {
				return invalid("%s must return the column %s", what, name)
			}
		}
		var properties value.MapBuilder
		for i, name := range columns {
			if at := slices.Index(reserved, name); at >= 0 {
				fields[at] = row[i]
			} else {
				properties.Set(name, row[i])
			}
		}
		held := b.bytes
		if err := visit(fields, value.MapOf(properties.Map())); err != nil {
			return err
		}
		return b.r.Charge(int(b.bytes - held))
	})
	if err != nil {
		return err
	}
	return b.r.Reserve(b.bytes - before) // what is charged while a query runs ends with it
}

func (b *queryProjector) node(fields []value.Value, properties value.Value) error {
	_, err := b.addNode("the column id", fields[0], fields[1], properties)
	return err
}

func (b *queryProjector) relationship(fields []value.Value, properties value.Value) error {
	var ends [2]uint32
	for i, what := range [...]string{"the column source", "the column target"} {
		id, err := idOf(what, fields[i])
		u, projected := b.numbers[id]
		if err == nil && !projected && b.validate {
			err = invalid("%s has the node %d, which nodeQuery does not return; validateRelationships: false leaves such relationships out", what, id)
		}
		ends[i] = u
		if err != nil || !projected {
			return err
		}
	}
	return b.addEdge(ends[0], ends[1], fields[2], properties)
}
