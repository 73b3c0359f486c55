package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Who has a name is decided by the tenants' records: a tenant keeps its last name only if that outranks all other tenants that have
// ever had it. So a restore never gives a name back to an earlier customer, whose tokens would then reach the wrong graph.

// nameHoldersPrefix begins the records of kind store.Directory that list, by a name's route, the tenants that have had it last.
const nameHoldersPrefix = "o"

// maxNameHolders bounds such a list. Only the best two can decide.
const maxNameHolders = 3

func nameHoldersSuffix(name string) []byte {
	route := tenancy.RouteOfName(name)
	return append([]byte(nameHoldersPrefix), route[:]...)
}

func nameHoldersCodec(ids *[]tenancy.ID) func(*fields.Codec) {
	return func(f *fields.Codec) { fields.List(f, ids, maxNameHolders, command.TenantNumber) }
}

// laterNamePrefix begins the records of kind store.Directory that mark, by its route, a name that a restored tenant took after the moment
// of the restore, and has not kept.
const laterNamePrefix = "m"

func laterNameSuffix(name string) []byte {
	route := tenancy.RouteOfName(name)
	return append([]byte(laterNamePrefix), route[:]...)
}

// claim is a tenant's right to a name.
type claim struct {
	record tenancy.Record
	tenancy.Fact
}

// listedHolders returns the tenants that have had a name last, beginning with the latest. A full record may have forgotten the name since.
func (r *roster) listedHolders(name string) (ids []tenancy.ID) {
	raw, found, err := r.sys.Read(store.Directory, nameHoldersSuffix(name))
	r.note(err)
	if found {
		r.note(decodeSystemRecord(raw, 1, nameHoldersCodec(&ids)))
	}
	return ids
}

// claimsOn returns the tenants that have had a name last, and those of also that have had it, beginning with the latest.
func (r *roster) claimsOn(name string, also ...tenancy.ID) (claims []claim) {
	number, _ := r.names.Get(name)
	ids := slices.Concat(r.listedHolders(name), also, []tenancy.ID{tenancy.IDFromNumber(number), r.route(tenancy.RouteOfName(name))})
	slices.SortFunc(ids, tenancy.ID.Compare)
	for _, id := range slices.Compact(ids) {
		record := r.facts(id)
		if fact, had := record.Named(name); had {
			claims = append(claims, claim{record, fact})
		}
	}
	slices.SortStableFunc(claims, func(a, b claim) int { return cmp.Or(cmp.Compare(b.Turn, a.Turn), cmp.Compare(b.AtMs, a.AtMs)) })
	return claims
}

// stands reports whether a tenant may keep a name of its record.
func (r *roster) stands(record *tenancy.Record, name tenancy.Fact) bool {
	return !name.Ended && !slices.ContainsFunc(r.claimsOn(name.Name), func(other claim) bool {
		same := other.record.Tenant == record.Tenant || record.Identity != "" && other.record.Identity == record.Identity
		return !same && !name.Outranks(other.Fact)
	})
}

// NameUse says which tenant has had a name last, and whether it still has it. It is zero if none has.
type NameUse struct {
	Tenant  tenancy.ID
	Present bool
	// Forgotten says that it may have been a tenant that a restore has lost.
	Forgotten bool
}

// Refusal says why a tenant may not take a name that nobody has now, if tokens name their tenants; nil if it may.
func (u NameUse) Refusal(id tenancy.ID, name string) error {
	switch {
	case u.Forgotten:
		return apierror.New(apierror.AlreadyExists, "A tenant has taken the name %q after the moment of a restore, so its OAuth tokens would reach the next tenant with that name. "+
			"If that is the same customer, or they have all ended, use --reuse-name", name)
	case u.Tenant.IsZero() || u.Tenant == id:
		return nil
	}
	return apierror.New(apierror.AlreadyExists, "Tenant %s has had the name %q, so its OAuth tokens would reach the next tenant with that name. If they have all ended, use --reuse-name", u.Tenant, name)
}

// LastUse returns the last use of a name. A tenant that is only placed has not used it yet.
func (d Directory) LastUse(name string) (NameUse, error) {
	return consult(d, func(r *roster) NameUse { return r.lastUse(name) })
}

func (r *roster) lastUse(name string) (last NameUse) {
	holder := r.nameHolder(name)
	claims := r.claimsOn(name)
	if slices.ContainsFunc(claims, func(c claim) bool { return c.record.Tenant == holder }) {
		return NameUse{Tenant: holder, Present: true}
	}
	_, forgotten, err := r.sys.Read(store.Directory, laterNameSuffix(name))
	r.note(err)
	last.Forgotten = forgotten
	if len(claims) > 0 {
		last.Tenant = claims[0].record.Tenant
		return last
	}
	for _, id := range r.listedHolders(name) {
		if len(r.facts(id).Facts) == tenancy.MaxFacts {
			last.Tenant = id
			return last
		}
	}
	r.tenants.Scan(func(_ uint64, t *tenant) bool { // a deletion before feature level 24 has stored no record
		if t.account.Name == name && t.dropped() && t.phase().Owns() && tenancy.IdentityOf(t.account) != "" {
			last.Tenant = t.account.ID
		}
		return true
	})
	return last
}

// indexName follows a change of a tenant's fact about a name.
func (b *batchContext) indexName(id tenancy.ID, name string) {
	claims := readRoster(b, func(r *roster) []claim { return r.claimsOn(name, id) })
	var ids []tenancy.ID
	for _, c := range claims[:min(len(claims), maxNameHolders)] {
		ids = append(ids, c.record.Tenant)
	}
	b.records.System().Set(store.Directory, nameHoldersSuffix(name), encodeSystemRecord(1, nameHoldersCodec(&ids)))
	(&directoryBatch{b}).routeName(name)
}

// routeName lets the route of a name lead to the tenant that may keep it. Only after a restore of the home can it lead elsewhere.
func (b *directoryBatch) routeName(name string) {
	if b.state.cells.Self != tenancy.HomeCell || !b.atLevel(command.LevelIdentities) {
		return
	}
	r := b.roster()
	route := tenancy.RouteOfName(name)
	holder := r.route(route)
	keepers := slices.DeleteFunc(r.claimsOn(name), func(c claim) bool {
		last, _ := c.record.Name()
		return last != c.Fact || !r.standing(c.record.Tenant).Exists() || !r.stands(&c.record, c.Fact)
	})
	b.must(r.err)
	if len(keepers) == 0 || slices.ContainsFunc(keepers, func(c claim) bool { return c.record.Tenant == holder }) {
		return
	}
	p := b.placement(keepers[0].record.Tenant)
	if p.Cell == 0 || p.Epoch == 0 { // one of the home's first tenants: it publishes nothing, so no route of it would ever be deleted
		return
	}
	if !slices.Contains(p.Routes, route) {
		p.Routes = slices.Insert(p.Routes[:min(len(p.Routes), command.MaxRoutes-1)], 0, route)
		b.setPlacement(&p)
	}
	b.setRoute(route, p.Tenant)
}

// grantName gives a tenant's last name a turn above those of all tenants that have had it.
func (b *batchContext) grantName(record *tenancy.Record) {
	r := b.roster()
	name, named := record.Name()
	if !named || name.Ended || name.Turn >= tenancy.FirstTurn && r.stands(record, name) {
		return
	}
	name.Turn = tenancy.FirstTurn
	if claims := r.claimsOn(name.Name); len(claims) > 0 {
		name.Turn = claims[0].Turn + 1
	}
	b.must(r.err)
	record.Add(name)
}

// grantClaimedName grants the new name of another cell's tenant, for which the home has reserved the route.
func (b *batchContext) grantClaimedName(news *tenancy.Record) {
	name, named := news.Name()
	if !named || b.state.cells.Self != tenancy.HomeCell || b.state.cells.Unconfirmed {
		return
	}
	r := b.roster()
	known, _ := r.storedRecord(news.Tenant).Named(name.Name)
	claimed := known.AtMs < name.AtMs && r.route(name.ID) == news.Tenant
	b.must(r.err)
	if claimed {
		b.grantName(news)
	}
}

// takeName adds a tenant's new name to its record. A substitute only ends the present one.
func (b *batchContext) takeName(record *tenancy.Record, name string) {
	last, named := record.Name()
	if withoutSubstitute(record.Tenant, name) != name && named {
		last.Ended = true
		record.Add(last)
		return
	}
	record.Add(NameFact(record.Tenant, name, max(last.AtMs+1, b.state.clock.revisionMs())))
	if b.state.cells.Self <= tenancy.HomeCell {
		b.grantName(record)
	}
}
