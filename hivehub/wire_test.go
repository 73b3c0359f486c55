package hivehub

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

func TestQuota_AbsentNullAndNumbers(t *testing.T) {
	var q Quota
	text := `{"max_nodes":10,"max_relationships":null,"max_graph_storage_mb":50,"nodes_used":3.5,"storage_used_mb":"much","new_field":[1]}`
	if err := json.Unmarshal([]byte(text), &q); err != nil {
		t.Fatal(err)
	}
	limits := q.Limits()
	if limits.MaxNodes != tenancy.LimitOf(10) || limits.MaxRelationships != tenancy.NoLimit() || !limits.Burst.Absent() ||
		limits.MaxStorageBytes != tenancy.LimitOf(50*1_048_576) {
		t.Errorf("limits are %+v, want 10 nodes, no limit of relationships, an absent burst and 50 MB", limits)
	}
	if q.NodesUsed != 3.5 || q.StorageUsedMB != 0 {
		t.Errorf("nodes_used is %v and storage_used_mb %v, want 3.5 and 0", q.NodesUsed, q.StorageUsedMB)
	}
	q = Quota{MaxGraphStorageMB: tenancy.LimitOf(tenancy.MaxLimit)}
	if q.Limits().MaxStorageBytes != tenancy.LimitOf(tenancy.MaxLimit) {
		t.Errorf("an overflowing limit became %v, want the maximum", q.Limits().MaxStorageBytes)
	}
	q = Quota{MaxGraphStorageMB: tenancy.NoLimit()}
	if !q.Limits().MaxStorageBytes.None() {
		t.Errorf("no limit became %v", q.Limits().MaxStorageBytes)
	}
}

// TestWire_NamesOfTheContract checks the JSON names. Client and development hub share the types, so no other test would
// notice a change.
func TestWire_NamesOfTheContract(t *testing.T) {
	at := time.Date(2026, 11, 24, 1, 2, 3, 0, time.UTC)
	one, none := tenancy.LimitOf(1), []string{}
	for want, value := range map[string]any{
		`{"max_nodes":1,"max_relationships":1,"max_graph_storage_mb":1,"requests_per_second":1,"burst":1,"requests_per_month":1,"writes_per_month":1,"max_databases":1,"max_query_ms":1,"max_result_rows":1,"max_query_memory_bytes":null,"nodes_used":1,"relationships_used":2,"storage_used_mb":1.5,"limit_version":9,"plan":"pro","status":"active","period":"2026-11","resets_at":"2026-11-24T01:02:03Z"}`: Quota{
			MaxNodes: one, MaxRelationships: one, MaxGraphStorageMB: one, RequestsPerSecond: one, Burst: one, RequestsPerMonth: one,
			WritesPerMonth: one, MaxDatabases: one, MaxQueryMs: one, MaxResultRows: one, MaxQueryMemoryBytes: tenancy.NoLimit(), NodesUsed: 1,
			RelationshipsUsed: 2, StorageUsedMB: 1.5, LimitVersion: 9, Plan: "pro", Status: tenancy.StatusActive, Period: "2026-11", ResetsAt: at},
		`{"cluster_id":"c","user_id":"u","period":"2026-11","seq":1,"totals":{"requests":1,"reads":2,"writes":3,"rows_out":4,"bytes_in":5,"bytes_out":6,"compute_ms":7},"state":{"nodes":1,"relationships":2,"storage_bytes":3,"databases":4}}`: UsageReport{
			ClusterID: "c", UserID: "u", Period: "2026-11", Seq: 1, Totals: UsageTotals{1, 2, 3, 4, 5, 6, 7}, State: tenancy.Usage{Nodes: 1, Relationships: 2, Bytes: 3, Databases: 4}},
		`{"key_id":"k","user_id":"u","name":"n","secret_sha256":"0000000000000000000000000000000000000000000000000000000000000000","allowed_functions":[],"role":"tenant","environment":"live","created_at":"2026-11-24T01:02:03Z","expires_at":"2026-11-24T01:02:03Z","revoked_at":"2026-11-24T01:02:03Z"}`: Key{
			KeyID: "k", UserID: "u", Name: "n", AllowedFunctions: &none, Role: "tenant", Environment: "live", CreatedAt: at, ExpiresAt: &at, RevokedAt: &at},
		`{"cluster_id":"c","node_id":"n","seq":1,"root":"r","signature":"s"}`: AuditCheckpoint{"c", "n", 1, "r", "s"},
		`{"error":"e"}`: ErrorBody{Error: "e"},
		`{"user_id":"u","quota":{"nodes_used":0,"relationships_used":0,"storage_used_mb":0},"databases":["default"]}`: UserDatabases{UserID: "u", Databases: []string{"default"}},
		`{"user_id":"u","email":"e","plan":"p","status":"active","quota":{"nodes_used":0,"relationships_used":0,"storage_used_mb":0}}`: User{
			UserID: "u", Email: "e", Plan: "p", Status: "active"},
	} {
		got, err := json.Marshal(value)
		if err != nil || string(got) != want {
			t.Errorf("%T\n got %s %v\nwant %s", value, got, err, want)
		}
	}
}

func TestPage_InvalidRowsDoNotAffectOthers(t *testing.T) {
	page, err := decodeUsers([]byte(`{"users":[{"user_id":"a","plan":"pro","status":"suspended"},{"user_id":7},{"user_id":"b","status":"frozen"},
		{"user_id":"c","quota":{"max_nodes":-2}},{"user_id":"d","quota":{"user_id":"e"}},{},{"user_id":"f"}],"next":"x","more":1}`))
	if err != nil || page.Next != "x" || len(page.Rows) != 2 || len(page.Refused) != 5 {
		t.Fatalf("got %+v, %v, want 2 valid and 5 refused rows", page, err)
	}
	if page.Rows[0].Quota.Plan != "pro" || page.Rows[0].Quota.Status != tenancy.StatusSuspended || page.Rows[1].UserID != "f" {
		t.Errorf("rows are %+v, want the suspended user a with plan pro, and f", page.Rows)
	}
	if !errors.Is(page.Refused[3].Err, ErrWrongTenant) || page.Refused[3].ID != "d" {
		t.Errorf("got %v, want ErrWrongTenant for row d", page.Refused[3])
	}
	keys, err := decodeKeys([]byte(`{"keys":[` + keyJSON + `,{"key_id":"x"},null],"next":""}`))
	if err != nil || len(keys.Rows) != 1 || len(keys.Refused) != 2 || keys.Rows[0].AllowedFunctions != nil {
		t.Fatalf("got %+v, %v, want 1 valid and 2 refused keys", keys, err)
	}
}

// A null list is empty, but a missing one is an error.
func TestPage_NullIsAnEmptyList(t *testing.T) {
	users, err := decodeUsers([]byte(`{"users":null,"next":"x"}`))
	if err != nil || len(users.Rows)+len(users.Refused) != 0 || users.Next != "x" {
		t.Errorf("users: got %+v, %v, want an empty page", users, err)
	}
	keys, err := decodeKeys([]byte(`{"keys":null,"next":"y"}`))
	if err != nil || len(keys.Rows)+len(keys.Refused) != 0 || keys.Next != "y" {
		t.Errorf("keys: got %+v, %v, want an empty page", keys, err)
	}
	for _, text := range []string{`{"next":"x"}`, `{"users":{},"next":"x"}`, `{"users":"","next":"x"}`} {
		if page, err := decodeUsers([]byte(text)); err == nil {
			t.Errorf("%s: got %+v, want an error", text, page)
		}
	}
}

// Some programs write absent fields as null.
func TestPage_NullMeansAbsent(t *testing.T) {
	users, err := decodeUsers([]byte("\ufeff" + `{"users":[{"user_id":"a","email":null,"plan":null,"status":null,"quota":null},{"user_id":"b","quota":{"user_id":null,"plan":null,
		"status":null,"period":null,"resets_at":null,"limit_version":null,"nodes_used":null,"relationships_used":null,"storage_used_mb":null}}],"next":"x"}`))
	if err != nil || len(users.Rows) != 2 || len(users.Refused) != 0 {
		t.Errorf("users: got %+v, %v, want 2 valid rows", users, err)
	}
	keys, err := decodeKeys([]byte(`{"keys":[{"key_id":"abcdefghijklmnop","user_id":"u","name":null,"secret_sha256":"` + strings.Repeat("ab", 32) + `","allowed_functions":null,"role":null,
		"environment":"live","created_at":null,"expires_at":null,"revoked_at":null}],"next":"y"}`))
	if err != nil || len(keys.Rows) != 1 || keys.Rows[0].AllowedFunctions != nil || keys.Rows[0].ExpiresAt != nil {
		t.Errorf("keys: got %+v, %v, want a valid key without functions and expiry", keys, err)
	}
	var own UserDatabases
	if err := decodeJSON([]byte(`{"user_id":"u","quota":{},"databases":null}`), &own); err != nil || len(own.Databases) != 0 {
		t.Errorf("databases: got %+v, %v, want none", own, err)
	}
}

// FuzzDecode checks that every accepted row is valid.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"users":[{"user_id":"a","plan":"pro","quota":{"max_nodes":null,"limit_version":3,"period":"2026-11"}}],"next":"x"}`))
	f.Add([]byte(`{"keys":[` + keyJSON + `],"next":"c-12"}`))
	f.Add([]byte(`{"user_id":"a","nodes_used":1e99,"resets_at":"2026-01-01T00:00:00Z","max_graph_storage_mb":9223372036854775807}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if page, err := decodeUsers(data); err == nil {
			for _, u := range page.Rows {
				if CheckUserID(u.UserID) != nil || u.Quota.UserID != u.UserID || u.Quota.Status != "" && !u.Quota.Status.Known() {
					t.Fatalf("accepted the invalid row %+v", u)
				}
				u.Quota.Limits()
			}
			for _, r := range page.Refused {
				_ = r.Error()
			}
		}
		if page, err := decodeKeys(data); err == nil {
			for _, k := range page.Rows {
				if tenancy.CheckKeyID(k.KeyID) != nil || k.Role == tenancy.RoleOperator || k.SecretSHA256 == (tenancy.SecretHash{}) {
					t.Fatalf("accepted the invalid row %+v", k)
				}
			}
		}
		var q Quota
		if decodeJSON(data, &q) == nil && q.check() == nil && q.Period != "" && CheckPeriod(q.Period) != nil {
			t.Fatalf("accepted the invalid period %q", q.Period)
		}
	})
}
