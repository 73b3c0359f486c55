package devhub

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// contractFile, in the hub's directory, names the contract that the hub served last.
	contractFile = "contract"
	// creditsOfUser is how many credits each user is given.
	creditsOfUser = 1_000
)

// publishedCalls replace the calls of Nexus in the published contract: they are all that HiveHub's SDK has for Nexus and for
// access keys.
var publishedCalls = []route{
	{"GET", "/api/internal/nexus/users/{userId}/database", sdk, true, ofSDK(sdkHandlers.userDatabase)},
	{"PUT", "/api/internal/nexus/users/{userId}/usage", sdk, true, ofSDK(sdkHandlers.addUsage)},
	{"POST", "/api/internal/nexus/users/{userId}/credits", sdk, true, ofSDK(sdkHandlers.consumeCredits)},
	{"POST", "/api/internal/nexus/quota", sdk, true, ofSDK(sdkHandlers.checkQuota)},
	{"POST", "/api/internal/access-keys/generate", sdk, true, ofSDK(sdkHandlers.generateAccessKey)},
	{"GET", "/api/internal/access-keys", sdk, true, ofSDK(sdkHandlers.listAccessKeys)},
	{"GET", "/api/internal/access-keys/{keyId}", sdk, true, ofSDK(sdkHandlers.getAccessKey)},
	{"DELETE", "/api/internal/access-keys/{keyId}", sdk, true, ofSDK(sdkHandlers.revokeAccessKey)},
	{"PATCH", "/dev/keys/{keyId}", operator, false, ofSDK(sdkHandlers.patchAccessKey)},
}

// sdkHandlers serves those calls.
type sdkHandlers struct{ *Hub }

func ofSDK(handle func(sdkHandlers, *request) (int, any, error)) func(*Hub, *request) (int, any, error) {
	return func(h *Hub, q *request) (int, any, error) { return handle(sdkHandlers{h}, q) }
}

// routesOf returns the routes of a contract.
func routesOf(contract string) []route {
	if contract != hivehub.ContractPublished {
		return routes
	}
	list := slices.Clone(publishedCalls)
	for _, r := range routes {
		if r.caller != nexus && r.path != "/dev/audit" && r.path != "/dev/pushes" {
			list = append(list, r)
		}
	}
	return list
}

func (h *Hub) published() bool { return h.options.Contract == hivehub.ContractPublished }

// StoredContract returns the contract that the hub in a directory served last; "" if there is no hub. A journal without the file
// of the contract was written with the extended one as the default.
func StoredContract(dir string) (string, error) {
	contract, err := os.ReadFile(filepath.Join(dir, contractFile))
	if errors.Is(err, fs.ErrNotExist) {
		contract = []byte(hivehub.ContractExtended)
		_, err = os.Stat(filepath.Join(dir, journalName))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read the hub's contract: %w", err)
	}
	return strings.TrimSpace(string(contract)), nil
}

func (h *Hub) storeContract() error {
	contract := cmp.Or(h.options.Contract, hivehub.ContractExtended)
	if err := os.WriteFile(filepath.Join(h.options.Dir, contractFile), []byte(contract+"\n"), 0o600); err != nil {
		return fmt.Errorf("write the hub's contract: %w", err)
	}
	return nil
}

// newUserID returns the id of a new user, which the SDK requires to be a UUID.
func (h *Hub) newUserID() string {
	if h.published() {
		return uuid.NewString()
	}
	return randomID("usr_")
}

// sdkQuota is the SDK's NexusQuota.
type sdkQuota struct {
	MaxNodes             uint64 `json:"max_nodes"`
	CurrentNodes         uint64 `json:"current_nodes"`
	MaxRelationships     uint64 `json:"max_relationships"`
	CurrentRelationships uint64 `json:"current_relationships"`
	StorageLimitMB       uint64 `json:"storage_limit_mb"`
	StorageUsedMB        uint64 `json:"storage_used_mb"`
}

// activeUser returns a user and its quota. The SDK has no status, so a user who is not active is not found.
func (h sdkHandlers) activeUser(id string) (userRow, sdkQuota, error) {
	user, quota, err := h.findUser(id)
	if err != nil || user.Status != tenancy.StatusActive {
		return user, sdkQuota{}, refuse(http.StatusNotFound, "unknown user")
	}
	plan := planLimits(user.Plan)
	number := func(limit tenancy.Limit) uint64 {
		if n, ok := limit.Number(); ok {
			return n
		}
		return math.MaxInt64 // the SDK has no value for "unlimited"
	}
	return user, sdkQuota{
		MaxNodes: number(quota.MaxNodes.Or(plan.MaxNodes)), CurrentNodes: uint64(quota.NodesUsed),
		MaxRelationships: number(quota.MaxRelationships.Or(plan.MaxRelationships)), CurrentRelationships: uint64(quota.RelationshipsUsed),
		StorageLimitMB: number(quota.MaxGraphStorageMB.Or(plan.MaxGraphStorageMB)), StorageUsedMB: uint64(quota.StorageUsedMB),
	}, nil
}

func (h sdkHandlers) userDatabase(q *request) (int, any, error) {
	user, quota, err := h.activeUser(q.PathValue("userId"))
	credits := map[string]uint64{"available": creditsOfUser - user.CreditsUsed, "total": creditsOfUser, "used": user.CreditsUsed}
	return http.StatusOK, map[string]any{"database_name": "default", "quota": quota, "credits": credits}, err
}

// addUsage adds a report to what the hub has counted. Like HiveHub, it cannot tell a repeated report from a new one.
func (h sdkHandlers) addUsage(q *request) (int, any, error) {
	var body struct {
		Nodes         *uint64 `json:"nodes_created"`
		Relationships *uint64 `json:"relationships_created"`
		Bytes         *uint64 `json:"storage_bytes"`
		Credits       *uint64 `json:"credits_used"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	if body.Nodes == nil || body.Relationships == nil || body.Bytes == nil || body.Credits == nil {
		return 0, nil, refuse(http.StatusBadRequest, "nodes_created, relationships_created, storage_bytes and credits_used are required")
	}
	return http.StatusOK, map[string]bool{"success": true}, h.write(func(s *state) (*change, error) {
		c, err := s.spendCredits(q.PathValue("userId"), *body.Credits)
		if err != nil {
			return nil, err
		}
		row := usageRow{UserID: q.PathValue("userId"), Period: h.now().UTC().Format("2006-01")}
		if s.usage[usageID{user: row.UserID, period: row.Period}] == nil && len(s.usage) >= maxUsageRows {
			return nil, refuse(http.StatusServiceUnavailable, "the hub has reached its maximum number of usage rows")
		}
		row.State = s.lastState[row.UserID]
		row.State.Nodes += *body.Nodes
		row.State.Relationships += *body.Relationships
		row.State.Bytes += *body.Bytes
		c.Usage = []usageRow{row}
		return c, nil
	})
}

// spendCredits returns the change by which an active user spends credits.
func (s *state) spendCredits(userID string, amount uint64) (*change, error) {
	known := s.users[userID]
	switch {
	case known == nil || known.Status != tenancy.StatusActive:
		return nil, refuse(http.StatusNotFound, "unknown user")
	case amount > creditsOfUser-known.CreditsUsed:
		return nil, refuse(http.StatusTooManyRequests, "the user has too few credits")
	case amount == 0:
		return &change{}, nil
	}
	user := *known
	user.CreditsUsed += amount
	user.Changed = s.changed + 1
	return &change{Users: []userRow{user}}, nil
}

func (h sdkHandlers) consumeCredits(q *request) (int, any, error) {
	var body struct {
		Amount      uint64 `json:"amount"`
		Operation   string `json:"operation"`
		Description string `json:"description"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	var remaining uint64
	err := h.write(func(s *state) (*change, error) {
		c, err := s.spendCredits(q.PathValue("userId"), body.Amount)
		if err == nil {
			remaining = creditsOfUser - s.users[q.PathValue("userId")].CreditsUsed - body.Amount
		}
		return c, err
	})
	return http.StatusOK, map[string]any{"success": true, "can_continue": remaining > 0, "credits_remaining": remaining}, err
}

// checkQuota answers by what was reported. This hub has no projects, so a project's id is that of a user.
func (h sdkHandlers) checkQuota(q *request) (int, any, error) {
	var body struct {
		ProjectID     string `json:"project_id"`
		Operation     string `json:"operation"`
		EstimatedSize int64  `json:"estimated_size"`
	}
	if err := q.decode(&body); err != nil {
		return 0, nil, err
	}
	_, quota, err := h.activeUser(body.ProjectID)
	if err != nil {
		return 0, nil, err
	}
	limit, used := quota.MaxNodes, quota.CurrentNodes
	switch body.Operation {
	case "create_node":
	case "create_relationship":
		limit, used = quota.MaxRelationships, quota.CurrentRelationships
	default:
		return 0, nil, refuse(http.StatusBadRequest, "operation must be create_node or create_relationship")
	}
	fits := quota.StorageUsedMB+uint64(max(0, body.EstimatedSize))/bytesPerMB < quota.StorageLimitMB
	return http.StatusOK, map[string]any{"allowed": used < limit && fits, "limit": limit, "remaining": limit - min(used, limit)}, nil
}
