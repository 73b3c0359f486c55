package cypher

// Effect is what a query does when it runs. EXPLAIN and PROFILE have the effect of the query after them, although EXPLAIN
// does not run it: programs send EXPLAIN to find out whether a query would write.
type Effect uint8

// The effects, which are Neo4j's query types.
const (
	EffectRead      Effect = iota // changes nothing
	EffectWrite                   // may change the graph, and has no columns
	EffectReadWrite               // may change the graph, and has columns
	EffectSchema                  // creates or drops an index, a constraint or a database
)

// Effect returns what the query does.
func (q *Query) Effect() Effect {
	switch root := q.bound.Root; {
	case q.bound.Schema != nil || q.bound.Defines:
		return EffectSchema
	case !q.bound.Updates:
		return EffectRead
	case len(root.Parts[0].Columns) == 0:
		return EffectWrite
	}
	return EffectReadWrite
}
