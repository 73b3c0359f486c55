package statement

import (
	"errors"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// One statement can have several runs: on the node that receives it, on the leader, and there again if its transaction moves.
// Each run adds its processor time to the statistics, and exactly one calls Count: for a statement of a transaction the one that
// evaluates it, and for any other the one on the client's node.

// Count makes the run count as a call of its statement, with an outcome.
func (r *Run) Count(summary *Summary, err error) {
	if r.Input.Repeated || errors.Is(err, leader.ErrNotTaken) { // the statement goes on to the next leader
		return
	}
	s := &r.sample
	s.Figures.Count = 1
	s.Figures.Rows = summary.Rows
	s.Planned = err == nil
	if err != nil {
		s.Figures.Failures = 1
	}
	for i := 0; i < len(summary.Notifications) && s.MissingIndex == ""; i++ {
		s.MissingIndex = summary.Notifications[i].MissingIndex()
	}
}

// record adds a run that has ended to the statistics.
func (r *Run) record() {
	s, now := &r.sample, time.Now()
	began, processor, memory := r.Running.Cost()
	s.Figures.ProcessorNs = uint64(processor)
	s.Figures.MaxMemoryBytes = uint64(memory)
	s.Figures.Compile = activity.TimingOf(r.Query.TakeCompileTime())
	if r.System || r.Input.IsImportStep() || s.Figures == (activity.Figures{}) {
		return
	}
	if s.Figures.Count > 0 {
		s.Figures.Execution = activity.TimingOf(now.Sub(began))
	}
	s.Tenant = r.Input.Principal.Tenant()
	s.Database = r.Database.Number
	s.Shape = r.Query.Shape()
	r.server.preparer.activity.Statistics().Add(s, now)
}

// CountFailure counts a statement that has failed without a run of its own.
func (pr *Preparer) CountFailure(request Request, place fsm.Place, err error) {
	query, invalid := pr.Parse(request)
	if now := time.Now(); invalid == nil && !errors.Is(err, leader.ErrNotTaken) {
		pr.activity.Statistics().Add(&activity.Sample{
			Tenant: place.Tenant, Database: place.Database, Shape: query.Shape(),
			Figures: activity.Figures{Count: 1, Failures: 1, Execution: activity.TimingOf(now.Sub(request.Since))},
		}, now)
	}
}

// ShapeID returns the id of the statement's shape.
func (r *Run) ShapeID() string {
	if r.Input.IsImportStep() {
		return ""
	}
	return r.server.preparer.activity.Statistics().ShapeID(r.Query.Shape())
}

var _ fn.QueryStatistics = (*serverInfo)(nil)

// QueryShapes implements fn.QueryStatistics.
func (s *serverInfo) QueryShapes() ([]fn.QueryShape, error) {
	shapes, missing, err := s.preparer.activity.Statistics().Shapes(s.ctx, s.principal, s.database.Number)
	if len(missing) > 0 && !s.incomplete {
		s.incomplete = true
		*s.notifications = append(*s.notifications, cypher.Notification{
			Code: "NODES_MISSING", Severity: "WARNING", Title: "The statistics are incomplete",
			Description: "These nodes did not answer: " + strings.Join(missing, ", "),
		})
	}
	return shapes, err
}

// ClearQueryShapes implements fn.QueryStatistics.
func (s *serverInfo) ClearQueryShapes() (missing []string, err error) {
	return s.preparer.activity.Statistics().ClearShapes(s.ctx, s.principal, s.database.Number)
}

// Collecting serves db.stats.status.
func (s *serverInfo) Collecting() bool {
	return s.preparer.activity.Statistics().Collecting(s.principal.Tenant(), s.database.Number)
}

// SetCollecting serves db.stats.collect and db.stats.stop.
func (s *serverInfo) SetCollecting(on bool) (changed bool, missing []string, err error) {
	return s.preparer.activity.Statistics().Switch(s.ctx, s.principal, s.database.Number, on)
}
