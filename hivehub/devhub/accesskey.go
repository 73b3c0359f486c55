package devhub

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// newAccessKey is the response that contains a new key's text, which is shown only once.
type newAccessKey struct {
	KeyID            string     `json:"key_id"`
	AccessKey        string     `json:"access_key"`
	UserID           string     `json:"user_id"`
	Plan             string     `json:"plan"`
	Name             string     `json:"name"`
	Environment      string     `json:"environment"`
	AllowedFunctions *[]string  `json:"allowed_functions"`
	CreatedAt        time.Time  `json:"created_at"`
	ExpiresAt        *time.Time `json:"expires_at"`
}

// accessKey is a key in its owner's list.
type accessKey struct {
	KeyID            string     `json:"key_id"`
	Name             string     `json:"name"`
	Environment      string     `json:"environment"`
	AllowedFunctions *[]string  `json:"allowed_functions"`
	CreatedAt        time.Time  `json:"created_at"`
	ExpiresAt        *time.Time `json:"expires_at"`
	RevokedAt        *time.Time `json:"revoked_at"`
}

func (h *Hub) createKey(q *request) (int, any, error) {
	var body struct {
		Name             string     `json:"name"`
		Environment      string     `json:"environment"`
		AllowedFunctions *[]string  `json:"allowed_functions"`
		Permissions      []string   `json:"permissions"`
		ExpiresAt        *time.Time `json:"expires_at"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	now := h.now().UTC().Truncate(time.Millisecond)
	kind := tenancy.KeyKind(body.Environment)
	switch {
	case kind != tenancy.KeyLive && kind != tenancy.KeyTest:
		return 0, nil, refuse(http.StatusBadRequest, `environment must be "live" or "test"`)
	case h.published() && body.AllowedFunctions != nil, !h.published() && body.Permissions != nil:
		return 0, nil, refuse(http.StatusBadRequest, "a key has permissions in the published contract, and allowed_functions in the extended one")
	}
	permissions, err := parsePermissions(body.Permissions)
	if err = cmp.Or(err, checkNewKey(body.Name, body.ExpiresAt, now), checkFunctions(body.AllowedFunctions)); err != nil {
		return 0, nil, err
	}
	text, part, err := tenancy.GenerateKey(kind, rand.Reader)
	if err != nil {
		return 0, nil, err
	}
	row := keyRow{Permissions: permissions, Key: hivehub.Key{
		KeyID: part.ID, UserID: q.user, Name: body.Name, SecretSHA256: part.SecretHash, AllowedFunctions: body.AllowedFunctions,
		Role: tenancy.RoleTenant, Environment: body.Environment, CreatedAt: now, ExpiresAt: body.ExpiresAt,
	}}
	plan := ""
	err = h.write(func(s *state) (*change, error) {
		user := s.users[q.user]
		switch {
		case user.Status != tenancy.StatusActive:
			return nil, refuse(http.StatusForbidden, "the account is %s", user.Status)
		case len(s.keysOf[q.user]) >= maxKeysPerUser:
			return nil, refuse(http.StatusConflict, "an account can have at most %d keys, including revoked and expired ones", maxKeysPerUser)
		case s.keys[row.KeyID] != nil:
			return nil, refuse(http.StatusServiceUnavailable, "try again") // the random id exists already
		}
		row.Changed = s.changed + 1
		plan = user.Plan
		return &change{Keys: []keyRow{row}}, nil
	})
	if err != nil {
		return 0, nil, err
	}
	h.pusher.enqueue("key.created", row.KeyID)
	return http.StatusCreated, newAccessKey{
		KeyID: h.keyID(row.KeyID), AccessKey: h.keyText(text.Reveal()), UserID: q.user, Plan: plan, Name: row.Name, Environment: row.Environment,
		AllowedFunctions: row.AllowedFunctions, CreatedAt: row.CreatedAt, ExpiresAt: row.ExpiresAt,
	}, nil
}

// checkNewKey returns an error for a name or an end that a new key cannot have.
func checkNewKey(name string, expiresAt *time.Time, now time.Time) error {
	switch {
	case name == "" || len(name) > tenancy.MaxKeyName || !printable(name):
		return refuse(http.StatusBadRequest, "name must have 1 to %d bytes of printable text", tenancy.MaxKeyName)
	case expiresAt != nil && !expiresAt.After(now):
		return refuse(http.StatusBadRequest, "expires_at must be in the future")
	}
	return nil
}

// checkFunctions returns an error for a function that a tenant's key cannot have.
func checkFunctions(names *[]string) error {
	set, err := tenancy.PermissionSetOf(names)
	if err == nil {
		err = set.CheckFor(tenancy.RoleTenant)
	}
	if err != nil {
		return refuse(http.StatusBadRequest, "allowed_functions is invalid").with(err.Error())
	}
	return nil
}

func (h *Hub) listKeys(q *request) (int, any, error) {
	list := []accessKey{}
	h.read(func(s *state) {
		for _, id := range s.keysOf[q.user] {
			row := s.keys[id]
			list = append(list, accessKey{
				KeyID: h.keyID(row.KeyID), Name: row.Name, Environment: row.Environment, AllowedFunctions: row.AllowedFunctions,
				CreatedAt: row.CreatedAt, ExpiresAt: row.ExpiresAt, RevokedAt: row.RevokedAt,
			})
		}
	})
	return http.StatusOK, map[string]any{"access_keys": list}, nil
}

// revokeKey revokes a key. Revoking it again changes nothing; another user's key counts as unknown.
func (h *Hub) revokeKey(q *request) (int, any, error) {
	id := q.PathValue("keyId")
	var revoked time.Time
	again := false
	err := h.write(func(s *state) (*change, error) {
		row := h.keyNamed(s, id)
		if row == nil || row.UserID != q.user {
			return nil, refuse(http.StatusNotFound, "unknown key")
		}
		if row.RevokedAt != nil {
			revoked, again = *row.RevokedAt, true
			return nil, nil
		}
		ended := *row
		revoked = h.now().UTC().Truncate(time.Millisecond)
		ended.RevokedAt = &revoked
		ended.Changed = s.changed + 1
		return &change{Keys: []keyRow{ended}}, nil
	})
	if err != nil {
		return 0, nil, err
	}
	if !again {
		h.pusher.enqueue("key.revoked", id)
	}
	return http.StatusOK, map[string]any{"status": "revoked", "key_id": id, "revoked_at": revoked}, nil
}
