package query

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/hivellm/nexus/api/internal/staging"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
)

// runFiles gives a run the files of its statement.
type runFiles struct {
	files *statementFiles
	// lanes means that the run's drafts are those of a lane, which must not wait for a file.
	lanes bool
	// pause stops the run's time until resume is called; nil if the time runs on.
	pause func() (resume func())
}

// unstagedError ends an attempt in a lane that needs a file of which there is no copy yet.
type unstagedError struct{ url string }

// Error implements error.
func (*unstagedError) Error() string { return "a file of LOAD CSV is not staged" }

// Open implements cypher.Files.
func (v runFiles) Open(ctx context.Context, url string, writing bool) (io.Reader, error) {
	file, found := v.files.lookup(url)
	if !found && writing && v.lanes {
		return nil, &unstagedError{url}
	}
	if !found {
		v.waitFor(func() { file = v.files.stage(ctx, url) })
	}
	if file.err != nil {
		return nil, file.err
	}
	return staging.Text(file.text), nil
}

func (v runFiles) waitFor(work func()) {
	if v.pause != nil {
		defer v.pause()()
	}
	work()
}

// stageFiles copies the files that are known before a statement runs. Unless the client has set a time limit of its own, or
// another node's clock runs for the statement, the tenant's limit does not count that time.
func (r *run) stageFiles(ctx context.Context, inTransaction bool) error {
	files := r.request.files
	if files == nil {
		return nil
	}
	ahead, options := runFiles{files: files}, r.options
	ownClock := r.limit != nil && r.limit.Name == refusal.LimitQueryMs && (inTransaction || !r.request.forwarded)
	if ownClock {
		ahead.pause = r.running.Pause
	}
	var err error
	if ahead.waitFor(func() { err = files.receive(ctx, r.request.Uploads) }); err != nil {
		return err
	}
	options.Files = ahead
	urls, err := r.query.FileURLs(ctx, options)
	r.running.Set(running.Waiting)
	for i := 0; i < len(urls) && (err == nil || isFileFailure(err)); i++ {
		ahead.waitFor(func() { err = files.stage(ctx, urls[i].URL).err })
	}
	if err != nil && !isFileFailure(err) { // the run reports that, if it gets to the file
		return r.endCause(ctx, err)
	}
	if ownClock && r.query.InTransactions() {
		r.extendTime(files.units())
	}
	r.options.Files = runFiles{files: files, lanes: !inTransaction}
	return nil
}

// extendTime gives the run the time of more queries, but no more than its client has asked for.
func (r *run) extendTime(queries int64) {
	own := time.Duration(r.limit.Ms) * time.Millisecond
	more := min(own, maxExtension/time.Duration(max(queries, 1))) * time.Duration(queries)
	if r.request.Timeout > 0 {
		more = min(more, r.request.Timeout-own)
	}
	r.limit.Ms += uint64(more.Milliseconds())
	r.running.Extend(more)
}

// maxExtension bounds the time that files add to a statement.
const maxExtension = 12 * time.Hour

// runInLane runs a job. If that needs a file whose URL was not known before, the file is staged outside of the lane, and the
// job runs again; cypher.MaxFiles bounds how often.
func (e *Engine) runInLane(ctx context.Context, r *run, term uint64, job *lane.Job) (lane.Result, error) {
	if r.request.files == nil {
		return e.lanes.Run(ctx, term, r.place(), job)
	}
	for {
		attempt := *job // the lane keeps state in it
		result, err := e.lanes.Run(ctx, term, r.place(), &attempt)
		unstaged, ok := errors.AsType[*unstagedError](err)
		if !ok {
			return result, err
		}
		r.running.Set(running.Waiting)
		err = r.request.files.stage(ctx, unstaged.url).err
		if _, known := r.request.files.lookup(unstaged.url); !known {
			return lane.Result{}, err
		}
	}
}
