package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// future returns a second rig with the same history, for what happens after the moment of a restore.
func (r *rig) future(t *testing.T) *rig {
	later := *r
	later.m, later.log = openMachine(t, vfs.NewMem()), r.log[:len(r.log):len(r.log)]
	t.Cleanup(func() { _ = later.m.Close() })
	for _, entry := range r.log {
		later.m.Apply(entry)
	}
	return &later
}

// next gives a command a header that is a second later, and returns it.
func (r *rig) next(c command.Command) command.Command {
	r.timeMs += 1000
	*c.Head() = r.header()
	return c
}

func (r *rig) setStatus(id tenancy.ID, status tenancy.AccountStatus) {
	r.t.Helper()
	r.must(r.next(&command.ChangeTenant{Tenant: id, Status: &status}))
}

// restoreBefore forks the rig as a restore does whose archive leads to the later state.
func (r *rig) restoreBefore(t *testing.T, later *rig) Withdrawals {
	t.Helper()
	state := NewLaterState(&Offline{r.future(t).m})
	for _, entry := range later.log[len(r.log):] {
		if err := state.Replay(entry); err != nil {
			t.Fatal(err)
		}
	}
	withdrawn, err := (&Offline{r.m}).WithdrawnBy(state)
	if err != nil {
		r.t.Fatal(err)
	}
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: "6f1d8f3e-0000-4000-8000-000000000002", Withdrawn: withdrawn}); err != nil {
		r.t.Fatal(err)
	}
	r.log, r.term, r.timeMs, r.requests = append(r.log, nil), r.term+2, later.timeMs, later.requests // the fork's entry, and an election
	return withdrawn
}

// atEveryLevel runs a test for backups from before the tenants' records too.
func atEveryLevel(t *testing.T, test func(*testing.T, *rig)) {
	for _, level := range []uint32{command.LevelIdentities - 2, command.LevelIdentities - 1, command.LevelIdentities, command.FeatureLevel} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) { test(t, newRigAt(t, vfs.NewMem(), level)) })
	}
}

func TestFork_RepeatsWhatWasWithdrawnSinceTheBackup(t *testing.T) {
	atEveryLevel(t, func(t *testing.T, r *rig) {
		gone, kept := r.tenant("gone"), r.tenant("kept")
		revoked, live := tenantKey(numberedKey(1), kept), tenantKey(numberedKey(2), kept)
		r.must(r.next(&command.CreateKey{Record: revoked}))
		r.must(r.next(&command.CreateKey{Record: live}))
		later := r.future(t)
		later.must(later.next(&command.RevokeKey{KeyID: revoked.ID}))
		later.must(later.next(&command.DeleteTenant{Tenant: gone}))
		if offline := (&Offline{r.m}); !offline.EndsWith(r.log[len(r.log)-1]) || offline.EndsWith(r.log[0]) {
			t.Error("the machine does not end with its last entry")
		}
		withdrawn := r.restoreBefore(t, later)
		for _, key := range []tenancy.KeyRecord{revoked, live} {
			restored, _ := r.m.Registry().Key(key.ID)
			if want := key.ID == revoked.ID; revokedForGood(restored) != want || (withdrawn.Key(key, 1).RevokedAtMs != 0) != want {
				t.Errorf("key %s is %+v, and %+v in an import from the archive", key.ID, restored, withdrawn.Key(key, 1))
			}
		}
		for account := range r.m.Registry().AllTenants() {
			if (account.ID == gone) != (account.Status == tenancy.StatusDeleted) {
				t.Errorf("tenant %s is %s", account.Name, account.Status)
			}
		}
	})
}

func TestFork_TakesNoMoveForADeletionAfterTheCellHasLeft(t *testing.T) {
	r := newRig(t)
	moved, deleted := r.tenant("moved"), r.tenant("deleted")
	r.must(r.becomeCell(tenancy.HomeCell))
	later := r.future(t)
	later.moveSteps(moved, 2, tenancy.StepLeave, tenancy.StepAttempt, tenancy.StepFence, tenancy.StepDepart, tenancy.StepPurge)
	later.must(later.next(&command.SetCells{Membership: &command.Membership{}}))
	later.must(later.next(&command.DeleteTenant{Tenant: deleted}))
	r.restoreBefore(t, later)
	_, hasMoved := r.m.Registry().Account(moved)
	if _, hasDeleted := r.m.Registry().Account(deleted); !hasMoved || hasDeleted {
		t.Errorf("the restored state has the moved tenant: %v, and the deleted one: %v", hasMoved, hasDeleted)
	}
}

func TestFork_RemovesLostMembers(t *testing.T) {
	r := newRig(t)
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: testCluster, Lost: []string{"n2"}}); err != nil || !r.m.RemovedMember("n2") {
		t.Errorf("the lost member is back (%v)", err)
	}
}

func TestFork_LeavesNoNameWithItsFormerTenant(t *testing.T) {
	// The backup has the tenants a and b. "a>c" renames one, "+a" creates a tenant, and "-a" deletes one.
	for changes, want := range map[string]string{
		"a>c":            "a b",
		"a>c +a":         "c b",
		"+a a>b":         "a b", // both were refused
		"a>c b>a a>b":    "b a",
		"-a b>a":         "b",
		"a>c +a a>d":     "d b",
		"a>c +a a>a":     "c b", // the last one was refused
		"+c a>c +a":      "a b", // the last two were
		"a>c +d b>e b>b": "a b",
		"a>c b>a b>d":    "c b", // the tokens of b still name a
		"a>c b>a -b":     "c",
	} {
		t.Run(changes, func(t *testing.T) {
			atEveryLevel(t, func(t *testing.T, r *rig) {
				ids := map[string]tenancy.ID{"a": r.tenant("a"), "b": r.tenant("b")}
				later := r.future(t)
				for change := range strings.FieldsSeq(changes) {
					switch name := change[len(change)-1:]; change[0] {
					case '+':
						later.apply(later.next(&command.CreateTenant{Name: name, Plan: tenancy.PlanUnlimited, Limits: noLimits()}))
					case '-':
						later.apply(later.next(&command.DeleteTenant{Tenant: ids[name]}))
					default:
						later.apply(later.next(&command.ChangeTenant{Tenant: ids[change[:1]], Name: &name}))
					}
				}
				r.restoreBefore(t, later)
				var got []string
				for _, account := range r.m.Registry().Tenants() {
					got = append(got, account.Name)
				}
				if strings.Join(got, " ") != want {
					t.Errorf("the tenants are named %q, want %q", got, want)
				}
			})
		})
	}
}

func TestFork_KeepsTheLastSuspensionOrResumption(t *testing.T) {
	atEveryLevel(t, func(t *testing.T, r *rig) {
		suspended, resumed, both := r.tenant("suspended"), r.tenant("resumed"), r.tenant("both")
		r.setStatus(resumed, tenancy.StatusSuspended)
		later := r.future(t)
		later.setStatus(suspended, tenancy.StatusSuspended)
		later.setStatus(both, tenancy.StatusSuspended)
		later.setStatus(both, tenancy.StatusActive)
		later.must(later.next(&command.ChangeTenant{Tenant: resumed, Status: new(tenancy.StatusActive), Name: new("free")}))
		later.wantRefused("a taken name", later.next(&command.ChangeTenant{Tenant: both, Status: new(tenancy.StatusSuspended), Name: new("suspended")}))
		later.wantRefused("a taken name", later.next(&command.ChangeTenant{Tenant: suspended, Status: new(tenancy.StatusActive), Name: new("both")}))
		r.restoreBefore(t, later)
		for _, account := range r.m.Registry().Tenants() {
			if (account.Status == tenancy.StatusSuspended) != (account.ID == suspended) {
				t.Errorf("tenant %s is %s", account.Name, account.Status)
			}
		}
	})
}

func TestFork_HasTheHoldsThatTheServiceHad(t *testing.T) {
	r := newRig(t)
	id := r.tenant("shop")
	later := r.future(t)
	later.setStatus(id, tenancy.StatusSuspended)
	later.setStatus(id, tenancy.StatusSuspended) // it begins no second hold
	r.restoreBefore(t, later)
	later.setStatus(id, tenancy.StatusActive) // only a surviving cell knows this
	survivor, _ := later.m.Directory().Record(id)
	restored, err := r.m.Directory().Record(id)
	if merged := restored.Merged(survivor); err != nil || !restored.Held(tenancy.FactSuspension) || merged.Held(tenancy.FactSuspension) {
		t.Errorf("the restored record %+v (%v) becomes %+v", restored, err, merged)
	}
}

func TestFork_KeepsTheGracePeriodOfALaterRotation(t *testing.T) {
	r := newRig(t)
	id := r.tenant("rotates")
	rotated, revoked, added := tenantKey(numberedKey(1), id), tenantKey(numberedKey(2), id), tenantKey(numberedKey(3), id)
	r.must(&command.CreateKey{Header: r.header(), Record: rotated})
	r.must(&command.CreateKey{Header: r.header(), Record: revoked})
	const grace = 3_600_000
	later := r.future(t)
	later.must(later.next(&command.CreateKey{Record: added}))
	at := later.timeMs
	for i, old := range []tenancy.KeyRecord{rotated, revoked, added, rotated} { // the last one does not prolong the period
		later.apply(&command.CreateKey{Header: later.header(), Record: tenantKey(numberedKey(4+i), id), Rotation: &command.Rotation{KeyID: old.ID, GraceMs: grace * int64(1+i/3)}})
	}
	later.must(later.next(&command.RevokeKey{KeyID: revoked.ID}))
	r.restoreBefore(t, later)
	for _, key := range []tenancy.KeyRecord{rotated, revoked, added} {
		got, known := r.m.Registry().Key(key.ID)
		if !known || got.Live(at+grace-1) != (key.ID != revoked.ID) || got.Live(at+grace) {
			t.Errorf("key %s is %+v", key.ID, got)
		}
	}
}

func TestFork_IgnoresARefusedImport(t *testing.T) {
	r := newRig(t)
	id := r.tenant("shop")
	key := tenantKey(numberedKey(1), id)
	r.must(r.next(&command.CreateKey{Record: key}))
	account, _ := r.m.Registry().Account(id)
	later := r.future(t)
	later.wantRefused("an import over a living tenant", later.next(&command.AdmitTenant{Admission: command.Admission{
		Nonce: tenancy.RouteOfName("nonce"), Account: *account, Keys: []tenancy.KeyRecord{key.Revoked(1)}, EndsKeys: true, Facts: []tenancy.Fact{tenancy.NewHold(tenancy.FactSuspension, "abroad", 1)},
	}}))
	r.restoreBefore(t, later)
	account, _ = r.m.Registry().Account(id)
	if got, _ := r.m.Registry().Key(key.ID); got.RevokedAtMs != 0 || account.Status != tenancy.StatusActive {
		t.Errorf("the tenant is %s, and its key %+v", account.Status, got)
	}
}

// admitElsewhere lets a home admit an import into its other cell.
func (r *rig) admitElsewhere(a command.Admission) {
	r.t.Helper()
	standing, err := r.m.Directory().Standing(a.Account.ID)
	if err != nil {
		r.t.Fatal(err)
	}
	a.Cell, a.Nonce, a.Version = 2, tenancy.RouteOfName(a.Account.Name), standing.Version()
	r.must(r.next(&command.AdmitTenant{Admission: a}))
}

func (r *rig) becomeHomeOfAnOpenCell() {
	c := r.becomeCell(tenancy.HomeCell)
	c.Cells[1].State = tenancy.CellOpen
	r.must(c)
}

func TestFork_KnowsALaterImport(t *testing.T) {
	r := newRig(t)
	key := tenantKey(numberedKey(1), r.tenant("holder"))
	r.must(r.next(&command.CreateKey{Record: key}))
	r.becomeHomeOfAnOpenCell()
	account := tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "late", Identity: tenancy.NewIdentity("foreign"), Status: tenancy.StatusActive, Plan: tenancy.PlanUnlimited, Limits: noLimits()}
	ended := tenantKey(numberedKey(2), account.ID).Revoked(1)
	later := r.future(t)
	later.admitElsewhere(command.Admission{
		Account: account, Keys: []tenancy.KeyRecord{key.Revoked(1), ended}, EndsKeys: true, Facts: []tenancy.Fact{tenancy.NewHold(tenancy.FactSuspension, "abroad", 1)},
	})
	withdrawn := r.restoreBefore(t, later)
	if got, _ := r.m.Registry().Key(key.ID); got.RevokedAtMs != 0 {
		t.Errorf("the key that the import has left to another tenant is %+v", got)
	}
	if _, final, err := r.m.Directory().Revocation(tenancy.RouteOfKey(ended.ID)); !final {
		t.Errorf("the file's revoked key has not ended (%v)", err)
	}
	if found, err := r.m.Directory().Find(&account); found.Tenant != account.ID {
		t.Errorf("the identity leads to %q (%v), want %s", found.Tenant, err, account.ID)
	}
	holds, _ := withdrawn.LastHolds(account.ID)
	if record, err := r.m.Directory().Record(account.ID); !record.Held(tenancy.FactSuspension) || len(holds) != 1 {
		t.Errorf("the record is %+v (%v), and an import from the archive has the holds %+v", record, err, holds)
	}
}

func TestFork_RemembersTheEndOfKeysThatItsStateLacks(t *testing.T) {
	r := newRig(t)
	restored := r.tenant("restored")
	later := r.future(t)
	late, deleted := later.tenant("late"), later.tenant("deleted")
	revoked, live, ofDeleted, ofRestored := tenantKey(numberedKey(1), late), tenantKey(numberedKey(2), late), tenantKey(numberedKey(3), deleted), tenantKey(numberedKey(4), restored)
	for _, c := range []command.Command{
		&command.CreateKey{Record: revoked}, &command.CreateKey{Record: live}, &command.CreateKey{Record: ofDeleted}, &command.CreateKey{Record: ofRestored},
		&command.RevokeKey{KeyID: revoked.ID}, &command.DeleteTenant{Tenant: deleted}, &command.DeleteTenant{Tenant: restored},
	} {
		later.must(later.next(c))
	}
	r.restoreBefore(t, later)
	for _, key := range []tenancy.KeyRecord{revoked, live, ofDeleted, ofRestored} {
		if want := key.ID == revoked.ID; r.hasTombstone(key.ID) != want {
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
	later := r.future(t)
	later.hub(resumed)
	late := later.tenant("late")
	later.must(later.next(&command.RevokeKey{KeyID: resumed.Keys[0].KeyID}))
	later.setStatus(ann.ID, tenancy.StatusSuspended)
	later.setStatus(late, tenancy.StatusSuspended)
	r.restoreBefore(t, later)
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

func TestFork_KeepsWhatAPublishedHubHasWithdrawn(t *testing.T) {
	r := newRig(t)
	r.pass(1000, 1000)
	copyOf := func(id string, permissions tenancy.PermissionSet) hivehub.ValidatedKey {
		return hivehub.ValidatedKey{ID: id, UserID: "ann", Permissions: permissions, ValidatedAtMs: testTimeMs}
	}
	all, none := tenancy.EveryPermission(), (&hivehub.AccessKey{}).Grants()
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 1, tenancy.StatusActive)}})
	ann, _ := r.account("ann")
	record := tenantKey(numberedKey(1), ann.ID)
	record.Narrowing.HubID = "issued"
	r.must(r.next(&command.CreateKey{Record: record}))
	r.poll(hivehub.Poll{Users: []hivehub.UserRow{userRow("bob", 1, tenancy.StatusActive)}, Keys: []hivehub.ValidatedKey{copyOf("hub:ended", all), copyOf("hub:narrowed", all)}})
	later := r.future(t)
	later.must(later.next(&command.HubUpdate{Update: hivehub.Update{Keys: []hivehub.KeyUpdate{{KeyID: record.ID, Revoked: true}}}}))
	later.poll(hivehub.Poll{
		Users: []hivehub.UserRow{userRow("bob", 1, tenancy.StatusSuspended)}, Keys: []hivehub.ValidatedKey{copyOf("hub:narrowed", none)}, RejectedKeys: []string{"hub:ended"},
	})
	r.restoreBefore(t, later)
	if key, _ := r.m.Registry().Key(record.ID); key.RevokedAtMs == 0 {
		t.Error("the revoked key works again")
	}
	_, revived := r.m.Hub().ValidatedKey("hub:ended")
	if narrowed, _ := r.m.Hub().ValidatedKey("hub:narrowed"); revived || !narrowed.Permissions.Equal(none) || narrowed.ValidatedAtMs != testTimeMs {
		t.Errorf("of the gateway's keys, the ended one is known: %t, and the narrowed one is %+v", revived, narrowed)
	}
	if bob, _ := r.account("bob"); bob.Status != tenancy.StatusSuspended {
		t.Errorf("the cancelled user's tenant is %s", bob.Status)
	}
}

func TestFork_KeepsWhatOtherCellsHaveReported(t *testing.T) {
	r := newRig(t)
	id := r.tenant("shop")
	key, elsewhere := tenantKey(numberedKey(1), id), tenancy.RouteOfKey("elsewhere")
	r.must(r.next(&command.CreateKey{Record: key}))
	r.must(r.becomeCell(tenancy.HomeCell))
	later := r.future(t)
	revoked := []command.Revocation{{Key: tenancy.RouteOfKey(key.ID)}, {Key: elsewhere, Final: true}}
	news := command.Publication{Location: tenancy.Location{Tenant: id, Cell: 2, Epoch: 2}, RevisionMs: 1, Routes: []tenancy.Route{tenancy.RouteOfName("shop")}}
	later.must(later.next(&command.PublishTenants{Publications: []command.Publication{news}, Facts: &command.Facts{Tenants: []command.TenantFacts{{Name: "shop", Revoked: revoked}}}}))
	later.must(later.next(&command.MergeRecords{Records: []tenancy.Record{{Tenant: id, Facts: []tenancy.Fact{tenancy.NewHold(tenancy.FactSuspension, "east", 1)}}}}))
	withdrawn := r.restoreBefore(t, later)
	if holds, _ := withdrawn.LastHolds(id); len(holds) != 1 || withdrawn.Key(key, 1).RevokedAtMs == 0 {
		t.Errorf("an import from the archive has the holds %+v, and the key %+v", holds, withdrawn.Key(key, 1))
	}
	if account, _ := r.m.Registry().Account(id); account.Status != tenancy.StatusSuspended {
		t.Errorf("the tenant is %s", account.Status)
	}
	// A revocation would also end the grace period in the cell that has rotated the key.
	if restored, _ := r.m.Registry().Key(key.ID); restored.Live(later.timeMs) || revokedForGood(restored) {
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
	later := r.future(t)
	for _, id := range []tenancy.ID{left, returned, elsewhere} {
		later.must(later.next(&command.PublishTenants{Publications: []command.Publication{{Location: tenancy.Location{Tenant: id, Cell: 2, Epoch: 2}, RevisionMs: 2}}}))
	}
	r.restoreBefore(t, later)
	for id, want := range map[tenancy.ID]State{left: StateDeleted, returned: StatePlaced, elsewhere: StateDeleted} {
		if got, err := r.m.Directory().Standing(id); err != nil || got.State != want {
			t.Errorf("tenant %s has the state %d (%v), want %d", id, got.State, err, want)
		}
	}
}

func TestFork_KeepsTheLastSuspensionOfAnExtendedHubUntilItIsReadAgain(t *testing.T) {
	atEveryLevel(t, func(t *testing.T, r *rig) {
		r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 1, tenancy.StatusActive), userRow("bob", 1, tenancy.StatusActive)}})
		later := r.future(t)
		for _, row := range []hivehub.UserRow{userRow("ann", 2, tenancy.StatusSuspended), userRow("bob", 2, tenancy.StatusSuspended), userRow("bob", 3, tenancy.StatusActive)} {
			later.hub(hivehub.Change{Users: []hivehub.UserRow{row}})
		}
		r.restoreBefore(t, later)
		for name, want := range map[string]tenancy.AccountStatus{"ann": tenancy.StatusSuspended, "bob": tenancy.StatusActive} {
			if account, _ := r.account(name); account.Status != want {
				t.Errorf("%s is %s, want %s", name, account.Status, want)
			}
		}
		r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 3, tenancy.StatusActive)}})
		if ann, _ := r.account("ann"); ann.Status != tenancy.StatusActive {
			t.Errorf("after the hub's resumption, the tenant is %s", ann.Status)
		}
	})
}

func TestFork_KeepsASuspensionThatFollowsTheReturnOfADeletedUser(t *testing.T) {
	r := newRig(t)
	for version, status := range []tenancy.AccountStatus{tenancy.StatusActive, tenancy.StatusDeleted} {
		r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("ann", uint64(1+version), status)}})
	}
	later, returned := r.future(t), hivehub.Change{Users: []hivehub.UserRow{userRow("ann", 3, tenancy.StatusActive)}}
	later.hub(returned)
	ann, _ := later.account("ann")
	later.setStatus(ann.ID, tenancy.StatusSuspended)
	r.restoreBefore(t, later)
	r.hub(returned)
	if ann, _ = r.account("ann"); ann.Status != tenancy.StatusSuspended {
		t.Errorf("the tenant is %s", ann.Status)
	}
}

func TestFork_KeepsTheStatusThatAnOlderCellHasReported(t *testing.T) {
	r := newRigAt(t, vfs.NewMem(), command.LevelIdentities-1)
	r.must(r.becomeCell(tenancy.HomeCell))
	id := tenancy.IDFromNumber(100)
	r.must(r.next(&command.PublishTenants{Publications: []command.Publication{{Location: tenancy.Location{Tenant: id, Cell: 2, Epoch: 1}, RevisionMs: 1, Routes: []tenancy.Route{tenancy.RouteOfName("shop")}}}}))
	later := r.future(t)
	later.must(later.next(&command.NoteStatuses{Statuses: []command.TenantStatus{{Tenant: id, Status: tenancy.StatusSuspended, Epoch: 1, RevisionMs: later.timeMs}}}))
	withdrawn := r.restoreBefore(t, later)
	holds, _ := withdrawn.LastHolds(id)
	if record, err := r.m.Directory().Record(id); !record.Held(tenancy.FactSuspension) || len(holds) != 1 {
		t.Errorf("the record is %+v (%v), and an import from the archive has the holds %+v", record, err, holds)
	}
}

func TestFork_KnowsTheKeysThatHaveLeftAnOlderCluster(t *testing.T) {
	r := newRigAt(t, vfs.NewMem(), command.LevelIdentities-1)
	id := r.tenant("shop")
	rotated, added, revoked := tenantKey(numberedKey(1), id), tenantKey(numberedKey(2), id), tenantKey(numberedKey(3), id)
	r.must(r.next(&command.CreateKey{Record: rotated}))
	const grace = 3_600_000
	later := r.future(t)
	later.must(later.next(&command.CreateKey{Record: added, Rotation: &command.Rotation{KeyID: rotated.ID, GraceMs: grace}}))
	at := later.timeMs
	for _, c := range []command.Command{&command.CreateKey{Record: revoked}, &command.RevokeKey{KeyID: revoked.ID}, &command.DeleteTenant{Tenant: id}} {
		later.must(later.next(c))
	}
	withdrawn := r.restoreBefore(t, later)
	if got := withdrawn.Key(rotated, later.timeMs); !got.Live(at+grace-1) || got.Live(at+grace) {
		t.Errorf("in an import from the archive, the rotated key is %+v", got)
	}
	record, err := r.m.Directory().Record(id)
	for _, key := range []tenancy.KeyRecord{added, revoked} {
		if fact, known := record.Find(tenancy.FactKey, tenancy.RouteOfKey(key.ID)); !known || fact.Ended != (key.ID == revoked.ID) {
			t.Errorf("the record has %+v of key %s (%v)", fact, key.ID, err)
		}
	}
}

func TestFork_KeepsTheLastStatusOfALaterImport(t *testing.T) {
	for _, resumed := range []bool{false, true} {
		r := newRig(t)
		r.becomeHomeOfAnOpenCell()
		account := tenancy.Account{ID: tenancy.IDFromNumber(100), Name: "late", Identity: tenancy.NewIdentity("foreign"), Status: tenancy.StatusActive, Plan: tenancy.PlanUnlimited, Limits: noLimits()}
		hold := tenancy.NewHold(tenancy.FactSuspension, "abroad", 1)
		later := r.future(t)
		later.admitElsewhere(command.Admission{Account: account, Facts: []tenancy.Fact{hold}})
		if resumed { // as the tenant's cell reports it
			news := tenancy.Record{Tenant: account.ID, Facts: []tenancy.Fact{hold}}
			news.End(tenancy.FactSuspension)
			later.must(later.next(&command.MergeRecords{Records: []tenancy.Record{news}}))
		}
		withdrawn := r.restoreBefore(t, later)
		holds, _ := withdrawn.LastHolds(account.ID)
		record, err := r.m.Directory().Record(account.ID)
		if resumed {
			record.Add(hold) // as another import of that file does
		}
		if err != nil || record.Held(tenancy.FactSuspension) == resumed || (len(holds) == 0) != resumed {
			t.Errorf("resumed: %t; got the record %+v (%v), and the holds %+v", resumed, record, err, holds)
		}
	}
}
