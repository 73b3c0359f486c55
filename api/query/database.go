package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// HasDatabase returns an error if the principal's tenant has no such database. Errors are *apierror.Error.
func (e *Engine) HasDatabase(ctx context.Context, p tenancy.Principal, name string) error {
	err := e.preparer.CheckAnyQuery(p)
	if err == nil {
		_, err = e.preparer.FindDatabase(ctx, statement.Request{Principal: p, Database: name})
	}
	if err != nil && !statement.IsSystem(name, err) {
		return e.Explain(err)
	}
	return nil
}

var errResentReplacement = &apierror.Error{
	Code: apierror.BadRequest, Detail: "CREATE OR REPLACE DATABASE is refused from the npm SDK's HTTP mode: it repeats requests, and a repetition would erase newer writes",
	Hint: `send an Idempotency-Key, use the SDK's binary mode, or POST /databases with the target's id in "replace"`,
}

// changeDatabase runs CREATE DATABASE or DROP DATABASE.
func (e *Engine) changeDatabase(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	command, err := r.Query.DatabaseCommand(r.Input.Parameters)
	if err != nil {
		return statement.Summary{}, err
	}
	if command.CopyOf != "" { // for the audit log
		statement.NoteDatabase(&r.Input.Request, command.Name)
	}
	if command.Replace && r.Input.Resent && r.Input.IdempotencyKey == "" {
		return statement.Summary{}, errResentReplacement
	}
	order := databases.Command{
		Name: command.Name, Drop: command.Drop, Lenient: command.Lenient, Idempotency: e.idempotencyKey(r), Capture: command.Capture,
		CopyOf: command.CopyOf, Replace: command.Replace, ReplacedID: r.Input.ReplacedID, CancelID: r.Input.CancelID,
		Text: r.Input.Query, Running: r.Running,
	}
	var outcome databases.Outcome
	switch {
	case r.Input.CheckOnly:
		outcome, err = e.commands.Check(ctx, r.Input.Principal, order)
	case order.Idempotency == nil && command.CopyOf == "" && command.Capture == graph.CaptureOff:
		outcome.Changed, err = e.changePlainly(ctx, r, command)
	default:
		outcome, err = e.commands.Run(ctx, r.Input.Principal, order, r.Input.Charge)
	}
	if err != nil {
		return statement.Summary{}, r.EndCause(ctx, err)
	}
	summary := statement.Summary{Effect: r.Query.Effect(), Node: e.node.Self().Name, Leader: e.leader.Name(), Consistency: statement.Strong, Replayed: outcome.Replayed}
	if outcome.Changed {
		summary.Databases = 1
	}
	if command.CopyOf != "" {
		summary.Bookmark = e.consistency.Bookmark(r.Input.Principal.Tenant(), e.machine.Applied())
		summary.Notifications = notificationsOfCopy(command.Name, outcome)
	}
	return summary, sink.Columns(nil)
}

// alterDatabase runs ALTER DATABASE as a write to its database.
func (e *Engine) alterDatabase(ctx context.Context, in statement.Input, query *cypher.Query, sink statement.Sink) (statement.Summary, error) {
	command, err := query.DatabaseCommand(in.Parameters)
	if err != nil {
		return statement.Summary{}, err
	}
	in.Database = command.Name
	in.Permission = tenancy.PermissionDatabaseWrite
	in.Query = "CALL " + cypher.SetCaptureProcedure + "('" + command.Capture.String() + "')"
	in.Parameters = nil
	summary := statement.Summary{Node: e.node.Self().Name, Leader: e.leader.Name(), Consistency: statement.Strong}
	if !in.CheckOnly {
		summary, err = e.cypher(ctx, in, sink)
	} else if _, err = e.preparer.FindDatabase(ctx, in.Request); err == nil {
		err = sink.Columns(nil)
	}
	switch {
	case err == nil:
		summary.Databases = 1
	case command.Lenient && admission.IsNotFound(err):
		summary, err = statement.Summary{Node: e.node.Self().Name, Leader: e.leader.Name(), Consistency: statement.Strong}, sink.Columns(nil)
	}
	summary.Effect = query.Effect()
	return summary, err
}

// changePlainly runs a command that has no source, option or idempotency key, and reports whether it has changed anything.
func (e *Engine) changePlainly(ctx context.Context, r *statement.Run, command cypher.DatabaseCommand) (bool, error) {
	change, harmless := e.databases.AddDatabase, apierror.AlreadyExists
	if command.Drop {
		change, harmless = e.databases.DropDatabase, apierror.NotFound
	}
	err := change(ctx, r.Input.Principal, command.Name, r.Input.Charge)
	var refused *apierror.Error
	if command.Lenient && errors.As(err, &refused) && refused.Code == harmless {
		return false, nil
	}
	return err == nil, err
}

func notificationsOfCopy(name string, outcome databases.Outcome) (list []cypher.Notification) {
	warn := func(code, title, description string) {
		list = append(list, cypher.Notification{Code: code, Severity: "WARNING", Title: title, Description: fmt.Sprintf(description, name)})
	}
	if !outcome.Changed {
		warn(types.WarningDatabaseKept, "Nothing was copied", "The database %q exists already, and keeps its older data")
		return list
	}
	if outcome.ExpiryPaused {
		warn(types.WarningExpiryPaused, "Expiry is paused in the copy", "Nothing expires in the database %q until CALL db.expiry.resume() runs there")
	}
	if outcome.RolesPaused {
		warn(types.WarningRolesPaused, "Data roles are paused in the copy", "The database %q refuses the keys of the roles that SHOW ROLES lists as paused, until CALL db.roles.resume(role) runs there")
	}
	if outcome.CaptureEnded {
		warn(types.WarningCaptureEnded, "Change capture is off", "The database %q has taken its source's mode, and captures no changes until you set its option txLogEnrichment")
	}
	return list
}
