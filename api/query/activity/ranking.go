package activity

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// methodRanking is the peer method that returns a node's statistics of all tenants, without texts.
const methodRanking = "api.shape_ranking"

// The number of shapes in a ranking. A node sends more, since its costliest may not be the cluster's. With them its answer still
// fits into a frame.
const defaultRanked, maxRanked, maxSent = 100, 1000, 20_000

// rankedShape is a node's figures of a shape in all tenants.
type rankedShape struct {
	ID           string
	Figures      Figures
	MissingIndex bool
	// Tenants has numbers, possibly repeated, and ProcessorUs the share of each.
	Tenants, ProcessorUs []uint64
}

func byCost(a, b *rankedShape) int {
	return cmp.Or(cmp.Compare(b.Figures.ProcessorNs, a.Figures.ProcessorNs), cmp.Compare(a.ID, b.ID))
}

func (s *Statistics) localRanking(ctx context.Context, request statisticsRequest) ([]*rankedShape, error) {
	if _, err := s.authorize(ctx, request, tenancy.PermissionQueryAdmin); err != nil {
		return nil, err
	}
	sums := map[cypher.Shape]*rankedShape{}
	lives := live(s.machine.Registry())
	s.Visit(time.Now(), func(e *StatisticsEntry) {
		if !lives(e.Tenant, e.Database) {
			return
		}
		if sums[e.Shape] == nil {
			sums[e.Shape] = &rankedShape{ID: s.ShapeID(e.Shape)}
		}
		sums[e.Shape].add(&rankedShape{
			Figures: e.Figures, MissingIndex: e.MissingIndex != "", Tenants: []uint64{e.Tenant.Number()}, ProcessorUs: []uint64{e.Figures.ProcessorNs / 1000},
		})
	})
	ranked := slices.SortedFunc(maps.Values(sums), byCost)
	return ranked[:min(len(ranked), maxSent)], nil
}

func (r *rankedShape) add(other *rankedShape) {
	r.Figures.Add(&other.Figures)
	r.MissingIndex = r.MissingIndex || other.MissingIndex
	r.Tenants = append(r.Tenants, other.Tenants...)
	r.ProcessorUs = append(r.ProcessorUs, other.ProcessorUs...)
}

// Rank returns the shapes of all tenants that have taken the most processor time. It loads no tenant. Errors are *apierror.Error.
func (s *Statistics) Rank(ctx context.Context, p tenancy.Principal, limit int) (types.TopQueries, error) {
	if err := s.gate.Allow(p, tenancy.PermissionQueryAdmin); err != nil {
		return types.TopQueries{}, err
	}
	limit = cmp.Or(limit, defaultRanked)
	if limit < 1 || limit > maxRanked {
		return types.TopQueries{}, apierror.New(apierror.BadRequest, `"limit" must be an integer from 1 to %d`, maxRanked)
	}
	answers, missing, err := gather(ctx, s.node, methodRanking, statisticsRequest{KeyID: p.KeyID(), AuthVersion: p.AuthVersion()}, s.localRanking)
	if err != nil {
		return types.TopQueries{}, s.gate.Explain(err)
	}
	sums := map[string]*rankedShape{}
	for _, one := range slices.Concat(answers...) {
		if sums[one.ID] == nil {
			sums[one.ID] = one
		} else {
			sums[one.ID].add(one)
		}
	}
	top := types.TopQueries{Shapes: []types.TopQuery{}, Total: len(sums), Missing: append([]string{}, missing...)}
	for _, one := range slices.SortedFunc(maps.Values(sums), byCost)[:min(limit, len(sums))] {
		top.Shapes = append(top.Shapes, one.row())
	}
	return top, nil
}

func (r *rankedShape) row() types.TopQuery {
	shares := map[uint64]uint64{}
	for i := range min(len(r.Tenants), len(r.ProcessorUs)) {
		shares[r.Tenants[i]] += r.ProcessorUs[i]
	}
	var costliest uint64
	for tenant, us := range shares {
		if costliest == 0 || us > shares[costliest] || us == shares[costliest] && tenant < costliest {
			costliest = tenant
		}
	}
	f := &r.Figures
	return types.TopQuery{
		Shape: r.ID, Calls: uint64(f.Count), Failures: uint64(f.Failures), Rows: f.Rows, ProcessorMs: float64(f.ProcessorNs/1000) / 1000,
		MeanMs: float64(f.Execution.TotalUs/uint64(max(f.Count, 1))) / 1000, MaxMs: float64(f.Execution.MaxUs) / 1000,
		MaxMemoryBytes: f.MaxMemoryBytes, MissingIndex: r.MissingIndex,
		Tenants: len(shares), CostliestTenant: tenancy.IDFromNumber(costliest).String(), CostliestTenantMs: float64(shares[costliest]) / 1000,
	}
}
