package ledger

import "github.com/hivellm/nexus/tenancy"

// Word is the former name of [ConsentReply].
//
// Deprecated: use ConsentReply.
type Word = ConsentReply

// Rest is the former name of [Consent].
//
// Deprecated: use Consent.
type Rest = Consent

// Floor is the former name of [MinShare].
//
// Deprecated: use MinShare.
type Floor = MinShare

// Rooms is the former name of [Balance].
//
// Deprecated: use Balance.
type Rooms = Balance

// Meter is the former name of [QuotaCheck].
//
// Deprecated: use QuotaCheck.
type Meter = QuotaCheck

// Slot is the former name of [Tracker].
//
// Deprecated: use Tracker.
type Slot = Tracker

// Use is the former name of [Counters].
//
// Deprecated: use Counters.
type Use = Counters

// Turn is the former name of [Rollover].
//
// Deprecated: use Rollover.
type Turn = Rollover

// Ask is the former name of [TokenRequest].
//
// Deprecated: use TokenRequest.
type Ask = TokenRequest

// RestDuration is the former name of [ConsentDuration].
//
// Deprecated: use ConsentDuration.
const RestDuration = ConsentDuration

// RestWait is the former name of [ConsentWait].
//
// Deprecated: use ConsentWait.
const RestWait = ConsentWait

// RestEvery is the former name of [ConsentRenewInterval].
//
// Deprecated: use ConsentRenewInterval.
const RestEvery = ConsentRenewInterval

// MaxRoom is the former name of [MaxBalance].
//
// Deprecated: use MaxBalance.
const MaxRoom = MaxBalance

// MaxAsks is the former name of [MaxTenantsPerCall].
//
// Deprecated: use MaxTenantsPerCall.
const MaxAsks = MaxTenantsPerCall

// RequestsDry is the former name of [NoRequestUnits].
//
// Deprecated: use NoRequestUnits.
const RequestsDry = NoRequestUnits

// WritesDry is the former name of [NoWriteUnits].
//
// Deprecated: use NoWriteUnits.
const WritesDry = NoWriteUnits

// LeaseOver is the former name of [LeaseExpired].
//
// Deprecated: use LeaseExpired.
const LeaseOver = LeaseExpired

// Quiet is the former name of [NotDue].
//
// Deprecated: use NotDue.
const Quiet = NotDue

// AtOnce is the former name of [Immediate].
//
// Deprecated: use Immediate.
const AtOnce = Immediate

// TickEvery is the former name of [TickInterval].
//
// Deprecated: use TickInterval.
const TickEvery = TickInterval

// NewRest is the former name of [NewConsent].
//
// Deprecated: use NewConsent.
func NewRest(now int64) Consent { return NewConsent(now) }

// To is the former name of [Consent.Holder].
//
// Deprecated: use Consent.Holder.
func (r *Consent) To() Lender { return r.Holder() }

// Hope is the former name of [Planner.DeferShares].
//
// Deprecated: use Planner.DeferShares.
func (p *Planner) Hope(now int64) { p.DeferShares(now) }

// Heard is the former name of [Planner.RecordConsent].
//
// Deprecated: use Planner.RecordConsent.
func (p *Planner) Heard(node string, reply ConsentReply, asked int64) {
	p.RecordConsent(node, reply, asked)
}

// Entrust is the former name of [Planner.UpdateLending].
//
// Deprecated: use Planner.UpdateLending.
func (p *Planner) Entrust(self string, voters, members []string, now int64) {
	p.UpdateLending(self, voters, members, now)
}

// Has is the former name of [Planner.HasConsent].
//
// Deprecated: use Planner.HasConsent.
func (p *Planner) Has(node string, now int64) bool { return p.HasConsent(node, now) }

// Lends is the former name of [Planner.CanLend].
//
// Deprecated: use Planner.CanLend.
func (p *Planner) Lends(now int64) bool { return p.CanLend(now) }

// FloorOf is the former name of [MinShareOf].
//
// Deprecated: use MinShareOf.
func FloorOf(bucket Rate, nodes uint64) Rate { return MinShareOf(bucket, nodes) }

// FloorSince is the former name of [Clock.MinShareSince].
//
// Deprecated: use Clock.MinShareSince.
func (c *Clock) FloorSince(seq uint64, now int64) int64 { return c.MinShareSince(seq, now) }

// Saw is the former name of [Clock.Observe].
//
// Deprecated: use Clock.Observe.
func (c *Clock) Saw(cluster *Cluster, id string, incarnation uint64, now int64) {
	c.Observe(cluster, id, incarnation, now)
}

// RoomsOf is the former name of [BalanceOf].
//
// Deprecated: use BalanceOf.
func RoomsOf(u Units) Balance { return BalanceOf(u) }

// NewSlot is the former name of [NewTracker].
//
// Deprecated: use NewTracker.
func NewSlot(tenant tenancy.ID, period Period, incarnation uint64) *Tracker {
	return NewTracker(tenant, period, incarnation)
}

// Turn is the former name of [Tracker.Rollover].
//
// Deprecated: use Tracker.Rollover.
func (s *Tracker) Turn(period Period, balance Balance) *Tracker { return s.Rollover(period, balance) }

// Rooms is the former name of [Tracker.NewlyGranted].
//
// Deprecated: use Tracker.NewlyGranted.
func (s *Tracker) Rooms(h Holding) Units { return s.NewlyGranted(h) }

// Yield is the former name of [Tracker.ReleaseShare].
//
// Deprecated: use Tracker.ReleaseShare.
func (s *Tracker) Yield() bool { return s.ReleaseShare() }

// GiveBack is the former name of [Tracker.Release].
//
// Deprecated: use Tracker.Release.
func (s *Tracker) GiveBack(balance Balance) { s.Release(balance) }

// Recall is the former name of [Tracker.ReturnUnits].
//
// Deprecated: use Tracker.ReturnUnits.
func (s *Tracker) Recall(balance Balance) { s.ReturnUnits(balance) }

// Birth is the former name of [NewBook].
//
// Deprecated: use NewBook.
func Birth(account *tenancy.Account) *Book { return NewBook(account) }

// Running is the former name of [Book.CurrentPeriod].
//
// Deprecated: use Book.CurrentPeriod.
func (b *Book) Running(cluster *Cluster, account *tenancy.Account) Period {
	return b.CurrentPeriod(cluster, account)
}

// Known is the former name of [Book.LeaseOf].
//
// Deprecated: use Book.LeaseOf.
func (b *Book) Known(node NodeNumber, incarnation uint64, period Period) Lease {
	return b.LeaseOf(node, incarnation, period)
}

// Past is the former name of [UnsettledLeases].
//
// Deprecated: use UnsettledLeases.
func Past(book *Book, node NodeNumber, incarnation uint64) []Entry {
	return UnsettledLeases(book, node, incarnation)
}

// Awaits is the former name of [Cluster.NeedsReport].
//
// Deprecated: use Cluster.NeedsReport.
func (c *Cluster) Awaits(id string, incarnation uint64) bool { return c.NeedsReport(id, incarnation) }

// Slice is the former name of [GrantSize].
//
// Deprecated: use GrantSize.
func Slice(left, limit, nodes uint64) uint64 { return GrantSize(left, limit, nodes) }

// Told is the former name of [Allowance.BucketWith].
//
// Deprecated: use Allowance.BucketWith.
func (a Allowance) Told(requests uint64, now int64) Bucket { return a.BucketWith(requests, now) }

// Lapse is the former name of [Allowance.Expire].
//
// Deprecated: use Allowance.Expire.
func (a Allowance) Lapse(b Bucket, now int64) (Allowance, Bucket) { return a.Expire(b, now) }
