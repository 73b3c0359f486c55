package cypher

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// embeddingProcedures store vectors. They do what SET does; programs for Neo4j call them.
func embeddingProcedures() []*fn.Procedure {
	node := fn.Param{Name: "node", Types: fn.Node}
	relationship := fn.Param{Name: "relationship", Types: fn.Relationship}
	key := fn.Param{Name: "key", Types: fn.Text}
	vector := fn.Param{Name: "vector", Types: fn.List | fn.Vector}
	return []*fn.Procedure{
		{
			Name: "db.create.setNodeVectorProperty", Description: "sets a property of a node to a list of floats", Writes: true,
			Params: []fn.Param{node, key, vector}, Check: prepareEmbedding, Query: `SET node[key] = toFloatList(vector)`,
		}, {
			Name: "db.create.setRelationshipVectorProperty", Description: "sets a property of a relationship to a list of floats", Writes: true,
			Params: []fn.Param{relationship, key, vector}, Check: prepareEmbedding, Query: `SET relationship[key] = toFloatList(vector)`,
		}, {
			Name: "db.create.setVectorProperty", Description: "sets a property of a node to a list of floats, and returns the node", Writes: true,
			Params: []fn.Param{node, key, vector}, Columns: []string{"node"}, Check: prepareEmbedding, Query: `SET node[key] = toFloatList(vector) RETURN node`,
		},
	}
}

// prepareEmbedding checks the vector among the arguments, and rounds its numbers to 32 bits.
func prepareEmbedding(c *fn.Context, args []value.Value) error {
	if err := checkEmbedding(args); err != nil {
		return err
	}
	rounded, ok := fn.Floats(args[2])
	if !ok {
		return invalid("it needs a vector of numbers that are finite in 32 bits")
	}
	list, err := c.ListOf(len(rounded), func(i int) (value.Value, error) { return value.Float(float64(rounded[i])), nil })
	args[2] = list
	return err
}

// checkEmbedding refuses what is no vector.
func checkEmbedding(args []value.Value) error {
	v := args[2]
	if v.Kind() == value.KindVector {
		return nil
	}
	valid := !args[0].IsNull() && !v.IsNull() && v.Len() > 0
	for i := 0; valid && i < v.Len(); i++ {
		x, isNumber := v.Item(i).Number()
		valid = isNumber && !math.IsNaN(x) && !math.IsInf(x, 0)
	}
	if valid {
		return nil
	}
	return &fn.Error{Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: "it needs an entity, and a vector of finite numbers"}
}
