package eachtenant

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// patience is how long a tenant's request is retried, for example while the tenant moves or has used up its rate.
	patience = 2 * time.Minute
	// keyAttempts bounds the attempts to create a key whose answer is lost.
	keyAttempts = 3
	// revokeTimeout bounds the revocation of a key, which is also tried after an interruption.
	revokeTimeout = 15 * time.Second
	// keySlack is how much longer than Options.Timeout a key lives, for the difference of the clocks.
	keySlack = time.Minute
)

// permissions are those of a temporary key. audit.read is for the query statistics, and data.export for copies of databases.
var permissions = []string{"audit.read", "cypher.read", "cypher.write", "data.export", "database.write", "schema.read", "schema.write", "tx"}

// Options say how a script runs.
type Options struct {
	Database   string
	Parameters apiclient.Params
	// Once is the name of a migration, or "".
	Once     string
	DryRun   bool
	Parallel int
	// Timeout bounds the work in one tenant.
	Timeout time.Duration

	// Baseline, SkipSuspended and OnlyStatus are for a list of migrations. OnlyStatus is a dry run that need not check any statement.
	Baseline                  string
	SkipSuspended, OnlyStatus bool
}

// The values of Report.Status.
const (
	Done      = "done"
	Unchanged = "unchanged" // the migration was complete before
	Pending   = "pending"   // in a dry run
	Failed    = "failed"
	Suspended = "suspended" // with Options.SkipSuspended
	Deleted   = "deleted"   // since it was listed
)

// Report is the outcome in one tenant.
type Report struct {
	Tenant string `json:"tenant"`
	Name   string `json:"name"`
	Status string `json:"status"`
	// Remaining is the number of statements that are not known to have run.
	Remaining int `json:"remaining"`
	// Results are those of the statements that this command has run.
	Results []Result `json:"results,omitzero"`
	// Applied are the scripts of a list that this command has completed, and Pending those that are not complete.
	Applied []string `json:"applied,omitempty"`
	Pending []string `json:"pending,omitempty"`
	Error   *Failure `json:"error,omitempty"`
	// Warning says why the tenant's key was left to expire, that rows are left out, or that expiry is paused.
	Warning string `json:"warning,omitempty"`
}

// Result is that of a statement.
type Result struct {
	Line    int              `json:"line"`
	Columns []string         `json:"columns"`
	Rows    any              `json:"rows"`
	Stats   types.QueryStats `json:"stats,omitzero"`
}

// Failure ends the script in a tenant. Line is that of its statement, or 0.
type Failure struct {
	Code   types.Code `json:"code,omitempty"`
	Detail string     `json:"detail"`
	Hint   string     `json:"hint,omitempty"`
	Script string     `json:"script,omitempty"`
	Line   int        `json:"line,omitempty"`
}

// Error implements error.
func (f *Failure) Error() string { return f.Detail }

func failureOf(err error, line int) *Failure {
	if f, ok := errors.AsType[*Failure](err); ok {
		return f
	}
	f := &Failure{Code: apiclient.ErrorCode(err), Detail: err.Error(), Line: line}
	if response, ok := errors.AsType[*apiclient.Error](err); ok && response.Code == f.Code && response.Detail != "" {
		f.Detail = response.Detail
		f.Hint = response.Hint
		f.Script = response.Script
		if f.Script != "" && response.Position != nil {
			f.Line = response.Position.Line
		}
	}
	return f
}

// Job is a script that has been checked for its tenants, or a list of migrations.
type Job struct {
	script Script
	// visit does the work in one tenant.
	visit   func(context.Context, *client.Client, types.Tenant, *Report) error
	tenants []types.Tenant
	options Options
}

// NewJob returns an error if the script cannot run with the options.
func NewJob(s Script, tenants []types.Tenant, o Options) (*Job, error) {
	if err := s.check(&o); err != nil {
		return nil, err
	}
	j := &Job{script: s, tenants: tenants, options: o}
	j.visit = j.runScript
	return j, nil
}

// Run runs the script, and calls report for one tenant at a time. It ends early only with ctx, with an error of report, or if no
// tenant can get a key because the operator's is refused or the cluster is gone.
func (j *Job) Run(ctx context.Context, operator *client.Client, report func(*Report) error) error {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(j.options.Parallel)
	var reporting sync.Mutex
	for _, tenant := range j.tenants {
		if running.Err() != nil {
			break
		}
		group.Go(func() error {
			if running.Err() != nil {
				return nil
			}
			r := &Report{Tenant: tenant.ID, Name: tenant.Name, Status: Done, Remaining: len(j.script.Statements), Results: []Result{}}
			err := j.visit(running, operator, tenant, r)
			if err != nil {
				r.Status, r.Error = Failed, failureOf(err, 0)
			}
			reporting.Lock()
			defer reporting.Unlock()
			if fatal, ok := errors.AsType[operatorError](err); ok {
				return errors.Join(fatal.error, report(r))
			}
			return report(r)
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return context.Cause(ctx)
}

// operatorError is one that every tenant would have.
type operatorError struct{ error }

// Unwrap returns the cause.
func (e operatorError) Unwrap() error { return e.error }

func errNotActive(tenant types.Tenant) error {
	return &Failure{Code: types.CodeTenantSuspended, Detail: "The tenant is " + tenant.Status}
}

// runScript runs the script in one tenant.
func (j *Job) runScript(ctx context.Context, operator *client.Client, tenant types.Tenant, r *Report) error {
	if tenant.Status != string(tenancy.StatusActive) {
		return errNotActive(tenant)
	}
	if j.options.DryRun {
		r.Status = Pending
	}
	if j.options.Once != "" {
		return j.withKey(ctx, operator, tenant, r, func(ctx context.Context, db *apiclient.Client) error { return j.runOnce(ctx, db, r) })
	} else if j.options.DryRun {
		return nil
	}
	return j.withKey(ctx, operator, tenant, r, func(ctx context.Context, db *apiclient.Client) error {
		for i, s := range j.script.Statements {
			result, err := j.runAlone(ctx, db, i)
			if err != nil {
				return failureOf(err, s.Line)
			}
			r.add(s.Line, result)
			if err := client.CheckBatches(result.Summary.Notifications); err != nil {
				return failureOf(err, s.Line)
			}
			r.Remaining--
		}
		return nil
	})
}

// recordOf returns the record of migrations in a tenant's database.
func (j *Job) recordOf(ctx context.Context, operator *client.Client, tenant types.Tenant) (types.MigrationRecord, error) {
	record, err := operator.API().Admin().Migrations(ctx, tenant.ID, j.options.Database)
	return record, asOperators(err)
}

// asOperators marks the error of an operator's request if every tenant would have it.
func asOperators(err error) error {
	if code := apiclient.ErrorCode(err); code == types.CodeInvalidToken || code == types.CodeFunctionNotAllowed || errors.As(err, new(*apiclient.UnreachableError)) {
		return operatorError{err}
	}
	return err
}

// withKey calls work with a client that has a temporary key of the tenant.
func (j *Job) withKey(ctx context.Context, operator *client.Client, tenant types.Tenant, r *Report, work func(context.Context, *apiclient.Client) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, j.options.Timeout, fmt.Errorf("the tenant took longer than --timeout, %s", j.options.Timeout))
	defer cancel()
	key, err := j.createKey(ctx, operator.API().Admin(), tenant.ID)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), revokeTimeout)
		defer cancel()
		if _, err := operator.API().Admin().RevokeKey(ctx, key.KeyID, false); err != nil && apiclient.ErrorCode(err) != types.CodeNotFound {
			r.warn(fmt.Sprintf("the key %s was not revoked, and works until it expires: %v", key.KeyID, err))
		}
	}()
	db, err := operator.ForJob(tenancy.NewSecret(key.Key), j.options.Database, patience)
	if err != nil {
		return err
	}
	return work(ctx, db)
}

func (j *Job) createKey(ctx context.Context, admin apiclient.Admin, tenant string) (key types.Key, err error) {
	expiry := time.Now().Add(j.options.Timeout + keySlack)
	request := types.KeyRequest{Name: tenancy.TemporaryKeyName, TenantID: tenant, AllowedFunctions: permissions, ExpiresAt: expiry.UTC().Format(time.RFC3339)}
	for range keyAttempts {
		if key, err = admin.CreateKey(ctx, request); apiclient.ErrorCode(err) != types.CodeUnknownOutcome {
			break
		}
	}
	if err == nil && key.CreatedAt != nil {
		if created, invalid := time.Parse(time.RFC3339, *key.CreatedAt); invalid == nil && !created.Before(expiry) {
			return key, operatorError{fmt.Errorf("the keys expire before they exist: this machine's clock is behind the cluster's, which shows %s", *key.CreatedAt)}
		}
	}
	return key, asOperators(err)
}

// runAlone runs a statement as a transaction of its own.
func (j *Job) runAlone(ctx context.Context, db *apiclient.Client, position int) (*apiclient.Result, error) {
	s := j.script.Statements[position]
	if j.script.kinds[position].commits {
		return db.Query(ctx, s.Text, j.options.Parameters, apiclient.WithoutIdempotencyKey())
	}
	return db.Query(ctx, s.Text, j.options.Parameters)
}

func (r *Report) add(line int, result *apiclient.Result) {
	rows := make([][]any, len(result.Records))
	for i, record := range result.Records {
		rows[i] = record.Values
	}
	r.Results = append(r.Results, Result{line, result.Columns, rows, result.Summary.Stats})
	for _, n := range result.Summary.Notifications {
		switch n.Code {
		case types.WarningExpiryPaused, types.WarningRolesPaused, types.WarningDatabaseKept, types.WarningCaptureEnded: // the others concern the text, not this tenant
			r.warn(n.Description)
		}
	}
}

func (r *Report) warn(text string) {
	if r.Warning != "" {
		r.Warning += "; "
	}
	r.Warning += text
}
