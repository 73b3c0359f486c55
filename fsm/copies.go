package fsm

import (
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant's copy of a database is a restore in place from a version in memory. But a tenant is not trusted as an operator is, and
// does not watch the swap, so its sets are marked and have stricter rules.
//
// Invariants:
//   - A copy never displaces, resumes or counts against the set of a restore, and never ignores a limit.
//   - A swap replaces exactly the database that the tenant's statement has found under the name, or none.
//   - A name has at most one retained set of a copy. It goes with the next replacement, with the database, or after a day.
//   - The retained sets of a tenant's copies together are no larger than its storage quota, unless there is only one.
//   - A prepared set of a copy ends with its term, and when its tenant begins to leave: nobody would fill it further.
//
// An example: "before" is database 3 and "default" is 0. Going back prepares database 4 in set 5, and expects 0. The swap makes 4
// live, and retains 0 in set 6. Had another client replaced "default" first, the swap would have found another number, and failed.

// CopyKeepMs is how long the database that a copy has replaced is retained.
const CopyKeepMs = 24 * 60 * 60 * 1000

// The errors with which Apply refuses the commands of a copy.
var (
	ErrCopyDuringRestore = apierror.Sentinel(apierror.Conflict, "an operator is restoring the tenant: copy the database afterwards")
	ErrCopyDuringMove    = apierror.Sentinel(apierror.Conflict, "the tenant is moving to another cell: copy the database afterwards")
	ErrCopyTargetChanged = apierror.Sentinel(apierror.Conflict, "the database was dropped or replaced meanwhile, and stays as it is")
)

// changedDatabase is the Stats of a database command that has had an effect.
var changedDatabase = []byte{1}

// activeTenant returns a tenant that may change its databases, or the result of a command that must not.
func (b *restoreBatch) activeTenant(id tenancy.ID, key *command.IdempotencyKey) (*tenant, *Result) {
	t, ok := b.tenants.find(id)
	switch {
	case !ok:
		return nil, &Result{Err: ErrTenantUnknown}
	case t.account.Status == tenancy.StatusSuspended:
		return nil, &Result{Err: ErrTenantSuspended}
	case key != nil:
		return t, b.idempotency.check(t, &command.GraphWrite{Tenant: id, Idempotency: key})
	}
	return t, nil
}

// record stores the outcome of a database command under its idempotency key, if it has one.
func (b *restoreBatch) record(t *tenant, h command.Header, key *command.IdempotencyKey, stats []byte) Result {
	if key != nil {
		write := &command.GraphWrite{Header: h, Tenant: t.account.ID, Idempotency: key}
		b.idempotency.put(t, write, IdempotencyRecord{Hash: key.Hash, Index: b.entry, ArrivedMs: key.ArrivedMs, Stats: stats})
	}
	return Result{Stats: stats}
}

func (b *restoreBatch) prepareCopy(c *command.PrepareCopy) Result {
	t, refused := b.activeTenant(c.Tenant, nil)
	if refused != nil {
		return *refused
	}
	if err := checkRestoreNames(&command.PrepareRestore{Only: c.Name, Databases: []command.RestoreDatabase{{Name: c.Name}}}); err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	if err := t.checkCopy(); err != nil {
		return Result{Err: err}
	}
	now := b.clock.timeOf(&c.Header)
	set := DatabaseSet{Only: c.Name, AsOfMs: now, ExpiresAtMs: now + PreparedLifeMs, Copy: true}
	size := tenancy.Usage{Nodes: c.Size.Nodes, Relationships: c.Size.Relationships, Bytes: c.Size.Bytes}
	if _, refused := b.usageAfterSwap(t, &set, []tenancy.Usage{size}); refused != nil {
		return Result{Err: refused}
	}
	if refused := b.checkReplacement(t, c.Name); refused != nil {
		return Result{Err: refused}
	}
	t = b.cancelCopy(t) // the leader runs one at a time, so this one has failed
	t, set.ID = b.takeSetID(t)
	set.Members = []SetMember{{Number: tenancy.DatabaseID(t.nextDatabase), Bytes: c.Size.Bytes}}
	createdMs := now
	if live := t.byName(c.Name); live != nil { // as after a restore in place: clients know an unfinished import by it
		createdMs = live.CreatedAtMs
	}
	t = b.databases.add(t, c.Name, createdMs)
	b.put(t, append(t.setsWithout(set.ID), set), t.swaps())
	return Result{Value: &set}
}

func (t *tenant) checkCopy() error {
	if t.phase() == tenancy.PhaseLeaving {
		return ErrCopyDuringMove
	}
	if earlier := t.preparedSet(); earlier != nil && !earlier.Copy {
		return ErrCopyDuringRestore
	}
	return nil
}

// CheckCopy returns the error with which a PrepareCopy would be refused because of a move or a restore.
func (r *Registry) CheckCopy(id tenancy.ID) error {
	t, ok := r.tenant(id)
	if !ok {
		return ErrTenantUnknown
	}
	return t.checkCopy()
}

func (b *restoreBatch) swapCopy(c *command.SwapCopy) Result {
	t, refused := b.activeTenant(c.Tenant, c.Idempotency)
	if refused != nil {
		return *refused
	}
	set := t.setByID(c.Set)
	if set == nil || !set.Copy || set.Retained() {
		return Result{Err: ErrSetUnknown}
	}
	incoming := t.membersOf(set)[0].current().meta
	switch live := t.byName(set.Only); {
	case c.Replaces == nil && live != nil:
		return Result{Err: ErrDatabaseExists}
	case c.Replaces != nil && (live == nil || live.Number != *c.Replaces):
		return Result{Err: ErrCopyTargetChanged}
	case incoming.Stamp != c.Verified:
		return Result{Err: ErrConflict}
	}
	usage, tooLarge := b.usageAfterSwap(t, set, []tenancy.Usage{usageOf(incoming)})
	if tooLarge != nil {
		return Result{Err: tooLarge}
	}
	if refused := b.checkReplacement(t, set.Only); refused != nil {
		return Result{Err: refused}
	}
	now := b.clock.timeOf(&c.Header)
	t = b.discardReplaced(t, set.Only)
	b.complete(t, set, &DatabaseSet{Only: set.Only, ReplacedBy: set.ID, AsOfMs: now, ExpiresAtMs: now + CopyKeepMs, Copy: true}, usage)
	return b.record(t, c.Header, c.Idempotency, changedDatabase)
}

func (b *restoreBatch) checkReplacement(t *tenant, name string) error {
	if !b.atLevel(command.LevelTenantBounds) {
		return nil
	}
	return t.checkReplacement(name, func(d *database) uint64 { return d.current().meta.Bytes })
}

// CheckReplacement returns the error with which a copy under a name would be refused, because of what earlier copies have replaced.
func (m *StateMachine) CheckReplacement(id tenancy.ID, name string) error {
	t, ok := m.Registry().tenant(id)
	if !ok || m.FeatureLevel() < command.LevelTenantBounds {
		return nil
	}
	return t.checkReplacement(name, publishedBytes)
}

func publishedBytes(d *database) uint64 { return d.published.Load().meta.Bytes }

// checkReplacement returns a quota error if the tenant cannot keep the live database of a name beside those that its copies have replaced.
func (t *tenant) checkReplacement(name string, bytesOf func(*database) uint64) error {
	live := t.byName(name)
	if live == nil {
		return nil
	}
	var others, before uint64
	for _, set := range t.sets() {
		if !set.Copy || !set.Retained() {
			continue
		}
		if bytes := bytesOf(t.byNumber(set.Members[0].Number)); set.Only == name {
			before = bytes
		} else {
			others += bytes
		}
	}
	if refused := tenancy.CheckReplacement(t.account.Limits, others, before, bytesOf(live)); refused != nil {
		return refused
	}
	return nil
}

// ReplacedBytes returns the size of the databases that a tenant's copies and an operator's restores have replaced, and that are still kept.
func (r *Registry) ReplacedBytes(id tenancy.ID) (bytes uint64) {
	t, ok := r.tenant(id)
	if !ok {
		return 0
	}
	for _, set := range t.sets() {
		for i := 0; set.Retained() && i < len(set.Members); i++ {
			bytes += publishedBytes(t.byNumber(set.Members[i].Number))
		}
	}
	return bytes
}

// discardReplaced deletes what a copy has replaced under a name, and returns the changed tenant.
func (b *restoreBatch) discardReplaced(t *tenant, name string) *tenant {
	if set := t.findSet(func(s *DatabaseSet) bool { return s.Copy && s.Retained() && s.Only == name }); set != nil {
		return b.deleteSet(t, set)
	}
	return t
}

// cancelCopy deletes a tenant's unfinished copy, and returns the changed tenant.
func (b *restoreBatch) cancelCopy(t *tenant) *tenant {
	if set := t.preparedSet(); set != nil && set.Copy {
		return b.deleteSet(t, set)
	}
	return t
}

// cancelCopies deletes the unfinished copies of all tenants.
func (b *restoreBatch) cancelCopies() {
	var withSets []uint64
	b.state.setExpiry.Scan(func(e indexEntry[int64, uint64]) bool {
		withSets = append(withSets, e.value)
		return true
	})
	for _, number := range withSets {
		t, _ := b.state.tenants.Get(number)
		b.cancelCopy(t)
	}
}

// dropDatabase deletes a database, with what a copy has replaced under its name.
func (b *restoreBatch) dropDatabase(c *command.DropDatabase) Result {
	result := b.databases.drop(c)
	if dropped, ok := result.Value.(*Database); ok {
		t, _ := b.state.tenants.Get(c.Tenant.Number())
		b.databases.streams.emptyReplaced(b.discardReplaced(t, dropped.Name), dropped.Name)
	}
	return result
}

func (b *restoreBatch) changeDatabase(c *command.ChangeDatabase) Result {
	t, refused := b.activeTenant(c.Tenant, &c.Idempotency)
	if refused != nil {
		return *refused
	}
	var result Result
	switch live := t.byName(c.Name); {
	case c.Expected != nil && (live == nil || live.Number != *c.Expected):
		result.Err = ErrCopyTargetChanged
	case c.Action == command.ActionCreate && (live == nil || !c.Lenient):
		result = b.databases.create(&command.CreateDatabase{Tenant: c.Tenant, Name: c.Name})
	case c.Action == command.ActionDrop && live != nil:
		result = b.dropDatabase(&command.DropDatabase{Tenant: c.Tenant, Database: live.Number})
	case c.Action == command.ActionDrop && !c.Lenient:
		result.Err = ErrDatabaseUnknown
	default:
		return b.record(t, c.Header, &c.Idempotency, nil)
	}
	if result.Err != nil {
		return result
	}
	return b.record(t, c.Header, &c.Idempotency, changedDatabase)
}

func (b *restoreBatch) createWithWrite(c *command.CreateWithWrite, writes *writeBatch) Result {
	t, refused := b.activeTenant(c.Tenant, c.Idempotency)
	if refused != nil {
		return *refused
	}
	if c.Lenient && t.byName(c.Name) != nil {
		return b.record(t, c.Header, c.Idempotency, nil)
	}
	out, err := graph.Apply(graph.Input{Graph: graph.Empty(), Meta: graph.Empty().Meta(), Changes: c.Changes})
	if err == nil && usageOf(out.Meta) != usageOf(graph.Meta{}) {
		err = errors.New("the first write of a database must not count for a quota")
	}
	if err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	result := b.databases.create(&command.CreateDatabase{Tenant: c.Tenant, Name: c.Name})
	if result.Err != nil {
		return result
	}
	t, _ = b.state.tenants.Get(c.Tenant.Number())
	writes.install(t.byName(c.Name), &command.GraphWrite{Changes: c.Changes}, outcome{out.Meta, out, true})
	return b.record(t, c.Header, c.Idempotency, changedDatabase)
}
