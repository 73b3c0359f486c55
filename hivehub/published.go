package hivehub

import (
	"context"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// The contracts: which calls a cluster makes (docs/specs/hivehub.md).
const (
	// ContractExtended uses feeds of users and keys, which are our own design.
	ContractExtended = "extended"
	// ContractPublished uses only calls that HiveHub has published.
	ContractPublished = "published"
)

// The routes from which the published contract may read a user's limits.
const (
	RouteDatabases = "databases"
	RouteQuota     = "quota"
)

// Defaults of the published contract.
const (
	// DefaultCallRate is the limit that HiveHub plans for a service key, in calls per second.
	DefaultCallRate = 10
	// DefaultUserPoll is the age from which an active user's limits are read again.
	DefaultUserPoll = 60 * time.Second
	// DefaultKeyLifetime is how long a validated key works without another validation.
	DefaultKeyLifetime = 5 * time.Minute
)

// Headers that HiveHub's gateway adds to a user's request.
const (
	HeaderUserID      = "X-Hivehub-User-Id"
	HeaderAccessKeyID = "X-Hivehub-Access-Key-Id"
	// HeaderGatewaySecret is our extension: one of two ways to prove that a request comes from the gateway.
	HeaderGatewaySecret = "X-Hivehub-Gateway-Secret"
)

// Poll is a log entry with what the leader learned by the published contract. Times are Unix milliseconds of its clock.
type Poll struct {
	// Users are new or changed. Their version and period are ignored: the log numbers versions, and months follow log time.
	Users []UserRow
	// Checks say when the hub answered about users, changed or not.
	Checks []UserCheck
	// NewMonth lists users whose month may have ended.
	NewMonth []string
	// Keys were accepted by the hub; RejectedKeys are the ids of known keys that it no longer accepts.
	Keys         []ValidatedKey
	RejectedKeys []string
	// ForgetKeysBeforeMs removes keys that were last validated before it.
	ForgetKeysBeforeMs int64
	// ContactMs is when the hub last answered; 0 leaves it.
	ContactMs int64
}

// UserCheck says when a user's limits were read.
type UserCheck struct {
	UserID string
	AtMs   int64
}

// UserLimits reads a user's quota from RouteDatabases or RouteQuota. With [ErrNoLimits] it also returns the quota, which
// may have a status.
func (c *Client) UserLimits(ctx context.Context, route, userID string) (Quota, error) {
	if route == RouteQuota {
		return c.UserQuota(ctx, userID)
	}
	answer, err := c.UserDatabases(ctx, userID)
	return answer.Quota, err
}

// PublishedRow converts a checked quota for the published contract, which never deletes a user. Limits that the hub
// omits come from the plan that it names if this program knows it, and else from fallback.
func PublishedRow(q *Quota, fallback tenancy.Plan) UserRow {
	row := UserRow{UserID: q.UserID, Status: tenancy.StatusActive, Plan: q.Plan, Explicit: q.Limits()}
	if q.Status != "" && q.Status != tenancy.StatusActive {
		row.Status = tenancy.StatusSuspended
	}
	plan, err := tenancy.LookupPlan(row.Plan)
	if err != nil {
		plan = fallback
	}
	if row.Plan == "" {
		row.Plan = plan.Name
	}
	row.Limits = row.Explicit.Over(plan.Limits)
	return row
}
