package fn

import "github.com/hivellm/nexus/graph/value"

// loadCSVFunctions are called only outside of LOAD CSV. Within it, the binder reads their values from the row.
func loadCSVFunctions() []*Function {
	outside := func(*Context, []value.Value) (value.Value, error) { return value.Null, nil }
	return []*Function{define("linenumber", Integer, nil, outside), define("file", Text, nil, outside)}
}
