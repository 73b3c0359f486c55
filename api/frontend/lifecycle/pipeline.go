package lifecycle

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// Frontend is the protocol by which a request arrived.
type Frontend uint8

// The frontends. MCP arrives by HTTP.
const (
	HTTP Frontend = iota
	Bolt
	RPC
)

// AuditLog is the node's audit log, with its rules of what is recorded.
type AuditLog interface {
	// Audited returns an error while a use of the permission could not be recorded.
	Audited(tenancy.Permission) error
	// Record may block until the log has space.
	Record(audit.Record)
}

// Pipeline is what the requests of one node pass through. It is safe for concurrent use.
type Pipeline struct {
	gate     *admission.Gate
	group    *members.Group
	log      AuditLog
	metrics  *metrics
	recent   *running.Recent
	refusals refusals
	stop     *running.StopStages
	tracer   trace.Tracer // nil if the node exports no spans
}

// New returns a node's pipeline. tracer may be nil.
func New(gate *admission.Gate, group *members.Group, log AuditLog, recorder *running.Recent, tracer trace.Tracer) *Pipeline {
	return &Pipeline{gate: gate, group: group, log: log, metrics: newMetrics(), recent: recorder, stop: running.NewStopStages(), tracer: tracer}
}

// Stopping returns the progress of the node's stop.
func (p *Pipeline) Stopping() *running.StopStages { return p.stop }

// Begin returns a request that has arrived now. id names it in the audit log.
func (p *Pipeline) Begin(frontend Frontend, id string) Request {
	return Request{pipeline: p, frontend: frontend, ID: id, Started: time.Now(), Rows: -1}
}

// CountTraffic adds bytes to the usage of the principal's tenant, if it has one, whatever the outcome of its requests.
func (p *Pipeline) CountTraffic(principal tenancy.Principal, traffic admission.Traffic) {
	p.gate.Count(principal, traffic)
}

// Collectors returns the request metrics of all frontends.
func (p *Pipeline) Collectors() []prometheus.Collector { return p.metrics.collectors() }
