package fsm

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A restore in place fills new databases beside the live ones, and then changes which databases the names stand for. No
// record moves. Write queues, locks, transactions and cached dry runs know a database by its number, so none of them can take
// the new database for the old one.

// Bounds of a tenant's sets. They are part of what Apply decides, and change only with a feature level.
const (
	// MaxRetainedSets is how many replaced states a tenant may have. It has at most one prepared set besides.
	MaxRetainedSets = 8
	// PreparedLifeMs is how long a prepared set waits for its swap.
	PreparedLifeMs = 24 * 60 * 60 * 1000
	// MaxKeepMs is the longest retention of a replaced state.
	MaxKeepMs = 90 * 24 * 60 * 60 * 1000
)

// The errors with which Apply refuses the commands of a restore in place.
var (
	// ErrSetUnknown says that the tenant has no such prepared or retained set.
	ErrSetUnknown = apierror.Sentinel(apierror.NotFound, "the tenant has no such restore: it was swapped in, discarded or superseded by another, or it has expired")
	// ErrTargetWritten says that a guarded swap would replace other data than it expects.
	ErrTargetWritten = apierror.Sentinel(apierror.AlreadyExists, "the database was written while its copy was prepared, and stays as it is")
	// ErrTooManySets says that a restore would exceed MaxRetainedSets.
	ErrTooManySets = apierror.Sentinel(apierror.AlreadyExists, "the tenant already has %d replaced states: discard one with `nexus tenant restores discard`", MaxRetainedSets)
)

// restoreBatch prepares, swaps and discards the database sets of restores in place.
type restoreBatch struct {
	*batchContext
	tenants     *tenantBatch
	databases   *databaseBatch
	parts       *partBatch
	quotas      *quotaBatch
	ledger      *ledgerBatch
	clock       *clockBatch
	idempotency *idempotencyBatch
	residency   *GraphCache
}

func (b *restoreBatch) prepare(c *command.PrepareRestore) Result {
	t, ok := b.tenants.find(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if err := checkRestoreNames(c); err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	earlier := t.preparedSet()
	if (earlier == nil || earlier.Copy) && t.restoreSets() >= MaxRetainedSets {
		return Result{Err: ErrTooManySets}
	}
	sizes := make([]tenancy.Usage, len(c.Databases))
	for i, d := range c.Databases {
		sizes[i] = tenancy.Usage{Nodes: d.Size.Nodes, Relationships: d.Size.Relationships, Bytes: d.Size.Bytes}
	}
	if _, refused := b.usageAfterSwap(t, &DatabaseSet{Only: c.Only}, sizes); refused != nil && !c.IgnoreLimits {
		return Result{Err: refused}
	}
	return b.prepareSet(t, c)
}

// prepareSet keeps a tenant's prepared set if that has the same contents, and otherwise replaces it.
func (b *restoreBatch) prepareSet(t *tenant, c *command.PrepareRestore) Result {
	earlier := t.preparedSet()
	set := DatabaseSet{Only: c.Only, AsOfMs: c.AsOfMs, ExpiresAtMs: b.clock.timeOf(&c.Header) + PreparedLifeMs}
	if earlier != nil && !earlier.Copy && t.preparesSame(earlier, c) {
		set.ID = earlier.ID
		set.Members = earlier.Members
		b.put(t, append(t.setsWithout(set.ID), set), t.swaps())
		return Result{Value: &set}
	}
	if earlier != nil {
		t = b.deleteSet(t, earlier)
	}
	t, set.ID = b.takeSetID(t)
	for _, d := range c.Databases {
		set.Members = append(set.Members, SetMember{Number: tenancy.DatabaseID(t.nextDatabase), Digest: d.Digest, Bytes: d.Size.Bytes})
		t = b.databases.add(t, d.Name, d.CreatedAtMs)
	}
	b.put(t, append(slices.Clone(t.sets()), set), t.swaps())
	return Result{Value: &set}
}

// checkRestoreNames checks that a swap will leave the tenant with a default database, and with one database per name.
func checkRestoreNames(c *command.PrepareRestore) error {
	seen := make(map[string]bool, len(c.Databases))
	for _, d := range c.Databases {
		if err := tenancy.CheckDatabaseName(d.Name); err != nil {
			return err
		}
		if d.Name == tenancy.DatabaseAlias {
			return fmt.Errorf("%q is another name for the database %q", d.Name, tenancy.DefaultDatabase)
		}
		if seen[d.Name] {
			return fmt.Errorf("the database %q is listed twice", d.Name)
		}
		seen[d.Name] = true
	}
	switch {
	case c.Only == "" && !seen[tenancy.DefaultDatabase]:
		return fmt.Errorf("a restore of a whole tenant must list the database %q", tenancy.DefaultDatabase)
	case c.Only != "" && (len(seen) != 1 || !seen[c.Only]):
		return fmt.Errorf("a restore of the database %q must list that database and no other", c.Only)
	}
	return nil
}

// preparesSame reports whether a prepared set was made for the contents that a command lists.
func (t *tenant) preparesSame(s *DatabaseSet, c *command.PrepareRestore) bool {
	return s.Only == c.Only && slices.EqualFunc(t.membersOf(s), c.Databases, func(d *database, want command.RestoreDatabase) bool {
		m := s.member(d.Number)
		return d.Name == want.Name && m.Digest == want.Digest && m.Bytes == want.Size.Bytes
	})
}

// checkPreparedSize bounds a prepared database, which no quota covers, by the size that its restore announced. A copy can
// be larger than its source: it numbers labels and keys anew, and such a number takes one to three bytes.
func checkPreparedSize(m *SetMember, bytes uint64) error {
	if bytes/3 > m.Bytes {
		return &command.InvalidError{Err: fmt.Errorf("the database would take %d bytes, but its restore announced %d", bytes, m.Bytes)}
	}
	return nil
}

// usageAfterSwap returns what a tenant uses once databases of the given sizes have replaced those that a set covers. It
// returns a quota error if a write could not grow the tenant by as much.
func (b *restoreBatch) usageAfterSwap(t *tenant, s *DatabaseSet, sizes []tenancy.Usage) (tenancy.Usage, error) {
	next := t.usage.working
	largestBefore := uint64(0)
	largest := uint64(0)
	for _, d := range t.replacedBy(s) {
		before := usageOf(d.current().meta)
		before.Databases = 1
		next = replaced(next, before, tenancy.Usage{})
		largestBefore = max(largestBefore, before.Bytes)
	}
	for _, size := range sizes {
		size.Databases = 1
		next = next.Plus(size)
		largest = max(largest, size.Bytes)
	}
	return next, b.quotas.check(t, t.usage.working, next, largestBefore, largest)
}

func (b *restoreBatch) swap(c *command.SwapRestore) Result {
	t, ok := b.tenants.find(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if c.KeepMs <= 0 || c.KeepMs > MaxKeepMs {
		return Result{Err: &command.InvalidError{Err: fmt.Errorf("the retention must be from 1 to %d ms", int64(MaxKeepMs))}}
	}
	set := t.setByID(c.Set)
	if set == nil {
		if done := t.findSet(func(s *DatabaseSet) bool { return s.Retained() && s.ReplacedBy == c.Set }); done != nil {
			return Result{Value: done} // a retry after a lost response
		}
		return Result{Err: ErrSetUnknown}
	}
	switch {
	case set.Copy && !set.Retained(): // only its own SwapCopy may end it
		return Result{Err: ErrSetUnknown}
	case set.Copy && t.restoreSets() >= MaxRetainedSets:
		return Result{Err: ErrTooManySets}
	}
	incoming := t.membersOf(set)
	outgoing := t.replacedBy(set)
	verified := func(d *database, stamp graph.VersionID) bool { return d.current().meta.Stamp == stamp }
	if !set.Retained() && !slices.EqualFunc(incoming, c.Verified, verified) {
		return Result{Err: ErrConflict}
	}
	unchanged := func(d *database, v command.DatabaseVersion) bool { return d.Number == v.Number && verified(d, v.Stamp) }
	if c.Guard != nil && !slices.EqualFunc(outgoing, c.Guard.Replaces, unchanged) {
		return Result{Err: ErrTargetWritten}
	}
	sizes := make([]tenancy.Usage, len(incoming))
	for i, d := range incoming {
		sizes[i] = usageOf(d.current().meta)
	}
	usage, refused := b.usageAfterSwap(t, set, sizes)
	if refused != nil && !c.IgnoreLimits {
		return Result{Err: refused}
	}
	now := b.clock.timeOf(&c.Header)
	retained := DatabaseSet{Only: set.Only, ReplacedBy: set.ID, AsOfMs: now, ExpiresAtMs: now + c.KeepMs}
	b.complete(t, set, &retained, usage)
	return Result{Value: &retained}
}

// complete makes a set live, after all checks. It fills in retained, and keeps it unless a copy has replaced nothing.
func (b *restoreBatch) complete(t *tenant, set, retained *DatabaseSet, usage tenancy.Usage) {
	incoming := t.membersOf(set)
	outgoing := t.replacedBy(set)
	b.pauseChangedRoles(incoming, outgoing)
	retained.Members = b.exchange(incoming, outgoing)
	b.databases.streams.exchange(t, incoming, outgoing)
	sets := t.setsWithout(set.ID)
	if !retained.Copy || len(retained.Members) > 0 {
		t, retained.ID = b.takeSetID(t)
		sets = append(sets, *retained)
	}
	swaps := slices.DeleteFunc(slices.Clone(t.swaps()), func(m swapMark) bool {
		return retained.member(m.number) != nil || t.byNumber(m.number) == nil
	})
	for _, d := range incoming {
		swaps = append(swaps, swapMark{d.Number, b.entry})
	}
	b.put(t, sets, swaps)
	b.tenants.setUsage(t, usage)
	if book, ok := b.state.ledger.books.Get(t.account.ID.Number()); ok {
		b.ledger.setBook(book.Resampled(usage.Bytes, b.state.clock.settledMs()))
	}
}

// exchange readies the databases of both sides for a swap, and returns the outgoing ones as the members of a set.
func (b *restoreBatch) exchange(incoming, outgoing []*database) (members []SetMember) {
	before := make(map[string]graph.Meta, len(outgoing))
	for _, d := range outgoing {
		b.parts.abort(d)
		b.residency.unloadLater(d)
		before[d.Name] = d.current().meta
		members = append(members, SetMember{Number: d.Number})
	}
	for _, d := range incoming {
		b.makeLive(d, before[d.Name], pauseAfterSwap(d.current().meta.Expiry, before[d.Name].Expiry))
	}
	return members
}

// pauseAfterSwap is pausedByCopy, except that a pause outlasts a swap with a database without rules: it covers later rules too.
func pauseAfterSwap(incoming, replaced graph.Expiry) graph.ExpiryPause {
	pause := pausedByCopy(incoming)
	if !pause.Lasts() && replaced.Pause.Lasts() {
		return replaced.Pause
	}
	return pause
}

// pausedByCopy returns the pause of a database that a swap brings in. Its data may be older than its rules' periods.
func pausedByCopy(e graph.Expiry) graph.ExpiryPause {
	if e.Rules > 0 && !e.Pause.Lasts() {
		return graph.PausedByCopy
	}
	return e.Pause
}

// swapSequenceGap is how far a swap advances the sequence in a database's stamp. A write queue may have issued stamps beyond the
// applied one, and none of those may become the base of a write.
const swapSequenceGap = 1 << 32

// makeLive gives an incoming database a new version with the same contents. Its stamp rejects all writes that were
// computed before the swap, its log index makes bookmarks include the swap, and its next ids are above all that the
// replaced database has handed out.
func (b *restoreBatch) makeLive(d *database, replaced graph.Meta, pause graph.ExpiryPause) {
	b.parts.abort(d)
	now := d.current()
	next := &version{meta: now.meta, index: b.entry}
	next.meta.Stamp = graph.VersionID{Term: b.term, Sequence: now.meta.Stamp.Sequence + swapSequenceGap}
	next.meta.NextNode = max(now.meta.NextNode, replaced.NextNode)
	next.meta.NextRelationship = max(now.meta.NextRelationship, replaced.NextRelationship)
	next.meta.Expiry.Pause = pause
	next.meta.Expiry.Import = 0
	if now.graph != nil {
		next.graph = graph.WithExpiry(now.graph.Advanced(next.meta.Stamp, next.meta.NextNode, next.meta.NextRelationship), next.meta.Expiry)
	}
	graph.WriteMeta(b.databases.space(d), next.meta)
	b.databases.setPending(d, next)
	if d.stream != nil { // the list has passed over its earlier mark
		b.databases.streams.announce(d)
	}
	if d.loading != nil {
		d.loading.overflow()
	}
	d.refusedBytes = 0 // the database and its indexes no longer have to fit beside the replaced databases
	d.unbuildable.Store(nil)
}

func (b *restoreBatch) discard(c *command.DiscardRestore) Result {
	t, ok := b.tenants.find(c.Tenant)
	ofDeletedUser := t != nil && t.retained() && b.atLevel(command.LevelRestores)
	if !ok && !ofDeletedUser && (t == nil || !t.importing() || t.sealed()) {
		return Result{Err: ErrTenantUnknown}
	}
	set := t.setByID(c.Set)
	if set == nil {
		return Result{Err: ErrSetUnknown}
	}
	b.deleteSet(t, set)
	return Result{}
}

// expire deletes at most one set whose time has passed.
func (b *restoreBatch) expire() {
	first, ok := b.state.setExpiry.Min()
	if !ok || first.key > b.state.clock.logTimeMs {
		return
	}
	t, _ := b.state.tenants.Get(first.value)
	if set := t.findSet(func(s *DatabaseSet) bool { return s.ExpiresAtMs == first.key }); first.key <= b.state.clock.settledSince(set.sinceMs()) {
		b.deleteSet(t, set)
	}
}

// deleteSet deletes a set with its databases, and returns the tenant without it.
func (b *restoreBatch) deleteSet(t *tenant, s *DatabaseSet) *tenant {
	for _, d := range t.membersOf(s) {
		b.databases.delete(d)
	}
	t = t.with(func(t *tenant) {
		t.databases = slices.DeleteFunc(t.databases, func(d *database) bool { return s.member(d.Number) != nil })
	})
	return b.put(t, t.setsWithout(s.ID), t.swaps())
}

func (t *tenant) setsWithout(id uint32) []DatabaseSet {
	return slices.DeleteFunc(slices.Clone(t.sets()), func(s DatabaseSet) bool { return s.ID == id })
}

// takeSetID uses up one of a tenant's database numbers. The caller puts the returned tenant into the state.
func (b *restoreBatch) takeSetID(t *tenant) (*tenant, uint32) {
	b.records.System().Set(store.Databases, tenantSuffix(t.account.ID), binary.BigEndian.AppendUint32(nil, t.nextDatabase+1))
	return t.with(func(t *tenant) { t.nextDatabase++ }), t.nextDatabase
}

// put writes a tenant's sets and swap marks to the store and the state, and returns the changed tenant. It takes
// ownership of sets.
func (b *restoreBatch) put(t *tenant, sets []DatabaseSet, swaps []swapMark) *tenant {
	slices.SortFunc(sets, func(a, b DatabaseSet) int { return cmp.Compare(a.ID, b.ID) })
	t = t.with(func(t *tenant) { t.restores = &restores{sets: sets, swaps: swaps} })
	if suffix := restoresSuffix(t.account.ID); len(sets)+len(swaps) == 0 {
		t.restores = nil
		b.records.System().Delete(store.Databases, suffix)
	} else {
		b.records.System().Set(store.Databases, suffix, t.restores.encode())
	}
	b.state.putTenant(t)
	b.registryChanged = true
	return t
}

// indexSets replaces the entries of a tenant's sets in the order of expiry. old is nil for a new tenant.
func (st *state) indexSets(old, t *tenant) {
	number := t.account.ID.Number()
	if old != nil {
		for _, s := range old.sets() {
			st.setExpiry.Delete(indexEntry[int64, uint64]{s.ExpiresAtMs, number})
		}
	}
	for _, s := range t.sets() {
		st.setExpiry.Set(indexEntry[int64, uint64]{s.ExpiresAtMs, number})
	}
}
