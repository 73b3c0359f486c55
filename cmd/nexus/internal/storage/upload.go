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
	// abortTimeout bounds the removal of a failed upload. It is short because its caller may be stopping.
	abortTimeout = 2 * time.Second
)

var putOptions = minio.PutObjectOptions{ContentType: "application/octet-stream", DisableContentSha256: true}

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
	buffer    []byte
}

func (u *upload) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		size := partBytes
		if len(u.parts) >= maxParts/2 {
			size = largePartBytes
		}
		if len(u.buffer) == size {
			if err := u.sendPart(); err != nil {
				return len(p) - len(rest), err
			}
			continue
		}
		n := min(len(rest), size-len(u.buffer))
		u.buffer, rest = append(u.buffer, rest[:n]...), rest[n:]
	}
	return len(p), nil
}

// checksums returns those of the buffer, which the server compares. Buckets with Object Lock require the MD5.
func (u *upload) checksums() (md5Base64, sha256Hex string) {
	short, long := md5.Sum(u.buffer), sha256.Sum256(u.buffer)
	return base64.StdEncoding.EncodeToString(short[:]), hex.EncodeToString(long[:])
}

func (u *upload) explain(err error) error { return u.bucket.explain(u.ctx, "write", u.name, err) }

func (u *upload) sendPart() (err error) {
	b := u.bucket
	if len(u.parts) == maxParts {
		return fmt.Errorf("write %s: it needs more than %d parts", b.Path(u.name), maxParts)
	}
	if u.id == "" {
		if u.id, err = b.core.NewMultipartUpload(u.ctx, b.name, u.key, putOptions); err != nil {
			return u.explain(err)
		}
	}
	options := minio.PutObjectPartOptions{DisableContentSha256: true} // the sum is given instead of signing chunks
	options.Md5Base64, options.Sha256Hex = u.checksums()
	return outlast(u.ctx, func() error {
		number := len(u.parts) + 1
		part, err := b.core.PutObjectPart(u.ctx, b.name, u.key, u.id, number, bytes.NewReader(u.buffer), int64(len(u.buffer)), options)
		if err == nil {
			u.parts, u.buffer = append(u.parts, minio.CompletePart{PartNumber: number, ETag: part.ETag}), u.buffer[:0]
		}
		return u.explain(err)
	})
}

func (u *upload) finish() error {
	b := u.bucket
	if u.id == "" {
		md5Base64, sha256Hex := u.checksums()
		_, err := b.core.PutObject(u.ctx, b.name, u.key, bytes.NewReader(u.buffer), int64(len(u.buffer)), md5Base64, sha256Hex, putOptions)
		return u.explain(err)
	}
	if err := u.sendPart(); err != nil {
		return err
	}
	return outlast(u.ctx, func() error {
		_, err := b.core.CompleteMultipartUpload(u.ctx, b.name, u.key, u.id, u.parts, putOptions)
		return u.explain(err)
	})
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
