package devhub

import (
	"crypto/rand"
	"net/http"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// maxBulkUsers is how many users one call creates. With their keys they must fit into a line of the journal.
const maxBulkUsers = 1_000

// bulkUser is a new user with the text of its key, which is shown only once.
type bulkUser struct {
	UserID    string `json:"user_id"`
	KeyID     string `json:"key_id"`
	AccessKey string `json:"access_key"`
}

// createUsers creates users of one plan with a key each, all or none. They have no password and cannot log in: hashing
// one takes tens of milliseconds, which is too slow for a benchmark's many users.
func (h *Hub) createUsers(q *request) (int, any, error) {
	var body struct {
		Plan   string   `json:"plan"`
		Emails []string `json:"emails"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	if len(body.Emails) == 0 || len(body.Emails) > maxBulkUsers {
		return 0, nil, refuse(http.StatusBadRequest, "emails must have 1 to %d addresses", maxBulkUsers)
	}
	if _, err := tenancy.LookupPlan(body.Plan); err != nil {
		return 0, nil, refuse(http.StatusBadRequest, "unknown plan").with(err.Error())
	}
	rows, created, err := h.newUsers(body.Emails, body.Plan, h.now().UTC().Truncate(time.Millisecond))
	if err != nil {
		return 0, nil, err
	}
	if err := h.write(func(s *state) (*change, error) { return rows, s.numberNewUsers(rows) }); err != nil {
		return 0, nil, err
	}
	h.pusher.enqueue("key.created", created[len(created)-1].KeyID) // any event makes the cluster pull all changes
	return http.StatusCreated, map[string]any{"users": created}, nil
}

// newUsers returns the rows of new users and their keys, without change numbers.
func (h *Hub) newUsers(emails []string, plan string, now time.Time) (*change, []bulkUser, error) {
	rows := &change{}
	created := make([]bulkUser, 0, len(emails))
	for _, given := range emails {
		email, err := cleanEmail(given)
		if err != nil {
			return nil, nil, err
		}
		text, part, err := tenancy.GenerateKey(tenancy.KeyLive, rand.Reader)
		if err != nil {
			return nil, nil, err
		}
		id := h.newUserID()
		rows.Users = append(rows.Users, userRow{ID: id, Email: email, Plan: plan, Status: tenancy.StatusActive, CreatedAt: now, LimitVersion: 1})
		rows.Keys = append(rows.Keys, keyRow{Key: hivehub.Key{
			KeyID: part.ID, UserID: id, Name: "first", SecretSHA256: part.SecretHash, Role: tenancy.RoleTenant,
			Environment: string(tenancy.KeyLive), CreatedAt: now,
		}})
		created = append(created, bulkUser{UserID: id, KeyID: h.keyID(part.ID), AccessKey: h.keyText(text.Reveal())})
	}
	return rows, created, nil
}

// numberNewUsers checks that the rows of newUsers can be added, and gives them their change numbers.
func (s *state) numberNewUsers(rows *change) error {
	if len(s.users)+len(rows.Users) > maxUsers {
		return refuse(http.StatusServiceUnavailable, "the hub has reached its maximum number of users")
	}
	seen := make(map[string]bool, len(rows.Users))
	for i := range rows.Users {
		user, key := &rows.Users[i], &rows.Keys[i]
		switch {
		case s.emails[user.Email] != "" || seen[user.Email]:
			return refuse(http.StatusConflict, "the email address is already registered").with(user.Email)
		case s.keys[key.KeyID] != nil:
			return refuse(http.StatusServiceUnavailable, "try again") // the random id exists already
		}
		seen[user.Email] = true
		user.Changed = s.changed + uint64(2*i+1)
		key.Changed = s.changed + uint64(2*i+2)
	}
	return nil
}
