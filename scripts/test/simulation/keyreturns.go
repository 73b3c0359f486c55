package simulation

import (
	"crypto/rand"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/tenancy"
)

// returnKey gives another service's key to a tenant of the home, and after that one's deletion to a tenant of another cell. Then it
// restores the home from a backup in between. The key must reach only the second tenant.
func returnKey(s step) {
	s.repair()
	home := s.cells[0]
	first := choose(s, "first", filter(s.tenantsIn(home), func(t *tenant) bool { return t.works() && t.user == "" && t.movingTo == nil })...)
	second := s.working(fewKeys, func(t *tenant) bool { return t.cell != home && t.user == "" && t.movingTo == nil })
	b := createBackup(s, home, "full")
	s.need(b.complete && b.advertised(s.world) && hubCanConfirm(s.world, restoration{home: b}, b))

	record := tenancy.KeyRecord{Name: s.name("k"), Role: tenancy.RoleTenant, Kind: tenancy.KeyLive, AllowedFunctions: tenancy.EveryFunction(), AuthVersion: 1, CreatedAtMs: 1}
	text, err := record.Generate(rand.Reader)
	s.check(err)
	importKey(s.world, record, first)
	b = createBackup(s, home, "full")
	setStatus(s.world, first, model.Deleted)
	importKey(s.world, record, second)
	second.Keys = second.Keys.With(model.Key{Name: record.Name, ID: record.ID, Text: text.Reveal()})
	awaitAccount(s.world, second)
	restore(s, restoration{home: b})
	checkKeyListings(s.world)
	checkKeyOwners(s.world)
}

func importKey(w *world, record tenancy.KeyRecord, to *tenant) {
	var err error
	record.Tenant, err = tenancy.ParseID(to.ID)
	w.check(err)
	encoded, err := tenancy.EncodeKeyRecord(&record)
	w.check(err)
	r := w.call(w.next(to.cell.hosts), w.operator, "POST /admin/restore/keys", encoded, "Content-Type", "application/octet-stream")
	if !r.OK() || decode[types.Key](w, r.Body).KeyID != record.ID {
		w.fail("credential", "%s does not get the key %s of another service: %s", to, record.ID, r)
	}
}
