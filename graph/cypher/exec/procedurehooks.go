package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// Changes returns the counts of what the statement has changed so far, for procedures that report them.
func (r *run) Changes() value.Value { return r.stats.changes() }

// Condition lets a procedure that catches the error of an inner query describe it.
func (e *innerFailure) Condition() *ast.Condition { return e.condition }
