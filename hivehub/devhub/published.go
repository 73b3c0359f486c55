package devhub

import (
	"net/http"
	"strings"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Keys of the published contract are opaque to a cluster. Here they are ours, with another prefix.
const ownKeyPrefix, opaqueKeyPrefix = "nx_", "hh_"

const validatePath = "/v1/access-keys/validate"

// publishedCalls replace the calls of Nexus in the published contract. Where an answer is not published, they give the one
// that docs/specs/hivehub.md guesses.
var publishedCalls = []route{
	{"GET", "/api/internal/nexus/user/{userId}/databases", nexus, true, (*Hub).publishedDatabases},
	{"GET", "/api/internal/nexus/user/{userId}/quota", nexus, true, (*Hub).publishedQuota},
	{"POST", "/api/internal/nexus/usage/update", nexus, true, (*Hub).takeTotals},
	{"POST", validatePath, nexus, true, (*Hub).validateKey},
}

// routesOf returns the routes of a contract.
func routesOf(contract string) []route {
	if contract != hivehub.ContractPublished {
		return routes
	}
	list := append([]route{}, publishedCalls...)
	for _, r := range routes {
		if r.caller != nexus && r.path != "/dev/audit" && r.path != "/dev/pushes" {
			list = append(list, r)
		}
	}
	return list
}

func (h *Hub) published() bool { return h.options.Contract == hivehub.ContractPublished }

// keyText returns a new key as its owner gets it.
func (h *Hub) keyText(text string) string {
	if h.published() {
		return opaqueKeyPrefix + strings.TrimPrefix(text, ownKeyPrefix)
	}
	return text
}

// publishedLimits returns the published fields of a quota, with -1 for no limit. HiveHub sends them for every user.
func publishedLimits(q *hivehub.Quota) map[string]any {
	plan := planLimits(q.Plan)
	number := func(limit tenancy.Limit) int64 {
		if n, ok := limit.Number(); ok {
			return int64(n)
		}
		return -1
	}
	return map[string]any{
		"max_nodes": number(q.MaxNodes.Or(plan.MaxNodes)), "max_relationships": number(q.MaxRelationships.Or(plan.MaxRelationships)),
		"max_graph_storage_mb": number(q.MaxGraphStorageMB.Or(plan.MaxGraphStorageMB)),
		"nodes_used":           q.NodesUsed, "relationships_used": q.RelationshipsUsed, "storage_used_mb": q.StorageUsedMB,
	}
}

// publishedDatabases has no field for a status, so a user who is not active is not found.
func (h *Hub) publishedDatabases(q *request) (int, any, error) {
	user, quota, err := h.findUser(q.PathValue("userId"))
	if err == nil && user.Status != tenancy.StatusActive {
		err = refuse(http.StatusNotFound, "unknown user")
	}
	return http.StatusOK, map[string]any{"user_id": user.ID, "quota": publishedLimits(&quota)}, err
}

func (h *Hub) publishedQuota(q *request) (int, any, error) {
	user, quota, err := h.findUser(q.PathValue("userId"))
	if err != nil || user.Status == tenancy.StatusDeleted {
		return 0, nil, refuse(http.StatusNotFound, "unknown user")
	}
	status := "active"
	if user.Status != tenancy.StatusActive {
		status = "cancelled"
	}
	return http.StatusOK, map[string]any{"plan": strings.ToUpper(user.Plan[:1]) + user.Plan[1:], "status": status, "quota": publishedLimits(&quota)}, nil
}

// takeTotals keeps a user's last report of each month.
func (h *Hub) takeTotals(q *request) (int, any, error) {
	var body struct {
		UserID        string `json:"user_id"`
		Nodes         uint64 `json:"node_count"`
		Relationships uint64 `json:"relationship_count"`
		Bytes         uint64 `json:"storage_bytes"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	row := usageRow{
		UserID: body.UserID, Period: h.now().UTC().Format("2006-01"),
		State: tenancy.Usage{Nodes: body.Nodes, Relationships: body.Relationships, Bytes: body.Bytes},
	}
	return http.StatusOK, map[string]bool{"success": true}, h.write(func(s *state) (*change, error) {
		known := s.usage[usageID{user: row.UserID, period: row.Period}]
		switch {
		case s.users[row.UserID] == nil:
			return nil, refuse(http.StatusNotFound, "unknown user")
		case known == nil && len(s.usage) >= maxUsageRows:
			return nil, refuse(http.StatusServiceUnavailable, "the hub has reached its maximum number of usage rows")
		case known != nil && *known == row:
			return nil, nil
		}
		return &change{Usage: []usageRow{row}}, nil
	})
}

func (h *Hub) validateKey(q *request) (int, any, error) {
	var body struct {
		AccessKey string `json:"access_key"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	key, err := h.findKey(body.AccessKey)
	if err != nil {
		return 0, nil, err
	}
	answer := map[string]any{"valid": true, "user_id": key.UserID, "key_id": key.KeyID}
	if key.AllowedFunctions != nil {
		answer["allowed_functions"] = key.AllowedFunctions
	}
	if key.ExpiresAt != nil {
		answer["expires_at"] = key.ExpiresAt
	}
	return http.StatusOK, answer, nil
}

// findKey returns the record of an opaque key that works now.
func (h *Hub) findKey(text string) (key hivehub.Key, _ error) {
	rest, opaque := strings.CutPrefix(text, opaqueKeyPrefix)
	parsed, err := tenancy.ParseKey(ownKeyPrefix + rest)
	h.read(func(s *state) {
		if row := s.keys[parsed.ID]; row != nil {
			key = row.Key
		}
	})
	if !opaque || err != nil || !key.SecretSHA256.Equal(parsed.SecretHash) || key.RevokedAt != nil || key.ExpiresAt != nil && !h.now().Before(*key.ExpiresAt) {
		return key, refuse(http.StatusUnauthorized, "the access key is not valid")
	}
	return key, nil
}
