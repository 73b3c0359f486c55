package audit

import (
	"encoding/json"

	"github.com/hivellm/nexus/graph/value"
)

// Change is one field that an administrative act has changed.
type Change struct {
	// Object is the kind and the id of what has the field, such as "tenant t3".
	Object string `json:"object"`
	Field  string `json:"field"`
	// Old and New are compact JSON. Either is empty if the field did not exist then.
	Old json.RawMessage `json:"old"`
	New json.RawMessage `json:"new"`
}

const (
	// maxValue bounds a value of a change. The names of all permissions together fit.
	maxValue = 2 << 10
	// maxChangeBytes bounds the changes of one line, which with its other fields must stay within maxLine: every release reads
	// lines up to that length, and inherits those of others.
	maxChangeBytes = 8 << 10
)

// fitting returns how many of the changes go into one line. It is at least one, if there is one.
func fitting(changes []Change) int {
	var text []byte
	for i := range changes {
		text = appendChange(append(text, ','), &changes[i])
		if len(text) > maxChangeBytes {
			return max(i, 1)
		}
	}
	return len(changes)
}

func appendChanges(dst []byte, changes []Change) []byte {
	dst = append(dst, `,"changes":[`...)
	for i := range changes {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendChange(dst, &changes[i])
	}
	return append(dst, ']')
}

func appendChange(dst []byte, c *Change) []byte {
	dst = append(dst, `{"object":`...)
	dst = value.AppendJSONString(dst, c.Object[:min(len(c.Object), maxText)])
	dst = appendText(dst, "field", c.Field)
	dst = appendValue(dst, `,"old":`, c.Old)
	dst = appendValue(dst, `,"new":`, c.New)
	return append(dst, '}')
}

// appendValue writes the beginning of a value that is too long as a text.
func appendValue(dst []byte, key string, encoded json.RawMessage) []byte {
	switch {
	case len(encoded) == 0:
		return dst
	case len(encoded) > maxValue:
		return value.AppendJSONString(append(dst, key...), string(encoded[:maxText])+"…")
	}
	return append(append(dst, key...), encoded...)
}
