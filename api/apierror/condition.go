package apierror

import (
	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// conditions holds the conditions of the sentinels that have one.
var conditions = map[error]*ast.Condition{
	tx.ErrSchemaAfterData: ast.NewCondition(ast.ConditionSchemaAndData, "Schema modification", "Write query"),
	tx.ErrDataAfterSchema: ast.NewCondition(ast.ConditionSchemaAndData, "Write query", "Schema modification"),
	fsm.ErrDatabaseExists: ast.NewCondition(ast.ConditionDatabaseExists),
	lock.ErrDeadlock:      ast.NewCondition(ConditionDeadlock),
}

// Conditions of errors that concern locks.
const (
	ConditionDeadlock = "Deadlock"
	// ConditionLockWait means that a statement was ended, or ran out of time, while it waited for a lock.
	ConditionLockWait = "LockWait"
)

// ConditionExplicitTransaction is that of CALL { … } IN TRANSACTIONS in an explicit transaction.
const ConditionExplicitTransaction = "ExplicitTransaction"

// whileWaiting returns an error that ended a wait for a lock, if it is a time limit or a kill.
func whileWaiting(e *Error) *Error {
	if e.Code != QueryLimitExceeded && e.Code != QueryKilled {
		return e
	}
	marked := *e
	marked.More.Condition = ast.NewCondition(ConditionLockWait)
	marked.Hint = "It was waiting for a lock of another transaction, which SHOW TRANSACTIONS names"
	return &marked
}

// WaitedForLock reports whether the error ended a wait for a lock.
func (e *Error) WaitedForLock() bool {
	return e.More.Condition != nil && e.More.Condition.Name == ConditionLockWait
}

// ReadOnly returns the error for a write where the client has asked to read only.
func ReadOnly(format string, args ...any) *Error {
	e := New(BadRequest, format, args...)
	e.More.Condition = ast.NewCondition(ast.ConditionReadOnly)
	return e
}

// NoDatabase returns the error for a database that the tenant does not have.
func NoDatabase(name string) *Error {
	e := New(NotFound, "The database %q does not exist", name)
	e.More.Condition = ast.NewCondition(ast.ConditionNoDatabase, name)
	return e
}
