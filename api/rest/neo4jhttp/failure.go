package neo4jhttp

import (
	"errors"
	"net/http"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/txn/tx"
)

const codeInvalidFormat = "Neo.ClientError.Request.InvalidFormat"

// failure is an error as clients see it.
type failure struct {
	neo4jError
	// status is that of the response in both interfaces; 0 if each has its own.
	status int
	// recorded is what the audit log shows.
	recorded *apierror.Error
}

// Error implements error.
func (f *failure) Error() string { return f.Code + ": " + f.Message }

func newFailure(recorded apierror.Code, status int, code, message string) *failure {
	return &failure{neo4jError{code, message}, status, &apierror.Error{Code: recorded}}
}

var (
	errAfterLostBatches = newFailure(apierror.QuerySemantic, 0, "Neo.ClientError.Statement.SemanticError",
		"A statement has not written all of its batches, so the statements after it were not run")
	errNoTx = newFailure(apierror.NotFound, http.StatusNotFound, neostatus.CodeNoTx,
		"Unrecognized transaction id: the transaction was not found. It has ended, expired or was lost with the leader, or another key began it")
	errTimedOut = newFailure(apierror.QueryLimitExceeded, 0, neostatus.CodeTimedOut,
		"The transaction has been terminated. It took longer than its maximum execution time and was rolled back")
	errImpersonation = newFailure(apierror.BadRequest, 0, neostatus.CodeOf(apierror.FunctionNotAllowed),
		"Impersonation (impersonatedUser) is not supported: use a key of the other user")
)

// notAcceptable is the failure of a request that accepts none of an interface's media types.
func notAcceptable(message string) *failure {
	return newFailure(apierror.BadRequest, http.StatusNotAcceptable, neostatus.CodeInvalid, message)
}

// failureOf returns the failure for an error of this package or of the service.
func (x *Exchange) failureOf(err error) *failure {
	var f failure
	if known, ok := errors.AsType[*failure](err); ok {
		f = *known
	} else if refused := x.Service.Explain(err); isEnded(refused) {
		f = *errNoTx
	} else {
		f = failure{neo4jError: neo4jError(neostatus.Translate(refused)), recorded: refused}
		if f.Code == neostatus.CodeNoDatabase {
			f.status = http.StatusNotFound
		}
	}
	if x.tx.applied {
		f.Message = strings.TrimSuffix(f.Message, ".") + ". An earlier statement committed its own batches, and those changes are not rolled back"
		if neostatus.Retried(f.Code) {
			f.Code = neostatus.CodeOf(apierror.AnswerLost)
		}
	}
	return &f
}

// isEnded reports whether an error says that another request has ended the transaction. It may come from another node, and
// then has no cause.
func isEnded(e *apierror.Error) bool {
	return e.Code == apierror.NotFound && (e.Detail == apierror.Sentence(tx.ErrEnded.Error()) || e.Detail == apierror.Sentence(tx.ErrEnding.Error()))
}

// ErrorsOf returns the body for a request that was not admitted.
func ErrorsOf(e *apierror.Error) any {
	f := neo4jError(neostatus.Translate(e))
	if e.Code == apierror.NotFound { // the path, since no database has been looked up yet
		f = neo4jError{neostatus.CodeInvalid, e.Detail + ": name a database, such as neo4j, and use /db/{name}/tx or /db/{name}/query/v2"}
	}
	return neo4jErrors{[]neo4jError{f}}
}
