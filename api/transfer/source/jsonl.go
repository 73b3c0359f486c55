package source

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

var relationshipFirst = regexp.MustCompile(`^[^\n]*"type"\s*:\s*"relationship"`)

// jsonParts returns one part, or two if the file begins with a relationship, whose nodes must come from elsewhere.
func (in *input) jsonParts(start []byte) []Part {
	if in.Head != nil || !relationshipFirst.Match(start) {
		return []Part{{in, nodes, in.plan.readJSONLines}}
	}
	return []Part{
		{in, nodes, func(text io.Reader, sink Sink) error { return in.plan.readJSONLines(text, only{sink, false}) }},
		{in, relationships, func(text io.Reader, sink Sink) error { return in.plan.readJSONLines(text, only{sink, true}) }},
	}
}

// only passes on either the relationships, or all else.
type only struct {
	sink          Sink
	relationships bool
}

// Record implements Sink.
func (o only) Record(r *record.Record) error {
	if (r.Kind == record.Relationship) != o.relationships {
		return nil
	}
	return o.sink.Record(r)
}

// Fault implements Sink.
func (o only) Fault(f *record.Fault) error {
	if o.relationships {
		return nil
	}
	return o.sink.Fault(f)
}

// readJSONLines reads what apoc.export.json writes.
func (p *Plan) readJSONLines(text io.Reader, sink Sink) error {
	var r record.Record
	lines, number := sheet.Lines(text), 0
	for ; lines.Scan(); p.memory.next() {
		number++
		if line := bytes.TrimRight(lines.Bytes(), " \t\r\n"); len(line) > 0 {
			r.Reset(record.Node, number)
			if err := give(sink, &r, takeJSON(&r, line)); err != nil {
				return err
			}
		}
	}
	return sheet.End(lines, number)
}

// maxJSONItems bounds the values of a line, which take far more memory than their text. No node has as many.
const maxJSONItems = 1 << 21

func takeJSON(r *record.Record, line []byte) *record.Fault {
	if len(line) > maxJSONItems && bytes.Count(line, []byte(",")) > maxJSONItems {
		return record.Faultf(r.Line, 0, "the line has too many values: JSON Lines has one node or relationship a line")
	}
	object, err := value.FromJSON(line)
	if err != nil {
		var syntax *json.SyntaxError
		if errors.As(json.Unmarshal(line, new(json.RawMessage)), &syntax) {
			return record.Faultf(r.Line, utf8.RuneCount(line[:syntax.Offset]), "%v: each line must be one JSON object", syntax)
		}
		return record.Faultf(r.Line, 0, "%v", err)
	}
	if r.ID = ownID(keyText(object)); textOf(object, "type") == "schema" {
		return takeSchema(r, textOf(object, "statement"))
	}
	field, err := takeEntity(r, object)
	if err == nil {
		field, err = takeJSONProperties(r, record.Field(object, "properties"), record.Field(object, "types"))
	}
	if err != nil {
		at := max(0, bytes.Index(line, value.AppendJSONString(nil, field)))
		return record.Faultf(r.Line, 1+utf8.RuneCount(line[:at]), "%.60q: %v", field, err)
	}
	return nil
}

var jsonFields = []string{"type", "id", "properties", "labels", "label", "start", "end", "types", "elementId"}

// takeEntity reads all but the properties. With an error it returns the field that is wrong.
func takeEntity(r *record.Record, object value.Value) (string, error) {
	switch textOf(object, "type") {
	case "node":
		r.Key.Text = keyText(object)
		if err := takeJSONLabels(r, object); err != nil {
			return "labels", err
		}
	case "relationship":
		r.Kind, r.From.Text, r.To.Text = record.Relationship, keyText(record.Field(object, "start")), keyText(record.Field(object, "end"))
		if r.Names = append(r.Names, textOf(object, "label")); r.Names[0] == "" {
			return "label", errors.New("must be the type of the relationship")
		}
	default:
		return "type", errors.New(`must be "node" or "relationship", as in {"type":"node","id":"1","labels":["A"],"properties":{}}`)
	}
	for i := range object.Map().Len() {
		if field, _ := object.Map().At(i); !slices.Contains(jsonFields, field) {
			return field, errors.New(`is unknown: properties belong into "properties"`)
		}
	}
	return "", nil
}

var errLabels = errors.New("must be a list of strings")

func takeJSONLabels(r *record.Record, object value.Value) error {
	labels := record.Field(object, "labels")
	if labels.IsNull() && record.Field(object, "label").IsNull() {
		return nil
	}
	if labels.Kind() != value.KindList {
		return errLabels
	}
	for _, label := range labels.List() {
		if label.Kind() != value.KindString {
			return errLabels
		}
		r.Names = append(r.Names, label.Str())
	}
	return nil
}

func takeJSONProperties(r *record.Record, properties, tags value.Value) (string, error) {
	if properties.IsNull() {
		return "", nil
	}
	if properties.Kind() != value.KindMap {
		return "properties", fmt.Errorf("must be an object, not of type %s", properties.Kind())
	}
	for i := range properties.Map().Len() {
		key, v := properties.Map().At(i)
		v, err := record.Restore(v, record.Field(tags, key))
		if err == nil {
			err = value.Storable(v)
		}
		if err != nil {
			return key, err
		}
		r.Set(key, v)
	}
	return "", nil
}

func textOf(object value.Value, field string) string {
	if v := record.Field(object, field); v.Kind() == value.KindString {
		return v.Str()
	}
	return ""
}

// keyText returns the text of an id, or of an object's id.
func keyText(v value.Value) string {
	switch v.Kind() {
	case value.KindMap:
		return keyText(record.Field(v, "id"))
	case value.KindString:
		return v.Str()
	case value.KindInt:
		return strconv.FormatInt(v.Int(), 10)
	}
	return ""
}
