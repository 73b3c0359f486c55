// Package hubcheck finds out which calls a HiveHub serves, how a cluster would understand the answers, and which settings
// follow. It makes only calls that change nothing.
package hubcheck

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Results of a call.
const (
	Served    = "served"
	NotFound  = "not found"
	Unusable  = "unusable"
	Failed    = "failed"
	NotCalled = "not called"
)

// Call is what became of one call.
type Call struct {
	Call string `json:"call"`
	// Origin is how much of the call HiveHub has published.
	Origin     string `json:"origin"`
	Result     string `json:"result"`
	Understood string `json:"understood"`
}

// Report is the outcome of a check.
type Report struct {
	Calls []Call `json:"calls"`
	// Settings are lines of [hivehub]; none if no contract works with this hub.
	Settings []string `json:"settings"`
}

// Options say what to check.
type Options struct {
	URL, UserID string
	// Key is a key of the user; its zero value skips the validation.
	Key hivehub.AccessKey
}

// Run makes the calls, one after another.
func Run(ctx context.Context, client *hivehub.Client, o Options) (r Report) {
	const internal = "/api/internal/nexus"
	add := func(call, origin, understood string, err error) bool {
		r.Calls = append(r.Calls, callOf(call, origin, understood, err))
		return err == nil
	}
	add("GET /health", "published", "the hub is up", client.Health(ctx))
	databases, err := client.UserLimits(ctx, hivehub.RouteDatabases, o.UserID)
	byDatabases := add("GET "+internal+"/user/{userId}/databases", "published", describeQuota(&databases), err)
	quota, err := client.UserLimits(ctx, hivehub.RouteQuota, o.UserID)
	byQuota := add("GET "+internal+"/user/{userId}/quota", "path published, answer guessed", describeQuota(&quota), err)
	users, err := client.Users(ctx, "")
	feeds := add("GET "+internal+"/users", "our extension", describePage(len(users.Rows), users.Refused), err)
	keys, err := client.Keys(ctx, "")
	feeds = add("GET "+internal+"/keys", "our extension", describePage(len(keys.Rows), keys.Refused), err) && feeds

	const validate, guessedAnswer = "POST /v1/access-keys/validate", "request published, answer guessed"
	validates := false
	if o.Key.ID == "" {
		r.Calls = append(r.Calls, Call{validate, guessedAnswer, NotCalled, "it needs a key of the user: --access-key-file"})
	} else {
		key, err := client.ValidateKey(ctx, o.Key)
		if err == nil && key.UserID != o.UserID {
			err = fmt.Errorf("%w: the key belongs to the user %q", hivehub.ErrWrongTenant, key.UserID)
		}
		validates = add(validate, guessedAnswer, describeKey(&key), err)
	}
	r.Calls = append(r.Calls, Call{"POST " + internal + "/usage/update", "path published, body guessed", NotCalled, "it would change the hub"})

	r.Settings = []string{}
	switch url := fmt.Sprintf("url = %q", o.URL); {
	case feeds:
		r.Settings = []string{url, `contract = "extended"`}
	case byQuota && (!byDatabases || tells(&quota) > tells(&databases)):
		r.Settings = append([]string{url}, publishedSettings(hivehub.RouteQuota, &quota, validates)...)
	case byDatabases:
		r.Settings = append([]string{url}, publishedSettings(hivehub.RouteDatabases, &databases, validates)...)
	}
	return r
}

func callOf(call, origin, understood string, err error) Call {
	switch {
	case err == nil:
		return Call{call, origin, Served, understood}
	case errors.Is(err, hivehub.ErrNotFound):
		return Call{call, origin, NotFound, "404: the hub lacks the route, or what was asked for"}
	case errors.Is(err, hivehub.ErrKeyRejected):
		return Call{call, origin, Failed, "the hub refused the access key or the service key"}
	case errors.Is(err, hivehub.ErrSerialization):
		return Call{call, origin, Unusable, strings.Replace(err.Error(), ": "+call, "", 1)}
	}
	return Call{call, origin, Failed, strings.Replace(err.Error(), ": "+call, "", 1)}
}

// namedLimits returns the limits that a quota has, by their names in a cluster.
func namedLimits(q *hivehub.Quota) (list []string) {
	l := q.Limits()
	for _, limit := range []struct {
		name  string
		value tenancy.Limit
	}{
		{"max_nodes", l.MaxNodes}, {"max_relationships", l.MaxRelationships}, {"max_storage_bytes", l.MaxStorageBytes}, {"max_databases", l.MaxDatabases},
		{"requests_per_second", l.RequestsPerSecond}, {"burst", l.Burst}, {"requests_per_month", l.RequestsPerMonth}, {"writes_per_month", l.WritesPerMonth},
		{"max_query_ms", l.MaxQueryMs}, {"max_result_rows", l.MaxResultRows}, {"max_query_memory_bytes", l.MaxQueryMemoryBytes},
	} {
		if !limit.value.Absent() {
			list = append(list, limit.name+" "+limit.value.String())
		}
	}
	return list
}

func knownPlan(q *hivehub.Quota) bool {
	_, err := tenancy.LookupPlan(q.Plan)
	return err == nil
}

// tells counts what an answer says.
func tells(q *hivehub.Quota) int {
	count := len(namedLimits(q))
	if knownPlan(q) {
		count++
	}
	if q.Status != "" {
		count++
	}
	return count
}

func describeQuota(q *hivehub.Quota) string {
	parts, rest := []string{"no plan", "no status: active"}, "hivehub.plan"
	if q.Plan != "" {
		parts[0], rest = "plan "+q.Plan+" (not a default plan)", "that plan if the cluster has it, or hivehub.plan"
	}
	if knownPlan(q) {
		parts[0], rest = "plan "+q.Plan, "the plan"
	}
	if q.Status != "" {
		parts[1] = string(q.Status)
	}
	text := strings.Join(append(parts, namedLimits(q)...), ", ")
	if !q.Limits().Resolved() {
		text += "; other limits from " + rest
	}
	return text
}

func describePage(rows int, refused []hivehub.RowError) string {
	text := fmt.Sprintf("%d rows on the first page", rows)
	if len(refused) > 0 {
		text += fmt.Sprintf(", and %d that are invalid: %v", len(refused), refused[0])
	}
	return text
}

func describeKey(key *hivehub.ValidatedKey) string {
	id, permissions := "no key id", "all permissions of a tenant"
	if key.HubID != "" {
		id = "key id " + key.HubID
	}
	if !key.Functions.Absent() {
		permissions = fmt.Sprint("only ", key.Functions.Names())
	}
	return fmt.Sprintf("user %s, %s, %s", key.UserID, id, permissions)
}

func publishedSettings(route string, q *hivehub.Quota, validates bool) []string {
	lines := []string{`contract = "published"`, fmt.Sprintf("limits_route = %q", route)}
	if !knownPlan(q) {
		lines = append(lines, `plan = "free" # every user gets the limits that the hub omits from this plan`)
	}
	if validates {
		return append(lines, "validate_keys = true")
	}
	return append(lines, "# validate_keys = true, once --access-key-file shows that it works")
}
