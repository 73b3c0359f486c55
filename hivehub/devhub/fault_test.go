package devhub

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// replaceJournalFile makes the hub write to another file and returns the original one.
func (r *rig) replaceJournalFile(path string) *os.File {
	r.t.Helper()
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = file.Close() })
	r.hub.mu.Lock()
	defer r.hub.mu.Unlock()
	original := r.hub.journal.file
	r.hub.journal.file = file
	return original
}

// After a failed sync the content of the disk is unknown. So nothing is written before a restart, even if the disk
// works again.
func TestJournal_FailedSyncStopsAllWrites(t *testing.T) {
	r := newRig(t)
	user, _ := r.register("a@example.org")
	original := r.replaceJournalFile("/dev/null") // accepts writes, but cannot be synced
	r.must(503, "PATCH", "/dev/users/"+user, serviceKey, `{"plan":"pro"}`)
	r.hub.mu.Lock()
	r.hub.journal.file = original
	r.hub.mu.Unlock()
	r.must(503, "PATCH", "/dev/users/"+user, serviceKey, `{"plan":"enterprise"}`)
	r.close()
	again, err := Open(r.hub.options)
	if err != nil {
		t.Fatal(err)
	}
	if plan := again.state.users[user].Plan; plan != "free" {
		t.Errorf("the plan is %s after a restart, want free: the change was refused", plan)
	}
	r.hub, r.client, r.server = again, clientTo(t, r.server.URL), serverAt("127.0.0.1:1")
}

// A long journal is rewritten before the next change. If that fails, the change is refused.
func TestJournal_RewritesItself(t *testing.T) {
	r := newRig(t)
	user, _ := r.register("a@example.org")
	r.hub.mu.Lock()
	r.hub.journal.size += compactAt // pretend that the journal has grown
	dir := r.hub.journal.dir
	r.hub.journal.dir = filepath.Join(dir, "none")
	r.hub.mu.Unlock()
	r.must(503, "PATCH", "/dev/users/"+user, serviceKey, `{"plan":"pro"}`)
	r.hub.mu.Lock()
	r.hub.journal.dir = dir
	r.hub.mu.Unlock()
	r.must(200, "PATCH", "/dev/users/"+user, serviceKey, `{"plan":"pro"}`)
	if r.hub.journal.size > 1<<20 {
		t.Errorf("the journal has %d bytes, want it rewritten to less than 1 MiB", r.hub.journal.size)
	}
}

func TestOpen_InvalidDirectories(t *testing.T) {
	for name, spoil := range map[string]func(dir string) error{
		"a file":                     func(dir string) error { return os.WriteFile(dir, nil, 0o600) },
		"lock is a directory":        func(dir string) error { return os.MkdirAll(filepath.Join(dir, lockName), 0o700) },
		"journal is a directory":     func(dir string) error { return os.MkdirAll(filepath.Join(dir, journalName), 0o700) },
		"new journal is a directory": func(dir string) error { return os.MkdirAll(filepath.Join(dir, journalName+".new"), 0o700) },
		"an endless line": func(dir string) error {
			return os.WriteFile(filepath.Join(dir, journalName), []byte(journalHead+"h\n"+strings.Repeat("x", 2*maxLine)), 0o600)
		},
	} {
		dir := filepath.Join(t.TempDir(), "hub")
		if name != "a file" {
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if err := spoil(dir); err != nil {
			t.Fatal(err)
		}
		hub, err := Open(Options{Dir: dir, ServiceKey: tenancy.NewSecret(serviceKey)})
		if err == nil {
			t.Errorf("%s: Open succeeded, want an error", name)
			_ = hub.Close()
		}
	}
}

func TestServe_ClosedListener(t *testing.T) {
	r := newRig(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	if err := r.hub.Serve(t.Context(), listener); err == nil {
		t.Error("Serve returned nil, want an error")
	}
}

// Users and keys on several pages, with the longest lists of functions, arrive exactly once.
func TestPages_HaveEveryChangeOnce(t *testing.T) {
	r := newRig(t)
	names := make([]string, tenancy.MaxPermissionNames)
	for i := range names {
		names[i] = fmt.Sprintf("%0*d", tenancy.MaxPermissionName, i)
	}
	const users, keys = 2*pageRows + 3, 40
	if err := r.hub.write(func(s *state) (*change, error) {
		var c change
		for i := range users {
			c.Users = append(c.Users, userRow{ID: fmt.Sprint("u", i), Email: fmt.Sprint(i, "@example.org"), Plan: "free", Status: tenancy.StatusActive, Changed: uint64(i + 1)})
		}
		for i := range keys {
			c.Keys = append(c.Keys, keyRow{Changed: uint64(users + i + 1), Key: hivehub.Key{
				KeyID: fmt.Sprintf("%016d", i), UserID: "u0", Name: "k", Environment: "live", SecretSHA256: tenancy.SecretHash{1}, AllowedFunctions: &names, CreatedAt: time.Now(),
			}})
		}
		return &c, nil
	}); err != nil {
		t.Fatal(err)
	}
	var gotUsers, gotKeys []string
	for cursor, more := hivehub.Cursor(""), true; more; {
		page, err := r.client.Users(t.Context(), cursor) // fails if a page is too long
		if err != nil || len(page.Refused) > 0 {
			t.Fatalf("got %v, refused rows %v, want none", err, page.Refused)
		}
		for _, row := range page.Rows {
			gotUsers = append(gotUsers, row.UserID)
		}
		cursor, more = page.Next, page.Next != cursor
	}
	for cursor, more := hivehub.Cursor(""), true; more; {
		page, err := r.client.Keys(t.Context(), cursor)
		if err != nil || len(page.Refused) > 0 {
			t.Fatalf("got %v, refused rows %v, want none", err, page.Refused)
		}
		for _, row := range page.Rows {
			gotKeys = append(gotKeys, row.KeyID)
		}
		cursor, more = page.Next, page.Next != cursor
	}
	for name, c := range map[string]struct {
		got  []string
		want int
	}{"users": {gotUsers, users}, "keys": {gotKeys, keys}} {
		slices.Sort(c.got)
		if once := len(slices.Compact(slices.Clone(c.got))); len(c.got) != c.want || once != c.want {
			t.Errorf("%s: got %d rows, %d different ones, want %d", name, len(c.got), once, c.want)
		}
	}
}

func TestUsage_IsListedByPeriodAndUser(t *testing.T) {
	r := newRig(t)
	first, _ := r.register("a@example.org")
	second, _ := r.register("b@example.org")
	var want []string
	for _, period := range []string{"2026-10", "2026-11"} {
		for _, user := range slices.Sorted(slices.Values([]string{first, second})) {
			want = append(want, period+user)
		}
	}
	for _, place := range []string{want[3], want[0], want[2], want[1]} {
		report := usage(place[len("2026-10"):], 1, 1)
		report.Period = place[:len("2026-10")]
		if _, err := r.client.ReportUsage(t.Context(), report); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, row := range r.must(200, "GET", "/dev/usage", serviceKey, "")["rows"].([]any) {
		got = append(got, row.(map[string]any)["period"].(string)+row.(map[string]any)["user_id"].(string))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAccount_KeysAreBounded(t *testing.T) {
	r := newRig(t)
	user, token := r.register("a@example.org")
	if err := r.hub.write(func(s *state) (*change, error) {
		var c change
		for i := range maxKeysPerUser {
			c.Keys = append(c.Keys, keyRow{Changed: s.changed + uint64(i) + 1, Key: hivehub.Key{KeyID: fmt.Sprintf("%016d", i), UserID: user}})
		}
		return &c, nil
	}); err != nil {
		t.Fatal(err)
	}
	r.must(http.StatusConflict, "POST", "/v1/access-keys", token, `{"name":"one more","environment":"live"}`)
}
