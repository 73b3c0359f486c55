package activity

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodShapes is the peer method that reads or clears a node's statistics of one database.
const methodShapes = "api.shapes"

// otherShape is the id and the text of the row that has the shapes for which there was no room.
const otherShape = "other"

// sweepEvery is how often statistics expire while the registry does not change.
const sweepEvery = time.Minute

// Statistics counts the queries of this node, and gathers the figures of all nodes. It is safe for concurrent use.
type Statistics struct {
	*StatisticsTable
	machine *fsm.StateMachine
	node    *raft.Node
	gate    *admission.Gate
	key     []byte

	// Only Monitor.Watch uses these.
	swept   *fsm.Registry
	sweptAt time.Time
}

func newStatistics(c Config, key []byte) *Statistics {
	s := &Statistics{StatisticsTable: newStatisticsTable(), machine: c.Machine, node: c.Node, gate: c.Gate, key: key}
	c.Node.HandleCall(methodShapes, tenancy.PermissionPeerQuery, serving(s.localShapes))
	c.Node.HandleCall(methodCollect, tenancy.PermissionPeerQuery, serving(s.localSwitch(true)))
	c.Node.HandleCall(methodStop, tenancy.PermissionPeerQuery, serving(s.localSwitch(false)))
	c.Node.HandleCall(methodRanking, tenancy.PermissionPeerQuery, serving(s.localRanking))
	return s
}

// ShapeID returns a hash of a shape that is equal for all tenants and nodes of the cluster. It is keyed, like a fingerprint.
func (s *Statistics) ShapeID(shape cypher.Shape) string {
	text, whole := shape.Text()
	if text == "" {
		return otherShape
	}
	h := hmac.New(sha256.New, s.key)
	h.Write(binary.BigEndian.AppendUint64([]byte{0}, whole)) // no tenant's id is empty
	h.Write([]byte(text))
	return hex.EncodeToString(h.Sum(nil)[:fingerprintBytes])
}

// live returns the test for databases that are neither deleted, nor replaced by a restore, nor moved to another cell.
func live(registry *fsm.Registry) func(tenancy.ID, tenancy.DatabaseID) bool {
	return func(tenant tenancy.ID, database tenancy.DatabaseID) bool {
		return registry.Has(tenant, database) && !registry.Retained(fsm.Place{Tenant: tenant, Database: database}) && registry.CheckOwned(tenant) == nil
	}
}

func (s *Statistics) sweep(registry *fsm.Registry, now time.Time) {
	if registry != s.swept || now.Sub(s.sweptAt) >= sweepEvery {
		s.swept = registry
		s.sweptAt = now
		s.Sweep(now, live(registry))
	}
}

// statisticsRequest names its caller, whom each node authorizes itself.
type statisticsRequest struct {
	KeyID       string
	AuthVersion uint64
	Database    tenancy.DatabaseID
	Clear       bool
}

func (s *Statistics) authorize(ctx context.Context, request statisticsRequest, permission tenancy.Permission) (tenancy.Principal, error) {
	p, err := s.gate.Forwarded(ctx, request.KeyID, request.AuthVersion)
	if err != nil {
		return p, err
	}
	return p, s.gate.Check(p, permission)
}

func serving[Answer any](local func(context.Context, statisticsRequest) (Answer, error)) func(context.Context, string, []byte) ([]byte, error) {
	return func(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
		var request statisticsRequest
		if err := peer.Unmarshal(encoded, &request); err != nil {
			return nil, err
		}
		answer, err := local(ctx, request)
		if err != nil {
			return nil, err
		}
		return peer.Marshal(answer)
	}
}

// gather sends a request to all nodes. missing names those that did not answer.
func gather[Answer any](ctx context.Context, node *raft.Node, method string, request statisticsRequest,
	local func(context.Context, statisticsRequest) (Answer, error)) (answers []Answer, missing []string, err error) {
	encoded, err := peer.Marshal(&request)
	if err != nil {
		return nil, nil, err
	}
	answers, missing = members.Everyone(ctx, node, method, encoded, func(ctx context.Context) (Answer, error) { return local(ctx, request) })
	return answers, missing, nil
}

// shapeRow is a node's figures of a shape in one database.
type shapeRow struct {
	ID, Text, MissingIndex string
	Figures                Figures
}

func (s *Statistics) localShapes(ctx context.Context, request statisticsRequest) (rows []shapeRow, err error) {
	p, err := s.authorize(ctx, request, tenancy.PermissionAuditRead)
	if err != nil {
		return nil, err
	}
	if request.Clear {
		s.Clear(p.Tenant(), request.Database)
		return nil, nil
	}
	for _, e := range s.Of(p.Tenant(), time.Now()) {
		if text, _ := e.Shape.Text(); e.Database == request.Database && !e.Stopped {
			rows = append(rows, shapeRow{s.ShapeID(e.Shape), cmp.Or(text, otherShape), e.MissingIndex, e.Figures})
		}
	}
	return rows, nil
}

// askAll has all nodes read or clear the statistics of one of the principal's databases.
func (s *Statistics) askAll(ctx context.Context, p tenancy.Principal, database tenancy.DatabaseID, clear bool) ([][]shapeRow, []string, error) {
	if err := s.gate.Allow(p, tenancy.PermissionAuditRead); err != nil {
		return nil, nil, err
	}
	return gather(ctx, s.node, methodShapes, statisticsRequest{p.KeyID(), p.AuthVersion(), database, clear}, s.localShapes)
}

// ClearShapes resets the statistics of a database on all nodes but those in missing.
func (s *Statistics) ClearShapes(ctx context.Context, p tenancy.Principal, database tenancy.DatabaseID) (missing []string, err error) {
	_, missing, err = s.askAll(ctx, p, database, true)
	return missing, err
}

// Shapes returns the statistics of a database, summed over all nodes but those in missing, the costliest shape first.
func (s *Statistics) Shapes(ctx context.Context, p tenancy.Principal, database tenancy.DatabaseID) (shapes []fn.QueryShape, missing []string, err error) {
	answers, missing, err := s.askAll(ctx, p, database, false)
	sums := map[string]*shapeRow{}
	for _, row := range slices.Concat(answers...) {
		if sum := sums[row.ID]; sum == nil {
			sums[row.ID] = &row
		} else {
			sum.Figures.Add(&row.Figures)
			sum.MissingIndex = max(sum.MissingIndex, row.MissingIndex)
		}
	}
	for _, sum := range sums {
		if f := &sum.Figures; f.Count > 0 { // otherwise its node has not counted it yet, or never will
			shapes = append(shapes, fn.QueryShape{
				ID: sum.ID, Text: sum.Text, MissingIndex: sum.MissingIndex, Count: uint64(f.Count), Failures: uint64(f.Failures), Rows: f.Rows,
				MaxMemoryBytes: f.MaxMemoryBytes, Compile: timingOf(f.Compile), Execution: timingOf(f.Execution), Processor: time.Duration(f.ProcessorNs),
			})
		}
	}
	slices.SortFunc(shapes, func(a, b fn.QueryShape) int {
		return cmp.Or(cmp.Compare(b.Processor, a.Processor), cmp.Compare(a.Text, b.Text))
	})
	return shapes, missing, err
}

func timingOf(t Timing) fn.Timing {
	return fn.Timing{Min: time.Duration(t.MinUs) * time.Microsecond, Max: time.Duration(t.MaxUs) * time.Microsecond, Total: time.Duration(t.TotalUs) * time.Microsecond}
}
