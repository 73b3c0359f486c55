package exec

import (
	"errors"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// conditionOf returns the condition for an error of a function or a draft at a place in the query, or nil.
func conditionOf(at ast.Node, err error) *apierror.Condition {
	if e, ok := errors.AsType[*innerFailure](err); ok {
		return e.condition
	}
	if e, ok := errors.AsType[*fn.Error](err); ok {
		return callCondition(at, e, err)
	}
	if errors.Is(err, value.ErrIntegerOverflow) {
		return apierror.NewCondition(apierror.ConditionOverflow)
	}
	if e, ok := errors.AsType[*graph.PropertyTypeError](err); ok {
		return unstorableCondition(e)
	}
	if e, ok := errors.AsType[*graph.AlreadyExistsError](err); ok {
		return clashCondition(at, e)
	}
	if e, ok := errors.AsType[*graph.NotFoundError](err); ok && e.Name != "" {
		return notFoundCondition(at, e.Name)
	}
	if e, ok := errors.AsType[*graph.OwnedIndexError](err); ok {
		return apierror.NewCondition(apierror.ConditionOwnedIndex, e.Constraint)
	}
	if e, ok := errors.AsType[*graph.ConnectedError](err); ok {
		return apierror.NewCondition(apierror.ConditionConnectedNode, decimal(e.Node))
	}
	return violationCondition(at, err)
}

// callCondition tells the errors of APOC and of the procedures for indexes apart from those of Cypher. e is a part of err.
func callCondition(at ast.Node, e *fn.Error, err error) *apierror.Condition {
	var kind, name string
	switch x := at.(type) {
	case *ast.FunctionCall:
		kind = "function"
		name = x.FullName()
	case *ast.Call:
		kind = "procedure"
		name = x.FullName()
	}
	_, unparsed := errors.AsType[*fulltext.QueryError](err)
	switch {
	case e.Detail == fn.IntegerOverflow && e.Condition == "":
		return apierror.NewCondition(apierror.ConditionOverflow)
	case e.Condition != "":
		return apierror.NewCondition(e.Condition)
	case e.Type != fn.ArgumentError:
		return nil
	case unparsed && kind != "":
		return apierror.NewCondition(apierror.ConditionSearchSyntax, name)
	case strings.HasPrefix(name, "db.index.") || strings.HasPrefix(name, "db.create."):
		return apierror.NewCondition(apierror.ConditionSearchFailed, name)
	case (name == "db.awaitIndex" || name == "db.resampleIndex") && e.Detail == fn.InvalidArgumentValue:
		return apierror.NewCondition(apierror.ConditionNoIndex)
	case !strings.HasPrefix(strings.ToLower(name), "apoc.") && !strings.HasPrefix(name, "gds."):
		return nil
	case e.Detail == "ValidationFailed":
		return apierror.NewCondition(apierror.ConditionValidationFailed, kind, name)
	}
	return apierror.NewCondition(apierror.ConditionCallFailed, kind, name)
}

// unstorableCondition returns nil unless the value, or an item of it, has a type that no property can have.
func unstorableCondition(e *graph.PropertyTypeError) *apierror.Condition {
	cause, ok := errors.AsType[*value.NotStorableError](e.Err)
	switch {
	case !ok || cause.Size > 0:
		return nil
	case e.EmptyMap:
		return apierror.NewCondition(apierror.ConditionNotStorable, "Map{}")
	case cause.Kind == value.KindMap:
		return apierror.NewCondition(apierror.ConditionNotStorable, "Map{...}")
	case cause.Kind == value.KindNull:
		return apierror.NewCondition(apierror.ConditionUnstorableItem, "null values")
	case cause.Kind == value.KindList:
		return apierror.NewCondition(apierror.ConditionUnstorableItem, "collections")
	}
	return apierror.NewCondition(apierror.ConditionNotStorable, cause.Kind.String())
}

// clashCondition says how a new index or constraint clashes with an existing one.
func clashCondition(at ast.Node, e *graph.AlreadyExistsError) *apierror.Condition {
	_, creatingIndex := at.(*ast.CreateIndex)
	isIndex := e.What == "index"
	nameTaken := e.SameName || !e.SameSchema
	switch {
	case e.SameSchema && e.SameName && creatingIndex == isIndex:
		return apierror.NewCondition(apierror.ConditionEquivalentRule, e.What, e.Name)
	case nameTaken && isIndex:
		return apierror.NewCondition(apierror.ConditionIndexNameTaken, e.Name)
	case nameTaken:
		return apierror.NewCondition(apierror.ConditionConstraintNameTaken, e.Name)
	case isIndex:
		return apierror.NewCondition(apierror.ConditionAlreadyIndexed, e.Name)
	case creatingIndex:
		return apierror.NewCondition(apierror.ConditionIndexedByConstraint, e.Name)
	}
	return apierror.NewCondition(apierror.ConditionAlreadyConstrained, e.Name)
}

func notFoundCondition(at ast.Node, name string) *apierror.Condition {
	switch x := at.(type) {
	case *ast.DropIndex:
		return apierror.NewCondition(apierror.ConditionNoIndexToDrop, name)
	case *ast.DropConstraint:
		return apierror.NewCondition(apierror.ConditionNoConstraintToDrop, name)
	case *ast.Call:
		for _, kind := range []string{"fulltext", "vector"} {
			if strings.HasPrefix(x.FullName(), "db.index."+kind+".query") {
				return apierror.NewCondition(apierror.ConditionNoSearchIndex, x.FullName(), kind, name)
			}
		}
	}
	return nil
}

// violationCondition describes data that a constraint does not allow: that of a write, or what a new constraint finds.
func violationCondition(at ast.Node, err error) *apierror.Condition {
	_, creating := at.(*ast.CreateConstraint)
	if e, ok := errors.AsType[*graph.UniqueViolation](err); ok {
		kind, over := entityWords(e.Entity, e.Label)
		if creating {
			return apierror.NewCondition(apierror.ConditionDuplicatesExist, e.Constraint, kind, decimal(e.Existing), decimal(e.Offending), over, duplicated(e))
		}
		return apierror.NewCondition(apierror.ConditionNotUnique, kind, decimal(e.Existing), over, duplicated(e))
	}
	e, ok := errors.AsType[*graph.MissingPropertyError](err)
	switch {
	case ok && creating:
		return apierror.NewCondition(apierror.ConditionViolationsExist, e.Constraint)
	case ok && e.Type == 0:
		kind, over := entityWords(e.Entity, e.Over)
		return apierror.NewCondition(apierror.ConditionMissingProperty, kind, decimal(e.ID), over, e.Key)
	}
	return nil
}

func entityWords(entity graph.EntityKind, labelOrType string) (kind, over string) {
	if entity == graph.RelationshipEntity {
		return "Relationship", "type `" + labelOrType + "`"
	}
	return "Node", "label `" + labelOrType + "`"
}

func decimal[ID ~uint64](id ID) string { return strconv.FormatUint(uint64(id), 10) }

// duplicated lists the properties of a violation with their values.
func duplicated(e *graph.UniqueViolation) string {
	pairs := make([]string, len(e.Values))
	for i, v := range e.Values {
		pairs[i] = "`" + e.Keys[i] + "` = " + shown(v)
	}
	if len(pairs) == 1 {
		return "property " + pairs[0]
	}
	return "properties " + strings.Join(pairs, ", ")
}

// maxShownBytes is how much of a value a condition holds.
const maxShownBytes = 256

func shown(v value.Value) string {
	switch {
	case v.Kind() == value.KindString && len(v.Str()) > maxShownBytes:
		return "'" + strings.ToValidUTF8(v.Str()[:maxShownBytes], "") + "…'"
	case v.Kind() == value.KindString:
		return "'" + v.Str() + "'"
	case v.Spread() > 8*maxShownBytes:
		return "…"
	case (fn.Temporal | fn.Duration).Has(v.Kind()):
		return value.FormatTemporal(v)
	}
	return string(value.AppendJSON(nil, v))
}
