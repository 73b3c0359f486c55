package config

import (
	"net"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/mcp/embedding"
	"github.com/hivellm/nexus/tenancy"
)

// Node modes.
const (
	ModeCluster    = "cluster"
	ModeStandalone = "standalone"
)

// Defaults.
const (
	DefaultMaxBodyBytes    = 16 << 20
	DefaultMaxStaleness    = 10 * time.Second
	DefaultErasureDeadline = 24 * time.Hour
	DefaultTimeoutFactor   = 1.0
	DefaultAuditBytes      = 1 << 30
	// DefaultStandaloneListen and DefaultStandaloneName apply to standalone nodes.
	DefaultStandaloneListen = "127.0.0.1:15474"
	DefaultStandaloneName   = "standalone"
)

// Config is the configuration of a node. File paths are absolute or relative to the working directory.
type Config struct {
	Mode    string
	DataDir string
	Node    Node
	HTTP    HTTP
	Bolt    Bolt
	RPC     RPC
	Peer    Peer
	Gossip  Gossip
	Cluster Cluster
	Backup  Backup
	// TimeoutFactor scales Raft's timeouts.
	TimeoutFactor float64
	// ReadLease lets the leader answer strong reads without a round while the voters' promises last.
	ReadLease bool
	// AwaitJoin keeps a new cluster empty until it has joined as a cell.
	AwaitJoin bool
	// MaxStaleness is how long a node that lost contact with the leader keeps authorizing requests (R5).
	MaxStaleness time.Duration
	// Cypher is compatibility.cypher; "" = nexus.
	Cypher string
	// Isolation is compatibility.isolation; "" = serializable.
	Isolation string
	// LockWait is how long a statement waits for locks; 0 = the default, negative = no locks are taken.
	LockWait time.Duration
	// AuthRequired reports whether a request requires a key. It is always true in a cluster.
	AuthRequired bool
	// MemoryBudget is the memory limit for databases, in bytes; 0 = half of the machine's memory.
	MemoryBudget int64
	HiveHub      HiveHub
	Audit        Audit
	Log          Log
	// DiskReserve is the disk space that is kept in reserve, in bytes; 0 = the default of raft/reserve.
	DiskReserve int64
	// DiskStallLimit is how long a write to the Raft log may take before the node exits; 0 = the default of package raft.
	DiskStallLimit time.Duration
	// ErasureDeadline is how long deleted data may stay on the disk; 0 = the default.
	ErasureDeadline time.Duration
	// HealthListen is the address for balancers' checks; "" for none.
	HealthListen string
	// OAuth says which access tokens are accepted; see OAuthSettings.
	OAuth api.OAuthSettings
	// Embedders are the services for embeddings that agents may name.
	Embedders []embedding.Service
	// LoadCSV says what LOAD CSV may read on this node.
	LoadCSV loadcsv.Settings
	// SkipEntries are the indexes of log entries to skip at this start (--skip-entry); they cannot be set in a file.
	SkipEntries []uint64
	// DiscardStore lets the node delete its store for a snapshot even if the other voters are no majority (--discard-store).
	DiscardStore bool

	given map[string]source // the settings that are not left to their defaults, by key
	file  string            // the configuration file, "" if none
	base  string            // the folder that relative paths are resolved against
}

// Node identifies the node.
type Node struct{ Name string }

// HTTP configures the port for clients.
type HTTP struct {
	Listen                  string
	TLSCertFile, TLSKeyFile string
	Insecure                bool
	MaxBodyBytes            int64
	// MaxBodyBytesGiven is true if the setting is given, even with its default. No plan then allows more.
	MaxBodyBytesGiven bool
}

// Bolt configures the port for Neo4j's drivers.
type Bolt struct{ Listen, Advertise string }

// RPC configures the port for the binary mode of the npm SDK.
type RPC struct{ Listen string }

// portOff is the value of bolt.listen and rpc.listen that closes the port.
const portOff = "off"

// The distances of the usual ports from that of HTTP.
const (
	rpcOffset  = 1
	boltOffset = 4
)

// BoltListen returns the address to listen on, "" for none. named is false for the usual one.
func (c *Config) BoltListen() (address string, named bool) {
	return c.besideHTTP(c.Bolt.Listen, boltOffset)
}

// RPCListen is BoltListen for RPC. Its protocol has no TLS, so the usual address is always one of this machine only.
func (c *Config) RPCListen() (address string, named bool) {
	address, named = c.besideHTTP(c.RPC.Listen, rpcOffset)
	if host, port, err := net.SplitHostPort(address); err == nil && !named && !net.ParseIP(host).IsLoopback() {
		address = net.JoinHostPort("127.0.0.1", port)
	}
	return address, named
}

func (c *Config) besideHTTP(listen string, offset int) (address string, named bool) {
	switch listen {
	case portOff:
		return "", true
	case "":
		host, port, err := net.SplitHostPort(c.HTTP.Listen)
		number, notNumber := strconv.Atoi(port)
		if err != nil || notNumber != nil || number == 0 || number+offset > 65535 {
			return "", false
		}
		return net.JoinHostPort(host, strconv.Itoa(number+offset)), false
	}
	return listen, true
}

// Peer configures the port for other nodes.
type Peer struct {
	Listen, Advertise         string
	CertFile, KeyFile, CAFile string
}

// Gossip configures the port for gossip.
type Gossip struct{ Listen, KeyFile string }

// Cluster configures how a node creates or joins its cluster.
type Cluster struct {
	Bootstrap  bool
	Peers      []string
	Join       []string
	SecretFile string
	// TokenFile has a token with which a node without files fetches them.
	TokenFile string
	// SecretsDir has the secrets from which the node makes its own id and certificate. CertificateNames are further names in
	// that certificate.
	SecretsDir       string
	CertificateNames []string
	// StatefulSet names the StatefulSet of Kubernetes whose replicas are the members.
	StatefulSet string
}

// Backup configures scheduled backups, which are off without a Target, and the node's own archive of the log, which is off
// without an ArchiveDir.
type Backup struct {
	// Target is a folder or an s3:// URL.
	Target string
	// Schedule is an interval or a cron expression; "" means daily.
	Schedule  string
	Retention time.Duration
	// Archive says whether the log is archived in Target too.
	Archive    bool
	SecretFile string
	// Recipients are public keys of age, separated by spaces.
	Recipients                 string
	S3Endpoint, S3Region       string
	S3Addressing, S3Encryption string

	ArchiveDir       string
	ArchiveRetention time.Duration
}

// HiveHub configures the control plane, which is disabled without a URL. Zero values mean the defaults of api/admission/control.
type HiveHub struct {
	URL string
	// ServiceKeyFile has the key for HiveHub's API. ServiceKey is the key itself if the environment provides it.
	ServiceKeyFile string
	ServiceKey     tenancy.Secret
	// EventsSecretFile has the secret that signs pushed events; "" disables them.
	EventsSecretFile                        string
	Timeout, Poll, UsageEvery, Fresh, Stale time.Duration
	// Expired is what remains allowed after no contact with HiveHub for longer than Stale.
	Expired control.Policies
	// Retention is how long a deleted user's data is kept.
	Retention time.Duration
	// Contract is hivehub.ContractPublished or hivehub.ContractExtended; see EffectiveContract for "". Published and Gateway belong to the former.
	Contract  string
	Published control.Published
	Gateway   HubGateway

	allowSet bool // hivehub.allow was given
}

// Audit configures the audit log.
type Audit struct {
	Enabled  bool
	MaxBytes int64
}

// Log configures the node's log.
type Log struct {
	Level, Format string
	// SlowQuery is the time from which a query is logged, 0 for never; with SlowQueryText its text is logged too.
	SlowQuery     time.Duration
	SlowQueryText bool
}

// File returns the path of the configuration file, "" if none.
func (c *Config) File() string { return c.file }

func defaults() *Config {
	return &Config{
		Mode:            ModeCluster,
		HTTP:            HTTP{MaxBodyBytes: DefaultMaxBodyBytes},
		TimeoutFactor:   DefaultTimeoutFactor,
		Backup:          Backup{Retention: 7 * 24 * time.Hour, Archive: true, ArchiveRetention: 7 * 24 * time.Hour},
		ReadLease:       true,
		AuthRequired:    true,
		Cypher:          tenancy.CypherNexus.String(),
		Isolation:       tenancy.Serializable.String(),
		LoadCSV:         loadcsv.Settings{MaxBytes: loadcsv.DefaultMaxBytes, Timeout: loadcsv.DefaultTimeout},
		MaxStaleness:    DefaultMaxStaleness,
		ErasureDeadline: DefaultErasureDeadline,
		DiskStallLimit:  5 * time.Minute,
		Audit:           Audit{Enabled: true, MaxBytes: DefaultAuditBytes},
		Log:             Log{Level: "info", Format: "text", SlowQuery: time.Second},
	}
}
