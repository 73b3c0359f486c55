package show

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// The listings have the columns of Cypher 25 and the values of Cypher 5. A query sees them through in5 or in25.

// columnsOf25 are the columns that Cypher 5 lacks. YIELD can name them without the prefix too.
var columnsOf25 = []string{
	"enforcedLabel", "classification", "currentQueryProgress",
	"currentPropertyShardReplicas", "requestedPropertyShardReplicas", "shardTxnLag", "graphShards", "propertyShards", "defaultLanguage",
}

func (l *Listing) in5() *Listing {
	isNew := func(i int) bool { return slices.Contains(columnsOf25, l.Columns[i]) }
	older := *l
	older.Brief, older.Starred = slices.DeleteFunc(slices.Clone(l.Brief), isNew), slices.DeleteFunc(slices.Clone(l.Starred), isNew)
	return &older
}

func (l *Listing) in25() *Listing {
	newer := *l
	newer.Rows = func(c *fn.Context, names []string, yield func([]value.Value) error) error {
		return l.Rows(c, names, func(row []value.Value) error {
			for i, column := range l.Columns {
				if convert := valuesIn25[column]; convert != nil && !row[i].IsNull() {
					row[i] = convert(row[i])
				}
			}
			return yield(row)
		})
	}
	return &newer
}

// valuesIn25 converts the values of the columns that differ, by their names.
var valuesIn25 = map[string]func(value.Value) value.Value{
	"startTime": momentOf, "currentQueryStartTime": momentOf,
	"type": func(v value.Value) value.Value {
		switch v.Str() {
		case "UNIQUENESS":
			return value.String("NODE_PROPERTY_UNIQUENESS")
		case "RELATIONSHIP_UNIQUENESS":
			return value.String("RELATIONSHIP_PROPERTY_UNIQUENESS")
		}
		return v
	},
}

func momentOf(text value.Value) value.Value {
	t, _ := time.Parse(time.RFC3339, text.Str()) // started has written it
	return moment(t)
}
