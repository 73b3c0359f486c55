package hivehub

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// testReconciler is a reconciler with a fake machine and a fake hub.
type testReconciler struct {
	*Reconciler
	machine *fakeMachine
	client  *Client
	hub     *fakeHub

	mu         sync.Mutex
	responses  map[string]string // path and query → body; a missing one is a 404
	failStatus int               // the status of all responses; 0 for normal ones
}

func newTestReconciler(t *testing.T) *testReconciler {
	t.Helper()
	s := &testReconciler{machine: newFakeMachine(), responses: map[string]string{}}
	s.client, s.hub = clientOf(t, s.respond)
	s.set("/api/internal/nexus/users?since=", `{"users":[],"next":""}`)
	s.set("/api/internal/nexus/keys?since=", `{"keys":[],"next":""}`)
	var err error
	s.Reconciler, err = NewReconciler(ReconcilerConfig{Client: s.client, Machine: s.machine, Proposer: s.machine})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *testReconciler) set(path, body string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responses[path] = body
}

func (s *testReconciler) fail(status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failStatus = status
}

func (s *testReconciler) respond(r *http.Request) (int, string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failStatus != 0 {
		return s.failStatus, `{"error":"down"}`, nil
	}
	if r.URL.Path == "/health" {
		return 200, `{"status":"ok"}`, nil
	}
	body, ok := s.responses[r.URL.RequestURI()]
	if !ok {
		return 404, `{"error":"none"}`, nil
	}
	if body == "400" {
		return 400, `{"error":"bad cursor"}`, nil
	}
	return 200, body, nil
}

// run runs the reconciler until stop is called.
func (s *testReconciler) run(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	synctest.Wait()
	return func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
		s.client.Close()
	}
}

func userJSON(id, plan string, version int, more string) string {
	return fmt.Sprintf(`{"user_id":%q,"plan":%q,"status":"active","quota":{"limit_version":%d%s}}`, id, plan, version, more)
}

func TestReconciler_PullsUsersKeysAndMovesCursorsWithThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 3, `,"max_nodes":7,"max_relationships":null`)+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.set("/api/internal/nexus/keys?since=", `{"keys":[`+keyJSON+`],"next":"k"}`)
		s.set("/api/internal/nexus/keys?since=k", `{"keys":[],"next":"k"}`)
		stop := s.run(t)
		defer stop()
		user, _ := s.machine.User("u1")
		pro, _ := tenancy.LookupPlan("pro")
		want := pro.Limits
		want.MaxNodes, want.MaxRelationships = tenancy.LimitOf(7), tenancy.NoLimit()
		if user.Limits != want || user.LimitVersion != 3 || user.Plan != "pro" || user.Status != tenancy.StatusActive {
			t.Errorf("user is %+v, want plan pro, version 3 and the limits %+v", user, want)
		}
		key, ok := s.machine.Key(keyID)
		if !ok || key.UserID != "u1" || !key.Permissions.Absent() || key.Kind != tenancy.KeyLive {
			t.Errorf("key is %+v, %v, want a live key of u1 with all functions", key, ok)
		}
		if s.machine.Cursors() != (Cursors{"a", "k"}) || s.Status().State != StateFresh {
			t.Errorf("cursors %+v, status %+v, want a, k and fresh", s.machine.Cursors(), s.Status())
		}
		// An idle cluster: two calls per poll and a log entry every 20 s.
		entries, calls := len(s.machine.log()), s.client.CallsSent()
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if made := len(s.machine.log()) - entries; made < 15 || made > 31 {
			t.Errorf("%d log entries in ten idle minutes, want 15 to 31", made)
		}
		if sent := s.client.CallsSent() - calls; sent < 90 || sent > 160 {
			t.Errorf("%d calls in ten idle minutes, want 90 to 160", sent)
		} else {
			t.Logf("idle: %.1f calls a minute; at 100 requests a second %.2f calls per 1 000 requests", float64(sent)/10, float64(sent)/60)
		}
	})
}

func TestReconciler_OlderTwiceAndOutOfOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		// The first page has a newer row before an older one, and a duplicate.
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 5, "")+`,`+userJSON("u1", "free", 4, "")+`,`+userJSON("u1", "pro", 5, "")+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[`+userJSON("u1", "enterprise", 2, "")+`,`+userJSON("u1", "enterprise", 5, "")+`],"next":"b"}`)
		s.set("/api/internal/nexus/users?since=b", `{"users":[`+userJSON("u1", "enterprise", 5, `,"period":"2026-12"`)+`],"next":"c"}`)
		s.set("/api/internal/nexus/users?since=c", `{"users":[`+userJSON("u1", "free", 6, `,"period":"2026-11"`)+`],"next":"d"}`)
		s.set("/api/internal/nexus/users?since=d", `{"users":[],"next":"d"}`)
		stop := s.run(t)
		defer stop()
		user, _ := s.machine.User("u1")
		if user.Plan != "free" || user.LimitVersion != 6 || user.Period != "2026-12" {
			t.Errorf("user is %+v, want free, version 6 and period 2026-12", user)
		}
		var plans []string
		for _, c := range s.machine.log() {
			for _, u := range c.Users {
				plans = append(plans, fmt.Sprint(u.Plan, u.LimitVersion, u.Period))
			}
		}
		if got := strings.Join(plans, " "); got != "pro5 enterprise52026-12 free62026-12" {
			t.Errorf("proposed %s, want pro5 enterprise52026-12 free62026-12", got)
		}
	})
}

func TestReconciler_GapsNeverBecomeNoLimit(t *testing.T) {
	free, _ := tenancy.LookupPlan(FallbackPlan)
	for _, plan := range []string{"", "platinum"} {
		row := rowOfQuota(&Quota{UserID: "u", Plan: plan, MaxNodes: tenancy.LimitOf(3)})
		want := free.Limits
		want.MaxNodes = tenancy.LimitOf(3)
		if row.Limits != want || !row.Limits.Resolved() || row.Plan == "" {
			t.Errorf("plan %q: got %+v, want the limits %+v", plan, row, want)
		}
	}
	if !tenancy.ZeroLimits().Resolved() || tenancy.ZeroLimits().MaxNodes.Allows(1) {
		t.Error("ZeroLimits allows a node")
	}
}

func TestReconciler_KeysThatMustNotBeTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		revoked := strings.Replace(keyJSON, `"name"`, `"revoked_at":"2026-11-01T00:00:00Z","name"`, 1)
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 1, "")+`,`+userJSON("u2", "pro", 1, "")+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.set("/api/internal/nexus/keys?since=", `{"keys":[`+revoked+`],"next":"1"}`)
		s.set("/api/internal/nexus/keys?since=1", `{"keys":[`+keyJSON+`,`+ // no longer revoked: must stay revoked
			strings.Replace(keyJSON, `"u1"`, `"u2"`, 1)+`,`+ // another owner
			strings.Replace(keyJSON, `aaaa`, `bbbb`, 1)+`,`+ // another secret
			strings.NewReplacer(`"u1"`, `"u9"`, keyID, "ffffffffffffffff").Replace(keyJSON)+`],"next":"2"}`) // an unknown user
		s.set("/api/internal/nexus/keys?since=2", `{"keys":[],"next":"2"}`)
		stop := s.run(t)
		defer stop()
		key, _ := s.machine.Key(keyID)
		if key.RevokedAtMs == 0 || key.UserID != "u1" || key.SecretSHA256.String()[:4] != "aaaa" {
			t.Errorf("key is %+v, want the revoked key of u1 with its first secret", key)
		}
		if _, ok := s.machine.Key("ffffffffffffffff"); ok || s.Status().Counts.Refused != 3 || s.machine.Cursors().Keys != "2" {
			t.Errorf("key of the unknown user known: %v, counts %+v, cursors %+v, want 3 refused rows and cursor 2", ok, s.Status().Counts, s.machine.Cursors())
		}
	})
}

func TestReconciler_KeyOfANewUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/keys?since=", `{"keys":[`+keyJSON+`],"next":"k"}`)
		s.set("/api/internal/nexus/keys?since=k", `{"keys":[],"next":"k"}`)
		s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro","status":"active"}`)
		stop := s.run(t)
		defer stop()
		if _, ok := s.machine.Key(keyID); !ok {
			t.Error("the key is unknown although the cursor has passed it")
		}
	})
}

func TestReconciler_UnknownCursorPullsEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.machine.cursors = Cursors{"old", "old"}
		s.set("/api/internal/nexus/users?since=old", "400")
		s.set("/api/internal/nexus/keys?since=old", "400")
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 1, "")+`],"next":"new"}`)
		s.set("/api/internal/nexus/users?since=new", `{"users":[],"next":"new"}`)
		stop := s.run(t)
		defer stop()
		if _, ok := s.machine.User("u1"); !ok || s.machine.Cursors() != (Cursors{"new", ""}) || s.Status().State != StateFresh {
			t.Errorf("user known: %v, cursors %+v, status %+v, want cursor new and fresh", ok, s.machine.Cursors(), s.Status())
		}
	})
}

func TestReconciler_FreshStaleExpiredAndBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		stop := s.run(t)
		defer stop()
		for _, status := range []int{500, 200} { // an error, then invalid responses
			s.fail(status)
			if s.Status().State != StateFresh {
				t.Fatalf("got %+v, want fresh", s.Status())
			}
			time.Sleep(2 * time.Minute)
			if s.Status().State != StateStale {
				t.Errorf("after two minutes without the hub: got %+v, want stale", s.Status())
			}
			time.Sleep(24 * time.Hour)
			if s.Status().State != StateExpired {
				t.Errorf("after a day without the hub: got %+v, want expired", s.Status())
			}
			s.fail(0)
			time.Sleep(20 * time.Second)
			synctest.Wait()
		}
		if s.Status().State != StateFresh {
			t.Errorf("after the hub is back: got %+v, want fresh", s.Status())
		}
	})
}

func TestReconciler_PullNow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		if err := s.PullNow(t.Context()); !errors.Is(err, ErrNotRunning) {
			t.Errorf("before Run: got %v, want ErrNotRunning", err)
		}
		s.hub.respond = func(r *http.Request) (int, string, error) {
			time.Sleep(10 * time.Millisecond)
			return s.respond(r)
		}
		stop := s.run(t)
		time.Sleep(100 * time.Millisecond)
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 1, "")+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		began := time.Now()
		var all sync.WaitGroup
		for range 100 {
			all.Go(func() {
				if err := s.PullNow(t.Context()); err != nil {
					t.Errorf("PullNow: %v", err)
				}
				if _, ok := s.machine.User("u1"); !ok {
					t.Error("PullNow returned before the user was known")
				}
			})
		}
		all.Wait()
		if time.Since(began) > time.Second {
			t.Errorf("PullNow took %s, want at most a second", time.Since(began))
		}
		if pulls := s.Status().Counts.Pulls; pulls > 4 {
			t.Errorf("%d pulls for 100 concurrent callers, want at most 4", pulls)
		}
		s.fail(503)
		if err := s.PullNow(t.Context()); !errors.Is(err, ErrServiceUnavailable) {
			t.Errorf("with the hub down: got %v, want ErrServiceUnavailable", err)
		}
		if err := s.Run(t.Context()); !errors.Is(err, ErrConfiguration) {
			t.Errorf("a second Run: got %v, want ErrConfiguration", err)
		}
		stop()
		if err := s.PullNow(t.Context()); !errors.Is(err, ErrNotRunning) {
			t.Errorf("after Run: got %v, want ErrNotRunning", err)
		}
	})
}

func TestReconciler_ReportsUsageUntilItIsAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		taken := map[string]UsageReport{}
		var mu sync.Mutex
		s.hub.respond = func(r *http.Request) (int, string, error) {
			if r.Method != http.MethodPost {
				return s.respond(r)
			}
			var report UsageReport
			body := make([]byte, r.ContentLength)
			_, _ = r.Body.Read(body)
			if err := decodeJSON(body, &report); err != nil {
				t.Errorf("invalid usage report: %v", err)
			}
			mu.Lock()
			defer mu.Unlock()
			if known := taken[report.UserID]; report.Seq > known.Seq {
				taken[report.UserID] = report
			}
			s.mu.Lock()
			down := s.failStatus
			s.mu.Unlock()
			if down != 0 {
				return down, "", nil // processed, but answered with an error
			}
			return 200, fmt.Sprintf(`{"accepted_seq":%d}`, taken[report.UserID].Seq), nil
		}
		stop := s.run(t)
		total := map[string]uint64{}
		for round := range uint64(60) {
			for _, user := range []string{"u1", "u2", "u3"} {
				s.machine.spend(user, "2026-11", round)
				total[user] += round
			}
			s.fail([]int{0, 500, 0, 503}[round%4])
			s.machine.mu.Lock()
			s.machine.loseAckResults = round%3 == 0
			s.machine.mu.Unlock()
			time.Sleep(30 * time.Second)
		}
		s.fail(0)
		s.machine.mu.Lock()
		s.machine.loseAckResults = false
		s.machine.mu.Unlock()
		s.ReportNow()
		time.Sleep(10 * time.Second)
		s.ReportNow()
		synctest.Wait()
		if s.machine.outboxSize() != 0 {
			t.Errorf("%d reports are left in the outbox, want 0", s.machine.outboxSize())
		}
		for user, want := range total {
			if got := taken[user].Totals.Requests; got != want {
				t.Errorf("%s: billed %d requests, want the %d used", user, got, want)
			}
		}
		stop()
	})
}

func TestReconciler_RejectedReportDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.hub.respond = func(r *http.Request) (int, string, error) {
			if r.Method != http.MethodPost {
				return s.respond(r)
			}
			body := make([]byte, r.ContentLength)
			_, _ = r.Body.Read(body)
			if strings.Contains(string(body), `"user-0"`) {
				return 422, `{"error":"no"}`, nil
			}
			return 200, `{"accepted_seq":9}`, nil
		}
		for i := range MaxAcks + 10 { // more than one batch
			s.machine.spend(fmt.Sprintf("user-%d", i), "2026-11", 1)
		}
		stop := s.run(t)
		defer stop()
		time.Sleep((MaxAcks/reportsTogether + 1) * reportsEvery)
		if left := s.machine.Outbox(OutboxPlace{}, 9999); len(left) != 1 || left[0].UserID != "user-0" {
			t.Errorf("%d reports are left in the outbox, want only that of user-0", len(left))
		}
		for _, c := range s.machine.log() {
			if len(c.Acks) > MaxAcks {
				t.Errorf("a change has %d acks, want at most %d", len(c.Acks), MaxAcks)
			}
		}
	})
}

func TestReconciler_FetchesNewPeriods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		now := time.Now()
		resets := now.Add(time.Hour).UTC().Format(time.RFC3339)
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 1, `,"period":"2026-11","resets_at":"`+resets+`"`)+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro","period":"2026-12","resets_at":"2099-01-01T00:00:00Z"}`)
		stop := s.run(t)
		defer stop()
		time.Sleep(59 * time.Minute)
		if user, _ := s.machine.User("u1"); user.Period != "2026-11" {
			t.Errorf("before the period ends: got %+v, want 2026-11", user)
		}
		time.Sleep(2 * time.Minute)
		if user, _ := s.machine.User("u1"); user.Period != "2026-12" {
			t.Errorf("after the period ended: got %+v, want 2026-12", user)
		}
	})
}

func TestReconciler_Learn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		if err := s.Learn(t.Context(), keyID); !errors.Is(err, ErrNotRunning) {
			t.Errorf("before Run: got %v, want ErrNotRunning", err)
		}
		stop := s.run(t)
		s.set("/api/internal/nexus/keys/"+keyID, keyJSON)
		s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro"}`)
		before := s.client.Calls()[callKey].Tries
		var all sync.WaitGroup
		for range 50 {
			all.Go(func() {
				if err := s.Learn(t.Context(), keyID); err != nil {
					t.Errorf("Learn: %v", err)
				}
			})
		}
		all.Wait()
		if _, ok := s.machine.Key(keyID); !ok || s.client.Calls()[callKey].Tries-before != 1 {
			t.Errorf("key known: %v after %d lookups, want 1", ok, s.client.Calls()[callKey].Tries-before)
		}
		if err := s.Learn(t.Context(), "x"); !errors.Is(err, ErrValidation) {
			t.Errorf("an invalid key id: got %v, want ErrValidation", err)
		}
		// An unknown key is looked up once a minute, and at most ClusterQuestions keys a second.
		const unknown = "zzzzzzzzzzzzzzzz"
		before = s.client.Calls()[callKey].Tries
		for range 59 {
			if err := s.Learn(t.Context(), unknown); !errors.Is(err, ErrNotFound) {
				t.Errorf("an unknown key: got %v, want ErrNotFound", err)
			}
			time.Sleep(time.Second)
		}
		if n := s.client.Calls()[callKey].Tries - before; n != 1 {
			t.Errorf("%d lookups of an unknown key in a minute, want 1", n)
		}
		time.Sleep(2 * time.Second)
		before = s.client.Calls()[callKey].Tries
		refused := 0
		for i := range 1_000 {
			if err := s.Learn(t.Context(), fmt.Sprintf("%016d", i)); errors.Is(err, ErrTooManyQuestions) {
				refused++
			}
		}
		if n := s.client.Calls()[callKey].Tries - before; n != ClusterQuestions || refused != 1_000-ClusterQuestions {
			t.Errorf("%d lookups in a second, %d refused, want %d lookups of 1000", n, refused, ClusterQuestions)
		}
		stop()
		if err := s.Learn(t.Context(), unknown); !errors.Is(err, ErrNotRunning) {
			t.Errorf("after Run: got %v, want ErrNotRunning", err)
		}
	})
}

func TestReconciler_InvalidConfig(t *testing.T) {
	s := newTestReconciler(t)
	defer s.client.Close()
	good := ReconcilerConfig{Client: s.client, Machine: s.machine, Proposer: s.machine}
	for i, change := range []func(*ReconcilerConfig){
		func(c *ReconcilerConfig) { c.Client = nil }, func(c *ReconcilerConfig) { c.Machine = nil }, func(c *ReconcilerConfig) { c.Proposer = nil },
		func(c *ReconcilerConfig) { c.Poll = -1 }, func(c *ReconcilerConfig) { c.Windows = Windows{Fresh: time.Hour, Stale: time.Minute} },
	} {
		bad := good
		change(&bad)
		if _, err := NewReconciler(bad); !errors.Is(err, ErrConfiguration) {
			t.Errorf("config %d: got %v, want ErrConfiguration", i, err)
		}
	}
}

func TestReconciler_FailedProposalChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u1", "pro", 1, "")+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.machine.proposeErr = errors.New("no leader")
		stop := s.run(t)
		defer stop()
		if _, ok := s.machine.User("u1"); ok || s.machine.Cursors() != (Cursors{}) || s.Status().State != StateExpired {
			t.Errorf("user known: %v, cursors %+v, status %+v, want no change and expired", ok, s.machine.Cursors(), s.Status())
		}
		s.machine.mu.Lock()
		s.machine.proposeErr = nil
		s.machine.mu.Unlock()
		time.Sleep(13 * time.Second)
		synctest.Wait()
		if _, ok := s.machine.User("u1"); !ok || s.Status().State != StateFresh {
			t.Errorf("user known: %v, status %+v, want the user and fresh", ok, s.Status())
		}
	})
}

func TestRows_MoveForwardOnly(t *testing.T) {
	known := UserRow{UserID: "u", Plan: "pro", LimitVersion: 0, Period: "2026-11"}
	other := known
	other.Plan = "free"
	if known.Supersedes(known) || !other.Supersedes(known) || other.Over(known) != other || known.Over(known) != known {
		t.Error("without versions, any difference must supersede")
	}
	other = known
	other.Period = "2026-10"
	if other.Supersedes(known) {
		t.Error("an earlier period superseded a later one")
	}
	newer := UserRow{UserID: "u", LimitVersion: 2}
	if known.Supersedes(newer) || known.Over(newer) != newer {
		t.Error("a row without a version superseded one with a version")
	}
}

// A large page is proposed in changes of limited size, and an endless list of pages does not block the reconciler.
func TestReconciler_LargeAndEndlessPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		var users, keys []string
		for i := range 2*MaxChangeRows + 5 {
			users = append(users, fmt.Sprintf(`{"user_id":"u%d","plan":"free"}`, i))
			keys = append(keys, strings.NewReplacer(`"u1"`, fmt.Sprintf(`"u%d"`, i), keyID, fmt.Sprintf("%016d", i)).Replace(keyJSON))
		}
		s.set("/api/internal/nexus/users?since=", `{"users":[`+strings.Join(users, ",")+`],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		s.set("/api/internal/nexus/keys?since=", `{"keys":[`+strings.Join(keys, ",")+`],"next":"k"}`)
		s.set("/api/internal/nexus/keys?since=k", `{"keys":[],"next":"k"}`)
		stop := s.run(t)
		if s.machine.size() != [2]int{len(users), len(keys)} || s.machine.Cursors() != (Cursors{"a", "k"}) {
			t.Errorf("users and keys: %d, cursors %+v, want %d, %d and a, k", s.machine.size(), s.machine.Cursors(), len(users), len(keys))
		}
		for i, c := range s.machine.log() {
			if len(c.Users) > MaxChangeRows || len(c.Keys) > MaxChangeRows {
				t.Errorf("change %d has %d users and %d keys, want at most %d", i, len(c.Users), len(c.Keys), MaxChangeRows)
			}
		}
		page := 0
		s.hub.setResponse(func(r *http.Request) (int, string, error) {
			page++
			return 200, fmt.Sprintf(`{"users":[{"user_id":7}],"keys":[{}],"next":"p%d"}`, page), nil
		})
		if err := s.PullNow(t.Context()); !errors.Is(err, errManyPages) {
			t.Errorf("endless pages: got %v, want errManyPages", err)
		}
		stop()
	})
}

func TestReconciler_LearnFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		stop := s.run(t)
		defer stop()
		s.set("/api/internal/nexus/keys/"+keyID, keyJSON) // its user does not exist
		if err := s.Learn(t.Context(), keyID); !errors.Is(err, ErrNotFound) {
			t.Errorf("a key without a user: got %v, want ErrNotFound", err)
		}
		s.fail(500)
		if err := s.Learn(t.Context(), "zzzzzzzzzzzzzzzz"); !errors.Is(err, ErrHTTP) {
			t.Errorf("with a failing hub: got %v, want ErrHTTP", err)
		}
		s.fail(0)
		s.hub.setResponse(slow)
		ctx, cancel := context.WithTimeout(t.Context(), LearnWait)
		defer cancel()
		if err := s.Learn(ctx, "yyyyyyyyyyyyyyyy"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with a slow hub: got %v, want DeadlineExceeded", err)
		}
	})
}
