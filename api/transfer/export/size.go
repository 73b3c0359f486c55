package export

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// textCopies is how often an item's text is in memory: in the buffer, and in that before it grew.
const textCopies = 2

// escapedBytes returns about the most that a text takes in any format.
func escapedBytes(s string) int64 {
	markup := 0
	for _, c := range []string{`&`, `<`, `>`, `"`} {
		markup += strings.Count(s, c)
	}
	return int64(value.JSONStringBytes(s) + markup*len("amp;"))
}

// textBytes returns the size of the escaped strings in a value. The text of other values is smaller than their decoded form.
func textBytes(v value.Value) (bytes int64) {
	switch {
	case v.Kind() == value.KindString:
		return escapedBytes(v.Str())
	case v.Kind() == value.KindList && v.Packed() == nil:
		for _, item := range v.List() {
			bytes += textBytes(item)
		}
	case v.Kind() == value.KindMap:
		for i := range v.Map().Len() {
			_, item := v.Map().At(i)
			bytes += textBytes(item)
		}
	}
	return bytes
}

// namesBytes returns the most memory that names take in the text of a header or an item. A label can be there twice, as both ends of a
// relationship can have it.
func namesBytes(g *graph.Graph, pace func(memoryBytes int64) error) (bytes int64, err error) {
	labels := g.LabelNames()
	paced := int64(0)
	for _, name := range slices.Concat(labels, labels, g.TypeNames(), g.PropertyKeyNames()) {
		bytes += textCopies * escapedBytes(name)
		if bytes-paced >= chunkBytes {
			paced = bytes
			if err := pace(bytes); err != nil {
				return 0, err
			}
		}
	}
	return bytes, nil
}
