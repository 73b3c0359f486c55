package storage

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

const (
	// partBytes is the size of a part, and the memory that an upload takes. S3 allows maxParts, so the second half of them are
	// larger, which is enough for 1.3 TiB.
	partBytes      = 16 << 20
	largePartBytes = 256 << 20
	maxParts       = 10_000
	// equalPartBytes is the size where it cannot change, which is enough for 625 GiB.
	equalPartBytes = 64 << 20
	// abortTimeout bounds the removal of a failed upload. It is short because its caller may be stopping.
	abortTimeout = 2 * time.Second
)

// partSize returns the size of the part that follows a number of others.
func (b *bucket) partSize(sent int) int {
	switch {
	case b.equalParts:
		return equalPartBytes
	case sent >= maxParts/2:
		return largePartBytes
	}
	return partBytes
}

// Put sends a small file in one request, and a larger one in parts.
func (b *bucket) Put(ctx context.Context, name string, write func(io.Writer) error) error {
	u := &upload{ctx: ctx, bucket: b, name: name, key: b.prefix + name}
	err := write(u)
	if err == nil {
		err = u.finish()
	}
	if err != nil && u.id != "" {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
		defer cancel()
		_ = b.core.AbortMultipartUpload(ctx, b.name, u.key, u.id) // otherwise it is left to Sweep
	}
	return err
}

// upload is an object that is being written.
type upload struct {
	ctx       context.Context
	bucket    *bucket
	name, key string
	id        string // "" before the first part
	parts     []minio.CompletePart
	sums      []string // SHA-256 of each part, in hex
	buffer    []byte
}

func (u *upload) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		size := u.bucket.partSize(len(u.parts))
		if len(u.buffer) == size {
			if err := u.sendPart(); err != nil {
				return len(p) - len(rest), err
			}
			continue
		}
		n := min(len(rest), size-len(u.buffer))
		u.buffer = append(u.buffer, rest[:n]...)
		rest = rest[n:]
	}
	return len(p), nil
}

// checksums returns those of the buffer, which the server compares. Buckets with Object Lock require the MD5.
func (u *upload) checksums() (md5Base64, sha256Hex string) {
	short := md5.Sum(u.buffer)
	long := sha256.Sum256(u.buffer)
	return base64.StdEncoding.EncodeToString(short[:]), hex.EncodeToString(long[:])
}

func (u *upload) explain(err error) error { return u.bucket.explain(u.ctx, "write", u.name, err) }

func (u *upload) sendPart() (err error) {
	b := u.bucket
	if len(u.parts) == maxParts {
		return fmt.Errorf("write %s: it needs more than %d parts", b.Path(u.name), maxParts)
	}
	if u.id == "" {
		if u.id, err = b.core.NewMultipartUpload(u.ctx, b.name, u.key, b.putOptions); err != nil {
			return u.explain(err)
		}
	}
	options := minio.PutObjectPartOptions{DisableContentSha256: true} // the sum is given instead of signing chunks
	options.Md5Base64, options.Sha256Hex = u.checksums()
	u.sums = append(u.sums, options.Sha256Hex)
	return outlast(u.ctx, func() error {
		number := len(u.parts) + 1
		part, err := b.core.PutObjectPart(u.ctx, b.name, u.key, u.id, number, bytes.NewReader(u.buffer), int64(len(u.buffer)), options)
		if err == nil {
			u.parts = append(u.parts, minio.CompletePart{PartNumber: number, ETag: part.ETag})
			u.buffer = u.buffer[:0]
		}
		return u.explain(err)
	})
}

func (u *upload) finish() error {
	b := u.bucket
	if u.id == "" {
		md5Base64, sha256Hex := u.checksums()
		_, err := b.core.PutObject(u.ctx, b.name, u.key, bytes.NewReader(u.buffer), int64(len(u.buffer)), md5Base64, sha256Hex, b.putOptions)
		u.sums = []string{sha256Hex}
		return u.unlessStored(u.explain(err))
	}
	if err := u.sendPart(); err != nil {
		return err
	}
	return u.unlessStored(outlast(u.ctx, func() error {
		_, err := b.core.CompleteMultipartUpload(u.ctx, b.name, u.key, u.id, u.parts, minio.PutObjectOptions{ContentType: b.putOptions.ContentType})
		return u.explain(err)
	}))
}

// unlessStored drops the error of the last request if the object is there nevertheless. When a response is lost the request is
// repeated, and then finds its upload gone or its object protected.
func (u *upload) unlessStored(failure error) error {
	if !errors.Is(failure, fs.ErrNotExist) && !errors.Is(failure, ErrRetained) {
		return failure
	}
	switch same, err := u.compare(); {
	case unlessMissing(err) != nil:
		return fmt.Errorf("write %s: it is unknown whether the file was stored: %w", u.bucket.Path(u.name), err)
	case same:
		return nil
	case errors.Is(failure, fs.ErrNotExist):
		return fmt.Errorf("write %s: the storage has dropped the upload before it was complete", u.bucket.Path(u.name))
	}
	return failure
}

// compare reads the object back. An older one may have the same size, and the meaning of an ETag depends on the server.
func (u *upload) compare() (same bool, err error) {
	in, err := u.bucket.Open(u.ctx, u.name)
	if err != nil {
		return false, err
	}
	defer in.Close()
	for i, sent := range u.sums {
		sum := sha256.New()
		if _, err := io.Copy(sum, io.LimitReader(in, int64(u.bucket.partSize(i)))); err != nil || hex.EncodeToString(sum.Sum(nil)) != sent {
			return false, err
		}
	}
	surplus, err := io.Copy(io.Discard, io.LimitReader(in, 1))
	return surplus == 0 && err == nil, err
}

func (b *bucket) Sweep(ctx context.Context, dir string, abandoned func(string, time.Time) bool) error {
	ctx, timer, release := awaitAnswer(ctx)
	defer release()
	prefix := b.prefixOf(dir)
	for key, id := "", ""; ; {
		page, err := b.core.ListMultipartUploads(ctx, b.name, prefix, key, id, "", 1000)
		if err != nil {
			return b.explain(ctx, "list the unfinished uploads of", dir, err)
		}
		for _, upload := range page.Uploads {
			timer.Reset(answerTimeout)
			name, inside := strings.CutPrefix(upload.Key, prefix)
			if !inside || strings.Contains(name, "/") || !abandoned(name, upload.Initiated) {
				continue
			}
			err := b.core.AbortMultipartUpload(ctx, b.name, upload.Key, upload.UploadID)
			if err := unlessMissing(b.explain(ctx, "abort the upload of", strings.TrimPrefix(upload.Key, b.prefix), err)); err != nil {
				return err
			}
		}
		if !page.IsTruncated {
			return nil
		}
		if page.NextKeyMarker == key && page.NextUploadIDMarker == id {
			return errors.New("list the unfinished uploads: the server repeats a page")
		}
		key, id = page.NextKeyMarker, page.NextUploadIDMarker
	}
}
