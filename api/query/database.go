package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/internal/databases"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// HasDatabase returns an error if the principal's tenant has no such database. Errors are *refusal.Error.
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

var errResentReplacement = &refusal.Error{
	Code: refusal.BadRequest, Detail: "CREATE OR REPLACE DATABASE is refused from the npm SDK's HTTP mode, and from the command and the Go client up to 0.22.0: such a client repeats requests, and a repetition would erase newer writes",
	Hint: `use the SDK's binary mode or a newer command, or POST /databases with the target's id in "replace". Another program on axios or net/http can send a User-Agent of its own`,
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
	if command.Replace && r.Input.Resent {
		return statement.Summary{}, errResentReplacement
	}
	var outcome databases.Outcome
	if key := e.idempotencyKey(r); key == nil && command.CopyOf == "" && command.Capture == graph.CaptureOff {
		outcome.Changed, err = e.changePlainly(ctx, r, command)
	} else {
		outcome, err = e.commands.Run(ctx, r.Input.Principal, databases.Command{
			Name: command.Name, Drop: command.Drop, Lenient: command.Lenient, Idempotency: key, Capture: command.Capture,
			CopyOf: command.CopyOf, Replace: command.Replace, ReplacedID: r.Input.ReplacedID, CancelID: r.Input.CancelID,
			Text: r.Input.Query, Running: r.Running,
		}, r.Input.Charge)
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
	in.Database, in.Function = command.Name, tenancy.FunctionDatabaseWrite
	in.Query, in.Parameters = "CALL "+cypher.SetCaptureProcedure+"('"+command.Capture.String()+"')", nil
	summary, err := e.cypher(ctx, in, sink)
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
	change, harmless := e.databases.AddDatabase, refusal.AlreadyExists
	if command.Drop {
		change, harmless = e.databases.DropDatabase, refusal.NotFound
	}
	err := change(ctx, r.Input.Principal, command.Name, r.Input.Charge)
	var refused *refusal.Error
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
	if outcome.CaptureEnded {
		warn(types.WarningCaptureEnded, "Change capture is off", "The database %q has taken its source's mode, and captures no changes until you set its option txLogEnrichment")
	}
	return list
}
