package cypher

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// maxInnerBytes is the estimated size of the queries that are kept for one run.
const maxInnerBytes = 1 << 20

// innerQueries prepares the queries that run inside one run, and keeps them, since each row often runs the same one.
type innerQueries struct {
	procedures fn.Procedures
	kept       map[string]*exec.Prepared
	bytes      int64
}

func (i *innerQueries) prepare(text string, given []string, pace Checkpoint) (*exec.Prepared, error) {
	if known := i.kept[text]; known != nil && sees(known.Query, given) {
		return known, nil
	}
	tree, err := parse.Parse(text)
	if err != nil {
		return nil, err
	}
	bound, err := bind.Paced(tree, i.procedures, pace, given...)
	if err != nil {
		return nil, err
	}
	prepared := &exec.Prepared{Query: bound}
	size := queryOverheadBytes + perTextByte*int64(len(text))
	i.bytes += size
	if i.kept == nil || i.bytes > maxInnerBytes {
		i.kept = map[string]*exec.Prepared{}
		i.bytes = size
	}
	if size <= maxInnerBytes {
		i.kept[text] = prepared
	}
	return prepared, nil
}

// sees reports whether a query was prepared for variables with these names.
func sees(q *bind.Query, given []string) bool {
	return slices.EqualFunc(q.Given, given, func(symbol *bind.Symbol, name string) bool { return symbol.Name == name })
}
