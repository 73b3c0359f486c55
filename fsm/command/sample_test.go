package command

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	testCluster = "6f1d8f3e-0000-4000-8000-000000000001"
	testTimeMs  = 1_800_000_000_000
)

func noLimits() tenancy.Limits {
	_, limits, err := tenancy.ResolveLimits(tenancy.PlanUnlimited, tenancy.Limits{})
	if err != nil {
		panic(err)
	}
	return limits
}

func operatorKey() tenancy.KeyRecord {
	return tenancy.KeyRecord{
		ID: "00000000000000op", Kind: tenancy.KeyOperator, Role: tenancy.RoleOperator, Name: "operator", AuthVersion: 1,
		CreatedAtMs: testTimeMs, SecretSHA256: tenancy.SecretHash{1},
	}
}

func tenantKey(id string, t tenancy.ID) tenancy.KeyRecord {
	return tenancy.KeyRecord{
		ID: fmt.Sprintf("%016s", id), Kind: tenancy.KeyLive, Role: tenancy.RoleTenant, Name: id, AuthVersion: 1, Tenant: t,
		CreatedAtMs: testTimeMs, SecretSHA256: tenancy.SecretHash{2},
	}
}

func userRow(id string, version uint64, status tenancy.AccountStatus) hivehub.UserRow {
	return hivehub.UserRow{
		UserID: id, Status: status, Plan: "pro", Explicit: tenancy.Limits{MaxNodes: tenancy.LimitOf(version)},
		Limits: tenancy.Limits{MaxNodes: tenancy.LimitOf(version)}.Over(noLimits()), LimitVersion: version, Period: "2027-01",
		ResetsAtMs: testTimeMs + 1000,
	}
}

func someKeyRow(number int, user string) hivehub.KeyRow {
	return hivehub.KeyRow{
		KeyID: fmt.Sprintf("%016d", number), UserID: user, Name: "k", Kind: tenancy.KeyLive, SecretSHA256: tenancy.SecretHash{7},
		Permissions: tenancy.EveryPermission(), CreatedAtMs: testTimeMs,
	}
}

// samples has one command of each kind, and some special cases.
func samples() []struct {
	name    string
	command Command
} {
	h := Header{Term: 3, TimeMs: testTimeMs, Request: RequestID{1, 2, 3, 15: 16}}
	account := tenancy.Account{
		ID: tenancy.IDFromNumber(7), Name: "acme", UserID: "u-1", Plan: "unlimited", Status: tenancy.StatusActive,
		Limits: noLimits(), LimitVersion: 2, CreatedAtMs: testTimeMs,
	}
	changes := graph.Changes{
		Base: graph.VersionID{Term: 2, Sequence: 8}, Stamp: graph.VersionID{Term: 3, Sequence: 1},
		Strings: []string{"Person", "ü", ""}, Ops: []byte{1, 2, 3}, Count: 1,
	}
	kept := &IdempotencyKey{Key: "my-key", Hash: [32]byte{9, 31: 1}, ArrivedMs: testTimeMs - 5, Part: 2, Last: true}
	renamed, suspended := "other", tenancy.StatusSuspended
	at := tenancy.Location{Tenant: account.ID, Cell: 2, Epoch: 3}
	routes := []tenancy.Route{tenancy.RouteOfKey("k"), tenancy.RouteOfUser("u-1"), tenancy.RouteOfName("shop")}
	facts := []tenancy.Fact{
		{Kind: tenancy.FactName, ID: routes[2], Name: "shop", Turn: 2, AtMs: testTimeMs}, {Kind: tenancy.FactSuspension, Epoch: 3, AtMs: testTimeMs, Ended: true},
	}
	record := tenancy.Record{Tenant: account.ID, Identity: tenancy.NewIdentity("a"), Complete: true, Facts: facts, Keys: routes[:1]}
	admit := AdmitTenant{Header: h, Set: 3, Verified: []graph.VersionID{{Term: 3, Sequence: 4}}, Admission: Admission{
		Nonce: tenancy.Route{1}, Account: account, Issued: account.ID, Cell: 2, Epoch: 5, Version: 2, KeepsName: true, GuardsFormerNames: true, Keys: []tenancy.KeyRecord{tenantKey("k", account.ID)}, EndsKeys: true, Ended: routes[:1],
		Facts: facts, HubStatus: tenancy.StatusActive,
	}}
	admit.Account.Identity = tenancy.NewIdentity("a")
	return []struct {
		name    string
		command Command
	}{
		{"term-start", &TermStart{Header: h, NodeID: "n1"}},
		{"cluster-init", &ClusterInit{Header: h, ClusterID: testCluster, Epoch: 1, OperatorKey: operatorKey(), FeatureLevel: 1, MaxDatabaseBytes: 1 << 31}},
		{"create-tenant", &CreateTenant{Header: h, Name: "acme", UserID: "u", Plan: "free", Explicit: tenancy.Limits{MaxNodes: tenancy.LimitOf(9)}, Limits: noLimits()}},
		{"update-tenant", &UpdateTenant{Header: h, Account: account}},
		{"adopt-tenant", &AdoptTenant{Header: h, Account: account}},
		{"delete-tenant", &DeleteTenant{Header: h, Tenant: tenancy.IDFromNumber(1 << 40)}},
		{"create-key", &CreateKey{Header: h, Record: tenantKey("1", account.ID)}},
		{"create-key-rotation", &CreateKey{Header: h, Record: tenantKey("1", account.ID), Rotation: &Rotation{KeyID: "old", GraceMs: 60000}}},
		{"revoke-key", &RevokeKey{Header: h, KeyID: "abc"}},
		{"create-database", &CreateDatabase{Header: h, Tenant: account.ID, Name: "second"}},
		{"drop-database", &DropDatabase{Header: h, Tenant: account.ID, Database: 300}},
		{"prepare-restore", &PrepareRestore{Header: h, Tenant: account.ID, Only: "second", AsOfMs: testTimeMs - 9, IgnoreLimits: true,
			Databases: []RestoreDatabase{{Name: "second", CreatedAtMs: 5, Digest: graph.Digest{1, 15: 2}, Size: Size{Nodes: 5, Relationships: 4, Bytes: 300}}}}},
		{"swap-restore", &SwapRestore{Header: h, Tenant: account.ID, Set: 3, Verified: []graph.VersionID{changes.Stamp}, KeepMs: 604_800_000}},
		{"guarded-swap", &SwapRestore{Header: h, Tenant: account.ID, Set: 3, Verified: []graph.VersionID{changes.Stamp}, KeepMs: 60_000,
			Guard: &SwapGuard{Replaces: []DatabaseVersion{{Number: 300, Stamp: changes.Stamp}}}}},
		{"discard-restore", &DiscardRestore{Header: h, Tenant: account.ID, Set: 300}},
		{"graph-write", &GraphWrite{Header: h, Tenant: account.ID, Database: 1, Changes: changes, Stats: []byte("stats")}},
		{"graph-write-kept", &GraphWrite{Header: h, Tenant: account.ID, Idempotency: kept, Changes: changes, Stats: []byte("stats"), Rows: []byte("rows")}},
		{"graph-write-refusal", &GraphWrite{Header: Header{}, Tenant: account.ID, Idempotency: kept, Refusal: []byte("no")}},
		{"graph-write-sized", &GraphWrite{Header: h, Tenant: account.ID, Database: 1, Changes: changes, Size: &Size{Nodes: 5, Relationships: 4, Bytes: 300}}},
		{"change-tenant", &ChangeTenant{Header: h, Tenant: account.ID, Name: &renamed, Status: &suspended,
			Plan: &PlanLimits{Name: "free", Limits: noLimits()}, Limits: &tenancy.Limits{MaxNodes: tenancy.LimitOf(9)}}},
		{"change-tenant-nothing", &ChangeTenant{Header: h, Tenant: account.ID}},
		{"raise-feature-level", &RaiseFeatureLevel{Header: h, Level: 2}},
		{"digest-mark", &DigestMark{Header: h, Digests: []StampedDigest{{account.ID, 4, changes.Stamp, graph.Digest{1, 15: 2}}}}},
		{"set-database-limit", &SetDatabaseLimit{Header: h, MaxBytes: 5 << 30}},
		{"expect-backups", &ExpectBackups{Header: h, Expected: true}},
		{"reassign-key", &ReassignKey{Header: h, KeyID: "k1", To: tenancy.IDFromNumber(7)}},
		{"add-tombstone", &AddTombstone{Header: h, Key: tenancy.RouteOfKey("k1")}},
		{"copy-directory", &CopyDirectory{Header: h, Revocations: []Revocation{{Key: tenancy.RouteOfKey("k1"), Final: true, ExpiresAtMs: 9}}, Records: []CopiedRecord{{Name: "shop", Publication: Publication{
			Location: tenancy.Location{Tenant: tenancy.IDFromNumber(7), Cell: 2, Epoch: 3}, RevisionMs: 5, Routes: []tenancy.Route{tenancy.RouteOfName("shop")},
		}}}}},
		{"create-with-write", &CreateWithWrite{Header: h, Tenant: account.ID, Name: "orders", Lenient: true, Changes: changes}},
		{"note-key-origins", &NoteKeyOrigins{Header: h, Origins: []KeyOrigin{{Key: tenancy.RouteOfKey("k1"), IssuedHere: true, RetiredBelow: 8}}}},
		{"note-statuses", &NoteStatuses{Header: h, Statuses: []TenantStatus{
			{Tenant: tenancy.IDFromNumber(7), Status: tenancy.StatusSuspended, HubStatus: tenancy.StatusActive, Epoch: 3, RevisionMs: 1_700_000_000_000, Chosen: true, Successor: tenancy.IDFromNumber(9), Predecessor: tenancy.IDFromNumber(5)},
		}}},
		{"set-clock", &SetClock{Header: h, NowMs: -1}},
		{"remove-member", &RemoveMember{Header: h, NodeID: "n3"}},
		{"ledger-tick", &LedgerTick{Header: h, Resident: []tenancy.ID{account.ID, tenancy.IDFromNumber(300)}, Tick: &ledger.Tick{
			Period: 202611, Opens: []ledger.Open{{ID: "n1", Incarnation: 2}},
			Grants: []ledger.Grant{{Tenant: account.ID, Node: 1, Incarnation: 2, Period: 202611, Units: ledger.Units{Requests: 400, Writes: 3}}},
		}}},
		{"audit-heads", &AuditHeads{Header: h, Heads: []AuditHead{{NodeID: "n1", Seq: 300, Hash: AuditHash{1, 31: 2}}}}},
		{"set-cells", &SetCells{
			Header: h, Membership: &Membership{Service: testCluster, Self: 2, Generation: "g", Unconfirmed: true}, Cursors: &hivehub.Cursors{Users: "a", Keys: "b"},
			Cells: []tenancy.Cell{{
				ID: 2, Name: "east", State: tenancy.CellOpen, Labels: []string{"eu"}, Dedicated: true, CapacityBytes: 1 << 40, ClusterID: testCluster,
				Authority: []byte{1, 2}, Addresses: []string{"10.0.0.1:15476"}, RemovedNodes: []string{"n3"}, Revision: 7,
			}}, Revision: 9, Operators: []tenancy.KeyRecord{operatorKey()},
		}},
		{"place-tenants", &PlaceTenants{Header: h, Placements: []NewPlacement{{Cell: 2, Routes: routes, Tenant: account.ID}}}},
		{"publish-tenants", &PublishTenants{
			Header: h, Publications: []Publication{{Location: at, RevisionMs: testTimeMs, Routes: routes}}, Aliases: []Alias{{routes[0], account.ID}}, NextTenant: 300,
		}},
		{"publish-facts", &PublishTenants{
			Header: h, Publications: []Publication{{Location: at, RevisionMs: testTimeMs, Routes: routes}}, NextTenant: 300,
			Facts: &Facts{Tenants: []TenantFacts{{Name: "shop", Revoked: []Revocation{{routes[1], true, testTimeMs}}}}},
		}},
		{"create-with-cypher", &CreateTenant{Header: h, Name: "shop", Plan: "pro", Limits: noLimits(), Settings: tenancy.Settings{Cypher: new(tenancy.CypherNeo4j)}}},
		{"change-with-cypher", &ChangeTenant{Header: h, Tenant: account.ID, Settings: tenancy.Settings{Cypher: new(tenancy.CypherNexus)}}},
		{"hub-change-with-cypher", &HubChange{
			Header: h, Change: hivehub.Change{Users: []hivehub.UserRow{userRow("u-1", 4, tenancy.StatusActive)}}, Settings: tenancy.Settings{Cypher: new(tenancy.CypherNeo4j)},
		}},
		{"hub-poll-with-cypher", &HubPoll{Header: h, Settings: tenancy.Settings{Cypher: new(tenancy.CypherNeo4j)}}},
		{"create-with-settings", &CreateTenant{
			Header: h, Name: "shop", Limits: noLimits(), Settings: tenancy.Settings{Cypher: new(tenancy.CypherNeo4j), Isolation: new(tenancy.ReadCommitted)},
		}},
		{"change-with-isolation", &ChangeTenant{Header: h, Tenant: account.ID, Settings: tenancy.Settings{Isolation: new(tenancy.Serializable)}}},
		{"grant-move", &GrantMove{Header: h, From: at, After: 4, Target: 3}},
		{"note-directory", &NoteDirectory{Header: h, Reservations: []Reservation{{routes[1], at}}, Published: []PublishedMark{{account.ID, 300}}}},
		{"move-tenant", &MoveTenant{Header: h, Tenant: account.ID, Step: tenancy.Step{Kind: tenancy.StepRetry, Epoch: 5, Cell: 3, Text: "why"}}},
		{"begin-arrival", &BeginArrival{Header: h, From: at, Epoch: 5, Account: account, Databases: []ArrivingDatabase{{"default", testTimeMs}}}},
		{"add-arriving-records", &AddArrivingRecords{
			Header: h, Tenant: account.ID, Epoch: 5, Keys: []tenancy.KeyRecord{tenantKey("k", account.ID)}, Outcomes: []StoredOutcome{{[]byte{1}, []byte{2}}},
		}},
		{"seal-arrival", &SealArrival{
			Header: h, Epoch: 5, Account: account, Databases: []SealedDatabase{{graph.Digest{1, 15: 2}, graph.VersionID{Term: 3, Sequence: 4}, 5, 6}},
			User: &ArrivingUser{userRow("u-1", 4, tenancy.StatusActive), testTimeMs}, Usage: ledger.Carry{Period: 202701, Lost: ledger.Units{Requests: 2, Writes: 1}},
		}},
		{"extended-seal", &SealArrival{
			Header: h, Epoch: 5, Account: account, Databases: []SealedDatabase{{graph.Digest{1, 15: 2}, graph.VersionID{Term: 3, Sequence: 4}, 5, 6}},
			More: &SealExtension{Databases: []SealedState{{graph.PausedByMove, testTimeMs, testTimeMs + 7}}},
		}},
		{"reported-seal", &SealArrival{
			Header: h, Epoch: 5, Account: account, Databases: []SealedDatabase{{graph.Digest{1, 15: 2}, graph.VersionID{Term: 3, Sequence: 4}, 5, 6}},
			More: &SealExtension{[]SealedState{{}}, &hivehub.Reported{Highest: hivehub.Size{Nodes: 7, Relationships: 8, StorageMB: 9}}},
		}},
		{"prepare-copy", &PrepareCopy{Header: h, Tenant: account.ID, Name: "before", Size: Size{Nodes: 3, Relationships: 2, Bytes: 400}}},
		{"swap-copy", &SwapCopy{Header: h, Tenant: account.ID, Set: 4, Verified: changes.Stamp, Replaces: new(tenancy.DatabaseID(2)), Idempotency: kept}},
		{"change-database", &ChangeDatabase{Header: h, Tenant: account.ID, Name: "shop", Action: ActionDrop, Lenient: true, Idempotency: *kept}},
		{"guarded-change", &ChangeDatabase{Header: h, Tenant: account.ID, Name: "shop", Action: ActionDrop, Idempotency: *kept, Expected: new(tenancy.DatabaseID(300))}},
		{"record-request", &RecordRequest{Header: h, Tenant: account.ID, Idempotency: *kept, Attempt: RequestID{7}, Step: StepFinish, Response: []byte("response"), Refusal: []byte("refusal")}},
		{"resume-expiry", &ResumeExpiry{Header: h}},
		{"set-plans", &SetPlans{Header: h, Base: 3, Table: tenancy.PlanTable{Revision: 4, Stored: []tenancy.Plan{
			{Name: "team", Limits: tenancy.Limits{MaxNodes: tenancy.NoLimit(), MaxDerivedKeys: tenancy.LimitOf(5000)}},
		}}}},
		{"apply-plans", &ApplyPlans{Header: h, Tenants: []tenancy.ID{tenancy.IDFromNumber(7), tenancy.IDFromNumber(300)}}},
		{"reset-limits", &ChangeTenant{Header: h, Tenant: tenancy.IDFromNumber(7), Reset: &LimitReset{
			Names: []string{"burst"}, Plan: PlanLimits{Name: "team", Limits: tenancy.Limits{Burst: tenancy.LimitOf(9)}},
		}}},
		{"add-arriving-history", &AddArrivingHistory{
			Header: h, Tenant: account.ID, Epoch: 5, Origins: []uint32{0, 3}, NextDatabase: 4, Cells: []tenancy.CellID{1, 3}, DeletedMs: testTimeMs,
			Usage: ledger.Book{Tenant: account.ID, Months: []ledger.Month{{Period: 202612, Totals: ledger.Totals{Requests: 2, Writes: 1}}, {Period: 202701}}},
		}},
		{"merge-records", &MergeRecords{Header: h, Records: []tenancy.Record{record}, Current: true, Settle: true}},
		{"grant-tenant-id", &GrantTenantID{Header: h, Identity: tenancy.NewIdentity("a"), Issued: account.ID}},
		{"begin-import", &BeginImport{
			PrepareRestore: PrepareRestore{Header: h, Tenant: account.ID, Databases: []RestoreDatabase{{Name: "default", CreatedAtMs: testTimeMs}}, AsOfMs: testTimeMs}, Label: "import",
		}},
		{"admit-tenant", &admit},
		{"seal-import", &SealImport{admit}},
		{"finish-import", &FinishImport{Header: h, Tenant: account.ID, Nonce: admit.Nonce, Admitted: &admit.Admission}},
		{"delete-lost-tenant", &DeleteLostTenant{Header: h, Tenant: account.ID}},
		{"mark-member", &MarkMember{Header: h, NodeID: "n3", Draining: true}},
		{"hub-update", &HubUpdate{Header: h, Update: hivehub.Update{
			Keys:     []hivehub.KeyUpdate{{KeyID: "k-1", Permissions: tenancy.EveryPermission(), ExpiresAtMs: testTimeMs}, {KeyID: "k-2", Permissions: tenancy.EveryPermission(), Revoked: true}},
			Readings: []hivehub.Reading{{UserID: "u-1", Shown: hivehub.Size{Nodes: 1, Relationships: 2, StorageMB: 3}, Credits: hivehub.Credits{Available: 4, Total: 9, Used: 5}}},
			Reports: []hivehub.UserReport{{UserID: "u-1", Reported: hivehub.Reported{Highest: hivehub.Size{Nodes: 9}, Last: hivehub.Increment{
				Before: hivehub.Size{Nodes: 4}, From: hivehub.Size{Nodes: 5}, To: hivehub.Size{Nodes: 6, Relationships: 7, StorageMB: 8}, Received: true, Overdue: true,
			}}}},
		}}},
		{"create-hub-key", &CreateKey{Header: h, Record: tenancy.KeyRecord{
			ID: "0123456789abcdef", Kind: tenancy.KeyLive, Role: tenancy.RoleTenant, Tenant: tenancy.IDFromNumber(1), SecretSHA256: tenancy.SecretHash{1},
			AllowedFunctions: tenancy.EveryPermission(), Narrowing: tenancy.Narrowing{HubID: "k-1"},
		}}},
		{"hub-poll", &HubPoll{Header: h, Poll: hivehub.Poll{
			Users: []hivehub.UserRow{userRow("u-1", 0, tenancy.StatusActive)}, Checks: []hivehub.UserCheck{{UserID: "u-1", AtMs: testTimeMs}},
			NewMonth: []string{"u-2"}, RejectedKeys: []string{"hub:02"}, ForgetKeysBeforeMs: 5, ContactMs: testTimeMs,
			Keys: []hivehub.ValidatedKey{{
				ID: "hub:01", Hash: tenancy.SecretHash{1, 31: 2}, UserID: "u-1", HubID: "k-1", Permissions: tenancy.EveryPermission(),
				ValidatedAtMs: testTimeMs, ExpiresAtMs: testTimeMs + 1,
			}},
		}}},
		{"hub-change", &HubChange{Header: h, Change: hivehub.Change{
			Users: []hivehub.UserRow{userRow("u-1", 4, tenancy.StatusActive)}, Keys: []hivehub.KeyRow{someKeyRow(1, "u-1")},
			UsersMove: &hivehub.CursorMove{From: "a", To: "b"}, PulledAt: time.UnixMilli(testTimeMs),
			Acks: []hivehub.UsageAck{{UserID: "u-1", Period: "2027-01", Seq: 3, Accepted: 4}},
		}, Drops: []tenancy.ID{account.ID}, RetentionMs: 604_800_000}},
	}
}
