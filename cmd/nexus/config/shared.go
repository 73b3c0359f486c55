package config

import (
	"cmp"
	"maps"
	"reflect"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// sharedFile, in the data directory, has the settings of an invitation. Package provision writes it.
const sharedFile = "cluster.toml"

// TenantSettings returns [compatibility] as a tenant has it, with a value for each setting.
func (c *Config) TenantSettings() tenancy.Settings {
	cypher, _ := tenancy.ParseCypher(c.Cypher) // the values were checked, and "" gives the default
	isolation, _ := tenancy.ParseIsolation(c.Isolation)
	return tenancy.Settings{Cypher: &cypher, Isolation: &isolation}
}

// Shared returns the effective values of the settings that must be equal on all nodes, by key: each a string, a bool or a
// list of strings, as a file may have it. "" means not set. The hub's secrets are not among them.
func (c *Config) Shared() map[string]any {
	hub := c.HiveHub
	values := map[string]any{
		"auth.max_staleness":  c.MaxStaleness.String(),
		"erasure.deadline":    cmp.Or(c.ErasureDeadline, DefaultErasureDeadline).String(),
		"http.max_body_bytes": sizeText(c.HTTP.MaxBodyBytes),
		"memory.budget":       sizeText(c.MemoryBudget),
		"raft.read_lease":     c.ReadLease,
		"raft.timeout_factor": strconv.FormatFloat(c.TimeoutFactor, 'g', -1, 64),
		"hivehub.url":         strings.TrimRight(hub.URL, "/"),
		"oauth.issuer":        c.OAuth.Issuer,
	}
	tenants := c.TenantSettings().WithoutDefaults() // earlier releases do not know the keys
	if tenants.Cypher != nil {
		values["compatibility.cypher"] = c.Cypher
	}
	if tenants.Isolation != nil {
		values["compatibility.isolation"] = c.Isolation
	}
	if c.OAuth.Issuer != "" {
		maps.Copy(values, c.sharedOAuth())
	}
	if hub.URL != "" {
		fresh := cmp.Or(hub.Fresh, hivehub.DefaultFresh)
		maps.Copy(values, map[string]any{
			"hivehub.contract":    cmp.Or(hub.Contract, hivehub.ContractExtended),
			"hivehub.poll":        cmp.Or(hub.Poll, hivehub.DefaultPoll).String(),
			"hivehub.usage_every": cmp.Or(hub.UsageEvery, hivehub.DefaultUsageEvery).String(),
			"hivehub.fresh":       fresh.String(),
			"hivehub.stale":       cmp.Or(hub.Stale, max(hivehub.DefaultStale, fresh)).String(),
			"hivehub.expired":     hub.Expired.Items(),
			"tenant.retention":    cmp.Or(hub.Retention, control.DefaultRetention).String(),
		})
	}
	if hub.Contract == hivehub.ContractPublished {
		maps.Copy(values, hub.sharedPublished())
	}
	return values
}

// SharedChanges returns those of Shared that do not have their default.
func (c *Config) SharedChanges() map[string]any {
	plain := defaults()
	plain.HiveHub.URL, plain.HiveHub.Contract = c.HiveHub.URL, c.HiveHub.Contract
	values, usual := c.Shared(), plain.Shared()
	usual["hivehub.url"], usual["hivehub.contract"] = "", hivehub.ContractExtended
	if c.HTTP.MaxBodyBytesGiven {
		delete(usual, "http.max_body_bytes")
	}
	maps.DeleteFunc(values, func(key string, value any) bool { return reflect.DeepEqual(value, usual[key]) })
	return values
}

// sizeText formats a size with the largest unit that divides it; "" for 0.
func sizeText(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	best, ending := int64(1), "B"
	for _, unit := range sizeUnits {
		if unit.bytes > best && bytes%unit.bytes == 0 {
			best, ending = unit.bytes, unit.ending
		}
	}
	return strconv.FormatInt(bytes/best, 10) + ending
}
