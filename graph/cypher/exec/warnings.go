package exec

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
	"github.com/hivellm/nexus/graph/value"
)

// warningCauses is what a run did that Neo4j refuses, or that its user may not expect.
type warningCauses struct {
	// mixedList is the key of the first list of mixed types that was stored, or "".
	mixedList string
	// projectedDeleted: `.*` was applied to a deleted node or relationship.
	projectedDeleted bool
	// longRow says where the first row of a file is that has more values than its header has names, or is "".
	longRow string
	// inner has the warnings about the texts of inner queries.
	inner bind.Warnings
}

func (m *warningCauses) include(later warningCauses) {
	m.mixedList = cmp.Or(m.mixedList, later.mixedList)
	m.longRow = cmp.Or(m.longRow, later.longRow)
	m.projectedDeleted = m.projectedDeleted || later.projectedDeleted
	m.addInner(later.inner)
}

func (m *warningCauses) addInner(list bind.Warnings) {
	for _, w := range list {
		m.inner = slices.Clip(m.inner) // batches share the list that they began with
		m.inner.Add(w)
	}
}

// checkStored notes a stored list of mixed types. Integers among floats become floats. It fails for what the dialect does not store.
func (r *run) checkStored(key string, v value.Value) error {
	if key == "" && !v.IsNull() && r.fn.Dialect.Has(dialect.EmptyNames) {
		return &fn.Error{Type: ast.SemanticError, Detail: fn.InvalidArgumentValue, Message: "a property needs a name", Condition: ast.ConditionEmptyName}
	}
	if v.Kind() != value.KindList || v.Packed() != nil || r.mixedList != "" {
		return nil
	}
	list := v.List()
	for i := range list {
		if a, b := list[0].Kind(), list[i].Kind(); a != b && !(fn.Number.Has(a) && fn.Number.Has(b)) {
			if r.fn.Dialect.Has(dialect.MixedLists) {
				return &fn.Error{Type: fn.TypeError, Detail: "InvalidPropertyType", Message: "the list in `" + key + "` has items of several types"}
			}
			r.mixedList = key
			break
		}
	}
	return nil
}

func (r *run) checkAllStored(properties *value.Map) error {
	for i := range properties.Len() {
		if err := r.checkStored(properties.At(i)); err != nil {
			return err
		}
	}
	return nil
}

// warnings returns those of the plan and of the run.
func (r *run) warnings() bind.Warnings {
	list := slices.Clip(r.program.plan.Warnings)
	if r.failedBatches > 0 {
		list = append(list, r.batchWarning()) // also beyond the bound of the list
	}
	for _, w := range r.warningCauses.inner {
		if !slices.Contains(r.program.plan.Query.Warnings, w) {
			list.Add(w)
		}
	}
	if r.mixedList != "" {
		list.Add(bind.Warning{
			Code: "MIXED_LIST", Title: "A property holds a list of mixed types",
			Description: "The list in `" + r.mixedList + "` was stored. Neo4j stores only lists whose items have one type",
		})
	}
	if r.projectedDeleted {
		list.Add(bind.Warning{
			Code: "DELETED_ENTITY", Title: "A map projection reads what was deleted",
			Description: "`.*` finds no properties in a deleted node or relationship. Project them in a WITH before DELETE",
		})
	}
	if r.longRow != "" {
		list.Add(bind.Warning{
			Code: "CSV_EXTRA_FIELDS", Title: "A row has more fields than the header",
			Description: "The fields beyond the header were left out, first in " + r.longRow + ". A value with the field terminator in it needs quotes",
		})
	}
	return list
}
