package inspect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/hivehub"
)

// This file finds out which calls a HiveHub serves, how a cluster would understand the answers, and which settings
// follow. It makes only calls that change nothing.

// Results of a call.
const (
	HubServed = "served"
	NotFound  = "not found"
	Unusable  = "unusable"
	Failed    = "failed"
	NotCalled = "not called"
)

// HubCall is what became of one call.
type HubCall struct {
	Call string `json:"call"`
	// Origin is where the call is defined.
	Origin     string `json:"origin"`
	Result     string `json:"result"`
	Understood string `json:"understood"`
}

// HubReport is the outcome of a check.
type HubReport struct {
	Calls []HubCall `json:"calls"`
	// Settings are lines of [hivehub]; none if no contract works with this hub.
	Settings []string `json:"settings"`
}

// HubOptions say what to check.
type HubOptions struct{ URL, UserID string }

const ofSDK, ofNexus = "HiveHub's SDK", "our extension"

// CheckHub makes the calls, one after another. It tries the extended contract only if the published one does not work.
func CheckHub(ctx context.Context, client *hivehub.Client, o HubOptions) HubReport {
	r := HubReport{Settings: []string{}}
	url := fmt.Sprintf("url = %q", o.URL)
	if r.checkPublished(ctx, client, o.UserID) {
		r.Settings = []string{url, `contract = "published"`}
	} else if r.checkExtended(ctx, client) {
		r.Settings = []string{url, `contract = "extended"`}
	}
	return r
}

func (r *HubReport) checkPublished(ctx context.Context, client *hivehub.Client, userID string) (works bool) {
	database, err := client.Database(ctx, userID)
	limits := database.Limits
	works = r.add("GET /api/internal/nexus/users/{userId}/database", ofSDK, err,
		"max_nodes %v, max_relationships %v, max_storage_bytes %v; other limits from hivehub.plan; the hub has counted %s",
		limits.MaxNodes, limits.MaxRelationships, limits.MaxStorageBytes, database.Shown)

	keys, err := client.AccessKeys(ctx)
	working := 0
	for _, key := range keys {
		if key.Works(time.Now()) {
			working++
		}
	}
	works = r.add("GET /api/internal/access-keys", ofSDK, err, "%d keys, of which %d work", len(keys), working) && works

	const getKey = "GET /api/internal/access-keys/{keyId}"
	if len(keys) == 0 {
		r.Calls = append(r.Calls, HubCall{getKey, ofSDK, NotCalled, "the listing has no key to ask for"})
	} else {
		key, err := client.AccessKey(ctx, slices.Min(slices.Collect(maps.Keys(keys))))
		works = r.add(getKey, ofSDK, err, "key %s has the permissions %v; it works: %t", key.ID, key.Permissions, key.Works(time.Now())) && works
	}
	for _, call := range []string{"PUT /api/internal/nexus/users/{userId}/usage", "POST /api/internal/access-keys/generate", "DELETE /api/internal/access-keys/{keyId}"} {
		r.Calls = append(r.Calls, HubCall{call, ofSDK, NotCalled, "it would change the hub"})
	}
	return works
}

func (r *HubReport) checkExtended(ctx context.Context, client *hivehub.Client) (works bool) {
	users, err := client.Users(ctx, "")
	works = r.add("GET /api/internal/nexus/users", ofNexus, err, "%s", describePage(len(users.Rows), users.Refused))
	keys, err := client.Keys(ctx, "")
	return r.add("GET /api/internal/nexus/keys", ofNexus, err, "%s", describePage(len(keys.Rows), keys.Refused)) && works
}

// add adds a call, with how its response was understood unless it has failed. It reports whether the call is served.
func (r *HubReport) add(call, origin string, err error, understood string, arguments ...any) bool {
	row := HubCall{call, origin, HubServed, fmt.Sprintf(understood, arguments...)}
	switch {
	case err == nil:
	case errors.Is(err, hivehub.ErrNotFound):
		row.Result = NotFound
		row.Understood = "404: the hub lacks the route, or what was asked for"
	case errors.Is(err, hivehub.ErrSerialization):
		row.Result, row.Understood = Unusable, strings.Replace(err.Error(), ": "+call, "", 1)
	default:
		row.Result, row.Understood = Failed, strings.Replace(err.Error(), ": "+call, "", 1)
	}
	r.Calls = append(r.Calls, row)
	return err == nil
}

func describePage(rows int, refused []hivehub.RowError) string {
	text := fmt.Sprintf("%d rows on the first page", rows)
	if len(refused) > 0 {
		text += fmt.Sprintf(", and %d that are invalid: %v", len(refused), refused[0])
	}
	return text
}
