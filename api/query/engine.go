package query

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/api/internal/staging"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// planCacheBytes bounds the cache of prepared queries, which holds texts and plans but no data.
const planCacheBytes = 64 << 20

// Config holds what an engine depends on. All fields are required.
type Config struct {
	Machine *fsm.Machine
	Node    *raft.Node
	Leader  *leader.Leader
	Gate    *admission.Gate
	Group   *members.Group
	Lanes   *lane.Lanes
	Txs     *tx.Table // those of the term that this node leads
	Reads   *tx.Table // held transactions that have only read, on this node
	Running *running.Table
	Sealer  *bookmark.Sealer
	// Secret and ClusterID are the cluster's; transaction ids are sealed with both.
	Secret    []byte
	ClusterID string
	// MaxStaleness is auth.max_staleness: the greatest age of a local read (R5).
	MaxStaleness time.Duration
	Explainer    *refusal.Explainer
	Databases    Databases
	// Files says what LOAD CSV may read; the zero value is valid.
	Files FileSettings
}

// Databases creates and drops databases. Errors are *refusal.Error.
type Databases interface {
	AddDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error
	DropDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error
}

// Engine runs queries. It is safe for concurrent use.
type Engine struct {
	*refusal.Explainer
	machine      *fsm.Machine
	node         *raft.Node
	leader       *leader.Leader
	gate         *admission.Gate
	group        *members.Group
	lanes        *lane.Lanes
	txs          *tx.Table
	reads        *tx.Table
	held         atomic.Uint64 // numbers the transactions in reads
	conflicts    atomic.Uint64
	abandoned    chan abandoned
	txIDs        *tx.Sealer
	running      *running.Table
	sealer       *bookmark.Sealer
	plans        *cypher.Cache
	maxStaleness time.Duration
	databases    Databases
	staging      *staging.Store
	offered      offeredFiles
	// fingerprintKey keys the hashes that identify query texts without revealing them.
	fingerprintKey []byte
}

// New returns an engine and registers its calls.
func New(c Config) (*Engine, error) {
	ids, err := tx.NewSealer(c.Secret, c.ClusterID)
	if err != nil {
		return nil, err
	}
	e := &Engine{
		Explainer: c.Explainer, machine: c.Machine, node: c.Node, leader: c.Leader, gate: c.Gate, group: c.Group, lanes: c.Lanes,
		txs: c.Txs, reads: c.Reads, abandoned: make(chan abandoned, maxAbandoned), txIDs: ids, running: c.Running, sealer: c.Sealer, plans: cypher.NewCache(planCacheBytes),
		maxStaleness: c.MaxStaleness, databases: c.Databases, fingerprintKey: fingerprintKey(c.Secret),
	}
	if e.staging, err = staging.NewStore(c.Files, e.checkOwnDisk); err != nil {
		return nil, err
	}
	c.Node.HandleStream(methodFile, tenancy.FunctionPeerForward, e.serveFile)
	c.Node.HandleStream(MethodCypher, tenancy.FunctionPeerForward, e.serveCypher)
	c.Node.HandleStream(MethodTx, tenancy.FunctionPeerForward, e.serveTx)
	c.Node.HandleCall(methodQueries, tenancy.FunctionPeerQuery, e.serveQueries)
	c.Node.HandleCall(methodTransactions, tenancy.FunctionPeerQuery, e.serveTransactions)
	e.serveKills(byOperator)
	e.serveKills(byOwnKey)
	return e, nil
}

// checkOwnDisk returns an error while this node's disk is short of space.
func (e *Engine) checkOwnDisk() error {
	if e.node.DiskState().Short() {
		return e.node.CheckDisks()
	}
	return nil
}

// Plans returns the number of prepared queries in the cache.
func (e *Engine) Plans() int { return e.plans.Len() }
