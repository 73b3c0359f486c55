package fsm

import (
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant that moves in is filled like a restore in place: its databases are a prepared set, which the seal makes live. They get
// new numbers, so nothing that a node remembers of an earlier stay can be taken for them.

func (b *moveBatch) beginArrival(c *command.BeginArrival) Result {
	id := c.From.Tenant
	old, known := b.state.tenants.Get(id.Number())
	before := tenancy.Ownership{Phase: tenancy.PhaseGone}
	if known {
		before = old.residenceOrZero()
	}
	if known && old.sealed() {
		return Result{Err: ErrImportPending}
	}
	if known && old.dropped() && before.Phase.Owns() && c.From.Epoch > before.Epoch && b.atLevel(command.LevelIdentities) {
		before.Phase = tenancy.PhaseGone // it was deleted here, and imported elsewhere
	}
	if before.Phase == tenancy.PhaseArriving && before.Move == c.Epoch {
		return Result{} // a retry after a lost response
	}
	next, err := before.After(tenancy.Step{Kind: tenancy.StepArrive, Epoch: c.Epoch, OwnerEpoch: c.From.Epoch, Cell: c.From.Cell})
	if err == nil {
		err = b.checkArrival(c)
	}
	if err != nil {
		return Result{Err: err}
	}
	if known && !old.dropped() {
		b.purge(old)
	}
	account := c.Account
	t, err := b.tenants.insert(&account, &next)
	if err != nil {
		return Result{Err: err}
	}
	set := DatabaseSet{ExpiresAtMs: math.MaxInt64}
	for _, d := range c.Databases {
		set.Members = append(set.Members, SetMember{Number: tenancy.DatabaseID(t.nextDatabase), Bytes: math.MaxUint64})
		t = b.databases.add(t, d.Name, d.CreatedAtMs)
	}
	t, set.ID = b.restores.takeSetID(t)
	b.restores.put(t, []DatabaseSet{set}, nil)
	return Result{}
}

func (b *moveBatch) checkArrival(c *command.BeginArrival) error {
	names := &command.PrepareRestore{}
	seen := make(map[string]int, len(c.Databases))
	for _, d := range c.Databases {
		if seen[d.Name] != 1 || !b.atLevel(command.LevelCopies) { // of two with one name, the seal says which a copy has replaced
			names.Databases = append(names.Databases, command.RestoreDatabase{Name: d.Name})
		}
		seen[d.Name]++
	}
	if err := checkRestoreNames(names); err != nil {
		return &command.InvalidError{Err: err}
	}
	if !b.state.cells.Member() || c.Account.ID != c.From.Tenant || c.Databases[0].Name != tenancy.DefaultDatabase {
		return &command.InvalidError{Err: errors.New("an arrival needs a cell, the tenant's account, and the default database first")}
	}
	return b.checkArrivingAccount(&c.Account)
}

// checkArrivingAccount returns an error if another tenant of this cell has an account's name or user.
func (b *moveBatch) checkArrivingAccount(account *tenancy.Account) error {
	if account.Status == tenancy.StatusDeleted {
		return ErrTenantUnknown
	}
	if !b.tenants.claimName(account.ID, account.Name) {
		return ErrTenantExists
	}
	if holder, taken := b.tenantOfUser(account.UserID); taken && holder != account.ID.Number() {
		return ErrUserTaken
	}
	return nil
}

// arriving returns the tenant of an attempt that has not been sealed.
func (b *moveBatch) arriving(id tenancy.ID, epoch uint64) (*tenant, bool) {
	t, ok := b.state.tenants.Get(id.Number())
	return t, ok && t.phase() == tenancy.PhaseArriving && t.residence.Move == epoch
}

func (b *moveBatch) addArrivingRecords(c *command.AddArrivingRecords) Result {
	t, ok := b.arriving(c.Tenant, c.Epoch)
	if !ok {
		return Result{Err: tenancy.ErrStep}
	}
	arriving := make([]*tenancy.KeyRecord, 0, len(c.Keys))
	for _, key := range c.Keys {
		switch known, found := b.state.keys.Get(key.ID); {
		case key.Tenant != c.Tenant:
			return Result{Err: ErrKeyExists}
		case !found || known.Tenant == c.Tenant:
			arriving = append(arriving, &key)
		case !b.atLevel(command.LevelKeyOrigins) || !revokedForGood(known) || !revokedForGood(&key):
			return Result{Err: ErrKeyExists}
		} // otherwise release 0.22.0 has given the key to two tenants, and one record of its revocation will do
	}
	keys := make([]*command.IdempotencyKey, len(c.Outcomes))
	records := make([]*IdempotencyRecord, len(c.Outcomes))
	for i, o := range c.Outcomes {
		var err error
		if keys[i], err = idempotencyKeyNamed(o.Name); err == nil {
			records[i], err = decodeIdempotency(o.Record)
		}
		if err != nil {
			return Result{Err: &command.InvalidError{Err: err}}
		}
	}
	for _, key := range arriving {
		b.must(b.keys.set(key))
	}
	for _, key := range c.HubKeys {
		if key.UserID == t.account.UserID && key.ID != "" {
			b.hub.storeValidatedKey(key)
		}
	}
	for i, key := range keys {
		known, err := getIdempotency(b.records.System().System, c.Tenant, key)
		b.must(err)
		if known == nil { // the record gets a full lifetime: the source's order of expiry is not by tenant
			records[i].Index = b.entry
			records[i].Stamp = graph.VersionID{}
			b.idempotency.put(t, &command.GraphWrite{Header: c.Header, Tenant: c.Tenant, Idempotency: key}, *records[i])
		}
	}
	return Result{}
}

func revokedForGood(key *tenancy.KeyRecord) bool {
	return key.RevokedAtMs != 0 && key.GraceUntilMs == 0
}

func (b *moveBatch) sealArrival(c *command.SealArrival) Result {
	account := c.Account
	t, ok := b.arriving(account.ID, c.Epoch)
	if !ok {
		return Result{Err: tenancy.ErrStep}
	}
	verified := func(d *database, sealed command.SealedDatabase) bool {
		return d.current().meta.Stamp == sealed.Verified
	}
	if !slices.EqualFunc(t.databases, c.Databases, verified) {
		return Result{Err: ErrConflict}
	}
	if account.UserID != t.account.UserID || c.User != nil && c.User.Row.UserID != account.UserID || !c.Usage.Period.Valid() {
		return Result{Err: &command.InvalidError{Err: errors.New("the seal has another user than the arrival, or no period")}}
	}
	states, err := sealedStates(t, c)
	if err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	retained := account.Status == tenancy.StatusDeleted && t.history != nil && c.User != nil
	if retained {
		account.Status = tenancy.StatusSuspended
	}
	if err := b.checkArrivingAccount(&account); err != nil {
		return Result{Err: err}
	}
	if replaced := b.tenants.replaceAccount(t, account); replaced.Err != nil {
		return replaced
	}
	t, _ = b.state.tenants.Get(account.ID.Number())
	t = b.completeDatabases(t, c, states)
	if c.User != nil {
		b.hub.deleteFigures(account.UserID)
		b.hub.setUser(&hubUser{row: c.User.Row, tenant: account.ID, checkedMs: c.User.CheckedMs})
		b.records.System().Set(store.Hub, []byte(hubCheckPrefix+account.UserID), encodeTime(c.User.CheckedMs))
		if c.More != nil && c.More.Reported != nil {
			b.hub.changeFigures(account.UserID, func(f *hivehub.Figures) { f.Reported = *c.More.Reported })
		}
	}
	if retained {
		t = b.retain(t)
	}
	b.billing.carryUsage(&account, c.Usage)
	sealed, err := t.residence.After(tenancy.Step{Kind: tenancy.StepSeal, Epoch: c.Epoch})
	b.must(err)
	b.setResidence(t, &sealed)
	return Result{}
}

// sealedStates returns the state of each database of a seal, and checks that the live ones have different names.
func sealedStates(t *tenant, c *command.SealArrival) ([]command.SealedState, error) {
	states := make([]command.SealedState, len(t.databases))
	if c.More != nil {
		states = c.More.Databases
		if len(states) != len(t.databases) {
			return nil, errors.New("the seal lacks the state of a database")
		}
	}
	live := &command.PrepareRestore{}
	for i, d := range t.databases {
		if states[i].ExpiresAtMs == 0 {
			live.Databases = append(live.Databases, command.RestoreDatabase{Name: d.Name})
		}
	}
	return states, checkRestoreNames(live)
}

// completeDatabases makes the databases of a sealed tenant live, or retains them as the source has, and returns the changed tenant.
func (b *moveBatch) completeDatabases(t *tenant, c *command.SealArrival, states []command.SealedState) *tenant {
	var usage tenancy.Usage
	var replaced []DatabaseSet
	arrival := t.preparedSet().ID
	for i, d := range t.databases {
		b.restores.makeLive(d, graph.Meta{NextNode: c.Databases[i].NextNode, NextRelationship: c.Databases[i].NextRelationship}, states[i].Pause)
		if states[i].ExpiresAtMs == 0 {
			usage = usage.Plus(usageOf(d.current().meta))
			usage.Databases++
			continue
		}
		set := DatabaseSet{
			Only: d.Name, ReplacedBy: arrival, AsOfMs: states[i].ReplacedAtMs, ExpiresAtMs: states[i].ExpiresAtMs, Members: []SetMember{{Number: d.Number}}, Copy: true,
		}
		t, set.ID = b.restores.takeSetID(t)
		replaced = append(replaced, set)
		b.restores.residency.unloadLater(d)
	}
	b.tenants.setUsage(t, usage)
	return b.restores.put(t, replaced, nil)
}

// ArrivingDatabases returns the databases of an attempt that has not been sealed, in the order of its BeginArrival.
func (r *Registry) ArrivingDatabases(id tenancy.ID, epoch uint64) (numbers []tenancy.DatabaseID, err error) {
	t, ok := r.tenants.Get(id.Number())
	if !ok || t.phase() != tenancy.PhaseArriving || t.residence.Move != epoch {
		return nil, tenancy.ErrStep
	}
	for _, d := range t.databases {
		numbers = append(numbers, d.Number)
	}
	return numbers, nil
}
