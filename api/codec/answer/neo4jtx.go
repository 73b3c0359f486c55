package answer

import (
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Contents is a set of the forms in which Neo4j's transactional HTTP API gives each row: its resultDataContents.
type Contents uint8

// The forms.
const (
	ContentRow   Contents = 1 << iota // the values, and the ids and types within them
	ContentGraph                      // the nodes and relationships within the values
	ContentREST                       // the values, with links for entities; see LinkBase

	allContents = ContentRow | ContentGraph | ContentREST
)

// LinkBase is the byte that stands for the URL of the database in the links of ContentREST, since the node that computes a row
// does not know that. JSON never has this byte otherwise.
const LinkBase = 0x01

// Format returns the format whose rows are objects with these contents. The set must not be empty.
func (c Contents) Format() Format { return QueryTyped + Format(c) }

func (c Contents) appendRow(dst []byte, g source, row []value.Value) ([]byte, error) {
	w := &contentsWriter{newNeo4jWriter(dst, g)}
	before := "{"
	if c&ContentRow != 0 {
		w.raw(`{"row":`)
		w.values(row, w.plain)
		w.raw(`,"meta":[`)
		w.metaOfAll(row)
		w.raw("]")
		before = ","
	}
	if c&ContentREST != 0 {
		w.raw(before)
		w.raw(`"rest":`)
		w.values(row, w.rest)
		before = ","
	}
	if c&ContentGraph != 0 {
		w.raw(before)
		w.subgraph(row)
	}
	w.raw("}")
	return w.result(dst, w.dst)
}

type contentsWriter struct{ neo4jWriter }

// plain appends a value in which each entity is the map of its properties.
func (w *contentsWriter) plain(v value.Value) {
	switch v.Kind() {
	case value.KindList:
		w.values(v.List(), w.plain)
	case value.KindMap:
		w.object(v.Map(), w.plain)
	case value.KindNode:
		w.object(w.graph.NodeProperties(v.NodeID()), w.plain)
	case value.KindRelationship:
		w.object(w.graph.RelationshipProperties(v.RelationshipID()), w.plain)
	case value.KindPath:
		w.steps(v.Path(), w.plain)
	case value.KindBytes:
		bytes := v.Bytes()
		w.array(len(bytes), func(i int) { w.dst = strconv.AppendInt(w.dst, int64(int8(bytes[i])), 10) })
	case value.KindPoint:
		w.point(v.Point())
	case value.KindTime, value.KindLocalTime, value.KindDateTime, value.KindLocalDateTime:
		w.text(trimSeconds(value.FormatTemporal(v)))
	default:
		w.value(v)
	}
}

// trimSeconds removes the seconds of a time that is a whole minute, as Java prints it.
func trimSeconds(time string) string {
	seconds := strings.IndexByte(time, ':') + len(":mm")
	if rest, whole := strings.CutPrefix(time[seconds:], ":00"); whole && !strings.HasPrefix(rest, ".") {
		return time[:seconds] + rest
	}
	return time
}

// point appends a point as GeoJSON, with a link to its coordinate reference system.
func (w *contentsWriter) point(p value.Point) {
	w.raw(`{"type":"Point","coordinates":`)
	w.values(coordinatesOf(p), w.value)
	w.number(`,"crs":{"srid":`, uint64(p.SRID))
	w.raw(`,"name":`)
	w.text(p.CRS())
	w.raw(`,"type":"link","properties":{"href":"https://spatialreference.org/ref/`)
	if p.SRID == value.SRIDWGS84_2D || p.SRID == value.SRIDWGS84_3D {
		w.number("epsg/", uint64(p.SRID))
	} else {
		w.number("sr-org/", uint64(p.SRID))
	}
	w.raw(`/ogcwkt/","type":"ogcwkt"}}}`)
}

// metaTypes names the kinds of values that JSON cannot tell from strings and maps.
var metaTypes = map[value.Kind]string{
	value.KindDate: "date", value.KindTime: "time", value.KindLocalTime: "localtime", value.KindDateTime: "datetime",
	value.KindLocalDateTime: "localdatetime", value.KindDuration: "duration", value.KindPoint: "point",
}

// metaOfAll appends items to the open array of meta. Lists and maps are flattened: each value within them has an item.
func (w *contentsWriter) metaOfAll(values []value.Value) {
	for _, v := range values {
		switch {
		case w.full():
			return
		case v.Kind() == value.KindList:
			w.metaOfAll(v.List())
		case v.Kind() == value.KindMap:
			for i := range v.Map().Len() {
				_, item := v.Map().At(i)
				w.metaOfAll([]value.Value{item})
			}
		default:
			if w.dst[len(w.dst)-1] != '[' {
				w.raw(",")
			}
			w.meta(v)
		}
	}
}

func (w *contentsWriter) meta(v value.Value) {
	switch name, special := metaTypes[v.Kind()]; {
	case special:
		w.raw(`{"type":"` + name + `"}`)
	case v.Kind() == value.KindNode:
		w.identity('n', uint64(v.NodeID()))
		w.raw(`,"type":"node","deleted":`)
		w.dst = append(strconv.AppendBool(w.dst, !w.graph.HasNode(v.NodeID())), '}')
	case v.Kind() == value.KindRelationship:
		_, exists := w.graph.Relationship(v.RelationshipID())
		w.identity('r', uint64(v.RelationshipID()))
		w.raw(`,"type":"relationship","deleted":`)
		w.dst = append(strconv.AppendBool(w.dst, !exists), '}')
	case v.Kind() == value.KindPath:
		w.steps(v.Path(), w.meta)
	default:
		w.raw("null")
	}
}

// entities collects the different nodes and relationships within values, and the nodes of those relationships.
type entities struct {
	graph         source
	nodes         positions[value.NodeID]
	relationships positions[value.RelationshipID]
	// left is how many more values may be visited. A row can hold the same long list many times.
	left int
}

// maxEntities is more entities than fit into a row, where each takes over 32 bytes.
const maxEntities = MaxRowBytes / 32

// add reports whether the row can still fit.
func (e *entities) add(v value.Value) bool {
	e.left--
	if e.left < 0 || !e.graph.room.work(1) || len(e.nodes.list)+len(e.relationships.list) > maxEntities {
		return false
	}
	fits := true
	switch v.Kind() {
	case value.KindNode:
		e.nodes.of(v.NodeID())
	case value.KindRelationship:
		e.relationships.of(v.RelationshipID())
		if r, exists := e.graph.Relationship(v.RelationshipID()); exists {
			e.nodes.of(r.Start)
			e.nodes.of(r.End)
		}
	case value.KindPath:
		for i, id := range v.Path().Nodes {
			fits = fits && e.add(value.Node(id)) && (i == 0 || e.add(value.Relationship(v.Path().Relationships[i-1])))
		}
	case value.KindList:
		for i := 0; fits && i < len(v.List()); i++ {
			fits = e.add(v.List()[i])
		}
	case value.KindMap:
		for i := 0; fits && i < v.Map().Len(); i++ {
			_, item := v.Map().At(i)
			fits = e.add(item)
		}
	}
	return fits
}

func (w *contentsWriter) subgraph(row []value.Value) {
	found := entities{graph: w.graph, left: MaxRowBytes / 2} // as many values as fit into a row of the other forms
	for _, v := range row {
		if w.full() || !found.add(v) {
			w.exhaust()
			return
		}
	}
	w.raw(`"graph":{"nodes":`)
	w.array(len(found.nodes.list), func(i int) { w.graphNode(found.nodes.list[i]) })
	w.raw(`,"relationships":`)
	w.array(len(found.relationships.list), func(i int) { w.graphRelationship(found.relationships.list[i]) })
	w.raw("}")
}

func (w *contentsWriter) graphNode(id value.NodeID) {
	w.number(`{"id":"`, uint64(id))
	w.elementID(`","elementId":`, 'n', uint64(id))
	if !w.graph.HasNode(id) {
		w.raw(`,"deleted":true}`)
		return
	}
	w.raw(`,"labels":`)
	w.labels(id)
	w.raw(`,"properties":`)
	w.plain(value.Node(id))
	w.raw("}")
}

func (w *contentsWriter) graphRelationship(id value.RelationshipID) {
	w.number(`{"id":"`, uint64(id))
	w.elementID(`","elementId":`, 'r', uint64(id))
	r, exists := w.graph.Relationship(id)
	if !exists {
		w.raw(`,"deleted":true}`)
		return
	}
	w.raw(`,"type":`)
	w.typeName(r, exists)
	w.number(`,"startNode":"`, uint64(r.Start))
	w.elementID(`","startNodeElementId":`, 'n', uint64(r.Start))
	w.number(`,"endNode":"`, uint64(r.End))
	w.elementID(`","endNodeElementId":`, 'n', uint64(r.End))
	w.raw(`,"properties":`)
	w.plain(value.Relationship(id))
	w.raw("}")
}
