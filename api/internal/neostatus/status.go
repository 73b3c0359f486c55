package neostatus

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// status is what Neo4j reports for an error.
type status struct {
	// code is "" where failureCodes has the right one.
	code string
	// message has the words of Neo4j's message that programs match; "" keeps ours. {0} to {9} stand for the arguments
	// of a condition, and {message} for our message.
	message string
}

// subject is what selects a status: the name of one of an error's attributes, and its value.
type subject struct{ attribute, value string }

func condition(name string) subject { return subject{"condition", name} }
func detail(name string) subject    { return subject{"detail", name} }
func errorType(name string) subject { return subject{"type", name} }
func limit(name string) subject     { return subject{"limit", name} }

const (
	statementError = "Neo.ClientError.Statement."
	schemaError    = "Neo.ClientError.Schema."
	schemaFailure  = "Neo.DatabaseError.Schema."
	codeCallFailed = "Neo.ClientError.Procedure.ProcedureCallFailed"
	codeNoCall     = "Neo.ClientError.Procedure.ProcedureNotFound"
)

// statuses holds every error for which Neo4j has a closer code than that of failureCodes, or a message that programs match.
// The codes are those of Neo4j 5's Status.java. Drivers retry none but that of a deadlock.
var statuses = map[subject]status{
	condition(ast.ConditionUndefinedVariable): {"", "Variable `{0}` not defined"},
	condition(ast.ConditionUnknownFunction):   {"", "Unknown function '{0}'"},
	condition(ast.ConditionUnknownProcedure):  {codeNoCall, "There is no procedure with the name `{0}` registered for this database instance. {message}"},
	condition(ast.ConditionMissingParameter):  {"", "Expected parameter(s): {0}"},
	condition(ast.ConditionCallFailed):        {codeCallFailed, "Failed to invoke {0} `{1}`: Caused by: {message}"},
	condition(ast.ConditionValidationFailed):  {codeCallFailed, "Failed to invoke {0} `{1}`: Caused by: java.lang.RuntimeException: {message}"},
	condition(ast.ConditionNoSearchIndex): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: java.lang.IllegalArgumentException: There is no such {1} schema index: {2}",
	},
	condition(ast.ConditionSearchFailed): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: java.lang.IllegalArgumentException: {message}",
	},
	condition(ast.ConditionSearchSyntax): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: org.apache.lucene.queryparser.classic.ParseException: {message}",
	},
	condition(ast.ConditionNoIndex): {schemaError + "IndexNotFound", "No such index: {message}"},

	condition(ast.ConditionFileFailed): {statementError + "ExternalResourceFailed", "Couldn't load the external resource: {message}"},

	condition(ast.ConditionTypeMismatch):   {statementError + "SyntaxError", "Type mismatch: {message}"},
	condition(ast.ConditionWrongType):      {statementError + "TypeError", ""},
	condition(ast.ConditionWrongArgument):  {statementError + "ArgumentError", ""},
	condition(ast.ConditionInvalidRegex):   {statementError + "SemanticError", "Invalid Regex: {message}"},
	condition(ast.ConditionUnreadableText): {statementError + "SyntaxError", "Text cannot be parsed: {message}"},

	condition(ast.ConditionOverflow):       {statementError + "ArithmeticError", "long overflow: {message}"},
	condition(ast.ConditionNotStorable):    {"", "Property values can only be of primitive types or arrays thereof. Encountered: {0}. ({message})"},
	condition(ast.ConditionUnstorableItem): {"", "Collections containing {0} can not be stored in properties. ({message})"},

	condition(ast.ConditionNotUnique):       {"", "{0}({1}) already exists with {2} and {3}"},
	condition(ast.ConditionMissingProperty): {"", "{0}({1}) with {2} must have the property `{3}`"},
	condition(ast.ConditionConnectedNode): {
		"", "Cannot delete node<{0}>, because it still has relationships. To delete this node, you must first delete its relationships.",
	},

	condition(ast.ConditionEquivalentRule):      {schemaError + "EquivalentSchemaRuleAlreadyExists", "An equivalent {0} already exists, '{1}'."},
	condition(ast.ConditionIndexNameTaken):      {schemaError + "IndexWithNameAlreadyExists", "There already exists an index called '{0}'."},
	condition(ast.ConditionConstraintNameTaken): {schemaError + "ConstraintWithNameAlreadyExists", "There already exists a constraint called '{0}'."},
	condition(ast.ConditionAlreadyIndexed):      {schemaError + "IndexAlreadyExists", "There already exists an index on these properties: `{0}`"},
	condition(ast.ConditionAlreadyConstrained):  {schemaError + "ConstraintAlreadyExists", "Constraint already exists: `{0}` is on the same properties"},
	condition(ast.ConditionIndexedByConstraint): {
		schemaError + "ConstraintAlreadyExists", "There is a uniqueness constraint on these properties, `{0}`, so an index is already created that matches this.",
	},
	condition(ast.ConditionDuplicatesExist): {
		schemaFailure + "ConstraintCreationFailed", "Unable to create Constraint( name='{0}' ):\nBoth {1}({2}) and {1}({3}) have the {4} and {5}",
	},
	condition(ast.ConditionViolationsExist):    {schemaFailure + "ConstraintCreationFailed", "Unable to create Constraint( name='{0}' ):\n{message}"},
	condition(ast.ConditionNoIndexToDrop):      {schemaFailure + "IndexDropFailed", "Unable to drop index called `{0}`. There is no such index."},
	condition(ast.ConditionNoConstraintToDrop): {schemaFailure + "ConstraintDropFailed", "Unable to drop constraint `{0}`: No such constraint {0}."},
	condition(ast.ConditionOwnedIndex):         {schemaFailure + "IndexDropFailed", "Unable to drop index: Index belongs to constraint: `{0}`"},

	condition(ast.ConditionReadOnly):       {statementError + "AccessMode", "Writing in read access mode not allowed. {message}"},
	condition(ast.ConditionSchemaAndData):  {"Neo.ClientError.Transaction.ForbiddenDueToTransactionType", "Tried to execute {0} after executing {1}: {message}"},
	condition(ast.ConditionDatabaseExists): {"Neo.ClientError.Database.ExistingDatabaseFound", "Database name or alias already exists. {message}"},
	condition(ast.ConditionNoDatabase):     {"", "Database does not exist. Database name: '{0}'."},

	condition(apierror.ConditionExplicitTransaction): { // on this code and these words, libraries send the query again by itself
		"Neo.DatabaseError.Transaction.TransactionStartFailed",
		"A query with 'CALL { ... } IN TRANSACTIONS' can only be executed in an implicit transaction, but tried to execute in an explicit transaction.",
	},

	condition(apierror.ConditionDeadlock): {"Neo.TransientError.Transaction.DeadlockDetected", ""},
	condition(apierror.ConditionLockWait): {"Neo.ClientError.Transaction.LockClientStopped", "The transaction has been terminated. {message}"},

	detail("ProcedureNotFound"): {codeNoCall, ""},
	detail("SchemaNotFound"):    {schemaError + "IndexNotFound", ""},
	detail("UnexpectedSyntax"):  {"", "Invalid input: {message}"},
	detail("DivisionByZero"):    {statementError + "ArithmeticError", "/ by zero"},

	errorType(cypher.ArgumentError):   {statementError + "ArgumentError", ""},
	errorType(cypher.ArithmeticError): {statementError + "ArithmeticError", ""},
	errorType(cypher.EntityNotFound):  {statementError + "EntityNotFound", ""},

	limit(apierror.LimitTimeout): {CodeTimedOut, "The transaction has been terminated. {message}"},
	limit(apierror.LimitQueryMs): {"Neo.ClientError.Transaction.TransactionTimedOut", "The transaction has been terminated. {message}"},
	limit(apierror.LimitMemory):  {"Neo.ClientError.General.TransactionOutOfMemoryError", ""},
}

// statusOf returns the closest status of an error with the arguments of its message; the zero status if there is none.
func statusOf(e *apierror.Error) (status, []string) {
	if c := e.More.Condition; c != nil {
		if s, ok := statuses[condition(c.Name)]; ok { // a newer node may know more of them
			return s, c.Arguments
		}
	}
	switch {
	case e.Code == apierror.QueryLimitExceeded:
		return statuses[limit(e.Quota)], nil
	case e.Cypher != nil:
		return cmp.Or(statuses[detail(e.Cypher.Detail)], statuses[errorType(e.Cypher.Type)]), nil
	}
	return status{}, nil
}

// Translate returns an error of the service as Neo4j would report it. Neo4j has no fields for the hint and the place in the
// query, so the message gets them.
func Translate(e *apierror.Error) Failure {
	s, arguments := statusOf(e)
	f := Failure{cmp.Or(s.code, failureCodes[e.Code], failureCodes[apierror.Internal]), s.fill(e, arguments)}
	if e.Hint != "" {
		f.Message += " (" + e.Hint + ")"
	}
	if at := e.Position; at != nil && e.Code == apierror.QuerySyntax {
		f.Message += fmt.Sprintf(" (line %d, column %d (offset: %d))", at.Line, at.Column, at.Offset)
	}
	return f
}

// fill returns the message. It replaces in one pass, so that a user's text is never taken for a placeholder.
func (s status) fill(e *apierror.Error, arguments []string) string {
	template := s.message
	switch {
	case template == "":
		return e.Detail
	case e.More.Batches > 0 && !strings.Contains(template, "{message}"):
		template += ": {message}" // it says what was committed
	}
	pairs := []string{"{message}", e.Detail}
	for i, argument := range arguments {
		pairs = append(pairs, "{"+strconv.Itoa(i)+"}", argument)
	}
	return strings.NewReplacer(pairs...).Replace(template)
}
