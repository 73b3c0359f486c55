package body

import (
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// MaxQueryBytes is the maximum length of a query (R7).
const MaxQueryBytes = 2 << 20

// Cypher is the body of POST /cypher. Absent fields have zero values.
type Cypher struct {
	Query          string
	Parameters     *value.Map
	Database       string
	DatabaseID     string
	Consistency    string
	Bookmark       string
	MaxStalenessMs int64
	TimeoutMs      int64
}

// maxMs is the longest duration in milliseconds that fits a time.Duration.
const maxMs = math.MaxInt64 / 1_000_000

// ParseCypher reads the body of POST /cypher. Errors are a [*Fault], or those of interrupt.
func ParseCypher(data []byte, interrupt func() error) (Cypher, error) {
	o, err := Parse(data, interrupt)
	if err != nil {
		return Cypher{}, err
	}
	c := Cypher{
		Query:          o.RequiredText("query"),
		Database:       o.Name("database"),
		DatabaseID:     o.Name("database_id"),
		Consistency:    o.Text("consistency"),
		Bookmark:       o.Text("bookmark"),
		MaxStalenessMs: o.Integer("max_staleness_ms", 1, maxMs),
		TimeoutMs:      o.Integer("timeout_ms", 1, maxMs),
	}
	if len(c.Query) > MaxQueryBytes {
		o.Refuse("query", "is larger than %d bytes", MaxQueryBytes)
	}
	if o.Has("parameters") && o.Has("params") {
		o.Refuse("params", "is an alias of \"parameters\": send only one of them")
	}
	c.Parameters = o.Map("parameters")
	if more := o.Map("params"); more != nil {
		c.Parameters = more
	}
	if err := o.End(); err != nil {
		return Cypher{}, err
	}
	return c, nil
}
