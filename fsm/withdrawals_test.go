package fsm

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

func TestFork_LeavesNoNameWithItsFormerTenant(t *testing.T) {
	// The backup has the tenants a and b. "a>c" renames one, "+a" creates a tenant, and "-a" deletes one.
	for later, want := range map[string]string{
		"a>c":            "a b",
		"a>c +a":         "c b",
		"+a a>b":         "a b", // both were refused
		"a>c b>a a>b":    "b a",
		"-a b>a":         "b",
		"a>c +a a>d":     "d b",
		"a>c +a a>a":     "unnamed-t1-a b",
		"+c a>c +a":      "unnamed-t1-c b",
		"a>c +d b>e b>b": "a b",
	} {
		r := newRig(t)
		ids := map[string]tenancy.ID{"a": r.tenant("a"), "b": r.tenant("b")}
		var withdrawn Withdrawals
		for change := range strings.FieldsSeq(later) {
			switch name := change[len(change)-1:]; change[0] {
			case '+':
				withdrawn.Note(&command.CreateTenant{Name: name})
			case '-':
				withdrawn.Note(&command.DeleteTenant{Tenant: ids[name]})
			default:
				withdrawn.Note(&command.ChangeTenant{Tenant: ids[change[:1]], Name: &name})
			}
		}
		if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, account := range r.m.Registry().Tenants() {
			got = append(got, account.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("after %q the tenants are named %q, want %q", later, got, want)
		}
	}
}

func TestFork_KeepsTheLastSuspensionOrResumption(t *testing.T) {
	r := newRig(t)
	suspended, resumed, both := r.tenant("suspended"), r.tenant("resumed"), r.tenant("both")
	r.must(&command.ChangeTenant{Header: r.header(), Tenant: resumed, Status: new(tenancy.StatusSuspended)})
	var withdrawn Withdrawals
	for _, id := range []tenancy.ID{suspended, both} {
		withdrawn.Note(&command.ChangeTenant{Tenant: id, Status: new(tenancy.StatusSuspended)})
	}
	withdrawn.Note(&command.ChangeTenant{Tenant: both, Status: new(tenancy.StatusActive)})
	withdrawn.Note(&command.ChangeTenant{Tenant: resumed, Status: new(tenancy.StatusActive), Name: new("free")})
	// A name that is taken refuses the whole command.
	withdrawn.Note(&command.ChangeTenant{Tenant: both, Status: new(tenancy.StatusSuspended), Name: new("suspended")})
	withdrawn.Note(&command.ChangeTenant{Tenant: suspended, Status: new(tenancy.StatusActive), Name: new("both")})
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	for _, account := range r.m.Registry().Tenants() {
		if (account.Status == tenancy.StatusSuspended) != (account.ID == suspended) {
			t.Errorf("tenant %s is %s", account.Name, account.Status)
		}
	}
}

func TestFork_KeepsTheGracePeriodOfALaterRotation(t *testing.T) {
	r := newRig(t)
	r.must(&command.RaiseFeatureLevel{Header: r.header(), Level: command.LevelIdentities})
	id := r.tenant("rotates")
	rotated, revoked, later := tenantKey(numberedKey(1), id), tenantKey(numberedKey(2), id), tenantKey(numberedKey(3), id)
	r.must(&command.CreateKey{Header: r.header(), Record: rotated})
	r.must(&command.CreateKey{Header: r.header(), Record: revoked})
	const grace = 3_600_000
	at := r.header()
	var withdrawn Withdrawals
	withdrawn.Note(&command.CreateKey{Header: at, Record: later})
	for i, old := range []tenancy.KeyRecord{rotated, revoked, later, rotated} { // the last one does not prolong the period
		withdrawn.Note(&command.CreateKey{Header: at, Record: tenantKey(numberedKey(4+i), id), Rotation: &command.Rotation{KeyID: old.ID, GraceMs: grace * int64(1+i/3)}})
	}
	withdrawn.Note(&command.RevokeKey{KeyID: revoked.ID})
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	for _, key := range []tenancy.KeyRecord{rotated, revoked, later} {
		got, known := r.m.Registry().Key(key.ID)
		if !known || got.Live(at.TimeMs+grace-1) != (key.ID != revoked.ID) || got.Live(at.TimeMs+grace) {
			t.Errorf("key %s is %+v", key.ID, got)
		}
	}
}

func TestFork_EndsNoKeyThatALaterImportHasLeftToAnotherTenant(t *testing.T) {
	r := newRig(t)
	key := tenantKey(numberedKey(1), r.tenant("holder"))
	r.must(&command.CreateKey{Header: r.header(), Record: key})
	admit := &command.AdmitTenant{Admission: command.Admission{
		Account: tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "source"}, Keys: []tenancy.KeyRecord{key.Revoked(1)}, EndsKeys: true,
	}}
	if err := r.m.Directory().WithoutOthersKeys(admit); err != nil {
		t.Fatal(err)
	}
	var withdrawn Withdrawals
	withdrawn.Note(admit)
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	if got, _ := r.m.Registry().Key(key.ID); got.RevokedAtMs != 0 {
		t.Errorf("the key is %+v", got)
	}
}

func TestFork_RemembersTheEndOfKeysThatItsStateLacks(t *testing.T) {
	r := newRig(t)
	restored := r.tenant("restored")
	late, deleted, arrived := tenancy.IDFromNumber(100), tenancy.IDFromNumber(101), tenancy.IDFromNumber(102)
	revoked, live, ofDeleted, ofRestored := tenantKey(numberedKey(1), late), tenantKey(numberedKey(2), late), tenantKey(numberedKey(3), deleted), tenantKey(numberedKey(4), restored)
	arrivedRevoked := tenantKey(numberedKey(5), arrived).Revoked(1)
	var withdrawn Withdrawals
	for _, c := range []command.Command{
		&command.CreateKey{Record: revoked}, &command.CreateKey{Record: live}, &command.CreateKey{Record: ofDeleted}, &command.CreateKey{Record: ofRestored},
		&command.AddArrivingRecords{Tenant: arrived, Keys: []tenancy.KeyRecord{arrivedRevoked}},
		&command.RevokeKey{KeyID: revoked.ID}, &command.DeleteTenant{Tenant: deleted}, &command.DeleteTenant{Tenant: restored},
	} {
		withdrawn.Note(c)
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	for _, key := range []tenancy.KeyRecord{revoked, live, ofDeleted, ofRestored, arrivedRevoked} {
		if want := key.ID == revoked.ID || key.ID == arrivedRevoked.ID; r.hasTombstone(key.ID) != want {
			t.Errorf("key %s has a tombstone: %v, want %v", key.ID, !want, want)
		}
		former, err := r.m.Directory().FormerKey(key.ID)
		if err != nil || former.Tenant != key.Tenant {
			t.Errorf("key %s is known as that of %q (%v), want %s", key.ID, former.Tenant, err, key.Tenant)
		}
	}
}

func TestFork_TheHubUndoesNothingThatAnOperatorDidLater(t *testing.T) {
	r := newRig(t)
	suspended, resumed := userRow("ann", 1, tenancy.StatusSuspended), hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 2, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{keyRow(1, "ann")}}
	r.hub(hivehub.Change{Users: []hivehub.UserRow{suspended}})
	ann, _ := r.account("ann")
	late := tenancy.IDFromNumber(100)
	var withdrawn Withdrawals
	for _, c := range []command.Command{
		&command.HubChange{Change: resumed}, &command.RevokeKey{KeyID: resumed.Keys[0].KeyID},
		&command.ChangeTenant{Tenant: ann.ID, Status: new(tenancy.StatusSuspended)}, &command.ChangeTenant{Tenant: late, Status: new(tenancy.StatusSuspended)},
	} {
		withdrawn.Note(c)
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	r.log, r.term = append(r.log, nil), r.term+1 // the fork's entry
	r.hub(resumed)
	if ann, _ = r.account("ann"); ann.Status != tenancy.StatusSuspended {
		t.Errorf("the tenant is %s", ann.Status)
	}
	if key, _ := r.m.Registry().Key(resumed.Keys[0].KeyID); key.RevokedAtMs == 0 {
		t.Error("the revoked key works again")
	}
	if record, err := r.m.Directory().Record(late); !record.Held(tenancy.FactSuspension) {
		t.Errorf("the record of a later tenant is %+v (%v), want a suspension", record, err)
	}
}

func TestFork_KeepsTheLastStatusOfALaterImport(t *testing.T) {
	r := newRig(t)
	account := tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "late", Identity: tenancy.NewIdentity("foreign")}
	first := &command.ChangeTenant{Header: command.Header{TimeMs: 1}, Tenant: account.ID, Status: new(tenancy.StatusSuspended)}
	resumed := tenancy.IDFromNumber(101)
	var withdrawn Withdrawals
	for _, c := range []command.Command{
		&command.AdmitTenant{Admission: command.Admission{Account: account}}, first,
		&command.ChangeTenant{Header: first.Header, Tenant: resumed, Status: first.Status}, &command.ChangeTenant{Tenant: resumed, Status: new(tenancy.StatusActive)},
	} {
		withdrawn.Note(c)
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	if found, err := r.m.Directory().Find(&account); found.Tenant != account.ID {
		t.Errorf("the identity leads to %q (%v), want %s", found.Tenant, err, account.ID)
	}
	for id, want := range map[tenancy.ID]bool{account.ID: true, resumed: false} {
		record, err := r.m.Directory().Record(id)
		if record.Add(holdOf(tenancy.FactSuspension, &first.Header)); err != nil || record.Held(tenancy.FactSuspension) != want {
			t.Errorf("with a file that has the suspension, %s has the record %+v (%v)", id, record, err)
		}
	}
}

func TestFork_KeepsWhatAPublishedHubHasWithdrawn(t *testing.T) {
	r := newRig(t)
	copyOf := func(id string, functions tenancy.PermissionSet) hivehub.ValidatedKey {
		return hivehub.ValidatedKey{ID: id, UserID: "ann", Functions: functions, ValidatedAtMs: testTimeMs}
	}
	all, none := tenancy.EveryPermission(), (&hivehub.AccessKey{}).Functions()
	record := keyRow(1, "ann")
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 1, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{record}})
	r.poll(hivehub.Poll{Users: []hivehub.UserRow{userRow("bob", 1, tenancy.StatusActive)}, Keys: []hivehub.ValidatedKey{copyOf("hub:ended", all), copyOf("hub:narrowed", all)}})
	var withdrawn Withdrawals
	withdrawn.Note(&command.HubUpdate{Update: hivehub.Update{Keys: []hivehub.KeyUpdate{{KeyID: record.KeyID, Revoked: true}}}})
	withdrawn.Note(&command.HubPoll{Poll: hivehub.Poll{
		Users: []hivehub.UserRow{userRow("bob", 1, tenancy.StatusSuspended)}, Keys: []hivehub.ValidatedKey{copyOf("hub:narrowed", none)}, RejectedKeys: []string{"hub:ended"},
	}})
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	if key, _ := r.m.Registry().Key(record.KeyID); key.RevokedAtMs == 0 {
		t.Error("the revoked key works again")
	}
	_, revived := r.m.Hub().ValidatedKey("hub:ended")
	if narrowed, _ := r.m.Hub().ValidatedKey("hub:narrowed"); revived || !narrowed.Functions.Equal(none) {
		t.Errorf("of the gateway's keys, the ended one is known: %t, and the narrowed one is %+v", revived, narrowed)
	}
	if bob, _ := r.account("bob"); bob.Status != tenancy.StatusSuspended {
		t.Errorf("the cancelled user's tenant is %s", bob.Status)
	}
}

func TestFork_KeepsTheSuspensionThatALaterImportHasBrought(t *testing.T) {
	account := tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "late", Identity: tenancy.NewIdentity("foreign")}
	hold := tenancy.NewHold(tenancy.FactSuspension, "abroad", 1)
	admission := command.Admission{Account: account, Facts: []tenancy.Fact{hold}}
	admit, finish := &command.AdmitTenant{Admission: admission}, &command.FinishImport{Admitted: &admission}
	resume := &command.ChangeTenant{Tenant: account.ID, Status: new(tenancy.StatusActive)}
	for name, test := range map[string]struct {
		log       []command.Command
		suspended bool
	}{
		"admitted":                 {[]command.Command{admit}, true},
		"finished in another cell": {[]command.Command{finish}, true},
		"resumed before":           {[]command.Command{resume, admit}, true},
		"resumed afterwards":       {[]command.Command{admit, resume}, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			var withdrawn Withdrawals
			for _, c := range test.log {
				withdrawn.Note(c)
			}
			if holds, _ := withdrawn.LastHolds(r.m.Registry(), account.ID); (len(holds) > 0) != test.suspended {
				t.Errorf("an import from the archive has the holds %+v", holds)
			}
			if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
				t.Fatal(err)
			}
			record, err := r.m.Directory().Record(account.ID)
			if !test.suspended {
				record.Add(hold) // as another import of that file does
			}
			if err != nil || record.Held(tenancy.FactSuspension) != test.suspended {
				t.Errorf("got the record %+v (%v)", record, err)
			}
		})
	}
}

func TestFork_KeepsWhatOtherCellsHaveReported(t *testing.T) {
	r := newRig(t)
	id := r.tenant("shop")
	key, elsewhere := tenantKey(numberedKey(1), id), tenancy.RouteOfKey("elsewhere")
	r.must(&command.CreateKey{Header: r.header(), Record: key})
	revoked := []command.Revocation{{Key: tenancy.RouteOfKey(key.ID)}, {Key: elsewhere, Final: true}}
	var withdrawn Withdrawals
	withdrawn.Note(&command.PublishTenants{Publications: make([]command.Publication, 1), Facts: &command.Facts{Tenants: []command.TenantFacts{{Revoked: revoked}}}})
	withdrawn.Note(&command.MergeRecords{Records: []tenancy.Record{{Tenant: id, Facts: []tenancy.Fact{tenancy.NewHold(tenancy.FactSuspension, "east", 1)}}}})
	if holds, _ := withdrawn.LastHolds(r.m.Registry(), id); len(holds) != 1 || withdrawn.Key(key, 1).RevokedAtMs == 0 {
		t.Errorf("an import from the archive has the holds %+v, and the key %+v", holds, withdrawn.Key(key, 1))
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	if account, _ := r.m.Registry().Account(id); account.Status != tenancy.StatusSuspended {
		t.Errorf("the tenant is %s", account.Status)
	}
	if restored, _ := r.m.Registry().Key(key.ID); !revokedForGood(restored) {
		t.Errorf("the rotated key is %+v", restored)
	}
	if ended, _, err := r.m.Directory().Revocation(elsewhere); !ended {
		t.Errorf("the key of another cell's tenant is not known as revoked (%v)", err)
	}
}

func TestFork_RepeatsADeletionInAnotherCellOnlyIfItEndsALaterStay(t *testing.T) {
	r := newRig(t)
	left, returned := r.tenant("left"), r.tenant("returned")
	r.must(r.becomeCell(tenancy.HomeCell))
	r.must(&command.MoveTenant{Header: r.header(), Tenant: returned, Step: tenancy.Step{Kind: tenancy.StepRelocate, Epoch: 3}})
	elsewhere := tenancy.IDFromNumber(100)
	place := command.Publication{Location: tenancy.Location{Tenant: elsewhere, Cell: 2, Epoch: 2}, RevisionMs: 1, Routes: []tenancy.Route{tenancy.RouteOfName("elsewhere")}}
	r.must(&command.PublishTenants{Header: r.header(), Publications: []command.Publication{place}})
	var withdrawn Withdrawals
	for _, id := range []tenancy.ID{left, returned, elsewhere} {
		withdrawn.Note(&command.PublishTenants{Publications: []command.Publication{{Location: tenancy.Location{Tenant: id, Cell: 2, Epoch: 2}, RevisionMs: 2}}})
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[tenancy.ID]State{left: StateDeleted, returned: StatePlaced, elsewhere: StateDeleted} {
		if got, err := r.m.Directory().Standing(id); err != nil || got.State != want {
			t.Errorf("tenant %s has the state %d (%v), want %d", id, got.State, err, want)
		}
	}
}

func TestFork_KeepsTheLastSuspensionOfAnExtendedHubUntilItIsReadAgain(t *testing.T) {
	r := newRig(t)
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 1, tenancy.StatusActive), userRow("bob", 1, tenancy.StatusActive)}})
	var withdrawn Withdrawals
	for _, row := range []hivehub.UserRow{userRow("ann", 2, tenancy.StatusSuspended), userRow("bob", 2, tenancy.StatusSuspended), userRow("bob", 3, tenancy.StatusActive)} {
		withdrawn.Note(&command.HubChange{Change: hivehub.Change{Users: []hivehub.UserRow{row}}})
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Withdrawn: withdrawn}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]tenancy.AccountStatus{"ann": tenancy.StatusSuspended, "bob": tenancy.StatusActive} {
		if account, _ := r.account(name); account.Status != want {
			t.Errorf("%s is %s, want %s", name, account.Status, want)
		}
	}
	r.log, r.term = append(r.log, nil), r.term+1 // the fork's entry
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 3, tenancy.StatusActive)}})
	if ann, _ := r.account("ann"); ann.Status != tenancy.StatusActive {
		t.Errorf("after the hub's resumption, the tenant is %s", ann.Status)
	}
}
