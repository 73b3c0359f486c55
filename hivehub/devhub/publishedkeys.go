package devhub

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Keys of the published contract are opaque to a cluster. Here they are ours, with another prefix and a UUID for an id.
const ownKeyPrefix, opaqueKeyPrefix = "nx_", "hh_"

// maxServiceKeys bounds the keys that services have generated, which belong to no user.
const maxServiceKeys = 250_000

// services are the SDK's ServiceType.
var services = []string{"vectorizer", "nexus", "synap", "lesstokens"}

// uuidOf returns the id that a key has in the published contract.
func uuidOf(keyID string) string { return uuid.NewSHA1(uuid.NameSpaceOID, []byte(keyID)).String() }

// keyID returns a key's id as callers see it.
func (h *Hub) keyID(id string) string {
	if h.published() {
		return uuidOf(id)
	}
	return id
}

// keyText returns a new key as its owner gets it.
func (h *Hub) keyText(text string) string {
	if h.published() {
		return opaqueKeyPrefix + strings.TrimPrefix(text, ownKeyPrefix)
	}
	return text
}

// keyNamed returns the key with an id as callers see it, or nil.
func (h *Hub) keyNamed(s *state, id string) *keyRow {
	if h.published() {
		id = s.keyIDs[id]
	}
	return s.keys[id]
}

// accessKeyInfo is the SDK's AccessKeyInfo.
type accessKeyInfo struct {
	ID          string               `json:"id"`
	Service     string               `json:"service"`
	Name        string               `json:"name"`
	Permissions []hivehub.Permission `json:"permissions"`
	Active      bool                 `json:"active"`
	CreatedAt   time.Time            `json:"created_at"`
	ExpiresAt   *time.Time           `json:"expires_at"`
}

func (k *keyRow) info() accessKeyInfo {
	info := accessKeyInfo{
		ID: uuidOf(k.KeyID), Service: cmp.Or(k.Service, "nexus"), Name: k.Name, Permissions: k.Permissions,
		Active: k.RevokedAt == nil, CreatedAt: k.CreatedAt, ExpiresAt: k.ExpiresAt,
	}
	if k.Permissions == nil && k.AllowedFunctions == nil {
		info.Permissions = hivehub.Permissions()
	} else if k.Permissions == nil { // a list of functions cannot be passed on, and must not become all permissions
		info.Permissions = []hivehub.Permission{}
	}
	return info
}

// parsePermissions returns nil for nil, which stands for all permissions.
func parsePermissions(names []string) ([]hivehub.Permission, error) {
	if names == nil {
		return nil, nil
	}
	permissions, err := hivehub.ParsePermissions(names)
	if err != nil {
		return nil, refuse(http.StatusBadRequest, "permissions is invalid").with(err.Error())
	}
	return permissions, nil
}

func (h sdkHandlers) generateAccessKey(q *request) (int, any, error) {
	var body struct {
		Service     string     `json:"service"`
		Name        string     `json:"name"`
		Permissions []string   `json:"permissions"`
		ExpiresAt   *time.Time `json:"expires_at"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	now := h.now().UTC().Truncate(time.Millisecond)
	if !slices.Contains(services, body.Service) || body.Permissions == nil {
		return 0, nil, refuse(http.StatusBadRequest, "permissions is required, and service must be one of %s", strings.Join(services, ", "))
	}
	permissions, err := parsePermissions(body.Permissions)
	if err = cmp.Or(err, checkNewKey(body.Name, body.ExpiresAt, now)); err != nil {
		return 0, nil, err
	}
	text, part, err := tenancy.GenerateKey(tenancy.KeyLive, rand.Reader)
	if err != nil {
		return 0, nil, err
	}
	row := keyRow{Service: body.Service, Permissions: permissions, Key: hivehub.Key{
		KeyID: part.ID, Name: body.Name, SecretSHA256: part.SecretHash, Role: tenancy.RoleTenant, Environment: string(tenancy.KeyLive),
		CreatedAt: now, ExpiresAt: body.ExpiresAt,
	}}
	err = h.write(func(s *state) (*change, error) {
		if len(s.keysOf[""]) >= maxServiceKeys {
			return nil, refuse(http.StatusTooManyRequests, "the hub has reached its maximum number of keys")
		}
		row.Changed = s.changed + 1
		return &change{Keys: []keyRow{row}}, nil
	})
	return http.StatusOK, map[string]any{
		"success": true, "access_key": h.keyText(text.Reveal()), "access_key_id": uuidOf(row.KeyID), "service": row.Service, "name": row.Name,
		"permissions": row.Permissions, "created_at": row.CreatedAt, "expires_at": row.ExpiresAt,
	}, err
}

func (h sdkHandlers) listAccessKeys(q *request) (int, any, error) {
	service := q.URL.Query().Get("service")
	if service != "" && !slices.Contains(services, service) {
		return 0, nil, refuse(http.StatusBadRequest, "service must be one of %s", strings.Join(services, ", "))
	}
	list := []accessKeyInfo{}
	h.read(func(s *state) {
		for id := range s.keysByChange.Values() {
			if info := s.keys[id].info(); service == "" || info.Service == service {
				list = append(list, info)
			}
		}
	})
	return http.StatusOK, map[string]any{"keys": list}, nil
}

func (h sdkHandlers) getAccessKey(q *request) (int, any, error) {
	var row *keyRow
	h.read(func(s *state) { row = h.keyNamed(s, q.PathValue("keyId")) })
	if row == nil {
		return 0, nil, refuse(http.StatusNotFound, "unknown key")
	}
	return http.StatusOK, row.info(), nil
}

func (h sdkHandlers) revokeAccessKey(q *request) (int, any, error) {
	now := h.now().UTC().Truncate(time.Millisecond)
	_, err := h.changeKey(q.PathValue("keyId"), func(_ *state, row *keyRow) error {
		row.RevokedAt = cmp.Or(row.RevokedAt, &now)
		return nil
	})
	return http.StatusOK, map[string]any{"success": true, "message": "the key is revoked"}, err
}

// patchAccessKey changes what HiveHub's own pages would: a key's permissions, its end, or the user whom the gateway names for it.
func (h sdkHandlers) patchAccessKey(q *request) (int, any, error) {
	var body struct {
		Permissions []string   `json:"permissions"`
		ExpiresAt   *time.Time `json:"expires_at"`
		UserID      string     `json:"user_id"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	permissions, err := parsePermissions(body.Permissions)
	if err != nil {
		return 0, nil, err
	}
	row, err := h.changeKey(q.PathValue("keyId"), func(s *state, row *keyRow) error {
		if body.UserID != "" && (row.UserID != "" || s.users[body.UserID] == nil) {
			return refuse(http.StatusConflict, "only a key without a user can be given to one, who must exist")
		}
		if permissions != nil {
			row.Permissions = permissions
		}
		row.ExpiresAt = cmp.Or(body.ExpiresAt, row.ExpiresAt)
		row.UserID = cmp.Or(body.UserID, row.UserID)
		return nil
	})
	return http.StatusOK, row.info(), err
}

// changeKey stores a changed copy of a key, and returns it.
func (h sdkHandlers) changeKey(id string, edit func(*state, *keyRow) error) (row keyRow, err error) {
	err = h.write(func(s *state) (*change, error) {
		known := h.keyNamed(s, id)
		if known == nil {
			return nil, refuse(http.StatusNotFound, "unknown key")
		}
		row = *known
		row.Changed = s.changed + 1
		if err := edit(s, &row); err != nil {
			return nil, err
		}
		return &change{Keys: []keyRow{row}}, nil
	})
	return row, err
}

// findKey returns the record of an opaque key that works now.
func (h *Hub) findKey(text string) (key keyRow, _ error) {
	rest, opaque := strings.CutPrefix(text, opaqueKeyPrefix)
	parsed, err := tenancy.ParseKey(ownKeyPrefix + rest)
	h.read(func(s *state) {
		if row := s.keys[parsed.ID]; row != nil {
			key = *row
		}
	})
	if !opaque || err != nil || !key.SecretSHA256.Equal(parsed.SecretHash) || key.RevokedAt != nil || key.ExpiresAt != nil && !h.now().Before(*key.ExpiresAt) {
		return key, refuse(http.StatusUnauthorized, "the access key is not valid")
	}
	return key, nil
}
