package fsm

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// A schema is kept from minColdSchemaBytes on, where reading it takes longer than a write. All together have at most maxColdSchemaBytes.
const minColdSchemaBytes, maxColdSchemaBytes = 32 << 10, 16 << 20

// coldSchemas keeps the large schemas of the cold databases that were written last, the latest first.
type coldSchemas []coldSchema

type coldSchema struct {
	place  place
	schema *graph.ColdSchema
	bytes  uint64
}

// take removes and returns the schema of a database, or nil.
func (c *coldSchemas) take(p place) (s *graph.ColdSchema) {
	if i := slices.IndexFunc(*c, func(kept coldSchema) bool { return kept.place == p }); i >= 0 {
		s = (*c)[i].schema
		*c = slices.Delete(*c, i, i+1)
	}
	return s
}

// put adds a schema after take. It may be nil.
func (c *coldSchemas) put(p place, s *graph.ColdSchema) {
	if s == nil {
		return
	}
	bytes := s.MemoryBytes()
	if bytes < minColdSchemaBytes || bytes > maxColdSchemaBytes {
		return
	}
	*c = slices.Insert(*c, 0, coldSchema{p, s, bytes})
	for i := 1; i < len(*c); i++ {
		bytes += (*c)[i].bytes
		if bytes > maxColdSchemaBytes {
			*c = slices.Delete(*c, i, len(*c))
		}
	}
}
