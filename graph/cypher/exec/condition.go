package exec

import (
	"errors"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// conditionOf returns the condition for an error of a function or a draft at a place in the query, or nil.
func conditionOf(at ast.Node, err error) *ast.Condition {
	if e, ok := errors.AsType[*innerFailure](err); ok {
		return e.condition
	}
	if e, ok := errors.AsType[*fn.Error](err); ok {
		return callCondition(at, e, err)
	}
	if errors.Is(err, value.ErrIntegerOverflow) {
		return ast.NewCondition(ast.ConditionOverflow)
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
		return ast.NewCondition(ast.ConditionOwnedIndex, e.Constraint)
	}
	if e, ok := errors.AsType[*graph.ConnectedError](err); ok {
		return ast.NewCondition(ast.ConditionConnectedNode, decimal(e.Node))
	}
	return violationCondition(at, err)
}

// callCondition tells the errors of APOC and of the procedures for indexes apart from those of Cypher. e is a part of err.
func callCondition(at ast.Node, e *fn.Error, err error) *ast.Condition {
	var kind, name string
	switch x := at.(type) {
	case *ast.FunctionCall:
		kind, name = "function", x.FullName()
	case *ast.Call:
		kind, name = "procedure", x.FullName()
	}
	_, unparsed := errors.AsType[*fulltext.QueryError](err)
	switch {
	case e.Detail == fn.IntegerOverflow && e.Condition == "":
		return ast.NewCondition(ast.ConditionOverflow)
	case e.Condition != "":
		return ast.NewCondition(e.Condition)
	case e.Type != fn.ArgumentError:
		return nil
	case unparsed && kind != "":
		return ast.NewCondition(ast.ConditionSearchSyntax, name)
	case strings.HasPrefix(name, "db.index.") || strings.HasPrefix(name, "db.create."):
		return ast.NewCondition(ast.ConditionSearchFailed, name)
	case (name == "db.awaitIndex" || name == "db.resampleIndex") && e.Detail == fn.InvalidArgumentValue:
		return ast.NewCondition(ast.ConditionNoIndex)
	case !strings.HasPrefix(strings.ToLower(name), "apoc.") && !strings.HasPrefix(name, "gds."):
		return nil
	case e.Detail == "ValidationFailed":
		return ast.NewCondition(ast.ConditionValidationFailed, kind, name)
	}
	return ast.NewCondition(ast.ConditionCallFailed, kind, name)
}

// unstorableCondition returns nil unless the value, or an item of it, has a type that no property can have.
func unstorableCondition(e *graph.PropertyTypeError) *ast.Condition {
	cause, ok := errors.AsType[*value.NotStorableError](e.Err)
	switch {
	case !ok || cause.Size > 0:
		return nil
	case e.EmptyMap:
		return ast.NewCondition(ast.ConditionNotStorable, "Map{}")
	case cause.Kind == value.KindMap:
		return ast.NewCondition(ast.ConditionNotStorable, "Map{...}")
	case cause.Kind == value.KindNull:
		return ast.NewCondition(ast.ConditionUnstorableItem, "null values")
	case cause.Kind == value.KindList:
		return ast.NewCondition(ast.ConditionUnstorableItem, "collections")
	}
	return ast.NewCondition(ast.ConditionNotStorable, cause.Kind.String())
}

// clashCondition says how a new index or constraint clashes with an existing one.
func clashCondition(at ast.Node, e *graph.AlreadyExistsError) *ast.Condition {
	_, creatingIndex := at.(*ast.CreateIndex)
	isIndex := e.What == "index"
	nameTaken := e.SameName || !e.SameSchema
	switch {
	case e.SameSchema && e.SameName && creatingIndex == isIndex:
		return ast.NewCondition(ast.ConditionEquivalentRule, e.What, e.Name)
	case nameTaken && isIndex:
		return ast.NewCondition(ast.ConditionIndexNameTaken, e.Name)
	case nameTaken:
		return ast.NewCondition(ast.ConditionConstraintNameTaken, e.Name)
	case isIndex:
		return ast.NewCondition(ast.ConditionAlreadyIndexed, e.Name)
	case creatingIndex:
		return ast.NewCondition(ast.ConditionIndexedByConstraint, e.Name)
	}
	return ast.NewCondition(ast.ConditionAlreadyConstrained, e.Name)
}

func notFoundCondition(at ast.Node, name string) *ast.Condition {
	switch x := at.(type) {
	case *ast.DropIndex:
		return ast.NewCondition(ast.ConditionNoIndexToDrop, name)
	case *ast.DropConstraint:
		return ast.NewCondition(ast.ConditionNoConstraintToDrop, name)
	case *ast.Call:
		for _, kind := range []string{"fulltext", "vector"} {
			if strings.HasPrefix(x.FullName(), "db.index."+kind+".query") {
				return ast.NewCondition(ast.ConditionNoSearchIndex, x.FullName(), kind, name)
			}
		}
	}
	return nil
}

// violationCondition describes data that a constraint does not allow: that of a write, or what a new constraint finds.
func violationCondition(at ast.Node, err error) *ast.Condition {
	_, creating := at.(*ast.CreateConstraint)
	if e, ok := errors.AsType[*graph.UniqueViolation](err); ok {
		kind, over := entityWords(e.Entity, e.Label)
		if creating {
			return ast.NewCondition(ast.ConditionDuplicatesExist, e.Constraint, kind, decimal(e.Existing), decimal(e.Offending), over, duplicated(e))
		}
		return ast.NewCondition(ast.ConditionNotUnique, kind, decimal(e.Existing), over, duplicated(e))
	}
	e, ok := errors.AsType[*graph.MissingPropertyError](err)
	switch {
	case ok && creating:
		return ast.NewCondition(ast.ConditionViolationsExist, e.Constraint)
	case ok && e.Type == 0:
		kind, over := entityWords(e.Entity, e.Over)
		return ast.NewCondition(ast.ConditionMissingProperty, kind, decimal(e.ID), over, e.Key)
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
