package bulk

import (
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/graph"
)

// holdExpiry keeps expiry from deleting what an import writes. It pauses it until the last step, since nodes must stay until their
// relationships arrive, and for good if a step brings data that is due already, or if two imports overlap.
func holdExpiry(before *graph.Graph, draft *graph.Draft, s step.Step, nowMs int64) error {
	after := draft.View()
	switch now := after.Meta().Expiry; {
	case now.Pause.Lasts(), now.Rules == 0 && now.Pause == graph.ExpiryRuns:
		return nil
	case bringsOverdue(before, after, nowMs), s.Number == 0 && s.More && now.Pause == graph.PausedDuringImport:
		return graph.SetExpiryPause(draft, graph.PausedByImport)
	case s.Number == 0 && !s.More: // the pause may be that of another import
		return nil
	case !s.More:
		return graph.SetExpiryPause(draft, graph.ExpiryRuns)
	}
	return graph.SetExpiryPause(draft, graph.PausedDuringImport)
}

// bringsOverdue reports whether an entity is due after a step, and was not before it.
func bringsOverdue(before, after *graph.Graph, nowMs int64) bool {
	type entry struct {
		rule string
		id   uint64
	}
	was := map[entry]bool{}
	for _, rule := range graph.ExpiryRules(before) {
		for id := range rule.Due(nowMs) {
			was[entry{rule.Definition().Name, id}] = true
		}
	}
	for _, rule := range graph.ExpiryRules(after) {
		for id := range rule.Due(nowMs) {
			if !was[entry{rule.Definition().Name, id}] {
				return true
			}
		}
	}
	return false
}
