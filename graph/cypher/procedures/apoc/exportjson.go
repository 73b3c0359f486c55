package apoc

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// jsonExport writes the JSON of an export. After an error it writes nothing more.
type jsonExport struct {
	*export
	shape          string
	withProperties bool
	err            error
}

func newJSONExport(e *export) *jsonExport {
	j := &jsonExport{export: e, shape: e.config.choice("jsonFormat", "JSON_LINES", "ARRAY_JSON", "JSON", "JSON_ID_AS_KEYS")}
	j.withProperties = e.config.flag("writeNodeProperties", true)
	j.err = e.config.err
	return j
}

// jsonFrames holds what stands before the nodes, between nodes and relationships, and at the end.
var jsonFrames = map[string][3]string{
	"ARRAY_JSON": {"[", "", "]"}, "JSON": {`{"nodes":[`, `],"rels":[`, "]}"}, "JSON_ID_AS_KEYS": {`{"nodes":{`, `},"rels":{`, "}}"},
}

func writeJSONGraph(e *export, s *selection) error {
	j := newJSONExport(e)
	frame := jsonFrames[j.shape]
	separator := ","
	first := true
	if j.shape == "JSON_LINES" {
		separator = "\n"
	}
	for i, entities := range []entitySequence{s.nodes, s.relationships} {
		e.add(frame[i])
		first = first || frame[i] != ""
		err := entities.each(func(entity value.Value) error {
			if !first {
				e.add(separator)
			}
			first = false
			if j.shape == "JSON_ID_AS_KEYS" {
				e.add(`"`, idText(entity), `":`)
			}
			j.value(entity)
			return j.next()
		})
		if err != nil {
			return err
		}
	}
	e.add(frame[2])
	return j.err
}

func writeJSONRows(e *export, q *exportQuery) error {
	j := newJSONExport(e)
	if j.err != nil {
		return j.err
	}
	begin := ""
	separator := "\n"
	end := ""
	if j.shape == "ARRAY_JSON" {
		begin = "["
		separator = ","
		end = "]"
	}
	e.add(begin)
	err := e.eachRow(q, &e.batch.tab, func(row []value.Value) error {
		if e.rows > 0 {
			e.add(separator)
		}
		j.object(len(row), func(i int) (string, value.Value) { return q.columns[i], row[i] })
		return j.next()
	})
	e.add(end)
	return err
}

func (j *jsonExport) next() error {
	if j.err != nil {
		return j.err
	}
	return j.export.next()
}

func idText(entity value.Value) string {
	if entity.Kind() == value.KindNode {
		return strconv.FormatUint(uint64(entity.NodeID()), 10)
	}
	return strconv.FormatUint(uint64(entity.RelationshipID()), 10)
}

// labelsOf returns the sorted labels of a node.
func (e *export) labelsOf(node value.Value) ([]string, error) {
	labels := slices.Clone(e.scratch.Graph.LabelStrings(node.NodeID()))
	slices.Sort(labels)
	const copies = 4 // quoted, joined, and twice within a clause
	bytes := 0
	for _, label := range labels {
		bytes += 2*grownBytes + copies*len(label)
	}
	return labels, e.scratch.Charge(bytes)
}

func (j *jsonExport) value(v value.Value) {
	switch v.Kind() {
	case value.KindNode, value.KindRelationship:
		j.entity(v)
	case value.KindPath:
		p := v.Path()
		j.add(`{"length":`, strconv.Itoa(len(p.Relationships)), `,"rels":`)
		j.array(len(p.Relationships), func(i int) value.Value { return value.Relationship(p.Relationships[i]) })
		j.add(`,"nodes":`)
		j.array(len(p.Nodes), func(i int) value.Value { return value.Node(p.Nodes[i]) })
		j.add("}")
	case value.KindList:
		j.array(len(v.List()), func(i int) value.Value { return v.List()[i] })
	case value.KindMap:
		j.object(v.Map().Len(), v.Map().At)
	default:
		j.properties++
		j.plain(v)
	}
}

// plain writes a value without counting it.
func (j *jsonExport) plain(v value.Value) {
	if j.err == nil {
		var text string
		text, j.err = jsonOf(&j.scratch.Context, v)
		j.add(text)
	}
}

func (j *jsonExport) array(count int, at func(i int) value.Value) {
	j.add("[")
	for i := 0; i < count && j.err == nil; i++ {
		if i > 0 {
			j.add(",")
		}
		j.value(at(i))
		j.err = cmp.Or(j.err, j.text.Err())
	}
	j.add("]")
}

func (j *jsonExport) object(count int, at func(i int) (string, value.Value)) {
	j.add("{")
	for i := 0; i < count && j.err == nil; i++ {
		if i > 0 {
			j.add(",")
		}
		key, v := at(i)
		j.plain(value.String(key))
		j.add(":")
		j.value(v)
	}
	j.add("}")
}

func (j *jsonExport) entity(v value.Value) {
	properties, err := j.count(v)
	j.err = cmp.Or(j.err, err)
	if j.err != nil {
		return
	}
	if v.Kind() == value.KindNode {
		j.add(`{"type":"node",`)
		j.node(v, properties)
		return
	}
	r, _ := j.scratch.Graph.Relationship(v.RelationshipID())
	j.add(`{"type":"relationship","id":"`, idText(v), `","label":`)
	j.plain(value.String(j.scratch.Graph.TypeName(r.Type)))
	j.propertyMap(properties)
	for i, end := range []value.Value{value.Node(r.Start), value.Node(r.End)} {
		properties, err := fn.PropertiesOf(&j.scratch.Context, end)
		j.err = cmp.Or(j.err, err)
		j.add([]string{`,"start":{`, `,"end":{`}[i])
		j.node(end, properties)
	}
	j.add("}")
}

// node writes the fields of a node and closes its object.
func (j *jsonExport) node(v value.Value, properties *value.Map) {
	j.add(`"id":"`, idText(v), `"`)
	labels, err := j.labelsOf(v)
	j.err = cmp.Or(j.err, err)
	if len(labels) > 0 {
		j.add(`,"labels":`)
		j.plain(texts(labels))
	}
	j.propertyMap(properties)
	j.add("}")
}

func (j *jsonExport) propertyMap(properties *value.Map) {
	if j.withProperties && properties.Len() > 0 {
		j.add(`,"properties":`)
		j.plain(value.MapOf(properties))
	}
}
