package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// spareAttempts bounds how often a call plans again, beyond once for each statement and batch, which another call may have applied.
	spareAttempts = 4
	// ratePatience bounds a statement's wait for the tenant's rate.
	ratePatience = 2 * time.Minute
	// maxResultBytes bounds the rows in a report.
	maxResultBytes = 16 << 20
)

// List is a call of Runner.Apply.
type List struct {
	Principal  tenancy.Principal
	Database   string
	Scripts    []types.MigrationScript
	Parameters *value.Map
	DryRun     bool
	migration.Options
	// These are as in a query's request. The call has been admitted under the tenant's rate.
	Load               *running.Load
	Charge             *admission.Charge
	RequestID, TraceID string
	Target             *string
}

// Error is the error of a call, with what it has done before.
type Error struct {
	Cause *apierror.Error
	// Script is the name of the script at fault, or "". The position of the cause is within it.
	Script string
	// Report is nil if the list was not compared with the record, or does not fit it.
	Report *types.MigrationReport
}

// Error implements error.
func (e *Error) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

// call is the state of one Runner.Apply.
type call struct {
	*Runner
	List
	scripts []migration.Script
	// databaseID is what each query expects of the database, since the ids of nodes mean nothing in its replacement.
	databaseID string
	// writes has the statements that are checked, and whether each can write.
	writes      map[*migration.Statement]bool
	inBatches   map[*migration.Statement]*batched
	reservedIDs int // see reserveIDs
	batches     int // that were sent
	report      types.MigrationReport
	planned     bool
	statements  int // that were sent
	resultBytes int
}

// Apply applies the statements of a list that the database lacks, in their order. Errors are *Error.
func (x *Runner) Apply(ctx context.Context, list List) (types.MigrationReport, error) {
	c := &call{Runner: x, List: list, writes: map[*migration.Statement]bool{}, inBatches: map[*migration.Statement]*batched{}, report: types.MigrationReport{Applied: []string{}}}
	statement.NoteDatabase(&statement.Request{Principal: list.Principal, Target: list.Target}, list.Database)
	list.Load.Describe(tenancy.PermissionSchemaWrite.Name(), list.Principal.Binding().Resolve(list.Database))
	err := c.apply(ctx)
	if err == nil {
		return c.report, nil
	}
	failure, ok := errors.AsType[*Error](err)
	if !ok {
		failure = &Error{Cause: x.config.Gate.Explain(err)}
	}
	if misfit, ok := errors.AsType[*migration.Error](err); ok && failure.Script == "" {
		failure.Script = misfit.Script
	} else if c.planned {
		failure.Report = &c.report
	}
	return c.report, failure
}

func (c *call) apply(ctx context.Context) error {
	if err := c.read(); err != nil {
		return err
	}
	at, err := c.find(ctx, c.Principal, tenancy.PermissionSchemaWrite, c.Database)
	if err != nil {
		return err
	}
	if machine := c.config.Machine; machine.Features().CheckDatabaseIDs() == nil {
		c.databaseID = databases.ID(machine, at)
	}
	record, err := c.whole(ctx, at, c.Load)
	var doubt doubt
	for attempts := 0; err == nil; attempts++ {
		expected, failed := c.attempt(ctx, record)
		if failed == nil {
			return nil
		}
		if expected == nil {
			return doubt.report(record.Version(), failed)
		}
		reported := doubt.report(*expected, failed)
		if attempts > len(c.writes)+c.batches+spareAttempts {
			return reported
		}
		before := record.Cursor
		if record, err = c.readAgain(ctx, at); err == nil && record.Cursor != nil && (before == nil || record.Cursor.Done > before.Done) {
			attempts-- // another call is running the batches, of which there are only so many
		}
		if errors.Is(err, errReplaced) {
			return err
		}
		if err != nil || record.Version() == *expected && !isLost(failed) {
			return reported
		}
	}
	return err
}

// doubt is the last write whose outcome is unknown. It may still be applied while the record has the version for which it was
// planned, so the refusal of a later attempt at that version must not tell the client that nothing happened.
type doubt struct {
	version migration.Version
	err     error
}

// report notes the failure of an attempt at a version, and returns the error that the client gets if no other attempt follows.
func (d *doubt) report(version migration.Version, failed error) error {
	if apierror.CodeOf(failed) == apierror.UnknownOutcome {
		d.version = version
		d.err = failed
	}
	if d.err != nil && d.version == version {
		return d.err
	}
	return failed
}

// isLost reports whether a write may succeed if it is sent again at once. Its step makes that safe.
func isLost(err error) bool {
	return slices.Contains([]apierror.Code{apierror.UnknownOutcome, apierror.Conflict}, apierror.CodeOf(err))
}

var errReplaced = apierror.New(apierror.Conflict, "The database was restored, or dropped and created again, during the migrations")

func (c *call) readAgain(ctx context.Context, at fsm.Place) (*migration.Record, error) {
	if now, err := c.find(ctx, c.Principal, tenancy.PermissionSchemaWrite, c.Database); err != nil {
		return nil, err
	} else if now != at {
		return nil, errReplaced
	}
	return c.whole(ctx, at, c.Load)
}

// attempt applies what a record lacks. If a write fails, it returns the version of the record for which that was planned.
func (c *call) attempt(ctx context.Context, record *migration.Record) (expected *migration.Version, err error) {
	var plan *migration.Plan
	if err = c.Load.Hold(); err == nil {
		plan, err = record.Plan(c.scripts, c.Options)
	}
	c.Load.Yield()
	if err != nil {
		return nil, err
	}
	c.planned = true
	c.report.Pending = []string{}
	c.report.Remaining = 0
	for _, missing := range plan.Missing {
		c.report.Pending = append(c.report.Pending, missing.Name)
		c.report.Remaining = c.report.Remaining + len(missing.Statements) - missing.Applied
	}
	if c.Baseline == "" {
		if err := c.check(plan); err != nil {
			return nil, err
		}
	}
	for work := range plan.Writes(leader.NowMs) {
		if c.DryRun || c.Baseline != "" && work.Script != nil {
			break
		}
		if err := c.write(ctx, work); err != nil {
			return &work.Expected, c.advise(c.failure(work.Script, work.Statement, err), work)
		}
		c.count(work)
	}
	if c.statements == 0 {
		return nil, c.config.Gate.Charge(ctx, c.Principal, false, c.Charge)
	}
	return nil, nil
}

func (c *call) count(work *migration.Work) {
	if work.Statement != nil {
		c.report.Remaining--
	}
	if s := work.Script; s != nil && (work.Statement == nil || work.Statement == &s.Statements[len(s.Statements)-1]) {
		c.report.Applied = append(c.report.Applied, s.Name)
		c.report.Pending = c.report.Pending[1:]
	}
}

// write runs a statement together with its step. One that only reads has no effect to repeat, and one in batches has a step for each,
// so those run before the step.
func (c *call) write(ctx context.Context, work *migration.Work) (err error) {
	batches := c.inBatches[work.Statement]
	if err := c.admit(ctx); err != nil {
		return err
	}
	hasStep := c.writes[work.Statement] && batches == nil
	var summary statement.Summary
	result := &rows{call: c, MigrationResult: types.MigrationResult{Columns: []string{}, Rows: []json.RawMessage{}}}
	switch {
	case batches != nil:
		summary.Stats, err = c.writeBatches(ctx, work, batches)
	case work.Statement != nil:
		in := c.input(work.Statement.Text, nil)
		if hasStep {
			in.Migration = &work.Step
		}
		summary, err = c.config.Query(ctx, in, result)
	}
	c.warn(summary)
	if err == nil && !hasStep {
		in := c.input(migration.DeleteMarkers, nil)
		in.Permission = tenancy.PermissionSchemaWrite
		in.Migration = &work.Step
		_, err = c.config.Query(ctx, in, &rows{call: c})
	}
	if err == nil && work.Statement != nil && c.Unordered {
		result.Line = work.Statement.Line
		result.Stats = types.QueryStats(summary.Stats)
		c.report.Results = append(c.report.Results, result.MigrationResult)
	}
	return err
}

// input returns a query with the parameters of the list, and some more.
func (c *call) input(query string, more map[string]value.Value) statement.Input {
	parameters := c.Parameters
	if more != nil {
		var all value.MapBuilder
		for i := range c.Parameters.Len() {
			all.Set(c.Parameters.At(i))
		}
		for name, v := range more {
			all.Set(name, v)
		}
		parameters = all.Map()
	}
	return statement.Input{Request: statement.Request{
		Principal: c.Principal, Database: c.Database, Query: query, Parameters: parameters, RequestID: c.RequestID, TraceID: c.TraceID, Paid: true, Load: c.Load,
		DatabaseID: c.databaseID,
	}}
}

// warn passes on that a statement has paused expiry.
func (c *call) warn(summary statement.Summary) {
	for _, n := range summary.Notifications {
		if n.Code == types.WarningExpiryPaused && !slices.Contains(c.report.Warnings, n.Description) {
			c.report.Warnings = append(c.report.Warnings, n.Description)
		}
	}
}

// admit waits for the tenant's rate, and charges a write. The first statement has the admission of the call.
func (c *call) admit(ctx context.Context) error {
	c.statements++
	if c.statements > 1 {
		err := c.config.Gate.RateInTurn(c.Principal, ledger.TurnAlone, func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithTimeout(ctx, ratePatience)
			c.Load.Waits(cancel)
			return ctx, cancel
		})
		if err = cmp.Or(c.Load.Settle(), err); err != nil {
			return err
		}
	}
	return c.config.Gate.ChargeMore(ctx, c.Principal, true, c.Charge)
}

// advise tells how to go on after a statement has failed because of this database's data or its size. The databases that have applied
// the script would refuse a plain edit.
func (c *call) advise(failure *Error, work *migration.Work) *Error {
	ofData := []apierror.Code{apierror.ConstraintViolation, apierror.AlreadyExists, apierror.QuerySemantic, apierror.QueryType, apierror.QueryLimitExceeded}
	if cause := failure.Cause; work.Script != nil && slices.Contains(ofData, cause.Code) {
		advice := "repair the data and send the script again, or correct it from this statement on; " + migration.CorrectionHint(work.Script.Checksum())
		if c.inBatches[work.Statement] != nil { // another database may be between its batches, and accepts no other text
			advice = migration.FinishHint + "; correct the statement only if no database is between its batches"
		}
		cause.Hint = strings.TrimPrefix(cause.Hint+"; "+advice, "; ")
	}
	return failure
}

// failure names the script and the line of an error. Either may be nil.
func (c *call) failure(script *migration.Script, s *migration.Statement, err error) *Error {
	cause := *c.config.Gate.Explain(err)
	if script == nil {
		return &Error{Cause: &cause}
	}
	where := fmt.Sprintf("Script %.200q", script.Name)
	if s != nil {
		at := apierror.Position{Line: s.Line, Column: s.Column}
		if within := cause.Position; within != nil && within.Line > 1 {
			at = apierror.Position{Line: s.Line + within.Line - 1, Column: within.Column}
		} else if within != nil {
			at.Column += within.Column - 1
		}
		cause.Position, where = &at, fmt.Sprintf("%s, statement in line %d", where, s.Line)
	}
	cause.Detail = where + ": " + cause.Reason()
	return &Error{Cause: &cause, Script: script.Name}
}

// rows is the sink of a statement. It keeps them only for an unordered script.
type rows struct {
	call *call
	types.MigrationResult
}

// Columns implements statement.Sink.
func (r *rows) Columns(names []string) error {
	r.MigrationResult.Columns = append([]string{}, names...)
	return nil
}

// Row implements statement.Sink.
func (r *rows) Row(encoded []byte) error {
	if c := r.call; c.Unordered {
		c.resultBytes += len(encoded)
		r.RowsOmitted = r.RowsOmitted || c.resultBytes > maxResultBytes || c.Load.Grow(int64(len(encoded))) != nil
		if !r.RowsOmitted {
			r.Rows = append(r.Rows, slices.Clone(encoded))
		}
	}
	return nil
}
