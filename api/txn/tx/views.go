package tx

import (
	"time"

	"github.com/hivellm/nexus/graph"
)

// chargeViews charges the transactions that read a view of a data role. It is no version of their database, so chargeVersions must
// not compare it with those.
func (t *Table) chargeViews() {
	readers := map[*graph.Graph][]*Transaction{}
	t.mu.Lock()
	youngest := time.Now().Add(MaxAge - measureEvery)
	for _, one := range t.open {
		if one.viewBytes != nil && !one.ends.After(youngest) {
			readers[one.base] = append(readers[one.base], one)
		}
	}
	t.mu.Unlock()
	for view, all := range readers {
		t.chargeVersion(all, all[0].viewBytes(view))
	}
}
