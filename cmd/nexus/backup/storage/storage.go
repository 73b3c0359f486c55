// Package storage reads and writes the files of a backup target: a directory, or a prefix in an S3-compatible bucket.
//
// A file appears under its name only when it is complete. Errors name the location and never contain a credential.
//
// catalog.go says which files a target has. The package must never know what a backup holds.
package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/hivellm/nexus/api/codec/input"
)

// Store is a directory or a prefix. Names are relative to it and separated by slashes. It is safe for concurrent use.
type Store interface {
	// List returns the entries directly in dir ("" for the top) whose names sort after a name, in order. A directory that does
	// not exist is empty.
	List(ctx context.Context, dir, after string) ([]Entry, error)
	// Open reads a file. The error wraps fs.ErrNotExist if there is none.
	Open(ctx context.Context, name string) (io.ReadCloser, error)
	// Put creates or replaces a file with what write writes. If that fails, nothing changes.
	Put(ctx context.Context, name string, write func(io.Writer) error) error
	// Delete removes a file, if it exists.
	Delete(ctx context.Context, name string) error
	// Sweep removes what killed processes have left of their Puts in dir, where abandoned agrees.
	Sweep(ctx context.Context, dir string, abandoned func(name string, began time.Time) bool) error
	// Path returns the path or URL of a name.
	Path(name string) string
}

// Entry is a file or subdirectory in a listing.
type Entry struct {
	Name  string
	Size  int64
	IsDir bool
}

// ErrRetained means that a file exists, and that the bucket's retention policy forbids to replace or delete it yet.
var ErrRetained = errors.New("the bucket's retention policy protects it")

// Open returns the store at a path or an s3:// URL. It sends no request.
func Open(location string, options Options) (Store, error) {
	if err := Check(location); err != nil {
		return nil, err
	}
	if IsURL(location) {
		return openBucket(location, options)
	}
	return directory(location), nil
}

const scheme = "s3://"

// IsURL reports whether a location is in a bucket.
func IsURL(location string) bool {
	return len(location) >= len(scheme) && strings.EqualFold(location[:len(scheme)], scheme)
}

// Check returns an error unless location is a local path or a valid s3:// URL. The error does not repeat the URL, which may
// contain a password.
func Check(location string) error {
	const form = "write s3://BUCKET/PREFIX"
	if !IsURL(location) {
		err := input.CheckLocalPath(location)
		if err != nil && strings.HasPrefix(strings.ToLower(strings.TrimSpace(location)), "s3:") {
			return errors.New("the URL is malformed: " + form)
		}
		if err != nil {
			return fmt.Errorf("%w; for S3-compatible storage %s", err, form)
		}
		return nil
	}
	name, key := splitURL(location)
	switch {
	case strings.Contains(name, ":") || strings.Contains(name, "@") || strings.Contains(key, "?"):
		return errors.New("the URL must have no credentials, port or parameters: " + form + ", and set the endpoint and the AWS_* variables separately")
	case s3utils.CheckValidBucketName(name) != nil:
		return errors.New("the URL has no valid bucket name: " + form)
	case key != "" && path.Clean("/"+key) != "/"+key:
		return errors.New(`the URL's prefix must have no empty, "." or ".." parts`)
	}
	return nil
}

// splitURL returns the bucket and the key of a URL. As in the AWS CLI, the key is taken literally, without unescaping.
func splitURL(url string) (bucket, key string) {
	bucket, key, _ = strings.Cut(url[len(scheme):], "/")
	return bucket, strings.TrimSuffix(key, "/")
}

// Split returns the location that holds a file, and the file's name in it. For a whole bucket the name is "".
func Split(location string) (parent, name string) {
	if !IsURL(location) {
		return filepath.Dir(location), filepath.Base(location)
	}
	bucket, key := splitURL(location)
	dir, name := path.Split(key)
	return scheme + bucket + "/" + dir, name
}

// ReadFile returns the content of a file, which must have at most limit bytes.
func ReadFile(ctx context.Context, store Store, name string, limit int64) ([]byte, error) {
	in, err := store.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	content, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err == nil && int64(len(content)) > limit {
		err = fmt.Errorf("%s is larger than %d bytes", store.Path(name), limit)
	}
	return content, err
}

// WriteFile is Put for content that is in memory.
func WriteFile(ctx context.Context, store Store, name string, content []byte) error {
	return store.Put(ctx, name, func(out io.Writer) error {
		_, err := out.Write(content)
		return err
	})
}
