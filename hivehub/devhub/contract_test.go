package devhub

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

func TestContract_EveryCall(t *testing.T) {
	r := newRig(t)
	ctx := t.Context()
	if err := r.client.Health(ctx); err != nil {
		t.Fatalf("Health: %v", err)
	}
	user, token := r.register("a@example.org")
	other, _ := r.register("b@example.org")
	keyID, text := r.makeKey(token, `{"name":"k","environment":"live","allowed_functions":["cypher.read"]}`)

	quota, err := r.client.UserQuota(ctx, user)
	if err != nil || quota.Plan != "free" || quota.Status != tenancy.StatusActive || quota.LimitVersion != 1 || quota.UserID != user {
		t.Fatalf("UserQuota: got %+v, %v, want plan free, active, version 1", quota, err)
	}
	if quota.Limits() != (tenancy.Limits{}) {
		t.Errorf("limits are %+v, want none, so that the cluster's plan applies", quota.Limits())
	}
	if quota.Period != time.Now().UTC().Format("2006-01") || !quota.ResetsAt.After(time.Now()) {
		t.Errorf("period is %s until %s, want the current month", quota.Period, quota.ResetsAt)
	}
	databases, err := r.client.UserDatabases(ctx, user)
	if err != nil || len(databases.Databases) != 1 {
		t.Fatalf("UserDatabases: got %+v, %v, want one database", databases, err)
	}
	users, err := r.client.Users(ctx, "")
	if err != nil || len(users.Rows) != 2 || users.Rows[0].UserID != user || users.Rows[1].UserID != other || len(users.Refused) != 0 {
		t.Fatalf("Users: got %+v, %v, want %s and %s", users, err, user, other)
	}
	if again, err := r.client.Users(ctx, users.Next); err != nil || len(again.Rows) != 0 || again.Next != users.Next {
		t.Fatalf("Users after the last page: got %+v, %v, want no rows and the same cursor", again, err)
	}
	keys, err := r.client.Keys(ctx, "")
	parsed, parseErr := tenancy.ParseKey(text)
	if err != nil || parseErr != nil || len(keys.Rows) != 1 || keys.Rows[0].SecretSHA256 != parsed.SecretHash || parsed.ID != keyID {
		t.Fatalf("Keys: got %+v, %v, %v, want the key %s", keys, err, parseErr, keyID)
	}
	key, err := r.client.Key(ctx, keyID)
	if err != nil || key.UserID != user || key.AllowedFunctions == nil || len(*key.AllowedFunctions) != 1 {
		t.Fatalf("Key: got %+v, %v, want a key of %s with one function", key, err, user)
	}
	if seq, err := r.client.ReportUsage(ctx, usage(user, 3, 10)); err != nil || seq != 3 {
		t.Fatalf("ReportUsage: got %d, %v, want 3", seq, err)
	}
	if quota, err = r.client.UserQuota(ctx, user); err != nil || quota.NodesUsed != 10 || quota.StorageUsedMB != 2 {
		t.Fatalf("UserQuota after a report: got %+v, %v, want 10 nodes and 2 MB used", quota, err)
	}
	r.reportAudit(200, "n1", 4, "r")
	r.reportAudit(409, "n1", 4, "a different root")
	for name, err := range map[string]error{
		"quota": call(r.client.UserQuota(ctx, "usr_nobody")), "databases": call(r.client.UserDatabases(ctx, "usr_nobody")),
		"key": call(r.client.Key(ctx, "0000000000000000")), "usage": call(r.client.ReportUsage(ctx, usage("usr_nobody", 1, 1))),
	} {
		if !errors.Is(err, hivehub.ErrNotFound) {
			t.Errorf("%s of an unknown id: got %v, want ErrNotFound", name, err)
		}
	}
	if err := call(r.client.Users(ctx, "another-12")); !errors.Is(err, hivehub.ErrBadRequest) {
		t.Errorf("another hub's cursor: got %v, want ErrBadRequest", err)
	}
	calls := r.must(200, "GET", "/dev/calls", serviceKey, "")
	if calls["GET /api/internal/nexus/user/{userId}/quota"] != 3.0 || calls["GET /health"] != 2.0 {
		t.Errorf("counted %v, want 3 calls for quotas and 2 for health, one of them after the unknown key", calls)
	}
}

func call[T any](_ T, err error) error { return err }

func TestContract_UsageOfTheHighestSeqStays(t *testing.T) {
	r := newRig(t)
	ctx := t.Context()
	user, _ := r.register("a@example.org")
	for _, c := range []struct {
		seq, requests, accepted uint64
		kind                    error
	}{
		{5, 50, 5, nil}, {5, 50, 5, nil}, {3, 30, 5, nil}, {9, 90, 9, nil}, {7, 70, 9, nil},
		{9, 91, 0, hivehub.ErrValidation},  // the same seq with different totals
		{10, 89, 0, hivehub.ErrValidation}, // a decreased total
	} {
		accepted, err := r.client.ReportUsage(ctx, usage(user, c.seq, c.requests))
		if accepted != c.accepted || !errors.Is(err, c.kind) {
			t.Errorf("seq %d: got %d, %v, want %d, %v", c.seq, accepted, err, c.accepted, c.kind)
		}
	}
	rows := r.must(200, "GET", "/dev/usage", serviceKey, "")["rows"].([]any)
	if len(rows) != 1 || rows[0].(map[string]any)["seq"] != 9.0 || rows[0].(map[string]any)["totals"].(map[string]any)["requests"] != 90.0 {
		t.Errorf("usage is %v, want one row with seq 9 and 90 requests", rows)
	}
}

// TestContract_EveryFault checks the effect of each fault on the client, and that usage is billed exactly once.
func TestContract_EveryFault(t *testing.T) {
	r := newRig(t)
	ctx := t.Context()
	user, _ := r.register("a@example.org")
	r.register("b@example.org")
	report := func(seq uint64) error { return call(r.client.ReportUsage(ctx, usage(user, seq, 10*seq))) }
	billed := func() string {
		row := r.must(200, "GET", "/dev/usage", serviceKey, "")["rows"].([]any)[0].(map[string]any)
		return fmt.Sprint(row["seq"], row["totals"].(map[string]any)["requests"])
	}
	if err := report(1); err != nil {
		t.Fatal(err)
	}
	r.fault(`{"status":503}`)
	if err := report(2); !errors.Is(err, hivehub.ErrServiceUnavailable) || billed() != "1 10" {
		t.Errorf("status 503: got %v, billed %s, want ErrServiceUnavailable and 1 10", err, billed())
	}
	r.fault(`{"status":422}`)
	if err := report(2); !errors.Is(err, hivehub.ErrValidation) || billed() != "1 10" {
		t.Errorf("status 422: got %v, billed %s, want ErrValidation and 1 10", err, billed())
	}
	r.fault(`{"drop":true}`)
	if err := report(3); !errors.Is(err, hivehub.ErrHTTP) || billed() != "3 30" {
		t.Errorf("drop: got %v, billed %s, want ErrHTTP and 3 30", err, billed())
	}
	r.fault(`{"duplicate":true}`)
	if err := report(4); err != nil || billed() != "4 40" {
		t.Errorf("duplicate: got %v, billed %s, want 4 40", err, billed())
	}
	if page, err := r.client.Users(ctx, ""); err != nil || len(page.Rows) != 4 {
		t.Errorf("duplicate: got %d rows, %v, want 4", len(page.Rows), err)
	}
	r.fault(`{"reorder":1}`)
	first := make(chan error, 1)
	go func() { first <- report(5) }()
	if err := errors.Join(report(6), <-first); err != nil || billed() != "6 60" {
		t.Errorf("reorder: got %v, billed %s, want 6 60", err, billed())
	}
	if page, err := r.client.Users(ctx, ""); err != nil || page.Rows[1].UserID != user {
		t.Errorf("reorder: got %+v, %v, want %s second", page.Rows, err, user)
	}
	r.fault(`{"latency_ms":60000}`)
	short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	if err := r.client.Health(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("latency: got %v, want DeadlineExceeded", err)
	}
	r.fault(`{"error_rate":0.5,"status":500,"until":"` + time.Now().Add(time.Hour).Format(time.RFC3339) + `"}`)
	r.fault(`{}`)
	if err := report(7); err != nil || billed() != "7 70" {
		t.Errorf("without faults: got %v, billed %s, want 7 70", err, billed())
	}
}

func TestFaults_RatesAndUntil(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	roll := 0.0
	s := newFaultSwitch(func() float64 { return roll }, func() time.Time { return now })
	half, until := rate(0.5), now.Add(time.Minute)
	on := faults{ErrorRate: &half, Drop: 0.25, Until: &until}
	if err := on.check(now); err != nil || on.Status != 500 {
		t.Fatalf("check: %v, status %d, want 500", err, on.Status)
	}
	s.set(on)
	if p := s.plan(); p.status != 500 || !p.drop || p.duplicate {
		t.Errorf("at 0: got %+v, want status 500 and drop", p)
	}
	roll = 0.3
	if p := s.plan(); p.status != 500 || p.drop {
		t.Errorf("at 0.3: got %+v, want only status 500", p)
	}
	roll = 0.5
	if p := s.plan(); p.status != 0 {
		t.Errorf("at 0.5: got %+v, want no fault", p)
	}
	roll, now = 0, until
	if p := s.plan(); p.status != 0 || p.drop {
		t.Errorf("after until: got %+v, want no fault", p)
	}
	for _, bad := range []faults{{LatencyMs: -1}, {LatencyMs: 60_001}, {LatencyMs: 1 << 62}, {Status: 200}, {Status: 600}, {Until: &until}} {
		if bad.check(now) == nil {
			t.Errorf("%+v is accepted, want an error", bad)
		}
	}
}
