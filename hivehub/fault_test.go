package hivehub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// revokedJSON is the key of keyJSON, revoked.
var revokedJSON = strings.Replace(keyJSON, `"name"`, `"revoked_at":"2026-11-01T00:00:00Z","name"`, 1)

// If the hub's response about one user is invalid, revocations and new periods of others must still arrive.
func TestReconciler_InvalidUserDoesNotAffectOthers(t *testing.T) {
	for name, broken := range map[string]string{
		"unknown": "", "garbage": `<html>`, "another user": `{"user_id":"u1"}`, "invalid status": `{"status":"frozen"}`, "invalid plan": `{"plan":"a\u0000b"}`, "bad request": "400",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTestReconciler(t)
				over := `,"period":"2026-11","resets_at":"1999-12-31T00:00:00Z"` // before synctest's clock
				s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("a", "pro", 1, over)+`,`+userJSON("u1", "pro", 1, over)+`],"next":"a"}`)
				s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
				ofBroken := strings.NewReplacer(`"u1"`, `"u9"`, keyID, "ffffffffffffffff").Replace(keyJSON)
				s.set("/api/internal/nexus/keys?since=", `{"keys":[`+keyJSON+`],"next":"1"}`)
				s.set("/api/internal/nexus/keys?since=1", `{"keys":[`+ofBroken+`,`+ofBroken+`,`+revokedJSON+`],"next":"2"}`)
				s.set("/api/internal/nexus/keys?since=2", `{"keys":[],"next":"2"}`)
				if broken != "" {
					s.set("/api/internal/nexus/user/a/quota", broken)
					s.set("/api/internal/nexus/user/u9/quota", broken)
				}
				s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro","period":"2026-12","resets_at":"2099-01-01T00:00:00Z"}`)
				stop := s.run(t)
				defer stop()
				if key, _ := s.machine.Key(keyID); key.RevokedAtMs == 0 {
					t.Error("the key is not revoked")
				}
				if user, _ := s.machine.User("u1"); user.Period != "2026-12" {
					t.Errorf("the user is %+v, want the period 2026-12", user)
				}
				if _, known := s.machine.Key("ffffffffffffffff"); known || s.Status().State != StateFresh {
					t.Errorf("status %+v, key of the invalid user known: %v, want fresh and unknown", s.Status(), known)
				}
			})
		})
	}
}

// More users than one pull looks up have periods that never change. A user after them still gets the new period.
func TestReconciler_UnchangedPeriodsDoNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		over := UserRow{Status: tenancy.StatusActive, Plan: "pro", LimitVersion: 1, Period: "2026-11", ResetsAtMs: 1}
		for i := range maxPeriods + 1 {
			over.UserID = fmt.Sprint("a", i)
			s.machine.users[over.UserID] = over
		}
		over.UserID = "z"
		s.machine.users["z"] = over
		s.set("/api/internal/nexus/user/z/quota", `{"limit_version":1,"plan":"pro","period":"2026-12","resets_at":"2099-01-01T00:00:00Z"}`)
		stop := s.run(t)
		defer stop()
		time.Sleep(30 * time.Second)
		if user, _ := s.machine.User("z"); user.Period != "2026-12" {
			t.Errorf("the last user is %+v, want the period 2026-12", user)
		}
		before := s.client.Calls()[callUserQuota].Tries
		time.Sleep(time.Minute)
		if asked := s.client.Calls()[callUserQuota].Tries - before; asked > 8*maxPeriods {
			t.Errorf("%d lookups in a minute, want at most %d", asked, 8*maxPeriods)
		}
	})
}

// The hub fails at each call of a pull. Everything arrives when it works again.
func TestReconciler_PullFailsMidway(t *testing.T) {
	for _, at := range []string{"/users", "/keys", "/user/u1/quota", "/user/u2/quota"} {
		t.Run(strings.ReplaceAll(at[1:], "/", " "), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTestReconciler(t)
				over := `,"period":"2026-11","resets_at":"1999-12-31T00:00:00Z"`
				s.set("/api/internal/nexus/users?since=", `{"users":[`+userJSON("u2", "pro", 1, over)+`],"next":"a"}`)
				s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
				s.set("/api/internal/nexus/keys?since=", `{"keys":[`+keyJSON+`],"next":"k"}`) // u1 is unknown and fetched by its id
				s.set("/api/internal/nexus/keys?since=k", `{"keys":[],"next":"k"}`)
				s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro"}`)
				s.set("/api/internal/nexus/user/u2/quota", `{"limit_version":1,"plan":"pro","period":"2026-12","resets_at":"2099-01-01T00:00:00Z"}`)
				s.hub.setResponse(func(r *http.Request) (int, string, error) {
					if strings.HasSuffix(r.URL.Path, at) {
						return 503, "", nil
					}
					return s.respond(r)
				})
				stop := s.run(t)
				defer stop()
				time.Sleep(5 * time.Second)
				if status := s.Status(); status.State == StateFresh || status.Counts.PullFailures == 0 {
					t.Fatalf("got %+v while the hub fails, want failed pulls and not fresh", status)
				}
				s.hub.setResponse(s.respond)
				time.Sleep(30 * time.Second)
				synctest.Wait()
				user, _ := s.machine.User("u2")
				if _, known := s.machine.Key(keyID); !known || user.Period != "2026-12" || s.Status().State != StateFresh {
					t.Errorf("key known: %v, user %+v, %+v, want the key, the period 2026-12 and fresh", known, user, s.Status())
				}
			})
		})
	}
}

// Callers of PullNow return when their context ends, or when the reconciler stops.
func TestReconciler_PullNowReturnsEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.hub.setResponse(slow)
		stop := s.run(t)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		if err := s.PullNow(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want DeadlineExceeded", err)
		}
		left := make(chan error, 1)
		go func() { left <- s.PullNow(t.Context()) }() // waits for the next pull
		synctest.Wait()
		stop()
		if err := <-left; !errors.Is(err, ErrNotRunning) {
			t.Errorf("got %v, want ErrNotRunning", err)
		}
	})
}

// Concurrent callers share one lookup, also its failure if the log does not accept the key.
func TestLearner_ConcurrentCallersShareALookup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/keys/"+keyID, keyJSON)
		s.set("/api/internal/nexus/user/u1/quota", `{"limit_version":1,"plan":"pro"}`)
		stop := s.run(t)
		defer stop()
		s.hub.setResponse(func(r *http.Request) (int, string, error) { time.Sleep(50 * time.Millisecond); return s.respond(r) })
		ask := func(want error) {
			t.Helper()
			before := s.client.Calls()[callKey].Tries
			var all sync.WaitGroup
			for i := range 50 {
				all.Go(func() {
					time.Sleep(time.Duration(i) * time.Millisecond)
					if err := s.Learn(t.Context(), keyID); !errors.Is(err, want) {
						t.Errorf("got %v, want %v", err, want)
					}
				})
			}
			all.Wait()
			if asked := s.client.Calls()[callKey].Tries - before; asked != 1 {
				t.Errorf("%d lookups, want 1", asked)
			}
		}
		noLeader := errors.New("no leader")
		refuse := func(err error) { s.machine.mu.Lock(); s.machine.proposeErr = err; s.machine.mu.Unlock() }
		refuse(noLeader)
		ask(noLeader)
		refuse(nil)
		ask(nil)
		if _, known := s.machine.Key(keyID); !known {
			t.Error("the key is unknown after it was learned")
		}
	})
}

// A page may have a thousand invalid rows; only some are logged individually.
func TestReconciler_LogsFewInvalidRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		var logged strings.Builder
		s.logger = slog.New(slog.NewTextHandler(&logged, nil))
		s.set("/api/internal/nexus/users?since=", `{"users":[`+strings.Repeat(`{"user_id":"u","status":"frozen"},`, 1000)+`{}],"next":"a"}`)
		s.set("/api/internal/nexus/users?since=a", `{"users":[],"next":"a"}`)
		stop := s.run(t)
		defer stop()
		if lines := strings.Count(logged.String(), "level=ERROR"); lines != maxLoggedRows+1 || s.Status().Counts.Refused != 1001 {
			t.Errorf("%d log lines for %d invalid rows, want %d for 1001", lines, s.Status().Counts.Refused, maxLoggedRows+1)
		}
		if !strings.Contains(logged.String(), fmt.Sprint("rows=", 1001-maxLoggedRows)) {
			t.Errorf("the log does not count the other rows: %s", logged.String())
		}
	})
}

func TestKey_InvalidKeys(t *testing.T) {
	many := `["` + strings.Repeat(`x","`, 3) + strings.Repeat("y", tenancy.MaxPermissionName+1) + `"]`
	for name, change := range map[string]*strings.Replacer{
		"no key id":       strings.NewReplacer(keyID, "x"),
		"no user":         strings.NewReplacer(`"u1"`, `""`),
		"operator":        strings.NewReplacer(`"name"`, `"role":"operator","name"`),
		"long name":       strings.NewReplacer(`"n"`, `"`+strings.Repeat("n", tenancy.MaxKeyName+1)+`"`),
		"unprintable":     strings.NewReplacer(`"n"`, `"a\u0007"`),
		"operator's kind": strings.NewReplacer(`"live"`, `"op"`),
		"no secret":       strings.NewReplacer("aaaa", "0000"),
		"odd function":    strings.NewReplacer(`"name"`, `"allowed_functions":`+many+`,"name"`),
		"before 1970":     strings.NewReplacer(`"name"`, `"expires_at":"1969-12-31T00:00:00Z","name"`),
	} {
		client, _ := clientOf(t, always(200, change.Replace(keyJSON)))
		if _, err := client.Key(t.Context(), keyID); !errors.Is(err, ErrSerialization) {
			t.Errorf("%s: got %v, want ErrSerialization", name, err)
		}
		client.Close()
		page, err := decodeKeys([]byte(`{"keys":[` + change.Replace(keyJSON) + `],"next":""}`))
		if err != nil || len(page.Refused) != 1 || page.Refused[0].Error() == "" {
			t.Errorf("%s in a page: got %+v, %v, want one refused row", name, page, err)
		}
	}
}

func TestClient_InvalidPages(t *testing.T) {
	for _, body := range []string{`<html>`, `[]`, `{"next":"a"}`, `{"users":[],"keys":[]}`, `{"users":[],"keys":[],"next":"a\u0000"}`,
		`{"users":[],"keys":[],"next":"` + strings.Repeat("x", MaxCursor+1) + `"}`} {
		client, _ := clientOf(t, always(200, body))
		_, users := client.Users(t.Context(), "")
		_, keys := client.Keys(t.Context(), "")
		if !errors.Is(users, ErrSerialization) || !errors.Is(keys, ErrSerialization) {
			t.Errorf("%.40s: got %v and %v, want ErrSerialization", body, users, keys)
		}
		client.Close()
	}
}

func TestClient_UserDatabasesChecksTheUser(t *testing.T) {
	for body, want := range map[string]error{
		`{"user_id":"u1","quota":{"plan":"pro"}}`:      nil,
		`{"user_id":"u2","quota":{}}`:                  ErrWrongTenant,
		`{"user_id":"u1","quota":{"user_id":"u2"}}`:    ErrWrongTenant,
		`{"user_id":"u1","quota":{"status":"frozen"}}`: ErrSerialization,
		`{"user_id":"u1","quota":{"period":"soon"}}`:   ErrSerialization,
		`x`: ErrSerialization,
	} {
		client, _ := clientOf(t, always(200, body))
		if _, err := client.UserDatabases(t.Context(), "u1"); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", body, err, want)
		}
		client.Close()
	}
}

// Invalid ids must never become part of a path or body.
func TestClient_ChecksIDsBeforeSending(t *testing.T) {
	client, hub := clientOf(t, always(200, `{}`))
	defer client.Close()
	for _, id := range []string{"", ".", "..", "a\nb", "a\xffb", strings.Repeat("x", tenancy.MaxUserID+1)} {
		_, quota := client.UserQuota(t.Context(), id)
		_, databases := client.UserDatabases(t.Context(), id)
		_, usage := client.ReportUsage(t.Context(), UsageReport{ClusterID: "c", UserID: id, Period: "2026-11", Seq: 1})
		if !errors.Is(quota, ErrValidation) || !errors.Is(databases, ErrValidation) || !errors.Is(usage, ErrValidation) {
			t.Errorf("%q: got %v, %v, %v, want ErrValidation", id, quota, databases, usage)
		}
	}
	for _, report := range []UsageReport{{UserID: "u", Period: "2026-11", Seq: 1}, {ClusterID: "c", UserID: "u", Period: "2026-11"}, {ClusterID: "c", UserID: "u", Seq: 1}} {
		if _, err := client.ReportUsage(t.Context(), report); !errors.Is(err, ErrValidation) {
			t.Errorf("%+v: got %v, want ErrValidation", report, err)
		}
	}
	if hub.count() != 0 {
		t.Errorf("%d requests were sent, want none", hub.count())
	}
}

// A new month ends the periods of all users at once.
func TestReconciler_NewPeriodsDoNotWaitForPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		const users = 3*maxPeriods + 1
		for i := range users {
			id := fmt.Sprint("u", i)
			s.machine.users[id] = UserRow{UserID: id, Status: tenancy.StatusActive, Plan: "pro", LimitVersion: 1, Period: "2026-11", ResetsAtMs: 1}
			s.set("/api/internal/nexus/user/"+id+"/quota", `{"limit_version":1,"plan":"pro","period":"2026-12","resets_at":"2099-01-01T00:00:00Z"}`)
		}
		stop := s.run(t)
		defer stop()
		time.Sleep(time.Second)
		if left, asked := s.machine.PeriodsOver(time.Now(), "", users), s.client.Calls()[callUserQuota].Tries; len(left) != 0 || asked != users {
			t.Errorf("%d users still have the old period after %d lookups, want none after %d", len(left), asked, users)
		}
	})
}

// The reports of many users are spread out, and all arrive.
func TestReconciler_PacesUsageReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTestReconciler(t)
		s.set("/api/internal/nexus/usage/update", `{"accepted_seq":1}`)
		const users = 1500
		for i := range users {
			place := OutboxPlace{UserID: fmt.Sprint("u", i), Period: "2026-11"}
			s.machine.outbox[place] = UsageReport{ClusterID: "c", UserID: place.UserID, Period: place.Period, Seq: 1}
		}
		stop := s.run(t)
		defer stop()
		s.ReportNow()
		time.Sleep(time.Second)
		if sent := s.counts.reports.Load(); sent < 200 || sent > 300 {
			t.Errorf("%d reports in the first second, want about 250", sent)
		}
		time.Sleep(6 * time.Second)
		if left := s.machine.outboxSize(); left != 0 {
			t.Errorf("%d reports are left after 7 s, want none", left)
		}
	})
}
