package neostatus

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher"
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
	condition(apierror.ConditionUndefinedVariable): {"", "Variable `{0}` not defined"},
	condition(apierror.ConditionUnknownFunction):   {"", "Unknown function '{0}'"},
	condition(apierror.ConditionUnknownProcedure):  {codeNoCall, "There is no procedure with the name `{0}` registered for this database instance. {message}"},
	condition(apierror.ConditionMissingParameter):  {"", "Expected parameter(s): {0}"},
	condition(apierror.ConditionCallFailed):        {codeCallFailed, "Failed to invoke {0} `{1}`: Caused by: {message}"},
	condition(apierror.ConditionValidationFailed):  {codeCallFailed, "Failed to invoke {0} `{1}`: Caused by: java.lang.RuntimeException: {message}"},
	condition(apierror.ConditionNoSearchIndex): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: java.lang.IllegalArgumentException: There is no such {1} schema index: {2}",
	},
	condition(apierror.ConditionSearchFailed): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: java.lang.IllegalArgumentException: {message}",
	},
	condition(apierror.ConditionSearchSyntax): {
		codeCallFailed, "Failed to invoke procedure `{0}`: Caused by: org.apache.lucene.queryparser.classic.ParseException: {message}",
	},
	condition(apierror.ConditionNoIndex): {schemaError + "IndexNotFound", "No such index: {message}"},

	condition(apierror.ConditionFileFailed): {statementError + "ExternalResourceFailed", "Couldn't load the external resource: {message}"},

	condition(apierror.ConditionTypeMismatch):   {statementError + "SyntaxError", "Type mismatch: {message}"},
	condition(apierror.ConditionWrongType):      {statementError + "TypeError", ""},
	condition(apierror.ConditionWrongArgument):  {statementError + "ArgumentError", ""},
	condition(apierror.ConditionInvalidRegex):   {statementError + "SemanticError", "Invalid Regex: {message}"},
	condition(apierror.ConditionUnreadableText): {statementError + "SyntaxError", "Text cannot be parsed: {message}"},

	condition(apierror.ConditionOverflow):       {statementError + "ArithmeticError", "long overflow: {message}"},
	condition(apierror.ConditionNotStorable):    {"", "Property values can only be of primitive types or arrays thereof. Encountered: {0}. ({message})"},
	condition(apierror.ConditionUnstorableItem): {"", "Collections containing {0} can not be stored in properties. ({message})"},

	condition(apierror.ConditionNotUnique):       {"", "{0}({1}) already exists with {2} and {3}"},
	condition(apierror.ConditionMissingProperty): {"", "{0}({1}) with {2} must have the property `{3}`"},
	condition(apierror.ConditionConnectedNode): {
		"", "Cannot delete node<{0}>, because it still has relationships. To delete this node, you must first delete its relationships.",
	},

	condition(apierror.ConditionEquivalentRule):      {schemaError + "EquivalentSchemaRuleAlreadyExists", "An equivalent {0} already exists, '{1}'."},
	condition(apierror.ConditionIndexNameTaken):      {schemaError + "IndexWithNameAlreadyExists", "There already exists an index called '{0}'."},
	condition(apierror.ConditionConstraintNameTaken): {schemaError + "ConstraintWithNameAlreadyExists", "There already exists a constraint called '{0}'."},
	condition(apierror.ConditionAlreadyIndexed):      {schemaError + "IndexAlreadyExists", "There already exists an index on these properties: `{0}`"},
	condition(apierror.ConditionAlreadyConstrained):  {schemaError + "ConstraintAlreadyExists", "Constraint already exists: `{0}` is on the same properties"},
	condition(apierror.ConditionIndexedByConstraint): {
		schemaError + "ConstraintAlreadyExists", "There is a uniqueness constraint on these properties, `{0}`, so an index is already created that matches this.",
	},
	condition(apierror.ConditionDuplicatesExist): {
		schemaFailure + "ConstraintCreationFailed", "Unable to create Constraint( name='{0}' ):\nBoth {1}({2}) and {1}({3}) have the {4} and {5}",
	},
	condition(apierror.ConditionViolationsExist):    {schemaFailure + "ConstraintCreationFailed", "Unable to create Constraint( name='{0}' ):\n{message}"},
	condition(apierror.ConditionNoIndexToDrop):      {schemaFailure + "IndexDropFailed", "Unable to drop index called `{0}`. There is no such index."},
	condition(apierror.ConditionNoConstraintToDrop): {schemaFailure + "ConstraintDropFailed", "Unable to drop constraint `{0}`: No such constraint {0}."},
	condition(apierror.ConditionOwnedIndex):         {schemaFailure + "IndexDropFailed", "Unable to drop index: Index belongs to constraint: `{0}`"},

	condition(apierror.ConditionReadOnly):       {statementError + "AccessMode", "Writing in read access mode not allowed. {message}"},
	condition(apierror.ConditionSchemaAndData):  {"Neo.ClientError.Transaction.ForbiddenDueToTransactionType", "Tried to execute {0} after executing {1}: {message}"},
	condition(apierror.ConditionDatabaseExists): {"Neo.ClientError.Database.ExistingDatabaseFound", "Database name or alias already exists. {message}"},
	condition(apierror.ConditionNoDatabase):     {"", "Database does not exist. Database name: '{0}'."},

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
