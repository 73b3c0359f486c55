package members

import (
	"log/slog"
	"sync/atomic"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what a group depends on. A field is required unless its comment says otherwise.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Leader  *leader.Leader
	Gate    *admission.Gate
	// Transactions returns the number of open transactions on this node, Unsettled that of tenants whose spending here is
	// not completely in the ledger yet.
	Transactions, Unsettled func() int
	// AuditPending reports whether this node still has audit records to hand over; nil for never.
	AuditPending func() bool
	// Renew stores and uses renewed certificates; nil on a node that has none.
	Renew func(certificatePEM, authorityPEM []byte) error
	// Settings are compared with the other members'. Hub is nil unless this node has HiveHub.
	Settings Settings
	Hub      *control.Plane
	// Record writes an event to the audit log.
	Record func(audit.Record)
	Logger *slog.Logger
}

// Group is the cluster's members as this node sees them. It is safe for concurrent use.
type Group struct {
	config   Config
	requests atomic.Int64 // in progress, from clients and from other nodes
	watch    settingsWatch
	settings atomic.Pointer[Settings] // config.Settings, until SetSharedSettings replaces them

	transfer               operation.Operation[string, struct{}]
	drain, undrain, remove operation.Operation[string, string]
	upgrade                operation.Operation[struct{}, uint32]
}

// New returns a group and registers its calls.
func New(c Config) *Group {
	g := &Group{config: c}
	g.SetSharedSettings(c.Settings)
	c.Node.HandleCall(methodWork, tenancy.PermissionPeerDrain, g.serveWork)
	c.Node.HandleCall(methodCertificate, tenancy.PermissionPeerStatus, g.serveCertificate)
	c.Node.HandleCall(methodSettings, tenancy.PermissionPeerStatus, g.serveSettings)
	return g
}

// Register adds the group's operations to the table. Call it once, before the node serves.
func (g *Group) Register(t *operation.Table) {
	g.transfer = operation.Add(t, "cluster.transfer", tenancy.PermissionClusterWrite, g.transferLeadership)
	g.drain = operation.Add(t, "cluster.drain", tenancy.PermissionClusterWrite, g.drainMember)
	g.undrain = operation.Add(t, "cluster.undrain", tenancy.PermissionClusterWrite, g.undrainMember)
	g.remove = operation.Add(t, "cluster.remove", tenancy.PermissionClusterWrite, g.removeMember)
	g.upgrade = operation.Add(t, "cluster.upgrade", tenancy.PermissionClusterWrite, g.raiseLevel)
}

// Requests returns the number of requests in progress on this node.
func (g *Group) Requests() int64 { return g.requests.Load() }
