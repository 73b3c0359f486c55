package config

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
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
// list of strings, as a file may have it. "" means not set. Secrets are not among them: the hub's
// are left out, and others are named as in SharedFiles.
func (c *Config) Shared() map[string]any {
	hub := c.HiveHub
	values := map[string]any{
		"auth.max_staleness":     c.MaxStaleness.String(),
		"erasure.deadline":       cmp.Or(c.ErasureDeadline, DefaultErasureDeadline).String(),
		"http.max_body_bytes":    sizeText(c.HTTP.MaxBodyBytes),
		"memory.budget":          sizeText(c.MemoryBudget),
		"raft.read_lease":        c.ReadLease,
		"raft.timeout_factor":    strconv.FormatFloat(c.TimeoutFactor, 'g', -1, 64),
		"hivehub.url":            strings.TrimRight(hub.URL, "/"),
		"oauth.issuer":           c.OAuth.Issuer,
		"audit.enabled":          c.Audit.Enabled,
		"auth.required":          c.AuthRequired,
		"transactions.lock_wait": lockWaitText(c.LockWait),
	}
	maps.Copy(values, c.sharedBackup())
	maps.Copy(values, c.sharedSources())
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
			"hivehub.contract":    hub.EffectiveContract(),
			"hivehub.timeout":     cmp.Or(hub.Timeout, hivehub.DefaultTimeout).String(),
			"hivehub.poll":        cmp.Or(hub.Poll, hivehub.DefaultPoll).String(),
			"hivehub.usage_every": cmp.Or(hub.UsageEvery, hivehub.DefaultUsageEvery).String(),
			"hivehub.fresh":       fresh.String(),
			"hivehub.stale":       cmp.Or(hub.Stale, max(hivehub.DefaultStale, fresh)).String(),
			"hivehub.expired":     hub.Expired.Items(),
			"tenant.retention":    cmp.Or(hub.Retention, control.DefaultRetention).String(),
		})
	}
	if hub.URL != "" && hub.EffectiveContract() != hivehub.ContractExtended {
		maps.Copy(values, hub.sharedPublished())
	}
	return values
}

// The names that an invitation gives to the files of secrets.
const backupSecretFile, embedderKeyFile = "backup.secret", "embedder-%d.key"

// SharedFile is a file with a secret that a setting of the cluster names.
type SharedFile struct{ Key, Name, Path string }

// SharedFiles returns those besides the hub's.
func (c *Config) SharedFiles() (files []SharedFile) {
	if c.Backup.SecretFile != "" {
		files = append(files, SharedFile{"backup.secret_file", backupSecretFile, c.Backup.SecretFile})
	}
	for i, service := range c.Embedders {
		if service.KeyFile != "" {
			files = append(files, SharedFile{"mcp.embedders", fmt.Sprintf(embedderKeyFile, i+1), service.KeyFile})
		}
	}
	return files
}

func (c *Config) sharedBackup() map[string]any {
	b := c.Backup
	if b.Target != "" && !storage.IsURL(b.Target) {
		b.Target = absolute(b.Target)
	}
	if b.SecretFile != "" {
		b.SecretFile = backupSecretFile
	}
	return map[string]any{
		"backup.target": b.Target, "backup.schedule": b.Schedule, "backup.retention": b.Retention.String(), "backup.archive": b.Archive,
		"backup.secret_file": b.SecretFile, "backup.recipients": append([]string{}, strings.Fields(b.Recipients)...),
		"backup.s3_endpoint": b.S3Endpoint, "backup.s3_region": b.S3Region, "backup.s3_addressing": b.S3Addressing, "backup.s3_encryption": b.S3Encryption,
		"backup.archive_dir": absolute(b.ArchiveDir), "backup.archive_retention": b.ArchiveRetention.String(),
	}
}

// sharedSources returns the settings of what queries and tools may read from outside.
func (c *Config) sharedSources() map[string]any {
	var networks, embedders []string
	for _, network := range c.LoadCSV.PrivateNetworks {
		networks = append(networks, network.String())
	}
	for i, service := range c.Embedders {
		if service.KeyFile != "" {
			service.KeyFile = " " + fmt.Sprintf(embedderKeyFile, i+1)
		}
		embedders = append(embedders, service.Name+" "+service.URL+" "+service.Model+service.KeyFile)
	}
	return map[string]any{
		"load_csv.dir": absolute(c.LoadCSV.Dir), "load_csv.hosts": append([]string(nil), c.LoadCSV.Hosts...), "load_csv.private_networks": networks,
		"load_csv.max_bytes": sizeText(c.LoadCSV.MaxBytes), "load_csv.timeout": c.LoadCSV.Timeout.String(), "mcp.embedders": embedders,
	}
}

// absolute returns a path that means the same in another node's configuration; "" for "".
func absolute(path string) string {
	if whole, err := filepath.Abs(path); path != "" && err == nil {
		return whole
	}
	return path
}

func lockWaitText(wait time.Duration) string {
	if wait < 0 {
		return "off"
	}
	return cmp.Or(wait, api.DefaultLockWait).String()
}

// SharedChanges returns those of Shared that do not have their default.
func (c *Config) SharedChanges() map[string]any {
	plain := defaults()
	plain.HiveHub.URL, plain.HiveHub.Contract = c.HiveHub.URL, c.HiveHub.EffectiveContract()
	values := c.Shared()
	usual := plain.Shared()
	usual["hivehub.url"], usual["hivehub.contract"] = "", ""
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
