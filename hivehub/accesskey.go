package hivehub

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// minAccessKey and maxAccessKey bound the length of a key that is sent to the hub, in bytes.
	minAccessKey, maxAccessKey = 16, 512
	// maxAccessKeyID bounds the hub's id of a key, in bytes.
	maxAccessKeyID = 128
	// AccessKeyPrefix begins the id under which a cluster knows a key of the hub. The ids of its own keys have no colon.
	AccessKeyPrefix = "hub:"
	// accessKeyIDBytes is how much of its hash a key's id shows.
	accessKeyIDBytes = 12
)

// ErrKeyRejected says that the hub does not accept an access key.
var ErrKeyRejected = errors.New("hivehub: the access key is not valid")

// AccessKey is a text that may be a key that the hub issued. Its format is not published, so only the hub can tell.
type AccessKey struct {
	// ID is the key's public name in a cluster, derived from Hash.
	ID   string
	Hash tenancy.SecretHash
	Text tenancy.Secret
}

// ParseAccessKey reports whether a credential may be sent to the hub. Keys of Nexus never may, not even mistyped ones.
func ParseAccessKey(text string) (AccessKey, bool) {
	if len(text) < minAccessKey || len(text) > maxAccessKey || !headerSafe(text) {
		return AccessKey{}, false
	}
	for _, own := range []string{"nx_live_", "nx_test_", "nx_op_"} {
		if strings.Contains(text, own) {
			return AccessKey{}, false
		}
	}
	hash := sha256.Sum256([]byte("nexus hub key 1\x00" + text))
	return AccessKey{ID: AccessKeyPrefix + hex.EncodeToString(hash[:accessKeyIDBytes]), Hash: hash, Text: tenancy.NewSecret(text)}, true
}

// CheckAccessKeyID returns an error if a text cannot be the hub's id of a key.
func CheckAccessKeyID(id string) error {
	if id == "" || len(id) > maxAccessKeyID || !headerSafe(id) {
		return fmt.Errorf("an access key id must be 1 to %d printable ASCII characters without spaces", maxAccessKeyID)
	}
	return nil
}

// ValidatedKey is the replicated record of a key that the hub accepted. Times are Unix milliseconds.
type ValidatedKey struct {
	ID     string
	Hash   tenancy.SecretHash
	UserID string
	// HubID is the hub's own id of the key; "" if it named none.
	HubID     string
	Functions tenancy.FunctionSet
	// ValidatedAtMs is before the hub was asked. ExpiresAtMs is the end that the hub named, 0 for none.
	ValidatedAtMs, ExpiresAtMs int64
}

// EndsAtMs returns when the key stops working unless it is validated again.
func (k *ValidatedKey) EndsAtMs(lifetime time.Duration) int64 {
	end := k.ValidatedAtMs + lifetime.Milliseconds()
	if k.ExpiresAtMs != 0 {
		return min(end, k.ExpiresAtMs)
	}
	return end
}

// validation is the hub's answer. It is not published: only user_id is required, and every other field can only restrict.
type validation struct {
	UserID           string     `json:"user_id"`
	KeyID            string     `json:"key_id"`
	Valid            *bool      `json:"valid"`
	Active           *bool      `json:"active"`
	ExpiresAt        *time.Time `json:"expires_at"`
	Permissions      *[]string  `json:"permissions"`
	AllowedFunctions *[]string  `json:"allowed_functions"`
}

// ValidateKey asks the hub whose key this is. The error is ErrKeyRejected if the hub does not accept it. No error has a
// text of the hub, which may repeat the key.
func (c *Client) ValidateKey(ctx context.Context, key AccessKey) (ValidatedKey, error) {
	asked := time.Now()
	if wait := pacingOf(ctx); wait != nil { // the key's lifetime does not include the wait for its turn
		ctx = WithPacing(ctx, func(ctx context.Context) error {
			defer func() { asked = time.Now() }()
			return wait(ctx)
		})
	}
	var data []byte
	err := c.confirmed(ctx, func() (err error) {
		data, err = c.do(ctx, request{
			call: callValidate, path: callTable[callValidate].path, body: map[string]string{"access_key": key.Text.Reveal()}, idempotency: rand.Text(),
		})
		return err
	})
	if failed, ok := errors.AsType[*CallError](err); ok {
		failed.Message = ""
		if failed.Kind == ErrAuthentication { // it may mean either of the two keys
			if err := c.checkServiceKey(ctx, failed.Status); err != nil {
				return ValidatedKey{}, err
			}
		}
		if failed.Kind != ErrServiceUnavailable && rejectsKey(failed.Status) {
			failed.Cause = ErrKeyRejected
		}
	}
	if err != nil {
		return ValidatedKey{}, err
	}
	var answer validation
	if decodeJSON(data, &answer) != nil {
		return ValidatedKey{}, invalidResponse(callValidate, "the body is not JSON, or a field has another type than expected")
	}
	if answer.rejects(asked) {
		return ValidatedKey{}, ErrKeyRejected
	}
	functions, err := answer.functions()
	if err != nil || CheckUserID(answer.UserID) != nil || answer.KeyID != "" && CheckAccessKeyID(answer.KeyID) != nil {
		return ValidatedKey{}, invalidResponse(callValidate, "user_id is missing, or it, key_id or allowed_functions is invalid")
	}
	if answer.KeyID == key.Text.Reveal() {
		answer.KeyID = ""
	}
	return ValidatedKey{
		ID: key.ID, Hash: key.Hash, UserID: answer.UserID, HubID: answer.KeyID, Functions: functions,
		ValidatedAtMs: asked.UnixMilli(), ExpiresAtMs: unixMs(answer.ExpiresAt),
	}, nil
}

// rejectsKey reports whether a status may mean that the key is invalid. Which one the hub uses is not published.
func rejectsKey(status int) bool {
	switch status {
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusGone, http.StatusUnprocessableEntity:
		return true
	}
	return false
}

func (v *validation) rejects(now time.Time) bool {
	return v.Valid != nil && !*v.Valid || v.Active != nil && !*v.Active || v.ExpiresAt != nil && !v.ExpiresAt.After(now)
}

// functions returns what the answer allows. The hub's permission Read grants what does not write; Write and Admin grant
// all that a tenant may do.
func (v *validation) functions() (tenancy.FunctionSet, error) {
	listed, err := tenancy.FunctionSetOf(v.AllowedFunctions)
	if err != nil || v.Permissions == nil {
		return listed, err
	}
	has := func(permission string) bool {
		return slices.ContainsFunc(*v.Permissions, func(p string) bool { return strings.EqualFold(p, permission) })
	}
	if has("write") || has("admin") {
		return listed, nil
	}
	var names []string
	for _, f := range tenancy.Functions() {
		// mcp.execute_cypher writes if its query does.
		if has("read") && listed.Allows(tenancy.RoleTenant, f) && !f.Writes() && f != tenancy.FunctionMCPExecuteCypher {
			names = append(names, f.Name())
		}
	}
	return tenancy.OnlyFunctions(names...)
}
