package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// noteStored looks whether a stored value is a list of mixed types. Integers among floats become floats.
func (r *run) noteStored(key string, v value.Value) {
	if v.Kind() != value.KindList || r.mixedList != "" {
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

func (r *run) noteAllStored(properties *value.Map) {
	for i := range properties.Len() {
		r.noteStored(properties.At(i))
	}
}

// warnings returns those of the plan and of the run.
func (r *run) warnings() bind.Warnings {
	list := slices.Clip(r.program.plan.Warnings)
	if r.mixedList != "" {
		list.Add(bind.Warning{
			Code: "MIXED_LIST", Title: "A property holds a list of mixed types",
			Description: "The list in `" + r.mixedList + "` was stored. Neo4j stores only lists whose items have one type",
		})
	}
	return list
}
