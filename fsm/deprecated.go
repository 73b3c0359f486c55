package fsm

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Kept is the former name of [PinnedVersion].
//
// Deprecated: use [PinnedVersion].
type Kept = PinnedVersion

// Rehearsal is the former name of [DryRun].
//
// Deprecated: use [DryRun].
type Rehearsal = DryRun

// Blind is the former name of [Machine.StoreUnreadable].
//
// Deprecated: use [Machine.StoreUnreadable].
func (m *Machine) Blind() error {
	return m.StoreUnreadable()
}

// GiveUp is the former name of [Machine.ReportUnrepairable].
//
// Deprecated: use [Machine.ReportUnrepairable].
func (m *Machine) GiveUp() error {
	return m.ReportUnrepairable()
}

// Rehearse is the former name of [Machine.DryRun].
//
// Deprecated: use [Machine.DryRun].
func (m *Machine) Rehearse(c *GraphWrite, base, built *graph.Graph) (*DryRun, error) {
	return m.DryRun(c, base, built)
}

// WatchThrough watches a request that is forwarded to the leader.
//
// Deprecated: use Watches().AddForwarded.
func (m *Machine) WatchThrough(request RequestID, term uint64) *Watch {
	return m.Watches().AddForwarded(request, term)
}

// LedgerNews forwards to [LedgerFeed.Changed].
//
// Deprecated: use [LedgerFeed.Changed].
func (m *Machine) LedgerNews() <-chan struct{} {
	return m.LedgerFeed().Changed()
}

// Budget calls Residency().Budget.
//
// Deprecated: use Residency().Budget.
func (m *Machine) Budget() uint64 {
	return m.Residency().Budget()
}

// ResidentBytes calls Residency().ResidentBytes.
//
// Deprecated: use Residency().ResidentBytes.
func (m *Machine) ResidentBytes() uint64 {
	return m.Residency().ResidentBytes()
}

// Resident calls Residency().Resident.
//
// Deprecated: use Residency().Resident.
func (m *Machine) Resident(t tenancy.ID, db tenancy.DatabaseID) bool {
	return m.Residency().Resident(t, db)
}

// CheckRoom calls Residency().CheckRoom.
//
// Deprecated: use Residency().CheckRoom.
func (m *Machine) CheckRoom(id tenancy.ID, db tenancy.DatabaseID, base, built *graph.Graph) error {
	return m.Residency().CheckRoom(id, db, base, built)
}

// ResidentTenants calls Residency().ResidentTenants.
//
// Deprecated: use Residency().ResidentTenants.
func (m *Machine) ResidentTenants() []tenancy.ID {
	return m.Residency().ResidentTenants()
}

// Wanted calls Residency().Wanted.
//
// Deprecated: use Residency().Wanted.
func (m *Machine) Wanted() <-chan []tenancy.ID {
	return m.Residency().Wanted()
}

// Warm calls Residency().Warm.
//
// Deprecated: use Residency().Warm.
func (m *Machine) Warm(ids []tenancy.ID, proceed func() error) error {
	return m.Residency().Warm(ids, proceed)
}

// IndexWork calls Indexer().IndexWork.
//
// Deprecated: use Indexer().IndexWork.
func (m *Machine) IndexWork() <-chan struct{} {
	return m.Indexer().IndexWork()
}

// BuildIndexes calls Indexer().BuildIndexes.
//
// Deprecated: use Indexer().BuildIndexes.
func (m *Machine) BuildIndexes(pause Pause) error {
	return m.Indexer().BuildIndexes(pause)
}

// Disagreements calls Integrity().Disagreements.
//
// Deprecated: use Integrity().Disagreements.
func (m *Machine) Disagreements() []Disagreement {
	return m.Integrity().Disagreements()
}

// Damaged calls Integrity().Damaged.
//
// Deprecated: use Integrity().Damaged.
func (m *Machine) Damaged() <-chan struct{} {
	return m.Integrity().Damaged()
}

// NextMark calls Integrity().NextMark.
//
// Deprecated: use Integrity().NextMark.
func (m *Machine) NextMark(h Header, from int) (mark *DigestMark, next int) {
	return m.Integrity().NextMark(h, from)
}

// Votes calls Integrity().Votes.
//
// Deprecated: use Integrity().Votes.
func (m *Machine) Votes(index uint64) ([]Vote, bool) {
	return m.Integrity().Votes(index)
}

// Judge calls Integrity().Judge.
//
// Deprecated: use Integrity().Judge.
func (m *Machine) Judge(j Judgement) bool {
	return m.Integrity().Judge(j)
}

// CheckWritable calls Integrity().CheckWritable.
//
// Deprecated: use Integrity().CheckWritable.
func (m *Machine) CheckWritable(t tenancy.ID, db tenancy.DatabaseID) error {
	return m.Integrity().CheckWritable(t, db)
}

// ScrubAll calls Integrity().ScrubAll.
//
// Deprecated: use Integrity().ScrubAll.
func (m *Machine) ScrubAll() error {
	return m.Integrity().ScrubAll()
}

// ScrubStep calls Integrity().ScrubStep.
//
// Deprecated: use Integrity().ScrubStep.
func (m *Machine) ScrubStep() (round bool, err error) {
	return m.Integrity().ScrubStep()
}

// Offer calls Offers().Offer.
//
// Deprecated: use Offers().Offer.
func (m *Machine) Offer(r *DryRun) {
	m.Offers().Offer(r)
}

// Withdraw calls Offers().Withdraw.
//
// Deprecated: use Offers().Withdraw.
func (m *Machine) Withdraw(t tenancy.ID, db tenancy.DatabaseID, stamp graph.Stamp) {
	m.Offers().Withdraw(t, db, stamp)
}

// DrainingMembers calls Members().DrainingMembers.
//
// Deprecated: use Members().DrainingMembers.
func (m *Machine) DrainingMembers() []string {
	return m.Members().DrainingMembers()
}

// RemovedMembers calls Members().RemovedMembers.
//
// Deprecated: use Members().RemovedMembers.
func (m *Machine) RemovedMembers() []string {
	return m.Members().RemovedMembers()
}

// HasBoltRows calls Features().HasBoltRows.
//
// Deprecated: use Features().HasBoltRows.
func (m *Machine) HasBoltRows() bool {
	return m.Features().HasBoltRows()
}

// HasRPCRows calls Features().HasRPCRows.
//
// Deprecated: use Features().HasRPCRows.
func (m *Machine) HasRPCRows() bool {
	return m.Features().HasRPCRows()
}

// CheckSearch calls Features().CheckSearch.
//
// Deprecated: use Features().CheckSearch.
func (m *Machine) CheckSearch() error {
	return m.Features().CheckSearch()
}

// CheckTypedSchema calls Features().CheckTypedSchema.
//
// Deprecated: use Features().CheckTypedSchema.
func (m *Machine) CheckTypedSchema() error {
	return m.Features().CheckTypedSchema()
}

// Can calls Features().Can.
//
// Deprecated: use Features().Can.
func (m *Machine) Can(c Command) bool {
	return m.Features().Can(c)
}

// Watch calls Watches().Add.
//
// Deprecated: use Watches().Add.
func (m *Machine) Watch(request RequestID, term uint64) *Watch {
	return m.Watches().Add(request, term)
}

// EndWatches calls Watches().Close.
//
// Deprecated: use Watches().Close.
func (m *Machine) EndWatches() {
	m.Watches().Close()
}

// FoldWork forwards to [LayerMerger.Work].
//
// Deprecated: use [LayerMerger.Work].
func (m *Machine) FoldWork() <-chan struct{} {
	return m.LayerMerger().Work()
}

// Fold forwards to [LayerMerger.Merge].
//
// Deprecated: use [LayerMerger.Merge].
func (m *Machine) Fold(pause Pause) error {
	return m.LayerMerger().Merge(pause)
}
