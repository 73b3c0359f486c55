package export

import (
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// graphML writes labels, types and lists as apoc.export.graphml does. What GraphML has no type for is a string, with a nexus.type.
type graphML struct{ positions map[column]int }

const graphMLHead = xml.Header + `<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
<key id="labels" for="node" attr.name="labels" attr.type="string"/>
<key id="label" for="edge" attr.name="label" attr.type="string"/>
` + record.GraphMLSchemaKey + "\n"

func beginGraphML(w *walk) (encoder, []byte, error) {
	for _, name := range slices.Concat(w.graph.LabelNames(), w.graph.TypeNames(), w.graph.PropertyKeyNames()) {
		if beyondXML(value.String(name)) {
			return nil, nil, apierror.New(apierror.BadRequest, "XML cannot hold the name %.60q: choose another format", name)
		}
	}
	columns, positions, err := w.columns(columnInXML)
	text := []byte(graphMLHead)
	for i, c := range columns {
		typ := c.typ.String()
		switch {
		case isPlain(c.typ) && c.typ.List:
			typ = `string" attr.list="` + record.Type{Kind: c.typ.Kind}.String()
		case !isPlain(c.typ):
			typ = `string" nexus.type="` + typ
		}
		owner := [...]string{record.Node: "node", record.Relationship: "edge"}[c.kind]
		text = fmt.Appendf(text, `<key id="d%d" for="%s" attr.name="%s" attr.type="%s"/>`+"\n", i, owner, escapeXML.Replace(c.key), typ)
	}
	return graphML{positions}, append(text, `<graph id="G" edgedefault="directed">`+"\n"...), err
}

func (g graphML) item(dst []byte, it *item) []byte {
	closing := "</node>\n"
	switch it.kind {
	case record.Schema:
		return fmt.Appendf(dst, `<data key="nexus.schema" id="s%d">%s</data>`+"\n", it.id, escapeXML.Replace(it.names[0]))
	case record.Node:
		dst = fmt.Appendf(dst, `<node id="n%d" labels="%s"><data key="labels">%[2]s</data>`, it.id, escapeXML.Replace(joinLabels(it.names, ":", ":")))
	default:
		dst = fmt.Appendf(dst, `<edge id="e%d" source="n%d" target="n%d" label="%s"><data key="label">%[4]s</data>`, it.id, it.start, it.end, escapeXML.Replace(it.names[0]))
		closing = "</edge>\n"
	}
	for i := range it.properties.Len() {
		key, v := it.properties.At(i)
		c := columnInXML(it.kind, key, v)
		written := c.typ
		if written.List && isPlain(written) {
			written = record.Type{} // JSON
		}
		dst = fmt.Appendf(dst, `<data key="d%d">%s</data>`, g.positions[c], escapeXML.Replace(written.Format(v)))
	}
	return append(dst, closing...)
}

func (graphML) end(dst []byte) []byte { return append(dst, "</graph>\n</graphml>\n"...) }

// escapeXML also escapes the two characters beyond XML that JSON leaves as they are; only JSON gets here with them.
var escapeXML = strings.NewReplacer(
	"&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\t", "&#9;", "\n", "&#10;", "\r", "&#13;", "\ufffe", `\ufffe`, "\uffff", `\uffff`,
)

func columnInXML(kind record.Kind, key string, v value.Value) column {
	return column{key, typeInXML(v), kind}
}

func typeInXML(v value.Value) record.Type {
	if v.Kind() == value.KindList {
		list := record.Type{Kind: value.KindString, List: true}
		if len(v.List()) > 0 {
			list.Kind = v.List()[0].Kind()
		}
		if !isPlain(list) {
			return record.TypeOf(v)
		}
		if !slices.ContainsFunc(v.List(), func(item value.Value) bool {
			return item.Kind() != list.Kind || list.Kind == value.KindFloat && (math.IsNaN(item.Float()) || math.IsInf(item.Float(), 0))
		}) {
			return list
		}
		return record.Type{}
	}
	switch {
	case beyondXML(v):
		return record.Type{}
	case v.Kind() == value.KindString:
		return record.Type{Kind: value.KindString}
	}
	return record.TypeOf(v)
}

// isPlain reports whether GraphML has a type, or that of a list's items.
func isPlain(t record.Type) bool {
	return slices.Contains([]value.Kind{value.KindBool, value.KindInt, value.KindFloat, value.KindString}, t.Kind)
}

// beyondXML reports whether a value has a character that XML does not allow.
func beyondXML(v value.Value) bool {
	return v.Kind() == value.KindString && strings.ContainsFunc(v.Str(), func(r rune) bool {
		return r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xfffe || r == 0xffff
	})
}
