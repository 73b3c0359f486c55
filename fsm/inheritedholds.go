package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// An import of release 0.23.0 or earlier gave a customer another identity. A suspension of that tenant must still hold when the
// customer's first file is imported again. Where the state does not show which deleted tenant was the customer's, each candidate counts:
// the operator can resume the tenant, but cannot take back what it has been served.

// maxIncarnations bounds the tenants that each of the searches below finds.
const maxIncarnations = 64

// inheritedHolds returns the operators' suspensions of the tenants that may have been an admission's customer. keys has the routes of its
// keys. It must precede any change of the tenant's record.
func (b *importBatch) inheritedHolds(a *command.Admission, keys []tenancy.Route) (holds []tenancy.Fact) {
	r := b.roster()
	id := a.Account.ID
	others := r.successors(id)
	if !a.Issued.IsZero() && r.standing(a.Issued).State == StateDeleted {
		others = append(append(others, a.Issued), r.successors(a.Issued)...)
	}
	identity := tenancy.IdentityOf(&a.Account)
	for _, other := range slices.Concat(r.storedIDs(identity), r.TenantsWith(identity)) {
		suspendedSince := func(hold tenancy.Fact) bool { return hold.AtMs > a.Account.CreatedAtMs }
		if other.Compare(id) > 0 || slices.ContainsFunc(r.facts(other).Holds(), suspendedSince) { // it has inherited any earlier suspension
			others = append(others, other)
		}
	}
	var retiredBelow uint64
	for _, key := range keys {
		origin, _, err := readKeyOrigin(r.sys, key)
		r.note(err)
		others = append(others, r.formerHolder(key))
		retiredBelow = max(retiredBelow, origin.RetiredBelow)
	}
	if record := r.facts(id); retiredBelow != 0 && record.Admission().AtMs == 0 { // an earlier admission has inherited them
		var from tenancy.ID
		if _, known := record.Name(); known { // only a later tenant can have got its keys
			from = id
		}
		others = append(others, r.deletedWhileSuspended(from, retiredBelow)...)
	}
	slices.SortFunc(others, tenancy.ID.Compare)
	for _, other := range slices.Compact(others) {
		for _, hold := range operatorHolds(r.facts(other)) {
			if inherited := inheritHold(other, hold); other != id {
				inherited.Ended = hold.Kind == tenancy.FactDeletion // an import is the decision to undo a deletion
				holds = append(holds, inherited)
			}
		}
	}
	b.must(r.err)
	return holds
}

// operatorHolds returns the lasting suspensions and deletions of a record that an operator has begun.
func operatorHolds(record tenancy.Record) []tenancy.Fact {
	return slices.DeleteFunc(slices.Clone(record.Facts), func(f tenancy.Fact) bool {
		return f.Ended || f.Kind != tenancy.FactSuspension && f.Kind != tenancy.FactDeletion
	})
}

// inheritHold returns the hold that a tenant gets for one of another tenant of its customer. It is the same each time, so a resumption
// ends it for good. A deletion becomes a suspension: the operator may have meant to end the customer's access, or only to remove a stand-in.
func inheritHold(from tenancy.ID, hold tenancy.Fact) tenancy.Fact {
	if hold.Kind == tenancy.FactDeletion {
		hold.Kind = tenancy.FactSuspension
	}
	return tenancy.NewHold(hold.Kind, fmt.Sprint(from, hold.ID, hold.Epoch, hold.AtMs), hold.AtMs)
}

// successors returns the tenants that release 0.23.0 has put in a lost tenant's place, in turn.
func (r *roster) successors(id tenancy.ID) (line []tenancy.ID) {
	for next := r.status(id).Successor; !next.IsZero() && len(line) < maxIncarnations; next = r.status(next).Successor {
		line = append(line, next)
	}
	return line
}

// deletedWhileSuspended returns the deleted tenants from an id on, and below a number, that an operator has suspended, and whose keys no record has.
func (r *roster) deletedWhileSuspended(from tenancy.ID, below uint64) (ids []tenancy.ID) {
	err := r.sys.Scan(store.Directory, tenantKeyed(statusPrefix, from), func(suffix, raw []byte) error {
		if !bytes.HasPrefix(suffix, []byte(statusPrefix)) || len(ids) == maxIncarnations {
			return errStopLoading
		}
		var stamp command.TenantStatus
		if err := decodeSystemRecord(bytes.Clone(raw), command.TenantStatusFields, stamp.Fields); err != nil {
			return err
		}
		id := stamp.Tenant
		if id.Number() >= below {
			return errStopLoading
		}
		if stamp.Status == tenancy.StatusSuspended && !stamp.ByHub() && r.standing(id).State == StateDeleted && len(r.storedRecord(id).Keys) == 0 {
			ids = append(ids, id)
		}
		return nil
	})
	if !errors.Is(err, errStopLoading) {
		r.note(err)
	}
	return ids
}
