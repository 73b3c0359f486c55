package source

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// isEntity reports whether an object is a record of apoc.export.json or of nexus export.
func isEntity(object value.Value) bool {
	if !slices.Contains([]string{"node", "relationship", "schema"}, textOf(object, "type")) {
		return !record.Field(object, "labels").IsNull() && record.Field(object, "properties").Kind() == value.KindMap
	}
	unknown := false
	for i := range object.Map().Len() {
		field, _ := object.Map().At(i)
		if slices.Contains([]string{"properties", "labels", "start", "statement"}, field) {
			return true
		}
		unknown = unknown || !slices.Contains(jsonFields, field)
	}
	return !unknown
}

// addEntities adds a collection of such records. A search of their texts, far quicker than parsing them, tells whether they
// begin with nodes and have none after a relationship.
func (in *input) addEntities(items jsonItems) error {
	var order orderWatcher
	err := in.look(func(text io.Reader) error {
		return items(text, func(_ int, text []byte) error {
			if bytes.Contains(text, []byte(`"relationship"`)) {
				order.mixed = !order.nodes || bytes.Contains(text, []byte(`"node"`))
				order.relationships = true
			} else {
				order.mixed = order.relationships
				order.nodes = true
			}
			if order.mixed {
				return io.EOF
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	return graphFile{input: in, read: func(text io.Reader, sink Sink) error { return in.readEntities(items, text, sink) }}.add(!order.mixed)
}

func (in *input) readEntities(items jsonItems, text io.Reader, sink Sink) error {
	var r record.Record
	reader := new(value.JSONReader)
	unended := 0 // exports
	err := items(text, func(line int, text []byte) error {
		rest, last := bytes.CutSuffix(bytes.TrimSuffix(text, []byte("}")), []byte(record.JSONLast))
		if bytes.HasSuffix(rest, []byte(record.JSONFirst)) {
			in.exported = true
			unended++
		}
		if last {
			unended--
		}
		r.Reset(record.Node, line)
		return give(sink, &r, takeJSON(reader, &r, text))
	})
	if err == io.EOF && unended > 0 {
		return sink.Fault(cutFault(r.Line))
	}
	return err
}

// maxJSONItems bounds the values of a line, which take far more memory than their text. No node has as many.
const maxJSONItems = 1 << 21

// parseJSON parses the text of a record that begins in a line.
func parseJSON(reader *value.JSONReader, line int, text []byte) (value.Value, *record.Fault) {
	if len(text) > maxJSONItems && bytes.Count(text, []byte(",")) > maxJSONItems {
		return value.Null, record.Faultf(line, 0, "the record has too many values")
	}
	object, err := reader.Read(text)
	if err == nil {
		return object, nil
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(json.RawMessage))); ok {
		before := text[:syntax.Offset]
		line += bytes.Count(before, []byte("\n"))
		return object, record.Faultf(line, utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]), "%v: each record must be one JSON object", syntax)
	}
	return object, record.Faultf(line, 0, "%v", err)
}

func takeJSON(reader *value.JSONReader, r *record.Record, line []byte) *record.Fault {
	object, fault := parseJSON(reader, r.Line, line)
	if fault != nil {
		return fault
	}
	if object.Kind() != value.KindMap {
		return record.Faultf(r.Line, 0, `%.40q is not a record: that is a JSON object, such as {"name":"Ada"}`, line)
	}
	r.ID = ownID(keyText(object))
	if textOf(object, "type") == "schema" {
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
		r.Kind = record.Relationship
		r.From.Text = keyText(record.Field(object, "start"))
		r.To.Text = keyText(record.Field(object, "end"))
		r.Names = append(r.Names, textOf(object, "label"))
		if r.Names[0] == "" && !record.Field(object, "label").IsNull() {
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
		if v.IsNull() {
			r.Empty = append(r.Empty, key)
		}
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
