package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// An account has its tenant's identity. So has its record, which the home keeps also after a deletion
// (docs/specs/cells.md#identities).
//
// Invariants:
//
//   - An id never passes to another identity, so merging what two cells know is a union.
//   - An identity has two ids only if it is a HiveHub user's, or if a restored home had forgotten the first one.

// State says what has become of a tenant. Of an identity's ids, the one with the highest state counts.
type State uint8

// The states.
const (
	StateUnknown State = iota
	StateDeleted
	// StateStranded is that of a tenant that was lost with a removed cell.
	StateStranded
	// StatePlaced is that of a tenant in a cell of the service. Only that cell knows whether it has lost the data.
	StatePlaced
)

// Standing is what the home, or a single cluster, knows of a tenant.
type Standing struct {
	tenancy.Location
	State State
	// Identity is "" for a tenant that was lost before feature level 24.
	Identity tenancy.Identity
	// Imports counts the admissions of the tenant.
	Imports uint64
	// Target is the cell of a move whose end is not known, or 0.
	Target tenancy.CellID
}

// Exists reports whether the tenant still has its name, its user and its keys.
func (s Standing) Exists() bool { return s.State >= StateStranded }

// Version changes when the tenant is imported or deleted. An import that began at another version was not meant to undo that.
func (s Standing) Version() uint64 {
	if s.Exists() {
		return 2*s.Imports + 1
	}
	return 2 * s.Imports
}

// roster answers questions about identities from the directory and the cluster's own tenants. After an error, its answers are
// empty, and err is set. It must not be asked after the state has changed.
type roster struct {
	sys store.System
	*Registry
	hubUsers ordered.Map[string, *hubUser]
	history  History
	nowMs    int64
	err      error
	// standings has the answers so far. Each takes the decoding of all keys of its tenant, and questions about keys repeat it for each key.
	standings map[tenancy.ID]Standing
}

func (b *batchContext) roster() *roster {
	return &roster{sys: b.records.System().System, Registry: b.state.registry(), hubUsers: b.state.hub.users, history: b.state.cluster.history, nowMs: b.state.clock.revisionMs()}
}

// readRoster is consult for Apply.
func readRoster[T any](b *batchContext, ask func(*roster) T) T {
	r := b.roster()
	answer := ask(r)
	b.must(r.err)
	return answer
}

func consult[T any](d Directory, ask func(*roster) T) (answer T, err error) {
	err = d.read(func(sys store.System) error {
		now := d.machine.published.Load() // the store is never older
		r := &roster{sys: sys, Registry: now.registry, hubUsers: now.hub.users, history: now.cluster.history, nowMs: now.clock.revisionMs()}
		answer = ask(r)
		return r.err
	})
	return answer, err
}

func (r *roster) note(err error) { r.err = cmp.Or(r.err, err) }

func (r *roster) placement(id tenancy.ID) Placement {
	p, err := readPlacement(r.sys, id)
	r.note(err)
	return p
}

func (r *roster) route(route tenancy.Route) tenancy.ID {
	id, err := readRoute(r.sys, route)
	r.note(err)
	return id
}

func (r *roster) status(id tenancy.ID) command.TenantStatus {
	status, err := readStatus(r.sys, id)
	r.note(err)
	return status
}

func (r *roster) hubStatus(account *tenancy.Account) tenancy.AccountStatus {
	if user, known := r.hubUsers.Get(account.UserID); known {
		return user.row.Status
	}
	return ""
}

func (r *roster) identity(id tenancy.ID) tenancy.Identity {
	if t, known := r.tenants.Get(id.Number()); known && tenancy.IdentityOf(t.account) != "" {
		return tenancy.IdentityOf(t.account)
	}
	return r.storedRecord(id).Identity
}

// storedIDs returns the ids of an identity in ascending order.
func (r *roster) storedIDs(identity tenancy.Identity) (ids []tenancy.ID) {
	if identity == "" {
		return nil
	}
	prefix := []byte(identityIDPrefix + identity)
	err := r.sys.Scan(store.Directory, prefix, func(suffix, _ []byte) error {
		number, within := bytes.CutPrefix(suffix, prefix)
		if !within {
			return errStopLoading
		}
		if len(number) != 8 {
			return fields.Malformed("the id of an identity in %d bytes", len(number))
		}
		ids = append(ids, tenancy.IDFromNumber(binary.BigEndian.Uint64(number)))
		return nil
	})
	if !errors.Is(err, errStopLoading) {
		r.note(err)
	}
	return ids
}

func (r *roster) standing(id tenancy.ID) Standing {
	s, known := r.standings[id]
	if !known {
		s = r.readStanding(id)
		if r.standings == nil {
			r.standings = map[tenancy.ID]Standing{}
		}
		r.standings[id] = s
	}
	return s
}

func (r *roster) readStanding(id tenancy.ID) Standing {
	p := r.placement(id)
	s := Standing{Location: p.Location, Identity: r.identity(id)}
	s.Tenant, s.Imports = id, uint64(r.storedRecord(id).Admission().AtMs)
	if p.Move > p.Epoch {
		s.Target = p.Target
	}
	t, known := r.tenants.Get(id.Number())
	own := r.Location(id)
	onlyReserved := known && !r.cells.Member() && tenancy.IdentityOf(t.account) == "" // by an import that was never admitted
	ownIsNewest := known && !onlyReserved && own.Epoch >= p.Epoch && (t.phase().Owns() || own.Cell != 0)
	if ownIsNewest {
		s.Location = own
	}
	cell, listed := r.cells.Cell(s.Cell)
	switch {
	case ownIsNewest && s.Cell == r.cells.Self && (t.dropped() || !t.phase().Owns()):
		s.State = StateDeleted
	case ownIsNewest && s.Cell == r.cells.Self:
		s.State = StatePlaced
	case s.Cell == 0:
	case p.Deleted() && p.Epoch == s.Epoch:
		s.State = StateDeleted
	case !listed || cell.State != tenancy.CellRemoved:
		s.State = StatePlaced
	case p.HasData() && r.status(id).Successor.IsZero(): // release 0.23.0 gave such a tenant a successor with another id
		s.State = StateStranded
	default:
		s.State = StateDeleted
	}
	return s
}

// find returns the tenant with the identity of an account, and prefers the account's id among equals. It is zero if there is none.
func (r *roster) find(account *tenancy.Account) Standing {
	return r.highest(r.idsOf(account), account.ID)
}

// idsOf returns the ids that have the identity of an account, in ascending order.
func (r *roster) idsOf(account *tenancy.Account) []tenancy.ID {
	identity := tenancy.IdentityOf(account)
	ids := append(r.storedIDs(identity), r.TenantsWith(identity)...)
	if account.UserID != "" {
		ids = append(ids, r.route(tenancy.RouteOfUser(account.UserID)))
	}
	slices.SortFunc(ids, tenancy.ID.Compare)
	return ids
}

func (r *roster) highest(ids []tenancy.ID, preferred tenancy.ID) (best Standing) {
	for _, id := range ids {
		if s := r.standing(id); best.Tenant.IsZero() || s.State > best.State || s.State == best.State && id == preferred {
			best = s
		}
	}
	return best
}

// findReturning returns the tenant that a file would become with --same-tenant, and whether the file is of that very tenant. All tenants
// of a user share an identity. But one that is gone returns only from its own files, since it would bring back its id and its keys.
// isOwn says that the file is of this service.
func (r *roster) findReturning(file *tenancy.Account, isOwn bool) (s Standing, isSame bool) {
	isFileOf := func(id tenancy.ID) bool {
		_, created := r.record(id).Find(tenancy.FactCreation, tenancy.CreationFact(file).ID)
		return file.UserID == "" || created || isOwn && id == file.ID
	}
	ids := slices.DeleteFunc(r.idsOf(file), func(id tenancy.ID) bool { return !r.standing(id).Exists() && !isFileOf(id) && !r.isOnlyGranted(id) })
	s = r.highest(ids, file.ID)
	return s, isFileOf(s.Tenant)
}

// isOnlyGranted reports whether an id was granted to an import, and has never had a tenant.
func (r *roster) isOnlyGranted(id tenancy.ID) bool {
	record := r.storedRecord(id)
	wasCreated := slices.ContainsFunc(record.Facts, func(f tenancy.Fact) bool { return f.Kind == tenancy.FactCreation })
	return r.standing(id).State == StateUnknown && !wasCreated && len(record.Keys) == 0
}

// nameHolder returns the tenant that has a name, or zero. The home's first tenants have no routes until they move.
func (r *roster) nameHolder(name string) tenancy.ID {
	if number, named := r.names.Get(name); named {
		t, _ := r.tenants.Get(number)
		if p := r.placement(t.account.ID); t.phase().Owns() || t.phase() == tenancy.PhaseDeparted && len(p.Routes) == 0 && !p.Deleted() {
			return t.account.ID
		}
	}
	return r.routeHolder(tenancy.RouteOfName(name))
}

func (r *roster) routeHolder(route tenancy.Route) tenancy.ID {
	if id := r.route(route); !id.IsZero() && r.standing(id).Exists() {
		return id
	}
	return tenancy.ID{}
}

// TenantsWith returns the tenants with an identity that the cluster has or had. It visits all tenants, so it is only for imports.
func (r *Registry) TenantsWith(identity tenancy.Identity) (ids []tenancy.ID) {
	r.tenants.Scan(func(_ uint64, t *tenant) bool {
		if identity != "" && tenancy.IdentityOf(t.account) == identity {
			ids = append(ids, t.account.ID)
		}
		return true
	})
	return ids
}

// Standing returns what has become of the tenant with an id.
func (d Directory) Standing(id tenancy.ID) (Standing, error) {
	return consult(d, func(r *roster) Standing { return r.standing(id) })
}

// Lost returns the record of a tenant that this cell has lost. The home also has those of removed cells.
func (d Directory) Lost(id tenancy.ID) (record tenancy.Record, lost bool, err error) {
	if !d.machine.Registry().Cells().Member() {
		return record, false, nil
	}
	record, err = consult(d, func(r *roster) tenancy.Record {
		lost = r.cells.LostAt(id) != 0 || r.cells.Self == tenancy.HomeCell && r.standing(id).State == StateStranded
		if !lost {
			return tenancy.Record{}
		}
		return r.record(id)
	})
	return record, lost && err == nil, err
}

// Find returns the tenant that has the identity of an account from a file; zero if the service has never had it.
func (d Directory) Find(account *tenancy.Account) (Standing, error) {
	return consult(d, func(r *roster) Standing { return r.find(account) })
}

// FindReturning is Find for an import of the tenant itself. isOwn says that the file is of this service, and isSame that the file is
// of the tenant that was found, and not only of its user.
func (d Directory) FindReturning(file *tenancy.Account, isOwn bool) (s Standing, isSame bool, err error) {
	s, err = consult(d, func(r *roster) (s Standing) {
		s, isSame = r.findReturning(file, isOwn)
		return s
	})
	return s, isSame, err
}

// HasElder reports whether a cell has a tenant's identity under an earlier id, which a restored home had forgotten.
func (d Directory) HasElder(id tenancy.ID) (bool, error) {
	return consult(d, func(r *roster) bool { return r.hasElder(id) })
}

func (r *roster) hasElder(id tenancy.ID) bool { return r.eldest(id) != id }

// eldest returns the earliest id under which a cell has a tenant's identity, which may be the id itself.
func (r *roster) eldest(id tenancy.ID) tenancy.ID {
	for _, other := range r.storedIDs(r.storedRecord(id).Identity) { // in ascending order
		if other.Compare(id) < 0 && r.standing(other).State == StatePlaced {
			return other
		}
	}
	return id
}

// NameHolder returns the tenant that has a name, also a lost one; zero if there is none.
func (d Directory) NameHolder(name string) (tenancy.ID, error) {
	return consult(d, func(r *roster) tenancy.ID { return r.nameHolder(name) })
}

// giveIdentity gives a new tenant its identity. Cluster ids are random, and every restore or recovery changes the epoch.
func (b *batchContext) giveIdentity(account *tenancy.Account) {
	if b.atLevel(command.LevelIdentities) && account.UserID == "" {
		account.Identity = tenancy.NewIdentity(fmt.Sprint("new ", b.state.cluster.id, " ", b.state.cluster.epoch, " ", account.ID, " ", account.CreatedAtMs))
	}
}

// grantID returns the issued id only if a restore has skipped it, so that it cannot have been another tenant's.
func (b *directoryBatch) grantID(c *command.GrantTenantID) Result {
	if b.state.cells.Self > tenancy.HomeCell {
		return Result{Err: errNotHome}
	}
	r, id := b.roster(), c.Issued
	_, inRegistry := b.state.tenants.Get(id.Number())
	unused := !id.IsZero() && id.Number() < b.state.cluster.history.FirstTenant && !inRegistry && r.placement(id).Cell == 0 && r.identity(id) == ""
	granted := slices.DeleteFunc(r.storedIDs(c.Identity), func(other tenancy.ID) bool { return !r.isOnlyGranted(other) })
	b.must(r.err)
	if len(granted) > 0 {
		id = granted[0]
	} else if !unused {
		id = tenancy.IDFromNumber(b.state.clock.nextTenant)
		b.state.clock.nextTenant++
	}
	b.putRecord(tenancy.Record{Tenant: id, Identity: c.Identity})
	return Result{Value: &id}
}
