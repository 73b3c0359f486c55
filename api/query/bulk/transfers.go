package bulk

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// Transfer identifies the caller and the target of an import or an export. The fields mean the same as those of a Request.
type Transfer struct {
	Principal      tenancy.Principal
	Database       string
	IdempotencyKey string
	Charge         *admission.Charge
	// Request is the account of the request; nil for none.
	Request *running.Load

	since  uint64 // the applied index at which an import that this node parses began
	number uint32 // random; it tells such an import from others
}

// Config holds the dependencies of Transfers. All fields are required.
type Config struct {
	Machine   *fsm.StateMachine
	Gate      *admission.Gate
	Running   *running.Table
	Activity  *activity.Monitor
	Preparer  *statement.Preparer
	Explainer *apierror.Explainer
	// Query runs an auto-commit query. An import uses it to inspect the target database.
	Query func(context.Context, statement.Request, statement.Sink) (statement.Summary, error)
	// Write executes a prepared write on the leader, forwarding it if necessary.
	Write func(context.Context, *statement.Run, statement.Sink) (statement.Summary, error)
}

// Transfers runs imports and exports. It is safe for concurrent use.
type Transfers struct {
	machine   *fsm.StateMachine
	gate      *admission.Gate
	running   *running.Table
	activity  *activity.Monitor
	preparer  *statement.Preparer
	explainer *apierror.Explainer
	query     func(context.Context, statement.Request, statement.Sink) (statement.Summary, error)
	write     func(context.Context, *statement.Run, statement.Sink) (statement.Summary, error)
}

// New returns the importer and exporter of a node.
func New(c Config) *Transfers {
	return &Transfers{
		machine: c.Machine, gate: c.Gate, running: c.Running, activity: c.Activity, preparer: c.Preparer, explainer: c.Explainer,
		query: c.Query, write: c.Write,
	}
}

// catchUpTimeout bounds how long findDatabase waits for this node to catch up with the leader.
const catchUpTimeout = 30 * time.Second

// findDatabase authorizes a transfer, and looks up its database with the consistency of a strong read.
func (x *Transfers) findDatabase(ctx context.Context, t Transfer, permission tenancy.Permission) (*fsm.Registry, fsm.Database, error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	registry, err := x.gate.Registry(ctx, t.Principal, permission)
	if err != nil {
		return nil, fsm.Database{}, err
	}
	database, err := admission.FindDatabaseFor(registry, t.Principal, t.Database)
	return registry, database, err
}
