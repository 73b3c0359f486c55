package cypher

import (
	"slices"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxMetadataCharacters bounds the keys and values that tx.setMetaData takes, as in Neo4j.
	maxMetadataCharacters = 2047
	// maxMetadataSpread is more than the memory of any such map. A larger one is refused without being read.
	maxMetadataSpread = 256 << 10
)

// metadataSetter is a server that keeps the metadata of transactions.
type metadataSetter interface {
	// SetMetadata replaces what fn.Server.Metadata returns, until the transaction ends.
	SetMetadata(*value.Map)
}

// metadataProcedures read and replace what the client says about its transaction.
func metadataProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		oneRow("tx.getMetaData", "what the client says about the transaction", []string{"metadata"}, func(c *fn.Context) []value.Value {
			if c.Server == nil {
				return nil
			}
			return []value.Value{value.MapOf(c.Server.Metadata())}
		}),
		{
			Name: "tx.setMetaData", Description: "no rows; replaces the metadata of the transaction", Server: true, Volatile: true,
			Params: []fn.Param{{Name: "data", Types: fn.Map}}, Call: setMetadata,
		},
	}
}

func setMetadata(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	data := args[0]
	server, keeps := c.Server.(metadataSetter)
	switch {
	case data.IsNull():
		return invalid("the metadata cannot be null: {} removes it")
	case data.Spread() > maxMetadataSpread || characters(data.Map()) > maxMetadataCharacters:
		return invalid("the keys and values of the metadata can have at most %d characters", maxMetadataCharacters)
	case refersToGraph(data):
		return invalid("the metadata cannot contain nodes, relationships or paths: give their ids or properties")
	case c.Server == nil: // nothing can read metadata either
		return nil
	case !keeps:
		return invalid("this server does not support tx.setMetaData")
	}
	server.SetMetadata(data.Detach().Map())
	return c.Worked(data)
}

// characters counts the characters of a map's keys and values. A value that is not a string counts as JSON.
func characters(m *value.Map) (count int) {
	for i := range m.Len() {
		key, v := m.At(i)
		count += utf8.RuneCountInString(key)
		if v.Kind() == value.KindString {
			count += utf8.RuneCountInString(v.Str())
		} else {
			count += utf8.RuneCount(value.AppendJSON(nil, v))
		}
	}
	return count
}

func refersToGraph(v value.Value) bool {
	switch v.Kind() {
	case value.KindList:
		return slices.ContainsFunc(v.List(), refersToGraph)
	case value.KindMap:
		for i := range v.Map().Len() {
			if _, item := v.Map().At(i); refersToGraph(item) {
				return true
			}
		}
	}
	return (fn.Entity | fn.Path).Has(v.Kind())
}
