package exec

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// fail returns a runtime error at a position in the query. Its line and column are set when it leaves the package.
func fail(at ast.Node, typ, detail, format string, args ...any) error {
	e := &ast.Error{Type: typ, Phase: ast.PhaseRuntime, Detail: detail, Message: fmt.Sprintf(format, args...)}
	if at != nil {
		e.Offset = at.Pos().Start
	}
	return e
}

// wrongArgument marks an error that Neo4j reports as an ArgumentError.
func wrongArgument(err error) error {
	return ast.WithCondition(err, apierror.NewCondition(apierror.ConditionWrongArgument))
}

func missingParameter(name string, offset int) error {
	return &ast.Error{
		Type: "ParameterMissing", Phase: ast.PhaseCompile, Detail: "MissingParameter", Offset: offset,
		Message: fmt.Sprintf("parameter $%s is missing", name), Condition: apierror.NewCondition(apierror.ConditionMissingParameter, name),
	}
}

// withPosition sets the line and column of an error of this package.
func withPosition(text string, err error) error {
	var e *ast.Error
	if errors.As(err, &e) && e.Line == 0 {
		e.Line, e.Column = ast.Position(text, e.Offset)
	}
	return err
}

// convertError converts errors of functions, values and drafts to openCypher's types and details.
func convertError(at ast.Node, err error) error {
	if err == nil {
		return nil
	}
	if _, converted := err.(*ast.Error); converted {
		return err
	}
	return ast.WithCondition(classify(at, err), conditionOf(at, err))
}

// classify returns a new *ast.Error or *LimitError for an error that it knows, and any other as it is.
func classify(at ast.Node, err error) error {
	var (
		function  *fn.Error
		operand   *value.OperandError
		temporal  *value.TemporalError
		beyond    *value.BoundError
		typ       *graph.PropertyTypeError
		connected *graph.ConnectedError
		unique    *graph.UniqueViolation
		lacking   *graph.MissingPropertyError
		missing   *graph.NotFoundError
		exists    *graph.AlreadyExistsError
		owned     *graph.OwnedIndexError
		no        *graph.UnsupportedError
		setting   *graph.SettingError
		rule      *graph.ExpiryError
	)
	switch {
	case errors.As(err, &function):
		return fail(at, function.Type, function.Detail, "%s", function.Message)
	case errors.As(err, &operand):
		return fail(at, ast.TypeError, "InvalidArgumentType", "%s", operand.Error())
	case errors.Is(err, value.ErrIntegerOverflow):
		return fail(at, "ArithmeticError", "IntegerOverflow", "the result does not fit in a 64-bit integer")
	case errors.Is(err, value.ErrDivisionByZero):
		return fail(at, "ArithmeticError", "DivisionByZero", "division by zero")
	case errors.As(err, &beyond):
		return &LimitError{Limit: beyond.What, Value: uint64(beyond.Max)}
	case errors.As(err, &temporal):
		return fail(at, "ArgumentError", "InvalidArgumentValue", "%s", temporal.Message)
	case errors.As(err, &typ):
		return fail(at, ast.TypeError, "InvalidPropertyType", "%s", typ.Error())
	case errors.As(err, &connected):
		return fail(at, constraintFailed, "DeleteConnectedNode", "%s", connected.Error())
	case errors.As(err, &unique):
		return fail(at, constraintFailed, "UniqueConstraintViolation", "%s", unique.Error())
	case errors.As(err, &setting):
		return fail(at, "ArgumentError", "InvalidArgumentValue", "%s", setting.Error())
	case errors.As(err, &rule):
		return fail(at, ast.SemanticError, "InvalidExpiryRule", "%s", rule.Error())
	case errors.As(err, &lacking) && lacking.Type != 0:
		return fail(at, constraintFailed, "PropertyTypeViolation", "%s", lacking.Error())
	case errors.As(err, &lacking):
		return fail(at, constraintFailed, "PropertyExistenceViolation", "%s", lacking.Error())
	case errors.As(err, &missing) && missing.Name != "":
		return fail(at, "EntityNotFound", "SchemaNotFound", "%s", missing.Error())
	case errors.As(err, &missing):
		return fail(at, "EntityNotFound", "DeletedEntityAccess", "%s", missing.Error())
	case errors.As(err, &exists):
		return fail(at, ast.SemanticError, "AlreadyExists", "%s", exists.Error())
	case errors.As(err, &owned):
		return fail(at, constraintFailed, "IndexBelongsToConstraint", "%s", owned.Error())
	case errors.As(err, &no):
		return fail(at, ast.SemanticError, "UnsupportedFeature", "%s is not supported", no.Feature)
	}
	return err
}

const constraintFailed = "ConstraintVerificationFailed"

func deleted(at ast.Node, what string) error {
	return fail(at, "EntityNotFound", "DeletedEntityAccess", "the %s was deleted in this statement", what)
}
