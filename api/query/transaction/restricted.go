package transaction

import (
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// restrict adapts a new transaction to a caller with a data role, whose base is a view. Such a transaction has no draft.
func (h *host) restrict(spec *tx.Spec, p tenancy.Principal) {
	if !p.Restricted() {
		return
	}
	place := spec.Place
	spec.ReadOnly = true
	spec.ViewBytes = func(view *graph.Graph) uint64 { return h.views.Version(p, place, view).Bytes() }
}
