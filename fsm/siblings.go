package fsm

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant is evicted as a whole, so its databases must fit into the budget together. The size of a cold one is an estimate, which can
// be several times too high or too low. And a vector or full-text index can be larger than its data, although reads do without it.
//
// Invariants:
//   - A load never takes a tenant above the budget: it would keep all others out of memory for as long as it is pinned.
//   - A load is refused only for what was measured: its own data and range indexes, and the siblings in memory.
//   - Search indexes and writes get the room that all siblings leave. Before one is refused, the cold siblings are loaded and measured.
//     An index never fails for an estimate, since it stays failed. Writes also have the siblings measured before they get near the limit.
//   - A write leaves the estimates of the search indexes that are being built again. Before it is refused, it waits until they are built.
//   - If a load finds its room taken by a sibling's search index, it evicts its own tenant and runs again. Both sizes are known then,
//     so the sibling's next load leaves that index out. While the tenant is pinned, the load is refused.
//
// An example: the budget is 16 MiB. One database has 6 MiB of embeddings and an index of 1 MiB, but is estimated at 15 MiB after a
// start. A write to its sibling of 2 MiB seems not to fit. So the first is loaded, turns out to take 7 MiB, and the write goes ahead.

// siblingSizes is the memory of the databases that must fit beside one.
type siblingSizes struct {
	// all includes the estimates of the cold ones, and resident does not. required is resident without the search indexes.
	all, resident, required uint64
	// unmeasured estimates the search indexes that the resident ones are building again.
	unmeasured uint64
	// stored is their storage size.
	stored uint64
	// cold counts those that are not in memory.
	cold int
}

// siblings returns the other databases that must fit into memory together with d.
func (r *GraphCache) siblings(d *database) iter.Seq[*database] {
	return func(yield func(*database) bool) {
		t, ok := r.env.registry().tenant(d.place.tenant)
		if !ok {
			return
		}
		for _, one := range t.databases {
			if one != d && t.sharesMemory(d, one) && !yield(one) {
				return
			}
		}
	}
}

func (r *GraphCache) siblingSizes(d *database) (sum siblingSizes) {
	for one := range r.siblings(d) {
		v := one.published.Load()
		sum.all += v.memoryBytes
		sum.stored += v.meta.Bytes
		if v.graph != nil {
			sum.resident += v.memoryBytes
			sum.required += graph.RequiredMemory(v.graph)
			sum.unmeasured += graph.UnmeasuredMemory(v.graph)
		} else {
			sum.cold++
		}
	}
	return sum
}

// allowance returns the memory that the quota of a database's tenant allows it and its siblings.
func (r *GraphCache) allowance(d *database) uint64 {
	t, ok := r.env.registry().tenant(d.place.tenant)
	if !ok {
		return tenancy.MaxLimit
	}
	return tenancy.MemoryAllowance(t.account.Limits, d.published.Load().meta.Bytes+r.siblingSizes(d).stored)
}

// left returns what remains of the budget beside some bytes.
func (r *GraphCache) left(beside uint64) uint64 { return r.budgetBytes - min(r.budgetBytes, beside) }

func (r *GraphCache) loadLimit(d *database) graph.ImageLimit {
	others := r.siblingSizes(d)
	limit := graph.ImageLimit{Bytes: r.left(others.required), WithSearches: r.left(others.all)}
	if room := d.loading.room; room > 0 {
		limit.Bytes = min(limit.Bytes, room)
	}
	return limit
}

// spareRounds is how often measure tries the cold siblings without success: the load that is in the way may have only just begun.
const spareRounds = 3

// measure returns the sizes of the siblings of a pinned database that is to take own bytes. While the sum is above most, it replaces
// estimates by loading cold siblings. One may find its room reserved by the load of another, so it gets a new try after that. The
// caller does not hold apply.
func (r *GraphCache) measure(d *database, own, most uint64) siblingSizes {
	others := r.siblingSizes(d)
	for failed := 0; failed < spareRounds && others.cold > 0 && own <= most && own+others.all > most; {
		for one := range r.siblings(d) {
			if one.published.Load().graph != nil {
				continue
			}
			pinned, _ := r.loadOnce(one.place, withinFreeMemory) // one that cannot be loaded keeps its estimate
			pinned.Release()
			if own+r.siblingSizes(d).all <= most {
				break
			}
		}
		before := others.cold
		others = r.siblingSizes(d)
		if others.cold >= before {
			failed++
		}
	}
	return others
}

// estimateError is the factor by which a database with a full-text index, or with many small properties, may exceed its estimate.
const estimateError = 8

// measureSoon starts to load the cold siblings of a growing database if their estimates may be wrong by more than the room that is
// left. The write does not wait: what is written meanwhile comes out of the share that growthShare holds back.
func (r *GraphCache) measureSoon(d *database, left uint64) {
	doubt := uint64(0)
	for one := range r.siblings(d) {
		doubt += (estimateError - 1) * one.unmeasuredBytes()
	}
	if doubt <= left {
		return
	}
	for one := range r.siblings(d) {
		if one.unmeasuredBytes() > 0 {
			one.noteMeasured(one.published.Load().meta) // one try, since a load without room evicts others in vain
			r.leaveLoad(r.joinLoad(one.place))
		}
	}
}

// unmeasuredBytes estimates what a cold database has gained since it was last in memory.
func (d *database) unmeasuredBytes() uint64 {
	v := d.published.Load()
	if v.graph != nil {
		return 0
	}
	estimate := graph.EstimateMemory(v.meta)
	return estimate - min(estimate, d.measuredEstimate.Load())
}

func (d *database) noteMeasured(meta graph.Meta) {
	d.measuredEstimate.Store(graph.EstimateMemory(meta))
}

// maxBuildWait bounds how long a write, and so its write queue, waits to learn the size of search indexes.
const maxBuildWait = 5 * time.Second

// AwaitRoom is GraphCache.CheckRoom for a tenant whose search indexes may still be built after a load. It returns graph.ErrBuilding if
// only their sizes can tell, and are not known soon.
func (x *Indexer) AwaitRoom(ctx context.Context, at Place, base, built *graph.Graph) error {
	r := x.residency
	d := r.growing(place{at.Tenant, at.Database}, base, built)
	if d == nil {
		return nil
	}
	own := built.MemoryBytes()
	if err := r.checkGrowth(d, own); err != nil {
		return err
	}
	others := r.siblingSizes(d)
	unmeasured := graph.UnmeasuredMemory(built) + others.unmeasured
	if unmeasured == 0 || own+others.all+unmeasured <= min(r.MaxTenantBytes(), r.allowance(d)) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, maxBuildWait)
	defer cancel()
	for _, one := range append(slices.Collect(r.siblings(d)), d) {
		if x.awaitIndexes(ctx, one.place, graph.NeedAll) != nil && ctx.Err() != nil { // an index that has failed takes no room
			return graph.ErrBuilding
		}
	}
	if applied := d.published.Load().graph; applied != nil {
		own = max(own, graph.RequiredMemory(built)+applied.MemoryBytes()-graph.RequiredMemory(applied))
	}
	return r.checkGrowth(d, own)
}

// checkRefused returns a *TooBigError for a database that was too large at its last load, and still is. If only the search indexes of
// siblings are in its way, it tries to evict them first. The caller holds apply, between batches.
func (r *GraphCache) checkRefused(d *database) error {
	others := r.siblingSizes(d)
	if d.published.Load().meta.Bytes < d.refusedAt.Bytes || d.refusedBytes <= r.left(others.resident) {
		return nil
	}
	if d.refusedBytes <= r.left(others.required) {
		r.evict(d.place.tenant.Number(), d.memory)
	}
	if d.refusedBytes <= r.left(r.siblingSizes(d).resident) {
		return nil
	}
	return r.tooBig(d, d.refusedBytes)
}

// refuseLoad remembers the size of a database that is too large, so that it is not loaded again before it has shrunk.
// The caller holds apply.
func (r *GraphCache) refuseLoad(d *database, found uint64) error {
	v := d.published.Load().cold()
	v.memoryBytes = max(v.memoryBytes, found)
	d.refusedAt = v.meta
	d.refusedBytes = found
	d.published.Store(v)
	return r.tooBig(d, found)
}

func (r *GraphCache) tooBig(d *database, found uint64) error {
	return &TooBigError{SizeBytes: found + r.siblingSizes(d).resident, BudgetBytes: r.budgetBytes}
}
