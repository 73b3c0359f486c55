package config

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/mcp/embedding"
	"github.com/hivellm/nexus/tenancy"
)

// setting is a row of the table. Values from the file, the environment and flags are all parsed by set.
type setting struct {
	key  string
	kind kind
	help string
	set  func(c *Config, text string) error
}

// kind is the type of a setting.
type kind uint8

const (
	kindText kind = iota
	kindBool
	kindList
	kindNumber   // a TOML integer, float or string
	kindDuration // a TOML string
	kindSize     // a TOML number of bytes, or a string with a unit
)

// settings is the table of all settings, in the order of the documentation.
var settings = []setting{
	{"mode", kindText, `"cluster" or "standalone"`, oneOf(func(c *Config) *string { return &c.Mode }, ModeCluster, ModeStandalone)},
	{"data_dir", kindText, "data directory of the node", path(func(c *Config) *string { return &c.DataDir })},
	{"node.name", kindText, "display name of the node", text(func(c *Config) *string { return &c.Node.Name })},
	{"http.listen", kindText, "host:port for clients", address(func(c *Config) *string { return &c.HTTP.Listen })},
	{"http.tls_cert_file", kindText, "TLS certificate for clients", path(func(c *Config) *string { return &c.HTTP.TLSCertFile })},
	{"http.tls_key_file", kindText, "private key of http.tls_cert_file", path(func(c *Config) *string { return &c.HTTP.TLSKeyFile })},
	{"http.insecure", kindBool, "allow HTTP without TLS on addresses other than loopback", boolean(func(c *Config) *bool { return &c.HTTP.Insecure })},
	{"health.listen", kindText, "host:port for balancers' checks, without a key or TLS (default: none)", address(func(c *Config) *string { return &c.HealthListen })},
	{"http.max_body_bytes", kindSize, "maximum size of a request body, such as 16MiB", maxBodyBytes},
	{"bolt.listen", kindText, `host:port for Neo4j's drivers, or "off" (default: the host of http.listen and its port + 4)`, addressOrOff(func(c *Config) *string { return &c.Bolt.Listen })},
	{"bolt.advertise", kindText, "host:port that drivers connect to", address(func(c *Config) *string { return &c.Bolt.Advertise })},
	{"rpc.listen", kindText, `host:port for the npm SDK, or "off" (default: loopback, the port of http.listen + 1)`, addressOrOff(func(c *Config) *string { return &c.RPC.Listen })},
	{"peer.listen", kindText, "host:port for other nodes", address(func(c *Config) *string { return &c.Peer.Listen })},
	{"peer.advertise", kindText, "host:port that other nodes connect to", address(func(c *Config) *string { return &c.Peer.Advertise })},
	{"peer.cert_file", kindText, "certificate of the node", path(func(c *Config) *string { return &c.Peer.CertFile })},
	{"peer.key_file", kindText, "private key of peer.cert_file", path(func(c *Config) *string { return &c.Peer.KeyFile })},
	{"peer.ca_file", kindText, "CA certificate of the cluster", path(func(c *Config) *string { return &c.Peer.CAFile })},
	{"gossip.listen", kindText, "host:port for gossip", address(func(c *Config) *string { return &c.Gossip.Listen })},
	{"gossip.key_file", kindText, "key that encrypts gossip", path(func(c *Config) *string { return &c.Gossip.KeyFile })},
	{"cluster.bootstrap", kindBool, "create a new cluster with the nodes of cluster.peers", boolean(func(c *Config) *bool { return &c.Cluster.Bootstrap })},
	{"cluster.peers", kindList, "peer addresses of all nodes of a new cluster", addresses(func(c *Config) *[]string { return &c.Cluster.Peers })},
	{"cluster.join", kindList, "peer addresses of a running cluster to join", addresses(func(c *Config) *[]string { return &c.Cluster.Join })},
	{"cluster.secret_file", kindText, "file with the cluster's secret", path(func(c *Config) *string { return &c.Cluster.SecretFile })},
	{"cluster.secrets_dir", kindText, "directory with the cluster's secrets, from which the node makes its own id and certificate", path(func(c *Config) *string { return &c.Cluster.SecretsDir })},
	{"cluster.certificate_names", kindList, "with cluster.secrets_dir: further host names and IP addresses in the node's certificate", certificateNames},
	{"cluster.statefulset", kindText, "with cluster.secrets_dir: the Kubernetes StatefulSet whose replicas are the members", text(func(c *Config) *string { return &c.Cluster.StatefulSet })},
	{"cluster.token_file", kindText, "file with a one-time token, with which a new node fetches its files into data_dir", path(func(c *Config) *string { return &c.Cluster.TokenFile })},
	{"backup.target", kindText, "directory or s3://BUCKET/PREFIX for scheduled backups (default: none)", backupTarget},
	{"backup.schedule", kindText, `interval such as "6h", cron expression in UTC, or "off" in a cluster that has had backups (default 24h)`, backupSchedule},
	{"backup.retention", kindDuration, "how far back a restore from the target can go (default 168h)", duration(func(c *Config) *time.Duration { return &c.Backup.Retention })},
	{"backup.archive", kindBool, "archive the log in the target too (default true)", boolean(func(c *Config) *bool { return &c.Backup.Archive })},
	{"backup.secret_file", kindText, "file with the passphrase or the age key that encrypts the target's files", path(func(c *Config) *string { return &c.Backup.SecretFile })},
	{"backup.recipients", kindList, "public age keys to which the target's files are encrypted", backupRecipients},
	{"backup.s3_endpoint", kindText, "URL of the S3-compatible server (default: $AWS_ENDPOINT_URL_S3, $AWS_ENDPOINT_URL, or AWS)", backupEndpoint},
	{"backup.s3_region", kindText, "region of the bucket (default: $AWS_REGION, or the bucket is asked)", text(func(c *Config) *string { return &c.Backup.S3Region })},
	{"backup.s3_addressing", kindText, `where requests name the bucket: "auto" (default), "path" or "virtual"`, backupAddressing},
	{"backup.s3_encryption", kindText, "server-side encryption: AES256, aws:kms or aws:kms=KEY (default: the bucket's)", backupEncryption},
	{"backup.archive_dir", kindText, "directory in which the log is archived, for restores to any moment (default: none)", path(func(c *Config) *string { return &c.Backup.ArchiveDir })},
	{"backup.archive_retention", kindDuration, "how long the archive is kept (default 168h)", duration(func(c *Config) *time.Duration { return &c.Backup.ArchiveRetention })},
	{"cell.await_join", kindBool, "create no tenant until this cluster has joined as a cell (default false)", boolean(func(c *Config) *bool { return &c.AwaitJoin })},
	{"raft.read_lease", kindBool, "serve strong reads under a leader lease, which relies on bounded clock drift (default true)", boolean(func(c *Config) *bool { return &c.ReadLease })},
	{"raft.timeout_factor", kindNumber, "factor for Raft's timeouts, 0.1 to 100", factor(func(c *Config) *float64 { return &c.TimeoutFactor })},
	{"compatibility.cypher", kindText, `the form of element ids, "nexus" (default) or "neo4j": standalone, and in new tenants`, oneOf(func(c *Config) *string { return &c.Cypher }, "nexus", "neo4j")},
	{"compatibility.isolation", kindText, `isolation of transactions, "serializable" (default) or "read-committed": standalone, and in new tenants`, oneOf(func(c *Config) *string { return &c.Isolation }, "serializable", "read-committed")},
	{"transactions.lock_wait", kindDuration, `how long a statement waits for the locks of transactions, or "off" (default 5s)`, lockWait},
	{"load_csv.dir", kindText, "directory with a directory for each tenant, named by its id, that LOAD CSV may read (default: none)", path(func(c *Config) *string { return &c.LoadCSV.Dir })},
	{"load_csv.hosts", kindList, `hosts that LOAD CSV may download from, each as "[http://]HOST[:PORT]" (default: none)`, loadHosts},
	{"load_csv.private_networks", kindList, "private networks in which those hosts may be, such as 10.1.0.0/16 (default: none)", loadNetworks},
	{"load_csv.max_bytes", kindSize, "maximum size of the files that a tenant loads at a time, compressed and uncompressed (default 2GiB)", size(func(c *Config) *int64 { return &c.LoadCSV.MaxBytes })},
	{"load_csv.timeout", kindDuration, "how long a statement waits for its files (default 15m)", duration(func(c *Config) *time.Duration { return &c.LoadCSV.Timeout })},
	{"memory.budget", kindSize, "memory limit for databases, such as 4GiB (default: half of the machine's memory)", budget},
	{"disk.reserve", kindSize, "disk space kept in reserve; writes that add data are rejected when less than this is free in addition (default: 256MiB, at most a tenth of the disk)", size(func(c *Config) *int64 { return &c.DiskReserve })},
	{"disk.stall_limit", kindDuration, "how long the node waits for a write to its log before it exits (default 5m)", duration(func(c *Config) *time.Duration { return &c.DiskStallLimit })},
	{"erasure.deadline", kindDuration, "how long deleted or overwritten data may stay on this node's disk (default 24h)", duration(func(c *Config) *time.Duration { return &c.ErasureDeadline })},
	{"audit.enabled", kindBool, "write an audit log (cluster mode; default true)", boolean(func(c *Config) *bool { return &c.Audit.Enabled })},
	{"audit.max_bytes", kindSize, "maximum size of the audit log, such as 1GiB; the oldest records are deleted first", size(func(c *Config) *int64 { return &c.Audit.MaxBytes })},
	{"auth.max_staleness", kindDuration, "how long a node without a leader keeps authorizing requests", duration(func(c *Config) *time.Duration { return &c.MaxStaleness })},
	{"auth.required", kindBool, "require a key for each request (default: true); only a standalone node on loopback may do without", boolean(func(c *Config) *bool { return &c.AuthRequired })},
	{"hivehub.url", kindText, "base URL of HiveHub (default: no HiveHub)", text(func(c *Config) *string { return &c.HiveHub.URL })},
	{"hivehub.contract", kindText, `which calls are made: "published" or "extended" (default: the one that the cluster's data came from, and "published" in a new cluster)`, oneOf(func(c *Config) *string { return &c.HiveHub.Contract }, hivehub.ContractExtended, hivehub.ContractPublished)},
	{"hivehub.service_key_file", kindText, "file with the key for HiveHub's API", serviceKeyFile},
	{"hivehub.events_secret_file", kindText, "file with the secret that signs HiveHub's events", path(func(c *Config) *string { return &c.HiveHub.EventsSecretFile })},
	{"hivehub.timeout", kindDuration, "time limit of one call to HiveHub (default 10s)", duration(func(c *Config) *time.Duration { return &c.HiveHub.Timeout })},
	{"hivehub.poll", kindDuration, "how often keys and an active user's limits are read (default 60s, and 10s in the extended contract)", duration(func(c *Config) *time.Duration { return &c.HiveHub.Poll })},
	{"hivehub.usage_every", kindDuration, "how often usage is reported (default 60s)", duration(func(c *Config) *time.Duration { return &c.HiveHub.UsageEvery })},
	{"hivehub.fresh", kindDuration, "maximum age of HiveHub's data in normal operation (default 60s)", duration(func(c *Config) *time.Duration { return &c.HiveHub.Fresh })},
	{"hivehub.stale", kindDuration, "maximum age until which the last known limits apply (default 24h)", duration(func(c *Config) *time.Duration { return &c.HiveHub.Stale })},
	{"hivehub.expired", kindList, `what is allowed after hivehub.stale: "read", "write" or "refuse", also per plan as "<plan>=<policy>" (default read)`, expired},
	{"hivehub.rate", kindNumber, "published contract: calls to HiveHub per second, of the whole cluster (default 10)", callRate},
	{"hivehub.plan", kindText, "published contract: plan with the limits that HiveHub omits (default free)", hubPlan},
	{"hivehub.gateway_secret_file", kindText, "published contract: file with the secret that authenticates HiveHub's gateway", path(func(c *Config) *string { return &c.HiveHub.Gateway.SecretFile })},
	{"hivehub.gateway_ca_file", kindText, "published contract: CA of the client certificate that authenticates HiveHub's gateway", path(func(c *Config) *string { return &c.HiveHub.Gateway.CAFile })},
	{"hivehub.gateway_name", kindText, "published contract: DNS name in that client certificate", text(func(c *Config) *string { return &c.HiveHub.Gateway.Name })},
	{"hivehub.allow", kindList, `published contract: the most that the gateway's users and HiveHub's keys may do, also as "<access key id>=<permissions>" (default all)`, hubAllow},
	{"hivehub.report_usage", kindBool, "published contract: send usage to HiveHub (default true)", reportUsage},
	{"tenant.retention", kindDuration, "how long a deleted user's data is kept (default 168h)", duration(func(c *Config) *time.Duration { return &c.HiveHub.Retention })},
	{"oauth.issuer", kindText, "URL of the OAuth issuer whose access tokens are accepted (default: none are)", text(func(c *Config) *string { return &c.OAuth.Issuer })},
	{"oauth.jwks_url", kindText, "URL of the issuer's signing keys (default: from its metadata)", text(func(c *Config) *string { return &c.OAuth.KeysURL })},
	{"oauth.resource", kindText, "URL under which clients reach /mcp", text(func(c *Config) *string { return &c.OAuth.Resource })},
	{"oauth.audience", kindText, "what a token's aud must include (default: oauth.resource)", text(func(c *Config) *string { return &c.OAuth.Audience })},
	{"oauth.metadata_url", kindText, "URL of the document that nexus oauth metadata prints", text(func(c *Config) *string { return &c.OAuth.MetadataURL })},
	{"oauth.scopes", kindList, "scopes that clients are told to ask for (default: nexus.read, nexus.write, nexus.memory)", oauthScopes},
	{"oauth.tenant_claim", kindText, "claim that names the tenant", text(func(c *Config) *string { return &c.OAuth.TenantClaim })},
	{"oauth.tenant_by", kindText, `what that claim holds: "id" (default), "name", or HiveHub's "user"`, text(func(c *Config) *string { return &c.OAuth.TenantBy })},
	{"oauth.permissions_claim", kindText, "claim with the permissions, or several with commas between them (default scope)", text(func(c *Config) *string { return &c.OAuth.PermissionsClaim })},
	{"oauth.databases_claim", kindText, "claim that binds each token to databases (default: none)", text(func(c *Config) *string { return &c.OAuth.DatabasesClaim })},
	{"oauth.memory_scope_claim", kindText, "claim that binds each token to a scope of the agents' memory (default: none)", text(func(c *Config) *string { return &c.OAuth.MemoryScopeClaim })},
	{"oauth.data_role_claim", kindText, "claim with each token's data role, or * for all data (default: none)", text(func(c *Config) *string { return &c.OAuth.DataRoleClaim })},
	{"oauth.attribute_claims", kindText, "claims that become attributes for that role, with commas between them (default: none)", text(func(c *Config) *string { return &c.OAuth.AttributeClaims })},
	{"oauth.accept_at_hash", kindBool, "accept tokens with at_hash: Dex's access tokens, but also ID tokens (default false)", boolean(func(c *Config) *bool { return &c.OAuth.AcceptAtHash })},
	{"mcp.embedders", kindList, `services for embeddings that agents may name, each as "NAME URL MODEL [KEY_FILE]"`, embedders},
	{"log.level", kindText, "debug, info, warn or error", oneOf(func(c *Config) *string { return &c.Log.Level }, "debug", "info", "warn", "error")},
	{"log.slow_query", kindDuration, `log queries that take this long, or "off" (default 1s)`, slowQuery},
	{"log.slow_query_text", kindBool, "log the text of slow queries too, which may hold tenants' data", boolean(func(c *Config) *bool { return &c.Log.SlowQueryText })},
	{"log.format", kindText, "text or json", oneOf(func(c *Config) *string { return &c.Log.Format }, "text", "json")},
}

// lookup returns the setting of a key.
func lookup(key string) (setting, bool) {
	i := slices.IndexFunc(settings, func(s setting) bool { return s.key == key })
	if i < 0 {
		return setting{}, false
	}
	return settings[i], true
}

// aliases are variable names of other products for our settings; our own variables override them.
// unit is appended to the variable's value.
var aliases = []struct{ variable, key, unit string }{
	{"HIVEHUB_CLOUD_BASE_URL", "hivehub.url", ""},
	{"HIVEHUB_CLOUD_TIMEOUT", "hivehub.timeout", "s"},
}

// serviceKeyVariable contains the service key itself, not a file name; HiveHub's own SDK uses the same name.
const serviceKeyVariable = "HIVEHUB_CLOUD_SERVICE_API_KEY"

// serviceKeyFile sets hivehub.service_key_file, which overrides a key from elsewhere.
func serviceKeyFile(c *Config, text string) error {
	c.HiveHub.ServiceKey = tenancy.Secret{}
	return path(func(c *Config) *string { return &c.HiveHub.ServiceKeyFile })(c, text)
}

func addressOrOff(field func(*Config) *string) func(*Config, string) error {
	return func(c *Config, text string) error {
		if text == portOff {
			*field(c) = text
			return nil
		}
		return address(field)(c, text)
	}
}

func slowQuery(c *Config, text string) error {
	if text == "off" {
		c.Log.SlowQuery = 0
		return nil
	}
	return duration(func(c *Config) *time.Duration { return &c.Log.SlowQuery })(c, text)
}

func lockWait(c *Config, text string) error {
	if text == "off" {
		c.LockWait = -1
		return nil
	}
	return duration(func(c *Config) *time.Duration { return &c.LockWait })(c, text)
}

func embedders(c *Config, text string) error {
	c.Embedders = nil
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		service, err := embedding.Parse(item)
		if err == nil {
			err = path(func(*Config) *string { return &service.KeyFile })(c, service.KeyFile)
		}
		if err != nil {
			return err
		}
		c.Embedders = append(c.Embedders, service)
	}
	return nil
}

func expired(c *Config, text string) error {
	policies, err := control.ParsePolicies(strings.Split(text, ","))
	if err != nil {
		return err
	}
	c.HiveHub.Expired = policies
	return nil
}

// environment returns the name of the setting's environment variable.
func (s setting) environment() string {
	return "NEXUS_" + strings.ToUpper(strings.ReplaceAll(s.key, ".", "_"))
}

func text(of func(*Config) *string) func(*Config, string) error {
	return func(c *Config, text string) error {
		*of(c) = text
		return nil
	}
}

// path refuses URLs, and resolves relative paths of a configuration file against the file's folder.
func path(of func(*Config) *string) func(*Config, string) error {
	return func(c *Config, text string) error {
		if err := input.CheckLocalPath(text); err != nil {
			return err
		}
		if text != "" && !filepath.IsAbs(text) {
			text = filepath.Join(c.base, text)
		}
		*of(c) = text
		return nil
	}
}

func oneOf(of func(*Config) *string, words ...string) func(*Config, string) error {
	return func(c *Config, text string) error {
		if !slices.Contains(words, text) {
			return fmt.Errorf("unknown value %q: use %s", text, strings.Join(words, ", "))
		}
		*of(c) = text
		return nil
	}
}

func address(of func(*Config) *string) func(*Config, string) error {
	return func(c *Config, text string) error {
		if err := checkAddress(text); err != nil {
			return err
		}
		*of(c) = text
		return nil
	}
}

func addresses(of func(*Config) *[]string) func(*Config, string) error {
	return func(c *Config, text string) error {
		list := []string{}
		for item := range strings.SplitSeq(text, ",") {
			item = strings.TrimSpace(item)
			if item == "" {
				continue
			}
			if err := checkAddress(item); err != nil {
				return err
			}
			list = append(list, item)
		}
		*of(c) = list
		return nil
	}
}

func checkAddress(text string) error {
	_, port, err := net.SplitHostPort(text)
	if err != nil {
		return fmt.Errorf("invalid address %q: use host:port", text)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("invalid port in %q: use 0 to 65535", text)
	}
	return nil
}

func boolean(of func(*Config) *bool) func(*Config, string) error {
	return func(c *Config, text string) error {
		switch text {
		case "true":
			*of(c) = true
		case "false":
			*of(c) = false
		default:
			return fmt.Errorf("invalid value %q: use true or false", text)
		}
		return nil
	}
}

func duration(of func(*Config) *time.Duration) func(*Config, string) error {
	return func(c *Config, text string) error {
		d, err := time.ParseDuration(text)
		if err != nil || d <= 0 {
			return fmt.Errorf("invalid duration %q: use a value such as \"10s\"", text)
		}
		*of(c) = d
		return nil
	}
}

func factor(of func(*Config) *float64) func(*Config, string) error {
	return func(c *Config, text string) error {
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || !(f >= 0.1 && f <= 100) {
			return fmt.Errorf("invalid value %q: use a number from 0.1 to 100", text)
		}
		*of(c) = f
		return nil
	}
}

func size(of func(*Config) *int64) func(*Config, string) error {
	return func(c *Config, text string) error {
		bytes, err := parseSize(text)
		if err != nil {
			return err
		}
		*of(c) = bytes
		return nil
	}
}

// maxBodyBytes sets http.max_body_bytes.
func maxBodyBytes(c *Config, text string) error {
	c.HTTP.MaxBodyBytesGiven = true
	return size(func(c *Config) *int64 { return &c.HTTP.MaxBodyBytes })(c, text)
}

// MinMemoryBudget is the minimum of memory.budget.
const MinMemoryBudget = 16 << 20

// budget sets memory.budget.
func budget(c *Config, text string) error {
	bytes, err := parseSize(text)
	if err != nil {
		return err
	}
	if bytes < MinMemoryBudget {
		return fmt.Errorf("%q is less than the minimum of %d MiB", text, MinMemoryBudget>>20)
	}
	c.MemoryBudget = bytes
	return nil
}

// sizeUnits are the units of a size, longer ones first.
var sizeUnits = []struct {
	ending string
	bytes  int64
}{{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"B", 1}, {"", 1}}

// maxSize bounds a size so that sums of sizes do not overflow.
const maxSize = 1 << 50

// ParseSize returns the bytes of a size as settings write it, such as "64MiB".
func ParseSize(text string) (int64, error) { return parseSize(text) }

func parseSize(text string) (int64, error) {
	for _, unit := range sizeUnits {
		number, ok := strings.CutSuffix(text, unit.ending)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
		if err != nil || n <= 0 || n > maxSize/unit.bytes {
			break
		}
		return n * unit.bytes, nil
	}
	return 0, fmt.Errorf("invalid size %q: use a value such as \"64MiB\" (B, KiB, MiB or GiB)", text)
}
