package writequeue

import (
	"math"

	"github.com/hivellm/nexus/graph"
)

// This file decides whether a database already has a piece of a copy (graph.Copy), for imports, restores and moves.

// HasCopyPiece reports whether a piece that leads from one digest to another is to be skipped, because it was sent before.
//
// The digest does not show that of a piece that only uses up ids. Such a piece is applied again, which does no harm unless it creates
// and drops indexes: that uses up more ids each time, so it is done only while the database has used none.
func HasCopyPiece(on *graph.Graph, before, after graph.Digest, changes ...graph.Changes) bool {
	meta := on.Meta()
	if meta.Digest != after || before != after {
		return meta.Digest == after
	}
	trial := graph.NewDraft(on, meta.Stamp, graph.DraftLimits{MaxOperations: math.MaxInt, MaxBytes: math.MaxInt})
	for _, c := range changes {
		if trial.ReplayCopy(c) != nil {
			return false // the caller gets the error when it applies the piece
		}
	}
	return meta.NextSchema > 0 && trial.Graph().Meta().SchemaVersion != meta.SchemaVersion
}
