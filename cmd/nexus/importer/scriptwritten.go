package importer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"
)

// measureTimeout bounds the counting after an import has stopped, which a user may be waiting for.
const measureTimeout = 10 * time.Second

// Written describes the nodes or the relationships that were created in an import's database while it ran. Ids are never given
// twice, so Count can only fall.
type Written struct {
	Count  uint64 `json:"count"`
	LastID uint64 `json:"last_id"`
}

// entityKinds are in the order of ScriptJournal.FirstIDs and ScriptJournal.Written.
var entityKinds = [2]struct{ name, pattern string }{{"nodes", "(x)"}, {"relationships", "()-[x]->()"}}

func (i *ScriptImport) countWritten(ctx context.Context, kind int, lastID uint64) (w Written, err error) {
	row, err := i.Query(ctx, fmt.Sprintf("MATCH %s WHERE id(x) >= %d AND id(x) <= %d RETURN count(x), coalesce(max(id(x)), 0)",
		entityKinds[kind].pattern, i.Journal.FirstIDs[kind], lastID))
	if err == nil {
		err = json.Unmarshal(row, &[]any{&w.Count, &w.LastID})
	}
	return w, err
}

// measure returns what a stopped import has written; nil if the cluster does not tell, which checkWritten reports.
func (i *ScriptImport) measure(ctx context.Context) *[2]Written {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), measureTimeout)
	defer cancel()
	nodes, err := i.countWritten(ctx, 0, math.MaxInt64)
	if err != nil {
		return nil
	}
	relationships, err := i.countWritten(ctx, 1, math.MaxInt64)
	if err != nil {
		return nil
	}
	return &[2]Written{nodes, relationships}
}

// checkWritten refuses to pass over statements whose nodes or relationships are gone.
func (i *ScriptImport) checkWritten(ctx context.Context) error {
	switch j := i.Journal; {
	case j.Done == 0, j.Written == nil && i.Repeat:
		return nil
	case j.Written == nil:
		return errors.New("the earlier import could not count what it had written, so it is unknown whether that is still there: " +
			"--resume goes on all the same, and --restart runs the script from its start")
	}
	for kind, was := range i.Journal.Written {
		now, err := i.countWritten(ctx, kind, was.LastID)
		if err != nil {
			return fmt.Errorf("check what the earlier import has written: %w", err)
		}
		if now.Count < was.Count {
			return fmt.Errorf("the import cannot be resumed: the database lacks %d of the %s that were created since it began. "+
				"--restart runs the script from its start", was.Count-now.Count, entityKinds[kind].name)
		}
	}
	return nil
}
