package bolt

import (
	"strings"

	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// A relayed transaction that is lost before its COMMIT had no effect, and drivers may repeat it. The exception is one whose query commits
// by itself, as apoc.periodic.iterate does. The owner may not get to say so, so the relay keeps the text, and parses it if it must know.

// maxKeptQuery bounds that text. A longer one counts as committing by itself.
const maxKeptQuery = 64 << 10

// firstQuery is the first query of a relayed transaction, which commits by itself if any does.
type firstQuery struct {
	sent bool
	text string // "" if it is too long or malformed
}

// note keeps the query of a RUN, if it is the first.
func (q *firstQuery) note(run []byte) {
	if q.sent {
		return
	}
	q.sent = true
	reader := packstream.NewReader(run, nil)
	if _, _, err := reader.Struct(); err != nil {
		return
	}
	if text, err := reader.Value(); err == nil && text.Kind() == value.KindString && len(text.Str()) <= maxKeptQuery {
		q.text = strings.Clone(text.Str())
	}
}

// maxUnchargedBytes bounds the work of mayCommit, which no load accounts for. A query that needs more counts as one that may commit.
const maxUnchargedBytes = 1 << 20

// mayCommit reports whether the query may have committed by itself.
func (q *firstQuery) mayCommit() bool {
	if !q.sent {
		return false
	}
	prepared, err := cypher.PreparePaced(q.text, func(bytes int64) error {
		if bytes > maxUnchargedBytes {
			return running.ErrMemory
		}
		return nil
	})
	return err != nil || prepared.InTransactions()
}
