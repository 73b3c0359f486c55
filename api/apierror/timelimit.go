package apierror

import "fmt"

// The limits of one query, as Quota names them.
const (
	LimitTimeout = "timeout_ms"
	LimitQueryMs = "max_query_ms"
	LimitRows    = "max_result_rows"
	LimitMemory  = "max_query_memory_bytes"
)

const hintTime = "the limit includes time spent waiting for the leader, for other writes to the database, and for a processor"

// TimeLimitError says that a query exceeded its own timeout_ms or its tenant's max_query_ms.
type TimeLimitError struct {
	Name string
	Ms   uint64
}

// Error implements error.
func (e *TimeLimitError) Error() string {
	return fmt.Sprintf("the query exceeded its limit %s of %d", e.Name, e.Ms)
}
