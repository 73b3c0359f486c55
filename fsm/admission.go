package fsm

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// One entry at the home, or in a single cluster, decides an import: who the tenant is, and its name, keys, status and place
// (docs/specs/cells.md#imports). Until then the import holds none of them.
//
// Invariants:
//
//   - A key, a name or a HiveHub user that a tenant has, also a lost one, goes to no other.
//   - A draining cell gets no new tenant, so one that has reported itself empty since its drain began can be removed.
//   - A file adds keys, revocations and a suspension. It lifts nothing.
//   - Repeating an admission has no second effect, and has the same result while the tenant stays where it was admitted.

// RefusedImportError says why an import cannot be admitted, and what the operator can do.
type RefusedImportError struct{ Reason string }

// Error implements error.
func (e *RefusedImportError) Error() string { return e.Reason }

// APIError implements apierror.Coded.
func (e *RefusedImportError) APIError() *apierror.Error {
	return apierror.New(apierror.AlreadyExists, "%s", apierror.Sentence(e.Error()))
}

func refuseImport(format string, args ...any) error {
	return &RefusedImportError{fmt.Sprintf(format, args...)}
}

// admittedPrefix begins the records of kind store.Directory that have the nonce and the epoch of a tenant's last admission.
const admittedPrefix = "a"

type admitted struct {
	nonce tenancy.Route
	epoch uint64
}

func (a *admitted) fields(f *fields.Codec) {
	f.Fixed(a.nonce[:])
	f.Uint(&a.epoch)
}

func (r *roster) lastAdmission(id tenancy.ID) (last admitted) {
	raw, found, err := r.sys.Read(store.Directory, tenantKeyed(admittedPrefix, id))
	r.note(err)
	if found {
		r.note(decodeSystemRecord(bytes.Clone(raw), 2, last.fields))
	}
	return last
}

// LastImport returns the epoch at which a tenant's last import was admitted, or 0.
func (d Directory) LastImport(id tenancy.ID) (uint64, error) {
	return consult(d, func(r *roster) uint64 { return r.lastAdmission(id).epoch })
}

// checkVacant refuses an admission while a cell may have the tenant. The admission's own cell keeps one copy at most, and so knows
// that it has none.
func (r *roster) checkVacant(a *command.Admission) error {
	id, identity := a.Account.ID, tenancy.IdentityOf(&a.Account)
	s := r.standing(id)
	other := r.find(&a.Account)
	if other.Exists() && other.Tenant != id {
		return refuseImport("the file's tenant is tenant %s here: --replace gives it the file's data, and --name makes a copy", other.Tenant)
	}
	if s.Identity != "" && s.Identity != identity {
		return refuseImport("tenant %s is not the tenant of the file", id)
	}
	if t, known := r.tenants.Get(id.Number()); known && a.Cell == r.cells.Self && s.Cell == a.Cell && t.phase() == tenancy.PhaseDiverged && !t.dropped() {
		return r.cells.refuseBesideDivergedCopy(id)
	}
	if s.State == StatePlaced && (s.Cell != a.Cell || s.Cell == r.cells.Self && r.hasData(id)) {
		return refuseImport("tenant %s exists: --replace gives it the file's data, and --name makes a copy", id)
	}
	if cell, known := r.cells.Cell(a.Cell); known && cell.State == tenancy.CellDraining && s.State != StatePlaced { // a lost tenant returns to its cell
		return refuseImport("cell %s is draining, and takes no tenant: repeat the command, which then chooses another cell", cell.Name)
	}
	return nil
}

func (c *Cells) refuseBesideDivergedCopy(id tenancy.ID) error {
	self, _ := c.Cell(c.Self) // only a cell has such copies
	return refuseImport(`cell %s keeps a diverged copy of tenant %s: export it with --cell %[1]s, and delete it with "nexus cell discard %[1]s %[2]s"`, self.Name, id)
}

// presentName returns the name of a lost tenant, or "" if it has none.
func (r *roster) presentName(id tenancy.ID) string {
	record := r.facts(id)
	name, named := record.Name()
	if !named || !r.standing(id).Exists() {
		return ""
	}
	if holder := r.nameHolder(name.Name); !r.stands(&record, name) || !holder.IsZero() && holder != id {
		return Unnamed(id, name.Name)
	}
	return name.Name
}

func (r *roster) keyHolder(id string) tenancy.ID {
	if key, known := r.keys.Get(id); known {
		return key.Tenant
	}
	return r.routeHolder(tenancy.RouteOfKey(id))
}

// knownGrace returns when a key's grace period ends here, which another cluster may have chosen otherwise than the file's. It is 0 if the key
// has been rotated and nothing shows until when. records keeps what it has read.
func (r *roster) knownGrace(id string, rotated bool, records map[tenancy.ID]tenancy.Record) (untilMs int64) {
	route := tenancy.RouteOfKey(id)
	holder := r.formerHolder(route)
	if _, read := records[holder]; !read {
		records[holder] = r.storedRecord(holder)
	}
	fact, _ := records[holder].Find(tenancy.FactKey, route)
	if untilMs, known := fact.GraceUntilMs(); known || rotated {
		return untilMs
	}
	return math.MaxInt64
}

// amend returns an admission with what the service knows of its tenant: the present name and revocations. The tenant
// may have no id yet.
func (r *roster) amend(a command.Admission, nowMs int64) (*command.Admission, error) {
	id := a.Account.ID
	if name := r.presentName(id); a.KeepsName && name != "" {
		a.Account.Name = name
	} else if own := withoutSubstitute(id, a.Account.Name); a.KeepsName && a.Account.Name == DeletedName(id, own) { // the export of a fenced copy
		a.Account.Name = own
	}
	keys := make([]tenancy.KeyRecord, 0, len(a.Keys))
	records := map[tenancy.ID]tenancy.Record{}
	for _, key := range a.Keys {
		revoked, final, err := readAnyRevocation(r.sys, tenancy.RouteOfKey(key.ID))
		r.note(err)
		if revoked && (final || key.RevokedAtMs == 0) {
			key = key.Revoked(nowMs)
		} else if key.GraceUntilMs != 0 {
			key.GraceUntilMs = min(key.GraceUntilMs, r.knownGrace(key.ID, revoked, records))
		}
		switch holder := r.keyHolder(key.ID); {
		case holder.IsZero() || holder == id:
			key.Tenant = id
			keys = append(keys, key)
		case revokedForGood(&key):
		case r.identity(holder) == "" && (a.Account.UserID != "" || r.standing(id).Exists()): // the file's tenant is known, so --into does not apply
			return nil, refuseImport(`key %s belongs to tenant %s, whose identity was lost with it: give that tenant up with "nexus tenant delete id:%[2]s", or add --new-keys`, key.ID, holder)
		case r.identity(holder) == "":
			return nil, refuseImport("key %s belongs to tenant %s, whose identity was lost with it: if the file is of that tenant, add --into id:%[2]s", key.ID, holder)
		default:
			return nil, refuseImport("key %s belongs to tenant %s: --into id:%[2]s --replace --from-other-tenant gives it the file's data, and --new-keys leaves the key to it", key.ID, holder)
		}
	}
	a.Keys = keys
	if holder := r.nameHolder(a.Account.Name); !holder.IsZero() && holder != id {
		return nil, refuseImport("tenant %s has the name %q: --name chooses another", holder, a.Account.Name)
	}
	if a.GuardsFormerNames {
		if refused := r.lastUse(a.Account.Name).Refusal(id, a.Account.Name); refused != nil {
			return nil, refused
		}
	}
	return &a, nil
}

// CheckAdmission returns what Apply would make of an admission now. The account's id is zero for a tenant that gets a new one.
func (d Directory) CheckAdmission(a *command.Admission) (amended *command.Admission, err error) {
	refused, err := consult(d, func(r *roster) (refused error) {
		if refused = r.checkVacant(a); refused == nil {
			amended, refused = r.amend(*a, d.machine.Time().SettledMs)
		}
		return refused
	})
	if err != nil {
		return nil, err
	}
	return amended, refused
}

func (b *importBatch) admit(c *command.AdmitTenant) Result {
	if b.state.cells.Self > tenancy.HomeCell || (c.Cell == 0) == b.state.cells.Member() {
		return Result{Err: errNotHome}
	}
	r := b.roster()
	a, repeated, err := b.decide(r, c)
	b.must(r.err)
	if err != nil {
		return Result{Err: err}
	}
	if repeated {
		record := b.readRecord(a.Account.ID)
		ended := b.endedKeys(a, slices.Concat(record.Keys, b.keysOfOtherIDs(a)))
		a.Facts = record.Facts
		a.Ended = ended[:min(len(ended), command.MaxRoutes)]
		return Result{Value: a}
	}
	local := a.Cell == b.state.cells.Self
	if local {
		if err := b.checkComplete(a, c.Set, c.Verified); err != nil {
			return Result{Err: err}
		}
	}
	b.record(a)
	if local {
		b.activate(a)
	}
	return Result{Value: a}
}

// decide changes nothing.
func (b *importBatch) decide(r *roster, c *command.AdmitTenant) (a *command.Admission, repeated bool, err error) {
	id, wanted := c.Account.ID, c.Admission
	last := r.lastAdmission(id)
	s := r.standing(id)
	repeated = last.nonce == c.Nonce
	switch {
	case repeated && (s.State != StatePlaced || s.Epoch != last.epoch):
		return nil, true, refuseImport("tenant %s was deleted or imported again since this import was admitted", id)
	case repeated:
		wanted.Epoch = last.epoch
		wanted.KeepsName = true
		wanted.GuardsFormerNames = false
	case c.Cell != 0 && !b.directory.cellExists(c.Cell):
		return nil, false, refuseImport("the cell of the import was removed")
	default:
		if err := r.checkVacant(&wanted); err != nil {
			return nil, false, err
		}
		if s.Version() != c.Version {
			return nil, false, refuseImport("tenant %s was imported or deleted since this import began: repeat the command if it is still to come back", id)
		}
		if c.Cell != 0 { // epoch 1 is that of a tenant which is yet to be created
			wanted.Epoch = 1 + max(1, c.Epoch, s.Epoch, r.placement(id).Move, r.status(id).Epoch, b.state.cluster.history.FirstEpoch)
		}
	}
	a, err = r.amend(wanted, b.state.clock.logTimeMs)
	return a, repeated, err
}

// record stores an admission in the tenant's record and in the directory, and gives it the record's facts.
func (b *importBatch) record(a *command.Admission) {
	id := a.Account.ID
	news := command.Publication{Location: tenancy.Location{Tenant: id, Cell: a.Cell, Epoch: a.Epoch}, Routes: []tenancy.Route{tenancy.RouteOfName(a.Account.Name)}}
	if a.Account.UserID != "" {
		news.Routes = append(news.Routes, tenancy.RouteOfUser(a.Account.UserID))
	}
	var keys []tenancy.Route
	for i := range a.Keys {
		keys = append(keys, tenancy.RouteOfKey(a.Keys[i].ID))
		if a.Keys[i].RevokedAtMs != 0 {
			b.directory.addRevocation(RevocationOf(&a.Keys[i]))
		}
	}
	news.Routes = append(news.Routes, keys...)
	inherited := b.inheritedHolds(a, keys)
	before := b.directory.placement(id)
	b.directory.keepEarlierRecord(&before)
	record := b.readRecord(id).Merged(tenancy.Record{Identity: tenancy.IdentityOf(&a.Account), Complete: true, Facts: a.Facts, Keys: keys})
	ended := b.endedKeys(a, slices.Concat(record.Keys, before.aliases, b.keysOfOtherIDs(a)))
	for _, key := range ended {
		b.directory.addRevocation(command.Revocation{Key: key, Final: true})
	}
	record = record.Merged(tenancy.Record{Keys: b.endedKeys(a, b.keysOfOtherIDs(a))}) // so that the tenant's later files carry them too
	a.Ended = ended[:min(len(ended), command.MaxRoutes)]
	record.Add(inherited...)
	if a.Account.UserID != "" {
		record.Add(tenancy.CreationFact(&a.Account))
	}
	for i := range a.Keys {
		if a.Keys[i].GraceUntilMs > b.state.clock.logTimeMs {
			record.Add(tenancy.KeyFact(&a.Keys[i])) // a repeated admission must find the grace period of the revocation above
		}
	}
	last := record.Admission()
	record.Add(tenancy.Fact{Kind: tenancy.FactAdmission, Epoch: max(last.Epoch, a.Epoch), AtMs: last.AtMs + 1})
	record.End(tenancy.FactDeletion)
	if a.HubStatus == tenancy.StatusActive {
		b.cells.endHolds(&record, tenancy.FactHubSuspension)
	} else if a.HubStatus != "" {
		b.beginHold(&record, b.newHold(tenancy.FactHubSuspension, 0))
	}
	b.takeName(&record, a.Account.Name)
	b.putRecord(record)
	for _, key := range keys { // imports of earlier releases may have put a key into several records
		b.records.System().Set(store.Directory, keyHolderSuffix(key), tenantSuffix(id))
	}
	a.Facts = b.keepVerdict(id).Facts // with the keys of HiveHub that have just ended
	b.records.System().Set(store.Directory, tenantKeyed(admittedPrefix, id), encodeSystemRecord(2, (&admitted{a.Nonce, a.Epoch}).fields))
	if a.Cell == 0 {
		return
	}
	b.directory.publishTenant(&news, &command.TenantFacts{Name: a.Account.Name})
	for _, route := range news.Routes {
		b.directory.setRoute(route, id)
	}
}

// keysOfOtherIDs returns the keys that an admission's identity has had under other ids. A file of any of those ids could bring them in.
func (b *importBatch) keysOfOtherIDs(a *command.Admission) []tenancy.Route {
	return readRoster(b.batchContext, func(r *roster) (keys []tenancy.Route) {
		for _, other := range r.storedIDs(tenancy.IdentityOf(&a.Account)) {
			if a.EndsKeys && other != a.Account.ID {
				keys = append(keys, r.record(other).Keys...)
			}
		}
		return keys
	})
}

// endedKeys returns the keys without a record that an admission ends. It leaves out those that release 0.23.0 has given to another tenant.
func (b *importBatch) endedKeys(a *command.Admission, had []tenancy.Route) []tenancy.Route {
	if !a.EndsKeys {
		had = nil
	}
	r := b.roster()
	identity := tenancy.IdentityOf(&a.Account)
	kept := map[tenancy.Route]bool{tenancy.RouteOfUser(a.Account.UserID): true}
	for i := range a.Keys {
		kept[tenancy.RouteOfKey(a.Keys[i].ID)] = true
	}
	r.keys.Scan(func(id string, key *tenancy.KeyRecord) bool { // the home's first tenants have no routes
		if t, _ := r.tenants.Get(key.Tenant.Number()); t == nil || tenancy.IdentityOf(t.account) != identity { // not a copy that has departed from here
			kept[tenancy.RouteOfKey(id)] = true
		}
		return true
	})
	ended := slices.DeleteFunc(slices.Concat(a.Ended, had), func(key tenancy.Route) bool {
		holder := r.routeHolder(key)
		return kept[key] || !holder.IsZero() && holder != a.Account.ID && r.standing(holder).Identity != identity
	})
	b.must(r.err)
	return ended
}
