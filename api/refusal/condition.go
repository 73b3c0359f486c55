package refusal

import (
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// conditions holds the conditions of the sentinels that have one.
var conditions = map[error]*ast.Condition{
	tx.ErrSchemaAfterData: ast.NewCondition(ast.ConditionSchemaAndData),
	tx.ErrDataAfterSchema: ast.NewCondition(ast.ConditionSchemaAndData),
	fsm.ErrDatabaseExists: ast.NewCondition(ast.ConditionDatabaseExists),
}

// ReadOnly returns the error for a write where the client has asked to read only.
func ReadOnly(format string, args ...any) *Error {
	e := New(BadRequest, format, args...)
	e.More.Condition = ast.NewCondition(ast.ConditionReadOnly)
	return e
}
