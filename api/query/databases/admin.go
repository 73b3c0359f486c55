package databases

import (
	"context"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what an Admin depends on. All fields are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	Gate        *admission.Gate
	WriteQueues *writequeue.Set
	Running     *running.Table
}

// Admin serves the commands on any node. It is safe for concurrent use.
type Admin struct {
	config  Config
	running *copySlots
	pulse   pulse

	change    operation.Operation[change, Outcome]
	capturing operation.Operation[capturing, Outcome]
	copy      operation.Operation[copyOrder, Outcome]
	awaited   operation.Operation[command.RequestID, bool]
}

// New returns an Admin, which needs Register and Watch before it is used.
func New(c Config) *Admin { return &Admin{config: c, running: newCopySlots()} }

// Register adds the operations to a table.
func (a *Admin) Register(t *operation.Table) {
	a.change = operation.Add(t, "database.change", tenancy.PermissionDatabaseWrite, a.changeOnLeader)
	a.capturing = operation.Add(t, "database.create_capturing", tenancy.PermissionDatabaseWrite, a.createCapturing)
	a.copy = operation.Add(t, "database.copy", tenancy.PermissionDatabaseWrite, a.copyOnLeader)
	a.awaited = operation.Add(t, "database.copy_awaited", tenancy.PermissionDatabaseWrite, a.renewOnLeader)
}

// Command creates, copies or drops a database.
type Command struct {
	Name string
	Drop bool
	// Lenient is IF NOT EXISTS or IF EXISTS.
	Lenient bool
	// CopyOf is the source of a copy, or "". Replace lets the copy take the place of a database. ReplacedID, unless it is "", is the
	// ID that the database must have in order to be replaced or dropped.
	CopyOf     string
	Replace    bool
	ReplacedID string
	// CancelID is the id by which an MCP client may cancel a replacement; "" for none.
	CancelID string
	// Capture is the mode of a new database that is no copy.
	Capture graph.CaptureMode
	// Idempotency is the client's key. It may be nil for a copy, and with a Capture.
	Idempotency *command.IdempotencyKey
	// Text is the statement, and Running its entry in this node's list.
	Text    string
	Running *running.Query
}

// Outcome is what a command has done.
type Outcome struct {
	Changed, Replayed bool
	// ExpiryPaused says that the copy has expiry rules.
	ExpiryPaused bool
	// CaptureEnded says that the replaced database captured its changes, and its source does not. Only the client's node sets it.
	CaptureEnded bool `msgpack:"-"`
	// RolesPaused says that the copy has a paused data role. Only the client's node sets it.
	RolesPaused bool `msgpack:"-"`
	// MoreWrites is what the leader has billed for the size of a copy.
	MoreWrites uint64
}

// ID returns what identifies a database to its tenant. A replacement has another one. So has each database of a restored cluster, or of
// a tenant that was created again from a file, since both give out the ids of the lost databases and nodes again.
func ID(machine *fsm.StateMachine, at fsm.Place) string {
	origin := machine.Registry().Origin(at)
	if machine.Features().CheckDatabaseIDs() != nil {
		return fmt.Sprint(origin)
	}
	account, ok := machine.Registry().Account(at.Tenant)
	if !ok {
		return fmt.Sprint(origin)
	}
	return fmt.Sprintf("%d-%x", origin, uint64(account.CreatedAtMs)^account.Admission^machine.History().FirstEpoch)
}

// expected returns the database that a command names by its id, or nil if it has no id. It returns a conflict if another database has the name.
func (a *Admin) expected(tenant tenancy.ID, c *Command) (*tenancy.DatabaseID, error) {
	if c.ReplacedID == "" {
		return nil, nil
	}
	target, exists := a.config.Machine.Registry().Database(tenant, c.Name)
	if !exists || c.ReplacedID != ID(a.config.Machine, fsm.Place{Tenant: tenant, Database: target.Number}) {
		return nil, apierror.New(apierror.Conflict, "No database %q has the id %.32q, so nothing was changed: an earlier request may have replaced or dropped it", c.Name, c.ReplacedID)
	}
	return &target.Number, nil
}

// admit authorizes a command, resolves its names, and waits until this node knows the tenant's databases as a strong read does.
func (a *Admin) admit(ctx context.Context, p tenancy.Principal, c *Command) error {
	if err := a.authorize(p, c); err != nil {
		return err
	}
	if err := c.resolveNames(p); err != nil {
		return err
	}
	if err := a.config.Leader.CatchUp(ctx); err != nil { // in any case, nothing was done
		return fmt.Errorf("%w: %w", leader.ErrNone, err)
	}
	return nil
}

// Check returns what Run would now return for a command that replaces nothing and has no key, without an effect or a charge.
func (a *Admin) Check(ctx context.Context, p tenancy.Principal, c Command) (Outcome, error) {
	if err := a.admit(ctx, p, &c); err != nil {
		return Outcome{}, err
	}
	if _, exists := a.config.Machine.Registry().Database(p.Tenant(), c.Name); exists != c.Drop {
		return Outcome{}, c.nothingToDo()
	}
	if c.CopyOf == "" {
		return Outcome{Changed: true}, nil
	}
	order, err := a.resolve(p.Tenant(), &c)
	if err != nil {
		return Outcome{}, err
	}
	source, err := a.config.Machine.Meta(p.Tenant(), order.Source)
	if err != nil {
		return Outcome{}, err
	}
	return Outcome{Changed: true, ExpiryPaused: source.Expiry.Rules > 0}, a.checkRoom(p.Tenant(), &order)
}

// nothingToDo returns the error of a command whose database exists already, or is gone already; nil if it is lenient.
func (c *Command) nothingToDo() error {
	switch {
	case c.Lenient:
		return nil
	case c.Drop:
		return apierror.NoDatabase(c.Name)
	}
	return fsm.ErrDatabaseExists
}

// Run runs a command, and stores its cost in charged, which may be nil.
func (a *Admin) Run(ctx context.Context, p tenancy.Principal, c Command, charged *admission.Charge) (Outcome, error) {
	if err := a.admit(ctx, p, &c); err != nil {
		return Outcome{}, err
	}
	if c.Idempotency != nil {
		if record, found := a.config.Machine.IdempotencyRecord(p.Tenant(), c.Idempotency.Key); found {
			outcome, err := replayed(record, c.Idempotency)
			outcome.ExpiryPaused = c.CopyOf != "" && outcome.Changed && a.isPaused(p.Tenant(), c.Name)
			outcome.RolesPaused = c.CopyOf != "" && outcome.Changed && a.hasPausedRole(p.Tenant(), c.Name)
			return outcome, err
		}
	}
	expected, err := a.expected(p.Tenant(), &c)
	if err != nil {
		return Outcome{}, err
	}
	_, exists := a.config.Machine.Registry().Database(p.Tenant(), c.Name)
	switch {
	case c.CopyOf != "" && (!exists || c.Replace):
		return a.runCopy(ctx, p, &c, charged)
	case exists == c.Drop:
		if err := a.config.Gate.Charge(ctx, p, true, charged); err != nil {
			return Outcome{}, err
		}
	case !c.Lenient:
		return Outcome{}, c.nothingToDo()
	default:
		return a.recordNothing(ctx, p, &c, charged)
	}
	if c.Capture != graph.CaptureOff {
		return a.capturing.Do(ctx, p, capturing{c.Name, c.Capture, c.Lenient, c.Idempotency})
	}
	action := command.ActionCreate
	if c.Drop {
		action = command.ActionDrop
	}
	if expected != nil { // an older leader would not check it
		if err := a.config.Machine.Features().CheckDatabaseIDs(); err != nil {
			return Outcome{}, err
		}
	}
	return a.change.Do(ctx, p, change{c.Name, action, c.Lenient, *c.Idempotency, expected})
}

// recordNothing ends a lenient command that has nothing to do. Its key is recorded, or a late retry could find something to do.
func (a *Admin) recordNothing(ctx context.Context, p tenancy.Principal, c *Command, charged *admission.Charge) (Outcome, error) {
	if c.Idempotency == nil {
		return Outcome{}, nil
	}
	if err := a.config.Gate.Charge(ctx, p, true, charged); err != nil {
		return Outcome{}, err
	}
	return a.change.Do(ctx, p, change{Name: c.Name, Action: command.ActionNone, Idempotency: *c.Idempotency})
}

// permissions returns what a copy needs. A replacement can empty the default database.
func permissions(replace bool) []tenancy.Permission {
	if replace {
		return []tenancy.Permission{tenancy.PermissionDatabaseWrite, tenancy.PermissionDataExport, tenancy.PermissionCypherWrite, tenancy.PermissionSchemaWrite}
	}
	return []tenancy.Permission{tenancy.PermissionDatabaseWrite, tenancy.PermissionDataExport}
}

func (a *Admin) authorize(p tenancy.Principal, c *Command) error {
	if c.CopyOf == "" {
		return a.config.Gate.Check(p, tenancy.PermissionDatabaseWrite)
	}
	return a.allow(p, permissions(c.Replace))
}

func (a *Admin) allow(p tenancy.Principal, needed []tenancy.Permission) error {
	for _, permission := range needed {
		if err := a.config.Gate.Check(p, permission); err != nil {
			return err
		}
	}
	return nil
}

// resolveNames makes the names canonical, and checks what can be checked without the databases.
func (c *Command) resolveNames(p tenancy.Principal) error {
	if err := tenancy.CheckDatabaseName(c.Name); err != nil && !c.Drop {
		return err
	}
	c.Name = tenancy.CanonicalDatabase(c.Name)
	if c.Drop && c.Name == tenancy.DefaultDatabase {
		return apierror.New(apierror.BadRequest, "The database %q cannot be deleted", tenancy.DefaultDatabase)
	}
	if err := p.Binding().CheckDatabase(c.Name); err != nil || c.CopyOf == "" {
		return err
	}
	c.CopyOf = tenancy.CanonicalDatabase(c.CopyOf)
	if c.CopyOf == c.Name {
		return apierror.New(apierror.BadRequest, "The database %q cannot be a copy of itself", c.Name)
	}
	return p.Binding().CheckDatabase(c.CopyOf)
}

func replayed(record *fsm.IdempotencyRecord, key *command.IdempotencyKey) (Outcome, error) {
	if record.Hash != key.Hash {
		return Outcome{}, fsm.ErrIdempotencyMismatch
	}
	return Outcome{Changed: len(record.Stats) > 0, Replayed: true}, nil
}

// isPaused reports whether a database has expiry rules, and a pause of its own.
func (a *Admin) isPaused(tenant tenancy.ID, name string) bool {
	database, _ := a.config.Machine.Registry().Database(tenant, name)
	return slices.Contains(a.config.Machine.Expiries().Paused(), fsm.Place{Tenant: tenant, Database: database.Number})
}

// hasPausedRole reports whether a database has a paused data role.
func (a *Admin) hasPausedRole(tenant tenancy.ID, name string) bool {
	database, exists := a.config.Machine.Registry().Database(tenant, name)
	_, state, err := a.config.Machine.DatabaseState(fsm.Place{Tenant: tenant, Database: database.Number})
	return exists && err == nil && graph.HasPausedRole(state)
}

func outcomeOf(result fsm.Result) Outcome {
	return Outcome{Changed: len(result.Stats) > 0, Replayed: result.Replay != nil}
}

// change is a command.ChangeDatabase on its way to the leader.
type change struct {
	Name        string
	Action      command.DatabaseAction
	Lenient     bool
	Idempotency command.IdempotencyKey
	Expected    *tenancy.DatabaseID `msgpack:",omitempty"`
}

func (a *Admin) changeOnLeader(ctx context.Context, p tenancy.Principal, c change) (Outcome, uint64, error) {
	if err := p.Binding().CheckDatabase(c.Name); err != nil {
		return Outcome{}, 0, err
	}
	if _, exists := a.config.Machine.Registry().Database(p.Tenant(), c.Name); !exists || c.Action != command.ActionDrop {
		if err := a.config.Leader.RecordRoom().ClaimRecord(p.Tenant(), 0); err != nil {
			return Outcome{}, 0, err
		}
	}
	result, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.ChangeDatabase{Header: h, Tenant: p.Tenant(), Name: c.Name, Action: c.Action, Lenient: c.Lenient, Idempotency: c.Idempotency, Expected: c.Expected}
	})
	return outcomeOf(result), result.Index, err
}
