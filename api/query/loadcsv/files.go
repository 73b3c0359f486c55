package loadcsv

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// Uploads iterates over the files that a client sends with its statement. Each call returns the next file and the URL by which
// the statement refers to it, or io.EOF after the last one. All other errors, including those of content, are *apierror.Error.
type Uploads func() (url string, content io.Reader, err error)

const (
	// unitBytes is the file size that the price of a statement includes. Each further unit costs as much as another statement,
	// and extends the time limit of a statement that commits in batches by the limit of one query.
	unitBytes = 4 << 20
	// stagingBytes is the memory reserved for copying and decompressing a file.
	stagingBytes = 2 << 20
)

// Files holds the staged files of one statement on this node. It is safe for concurrent use.
type Files struct {
	store     *Store
	principal tenancy.Principal
	origin    Origin
	writes    bool
	charge    *admission.Charge
	set       *StagedSet

	staging sync.Mutex    // held while a file is staged; guards the two below
	waited  time.Duration // total time spent staging
	paid    int64         // units charged, not counting the first

	// hasLocal says that the client has uploaded one of its own files. Only Receive sets it, before the statement runs.
	hasLocal bool

	mu    sync.Mutex // guards known
	known map[string]stagedFile
}

// errFetchBesideLocal leaves the URL out, since it may hold the content of a file.
var errFetchBesideLocal = &apierror.Error{
	Code: apierror.QuerySemantic, Hint: "send the other files too, or load them in a statement of their own",
	Detail: "The node fetches no URL for a statement that comes with a local file, since the URL could send the file's content away",
}

// stagedFile is the local copy of a file, or the error that prevented it.
type stagedFile struct {
	text *io.SectionReader
	err  error
}

// Origin returns what another node needs to fetch the files. f may be nil.
func (f *Files) Origin() Origin {
	if f == nil {
		return Origin{}
	}
	return f.origin
}

// Close deletes the local copies. f may be nil.
func (f *Files) Close() {
	if f != nil {
		f.store.offered.Delete(f.origin.Token)
		f.set.Close()
	}
}

func (f *Files) lookup(url string) (file stagedFile, found bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	file, found = f.known[url]
	return file, found
}

// Receive stages the files that the client uploads. uploads may be nil.
func (f *Files) Receive(ctx context.Context, uploads Uploads) error {
	for uploads != nil {
		url, content, err := uploads()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		if _, twice := f.lookup(url); twice {
			return apierror.New(apierror.BadRequest, "Two files were sent for the same URL")
		}
		scheme, _, _ := strings.Cut(url, ":")
		f.hasLocal = f.hasLocal || strings.EqualFold(scheme, "file")
		file := f.stageFrom(ctx, url, func(ctx context.Context, w io.Writer) error {
			return stagedCopy(ctx, w, content, func(err error) error { return err })
		})
		if file.err != nil {
			return file.err
		}
	}
	return nil
}

// Stage copies the file at url to this node, unless that has been done. If IsFileError is true of the error, it is recorded, and
// Source.Open returns it too.
func (f *Files) Stage(ctx context.Context, url string) error { return f.stage(ctx, url).err }

// Has reports whether a copy or an error is recorded for url, so that opening it does not block.
func (f *Files) Has(url string) bool {
	_, found := f.lookup(url)
	return found
}

// stage returns the local copy of a file. The origin fetches a missing one from its URL, other nodes from the origin.
func (f *Files) stage(ctx context.Context, url string) stagedFile {
	return f.stageFrom(ctx, url, func(ctx context.Context, w io.Writer) error {
		if !f.isOrigin() {
			return f.pull(ctx, url, w)
		}
		if err := f.store.gate.Allow(f.principal, tenancy.PermissionDataImport); err != nil {
			return err
		}
		if scheme, _, _ := strings.Cut(url, ":"); f.hasLocal && !strings.EqualFold(scheme, "file") {
			return errFetchBesideLocal
		}
		before := f.set.Bytes()
		err := f.store.staging.Fetch(ctx, f.principal.Tenant(), url, w)
		f.store.gate.Count(f.principal, admission.Traffic{BytesIn: uint64(f.set.Bytes() - before)})
		return err
	})
}

func (f *Files) isOrigin() bool { return f.origin.Node == f.store.node.Self().ID }

// stageFrom returns the local copy of a file, and calls fill to write it if there is none.
func (f *Files) stageFrom(ctx context.Context, url string, fill func(context.Context, io.Writer) error) stagedFile {
	f.staging.Lock()
	defer f.staging.Unlock()
	file, found := f.lookup(url)
	switch {
	case found:
		return file
	case len(url) > MaxURLBytes:
		return stagedFile{err: stagingFailure(url, fmt.Sprintf("the URL has more than %d bytes", MaxURLBytes), "")}
	case len(f.known) >= cypher.MaxFiles: // it changes only while staging is held
		return stagedFile{err: apierror.New(apierror.QueryLimitExceeded, "A statement can load at most %d files", cypher.MaxFiles)}
	}
	file.text, file.err = f.copy(ctx, url, fill)
	if file.err == nil || IsFileError(file.err) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.known[url] = file
	}
	return file
}

// IsFileError reports whether err concerns a single file, such as a missing one, and not the statement as a whole.
func IsFileError(err error) bool { return apierror.CodeOf(err) == apierror.QuerySemantic }

// copy writes the local copy of a file. The origin charges the tenant for the bytes even if copying fails.
func (f *Files) copy(parent context.Context, url string, fill func(context.Context, io.Writer) error) (*io.SectionReader, error) {
	ctx, cancel := f.withStagingTimeout(parent)
	defer cancel()
	load := f.store.running.Load(ctx, running.RequestOf(f.principal))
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
		load.Yield()
	}
	return text, cmp.Or(context.Cause(parent), f.chargeUnits(context.WithoutCancel(parent)), err)
}

// withStagingTimeout returns a context that ends with its parent, or when the statement has used up load_csv.timeout. It does
// not inherit the parent's deadline, because the query's clock may be paused during staging.
func (f *Files) withStagingTimeout(parent context.Context) (context.Context, func()) {
	most := f.store.staging.Timeout()
	began := time.Now()
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() { cancel(context.Cause(parent)) })
	timer := time.AfterFunc(most-f.waited, func() {
		cancel(apierror.New(apierror.QueryLimitExceeded, "The files of the statement did not arrive within %v (load_csv.timeout)", most))
	})
	return ctx, func() {
		f.waited += time.Since(began)
		stop()
		timer.Stop()
		cancel(context.Canceled)
	}
}

// ExtraUnits returns how many units of file size the statement has loaded beyond the first.
func (f *Files) ExtraUnits() int64 { return max(0, f.set.Bytes()-1) / unitBytes }

func (f *Files) chargeUnits(ctx context.Context) error {
	for ; f.paid < f.ExtraUnits(); f.paid++ {
		if err := f.store.gate.ChargeMore(ctx, f.principal, f.writes, f.charge); err != nil {
			return err
		}
	}
	return nil
}

// throttled is a writer that blocks after each write until the tenant may send more.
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
