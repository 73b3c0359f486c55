package hivehub

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// maxListing is the maximum size of the listing of keys, in bytes. The listing has no pages. This holds 100 000 keys with names
// of 128 bytes, also if the JSON is indented.
const maxListing = 96 << 20

// AccessKey is the hub's record of a key.
type AccessKey struct {
	ID          string
	Permissions []Permission
	// Active is false if the key is revoked, or is not one for Nexus.
	Active bool
	// ExpiresAtMs is in Unix milliseconds, 0 for never.
	ExpiresAtMs int64
}

// Works reports whether the key is active and has not expired.
func (k *AccessKey) Works(now time.Time) bool {
	return k.Active && (k.ExpiresAtMs == 0 || now.UnixMilli() < k.ExpiresAtMs)
}

// CheckAccessKeyID returns an error if a text cannot be the hub's id of a key.
func CheckAccessKeyID(id string) error {
	if id == "" || id == "." || id == ".." || len(id) > tenancy.MaxHubKeyID || !headerSafe(id) {
		return fmt.Errorf("an access key id must be 1 to %d printable ASCII characters without spaces", tenancy.MaxHubKeyID)
	}
	return checkSpelling(id)
}

// accessKeyInfo has the fields of the SDK's AccessKeyInfo that decide what a key may do.
type accessKeyInfo struct {
	ID          string       `json:"id"`
	Service     string       `json:"service"`
	Permissions []Permission `json:"permissions"`
	Active      *bool        `json:"active"`
	ExpiresAt   *time.Time   `json:"expires_at"`
}

// key returns false if a field that the SDK requires is missing.
func (i *accessKeyInfo) key() (AccessKey, bool) {
	if CheckAccessKeyID(i.ID) != nil || i.Service == "" || i.Permissions == nil || i.Active == nil {
		return AccessKey{}, false
	}
	key := AccessKey{ID: i.ID, Permissions: i.Permissions, Active: *i.Active && i.Service == serviceName}
	if i.ExpiresAt != nil {
		key.ExpiresAtMs = max(1, i.ExpiresAt.UnixMilli())
	}
	return key, true
}

// AccessKey reads the record of one key.
func (c *Client) AccessKey(ctx context.Context, id string) (AccessKey, error) {
	if err := CheckAccessKeyID(id); err != nil {
		return AccessKey{}, invalidRequest(callGetKey, err)
	}
	var info accessKeyInfo
	if err := c.get(ctx, requestFor(callGetKey, id), &info); err != nil {
		return AccessKey{}, err
	}
	key, complete := info.key()
	if !complete {
		return AccessKey{}, invalidResponse(callGetKey, "id, service, permissions or active is missing")
	}
	if key.ID != id {
		return AccessKey{}, wrongTenant(callGetKey, key.ID)
	}
	return key, nil
}

// AccessKeys lists the hub's keys for Nexus, by their ids. A row that cannot be read is left out, so that it does not hold up the
// revocation of other keys.
func (c *Client) AccessKeys(ctx context.Context) (map[string]AccessKey, error) {
	var listing struct {
		Keys []json.RawMessage `json:"keys"`
	}
	call := request{call: callListKeys, path: callTable[callListKeys].path, query: url.Values{"service": {serviceName}}}
	if err := c.get(ctx, call, &listing); err != nil {
		return nil, err
	}
	if listing.Keys == nil {
		return nil, invalidResponse(callListKeys, "keys is missing")
	}
	keys := make(map[string]AccessKey, len(listing.Keys))
	for _, row := range listing.Keys {
		var info accessKeyInfo
		if json.Unmarshal(row, &info) != nil {
			continue
		}
		if key, complete := info.key(); complete {
			keys[key.ID] = key
		}
	}
	return keys, nil
}

// KeyOrder describes a key that the hub is to generate.
type KeyOrder struct {
	Name        string
	Permissions []Permission
	// ExpiresAtMs is in Unix milliseconds, 0 for never.
	ExpiresAtMs int64
}

// GenerateKey has the hub generate a key, and returns its record and its text. The call is sent once. No error repeats a text of
// a successful response, which may be the key.
func (c *Client) GenerateKey(ctx context.Context, order KeyOrder) (AccessKey, tenancy.Secret, error) {
	body := struct {
		Service     string       `json:"service"`
		Name        string       `json:"name"`
		Permissions []Permission `json:"permissions"`
		ExpiresAt   *time.Time   `json:"expires_at,omitempty"`
	}{Service: serviceName, Name: order.Name, Permissions: append([]Permission{}, order.Permissions...)}
	if order.ExpiresAtMs != 0 {
		body.ExpiresAt = new(time.UnixMilli(order.ExpiresAtMs).UTC())
	}
	data, err := c.do(ctx, request{call: callGenerateKey, path: callTable[callGenerateKey].path, body: body})
	if err != nil {
		return AccessKey{}, tenancy.Secret{}, err
	}
	var made struct {
		accessKeyInfo
		Success bool   `json:"success"`
		Text    string `json:"access_key"`
		KeyID   string `json:"access_key_id"`
	}
	err = decodeJSON(data, &made)
	made.ID = made.KeyID
	made.Active = &made.Success
	key, complete := made.key()
	if err != nil || !complete || !key.Active || made.Text == "" {
		return AccessKey{}, tenancy.Secret{}, invalidResponse(callGenerateKey, "the response is not that of a new key for nexus")
	}
	return key, tenancy.NewSecret(made.Text), nil
}

// RevokeKey revokes a key at the hub.
func (c *Client) RevokeKey(ctx context.Context, id string) error {
	if err := CheckAccessKeyID(id); err != nil {
		return invalidRequest(callRevokeKey, err)
	}
	var answer struct {
		Success bool   `json:"success"`
		Message string `json:"message"`
	}
	if err := c.get(ctx, requestFor(callRevokeKey, id), &answer); err != nil {
		return err
	}
	if !answer.Success {
		return invalidResponse(callRevokeKey, "success is not true: "+answer.Message)
	}
	return nil
}
