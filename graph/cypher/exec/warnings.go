package exec

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// warningCauses is what a run did that Neo4j refuses, or that its user may not expect.
type warningCauses struct {
	// mixedList is the key of the first list of mixed types that was stored, or "".
	mixedList string
	// inner has the warnings about the texts of inner queries.
	inner bind.Warnings
}

func (m *warningCauses) include(later warningCauses) {
	m.mixedList = cmp.Or(m.mixedList, later.mixedList)
	m.addInner(later.inner)
}

func (m *warningCauses) addInner(list bind.Warnings) {
	for _, w := range list {
		m.inner = slices.Clip(m.inner) // batches share the list that they began with
		m.inner.Add(w)
	}
}

// runWarnings collects what a run should tell its client beside the rows.
type runWarnings struct{ *run }

func (r *run) warner() runWarnings { return runWarnings{r} }

// noteStored notes a stored list of mixed types. Integers among floats become floats.
func (r runWarnings) noteStored(key string, v value.Value) {
	if v.Kind() != value.KindList || v.Packed() != nil || r.mixedList != "" {
		return
	}
	list := v.List()
	for i := range list {
		if a, b := list[0].Kind(), list[i].Kind(); a != b && !(fn.Number.Has(a) && fn.Number.Has(b)) {
			r.mixedList = key
			return
		}
	}
}

func (r runWarnings) noteAllStored(properties *value.Map) {
	for i := range properties.Len() {
		r.noteStored(properties.At(i))
	}
}

// warnings returns those of the plan and of the run.
func (r runWarnings) warnings() bind.Warnings {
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
	return list
}
