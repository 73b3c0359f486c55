package statement

import (
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/changes"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Origin returns who makes the run's writes, for their events.
func (r *Run) Origin() graph.EventOrigin {
	origin := graph.EventOrigin{StartMs: r.Started.UnixMilli(), User: r.server.User(), Connection: "http", Metadata: r.server.metadata}
	switch r.Input.Format {
	case answer.Bolt4, answer.Bolt4Zone, answer.Bolt5, answer.Bolt6:
		origin.Connection = "bolt"
	case answer.RPC:
		origin.Connection = "rpc"
	}
	return origin
}

// The remaining methods make serverInfo the host of the procedures db.cdc.

// CheckCaptureChange returns an error unless the principal may set the mode.
func (s *serverInfo) CheckCaptureChange() error {
	return s.preparer.gate.Allow(s.principal, tenancy.PermissionDatabaseWrite)
}

func (s *serverInfo) place() fsm.Place {
	return fsm.Place{Tenant: s.principal.Tenant(), Database: s.database.Number}
}

// openStream returns the stream of the version that the query reads. A query that commits in batches reads many versions, and keeps
// the stream of its first call: a later db.cdc.current would be past events that it has not seen.
func (s *serverInfo) openStream(c *fn.Context) (changes.Stream, error) {
	if err := s.preparer.gate.Allow(s.principal, tenancy.PermissionDataExport); err != nil {
		return changes.Stream{}, err
	}
	if s.system {
		return changes.Stream{}, errSystemChanges
	}
	if s.stream != nil {
		return *s.stream, nil
	}
	stream, err := changes.Open(s.preparer.machine, s.place(), graph.StreamOf(c.Graph))
	if err == nil && s.inBatches {
		s.stream = &stream
	}
	return stream, err
}

// ChangeCursor serves db.cdc.current and db.cdc.earliest.
func (s *serverInfo) ChangeCursor(c *fn.Context, earliest bool) (string, error) {
	stream, err := s.openStream(c)
	if err != nil {
		return "", err
	}
	cursor := stream.Current()
	if earliest {
		cursor, err = stream.Earliest()
	}
	return changes.FormatCursor(cursor), err
}

// Changes serves db.cdc.query.
func (s *serverInfo) Changes(c *fn.Context, from string, selectors []value.Value, yield func([]value.Value) error) error {
	stream, err := s.openStream(c)
	if err != nil {
		return err
	}
	chosen, err := changes.ParseSelectors(selectors, c)
	if err != nil || from == "" { // that stands for the current cursor
		return err
	}
	cursor, err := changes.ParseCursor(from)
	if err == nil {
		err = stream.CheckAhead(s.ctx, cursor, s.preparer.leader.CatchUp)
	}
	if err != nil {
		return err
	}
	renderer := changes.Renderer{IDForm: c.IDForm, DatabaseName: databases.DisplayName(s.database.Name), DatabaseID: databases.ID(s.preparer.machine, s.place())}
	for scanner := stream.Scan(cursor, c); ; {
		change, err := scanner.Next()
		if err != nil || change == nil {
			return err
		}
		matches, err := chosen.Match(change)
		var row []value.Value
		if matches {
			row, err = renderer.Row(change)
		}
		if matches && err == nil {
			err = yield(row)
		}
		if err != nil {
			return err
		}
	}
}
