package hivehub

import (
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// The contracts: which calls a cluster makes (docs/specs/hivehub.md).
const (
	// ContractPublished makes the calls of HiveHub's SDK, the crate hivehub-internal-sdk.
	ContractPublished = "published"
	// ContractExtended uses feeds of users and keys, which are our own design.
	ContractExtended = "extended"
)

// Defaults of the published contract.
const (
	// DefaultCallRate is the limit that HiveHub plans for a service key, in calls per second.
	DefaultCallRate = 10
	// DefaultUserPoll is the age from which an active user's limits are read again, and the interval of the listing of keys.
	DefaultUserPoll = 60 * time.Second
)

// HeaderServiceKey carries the service key in the calls of the SDK.
const HeaderServiceKey = "X-Service-Key"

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
	// Keys work, as the hub has confirmed; RejectedKeys are the ids of known keys that have ended.
	Keys         []ValidatedKey
	RejectedKeys []string
	// ForgetKeysBeforeMs removes keys that were last confirmed before it.
	ForgetKeysBeforeMs int64
	// ContactMs is when the hub last answered; 0 leaves it.
	ContactMs int64
}

// UserCheck says when a user's limits were read.
type UserCheck struct {
	UserID string
	AtMs   int64
}

// ValidatedKey is the replicated copy of the hub's record of a key that a user works with. Times are Unix milliseconds.
type ValidatedKey struct {
	// ID is the result of ValidatedKeyID. A stored record with another id admits nobody.
	ID string
	// Hash is a part of the stored format, and is zero in new records.
	Hash   tenancy.SecretHash
	UserID string
	// HubID is the hub's id of the key.
	HubID       string
	Permissions tenancy.PermissionSet `msgpack:"Functions"`
	// ValidatedAtMs is before the hub was asked. ExpiresAtMs is the end that the hub named, 0 for none.
	ValidatedAtMs, ExpiresAtMs int64
}

// MaxValidatedKeyID bounds the id of a [ValidatedKey], in bytes.
const MaxValidatedKeyID = 128

// ValidatedKeyID returns the id of the record of a key that a user works with. The hub's own record names no user.
func ValidatedKeyID(hubID, userID string) string { return hubID + " " + userID }

// Update is a log entry with what the published contract changes besides a [Poll].
type Update struct {
	// Keys are changes of the keys that the hub has generated for tenants.
	Keys []KeyUpdate
	// Readings are what the hub has shown about users, and Reports what it was sent. Reports are applied last.
	Readings []Reading
	Reports  []UserReport
}

// KeyUpdate makes the record of a key follow the hub's.
type KeyUpdate struct {
	// KeyID is the id in the cluster.
	KeyID       string
	Permissions tenancy.PermissionSet `msgpack:"Functions"`
	ExpiresAtMs int64
	Revoked     bool
}

// Reading is what the hub has shown about a user.
type Reading struct {
	UserID  string
	Shown   Size
	Credits Credits
}

// UserReport replaces a user's last report, and raises the highest figures.
type UserReport struct {
	UserID string
	Reported
}

// Figures are the last reading of a user, and what was reported.
type Figures struct {
	Shown   Size
	Credits Credits
	Reported
}
