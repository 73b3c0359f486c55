package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
)

// maxImports bounds the imports and dry runs that run at once; more wait.
const maxImports = 4

// importParameters are those of POST /import beside source.Options.
var importParameters = []string{"database", "dry_run", "on_error", "step_size"}

// importReport is the response to an import. That of a dry run names the nodes that are there already.
type importReport struct {
	transfer.Report
	Present []transfer.Present `json:"present,omitempty"`
}

// importProblem is the response to an import that failed. Its report has the plan as far as it was decided.
type importProblem struct {
	types.Problem
	Report importReport `json:"report"`
}

// importFiles is POST /import, which takes the query of a node's POST /ingest. Like nexus import, it reads the files in this
// process and sends steps, so that it has the same formats and no node decodes them.
func (s *Server) importFiles(w http.ResponseWriter, r *http.Request, current *session) {
	secret, ok := current.secretFor(w, r)
	if !ok {
		return
	}
	select {
	case s.imports <- struct{}{}:
		defer func() { <-s.imports }()
	case <-r.Context().Done():
		return
	}
	var files upload
	defer files.remove()
	var report importReport
	r.Body = http.MaxBytesReader(w, r.Body, maxUploadBytes)
	query, queryErr := url.ParseQuery(r.URL.RawQuery)
	cluster, clientErr := s.options.Cluster.WithKey(secret)
	err := cmp.Or(queryErr, clientErr, files.receive(r))
	if err == nil {
		remote := &importer.Remote{Client: cluster, Database: query.Get("database"), Key: r.Header.Get("Idempotency-Key")}
		report, err = runImport(r.Context(), remote, files.List, query)
	}
	if err != nil {
		problem := problemOf(err)
		problem.Detail = files.relative(problem.Detail)
		problem.Batches = report.Steps
		respond(w, problem.Status, importProblem{problem, report})
		return
	}
	respond(w, http.StatusOK, report)
}

// runImport checks the quotas only in a dry run, which the page makes first: in a second attempt, the written steps would count twice.
func runImport(ctx context.Context, remote *importer.Remote, files []source.File, query url.Values) (importReport, error) {
	dryRun := query.Has("dry_run")
	options := source.Given{}
	if !dryRun && remote.Key == "" {
		return importReport{}, errors.New("an import needs an Idempotency-Key")
	}
	for name, values := range query {
		if !slices.Contains(importParameters, name) {
			options[strings.ReplaceAll(name, "_", "-")] = values
		}
	}
	plan, err := source.NewPlanWithin(files, options, func(int64) error { return ctx.Err() })
	if err != nil {
		return reportOf(source.DraftOf(err)), err
	}
	skip, skipErr := transfer.ParseOnError(query.Get("on_error"))
	size, sizeErr := transfer.ParseStepSize(query.Get("step_size"))
	target, targetErr := remote.Target(ctx)
	if err := cmp.Or(skipErr, sizeErr, targetErr); err != nil {
		return reportOf(plan), err
	}
	job, err := transfer.New(ctx, plan, transfer.Config{Target: target, Skip: skip, StepSize: size})
	if err != nil {
		return reportOf(plan), err
	}
	var report importReport
	if dryRun {
		report.Report, report.Present, err = job.CheckPresent(ctx)
	} else {
		report.Report, err = job.Check(ctx, false)
	}
	switch {
	case err != nil:
	case dryRun:
		_, err = remote.Check(ctx, report.Growth())
	case report.BadLines > 0 && !skip:
		err = fmt.Errorf("%w (bad lines: %d)", report.Faults[0], report.BadLines)
	default:
		report.Report, err = job.Write(ctx)
	}
	return report, err
}

func reportOf(plan *source.Plan) importReport {
	return importReport{Report: transfer.Report{Tables: plan.Tables, Notes: plan.Notes}}
}

// problemOf attributes any error that does not come from the cluster, or from the way to it, to the files.
func problemOf(err error) types.Problem {
	if p, ok := errors.AsType[*client.Problem](err); ok {
		return types.Problem{Status: p.Status, Code: types.Code(p.Code), Title: p.Title, Detail: p.Detail, Hint: p.Hint}
	}
	if e, ok := errors.AsType[*apierror.Error](err); ok {
		return types.Problem{Status: e.Traits().Status, Code: types.Code(e.Code), Title: e.Traits().Title, Detail: e.Detail, Hint: e.Hint}
	}
	if errors.As(err, new(*client.Unreachable)) || errors.As(err, new(*client.Interrupted)) {
		return types.Problem{Status: http.StatusBadGateway, Code: "UNREACHABLE", Title: "No node responds", Detail: err.Error()}
	}
	return types.Problem{Status: http.StatusBadRequest, Code: "BAD_REQUEST", Title: "The files cannot be imported like this", Detail: err.Error()}
}
