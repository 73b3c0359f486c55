package bulk

import (
	"hash/crc32"
	"strconv"

	"github.com/hivellm/nexus/api/query/internal/statement"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// holdExpiry keeps expiry from deleting what an import writes. It pauses it until the last step, since nodes must stay until their
// relationships arrive, and for good if a step brings data that is due already, or if two imports overlap.
func holdExpiry(before *graph.Graph, draft *graph.Draft, own uint32, more bool, nowMs int64) error {
	after := draft.View()
	switch now := after.Meta().Expiry; {
	case now.Pause.Lasts(), now.Rules == 0 && now.Pause == graph.ExpiryRuns:
		return nil
	case bringsOverdue(before, after, nowMs), more && now.Pause == graph.PausedDuringImport && now.Import != own:
		return graph.SetExpiryPause(draft, graph.PausedByImport)
	case more && now.Pause == graph.ExpiryRuns:
		return graph.PauseDuringImport(draft, own)
	case !more && now.Pause == graph.PausedDuringImport && now.Import == own:
		return graph.SetExpiryPause(draft, graph.ExpiryRuns)
	}
	return nil
}

// importNumber tells the import of a step from others: by its key, or without one by when it began.
func importNumber(r *statement.Run) uint32 {
	name := r.Input.IdempotencyKey
	if since := record.Field(value.MapOf(r.Input.Parameters), "since"); name == "" && since.Kind() == value.KindInt {
		name = strconv.FormatInt(since.Int(), 10)
	}
	return crc32.ChecksumIEEE([]byte(name))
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
