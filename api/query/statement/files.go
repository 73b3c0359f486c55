package statement

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
)

// AttachFiles sets request.Files if the query uses LOAD CSV, with this node as their origin. The caller must close them.
func (pr *Preparer) AttachFiles(request *Input, query *cypher.Query) error {
	switch {
	case !query.LoadsFiles() && request.Uploads != nil:
		return apierror.New(apierror.BadRequest, "Files were sent, but the query does not use LOAD CSV")
	case !query.LoadsFiles():
		return nil
	case request.Principal.Restricted(): // the tenant's files may hold what the role hides
		return request.Principal.CheckUnrestricted("LOAD CSV")
	}
	request.Files = pr.files.Offer(request.Principal, query.Writes(), request.Charge)
	return nil
}

// StageFiles stages the uploads, and the files whose URLs are known before the statement runs. That time does not count against
// the tenant's time limit, unless the client set its own timeout or a forwarding node is timing the statement.
func (r *Run) StageFiles(ctx context.Context, inTransaction bool) error {
	files := r.Input.Files
	if files == nil {
		return nil
	}
	ahead := loadcsv.Source{Files: files}
	options := r.Options
	ownClock := r.limit != nil && r.limit.Name == apierror.LimitQueryMs && (inTransaction || !r.Input.Forwarded)
	if ownClock {
		ahead.Pause = r.Running.Pause
	}
	var err error
	ahead.Wait(func() { err = files.Receive(ctx, r.Input.Uploads) })
	if err != nil {
		return err
	}
	options.Files = ahead
	urls, err := r.Query.FileURLs(ctx, options)
	r.Running.Set(running.Waiting)
	for i := 0; i < len(urls) && (err == nil || loadcsv.IsFileError(err)); i++ {
		ahead.Wait(func() { err = files.Stage(ctx, urls[i].URL) })
	}
	if err != nil && !loadcsv.IsFileError(err) { // an error of one file is reported only if execution opens that file
		return r.EndCause(ctx, err)
	}
	if ownClock && r.Query.InTransactions() {
		r.extendTime(files.ExtraUnits())
	}
	r.Options.Files = loadcsv.Source{Files: files, InWriteQueue: !inTransaction}
	return nil
}

// extendTime adds the time limit of the given number of queries to the run, up to the client's own timeout.
func (r *Run) extendTime(queries int64) {
	own := time.Duration(r.limit.Ms) * time.Millisecond
	more := min(own, maxExtension/time.Duration(max(queries, 1))) * time.Duration(queries)
	if r.Input.Timeout > 0 {
		more = min(more, r.Input.Timeout-own)
	}
	r.limit.Ms += uint64(more.Milliseconds())
	r.Running.Extend(more)
}

// maxExtension bounds the time that files add to a statement.
const maxExtension = 12 * time.Hour
