package hivehub

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/google/uuid"

	"github.com/hivellm/nexus/tenancy"
)

// Size is what a user stores, in the units in which the hub shows it.
type Size struct{ Nodes, Relationships, StorageMB uint64 }

// SizeOf converts a tenant's usage. Storage is rounded down, so that the hub never gets more than was stored.
func SizeOf(usage tenancy.Usage) Size {
	return Size{Nodes: usage.Nodes, Relationships: usage.Relationships, StorageMB: usage.Bytes / bytesPerMB}
}

// Max returns the larger of each figure.
func (s Size) Max(other Size) Size {
	return Size{max(s.Nodes, other.Nodes), max(s.Relationships, other.Relationships), max(s.StorageMB, other.StorageMB)}
}

// Covers reports whether no figure is below that of the other size.
func (s Size) Covers(other Size) bool { return s.Max(other) == s }

// String lists the figures for a message.
func (s Size) String() string {
	return fmt.Sprintf("%d nodes, %d relationships and %d MB", s.Nodes, s.Relationships, s.StorageMB)
}

// Credits pay for calls of language models. Nexus shows them, and spends none.
type Credits struct{ Available, Total, Used uint64 }

// Database is the hub's answer about a user.
type Database struct {
	// Limits has the limits of nodes, relationships and storage, and no others.
	Limits  tenancy.Limits
	Shown   Size
	Credits Credits
}

// Row returns a user's row with these limits, and the others from a plan.
func (d *Database) Row(userID string, plan tenancy.Plan) UserRow {
	return UserRow{UserID: userID, Status: tenancy.StatusActive, Plan: plan.Name, Explicit: d.Limits, Limits: d.Limits.Over(plan.Limits)}
}

// databaseInfo is the SDK's DatabaseInfo. Like the SDK, we require every number: a missing one must not be read as 0.
type databaseInfo struct {
	Quota struct {
		MaxNodes             *uint64 `json:"max_nodes"`
		CurrentNodes         *uint64 `json:"current_nodes"`
		MaxRelationships     *uint64 `json:"max_relationships"`
		CurrentRelationships *uint64 `json:"current_relationships"`
		StorageLimitMB       *uint64 `json:"storage_limit_mb"`
		StorageUsedMB        *uint64 `json:"storage_used_mb"`
	} `json:"quota"`
	Credits struct {
		Available *uint64 `json:"available"`
		Total     *uint64 `json:"total"`
		Used      *uint64 `json:"used"`
	} `json:"credits"`
}

// Database reads a user's limits, and what the hub has counted.
func (c *Client) Database(ctx context.Context, userID string) (Database, error) {
	if err := CheckPublishedUserID(userID); err != nil {
		return Database{}, invalidRequest(callDatabase, err)
	}
	var info databaseInfo
	if err := c.get(ctx, requestFor(callDatabase, userID), &info); err != nil {
		return Database{}, err
	}
	var missing string
	required := func(name string, number *uint64) uint64 {
		if number == nil {
			missing = cmp.Or(missing, name)
			return 0
		}
		return *number
	}
	quota, credits := &info.Quota, &info.Credits
	found := Database{
		Limits: tenancy.Limits{
			MaxNodes:         limitOf(required("quota.max_nodes", quota.MaxNodes)),
			MaxRelationships: limitOf(required("quota.max_relationships", quota.MaxRelationships)),
			MaxStorageBytes:  megabytes(limitOf(required("quota.storage_limit_mb", quota.StorageLimitMB))),
		},
		Shown: Size{
			Nodes:         required("quota.current_nodes", quota.CurrentNodes),
			Relationships: required("quota.current_relationships", quota.CurrentRelationships),
			StorageMB:     required("quota.storage_used_mb", quota.StorageUsedMB),
		},
		Credits: Credits{
			Available: required("credits.available", credits.Available),
			Total:     required("credits.total", credits.Total),
			Used:      required("credits.used", credits.Used),
		},
	}
	if missing != "" {
		return Database{}, invalidResponse(callDatabase, missing+" is missing")
	}
	return found, nil
}

// limitOf converts a limit of the SDK, which has no value for "unlimited". A number that no count can exceed is the same.
func limitOf(number uint64) tenancy.Limit {
	if number >= tenancy.MaxLimit {
		return tenancy.NoLimit()
	}
	return tenancy.LimitOf(number)
}

// AddUsage raises what the hub has counted for a user from shown to target, which must cover it. The hub adds every report
// that reaches it, so the call is sent once. After an error the hub may or may not have added it.
func (c *Client) AddUsage(ctx context.Context, userID string, shown, target Size) error {
	if err := CheckPublishedUserID(userID); err != nil {
		return invalidRequest(callAddUsage, err)
	}
	if !target.Covers(shown) {
		return invalidRequest(callAddUsage, fmt.Errorf("a report cannot lower %s to %s", shown, target))
	}
	report := requestFor(callAddUsage, userID)
	report.body = struct {
		Nodes         uint64 `json:"nodes_created"`
		Relationships uint64 `json:"relationships_created"`
		Bytes         uint64 `json:"storage_bytes"`
		Credits       uint64 `json:"credits_used"`
	}{
		Nodes:         target.Nodes - shown.Nodes,
		Relationships: target.Relationships - shown.Relationships,
		Bytes:         (target.StorageMB - shown.StorageMB) * bytesPerMB,
	}
	_, err := c.do(ctx, report)
	return err
}

// CheckPublishedUserID is CheckUserID for the published contract. The hub reads every spelling of a UUID as the same user, so
// only the usual one is accepted: another would get a second tenant.
func CheckPublishedUserID(id string) error { return cmp.Or(CheckUserID(id), checkSpelling(id)) }

func checkSpelling(id string) error {
	parsed, err := uuid.Parse(id)
	if err == nil && parsed.String() != id {
		return fmt.Errorf("write the id %q as %s", id, parsed)
	}
	return nil
}

// requestFor returns a call whose path has one id.
func requestFor(what call, id string) request {
	escaped := url.PathEscape(id)
	return request{call: what, path: strings.NewReplacer("{userId}", escaped, "{keyId}", escaped).Replace(callTable[what].path)}
}
