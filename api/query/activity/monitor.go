package activity

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds the dependencies of a Monitor. All fields are required.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Gate    *admission.Gate
	Running *running.Table
	// Txs holds the transactions of the term that this node leads.
	Txs       *tx.Table
	Explainer *apierror.Explainer
	// Secret is the cluster's secret, from which the key of the fingerprints is derived.
	Secret []byte
}

// Monitor lists and terminates queries and transactions across the cluster. It is safe for concurrent use.
type Monitor struct {
	machine        *fsm.StateMachine
	node           *raft.Node
	gate           *admission.Gate
	running        *running.Table
	txs            *tx.Table
	explainer      *apierror.Explainer
	fingerprintKey []byte
	statistics     *Statistics
}

// New returns a monitor and registers its peer methods.
func New(c Config) *Monitor {
	m := &Monitor{
		machine: c.Machine, node: c.Node, gate: c.Gate, running: c.Running, txs: c.Txs, explainer: c.Explainer,
		fingerprintKey: fingerprintKey(c.Secret),
	}
	m.statistics = newStatistics(c, m.fingerprintKey)
	c.Node.HandleCall(methodQueries, tenancy.PermissionPeerQuery, m.serveQueries)
	c.Node.HandleCall(methodTransactions, tenancy.PermissionPeerQuery, m.serveTransactions)
	m.registerKill(byOperator)
	m.registerKill(byOwnKey)
	return m
}

// Statistics returns the statistics of query shapes.
func (m *Monitor) Statistics() *Statistics { return m.statistics }

// Watch cancels running queries whose tenant, database or API key has been removed or restricted (R20), or whose
// credential has expired. It also sweeps the statistics, and runs until ctx ends.
func (m *Monitor) Watch(ctx context.Context) {
	var seen *fsm.Registry
	var checked time.Time
	m.running.Watch(ctx, func() bool {
		now := m.machine.Registry()
		if time.Since(checked) >= time.Second { // expiry does not change the registry
			seen, checked = nil, time.Now()
			m.statistics.sweep(now, checked)
		}
		changed := now != seen
		seen = now
		return changed
	}, m.Recheck)
}

// Recheck authorizes a query in progress again. It uses the current registry, which is at least as recent as the one that
// admitted the query.
func (m *Monitor) Recheck(q running.Spec) error {
	registry := m.machine.Registry()
	// A statement on the system database has no name here.
	if q.DatabaseName != "" && !registry.Has(q.Tenant, q.Database) && !registry.Restored(q.Tenant, q.DatabaseName) {
		return fsm.ErrDatabaseUnknown
	}
	if q.KeyID == "" && q.Permission == tenancy.PermissionAnyKey { // a load with running.Owner.EndsWithTenant
		if account, exists := registry.Account(q.Tenant); exists && account.Status == tenancy.StatusSuspended {
			return tenancy.ErrTenantSuspended
		}
		return nil
	}
	return m.gate.Recheck(registry, q.KeyID, q.AuthVersion, q.Permission)
}

// fingerprintBytes is the length of a fingerprint before hex encoding.
const fingerprintBytes = 8

// Fingerprint returns a hash of a tenant's text that is equal on all nodes. The hash is keyed, so that the text cannot be
// recovered by guessing.
func (m *Monitor) Fingerprint(tenant tenancy.ID, text string) string {
	h := hmac.New(sha256.New, m.fingerprintKey)
	h.Write([]byte(tenant.String()))
	h.Write([]byte{0})
	h.Write([]byte(text))
	return hex.EncodeToString(h.Sum(nil)[:fingerprintBytes])
}

func fingerprintKey(secret []byte) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte("nexus query fingerprints 1"))
	return h.Sum(nil)
}

// queryID returns the cluster-wide id of the query or transaction that has the given number on this node.
func (m *Monitor) queryID(number uint64) string {
	return m.node.Self().ID + "." + strconv.FormatUint(number, 10)
}
