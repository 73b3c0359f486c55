package devhub

import (
	"encoding/json"
	"fmt"
	"testing"
)

func bulkBody(t *testing.T, plan string, count int) string {
	t.Helper()
	emails := make([]string, count)
	for i := range emails {
		emails[i] = fmt.Sprintf("%0240d@example.org", i)
	}
	body, err := json.Marshal(map[string]any{"plan": plan, "emails": emails})
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func TestCreateUsers_TheLargestCallSurvivesARestart(t *testing.T) {
	dir := t.TempDir()
	in := func(o *Options) { o.Dir = dir }
	t.Run("create", func(t *testing.T) {
		newRig(t, in).must(201, "POST", "/dev/users", serviceKey, bulkBody(t, "pro", maxBulkUsers))
	})
	r := newRig(t, in)
	r.hub.read(func(s *state) {
		if users, keys := s.usersByChange.Len(), s.keysByChange.Len(); users != maxBulkUsers || keys != maxBulkUsers {
			t.Errorf("a pull would get %d users and %d keys, want %d of each", users, keys, maxBulkUsers)
		}
	})
	r.must(401, "POST", "/api/auth/login", "", fmt.Sprintf(`{"email":"%0240d@example.org","password":""}`, 0))
}

func TestCreateUsers_CreatesAllOrNone(t *testing.T) {
	r := newRig(t)
	r.register("taken@example.org")
	r.must(401, "POST", "/dev/users", "", bulkBody(t, "pro", 1))
	for body, status := range map[string]int{
		bulkBody(t, "pro", 0):                                           400,
		bulkBody(t, "pro", maxBulkUsers+1):                              400,
		bulkBody(t, "gold", 1):                                          400,
		`{"plan":"pro","emails":["a@example.org","b"]}`:                 400,
		`{"plan":"pro","emails":["a@example.org","A@example.org"]}`:     409,
		`{"plan":"pro","emails":["a@example.org","taken@example.org"]}`: 409,
	} {
		r.must(status, "POST", "/dev/users", serviceKey, body)
	}
	if users := r.must(200, "GET", "/dev/users", serviceKey, "")["users"].([]any); len(users) != 1 {
		t.Errorf("the hub has %d users, want 1", len(users))
	}
}
