package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

const (
	// answerTimeout bounds the wait for a page of a listing, the start of a file or a deletion, with all attempts.
	answerTimeout = 15 * time.Second
	// outagePatience is how long a transfer that has begun waits for the storage to return.
	outagePatience = time.Minute
	outagePause    = time.Second
)

var errNoAnswer = fmt.Errorf("no answer within %v", answerTimeout)

// bucket is a Store under a prefix in an S3 bucket.
type bucket struct {
	core           *minio.Core
	endpoint, name string
	prefix         string                 // "" or with a final slash
	putOptions     minio.PutObjectOptions // for the request that begins an object
	equalParts     bool                   // the server refuses an upload whose parts differ in size
}

func (b *bucket) Path(name string) string { return scheme + b.name + "/" + b.prefix + name }

func (b *bucket) prefixOf(dir string) string {
	if dir == "" {
		return b.prefix
	}
	return b.prefix + dir + "/"
}

// awaitAnswer returns a context that ends after answerTimeout, unless the timer is reset or stopped.
func awaitAnswer(ctx context.Context) (_ context.Context, _ *time.Timer, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(answerTimeout, func() { cancel(errNoAnswer) })
	return ctx, timer, func() {
		timer.Stop()
		cancel(nil)
	}
}

func (b *bucket) List(ctx context.Context, dir, after string) (list []Entry, err error) {
	ctx, timer, release := awaitAnswer(ctx)
	defer release()
	options := minio.ListObjectsOptions{Prefix: b.prefixOf(dir)}
	if after != "" {
		options.StartAfter = options.Prefix + after
	}
	for object := range b.core.ListObjectsIter(ctx, b.name, options) {
		if object.Err != nil {
			return nil, b.explain(ctx, "list", dir, object.Err)
		}
		timer.Reset(answerTimeout)
		name, isDir := strings.CutSuffix(strings.TrimPrefix(object.Key, options.Prefix), "/")
		if name > after {
			list = append(list, Entry{Name: name, Size: object.Size, IsDir: isDir})
		}
	}
	if ctx.Err() != nil { // the library then ends a listing without an error
		return nil, b.explain(ctx, "list", dir, ctx.Err())
	}
	slices.SortFunc(list, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	return list, nil
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	ctx, _, release := awaitAnswer(ctx)
	defer release()
	return unlessMissing(b.explain(ctx, "delete", name, b.core.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})))
}

func (b *bucket) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	d := &download{ctx: ctx, bucket: b, name: name}
	if err := d.request(); err != nil {
		return nil, err
	}
	return d, nil
}

// download reads an object, and continues where a broken connection has left off.
type download struct {
	ctx          context.Context
	bucket       *bucket
	name, etag   string
	offset, size int64
	body         io.ReadCloser
	release      func()
}

func (d *download) request() error {
	var options minio.GetObjectOptions
	if d.offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}
	ctx, timer, release := awaitAnswer(d.ctx)
	body, object, _, err := d.bucket.core.GetObject(ctx, d.bucket.name, d.bucket.prefix+d.name, options)
	timer.Stop()
	if err != nil {
		defer release()
		return d.bucket.explain(ctx, "read", d.name, err)
	}
	d.body = body
	d.release = release
	switch {
	case d.offset == 0:
		d.etag = object.ETag
		d.size = object.Size
	case object.ETag != d.etag || object.Size != d.size-d.offset:
		return errors.Join(fmt.Errorf("%s changed while it was read", d.bucket.Path(d.name)), d.Close())
	}
	return nil
}

func (d *download) Read(p []byte) (n int, err error) {
	ended := false
	err = outlast(d.ctx, func() error {
		ended = d.offset == d.size
		if ended {
			return nil
		}
		if d.body == nil {
			if err := d.request(); err != nil {
				return err
			}
		}
		n, err = d.body.Read(p)
		d.offset += int64(n)
		ended = err == io.EOF
		if ended || err == nil || n > 0 { // an error comes again at the next read
			return nil
		}
		return errors.Join(d.bucket.explain(d.ctx, "read", d.name, err), d.Close())
	})
	if ended {
		return n, io.EOF
	}
	return n, err
}

func (d *download) Close() error {
	if d.body == nil {
		return nil
	}
	body := d.body
	d.body = nil
	defer d.release()
	return body.Close()
}

// unavailable is an error that a later attempt may not have.
type unavailable struct{ error }

// outlast repeats a step of a transfer for up to outagePatience while the storage is unavailable.
func outlast(ctx context.Context, step func() error) error {
	for began := time.Now(); ; {
		err := step()
		if !errors.As(err, new(unavailable)) || time.Since(began) > outagePatience {
			return err
		}
		select {
		case <-time.After(outagePause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// explain turns an error of the library into one that says what to check. Network errors are not wrapped: to the reader of
// a backup an unexpected EOF would mean that the file is damaged.
func (b *bucket) explain(ctx context.Context, verb, name string, err error) error {
	if err == nil {
		return nil
	}
	what := verb + " " + b.Path(name)
	if cause := context.Cause(ctx); cause == errNoAnswer {
		err = cause
	} else if cause != nil {
		return cause
	}
	var response minio.ErrorResponse
	var request *url.Error
	switch {
	case errors.Is(err, errCredentials):
		return fmt.Errorf("%s: %w", what, err)
	case errors.As(err, &response):
		return b.explainResponse(what, response)
	case errors.As(err, &request):
		err = request.Err
	}
	return unavailable{fmt.Errorf("%s: cannot reach the storage at %s: %v", what, b.endpoint, err)}
}

func (b *bucket) explainResponse(what string, r minio.ErrorResponse) error {
	said := fmt.Sprintf("%s answered %d %.60s", b.endpoint, r.StatusCode, r.Code)
	if r.Message != "" {
		said += fmt.Sprintf(" %.600q", r.Message) // AWS names the missing permission after two long ARNs
	}
	switch {
	case r.Code == "RetentionPolicyNotMet" || r.Code == "ObjectLockedByBucketPolicy": // of Google Cloud Storage and of R2
		return fmt.Errorf("%s: %s: %w", what, said, ErrRetained)
	case r.Code == minio.NoSuchKey || r.Code == minio.NoSuchUpload:
		return fmt.Errorf("%s: %w", what, fs.ErrNotExist)
	case r.Code == minio.NoSuchBucket:
		return fmt.Errorf("%s: the bucket %s does not exist at %s: create it, or correct the name", what, b.name, b.endpoint)
	case r.Code == "RequestTimeTooSkewed":
		return fmt.Errorf("%s: %s: synchronize this machine's clock", what, said)
	case r.Code == minio.AuthorizationHeaderMalformed || r.StatusCode == http.StatusMovedPermanently:
		return fmt.Errorf("%s: %s: check the region and the endpoint", what, said)
	case r.StatusCode == http.StatusForbidden || r.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%s: %s: check the credentials and their permissions for this bucket", what, said)
	case r.StatusCode >= 500 && r.StatusCode != http.StatusNotImplemented || r.StatusCode == http.StatusTooManyRequests || r.Code == "RequestTimeout":
		return unavailable{fmt.Errorf("%s: %s", what, said)}
	}
	return fmt.Errorf("%s: %s", what, said)
}
