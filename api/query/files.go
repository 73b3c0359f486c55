package query

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/internal/staging"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// FileSettings say what a node may read for LOAD CSV. With the zero value it reads nothing, and only accepts uploads.
type FileSettings = staging.Settings

// The defaults of FileSettings.
const (
	DefaultFileBytes   = staging.DefaultMaxBytes
	DefaultFileTimeout = staging.DefaultTimeout
)

// CheckFileHost returns an error for what cannot be an entry of FileSettings.Hosts.
func CheckFileHost(text string) error { return staging.CheckHost(text) }

// Uploads returns the next file that a client sends with its statement, with the URL by which the statement names it; after
// the last one, io.EOF. Other errors, also those of content, are *refusal.Error.
type Uploads func() (url string, content io.Reader, err error)

const (
	// unitBytes is how much of its files a statement may load for its own price. Each further unit costs as much again, and
	// gives a statement that commits in batches the time of another query.
	unitBytes = 4 << 20
	// stagingBytes is the memory for copying and unpacking a file.
	stagingBytes = 2 << 20
)

var errFilesNotReady = refusal.New(refusal.NotReady, "The cluster runs LOAD CSV once an operator has finished its upgrade with nexus upgrade finalize")

// statementFiles are the files of one statement on this node. The node that the client asked receives or reads them, and
// pays for them; a node that runs the statement for it copies them from there. It is safe for concurrent use.
type statementFiles struct {
	engine    *Engine
	principal tenancy.Principal
	origin    FileOrigin
	writes    bool
	charge    *admission.Charge
	set       *staging.Set

	staging sync.Mutex // held while a file is staged; guards the two below
	waited  time.Duration
	paid    int64 // units beyond the first

	mu    sync.Mutex // guards known
	known map[string]stagedFile
}

// stagedFile is a copy, or why there is none.
type stagedFile struct {
	text *io.SectionReader
	err  error
}

// offerFiles gives a client's request its files, if its query loads any. The caller must close them.
func (e *Engine) offerFiles(request *Request, query *cypher.Query) error {
	switch {
	case !query.LoadsFiles() && request.Uploads != nil:
		return refusal.New(refusal.BadRequest, "Files were sent, but the query runs no LOAD CSV")
	case !query.LoadsFiles():
		return nil
	case e.machine.FeatureLevel() < command.LevelAnalyzers: // the leader may be of a release without LOAD CSV
		return errFilesNotReady
	case request.Uploads != nil && request.IdempotencyKey != "":
		return refusal.New(refusal.BadRequest, "A query that is sent with files cannot have an Idempotency-Key")
	}
	request.files = e.newFiles(request.Principal, FileOrigin{})
	request.files.writes, request.files.charge = query.Writes(), request.Charge
	e.offered.add(request.files)
	return nil
}

func (e *Engine) newFiles(p tenancy.Principal, origin FileOrigin) *statementFiles {
	return &statementFiles{engine: e, principal: p, origin: origin, set: e.staging.NewSet(p.Tenant()), known: map[string]stagedFile{}}
}

// close frees the copies. Files may be nil.
func (f *statementFiles) close() {
	if f != nil {
		f.engine.offered.remove(f.origin.Token)
		f.set.Close()
	}
}

func (f *statementFiles) lookup(url string) (file stagedFile, found bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	file, found = f.known[url]
	return file, found
}

// receive stages the files that the client sends.
func (f *statementFiles) receive(ctx context.Context, uploads Uploads) error {
	for uploads != nil {
		url, content, err := uploads()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if _, twice := f.lookup(url); twice {
			return refusal.New(refusal.BadRequest, "Two files were sent for the same URL")
		}
		file := f.stageFrom(ctx, url, func(ctx context.Context, w io.Writer) error {
			return staging.Copy(ctx, w, content, func(err error) error { return err })
		})
		if file.err != nil {
			return file.err
		}
	}
	return nil
}

// stage returns the copy of a file, and makes it if there is none.
func (f *statementFiles) stage(ctx context.Context, url string) stagedFile {
	return f.stageFrom(ctx, url, func(ctx context.Context, w io.Writer) error {
		if !f.isOrigin() {
			return f.pull(ctx, url, w)
		}
		if err := f.engine.gate.Allow(f.principal, tenancy.FunctionDataImport); err != nil {
			return err
		}
		before := f.set.Bytes()
		err := f.engine.staging.Fetch(ctx, f.principal.Tenant(), url, w)
		f.engine.gate.Count(f.principal, admission.Traffic{BytesIn: uint64(f.set.Bytes() - before)})
		return err
	})
}

func (f *statementFiles) isOrigin() bool { return f.origin.Node == f.engine.node.Self().ID }

// stageFrom is stage with the function that writes the file. It remembers a failure that concerns only this file.
func (f *statementFiles) stageFrom(ctx context.Context, url string, fill func(context.Context, io.Writer) error) stagedFile {
	f.staging.Lock()
	defer f.staging.Unlock()
	file, found := f.lookup(url)
	switch {
	case found:
		return file
	case len(url) > staging.MaxURLBytes:
		return stagedFile{err: staging.Failure(url, fmt.Sprintf("the URL has more than %d bytes", staging.MaxURLBytes), "")}
	case len(f.known) >= cypher.MaxFiles: // it changes only while staging is held
		return stagedFile{err: refusal.New(refusal.QueryLimitExceeded, "A statement loads at most %d files", cypher.MaxFiles)}
	}
	file.text, file.err = f.copy(ctx, url, fill)
	if file.err == nil || isFileFailure(file.err) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.known[url] = file
	}
	return file
}

func isFileFailure(err error) bool { return refusal.CodeOf(err) == refusal.QuerySemantic }

// copy makes the copy of a file, and has the tenant pay for its bytes even if that fails.
func (f *statementFiles) copy(parent context.Context, url string, fill func(context.Context, io.Writer) error) (*io.SectionReader, error) {
	ctx, cancel := f.limited(parent)
	defer cancel()
	load := f.engine.Load(ctx, f.principal)
	defer load.Release()
	if err := load.Grow(stagingBytes); err != nil {
		return nil, err
	}
	text, err := f.set.Append(func(w io.Writer) error { return fill(ctx, throttled{w, load.Arrived}) })
	if !f.isOrigin() {
		return text, err
	}
	if err == nil {
		text, err = f.set.Unpack(ctx, url, text, load.Pace)
		load.Rest()
	}
	return text, cmp.Or(context.Cause(parent), f.pay(context.WithoutCancel(parent)), err)
}

// limited returns a context that ends with its parent, or when the statement has waited too long for its files. It hides the
// parent's deadline, which may stand still meanwhile.
func (f *statementFiles) limited(parent context.Context) (context.Context, func()) {
	most, began := f.engine.staging.Timeout(), time.Now()
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() { cancel(context.Cause(parent)) })
	timer := time.AfterFunc(most-f.waited, func() {
		cancel(refusal.New(refusal.QueryLimitExceeded, "The files of the statement did not arrive within %v (load_csv.timeout)", most))
	})
	return ctx, func() {
		f.waited += time.Since(began)
		stop()
		timer.Stop()
		cancel(context.Canceled)
	}
}

// units returns the number of units of the copies beyond the first.
func (f *statementFiles) units() int64 { return max(0, f.set.Bytes()-1) / unitBytes }

func (f *statementFiles) pay(ctx context.Context) error {
	for ; f.paid < f.units(); f.paid++ {
		if err := f.engine.gate.ChargeMore(ctx, f.principal, f.writes, f.charge); err != nil {
			return err
		}
	}
	return nil
}

// throttled waits after each write until more may arrive.
type throttled struct {
	out     io.Writer
	arrived func(bytes int) error
}

// Write implements io.Writer.
func (t throttled) Write(p []byte) (int, error) {
	n, err := t.out.Write(p)
	if err == nil {
		err = t.arrived(n)
	}
	return n, err
}
