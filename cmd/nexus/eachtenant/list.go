package eachtenant

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/tenancy"
)

// scriptExtensions select the scripts in a directory of migrations.
var scriptExtensions = []string{".cypher", ".cql", ".cyp"}

// ReadDirectory returns the scripts of a directory, in the order of the numbers with which their names begin. Other files are left
// out, unless their names begin with a digit: such a file would be taken for a migration that runs.
func ReadDirectory(dir string) (list []Script, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		name := file.Name()
		extension := filepath.Ext(file.Name())
		switch isScript := slices.Contains(scriptExtensions, strings.ToLower(extension)); {
		case strings.HasPrefix(name, ".") || strings.HasSuffix(name, "~"), !isScript && !startsWithDigit(name):
			continue
		case !isScript:
			return nil, fmt.Errorf("%s has a number, but is no script: end its name in .cypher, or move it", name)
		case !startsWithDigit(name):
			return nil, fmt.Errorf("%s has no place in the order: begin its name with a number, as in 001-%[1]s", name)
		}
		script, err := readFile(filepath.Join(dir, name), strings.TrimSuffix(name, extension))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		list = append(list, script)
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s has no script such as 001-seed.cypher", dir)
	}
	slices.SortStableFunc(list, compareNumbers)
	for i := 1; i < len(list); i++ {
		if compareNumbers(list[i-1], list[i]) == 0 {
			return nil, fmt.Errorf("%s and %s have the same number: give the one that has not run a new one", list[i-1].Name, list[i].Name)
		}
	}
	return list, nil
}

func readFile(path, name string) (Script, error) {
	file, err := os.Open(path)
	if err != nil {
		return Script{}, err
	}
	defer file.Close()
	return ReadScript(name, file)
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

func startsWithDigit(name string) bool { return strings.IndexFunc(name, isDigit) == 0 }

// compareNumbers orders scripts by their leading numbers, which may have any length.
func compareNumbers(a, b Script) int {
	number := func(name string) string {
		return strings.TrimLeft(strings.TrimSuffix(name, strings.TrimLeftFunc(name, isDigit)), "0")
	}
	x := number(a.Name)
	y := number(b.Name)
	return cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y))
}

// list is the work of "nexus tenant migrations".
type list struct {
	*Job
	scripts []migration.Script
	request types.MigrationRequest
}

// NewMigrations returns a job that applies a list of scripts. Only a tenant's node checks their statements, since those that are
// applied may need parameters that nobody has any more.
func NewMigrations(scripts []Script, tenants []types.Tenant, o Options) (*Job, error) {
	l := &list{
		Job:     &Job{tenants: tenants, options: o},
		request: types.MigrationRequest{Parameters: o.Parameters, DryRun: o.DryRun, Baseline: o.Baseline},
	}
	for _, s := range scripts {
		l.scripts = append(l.scripts, s.Script)
		l.request.Scripts = append(l.request.Scripts, types.MigrationScript{Name: s.Name, Text: s.text})
	}
	if err := migration.CheckNames(l.scripts); err != nil {
		return nil, err
	}
	if _, err := migration.NewRecord(nil, false).Plan(l.scripts, migration.Options{Baseline: o.Baseline}); err != nil {
		return nil, err
	}
	l.visit = l.visitTenant
	return l.Job, nil
}

// visitTenant compares the tenant's record with the list. It needs a key only if the record lacks something, or tells too little.
func (l *list) visitTenant(ctx context.Context, operator *client.Client, tenant types.Tenant, r *Report) error {
	r.Results = nil
	record, err := l.recordOf(ctx, operator, tenant)
	if apiclient.ErrorCode(err) == types.CodeNotFound && l.options.Database == "" && !l.exists(ctx, operator, tenant) {
		r.Status = Deleted
		return nil
	} else if err != nil {
		return err
	}
	compared := l.options.Baseline == "" && (record.Empty || hasRecord(record))
	if compared {
		if err := l.compare(record, r); err != nil || r.Status == Unchanged {
			return err
		}
	}
	active := tenant.Status == string(tenancy.StatusActive)
	if compared && l.options.OnlyStatus && (active || !l.options.SkipSuspended) {
		return nil
	} else if active {
		err = l.withKey(ctx, operator, tenant, r, func(ctx context.Context, db *apiclient.Client) error { return l.apply(ctx, db, r) })
	} else {
		err = errNotActive(tenant)
	}
	if err != nil && failureOf(err, 0).Code == types.CodeTenantSuspended && l.options.SkipSuspended {
		r.Status, err = Suspended, nil
	}
	if err != nil && !l.exists(ctx, operator, tenant) {
		r.Status = Deleted
		return nil
	}
	return err
}

// exists is false if a tenant has been deleted since it was listed.
func (l *list) exists(ctx context.Context, operator *client.Client, tenant types.Tenant) bool {
	_, err := operator.API().Admin().Tenant(ctx, tenant.ID)
	return apiclient.ErrorCode(err) != types.CodeNotFound
}

func hasRecord(record types.MigrationRecord) bool { return len(record.Scripts) > 0 || record.Importing }

func (l *list) compare(record types.MigrationRecord, r *Report) error {
	entries := make([]migration.Entry, len(record.Scripts))
	for i, e := range record.Scripts {
		entries[i] = migration.Entry{Name: e.Name, Position: i + 1, Applied: e.Applied, Statements: e.Statements, Checksum: e.Checksum, Unordered: e.Unordered}
	}
	plan, err := migration.NewRecord(entries, record.Importing).Plan(l.scripts, migration.Options{})
	if misfit, ok := errors.AsType[*migration.Error](err); ok {
		return &Failure{Code: types.Code(apierror.CodeOf(err)), Detail: apierror.Sentence(misfit.Message), Hint: misfit.Hint, Script: misfit.Script}
	} else if err != nil {
		return err
	}
	r.Status = Unchanged
	for _, missing := range plan.Missing {
		r.Status = Pending
		r.Pending = append(r.Pending, missing.Name)
		r.Remaining = r.Remaining + len(missing.Statements) - missing.Applied
	}
	return nil
}

func (l *list) apply(ctx context.Context, db *apiclient.Client, r *Report) error {
	report, err := db.Migrate(ctx, l.request)
	r.take(report, err)
	switch {
	case len(r.Pending) > 0, l.options.Baseline != "" && l.options.DryRun:
		r.Status = Pending
	case len(r.Applied) > 0 || l.options.Baseline != "":
		r.Status = Done
	default:
		r.Status = Unchanged
	}
	return err
}

// take notes the outcome of POST /migrations.
func (r *Report) take(report types.MigrationReport, err error) {
	if response, ok := errors.AsType[*apiclient.Error](err); ok && response.Migrations != nil {
		report = *response.Migrations
	} else if err != nil {
		return
	}
	r.Applied = report.Applied
	r.Pending = report.Pending
	r.Remaining = report.Remaining
	for _, text := range report.Warnings {
		r.warn(text)
	}
	for _, result := range report.Results {
		r.Results = append(r.Results, Result{result.Line, result.Columns, result.Rows, result.Stats})
		if result.RowsOmitted {
			r.warn(fmt.Sprintf("the statement in line %d has returned more rows than are shown", result.Line))
		}
	}
}
