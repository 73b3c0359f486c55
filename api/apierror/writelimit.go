package apierror

import "github.com/hivellm/nexus/graph"

// explainWriteLimit explains a limit of a write, a record or a database. Splitting the write helps only with the first kind.
func explainWriteLimit(e *graph.LimitError) *Error {
	remedy := "split the write, for example by passing fewer rows to UNWIND"
	switch e.Limit {
	case graph.LimitNameBytes:
		return New(QueryLimitExceeded, "A name may have at most %d bytes, but one has %d", e.Max, e.Found)
	case graph.LimitIndexBytes:
		remedy = "write less at once, or drop indexes that cover large values"
	case graph.LimitIndexes:
		remedy = "drop an index or a uniqueness constraint, or use another database"
	case graph.LimitConstraints:
		remedy = "drop a constraint, or use another database"
	case "property bytes":
		remedy = "store a shorter value, or divide it among several nodes"
	case "record bytes":
		remedy = "move some properties of the node or relationship to another node"
	case "labels", "relationship types", "property keys":
		remedy = "keep what varies in the values of properties instead of in names, or use another database"
	}
	return New(QueryLimitExceeded, "%s; %s", Sentence(e.Error()), remedy)
}
