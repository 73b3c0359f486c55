package apierror

// Condition says what went wrong more exactly than openCypher's type and detail do, for a frontend that has its own code
// and message for it. Immutable.
type Condition struct {
	Name string
	// Arguments are what the comment of the name lists. They may hold the user's data, so they are never logged.
	Arguments []string
}

// NewCondition returns a condition with its arguments.
func NewCondition(name string, arguments ...string) *Condition {
	return &Condition{Name: name, Arguments: arguments}
}

// The names of conditions, each with its arguments. They are sent between nodes and must not change.
const (
	ConditionUndefinedVariable = "UndefinedVariable" // name
	ConditionUnknownFunction   = "UnknownFunction"   // name
	ConditionUnknownProcedure  = "UnknownProcedure"  // name
	ConditionMissingParameter  = "MissingParameter"  // name
	ConditionCallFailed        = "CallFailed"        // "function" or "procedure", name
	ConditionValidationFailed  = "ValidationFailed"  // "function" or "procedure", name
	ConditionNoSearchIndex     = "NoSearchIndex"     // procedure, "fulltext" or "vector", index
	ConditionSearchFailed      = "SearchFailed"      // procedure
	ConditionSearchSyntax      = "SearchSyntax"      // procedure
	ConditionFileFailed        = "FileFailed"
	ConditionNoIndex           = "NoIndex"

	ConditionTypeMismatch   = "TypeMismatch" // found before the query runs
	ConditionWrongType      = "WrongType"
	ConditionWrongArgument  = "WrongArgument"
	ConditionInvalidRegex   = "InvalidRegex"
	ConditionUnreadableText = "UnreadableText" // of a temporal value

	ConditionOverflow       = "Overflow"
	ConditionNotStorable    = "NotStorable"    // what was found, as Neo4j writes it
	ConditionUnstorableItem = "UnstorableItem" // "null values" or "collections"

	ConditionNotUnique       = "NotUnique"       // "Node" or "Relationship", id, label or type, properties with values
	ConditionMissingProperty = "MissingProperty" // "Node" or "Relationship", id, label or type, key
	ConditionConnectedNode   = "ConnectedNode"   // id

	ConditionEquivalentRule      = "EquivalentRule"      // "index" or "constraint", name
	ConditionIndexNameTaken      = "IndexNameTaken"      // name
	ConditionConstraintNameTaken = "ConstraintNameTaken" // name
	ConditionAlreadyIndexed      = "AlreadyIndexed"      // name of the index
	ConditionAlreadyConstrained  = "AlreadyConstrained"  // name of the constraint
	ConditionIndexedByConstraint = "IndexedByConstraint" // name of the constraint
	ConditionDuplicatesExist     = "DuplicatesExist"     // constraint, "Node" or "Relationship", two ids, label or type, properties with values
	ConditionViolationsExist     = "ViolationsExist"     // constraint
	ConditionNoIndexToDrop       = "NoIndexToDrop"       // name
	ConditionNoConstraintToDrop  = "NoConstraintToDrop"  // name
	ConditionOwnedIndex          = "OwnedIndex"          // name of the constraint

	ConditionReadOnly       = "ReadOnly"
	ConditionSchemaAndData  = "SchemaAndData" // Neo4j's words for the kinds of the statement and of an earlier one
	ConditionDatabaseExists = "DatabaseExists"
	ConditionNoDatabase     = "NoDatabase" // name
)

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
	marked.More.Condition = NewCondition(ConditionLockWait)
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
	e.More.Condition = NewCondition(ConditionReadOnly)
	return e
}

// NoDatabase returns the error for a database that the tenant does not have.
func NoDatabase(name string) *Error {
	e := New(NotFound, "The database %q does not exist", name)
	e.More.Condition = NewCondition(ConditionNoDatabase, name)
	return e
}
