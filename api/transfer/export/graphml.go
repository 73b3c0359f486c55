package export

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// graphML writes labels and types as apoc.export.graphml does. What GraphML has no type for is a string, with a nexus.type.
type graphML struct{ positions map[column]int }

const graphMLHead = xml.Header + `<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
<key id="labels" for="node" attr.name="labels" attr.type="string"/>
<key id="label" for="edge" attr.name="label" attr.type="string"/>
<key id="nexus.schema" for="graph" attr.name="nexus.schema" attr.type="string"/>
`

func beginGraphML(w *walk) (encoder, []byte, error) {
	for _, name := range slices.Concat(w.graph.LabelNames(), w.graph.TypeNames(), w.graph.PropertyKeyNames()) {
		if beyondXML(value.String(name)) {
			return nil, nil, refusal.New(refusal.BadRequest, "XML cannot hold the name %.60q: choose another format", name)
		}
	}
	columns, positions, err := w.columns(typeInXML)
	text := []byte(graphMLHead)
	for i, c := range columns {
		typ := c.typ.String()
		if !slices.Contains([]string{"boolean", "long", "double", "string"}, typ) {
			typ = `string" nexus.type="` + typ
		}
		text = fmt.Appendf(text, `<key id="d%d" for="all" attr.name="%s" attr.type="%s"/>`+"\n", i, escapeXML.Replace(c.key), typ)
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
		typ := typeInXML(v)
		dst = fmt.Appendf(dst, `<data key="d%d">%s</data>`, g.positions[column{key, typ}], escapeXML.Replace(typ.Format(v)))
	}
	return append(dst, closing...)
}

func (graphML) end(dst []byte) []byte { return append(dst, "</graph>\n</graphml>\n"...) }

// escapeXML also escapes the two characters beyond XML that JSON leaves as they are; only JSON gets here with them.
var escapeXML = strings.NewReplacer(
	"&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\t", "&#9;", "\n", "&#10;", "\r", "&#13;", "\ufffe", `\ufffe`, "\uffff", `\uffff`,
)

func typeInXML(v value.Value) record.Type {
	if beyondXML(v) {
		return record.Type{}
	}
	return record.TypeOf(v)
}

// beyondXML reports whether a value has a character that XML does not allow.
func beyondXML(v value.Value) bool {
	if v.Kind() == value.KindList {
		return slices.ContainsFunc(v.List(), beyondXML)
	}
	return v.Kind() == value.KindString && strings.ContainsFunc(v.Str(), func(r rune) bool {
		return r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xfffe || r == 0xffff
	})
}
