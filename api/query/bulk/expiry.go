package bulk

import (
	"hash/crc32"

	"github.com/hivellm/nexus/api/query/statement"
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
	case graph.BringsDue(before, after, nowMs), more && now.Pause == graph.PausedDuringImport && now.Import != own:
		return graph.SetExpiryPause(draft, graph.PausedByImport)
	case more && now.Pause == graph.ExpiryRuns:
		return graph.PauseDuringImport(draft, own)
	case !more && now.Pause == graph.PausedDuringImport && now.Import == own:
		return graph.SetExpiryPause(draft, graph.ExpiryRuns)
	}
	return nil
}

// importNumber tells the import of a step from others: by its key, or without one by the random number that its node has given it.
func importNumber(r *statement.Run) uint32 {
	if drawn := record.Field(value.MapOf(r.Input.Parameters), "import"); r.Input.IdempotencyKey == "" && drawn.Kind() == value.KindInt {
		return uint32(drawn.Int())
	}
	return crc32.ChecksumIEEE([]byte(r.Input.IdempotencyKey))
}
